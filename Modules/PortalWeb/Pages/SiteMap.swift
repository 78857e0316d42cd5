// SPDX-License-Identifier: Apache-2.0

internal import Transport

/// The addresses of all pages, from which the breadcrumbs of each follow.
struct SiteMap: Sendable {
    /// The steps of each address. One that begins with a colon stands for any text.
    private let patterns: [[Substring]]

    init(_ pages: [PagePath]) { patterns = pages.map { $0.description.split(separator: "/") } }

    /// The way from Home to `page`; empty for Home itself.
    func crumbs(to page: PageView, at path: PagePath, in environment: String?) -> [PageLink] {
        let steps = path.description.split(separator: "/")
        guard !steps.isEmpty else { return [] }
        var ancestors = page.ancestors ?? (1..<steps.count).compactMap { link(to: steps[..<$0], in: environment) }
        if ancestors.isEmpty, page.place != .home, let first = page.place.link, first.href != path {
            ancestors = [first]
        }
        return [PageLink("Home", .home)] + ancestors + [PageLink(page.tab ?? page.title, path, isCurrent: true)]
    }

    /// nil if no page has this address.
    private func link(to steps: ArraySlice<Substring>, in environment: String?) -> PageLink? {
        let path = PagePath(steps.joined(separator: "/"))
        let pattern = patterns.first { $0.elementsEqual(steps) { $0.hasPrefix(":") || $0 == $1 } }
        guard let pattern, let last = steps.last.map(String.init) else { return nil }
        if let place = PageView.Place.allCases.first(where: { $0.link?.href == path }) { return place.link }
        let isName = pattern.last?.hasPrefix(":") == true
        let label =
            isName
            ? last.percentDecoded ?? last : last.prefix(1).uppercased() + last.dropFirst().replacing("-", with: " ")
        return PageLink(label, path.with("environment", environment))
    }
}
