// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Logging
internal import PortalAPI
internal import PortalService
internal import Tenancy

/// The page that explains an error.
struct Trouble: PageContent {
    static let template = Template("trouble", PackageResources.trouble_mustache)

    let heading, explanation: String
    /// It may be the address that the browser asked for, which need not be that of a page.
    let nextHref: String
    let nextText: String
}

extension Trouble {
    init(_ heading: String, _ explanation: String) {
        self.init(heading: heading, explanation: explanation, nextHref: "\(PagePath.home)", nextText: "Home")
    }

    /// Explains why the listener has refused a request that no route has answered.
    init(refusedWith status: Int, _ reason: String) {
        let back = "The browser’s Back button leads to what you typed."
        switch status {
        case 413:
            self.init(
                "Form too large",
                "A form holds up to 64 kB, and nothing was changed. \(back) Shorten the longest field.")
        case 503:
            self.init(
                "Request timed out", "A cluster may be down. Check whether the change was made before you retry.")
        default: self.init("Something went wrong", Words.sentence(reason))
        }
    }
}

/// Turns errors of page routes into error pages. The API has its own middleware.
struct TroublePages: RouterMiddleware {
    typealias Context = PortalContext

    let pages: PortalPages

    func handle(
        _ request: Request, context: PortalContext, next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch {
            guard !request.uri.path.hasPrefix("/api/") else { throw error }
            return try await answer(to: error, request, context)
        }
    }

    private func answer(to error: any Error, _ request: Request, _ context: PortalContext) async throws -> Response {
        if let waiting = error as? AwaitsApproval {
            return .redirect(to: RequestPath.page(waiting.request.id).with("done", PageNotice.asked.name))
        }
        if let waiting = error as? AwaitsNotice { return .redirect(to: TermsPath.terms(of: waiting.product)) }
        let (status, view) = explain(error, request)
        let session = try? await pages.frame.identity.signedIn(request)
        if request.method == .post, let session,
            let again = try? await formAgain(after: Setback(error, view), status, request, session, context)
        {
            return again
        }
        var page = PageView(view.heading, at: .none, view)
        page.head = nil
        do {
            return try await pages.frame.response(page, for: session, status: status)
        } catch {
            // The menu needs the store, which may be the very thing that failed.
            return try await pages.frame.response(page, for: nil, status: status)
        }
    }

    /// The page whose form has failed; nil if it is not known.
    private func formAgain(
        after setback: Setback?, _ status: HTTPResponse.Status, _ request: Request, _ session: Session,
        _ context: PortalContext
    ) async throws -> Response? {
        guard let setback, let (route, address) = pages.siteMap.page(thatSent: request) else { return nil }
        let visit = Visit(address, of: route.path, session, context)
        guard case .page(var page)? = try await route.show?(visit) else { return nil }
        page.setback = setback
        return try await pages.response(page, to: visit, status: status)
    }

    private func explain(_ error: any Error, _ request: Request) -> (HTTPResponse.Status, Trouble) {
        if error is StaleForm {
            return (
                .forbidden,
                Trouble(
                    heading: "Page expired",
                    explanation: "Nothing was changed. Reload the page, and submit the form again.",
                    nextHref: request.uri.path, nextText: "Reload the page")
            )
        }
        if error is RepeatedForm {
            let explanation = "It was carried out then, and not again now. A key or token is shown only once."
            return (.conflict, Trouble("Form already submitted", explanation))
        }
        guard let details = Problem(error)?.details else {
            pages.frame.service.logger.error("a page failed: \(error)")
            return (
                .internalServerError,
                Trouble("Something went wrong", "This is an internal error. The portal’s log has the details.")
            )
        }
        let heading =
            switch details.status {
            case 403: "Access denied"
            case 404: "Not found"
            case 503: "Temporarily unavailable"
            default: "Request refused"
            }
        let explanation =
            details.code == .noSuchRoute
            ? "Check the address for typos, or use the search." : Words.sentence(details.detail)
        return (HTTPResponse.Status(code: details.status), Trouble(heading, explanation))
    }
}

extension Setback {
    /// nil if the form must not be sent again.
    fileprivate init?(_ error: any Error, _ trouble: Trouble) {
        if error is RepeatedForm { return nil }
        if error is StaleForm {
            self = .signedOut
        } else if let details = Problem(error)?.details, let rule = details.rule {
            self.init(cause: Words.sentence(rule), culprit: details.field)
        } else {
            self.init(cause: trouble.explanation)
        }
    }
}
