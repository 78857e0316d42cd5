// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Logging
internal import PortalAPI

/// Turns errors of page routes into error pages. The API has its own middleware.
struct TroublePages: RouterMiddleware {
    typealias Context = PortalContext

    let pages: PortalPages

    private struct View: Sendable {
        let heading, explanation, nextHref, nextText: String
    }

    func handle(
        _ request: Request, context: PortalContext, next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch {
            guard !request.uri.path.hasPrefix("/api/") else { throw error }
            return try await answer(to: error, request)
        }
    }

    private func answer(to error: any Error, _ request: Request) async throws -> Response {
        let (status, view) = explain(error, request)
        let session = try? await pages.identity.signedIn(request)
        let page = PageView(view.heading, at: .none, "trouble", view)
        do {
            return try await pages.response(page, for: session, status: status)
        } catch {
            // The menu needs the store, which may be the very thing that failed.
            return try await pages.response(page, for: nil, status: status)
        }
    }

    private func explain(_ error: any Error, _ request: Request) -> (HTTPResponse.Status, View) {
        if error is StaleForm {
            return (
                .forbidden,
                View(
                    heading: "This page was open for too long",
                    explanation: "Nothing was changed. Open the page anew, and send the form again.",
                    nextHref: request.uri.path, nextText: "Open it anew")
            )
        }
        guard let details = Problem(error)?.details else {
            pages.service.logger.error("a page failed: \(error)")
            return (
                .internalServerError,
                View(
                    heading: "This did not work", explanation: "The fault is ours, and it is in the portal’s log.",
                    nextHref: "/", nextText: "Home")
            )
        }
        let heading =
            switch details.status {
            case 403: "You may not do this"
            case 404: "There is nothing here"
            case 503: "This has to wait"
            default: "This cannot be done"
            }
        let explanation =
            details.detail == "Not Found" ? "The address may have a slip." : Words.sentence(details.detail)
        return (
            HTTPResponse.Status(code: details.status),
            View(heading: heading, explanation: explanation, nextHref: "/", nextText: "Home")
        )
    }
}
