// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Transport

/// All pages that need a session, by their addresses.
struct SiteMap: Sendable {
    private let pages: [(steps: [Substring], route: PageRoute)]
    private let places: [PageView.Place]

    init(_ routes: [PageRoute], places: [PageView.Place]) {
        self.places = places
        // As in the router, a literal step wins over a parameter: `/topics/new` is no topic.
        pages = routes.filter { $0.show != nil }.map { ($0.path.steps, $0) }.sorted {
            $0.route.path.description.count(where: { $0 == ":" }) < $1.route.path.description.count { $0 == ":" }
        }
    }

    /// The pages above `page`, from the first page of its place down.
    func crumbs(to page: PageView, at path: PagePath, in environment: String?) -> [PageLink] {
        let steps = path.steps
        var ancestors =
            page.ancestors ?? steps.indices.dropFirst().compactMap { link(to: steps[..<$0], in: environment) }
        // The heading of a page with tabs names what the tabs belong to.
        if let head = page.head, !head.tabs.isEmpty, ancestors.last?.label == head.heading { ancestors.removeLast() }
        if ancestors.isEmpty, let first = page.place.link, !page.isFirstOfItsPlace(at: path) { return [first] }
        return ancestors
    }

    /// The page whose form the browser has sent; nil unless the browser names an address of this portal as referrer.
    ///
    /// An answer to an earlier form may have no address of its own. Then this is the nearest page above it.
    func page(thatSent request: Request) -> (route: PageRoute, address: String)? {
        guard let referrer = request.headers[.referer]?.split(separator: "?", maxSplits: 1), request.isFromOwnPage
        else { return nil }
        // The scheme and the host come before the path.
        let steps = Array(referrer.first?.split(separator: "/").dropFirst(2) ?? [])
        // The notice of an earlier form does not belong to this one.
        let query = referrer.dropFirst().flatMap { $0.split(separator: "&") }.filter { !$0.hasPrefix("done=") }
        for count in (0...steps.count).reversed() {
            guard let route = route(at: steps[..<count]) else { continue }
            let path = PagePath(steps: steps[..<count])
            return (route, query.isEmpty ? "\(path)" : "\(path)?\(query.joined(separator: "&"))")
        }
        return nil
    }

    private func route(at steps: ArraySlice<Substring>) -> PageRoute? {
        pages.first { $0.steps.elementsEqual(steps) { $0.hasPrefix(":") || $0 == $1 } }?.route
    }

    /// nil if no page has this address.
    private func link(to steps: ArraySlice<Substring>, in environment: String?) -> PageLink? {
        guard let step = route(at: steps)?.path.steps.last, let text = steps.last.map(String.init) else { return nil }
        let path = PagePath(steps: steps)
        // This address only remains for old links. The pages below it belong to several sections.
        if path == PlatformPath.admin { return nil }
        if let place = places.first(where: { $0.link?.href == path }) { return place.link }
        let word = text.prefix(1).uppercased() + text.dropFirst().replacing("-", with: " ")
        return PageLink(step.hasPrefix(":") ? text.percentDecoded ?? text : word, path.with("environment", environment))
    }
}

extension Request {
    /// Browsers say so only to sites with TLS and to this machine. Elsewhere the referrer has to name the same host.
    fileprivate var isFromOwnPage: Bool {
        if let site = HTTPField.Name("sec-fetch-site").flatMap({ headers[$0] }) { return site == "same-origin" }
        return headers[.referer]?.split(separator: "/").dropFirst().first.map(String.init) == head.authority
    }
}
