// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import PortalService
internal import Tenancy

/// The HTML pages: every path outside `/api`. Like the API, they read and act through `SelfService`.
struct PortalPages: Sendable {
    let service: SelfService
    let identity: Identity

    func add(to router: Router<PortalContext>) {
        router.add(middleware: TroublePages(pages: self))
        let files = PageFile.all.map { file in PageRoute.open(.get, PagePath(file.path)) { _, _ in file.response } }
        for route in files + Subject.all.flatMap({ $0.pages(self) }) {
            router.on(RouterPath(route.path), method: route.method) { try await route.answer(self, $0, $1) }
        }
    }

    /// A whole page.
    func response(
        _ page: PageView, for session: Session?, status: HTTPTypes.HTTPResponse.Status = .ok, notice: PageNotice? = nil
    ) async throws -> Response {
        var layout = Layout(
            title: page.title, content: page.content.html, notice: notice?.text)
        if let session {
            let waiting = try await service.overview(for: session.account).toDecide.count
            layout.person = session.account.name
            layout.isAccount = page.place == .account
            layout.search = page.search
            layout.menu = Layout.entries(at: page.place, waiting: waiting)
        }
        return Response(
            status: status, headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: layout.html)))
    }
}

/// The main part of a page, and where it belongs.
struct PageView: Sendable {
    enum Place: Sendable { case home, topics, applications, requests, teams, costs, account, none }

    var title: String
    var place: Place
    var content: any PageContent
    /// What was searched for.
    var search = ""

    init(_ title: String, at place: Place, _ content: any PageContent) {
        (self.title, self.place, self.content) = (title, place, content)
    }

    init(_ form: FormView, at place: Place) { self.init(form.heading, at: place, form) }
}
