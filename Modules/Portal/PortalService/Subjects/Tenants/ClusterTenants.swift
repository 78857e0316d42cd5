// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy
internal import WireProtocol

/// What bears a tenant's name in one cluster, and the use of its quota.
package struct ClusterTenants: ClusterPart {
    let cluster: ClusterEnvironment

    /// Describes something that a tenant of this name would take over; nil if there is nothing.
    ///
    /// - Parameter freedAt: When the name was freed. The transactional ids of the former tenant cannot be deleted, and
    ///   hold nothing of value.
    func firstBearer(ofTenant tenant: String, freedAt: Timestamp?) async throws -> String? {
        let claims = NameClaim.all(of: tenant)
        let topics = try await admin.topicsWithoutSizes(includingInternal: true)
        if let topic = topics.first(where: { claims.cover(.topic, $0.name) }) { return "topic '\(topic.name)'" }
        if let user = try await admin.users().first(where: { $0.name.hasPrefix("\(tenant).") }) {
            return "user '\(user.name)'"
        }
        if let group = try await groups(within: claims).first { return "group '\(group)'" }
        let transaction = try await admin.transactions().first { transaction in
            claims.cover(.transactionalID, transaction.transactionalID)
                && freedAt.map { transaction.updatedAt > $0 } ?? true
        }
        if let transaction { return "transactional id '\(transaction.transactionalID)'" }
        if let subject = try await subjects(within: claims).first { return "subject '\(subject)'" }
        let rule = try await cluster.access(in: AccessScope(environment: cluster.name)).rules.first { rule in
            let (pattern, principal) = (rule.entry.pattern, rule.entry.principal)
            return principal.kind == .user && principal.name.hasPrefix("\(tenant).")
                || NameClaim.Resource(rawValue: pattern.kind.word).map { claims.cover($0, pattern.name) } ?? false
        }
        return rule.map { "ACL '\($0)'" }
    }

    /// Deletes the groups and subjects that a deleted tenant has left. The subjects of topics that exist stay.
    func deleteRemains(ofTenant tenant: String) async throws {
        let claims = NameClaim.all(of: tenant)
        let groups = try await groups(within: claims)
        for outcome in groups.isEmpty ? [] : try await admin.deleteGroups(groups) {
            guard let error = outcome.error, error.code != .notFound else { continue }
            throw TenancyRefusal.conflict(
                .inUse, "group '\(outcome.groupID)' of cluster '\(cluster.name)' stays: \(error.message)")
        }
        let topics = Set(try await admin.topicsWithoutSizes(includingInternal: true).map(\.name))
        func remains() async throws -> [SubjectName] {
            try await self.subjects(within: claims).filter { !topics.contains($0.topic(where: topics.contains)) }
        }
        // A subject that another one refers to can go only after that one.
        var (subjects, earlier) = (try await remains(), [SubjectName]())
        while let first = subjects.first {
            guard subjects != earlier else {
                throw TenancyRefusal.conflict(
                    .inUse, "subject '\(first)' of cluster '\(cluster.name)' is in use or read-only")
            }
            for subject in subjects { try await cluster.schemas.deleteSubject(subject) }
            (subjects, earlier) = (try await remains(), subjects)
        }
    }

    private func groups(within claims: [NameClaim]) async throws -> [String] {
        try await admin.groups().map(\.groupID).filter { claims.cover(.group, $0) }
    }

    /// In every context, since a subject follows the rules of the topic whose name it has.
    private func subjects(within claims: [NameClaim]) async throws -> [SubjectName] {
        guard try await cluster.schemas.hasRegistry() else { return [] }
        return try await cluster.schemas.registry.subjects(prefix: ":*:", includingDeleted: true).filter {
            claims.cover(.topic, $0.name)
        }
    }
}
