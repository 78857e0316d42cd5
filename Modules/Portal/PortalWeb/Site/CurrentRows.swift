// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import PortalService

/// Lets a request that may change something see what other portals have changed before it.
///
/// The store checks a change itself. But a route reads first, and would refuse a token or a tenant that is too new.
struct CurrentRows: RouterMiddleware {
    typealias Context = PortalContext

    let service: SelfService

    func handle(
        _ request: Request, context: PortalContext, next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        service.noteRequest()
        if !request.isSafe { await service.catchUp() }
        return try await next(request, context)
    }
}
