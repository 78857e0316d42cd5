// SPDX-License-Identifier: Apache-2.0

internal import Text

/// The tables that the viewer may read, by namespace. The editor's script also completes names from it.
package struct TableTree: PageContent {
    package static let template = Template("table-tree", PackageResources.table_tree_mustache)
    /// The search finds the others.
    private static let tableCountMax = 200

    struct Namespace: Sendable {
        let namespace: String
        let tables: [Table]
    }

    struct Table: Sendable {
        let fullName, shortName: String
        let columnsHref, sampleHref: PagePath
        /// The HTML of a `ColumnList`; nil if the script fetches it when the viewer opens the table.
        let columnList: String?
    }

    let namespaces: [Namespace]
    let total, search: String
    private(set) var omitted: String?
    let environment: String?
    let searchHref = SQLPath.page
    let productsHref = ProductPath.list

    /// - Parameters:
    ///   - names: Sorted, as `namespace.name`.
    ///   - open: The HTML of the columns of some tables, which are listed however many others there are.
    package init(_ names: [String], search: String, open: [String: String], in environment: String?) {
        let wanted = search.lowercased()
        let found = wanted.isEmpty ? names : names.filter { $0.contains(wanted) }
        let shown = found.enumerated().filter { $0.offset < Self.tableCountMax || open[$0.element] != nil }.map(
            \.element)
        let page = SQLPath.page.with("environment", environment)
        let byNamespace = Dictionary(grouping: shown) { String($0.prefix { $0 != "." }) }
        namespaces = byNamespace.sorted { $0.key < $1.key }.map { namespace, names in
            let tables = names.map { name in
                Table(
                    fullName: name, shortName: String(name.dropFirst(namespace.count + 1)),
                    columnsHref: SQLPath.columns.with("environment", environment).with("table", name),
                    sampleHref: page.with("query", SQLPages.sample(of: name)), columnList: open[name])
            }
            return Namespace(namespace: namespace, tables: tables)
        }
        total = Wording.grouped(names.count)
        omitted = found.count > shown.count ? Wording.grouped(Int64(found.count - shown.count)) : nil
        self.search = search
        self.environment = environment
    }

    package static var examples: [TableTree] {
        var many = TableTree(["shop.orders"], search: "", open: ["shop.orders": "<ul></ul>"], in: "test")
        many.omitted = "2"
        return [many, TableTree(["shop.orders"], search: "<b>", open: [:], in: "test")]
    }
}
