// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import HTTPRouting
internal import Hummingbird
public import Logging
internal import PortalAPI
internal import Tables
public import Transport

/// A portal with its listener: the API under `/api/v1`, pages everywhere else.
public struct PortalServer: Sendable {
    private let listener: HTTPListener
    let service: PortalService
    private let work: Task<Void, Never>

    /// The listening address, with the assigned port if the settings asked for port 0.
    public var address: NetworkAddress { listener.address }

    /// Returns once the portal listens. Its cluster may still be starting; requests that need the cluster wait for it.
    public static func start(_ settings: PortalSettings, logger: Logger) async throws -> PortalServer {
        do {
            try FileManager.default.createDirectory(atPath: settings.dataDirectory, withIntermediateDirectories: true)
        } catch {
            throw PortalSettingsError.folderUnusable(path: settings.dataDirectory)
        }
        let environments = try settings.environments.map {
            try ClusterEnvironment($0, dataDirectory: settings.dataDirectory)
        }
        let table = try Table(
            TenancyStore.settings(indexPath: settings.dataDirectory + "/index.sqlite"), client: environments[0].client,
            admin: environments[0].admin
        ) { logger.warning("\($0)") }
        await table.start()
        let service = PortalService(
            store: TenancyStore(table: table), environments: environments, admins: settings.admins,
            allowsRegistration: settings.allowsRegistration,
            passwords: PasswordWorker(logRounds: settings.passwordLogRounds), logger: logger)
        let identity = Identity(
            service: service, usesTLS: settings.tls != nil || settings.address?.hasPrefix("https://") == true,
            hasProvider: settings.identityProvider != nil)
        let router = Router(context: PortalContext.self, options: .autoGenerateHeadEndpoints)
        router.add(middleware: SecurityHeaders())
        APIServer(service: service, identity: identity).add(to: router)
        PortalPages(service: service, identity: identity).add(to: router)
        if let provider = settings.identityProvider, let address = settings.address {
            ProviderSignIn(identity: identity, provider: IdentityProvider(provider), address: address).add(to: router)
        }
        var limits = HTTPLimits()
        limits.connectionCountMax = 2_000
        do {
            let listener = try await HTTPListener.bind(
                host: settings.host, port: settings.port, limits: limits, tls: settings.tls,
                refuse: Problem.answer, logger: logger, responder: router.buildResponder())
            let address = settings.address ?? "\(settings.tls == nil ? "http" : "https")://\(listener.address)"
            let messenger = WebhookMessenger(
                store: service.store, allowedHosts: settings.webhookHosts, portal: address)
            let worker = PortalWorker(service: service, messenger: messenger)
            return PortalServer(
                listener: listener, service: service, work: Task { await worker.run() })
        } catch {
            await table.close()
            for environment in environments { await environment.close() }
            throw error
        }
    }

    public func status() async -> PortalStatus {
        await PortalStatus(of: service.store, in: service.environments.map(\.name))
    }

    /// Each tenant's cost of the running month and its budget, in the Prometheus text format.
    public var costMetrics: String { service.costMetrics.text }

    public func stop() async {
        await listener.shutDown()
        work.cancel()
        await work.value
        await service.store.table.close()
        for environment in service.environments { await environment.close() }
    }
}
