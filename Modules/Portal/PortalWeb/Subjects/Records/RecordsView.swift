// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordSearch
internal import Text

/// The tab of a topic's records: the search bar, what the search has found, and the record that is open.
struct RecordsView: PageContent {
    static let template = Template("records", PackageResources.records_mustache)
    private static let periods = ["15 minutes", "hour", "24 hours", "7 days", "30 days"]

    /// A filter in the search bar.
    struct Chip: Sendable {
        let words: String
        let isCode: Bool
        let removeHref: PagePath
        /// Takes the filter back into the input.
        let editHref: PagePath
    }

    /// A parameter that a form passes on.
    struct Kept: Sendable {
        let name, text: String
    }

    struct Results: Sendable {
        var summary = ""
        let table: String
        let options: [RecordTable.Option]
        /// Nil unless the viewer has chosen columns.
        var resetHref: PagePath?
        /// Shown in place of a table without rows.
        var emptyState: String?
        var status = ""
        var warnings: [String] = []
        /// How much a search has covered; nil unless it is still looking for a page of matches.
        var percent: String?
        var more: PageLink?
        /// Whether the page's script follows `more` by itself.
        var goesOn = false
        /// Where a live list finds the records that have arrived since.
        var newerHref: PagePath?
    }

    let searchHref: PagePath
    /// What the forms pass on, besides the choice of columns.
    let kept: [Kept]
    let chosenColumns: String?
    let chips: [Chip]
    let periods: [PageLink]
    let isLive: Bool
    let liveHref: PagePath
    /// The text in the input.
    let draft: String
    var problem: String?
    /// Whether the problem lies in the draft.
    var isInvalid = false
    var downloads: [PageLink] = []
    var deadLettersHref, copyHref, sendHref: PagePath?
    var maskedNames: String?
    var isAudited = false
    var results: Results?
    var panel: String?
}

extension RecordsView {
    init(of topic: String, at address: RecordAddress, environment: String?, draft: String, now: Timestamp) {
        let bar = SearchBar(at: now)
        let anyTime = address.with(address.terms.removing(.from, .to, .order))
        let periods = Self.periods.map { period in
            let age = period == "hour" ? "1 hour" : period
            return PageLink("Last \(period)", anyTime.with(.from, age).with(.order, "newest").path)
        }
        let parameters = (environment.map { [(name: "environment", text: $0)] } ?? []) + address.parameters
        self.init(
            searchHref: RecordPath.list(of: topic),
            kept: parameters.filter { $0.name != "columns" }.map { Kept(name: $0.name, text: $0.text) },
            chosenColumns: address.columns?.description, chips: Self.chips(at: address, bar),
            periods: periods + [PageLink("Any time", anyTime.path)], isLive: address.isLive,
            liveHref: address.live(!address.isLive).path, draft: draft)
    }

    static func chips(at address: RecordAddress, _ bar: SearchBar) -> [Chip] {
        func chip(_ words: String? = nil, typed: String, leaving rest: SearchTerms) -> Chip {
            let path = address.with(rest).path
            return Chip(
                words: words ?? typed, isCode: words == nil, removeHref: path, editHref: path.with("draft", typed))
        }
        let terms = address.terms
        var chips = terms.comparisons.map {
            chip(typed: bar.text(for: .field, $0), leaving: terms.removing(comparison: $0))
        }
        for name in [SearchTerms.Name.key, .header, .contains, .partition, .offset] {
            guard let text = terms[name] else { continue }
            let words = name == .contains ? "Contains “\(text)”" : nil
            chips.append(chip(words, typed: bar.text(for: name, text), leaving: terms.removing(name)))
        }
        if let period = period(of: terms, bar) {
            chips.append(chip(period.words, typed: period.typed, leaving: terms.removing(.from, .to, .order)))
        }
        return chips
    }

    private static func period(of terms: SearchTerms, _ bar: SearchBar) -> (words: String, typed: String)? {
        let typed = [SearchTerms.Name.from, .to].compactMap { name in terms[name].map { bar.text(for: name, $0) } }
            .joined(separator: " ")
        switch (terms[.from], terms[.to]) {
        case (nil, nil): return nil
        case (nil, let to?): return ("Until \(to)", typed)
        case (let from?, nil):
            guard let age = DurationText.parse(from) else { return ("Since \(from)", typed) }
            let words = Wording.duration(milliseconds: age)
            let exact = DurationText.parse(words) == age ? String(words.trimmingPrefix("1 ")) : from
            return ("Last \(exact)", "last \(from)")
        case (let from?, let to?):
            let isOneDay = from.count > 11 && from.dropFirst(10).first == " " && to.hasPrefix(from.prefix(11))
            return (from == to ? Words.capitalized(from) : "\(from) to \(to.dropFirst(isOneDay ? 11 : 0))", typed)
        }
    }

    static var examples: [RecordsView] {
        let path = RecordPath.list(of: "payments.orders")
        let address = RecordAddress(FormValues("field=cents>5&contains=Rome&from=15m&columns=:key,cents"), base: path)
        var view = RecordsView(
            of: "payments.orders", at: address, environment: "test", draft: "key:", now: Timestamp(0))
        view.problem = "'key:' has no value."
        view.isInvalid = true
        view.downloads = [PageLink("CSV", path)]
        view.deadLettersHref = path
        (view.copyHref, view.sendHref) = (path, path)
        view.maskedNames = "email"
        view.isAudited = true
        view.panel = "<p>The record</p>"
        view.results = Results(
            summary: "<p>The summary</p>", table: "<p>The table</p>", options: RecordTable.examples[0].options,
            resetHref: path, emptyState: "<p>Nothing</p>", status: "Found 1 record. Searched 1,000 of 4,000 offsets.",
            warnings: ["A batch was skipped."], percent: "25", more: PageLink("Search further", path), goesOn: true,
            newerHref: path.with("after", "AVQ"))
        return [view]
    }
}
