// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import Primitives
package import RecordSearch

/// The state of a Records page, all of which is in its address.
struct RecordAddress: Sendable {
    /// What the page's script asks for, so that the portal leaves out the work for the rest.
    enum Part: String {
        case rows, count, record
    }

    /// The page without a search.
    let base: PagePath
    var terms: SearchTerms
    /// Nil unless the viewer has chosen columns.
    var columns: ColumnChoice?
    var isLive: Bool

    init(_ values: FormValues, base: PagePath) {
        self.base = base
        terms = SearchTerms()
        for name in SearchTerms.Name.allCases { terms[name] = values.filled(name.rawValue) }
        columns = values.filled("columns").map(ColumnChoice.init)
        isLive = values.filled("live") != nil
    }

    /// The filters, as the API names them.
    var conditions: [(name: String, text: String)] {
        SearchTerms.Name.allCases.compactMap { name in terms[name].map { (name.rawValue, $0) } }
    }

    var parameters: [(name: String, text: String)] {
        conditions + (columns.map { [("columns", $0.description)] } ?? []) + (isLive ? [("live", "1")] : [])
    }

    /// The first page of the search.
    var path: PagePath { parameters.reduce(base) { $0.with($1.name, $1.text) } }

    func with(_ terms: SearchTerms) -> RecordAddress {
        var changed = self
        changed.terms = terms
        changed.isLive = isLive && terms[.from] == nil && terms[.to] == nil && terms[.offset] == nil
        return changed
    }

    func with(_ name: SearchTerms.Name, _ text: String?) -> RecordAddress {
        var terms = terms
        terms[name] = text
        return with(terms)
    }

    /// New records come whatever the period and the offset were.
    func live(_ isLive: Bool) -> RecordAddress {
        var changed = with(terms.removing(.from, .to, .offset, .order))
        changed.isLive = isLive
        return changed
    }

    /// Where a submitted search bar or choice of columns leads; nil if the request has neither.
    func following(_ values: FormValues) throws(SearchBar.Refusal) -> RecordAddress? {
        if let typed = values.exactly("filter") { return with(terms.adding(try SearchBar(at: .now).read(typed))) }
        guard let choice = ColumnChoice(form: values) else { return nil }
        var changed = self
        changed.columns = choice
        return changed
    }
}

extension SearchBar {
    package init(at now: Timestamp) {
        self.init(today: String(Moment(now).text.prefix(10))) { (try? TypedTime($0, at: now)) != nil }
    }
}

/// The partition and the offset of a record, written as `2-41`.
struct RecordPlace: Equatable, CustomStringConvertible, Sendable {
    let partition: Int32
    let offset: Int64

    var description: String { "\(partition)-\(offset)" }
}

extension RecordPlace {
    init?(_ text: String) {
        let parts = text.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count == 2, let partition = Int32(parts[0]), let offset = Int64(parts[1]) else { return nil }
        self.init(partition: partition, offset: offset)
    }
}
