// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
package import PortalService
internal import Tenancy

/// What the pages of all subjects share: the service, the sessions, and the layout around their content.
package final class PageFrame: Sendable {
    package let service: SelfService
    let identity: Identity
    let subjects: [Subject]
    let menu: Menu
    let files: [PageFile]
    /// A hash of the files. It is part of their URLs, so browsers may cache them indefinitely.
    let assetVersion: String
    private let banner: String?

    init(service: SelfService, identity: Identity, subjects: [Subject], banner: String?) {
        self.service = service
        self.identity = identity
        self.subjects = subjects
        self.banner = banner
        menu = Menu(of: subjects)
        files = PageFile.all(of: subjects)
        assetVersion = String(Secret.hash(files.map { String(decoding: $0.bytes, as: UTF8.self) }.joined()).prefix(12))
    }

    /// The pages and forms of all subjects.
    var routes: [PageRoute] { subjects.flatMap { $0.pages.init(frame: self).routes } }

    func confirmation(named name: String) -> PageNotice? {
        (PageNotice.core + subjects.flatMap(\.confirmations)).first { $0.name == name }
    }

    /// A whole page that needs neither a session nor the rows.
    func html(of trouble: Trouble) -> String {
        Layout(assetVersion: assetVersion, title: trouble.heading, content: trouble.html).html
    }

    /// What the menu shows to the account. It costs one read of the rows.
    func viewer(_ account: Account) async throws -> Menu.Viewer {
        var viewer = Menu.Viewer(account)
        let places = menu.places.filter { !$0.signs.isEmpty && $0.isOpen(to: viewer) }
        let kinds = places.flatMap(\.signs).compactMap { if case .row(let type) = $0 { type.kind } else { nil } }
        let found = try await service.home.menuFacts(of: account, kinds: Set(kinds))
        viewer.waiting = found.waitingCount
        viewer.unused = places.filter { place in
            !place.signs.contains { sign in
                switch sign {
                case .row(let type): found.storedKinds.contains(type.kind)
                case .fact(let holds): holds(service, account)
                }
            }
        }
        return viewer
    }

    /// A whole page.
    ///
    /// - Parameter known: The session's viewer, if the caller has it already.
    func response(
        _ page: PageView, for session: Session?, as known: Menu.Viewer? = nil,
        status: HTTPTypes.HTTPResponse.Status = .ok
    ) async throws -> Response {
        var layout = Layout(
            assetVersion: assetVersion, title: page.tab.map { "\($0) · \(page.title)" } ?? page.title,
            content: page.content.html)
        (layout.head, layout.isEdgeToEdge) = (page.head, page.isEdgeToEdge)
        layout.banner = banner
        layout.head?.siteBanner = banner
        layout.outages = service.platform.health.compactMap(\.warning)
        (layout.notice, layout.setback) = (page.notice?.text, page.setback)
        if let session {
            let viewer = if let known { known } else { try await viewer(session.account) }
            layout.person = session.account.name
            layout.initials = String(session.account.name.split(separator: " ").prefix(2).compactMap(\.first))
            layout.people = session.demoPeople.map {
                PersonChoice($0, csrf: session.csrfToken, current: session.account.email).html
            }
            layout.isAccount = page.place == .account
            layout.clustersHref = session.account.isPlatformAdmin ? Place.cluster.link?.href : nil
            layout.search = page.search
            layout.waitingInAll = viewer.waiting > 0 ? viewer.waiting : nil
            layout.menu = menu.entries(at: page.place, for: viewer)
        }
        return Response(
            status: status, headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: layout.html)))
    }
}
