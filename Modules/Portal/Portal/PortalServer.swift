// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import HTTPRouting
public import Logging
internal import NodeRuntime
internal import ObjectStorage
internal import PortalService
internal import PortalWeb
package import RowStore
internal import ServiceSettings
internal import Settings
internal import Tenancy
public import Transport

/// A portal with its listener: the API under `/api/v1`, pages everywhere else.
public struct PortalServer: Sendable {
    private let listener: HTTPListener
    private let featureListeners: [any FeatureListener]
    private let store: TenancyStore
    private let service: SelfService
    private let work: Task<Void, Never>

    /// The listening address, with the assigned port if the settings asked for port 0.
    public var address: NetworkAddress { listener.address }

    /// For a lake worker in the same process.
    package var rows: Table { store.table }

    /// Returns once the portal listens. Its cluster may still be starting; requests that need the cluster wait for it.
    public static func start(_ settings: PortalSettings, logger: Logger) async throws -> PortalServer {
        do {
            try FileManager.default.createDirectory(atPath: settings.dataDirectory, withIntermediateDirectories: true)
            try TemporaryFiles.keep(in: settings.dataDirectory)
        } catch {
            throw PortalSettingsError.folderUnusable(path: settings.dataDirectory)
        }
        let lake = try settings.process.flatMap { all -> LakeAccess? in
            let setup = StoreSetup(all, standaloneFolder: settings.standaloneFolder) { logger.warning("\($0)") }
            return try setup.lakeLocation().map {
                LakeAccess(
                    location: $0, store: try setup.store(at: $0), settings: all, dataDirectory: settings.dataDirectory,
                    vendor: try setup.credentialVendor())
            }
        }
        var clock = PortalClock.system
        clock.deadlineFactor = settings.deadlineFactor
        let environments = try settings.environments.map {
            try ClusterEnvironment($0, dataDirectory: settings.dataDirectory, clock: clock)
        }
        var table = TableSettings(portalIndexPath: settings.dataDirectory + "/index.sqlite")
        table.hearsOfMetadata = true
        let store = try await TenancyStore(
            table, features: Feature.all.map(\.rules), in: environments[0], logger: logger)
        let messenger = Messenger(
            webhookHosts: settings.webhookHosts, mail: settings.mail, features: store.features, clock: clock)
        do {
            let service = try SelfService(
                store: store, environments: environments,
                signInRules: SignInRules(settings),
                registration: settings.registration, provider: settings.identityProvider,
                passwords: PasswordWorker(logRounds: settings.passwordLogRounds),
                messenger: messenger, lake: lake, features: Feature.all.map(\.services),
                searchedPages: Subject.searchedPages(of: Subject.all),
                settings: settings.process ?? BrokerSettings(), logger: logger)
            let site = PortalSite(
                service: service, subjects: Subject.all, address: settings.address,
                proxies: settings.trustedProxies, banner: settings.banner, demo: settings.demo)
            let listener = try await site.listen(host: settings.host, port: settings.port, tls: settings.tls)
            var featureListeners: [any FeatureListener] = []
            do {
                for feature in settings.process == nil ? [] : service.features {
                    guard
                        let opened = try await feature.listen(
                            on: settings.host, tls: settings.featureTLS, core: service)
                    else { continue }
                    featureListeners.append(opened)
                }
            } catch {
                for opened in featureListeners { await opened.shutDown() }
                await listener.shutDown()
                throw error
            }
            let address = settings.address ?? "\(settings.tls == nil ? "http" : "https")://\(listener.address)"
            messenger.portal = address
            let worker = PortalWorker(service: service)
            let jobs =
                [.health, .topicLookUps, .standby, .storeProbe, .lateAudit]
                + [Job.provisioning(Subject.all.flatMap(\.provisionedRows))]
                + Subject.all.flatMap(\.jobs)
            return PortalServer(
                listener: listener, featureListeners: featureListeners, store: store, service: service,
                work: Task { await worker.run(jobs) })
        } catch {
            await store.close()
            for environment in environments { await environment.close() }
            throw error
        }
    }

    /// Lets the portal's own process call the API as a platform administrator.
    ///
    /// `work` gets a listener of its own on the loopback interface, which the portal's certificate need not name.
    package func administer<Value>(_ work: (_ url: String, _ token: String) async throws -> Value) async throws -> Value
    {
        let site = PortalSite(service: service, subjects: Subject.all, address: nil, proxies: .init())
        let listener = try await site.listen(host: "127.0.0.1", port: 0, tls: nil)
        do {
            let value = try await service.accounts.withNodeToken { try await work("http://\(listener.address)", $0) }
            await listener.shutDown()
            return value
        } catch {
            await listener.shutDown()
            throw error
        }
    }

    /// See `SelfService.protectTeams`.
    package func protectTeams() async throws { try await service.protectTeams() }

    public func status() async -> PortalStatus {
        var status = await PortalStatus(of: store, in: service.environments.map(\.name))
        for listener in featureListeners { status.connectionCounts[listener.name] = listener.connectionCount }
        return status
    }

    /// Each tenant's cost of the running month and its budget, in the Prometheus text format.
    public var costMetrics: String { service.ledger.metrics.text }

    public func stop() async {
        for listener in featureListeners { await listener.shutDown() }
        await listener.shutDown()
        work.cancel()
        await work.value
        await store.close()
        for environment in service.environments { await environment.close() }
    }
}

extension PortalSettings {
    fileprivate var registration: AccountRegistration {
        guard let allowsRegistration else { return identityProvider == nil ? .local : .closed }
        return allowsRegistration ? .open : .closed
    }
}

extension SignInRules {
    fileprivate init(_ settings: PortalSettings) {
        self.init(
            admins: settings.admins, adminGroups: settings.adminGroups, privacyGroups: settings.privacyGroups,
            groupDays: settings.groupDays)
        provider = settings.identityProvider.map { ($0.issuer, $0.subjectClaim) }
        trustsAddresses = settings.process?[.trustsPortalProviderEmail] == true
        allowsPasswords = settings.allowsPasswords
        sessionHours = settings.sessionHours
        tokenDaysMax = settings.tokenDaysMax
        servesSCIM = settings.process?[.portalSCIMTokenFile] != nil
        exemptFromSCIM = settings.process?[.portalSCIMExempt] ?? []
    }
}
