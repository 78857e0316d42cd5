// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Logging
internal import NIOCore
internal import PortalService
internal import Tenancy

/// The API for programs, under `/api/v1`.
struct APIServer: Sendable {
    static let root = "api/v1"
    fileprivate static let prefix = "/\(root)/"

    let service: SelfService
    let identity: Identity
    /// Far above the needs of people and pipelines; it only stops runaway clients.
    private let uses = UseLimit(perSecond: 1_000, burst: 10_000)
    private var document = OpenAPIDocument([], pages: [])

    init(service: SelfService, identity: Identity) {
        self.service = service
        self.identity = identity
        let pages = PortalPages(service: service, identity: identity)
        document = OpenAPIDocument(routes, pages: Subject.all.flatMap { $0.pages(pages) })
    }

    /// All that the API does.
    var routes: [Route] {
        Subject.all.flatMap { $0.routes(self) } + documentRoutes
    }

    private var documentRoutes: [Route] {
        [
            Route(.get, "openapi.json", "This document", .anybody) { [document] _ in document }
                .offered(gap: "It describes the API itself.")
        ]
    }

    func add(to router: Router<PortalContext>) {
        let routes = routes
        router.add(middleware: APIProblems(routes: routes, logger: service.logger))
        for route in routes {
            router.on(RouterPath(Self.prefix + route.path), method: route.method) { request, context in
                try await answer(route, request, context)
            }
        }
    }

    private func answer(_ route: Route, _ request: Request, _ context: PortalContext) async throws -> Response {
        let caller = route.access == .anybody ? nil : try await caller(request)
        try uses.use(caller?.email ?? context.host, at: .now)
        RequestTrail.note { $0.isDryRun = route.path.hasSuffix("/check") }
        let body = try await request.body.collect(upTo: .max)
        return try await route.answer(
            Call(request, body: Array(buffer: body), context, service: service, by: caller))
    }

    /// Programs send a bearer token. Scripts of the portal's own pages use the browser's session, and add its CSRF
    /// token to requests that change something.
    private func caller(_ request: Request) async throws -> Account {
        if let header = request.headers[.authorization] {
            let parts = header.split(separator: " ")
            if parts.count == 2, parts[0].lowercased() == "bearer",
                let account = try await service.holder(of: String(parts[1]), .api)?.account
            {
                return account
            }
        } else if let session = try await identity.signedIn(request) {
            let token = HTTPField.Name("x-csrf-token").flatMap { request.headers[$0] }
            if [.get, .head].contains(request.method) || identity.isGenuine(request, csrfToken: token, in: session) {
                return session.account
            }
        }
        throw Problem(
            .unauthorized,
            "this needs a valid token: 'Authorization: Bearer TOKEN'; POST \(Self.prefix)tokens gives one",
            headers: ["www-authenticate": "Bearer"])
    }
}

/// Turns errors of API routes into problem details.
private struct APIProblems: RouterMiddleware {
    typealias Context = PortalContext

    let routes: [Route]
    let logger: Logger

    func handle(
        _ request: Request, context: PortalContext,
        next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch {
            guard request.uri.path.hasPrefix("/api") else { throw error }
            if (error as? HTTPError)?.status == .notFound { return try unknown(request).response() }
            if let problem = Problem(error) { return try problem.response() }
            logger.error("a request to the API failed: \(error)", metadata: ["method": "\(request.method)"])
            return try Problem(.internalServerError, "the portal failed; its log tells why").response()
        }
    }

    /// 404 for an unknown path, or 405 for a known path with the wrong method.
    private func unknown(_ request: Request) -> Problem {
        let path = request.uri.path.split(separator: "/").dropFirst(2)
        let methods = routes.filter { route in
            let steps = route.path.split(separator: "/")
            return steps.count == path.count && zip(steps, path).allSatisfy { $0 == $1 || $0.hasPrefix("{") }
        }.map(\.method.rawValue)
        guard !methods.isEmpty else {
            return Problem(.notFound, "there is no such page: \(APIServer.prefix)openapi.json tells what there is")
        }
        let known = methods.joined(separator: ", ")
        return Problem(.methodNotAllowed, "this page knows \(known)", headers: ["allow": known])
    }
}
