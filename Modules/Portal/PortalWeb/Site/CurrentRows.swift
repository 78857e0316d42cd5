// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import PortalService

/// Lets a request that may change something see what other portals have changed before it.
///
/// The store checks a change itself. But a route reads first, and would refuse a token or a tenant that is too new.
/// Until the first row is written, there is no topic whose fetch would bring it, so every request asks.
struct CurrentRows: RouterMiddleware {
    typealias Context = PortalContext

    let service: SelfService

    func handle(
        _ request: Request, context: PortalContext, next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        service.noteRequest()
        let lacksRows = await service.lacksRows
        if !request.isSafe || lacksRows { await service.catchUp() }
        return try await next(request, context)
    }
}
