// SPDX-License-Identifier: Apache-2.0

internal import Text

/// The order and the page of a list, as its address asks for them: `?sort=-rate&from=50`.
package struct ListQuery: Sendable {
    package let sortKey: String
    package let isDescending: Bool
    /// The index of the page's first row.
    package let start: Int
    /// The most rows on a page.
    package let count: Int
    fileprivate let path: PagePath
    fileprivate let values: FormValues

    /// - Parameter order: The sort key unless the address names one. A minus sign before it sorts in descending order.
    package init(_ visit: Visit, sortedBy order: String = "", count: Int = 50) {
        self.init(visit.path, visit.query, sortedBy: order, count: count)
    }

    package init(_ path: PagePath, _ values: FormValues, sortedBy order: String = "", count: Int = 50) {
        let order = values.filled("sort") ?? order
        isDescending = order.hasPrefix("-")
        sortKey = String(order.dropFirst(isDescending ? 1 : 0))
        start = max(0, Int(Int32(values["from"]) ?? 0))
        (self.path, self.values, self.count) = (path, values, count)
    }

    /// The items on this page, of all items in their final order.
    package func page<Item>(of items: [Item]) -> [Item] { Array(items.dropFirst(start).prefix(count)) }

    /// The parameters that a link to another page or order of the list keeps.
    fileprivate func kept(without names: [String]) -> [FormField] {
        values.filledFields.map(\.name).filter { $0 != "from" && $0 != "done" && !names.contains($0) }
            .map { .hidden($0, values[$0]) }
    }

    fileprivate func href(setting name: String, to value: String) -> PagePath {
        kept(without: [name]).reduce(path) { $0.with($1.name, $1.value) }.with(name, value)
    }
}

/// One page of a long table, with filters above it and heads that sort. The caller filters, sorts and cuts the rows.
package struct ListView: PageContent {
    package static let template = Template("list", PackageResources.list_mustache)

    package let listHref: PagePath
    package let filters: [FormField]
    package let table: TableView?
    /// Stands in place of a table without rows.
    package var emptyState: EmptyState
    package let position: String?
    package let previousHref, nextHref: PagePath?
    /// Whether each row is one line, at whose end the note of its first cell is cut off.
    package var isDense = false

    /// - Parameters:
    ///   - rows: Those of this page.
    ///   - total: The count of rows on all pages. A caller that does not know it passes `hasMore`.
    ///   - filters: Their values arrive in `Visit.values`.
    ///   - empty: What `emptyState` says. Its first sentence is the title.
    package init(
        _ query: ListQuery, columns: [TableView.Column], rows: [[TableView.Cell]], total: Int? = nil,
        hasMore: Bool = false, filters: [FormField] = [], empty: String
    ) {
        let end = query.start + rows.count
        let shown = filters.map { field in
            var field = field
            (field.isOptional, field.idPrefix) = (true, "filter-")
            return field
        }
        listHref = query.path
        self.filters = shown.isEmpty ? [] : query.kept(without: shown.map(\.name)) + shown
        table = TableView(columns: columns.map { $0.linked(in: query) }, rows: rows)
        let isFiltered = shown.contains { query.values.filled($0.name) != nil }
        let unfiltered = query.kept(without: shown.map(\.name)).reduce(query.path) { $0.with($1.name, $1.value) }
        let sentences = empty.split(separator: ". ", maxSplits: 1).map(String.init)
        emptyState = EmptyState(
            isFiltered ? .search : .info, sentences.count > 1 ? "\(sentences[0])." : empty,
            text: sentences.dropFirst().joined(), action: isFiltered ? PageLink("Clear filters", unfiltered) : nil)
        previousHref = query.start > 0 ? query.href(setting: "from", to: "\(max(0, query.start - query.count))") : nil
        nextHref = hasMore || end < total ?? 0 ? query.href(setting: "from", to: "\(end)") : nil
        let range = "\(Wording.grouped(Int64(query.start + 1))) to \(Wording.grouped(Int64(end)))"
        let whole = total.map { " of \(Wording.grouped(Int64($0)))" } ?? ""
        position = previousHref == nil && nextHref == nil ? nil : rows.isEmpty ? "" : range + whole
    }
}

extension TableView.Column {
    /// The first click sorts text from A and figures from the largest. The next click reverses the order.
    fileprivate func linked(in query: ListQuery) -> Self {
        guard let sortKey else { return self }
        var column = self
        let isCurrent = sortKey == query.sortKey
        let descends = isCurrent ? !query.isDescending : isFigure
        column.sortHref = query.href(setting: "sort", to: descends ? "-\(sortKey)" : sortKey)
        if isCurrent { column.order = query.isDescending ? "descending" : "ascending" }
        return column
    }
}
