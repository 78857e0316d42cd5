// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import Transport

/// Somebody who has signed in, and what the browser asked.
struct Visit: Sendable {
    let session: Session
    /// Of the query, and of the form that was sent.
    let values: FormValues
    /// Numeric address of the client.
    let host: String
    fileprivate let parameters: Parameters

    var account: Account { session.account }
    /// Whether the form only wants to know what would happen.
    var isPreview: Bool { values.isPreview }
    /// The cluster that is meant; nil: the first.
    var environment: String? { values.filled("environment") }

    /// A part of the address.
    func part(_ name: String) throws -> String { try parameters.require(name) }
}

enum PageAnswer: Sendable {
    case page(PageView)
    /// What a form did can be seen there.
    case seeOther(String, PageNotice? = nil)
    /// A part of a page, for its script.
    case part(String)
}

/// Pages for those who have signed in. Others do that first, and then come back.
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

    /// - Parameter act: Does what a form asks for. Only forms of this browser's own pages get so far.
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

/// A form that does not come from a page that this browser got for this session.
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

    /// Does what a form asks for, or shows it again with what stands against it.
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
