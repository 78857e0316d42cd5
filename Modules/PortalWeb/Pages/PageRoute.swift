// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import PortalService
internal import Tenancy

/// A page, or the target of a form.
struct PageRoute: Sendable {
    let method: HTTPTypes.HTTPRequest.Method
    let path: PagePath
    let answer: @Sendable (PortalPages, Request, PortalContext) async throws -> Response

    /// A page that needs a session. Other visitors are sent to the sign-in page and back.
    static func get(_ path: PagePath, _ show: @escaping @Sendable (Visit) async throws -> PageAnswer) -> PageRoute {
        PageRoute(method: .get, path: path) { pages, request, context in
            guard let session = try await pages.identity.signedIn(request) else {
                return .redirect(to: PagePath.signIn.with("next", request.uri.string))
            }
            let values = FormValues(request.uri.query ?? "")
            let visit = Visit(session: session, values: values, request: request, context: context)
            return try await pages.response(show(visit), visit)
        }
    }

    /// The target of a form that needs a session.
    ///
    /// - Parameter act: Handles the form. It is called only after the CSRF check has passed.
    static func post(_ path: PagePath, _ act: @escaping @Sendable (Visit) async throws -> PageAnswer) -> PageRoute {
        PageRoute(method: .post, path: path) { pages, request, context in
            guard let session = try await pages.identity.signedIn(request) else { return .redirect(to: .signIn) }
            let form = try await request.form()
            guard pages.identity.isGenuine(request, csrfToken: form["csrf"], in: session) else { throw StaleForm() }
            let values = form.merging(FormValues(request.uri.query ?? ""))
            AuditedRequests.note(fields: values.filledFields)
            RequestTrail.note { $0.isDryRun = values.isPreview }
            let visit = Visit(session: session, values: values, request: request, context: context)
            return try await pages.response(act(visit), visit)
        }
    }

    /// A route that needs no session. The handler of a form has to check the CSRF token itself.
    static func open(
        _ method: HTTPTypes.HTTPRequest.Method, _ path: PagePath,
        _ answer: @escaping @Sendable (Request, PortalContext) async throws -> Response
    ) -> PageRoute {
        PageRoute(method: method, path: path) { try await answer($1, $2) }
    }
}

/// A page request of a signed-in user.
struct Visit: Sendable {
    let session: Session
    /// The values of the submitted form and of the query.
    let values: FormValues
    fileprivate let request: Request
    fileprivate let context: PortalContext

    /// The address that the browser asked for, without its query.
    var path: PagePath { PagePath(request.uri.path.split(separator: "/").joined(separator: "/")) }
    /// The values of the query alone.
    var query: FormValues { FormValues(request.uri.query ?? "") }
    /// Numeric address of the client.
    var host: String { context.host }
    /// Where the browser reaches the portal.
    var origin: String { context.origin }
    var account: Account { session.account }
    /// Whether the browser asks for a preview, which must change nothing.
    var isPreview: Bool { values.isPreview }
    /// The environment that the request names; nil for the default one.
    var environment: String? { values.filled("environment") }

    /// The value of a path parameter.
    func part(_ name: String) throws -> String { try context.parameters.require(name) }

    /// Refuses a form unless the user has typed `name` into its `FormField.confirmation`.
    func requireConfirmation(of name: String) throws {
        guard values["confirm"].split(whereSeparator: \.isWhitespace) == name.split(whereSeparator: \.isWhitespace)
        else {
            throw TenancyRefusal.invalid(
                field: "confirm", "type \(name) to confirm; nothing was changed", validValue: "")
        }
    }
}

enum PageAnswer: Sendable {
    case page(PageView)
    /// Redirects to the page that shows the result of a form.
    case seeOther(PagePath, PageNotice? = nil)
    /// A part of a page, for its script.
    case part(any PageContent)
}

/// A form failed the CSRF check, usually because its page is from an earlier session.
struct StaleForm: Error {}

extension Request {
    private static let formByteCountMax = 64 << 10

    func form() async throws -> FormValues {
        FormValues(String(buffer: try await body.collect(upTo: Self.formByteCountMax)))
    }
}

extension PortalPages {
    fileprivate func response(_ answer: PageAnswer, _ visit: Visit) async throws -> Response {
        switch answer {
        case .page(let page):
            return try await response(
                page, for: visit.session, notice: PageNotice(rawValue: visit.values["done"]), visit: visit)
        case .seeOther(let address, let notice):
            return .redirect(to: address.with("done", notice?.rawValue))
        case .part(let content):
            return Response(
                status: .ok, headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
                body: ResponseBody(byteBuffer: ByteBuffer(string: content.html)))
        }
    }

    /// Runs `act`, and shows the form again with the error if `act` is refused.
    func submit(
        _ form: FormView, at place: PageView.Place, subject: String = "name", _ act: () async throws -> PageAnswer
    ) async throws -> PageAnswer {
        do {
            return try await act()
        } catch let refusal as TenancyRefusal {
            RequestTrail.note { $0.refusal = refusal }
            var form = form
            form.note(refusal, subject: subject)
            return .page(PageView(form, at: place))
        }
    }
}

extension Response {
    static func redirect(to path: PagePath) -> Response { .redirect(to: path.description) }
}

extension RouterPath {
    init(_ path: PagePath) { self.init(path.description) }
}
