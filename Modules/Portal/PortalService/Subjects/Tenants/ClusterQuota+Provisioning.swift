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
            (.storageBytes, limits.stored), (.partitionCount, limits.partitions), (.tieredBytes, limits.tiered),
        ]
        try await environment.admin.alterQuotas(
            of: [.with { ($0.type, $0.name) = ("tenant", tenant) }],
            changes.map { key, limit in .with { ($0.key, $0.limit) = (key.rawValue, limit.map(Double.init)) } })
    }
}

extension ClusterTenants {
    /// How much of each of its limits a tenant uses now, where the brokers know it.
    package func quotaUse(of tenant: String) async throws -> [QuotaKey: Int64] {
        var use: [QuotaKey: Int64] = [:]
        for limit in try await limits(of: tenant) {
            guard let key = QuotaKey(rawValue: limit.key) else { continue }
            use[key] = limit.used.flatMap { Int64(exactly: $0.rounded()) }
        }
        return use
    }

    fileprivate func limits(of tenant: String) async throws -> [Admin.QuotaLimit] {
        try await admin.quotas(with: [.with { ($0.type, $0.name) = ("tenant", tenant) }]).first?.limits ?? []
    }
}
