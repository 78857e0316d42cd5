// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import PortalAPI
internal import Primitives
internal import Tenancy
internal import WireProtocol

extension ClientApplication: Provisionable {
    /// Grants the application all resources with its tenant's prefix. If the application is being deleted, removes
    /// its key, its access rules and the quotas of its user instead.
    func apply(to environment: ClusterEnvironment) async throws {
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

extension ClusterQuota: Provisionable {
    func apply(to environment: ClusterEnvironment) async throws {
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

extension TopicAccess: Provisionable {
    func apply(to environment: ClusterEnvironment) async throws {
        let rule = Admin.AccessRule("topic", topic, "literal", for: "User:\(application)", operation.rawValue)
        if state == .removing {
            try await environment.admin.alterAccess(removing: [rule])
        } else {
            try await environment.admin.alterAccess(adding: [rule])
        }
    }
}

extension Admin.AccessRule {
    fileprivate init(_ type: String, _ name: String, _ pattern: String, for principal: String, _ operation: String) {
        self.init()
        (resourceType, resourceName, patternType) = (type, name, pattern)
        (self.principal, host, self.operation, permission) = (principal, "*", operation, "allow")
    }
}
