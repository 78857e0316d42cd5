// SPDX-License-Identifier: Apache-2.0

package import HTTPRouting
internal import Hummingbird
internal import Logging
internal import PortalAPI
package import PortalService
package import Transport

/// All that the portal serves over HTTP: the API under `/api/v1`, and pages everywhere else.
package struct PortalSite: Sendable {
    private let service: SelfService
    private let subjects: [Subject]
    private let address: String?
    private let proxies: TrustedProxies
    private let banner: String?
    private let demo: DemoPeople?

    /// - Parameters:
    ///   - address: Where browsers reach the portal; nil if that is where it listens. SSO needs it.
    ///   - banner: A line of plain text at the top of the pages.
    package init(
        service: SelfService, subjects: [Subject], address: String?, proxies: TrustedProxies, banner: String? = nil,
        demo: DemoPeople? = nil
    ) {
        (self.service, self.address, self.proxies) = (service, address, proxies)
        self.subjects = subjects
        self.banner = banner
        self.demo = demo
    }

    package func listen(host: String, port: Int, tls: TLSContext?) async throws -> HTTPListener {
        let identity = Identity(
            service: service, usesTLS: tls != nil || address?.hasPrefix("https://") == true,
            hasProvider: service.accounts.provider != nil, demo: demo)
        let frame = PageFrame(service: service, identity: identity, subjects: subjects, banner: banner)
        let router = Router(context: PortalContext.self, options: .autoGenerateHeadEndpoints)
        router.add(middleware: SecurityHeaders())
        router.add(middleware: RequestEnds(proxies: proxies, address: address, usesTLS: tls != nil))
        router.add(middleware: RequestScopes())
        router.add(middleware: AuditedRequests(service: service))
        router.add(middleware: LateResponses(service: service))
        router.add(middleware: CurrentRows(service: service))
        APIServer(frame: frame).add(to: router)
        PortalPages(frame: frame).add(to: router)
        ManualPages(frame: frame).add(to: router)
        let standardAPIs = subjects.flatMap(\.standardAPIs)
        for api in standardAPIs { api.init(service: service).add(to: router, logger: service.logger) }
        if let provider = service.accounts.provider, let address {
            ProviderSignIn(identity: identity, provider: provider, address: address).add(to: router)
        }
        var limits = HTTPLimits()
        limits.connectionCountMax = 2_000
        // A query that runs out of time has to say so itself.
        limits.handlerMilliseconds = max(limits.handlerMilliseconds, Int64(service.sql.timeoutMilliseconds) + 5_000)
        // The encoding of a form can triple the size of a contract.
        limits.uploadByteCountsMax = [
            "\(APIServer.prefix)contracts": 1 << 20, "\(ContractPath.importContract)": 1 << 20,
        ]
        limits.uploadByteCountsMax["\(APIServer.prefix)record-batches/"] = NewBatch.byteCountMax
        // An erasure or a privacy request names up to 10,000 people.
        for path in [
            "\(APIServer.prefix)erasures", "\(ErasurePath.list)", "\(APIServer.prefix)privacy-requests",
            "\(PrivacyPath.list)",
        ] {
            limits.uploadByteCountsMax[path] = 2 << 20
        }
        for api in standardAPIs {
            for (path, count) in api.uploadByteCountsMax { limits.uploadByteCountsMax["\(api.root)/\(path)"] = count }
        }
        return try await HTTPListener.bind(
            host: host, port: port, limits: limits, tls: tls, refuse: { Self.refuse($0, $1, $2, in: frame) },
            noteOversized: { noteOversized($0, refusedWith: $1) }, logger: service.logger,
            responder: router.buildResponder())
    }

    private func noteOversized(_ request: Transport.HTTPRequest, refusedWith cause: String) {
        guard let api = subjects.flatMap(\.standardAPIs).first(where: { request.path.hasPrefix($0.root) }) else {
            return
        }
        let server = api.init(service: service)
        Task {
            await server.noteOversized(
                at: request.path, authorization: request.headers["authorization"], refusedWith: cause,
                logger: service.logger)
        }
    }

    /// Answers a request that the listener refuses before routing: programs get JSON, and people a page.
    private static func refuse(_ status: Int, _ reason: String, _ target: String, in frame: PageFrame)
        -> Transport.HTTPResponse
    {
        if target.hasPrefix("/api/") || target.hasPrefix("/mcp") { return Problem.answer(status, reason) }
        if let api = frame.subjects.flatMap(\.standardAPIs).first(where: { target.hasPrefix($0.root) }) {
            let body = api.refusal(status: status, reason).body ?? ""
            return Transport.HTTPResponse(status: status, contentType: api.mediaType, body: Array(body.utf8))
        }
        let page = frame.html(of: Trouble(refusedWith: status, reason))
        return Transport.HTTPResponse(
            status: status, contentType: "text/html; charset=utf-8", body: Array(page.utf8))
    }
}
