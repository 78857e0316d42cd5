// SPDX-License-Identifier: Apache-2.0

package import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import HTTPCalls
internal import MaskedReading
internal import MyelinClient
package import PortalAPI
internal import Primitives
internal import Settings
package import Tenancy
package import Transport
package import UsageStore
internal import WireProtocol

/// A cluster that tenants use, with the connections and operations that all subjects share.
package final class ClusterEnvironment: Sendable {
    package let name: String
    package let clock: PortalClock
    package let admin: AdminClient
    let client: MyelinClient
    let registryCopy: RegistryCopy
    package let usage: UsageFollower
    let monitor: HealthMonitor
    let memory: ClusterMemory
    let surveys = Surveys()
    let singleSender = SingleSender()
    /// Bootstrap addresses for the native client.
    package let rpcAddresses: String
    package let rpcUsesTLS: Bool
    package let credentials: RPCCredentials
    private let clientTrust: TrustFile?
    let clientTimeoutMilliseconds: Int
    private let bootstrapName: String?
    private let auditMemory = AuditMemory()
    private let activityMemory = ActivityMemory()
    private let groupMemory = GroupMemory()
    private let linkMemory = LinkMemory()

    package var applications: ClusterApplications { .init(cluster: self) }
    package var completeness: ClusterCompleteness { .init(cluster: self, memory: auditMemory) }
    var grants: ClusterGrants { .init(cluster: self) }
    package var groups: ClusterGroups { .init(cluster: self, memory: groupMemory) }
    package var identities: ClusterIdentities { .init(cluster: self) }
    var products: ClusterProducts { .init(cluster: self) }
    package var protection: ClusterProtection { .init(cluster: self) }
    var regions: ClusterRegions { .init(cluster: self, memory: linkMemory) }
    var retirement: ClusterRetirement { .init(cluster: self) }
    package var schemas: ClusterSchemas { .init(cluster: self) }
    package var tenants: ClusterTenants { .init(cluster: self) }
    package var tier: ClusterTier { .init(cluster: self) }
    package var topics: ClusterTopics { .init(cluster: self, activity: activityMemory) }

    /// The portal's folder.
    package let dataDirectory: String

    package init(_ settings: EnvironmentSettings, dataDirectory: String, clock: PortalClock) throws {
        name = settings.name
        self.clock = clock
        monitor = HealthMonitor(environment: name, clock: clock)
        self.dataDirectory = dataDirectory
        memory = ClusterMemory(historyPath: "\(dataDirectory)/history-\(name.formEncoded).bin")
        clientTrust = settings.clientTrust
        clientTimeoutMilliseconds = settings.clientTimeoutMilliseconds
        bootstrapName = settings.bootstrapName.map { $0.contains(":") ? "[\($0)]" : $0 }
        rpcAddresses = settings.bootstrap
        rpcUsesTLS = settings.credentials.tls != nil
        credentials = settings.credentials
        let hello = Hello.portal
        admin = try AdminClient(
            address: settings.bootstrap, hello: hello, deadlineMilliseconds: clock.milliseconds(of: .call),
            credentials: settings.credentials)
        client = try MyelinClient(
            bootstrap: settings.bootstrap, clientID: "myelin-portal", createsTopics: false, hello: hello,
            credentials: settings.credentials)
        registryCopy = RegistryCopy(admin: admin, client: client)
        usage = UsageFollower(path: "\(dataDirectory)/usage-\(name.formEncoded).sqlite", client: client, admin: admin)
    }

    /// From memory, and a few seconds old at most.
    package var health: ClusterHealth { monitor.health }

    /// A client of one broker, which the caller closes.
    package func admin(at address: NetworkAddress, within deadline: Deadline) throws -> AdminClient {
        try AdminClient(
            address: "\(address)", hello: .portal, deadlineMilliseconds: clock.milliseconds(of: deadline),
            credentials: credentials)
    }

    package func close() async {
        await surveys.stop()
        await singleSender.close()
        await client.close()
        await admin.close()
    }
}

// MARK: Clients

extension ClusterEnvironment {
    /// How an application connects and logs in, without the password.
    package func loginConfig(for login: ClientLogin) async throws -> [String: String] {
        let endpoint = try await clientEndpoint(forCertificates: login.isCertificate)
        var config = login.settings
        (config["bootstrap.servers"], config["security.protocol"]) = (endpoint.servers, endpoint.securityProtocol)
        if endpoint.securityProtocol.hasSuffix("SSL") { config["ssl.ca.pem"] = try clientAuthorities() }
        return config
    }

    /// The CAs that clients have to trust, as PEM.
    package func clientAuthorities() throws -> String? { try clientTrust?.certificates() }

    /// What a client of the HTTP port needs, without the password. That port takes a key whatever the SASL mechanisms.
    package func httpConfig(of user: String?) async throws -> [String: String] {
        var config = try await loginConfig(for: .password(user: user ?? "")).filter { $0.key == "ssl.ca.pem" }
        config["sasl.username"] = user
        return config
    }

    /// From memory while the cluster is healthy, because asking makes each broker count its partitions.
    func brokers() async throws -> [Admin.BrokerInfo] {
        let health = health
        return health.state == .healthy && !health.info.brokers.isEmpty
            ? health.info.brokers : try await admin.clusterInfo().brokers
    }

    /// The brokers' SASL listeners, preferring those with TLS, or their SSL listeners.
    func clientEndpoint(forCertificates: Bool = false) async throws -> (servers: String, securityProtocol: String) {
        let endpoints = try loginEndpoints(of: await brokers(), forCertificates: forCertificates)
        return (servers(of: endpoints), endpoints[0].securityProtocol)
    }

    /// The same listeners one by one; nil unless there are several.
    package func loginListeners(registryURL: String?, forCertificates: Bool) async -> [PortalAPI.ListenerAddresses]? {
        // The caller may hold a password that it can return only this once, so this must not fail.
        guard let brokers = try? await brokers(),
            let endpoints = try? loginEndpoints(of: brokers, forCertificates: forCertificates)
        else { return nil }
        let listeners = Dictionary(grouping: endpoints, by: \.listenerName).sorted { $0.key < $1.key }
        guard listeners.count > 1 else { return nil }
        let registry = registryURL.flatMap { HTTPLocation($0) }
        let registryBroker = brokers.first { $0.endpoints.contains { $0.host == registry?.server.host } }
        return listeners.map { name, endpoints in
            var url = registryURL
            if let registry, let host = registryBroker?.endpoints.first(where: { $0.listenerName == name })?.host {
                url =
                    "\(registry.usesTLS ? "https" : "http")://\(NetworkAddress(host: host, port: registry.server.port))"
            }
            return PortalAPI.ListenerAddresses(name: name, bootstrapServers: servers(of: endpoints), registryURL: url)
        }
    }

    /// Never empty.
    private func loginEndpoints(of brokers: [Admin.BrokerInfo], forCertificates: Bool) throws -> [Admin.Endpoint] {
        let endpoints = brokers.filter { !$0.isFenced }.flatMap(\.endpoints)
        for wanted in forCertificates ? ["SSL"] : ["SASL_SSL", "SASL_PLAINTEXT"] {
            let found = endpoints.filter { $0.securityProtocol == wanted }
            if !found.isEmpty { return found }
        }
        guard forCertificates else { throw ClusterTrouble.noLoginListener(environment: name) }
        throw TenancyRefusal.conflict(
            .notConfigured,
            "the brokers of '\(name)' have no listener where a certificate logs in: add one with SSL to 'listeners'")
    }

    private func servers(of endpoints: [Admin.Endpoint]) -> String {
        var seen: Set<String> = []
        return endpoints.map { "\(bootstrapName ?? $0.host):\($0.port)" }.filter { seen.insert($0).inserted }
            .joined(separator: ",")
    }

    /// Runs `body` and treats the error `code` as success, for steps that an earlier attempt may have completed.
    func ignoring(_ code: RPCErrorCode, _ body: () async throws(RPCError) -> Void) async throws(RPCError) {
        do throws(RPCError) {
            try await body()
        } catch {
            guard error.code == code else { throw error }
        }
    }
}

/// Why a cluster cannot do what the portal needs.
package enum ClusterTrouble: Error, CustomStringConvertible {
    case noLoginListener(environment: String)
    /// The request failed and nothing was stored.
    case unable(environment: String, because: String)
    /// The cluster failed during the request, and may still store its change.
    case interrupted(environment: String, because: String)
    /// The change is stored, and a worker applies it as soon as the cluster can.
    case delayed(environment: String, because: String)

    package var description: String {
        switch self {
        case .noLoginListener(let environment):
            "the brokers of '\(environment)' have no listener where clients log in: add one with SASL_SSL to 'listeners'"
        case .unable(let environment, let reason): "cluster '\(environment)' cannot do it now: \(reason)"
        case .interrupted(let environment, let reason):
            "cluster '\(environment)' did not confirm it: \(reason). Check later whether it was stored"
        case .delayed(let environment, let reason):
            "it is noted, and follows as soon as cluster '\(environment)' can do it: \(reason)"
        }
    }
}
