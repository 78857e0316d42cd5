// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import Primitives
package import Tenancy

/// How the rules of one application compare with those that it should have.
package struct ApplicationAccess: Sendable {
    package let user: String
    package let drift: AccessDrift
    package let lastRepair: AccessRepair?
}

extension TenantService {
    /// Compares the rules of a tenant's applications, now.
    ///
    /// - Parameter repairs: Whether to repair the rules first, for which the account must be a developer.
    package func accessRules(
        of tenant: String, in environment: String?, repairs: Bool = false, for account: Account
    ) async throws -> [ApplicationAccess] {
        let environment = try self.environment(environment)
        let applications = try await store.read {
            try $0.tenant(tenant, for: account, as: repairs ? .developer : .viewer)
            return try $0.all(ClientApplication.self, where: "tenant", is: tenant)
        }
        var compared: [ApplicationAccess] = []
        for application in applications where application.environment == environment.name {
            if repairs { try await repairAccess(of: application.user, in: environment) }
            let drift = try await provisioner.drift(
                in: AccessScope(environment: environment.name, user: application.user), of: environment)
            let repair = try await store.read { try $0.find(AccessRepair.self, application.id) }
            compared.append(ApplicationAccess(user: application.user, drift: drift, lastRepair: repair))
        }
        return compared
    }

    /// Settles the rules of an application outside any change, and records what had drifted.
    func repairAccess(of user: String, in environment: ClusterEnvironment) async throws {
        let (name, provisioner) = (environment.name, provisioner)
        let (settled, removed, _) = try await provisioner.settleAccess(
            AccessScope(environment: name, user: user), in: environment)
        let added = try await store.read { rows in
            try settled.filter { try !rows.access.isFirstRule($0, in: name, at: clock.now) }
        }
        guard !added.isEmpty || !removed.isEmpty else { return }
        let repair = try await provisioner.store.change {
            try $0.access.noteRepair(of: user, in: name, added: added, removed: removed)
        }
        logger.warning(
            "repaired the ACLs of '\(user)' in cluster '\(name)'",
            metadata: [
                "added": "\(repair.added.joined(separator: "; "))",
                "removed": "\(repair.removed.joined(separator: "; "))",
            ])
    }
}
