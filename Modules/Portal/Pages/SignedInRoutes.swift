// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import PortalAPI
internal import Tenancy
internal import Transport

/// A page request of a signed-in user.
struct Visit: Sendable {
    let session: Session
    /// The values of the submitted form and of the query.
    let values: FormValues
    /// Numeric address of the client.
    let host: String
    fileprivate let parameters: Parameters

    var account: Account { session.account }
    /// Whether the browser asks for a preview, which must change nothing.
    var isPreview: Bool { values.isPreview }
    /// The environment that the request names; nil for the default one.
    var environment: String? { values.filled("environment") }

    /// The value of a path parameter.
    func part(_ name: String) throws -> String { try parameters.require(name) }
}

enum PageAnswer: Sendable {
    case page(PageView)
    /// Redirects to the page that shows the result of a form.
    case seeOther(String, PageNotice? = nil)
    /// A part of a page, for its script.
    case part(String)
}

/// Registers routes that need a session. Other visitors are sent to the sign-in page and back.
struct SignedInRoutes {
    let router: Router<PortalContext>
    let pages: PortalPages

    func get(_ path: String, _ show: @escaping @Sendable (Visit) async throws -> PageAnswer) {
        router.get(RouterPath(path)) { [pages] request, context -> Response in
            guard let session = try await pages.identity.signedIn(request) else {
                return .redirect(to: "/sign-in?next=\(request.uri.string.formEncoded)")
            }
            let values = FormValues(request.uri.query ?? "")
            let visit = Visit(
                session: session, values: values, host: context.host, parameters: context.parameters)
            return try await pages.response(show(visit), visit)
        }
    }

    /// - Parameter act: Handles the form. It is called only after the CSRF check has passed.
    func post(_ path: String, _ act: @escaping @Sendable (Visit) async throws -> PageAnswer) {
        router.post(RouterPath(path)) { [pages] request, context -> Response in
            guard let session = try await pages.identity.signedIn(request) else { return .redirect(to: "/sign-in") }
            let form = try await request.form()
            guard pages.identity.isGenuine(request, csrfToken: form["csrf"], in: session) else { throw StaleForm() }
            let values = form.merging(FormValues(request.uri.query ?? ""))
            let visit = Visit(
                session: session, values: values, host: context.host, parameters: context.parameters)
            return try await pages.response(act(visit), visit)
        }
    }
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
            return try await response(page, for: visit.session, notice: PageNotice(rawValue: visit.values["done"]))
        case .seeOther(let address, let notice):
            guard let notice else { return .redirect(to: address) }
            return .redirect(to: "\(address)\(address.contains("?") ? "&" : "?")done=\(notice.rawValue)")
        case .part(let text):
            return Response(
                status: .ok, headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
                body: ResponseBody(byteBuffer: ByteBuffer(string: text)))
        }
    }

    /// Runs `act`, and shows the form again with the error if `act` is refused.
    func submit(
        _ form: FormView, at place: PageView.Place, subject: String = "name", _ act: () async throws -> PageAnswer
    ) async throws -> PageAnswer {
        do {
            return try await act()
        } catch let refusal as TenancyRefusal {
            var form = form
            form.note(refusal, subject: subject)
            return .page(PageView(form, at: place))
        }
    }
}
