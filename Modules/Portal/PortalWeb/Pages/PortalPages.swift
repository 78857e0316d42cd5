// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Tenancy

/// Serves the HTML pages: every path outside `/api`. Like the API, they read and act through `SelfService`.
struct PortalPages: Sendable {
    let frame: PageFrame
    let submissions = Submissions()
    let siteMap: SiteMap
    private let routes: [PageRoute]

    init(frame: PageFrame) {
        self.frame = frame
        routes = frame.routes
        siteMap = SiteMap(routes, places: frame.menu.places)
    }

    func add(to router: Router<PortalContext>) {
        router.add(middleware: TroublePages(pages: self))
        let files = frame.files.map { file in PageRoute.open(.get, PagePath(file.path)) { _, _ in file.response } }
        for route in files + [helpPage] + routes {
            router.on(RouterPath(route.path), method: route.method) { try await route.answer(self, $0, $1) }
        }
    }

    /// A whole page, with the breadcrumbs and tabs that follow from the address of `visit`.
    func response(
        _ page: PageView, to visit: Visit, status: HTTPTypes.HTTPResponse.Status = .ok
    ) async throws -> Response {
        let viewer = try await frame.viewer(visit.account)
        var page = page
        if var head = page.head {
            head.crumbs = siteMap.crumbs(to: page, at: visit.path, in: visit.environment)
            if page.isFirstOfItsPlace(at: visit.path) {
                frame.menu.addSection(of: page.place, to: &head, in: visit.environment, for: viewer)
            }
            page.head = head
        }
        return try await frame.response(page, for: visit.session, as: viewer, status: status)
    }
}
