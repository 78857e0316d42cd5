// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension Job {
    package static let quotas = Job("quotas", seconds: 1, in: .eachEnvironment) { worker, environment in
        var watch = QuotaWatch(worker.provisioner, environment: environment.name)
        return { _ in
            try await watch.requestOutdated()
            return .zero
        }
    }
    .woken(by: [.rows])
}

/// Requests a cluster's quotas anew where they differ from the tenants' rows: after a tenant was slowed or deleted, or
/// when the environment is new.
private struct QuotaWatch {
    private static let batchCount = 200

    private let provisioner: Provisioner
    private let environment: String
    /// It has seen the rows that were last found to agree.
    private var agreed = RowFollower(of: [Tenant.kind, ClusterQuota.kind])

    init(_ provisioner: Provisioner, environment: String) {
        self.provisioner = provisioner
        self.environment = environment
    }

    mutating func requestOutdated() async throws {
        let (follower, outdated) = try await provisioner.store.read { [agreed, environment] stored in
            let news = try agreed.news(in: stored)
            return (news.follower, try stored.outdatedQuotas(of: news.names(in: environment), in: environment))
        }
        guard !outdated.isEmpty else { return agreed = follower }
        let rows = try await provisioner.store.change { [environment] draft in
            try outdated.prefix(Self.batchCount).compactMap { try draft.quotas.requestQuota(of: $0, in: environment) }
        }
        for row in rows { try await provisioner.settle(row) }
    }
}

extension StoredRows {
    /// The tenants whose `ClusterQuota` does not say what their effective quota says, sorted.
    ///
    /// - Parameter names: Nil for all tenants.
    fileprivate func outdatedQuotas(of names: Set<String>?, in environment: String) throws -> [String] {
        let wanted = Dictionary(try find(Tenant.self, among: names).map { ($0.name, $0.effectiveQuota) }) { $1 }
        let quotas = try find(ClusterQuota.self, among: names.map { Set($0.map { ClusterQuota.id(environment, $0) }) })
            .filter { $0.environment == environment }
        let requested = Dictionary(quotas.map { ($0.tenant, $0.limits) }) { $1 }
        return Set(wanted.keys).union(requested.keys)
            .filter { wanted[$0, default: TenantQuota()] != requested[$0, default: TenantQuota()] }.sorted()
    }
}
