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

    /// Refuses a cluster in which ownership and grants would protect nothing.
    func requireACLs() async throws {
        guard try await !admin.accessRules(.with { $0.resourceType = ResourceKind.cluster.word }).isEnforced else {
            return
        }
        throw TenancyRefusal.conflict(
            .notConfigured,
            "cluster '\(cluster.name)' enforces no ACLs, so every client could read and change what a team owns: "
                + "an operator has to set authorizer.class.name on its nodes")
    }

    /// Describes something that a tenant of this name would take over; nil if there is nothing.
    ///
    /// - Parameter freedAt: When the name was freed. The transactional ids of the former tenant cannot be deleted, and
    ///   hold nothing of value.
    func firstBearer(ofTenant tenant: String, freedAt: Timestamp?) async throws -> String? {
        let claims = NameClaim.all(of: tenant)
        if let topic = try await topics(within: claims).first { return "topic '\(topic)'" }
        if let user = try await admin.users(prefixes: ["\(tenant)."]).first { return "user '\(user.name)'" }
        if let group = try await groups(within: claims).first { return "group '\(group)'" }
        let transactions = try await admin.transactionList(prefixes: claims.prefixes(of: .transactionalID)).transactions
        if let transaction = transactions.first(where: { each in freedAt.map { each.updatedAt > $0 } ?? true }) {
            return "transactional id '\(transaction.transactionalID)'"
        }
        if let subject = try await subjects(within: claims).first { return "subject '\(subject)'" }
        return try await firstRule(ofTenant: tenant, within: claims).map { "ACL '\($0)'" }
    }

    /// An ACL of one of the tenant's users, or else one for a name that the tenant could claim.
    private func firstRule(ofTenant tenant: String, within claims: [NameClaim]) async throws -> AccessRule? {
        let ofUsers = Admin.AccessListRequest.with { $0.principalPrefix = Principal.user("\(tenant).").description }
        let ofNames = NameClaim.Resource.allCases.map { resource in
            Admin.AccessListRequest.with {
                ($0.filter.resourceType, $0.resourcePrefixes) = (resource.rawValue, claims.prefixes(of: resource))
            }
        }
        for request in [ofUsers] + ofNames {
            for rule in try await admin.accessRules(matching: request).rules {
                guard let entry = AccessControlEntry(rule), !entry.isReservation else { continue }
                return AccessRule(entry, topicID: rule.topicID)
            }
        }
        return nil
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
        let topics = Set(try await topics(within: claims))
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

    private func topics(within claims: [NameClaim]) async throws -> [String] {
        try await admin.topicsWithoutSizes(prefixes: claims.prefixes(of: .topic), includingInternal: true).map(\.name)
    }

    private func groups(within claims: [NameClaim]) async throws -> [String] {
        try await admin.groupList(prefixes: claims.prefixes(of: .group)).groups.map(\.groupID)
    }

    /// In every context, since a subject follows the rules of the topic whose name it has.
    private func subjects(within claims: [NameClaim]) async throws -> [SubjectName] {
        guard try await cluster.schemas.hasRegistry() else { return [] }
        var subjects: Set<SubjectName> = []
        for prefix in claims.prefixes(of: .topic) {
            subjects.formUnion(
                try await cluster.schemas.registry.subjects(prefix: ":*:\(prefix)", includingDeleted: true))
        }
        return subjects.sorted()
    }
}

extension [NameClaim] {
    /// What the claimed names of one kind begin with. A tenant has claims of every kind, so the list is never empty.
    fileprivate func prefixes(of resource: NameClaim.Resource) -> [String] {
        filter { $0.resource == resource }.map(\.name)
    }
}
