// SPDX-License-Identifier: Apache-2.0

/// The main part of a page, and where it belongs.
package struct PageView: Sendable {
    package var title: String
    package var place: Place
    /// Nil if the content has the page's heading.
    package var head: PageHead?
    package var content: any PageContent
    /// Whether the content fills the window below the tabs, without margins.
    package var isEdgeToEdge = false
    /// What was searched for.
    var search = ""
    /// The name of the open tab, unless that is the first.
    package var tab: String?
    /// The breadcrumbs before the heading; nil to derive them from the page's address.
    package var ancestors: [PageLink]?
    /// Confirms what a form has done.
    var notice: PageNotice?
    var setback: Setback?

    package init(_ title: String, at place: Place, _ content: any PageContent) {
        (self.title, self.place, self.content) = (title, place, content)
        head = PageHead(heading: title)
    }

    package init(_ form: FormView, at place: Place) { self.init(form.heading, at: place, form) }

    /// Whether the page at `path` is the first page of its place, or another tab of that page.
    func isFirstOfItsPlace(at path: PagePath) -> Bool {
        let paths = [path] + (head?.tabs ?? []).map(\.href.withoutQuery)
        return paths.contains { $0 == place.link?.href }
    }
}
