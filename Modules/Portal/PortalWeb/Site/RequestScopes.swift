// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import PortalService

/// Serves each request in a `RequestScope`, and answers the header `x-myelin-cost` with the request's counts.
///
/// Only a client on the portal's own machine gets them, because they hint at rows that the caller may not see.
struct RequestScopes: RouterMiddleware {
    typealias Context = PortalContext

    private static let field = HTTPField.Name("x-myelin-cost")

    func handle(
        _ request: Request, context: PortalContext, next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        var (response, cost) = try await RequestScope.serving { try await next(request, context) }
        if context.isLocal, let field = Self.field, request.headers.contains(field) {
            response.headers[field] =
                "reads=\(cost.readCount), transactions=\(cost.transactionCount), calls=\(cost.callCount)"
        }
        return response
    }
}
