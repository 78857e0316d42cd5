// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Logging
internal import NIOCore
internal import PortalAPI
internal import PortalService
internal import Tenancy

/// The API for programs, under `/api/v1`.
struct APIServer: Sendable {
    static let root = "api/v1"
    static let prefix = "/\(root)/"

    let frame: PageFrame
    /// Far above the needs of people and pipelines; it only stops runaway clients.
    private let uses = UseLimit(perSecond: 1_000, burst: 10_000)
    private let retries: RetryGuard

    var service: SelfService { frame.service }
    var identity: Identity { frame.identity }

    init(frame: PageFrame) {
        self.frame = frame
        let service = frame.service
        retries = RetryGuard(receipts: service.receipts, clock: service.clock, logger: service.logger)
    }

    /// All that the API does.
    var routes: [Route] {
        let forTeamTokens = Set((APIOperation.forTeamTokens + frame.subjects.flatMap(\.forTeamTokens)).map(\.line))
        var routes = frame.subjects.flatMap { $0.api?.init(service: service).routes ?? [] } + documentRoutes
        for index in routes.indices { routes[index].admitsTeamToken = forTeamTokens.contains(routes[index].line) }
        return routes
    }

    private var documentRoutes: [Route] {
        let document = Lazy { OpenAPIDocument(routes, pages: frame.routes) }
        return [
            Route(DocumentEndpoints.openAPI) { _ in document.value }
                .offered(gap: "It describes the API itself.")
        ]
    }

    func add(to router: Router<PortalContext>) {
        let routes = routes
        router.add(middleware: IcebergCatalog(api: self))
        router.add(middleware: APIProblems(routes: routes, logger: service.logger))
        for route in routes {
            router.on(RouterPath(Self.prefix + route.path), method: route.httpMethod) { request, context in
                let caller = route.access == .anybody ? nil : try await caller(request)
                return try await answer(route, request, context, for: caller).response()
            }
        }
        MCPServer(api: self, routes: routes).add(to: router)
    }

    /// Serves a program's request, or the one that an agent's tool stands for.
    ///
    /// - Parameter caller: nil only for routes that need no authentication.
    func answer(
        _ route: Route, _ request: Request, _ context: PortalContext, for caller: Caller?
    ) async throws -> any Reply {
        try uses.use(caller?.account.email ?? context.host, at: .now)
        if let caller { try route.admit(caller.account) }
        guard caller?.isReadOnly != true || route.changesNothing && !route.isDisclosure else {
            throw TenancyRefusal.forbidden(needs: "a token that is not limited to reading")
        }
        RequestTrail.note {
            $0.isDryRun = route.method == .dryRun
            $0.isDisclosure = route.isDisclosure
        }
        let body = Array(buffer: try await request.body.collect(upTo: .max))
        let call = Call(request: request, body: body, context: context, caller: caller?.account)
        guard route.retry.takesKey, let caller, let text = call.idempotencyKey else {
            return try await ChangeTerms().apply { try await route.answer(call) }
        }
        let key = try RequestKey(
            text, of: caller.account, credential: caller.credential,
            request: Array("\(request.method) \(request.uri) ".utf8) + body, rule: route.retry)
        return try await retries.answer(key) { try await route.answer(call) }
    }

    /// Programs send a bearer token. Scripts of the portal's own pages use the browser's session, and add its CSRF
    /// token to requests that change something.
    private func caller(_ request: Request) async throws -> Caller {
        if request.headers[.authorization] == nil, let session = try await identity.signedIn(request) {
            let token = HTTPField.Name("x-csrf-token").flatMap { request.headers[$0] }
            if request.isSafe || identity.isGenuine(request, csrfToken: token, in: session) {
                return Caller(account: session.account, isReadOnly: false, credential: session.cookie)
            }
        }
        return try await bearer(of: request)
    }

    /// - Throws: A `Problem` with status 401 if the token is missing or does not work.
    func bearer(of request: Request) async throws -> Caller {
        let parts = request.headers[.authorization]?.split(separator: " ").map(String.init) ?? []
        guard parts.count == 2, parts[0].lowercased() == "bearer", let holder = try await holder(of: parts[1]) else {
            throw Problem(
                .unauthorized,
                "this needs a valid token: 'Authorization: Bearer TOKEN'; POST \(Self.prefix)tokens gives one",
                headers: ["www-authenticate": "Bearer"])
        }
        return Caller(account: holder.account, isReadOnly: holder.token?.isReadOnly == true, credential: parts[1])
    }

    private func holder(of token: String) async throws -> Holder? {
        do {
            return try await service.holder(ofToken: token)
        } catch let refusal as CredentialRefusal {
            throw Problem(refusal) ?? refusal as any Error
        }
    }
}

extension Route {
    /// Refuses a team's token that is not meant for this route.
    func admit(_ account: Account) throws(TenancyRefusal) {
        if isQuery {
            guard account.mayQuery else { throw .forbidden(needs: Account.queryRequirement) }
        } else if account.isSQLToken {
            throw .forbidden(needs: "a token that is not limited to SQL")
        } else if !admitsTeamToken {
            try account.checkIsPerson()
        }
    }
}

/// The account behind a request, and what its token allows.
struct Caller: Sendable {
    let account: Account
    let isReadOnly: Bool
    /// The token or the session's cookie, of which the portal stores only a hash.
    let credential: String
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
            guard request.uri.path.hasPrefix("/api") || request.uri.path == MCPServer.path else { throw error }
            if (error as? HTTPError)?.status == .notFound { return try unknown(request).response() }
            return try Problem(error, of: request, logger: logger).response()
        }
    }

    /// 404 for an unknown path, or 405 for a known path with the wrong method.
    private func unknown(_ request: Request) -> Problem {
        let path = request.uri.path.split(separator: "/").dropFirst(2)
        let methods = routes.filter { route in
            let steps = route.path.split(separator: "/")
            return steps.count == path.count && zip(steps, path).allSatisfy { $0 == $1 || $0.hasPrefix("{") }
        }.map(\.operation.method.name)
        guard !methods.isEmpty else {
            return Problem(
                .notFound, code: .noSuchRoute,
                "there is no such page: \(APIServer.prefix)openapi.json tells what there is")
        }
        let known = methods.joined(separator: ", ")
        return Problem(.methodNotAllowed, "this page knows \(known)", headers: ["allow": known])
    }
}

extension Problem {
    /// An unexpected error goes to the log, and the client learns only that.
    init(_ error: any Error, of request: Request, logger: Logger) {
        guard let known = Problem(error) else {
            logger.error("a request to the API failed: \(error)", metadata: ["method": "\(request.method)"])
            self = Problem(.internalServerError, "the portal failed; its log tells why")
            return
        }
        self = known
    }
}
