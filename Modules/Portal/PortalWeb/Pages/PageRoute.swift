// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import PortalService
internal import Primitives
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// A page, or the target of a form.
package struct PageRoute: Sendable {
    let method: HTTPTypes.HTTPRequest.Method
    let path: PagePath
    /// Makes the page; nil unless the route is a page that needs a session.
    private(set) var show: (@Sendable (Visit) async throws -> PageAnswer)?
    let answer: @Sendable (PortalPages, Request, PortalContext) async throws -> Response

    /// A page that needs a session. Other visitors are sent to the sign-in page and back.
    package static func get(_ path: PagePath, _ show: @escaping @Sendable (Visit) async throws -> PageAnswer)
        -> PageRoute
    {
        PageRoute(method: .get, path: path, show: show) { pages, request, context in
            guard let session = try await pages.frame.identity.signedIn(request) else {
                if request.refreshedPart != nil { return Response(status: .unauthorized) }
                return .redirect(to: await pages.frame.identity.entrance().with("next", request.uri.string))
            }
            var visit = Visit(request.uri.string, of: path, session, context)
            visit.refreshedPart = request.refreshedPart
            return try await pages.response(show(visit), visit)
        }
    }

    /// The target of a form that needs a session.
    ///
    /// - Parameter act: Handles the form, once, and only after the CSRF check has passed. If it throws, the user gets
    ///   the page of the form again, with the error and with what they typed.
    package static func post(_ path: PagePath, _ act: @escaping @Sendable (Visit) async throws -> PageAnswer)
        -> PageRoute
    {
        PageRoute(method: .post, path: path) { pages, request, context in
            guard let session = try await pages.frame.identity.signedIn(request) else {
                let page = pages.siteMap.page(thatSent: request)?.address
                let next = page.map { PagePath(String($0.dropFirst())).with("done", Setback.signedOutMark) }
                return .redirect(to: AccountPath.signIn.with("next", next))
            }
            let body = try await request.formText()
            let form = FormValues(body)
            guard pages.frame.identity.isGenuine(request, csrfToken: form["csrf"], in: session) else {
                throw StaleForm()
            }
            let visit = Visit(request.uri.string, of: path, form: form, session, context)
            AuditedRequests.note(fields: visit.values.filledFields)
            RequestTrail.note { $0.isDryRun = visit.isPreview }
            if visit.isPreview { return try await pages.response(act(visit), visit) }
            let answer = try await pages.submissions.answer(to: Secret.hash("\(request.uri.string) \(body)")) {
                try await act(visit)
            }
            return try await pages.response(answer.refilled(from: visit.values), visit)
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

package enum PageAnswer: Sendable {
    case page(PageView)
    /// Redirects to the page that shows the result of a form.
    case seeOther(PagePath, PageNotice? = nil)
    /// A part of a page, for its script.
    case part(any PageContent)
    case file(CSVFile)

    /// A form that is shown again with an error has what the user typed, whatever its handler put into it.
    fileprivate func refilled(from values: FormValues) -> PageAnswer {
        guard case .page(var page) = self, var form = page.content as? FormView, form.isRefused else { return self }
        form.refill(from: values)
        page.content = form
        return .page(page)
    }
}

/// A form failed the CSRF check, usually because its page is from an earlier session.
struct StaleForm: Error {}

extension Request {
    /// Whether the method is one that changes nothing.
    var isSafe: Bool { method == .get || method == .head }

    fileprivate var refreshedPart: String? { HTTPField.Name("refresh-part").flatMap { headers[$0] } }

    func form() async throws -> FormValues { FormValues(try await formText()) }

    /// The listener has bounded the body.
    fileprivate func formText() async throws -> String {
        let bytes = SharedBytes(Array(buffer: try await body.collect(upTo: .max)))
        // Browsers send UTF-8, as the pages ask, but a script may not.
        guard [bytes, bytes.percentDecoded ?? .empty].allSatisfy({ $0.isUTF8(in: 0..<$0.count) }) else {
            throw Problem(.badRequest, "the form is not valid UTF-8")
        }
        return bytes.text(in: 0..<bytes.count)
    }
}

extension PortalPages {
    fileprivate func response(_ answer: PageAnswer, _ visit: Visit) async throws -> Response {
        switch answer {
        case .page(let page) where visit.refreshedPart != nil:
            return .part((page.head.map { $0.beside + $0.below } ?? "") + page.content.html)
        case .page(var page):
            page.notice = frame.confirmation(named: visit.values["done"])
            if visit.values["done"] == Setback.signedOutMark { page.setback = .signedOut }
            return try await response(page, to: visit)
        case .seeOther(let address, let notice):
            return .redirect(to: address.with("done", notice?.name))
        case .file(let file): return file.response()
        case .part(let content): return .part(content.html)
        }
    }
}

extension Response {
    static func redirect(to path: PagePath) -> Response { .redirect(to: path.description) }

    fileprivate static func part(_ html: String) -> Response {
        Response(
            status: .ok, headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: html)))
    }
}

extension RouterPath {
    init(_ path: PagePath) { self.init(path.description) }
}
