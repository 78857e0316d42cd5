// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import NodeRuntime
import Transport
import WireProtocol

/// Brings a portal the safeguards and revocations of its first cluster. A portal follows no metadata, so it asks.
struct SecurityWatch: Sendable {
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

    func stop() async {
        work.cancel()
        await work.value
        await admin.close()
    }

    /// It ignores errors: other jobs report a cluster that does not answer, and an older one has nothing to tell.
    private static func watch(_ admin: AdminClient, for memory: SecurityMemory) async {
        var (knownCount, round) = (0, 0)
        repeat {
            if let answer = try? await admin.security(knownRevocationCount: knownCount) {
                let required = answer.safeguards.filter(\.isRequired).compactMap { Safeguard(rawValue: $0.name) }
                memory.follow(
                    required: Set(required),
                    revoked: answer.revocations.map { CertificateID(issuer: $0.issuer, serialNumber: $0.serialNumber) })
                knownCount = max(knownCount, answer.revocations.count)
            }
            // The brokers that the settings name may all be replaced while the portal runs.
            if round.isMultiple(of: 15) { _ = try? await admin.learnBrokers() }
            round += 1
        } while (try? await Task.sleep(for: interval)) != nil
    }
}
