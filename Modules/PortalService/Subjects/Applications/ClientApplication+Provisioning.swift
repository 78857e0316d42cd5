// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Primitives
internal import Tenancy
internal import WireProtocol

extension ClientApplication: Provisionable {
    /// Grants the application all resources with its tenant's prefix. If the application is being deleted, removes
    /// its key, its access rules and the quotas of its user instead.
    package func apply(to environment: ClusterEnvironment) async throws {
        let admin = environment.admin
        if state == .removing {
            try await environment.takeKey(from: self)
            try await admin.alterAccess(removing: [.with { $0.principal = principal }])
            try await admin.alterQuotas(
                of: [.with { ($0.type, $0.name) = ("user", user) }],
                QuotaKey.ofClients.map { key in .with { $0.key = key.rawValue } })
        } else {
            let rules = ["topic", "group", "transactional-id"].map { type in
                Admin.AccessRule(type, "\(tenant).", "prefixed", for: self.principal, "all")
            }
            try await admin.alterAccess(adding: rules)
        }
    }
}
