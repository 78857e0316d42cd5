// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import Composition
import Foundation
package import NodeRuntime
import ServiceSettings
package import Settings
package import Transport
import WireProtocol

/// What a portal or a lake worker is to its first cluster. Both show the certificate of a portal.
package struct PortalIdentity: Sendable {
    /// RPC addresses of some brokers.
    package let cluster: String
    package let credentials: RPCCredentials
    package let logins: ClusterLogins
    private let memory: SecurityMemory
    private let isAdminPortEncrypted: Bool

    /// - Throws: Also if the process would be less secure than its cluster demands, or if that cluster is too old.
    package init(_ settings: BrokerSettings, dataDirectory: String, log: EventLog) async throws {
        cluster = try Self.cluster(in: settings)
        memory = try SecurityMemory(in: dataDirectory, of: .portal, settings, log: log)
        credentials = try NodeSecurity(settings, role: .portal, log: log).credentials
        if credentials.tls != nil {
            // The check saves what it learns. If the folder cannot be created, the process says so when it opens it.
            try? FileManager.default.createDirectory(atPath: dataDirectory, withIntermediateDirectories: true)
            try await SecurityWatch.check(settings, against: cluster, credentials, for: memory)
        } else if try await Self.requiresTLS(cluster) {
            throw MissingSafeguards([.rpcTLS])
        }
        try await Self.refuseOldCluster(cluster, credentials)
        logins = try ClusterLogins(cluster: cluster, credentials: credentials, log: log)
        isAdminPortEncrypted = settings[.adminEncrypted]
    }

    package static func cluster(in settings: BrokerSettings) throws -> String {
        guard let cluster = settings[.portalCluster] else {
            throw UsageError("myelin.portal.cluster must be set to the RPC addresses of some brokers")
        }
        return cluster
    }

    /// Begins to follow the cluster's safeguards and revocations; nil for a process without TLS.
    package func watch() throws -> SecurityWatch? {
        guard credentials.tls != nil || isAdminPortEncrypted else { return nil }
        return try SecurityWatch(of: cluster, credentials: credentials, for: memory)
    }

    /// Starts the clock of the process. Call it before anything reads the time.
    package func watchClock(_ settings: BrokerSettings, log: EventLog) throws -> ClockWatch {
        let limit = Int64(settings[.clockSkewMillisecondsMax])
        return try ClockWatch(of: cluster, credentials: credentials, limitMilliseconds: limit, log: log)
    }

    /// A cluster of the previous release may never have been finalized. One that is down does not stop the start.
    private static func refuseOldCluster(_ cluster: String, _ credentials: RPCCredentials) async throws {
        let admin = try AdminClient(
            address: cluster, hello: .portal, deadlineMilliseconds: 1_000, credentials: credentials)
        let level = try? await admin.clusterInfo().metadataLevel
        await admin.close()
        if let level, let refusal = MetadataFeature.refusal(ofClusterAt: level) { throw UsageError(refusal) }
    }

    /// Whether a broker ends a plaintext connection and speaks TLS. A new data folder remembers nothing.
    private static func requiresTLS(_ cluster: String) async throws -> Bool {
        let admin = try AdminClient(address: cluster, hello: .portal, deadlineMilliseconds: 1_000)
        var isCutOff = false
        do throws(RPCError) { _ = try await admin.clusterInfo() } catch { isCutOff = error.code == .connectionLost }
        let addresses = admin.namedAddresses
        await admin.close()
        return isCutOff && addresses.contains { PortProbe(address: $0).run() == .speaks(.tls) }
    }
}
