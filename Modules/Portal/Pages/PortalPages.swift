// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import Governance
internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import PortalAPI
internal import Tenancy

/// The HTML pages: every path outside `/api`. Like the API, they read and act through `PortalService`.
struct PortalPages: Sendable {
    let service: PortalService
    let identity: Identity

    func add(to router: Router<PortalContext>) {
        router.add(middleware: TroublePages(pages: self))
        for file in PageFile.all { router.get(RouterPath(file.path)) { _, _ in file.response } }
        addDoors(to: router)
        let routes = SignedInRoutes(router: router, pages: self)
        routes.get("/", showHome)
        addStart(to: routes)
        addTopics(to: routes)
        addSchemas(to: routes)
        addApplications(to: routes)
        addRequests(to: routes)
        addTeams(to: routes)
        addCosts(to: routes)
        addCompleteness(to: routes)
        addRetirements(to: routes)
        addAccount(to: routes)
    }

    /// A whole page.
    func response(
        _ page: PageView, for session: Session?, status: HTTPTypes.HTTPResponse.Status = .ok, notice: PageNotice? = nil
    ) async throws -> Response {
        var layout = Layout(
            title: page.title, content: PageTemplates.all.render(page.template, page.view), notice: notice?.text)
        if let session {
            let waiting = try await service.overview(for: session.account).toDecide.count
            layout.person = session.account.name
            layout.isAccount = page.place == .account
            layout.search = page.search
            layout.menu = Layout.entries(at: page.place, waiting: waiting)
        }
        return Response(
            status: status, headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: PageTemplates.all.render("layout", layout))))
    }
}

/// The main part of a page, and where it belongs.
struct PageView: Sendable {
    enum Place: Sendable { case home, topics, applications, requests, teams, costs, account, none }

    var title: String
    var place: Place
    var template: String
    var view: any Sendable
    /// What was searched for.
    var search = ""

    init(_ title: String, at place: Place, _ template: String, _ view: any Sendable) {
        (self.title, self.place, self.template, self.view) = (title, place, template, view)
    }

    init(_ form: FormView, at place: Place) { self.init(form.heading, at: place, "form", form) }
}

/// The header and frame that all pages share.
private struct Layout: Sendable {
    struct Entry: Sendable {
        let label, href: String
        let isCurrent: Bool
        let waiting: Int?
    }

    let assetVersion = PageFile.version
    var title: String
    var content: String
    var notice: String?
    /// The user's name; nil before sign-in.
    var person: String?
    var isAccount = false
    var search = ""
    var menu: [Entry] = []

    static func entries(at place: PageView.Place, waiting: Int) -> [Entry] {
        let all: [(String, String, PageView.Place)] = [
            ("Home", "/", .home), ("Topics", "/topics", .topics), ("Applications", "/applications", .applications),
            ("Requests", "/requests", .requests), ("Teams", "/teams", .teams), ("Costs", "/costs", .costs),
        ]
        return all.map {
            Entry(label: $0, href: $1, isCurrent: $2 == place, waiting: $2 == .requests && waiting > 0 ? waiting : nil)
        }
    }
}

/// A confirmation that the next page shows after a form was submitted.
enum PageNotice: String, Sendable {
    case saved, removed, asked, revoked, approved, rejected, deleted

    var text: String {
        switch self {
        case .saved: "Saved."
        case .removed: "Removed."
        case .asked: "Asked. You find the answer under Requests."
        case .revoked: "Ended. It takes effect within seconds."
        case .approved: "Approved. It takes effect within seconds."
        case .rejected: "Rejected."
        case .deleted: "Deleted."
        }
    }
}

/// Style, script and icon.
struct PageFile: Sendable {
    let path: String
    let type: String
    let bytes: [UInt8]

    static let all = [
        PageFile(path: "portal.css", type: "text/css; charset=utf-8", bytes: PackageResources.portal_css),
        PageFile(path: "portal.js", type: "text/javascript; charset=utf-8", bytes: PackageResources.portal_js),
        PageFile(path: "icon.svg", type: "image/svg+xml", bytes: PackageResources.icon_svg),
    ]
    /// A hash of the files. It is part of their URLs, so browsers may cache them indefinitely.
    static let version = String(Secret.hash(all.map { String(decoding: $0.bytes, as: UTF8.self) }.joined()).prefix(12))

    var response: Response {
        Response(
            status: .ok, headers: [.contentType: type, .cacheControl: "public, max-age=31536000"],
            body: ResponseBody(byteBuffer: ByteBuffer(bytes: bytes)))
    }
}
