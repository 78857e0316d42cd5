// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import PortalService
internal import Tenancy

/// What the pages of all subjects share: the service, the sessions, and the layout around their content.
final class PageFrame: Sendable {
    let service: SelfService
    let identity: Identity
    private let banner: String?

    init(service: SelfService, identity: Identity, banner: String? = nil) {
        self.service = service
        self.identity = identity
        self.banner = banner
    }

    /// The pages and forms of all subjects.
    var routes: [PageRoute] { Subject.all.flatMap { $0.pages.init(frame: self).routes } }

    /// A whole page.
    func response(
        _ page: PageView, for session: Session?, status: HTTPTypes.HTTPResponse.Status = .ok, crumbs: [PageLink] = []
    ) async throws -> Response {
        var layout = Layout(title: page.tab.map { "\($0) · \(page.title)" } ?? page.title, content: page.content.html)
        layout.banner = banner
        layout.outages = service.platform.health.compactMap(\.warning)
        (layout.notice, layout.setback) = (page.notice?.text, page.setback)
        if let session {
            let waiting = try await service.home.overview(for: session.account).toDecide.count
            layout.person = session.account.name
            layout.isAccount = page.place == .account
            layout.clustersHref = session.account.isPlatformAdmin ? PlatformPath.admin : nil
            layout.search = page.search
            layout.waitingInAll = waiting > 0 ? waiting : nil
            layout.menu = Layout.menu(
                at: page.place, waiting: waiting, isAdministrator: session.account.isPlatformAdmin,
                handlesPrivacy: session.account.handlesPrivacy)
        }
        layout.crumbs = crumbs
        return Response(
            status: status, headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: layout.html)))
    }
}
