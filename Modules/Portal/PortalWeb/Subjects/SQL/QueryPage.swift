// SPDX-License-Identifier: Apache-2.0

/// The SQL page: the tables at the left, and the editor above the query's result at the right.
struct QueryPage: PageContent {
    static let template = Template("query-page", PackageResources.query_page_mustache)

    /// The HTML of a `TableTree`.
    let tree: String
    let action: PagePath
    let csrf, query: String
    var problem: String?
    /// The HTML of what stands between the editor and the result.
    var notes: [String] = []
    /// The HTML of a `QueryResultView`.
    var result: String?
    let deriveHref: PagePath

    static let examples = [
        QueryPage(tree: "", action: SQLPath.page, csrf: "token", query: "", deriveHref: DerivedPath.new),
        QueryPage(
            tree: "<aside></aside>", action: SQLPath.page, csrf: "token", query: "SELECT <b> FROM shop.orders",
            problem: "The query cannot be run.", notes: [Callout("It lacks 10 offsets.").html],
            result: "<section></section>", deriveHref: DerivedPath.new),
    ]
}

/// The buttons in the header of the page.
struct QueryControls: PageContent {
    static let template = Template("query-controls", PackageResources.query_controls_mustache)
    static let examples = [QueryControls()]
}
