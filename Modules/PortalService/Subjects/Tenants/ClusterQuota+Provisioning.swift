// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import Primitives
internal import Tenancy
internal import WireProtocol

extension ClusterQuota: Provisionable {
    package func apply(to environment: ClusterEnvironment) async throws {
        let limits = state == .removing ? TenantQuota() : limits
        let changes: [(QuotaKey, Int64?)] = [
            (.producerByteRate, limits.produced), (.consumerByteRate, limits.consumed),
            (.storageBytes, limits.stored), (.partitionCount, limits.partitions),
        ]
        try await environment.admin.alterQuotas(
            of: [.with { ($0.type, $0.name) = ("tenant", tenant) }],
            changes.map { key, limit in .with { ($0.key, $0.limit) = (key.rawValue, limit.map(Double.init)) } })
    }
}

extension ClusterEnvironment {
    /// How much of each of its limits a tenant uses now, where the brokers know it.
    package func quotaUse(of tenant: String) async throws -> [QuotaKey: Int64] {
        let quota = try await admin.quotas().first { $0.entity.map { [$0.type, $0.name] } == [["tenant", tenant]] }
        var use: [QuotaKey: Int64] = [:]
        for limit in quota?.limits ?? [] {
            guard let key = QuotaKey(rawValue: limit.key) else { continue }
            use[key] = limit.used.flatMap { Int64(exactly: $0.rounded()) }
        }
        return use
    }
}
