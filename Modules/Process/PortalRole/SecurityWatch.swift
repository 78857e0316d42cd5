// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import NodeRuntime
import Settings
import Transport
import WireProtocol

/// Brings a portal the safeguards and revocations of its first cluster. A portal follows no metadata, so it asks.
package struct SecurityWatch: Sendable {
    private static let interval = Duration.seconds(2)
    private static let callMilliseconds: Int64 = 3_000

    private let admin: AdminClient
    private let work: Task<Void, Never>

    /// - Parameter cluster: RPC addresses of some brokers.
    init(of cluster: String, credentials: RPCCredentials, for memory: SecurityMemory) throws(RPCError) {
        let admin = try AdminClient(
            address: cluster, hello: .portal,
            deadlineMilliseconds: Self.callMilliseconds, credentials: credentials)
        self.admin = admin
        work = Task { await Self.watch(admin, for: memory) }
    }

    /// Asks once, before the portal opens a port, because a new data folder remembers nothing. A portal also starts
    /// while its cluster is down.
    ///
    /// - Throws: `MissingSafeguards`.
    static func check(
        _ settings: BrokerSettings, against cluster: String, _ credentials: RPCCredentials, for memory: SecurityMemory
    ) async throws {
        let admin = try AdminClient(
            address: cluster, hello: .portal, deadlineMilliseconds: 1_000, credentials: credentials)
        let answer = try? await admin.security()
        await admin.close()
        guard let answer else { return }
        if answer.required.contains(.adminTLS), !settings[.adminEncrypted] { throw MissingSafeguards([.adminTLS]) }
        memory.follow(required: answer.required, revoked: answer.revoked)
    }

    package func stop() async {
        work.cancel()
        await work.value
        await admin.close()
    }

    /// It ignores errors, because other jobs report a cluster that does not answer.
    private static func watch(_ admin: AdminClient, for memory: SecurityMemory) async {
        var (knownCount, round) = (0, 0)
        repeat {
            if let answer = try? await admin.security(knownRevocationCount: knownCount) {
                memory.follow(required: answer.required, revoked: answer.revoked)
                knownCount = max(knownCount, answer.revocations.count)
            }
            // The brokers that the settings name may all be replaced while the portal runs.
            if round.isMultiple(of: 15) { _ = try? await admin.learnBrokers() }
            round += 1
        } while (try? await Task.sleep(for: interval)) != nil
    }
}

extension Admin.SecurityDescribeResponse {
    fileprivate var required: Set<Safeguard> {
        Set(safeguards.filter(\.isRequired).compactMap { Safeguard(rawValue: $0.name) })
    }
    fileprivate var revoked: [CertificateID] {
        revocations.map { CertificateID(issuer: $0.issuer, serialNumber: $0.serialNumber) }
    }
}
