// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Primitives
package import Tenancy
internal import UsageStore

// A tenant gets everything that bears its name, so the name must not be in use when the tenant takes it.
extension TenantService {
    /// Creates a tenant, or brings the account's deleted tenant back.
    package func create(
        _ name: String, costCentre: String = "", contact: String = "", by account: Account
    ) async throws -> Tenant {
        let planned = try await plannedTenant(name, costCentre: costCentre, contact: contact, by: account)
        // The tenant's first record is to be counted. Where a cluster does not answer, the worker starts it later.
        _ = try await answers(of: environments.filter { planned.holdsName(in: $0.name) }) {
            try await $0.usage.startMetering()
        }
        let tenant = try await store.change { draft in
            let tenant = try draft.tenants.create(
                name, costCentre: costCentre, contact: contact, checkedIn: planned.checkedIn, by: account)
            try draft.billing.notePayer(name)
            return tenant
        }
        // Where a cluster does not answer, the reconciler does this later.
        _ = try await answers(of: environments.filter { tenant.holdsName(in: $0.name) }) {
            try await provisioner.reserve(teams: [tenant.name], topics: [], in: $0)
        }
        return tenant
    }

    /// The tenant that `create` would store.
    package func plannedTenant(
        _ name: String, costCentre: String, contact: String, by account: Account
    ) async throws -> Tenant {
        var (tenant, isNew) = try await store.read { rows in
            var draft = Draft(rows, at: rows.now)
            let tenant = try draft.tenants.create(name, costCentre: costCentre, contact: contact, by: account)
            return (tenant, try rows.find(DeletedTenant.self, name) == nil)
        }
        guard isNew, !account.isPlatformAdmin else { return tenant }
        tenant.checkedIn = try await answers(of: environments) {
            try await checkIsFree(name, in: $0, remedy: "a platform administrator has to create '\(name)'")
        }
        return tenant
    }

    /// Call this before a tenant gets an application or a topic in an environment.
    package func claimName(of name: String, in environment: ClusterEnvironment, by account: Account) async throws {
        let tenant = try await store.read { try $0.tenant(name, for: account, as: .developer) }
        try await environment.within(.question) { try await environment.tenants.requireACLs() }
        if !tenant.holdsName(in: environment.name) { try await takeName(of: tenant, in: environment, by: account) }
        try await provisioner.reserve(teams: [name], topics: [], in: environment)
    }

    private func takeName(of tenant: Tenant, in environment: ClusterEnvironment, by account: Account) async throws {
        let name = tenant.name
        if !account.isPlatformAdmin {
            try await checkIsFree(
                name, in: environment,
                remedy: "a platform administrator has to create the first application or topic of '\(name)' there")
        }
        try await provisioner.store.change { try $0.tenants.noteNameIsFree(of: tenant, in: environment.name) }
    }

    /// The deleted tenants that the account can bring back, sorted by name.
    package func deletedTenants(for account: Account) async throws -> [DeletedTenant] {
        try await store.read { try $0.page(DeletedTenant.self, atMost: .max).filter { $0.mayBeRevived(by: account) } }
    }

    /// For platform administrators.
    package func deletedTenant(_ name: String, for account: Account) async throws -> DeletedTenant {
        try await store.read { try $0.tenants.deletedTenant(name, for: account) }
    }

    /// Deletes the groups and subjects of a deleted tenant, and lets anybody have its name.
    package func freeName(_ name: String, by account: Account) async throws {
        let tenant = try await deletedTenant(name, for: account).tenant
        for environment in environments where tenant.holdsName(in: environment.name) {
            try await environment.tenants.deleteRemains(ofTenant: name)
            try await environment.carryOut(AccessChange(removed: AccessRule.reservations(ofTeam: name)))
        }
        try await store.change { draft in
            try draft.tenants.freeName(name, by: account)
            try draft.billing.notePayer(name)
        }
    }

    private func checkIsFree(_ name: String, in environment: ClusterEnvironment, remedy: String) async throws {
        let freedAt = try await store.read { try $0.find(FreedName.self, name)?.freedAt }
        guard let found = try await environment.tenants.firstBearer(ofTenant: name, freedAt: freedAt) else { return }
        throw TenancyRefusal.conflict(.nameTaken, "cluster '\(environment.name)' has the \(found) already: \(remedy)")
    }

    /// Asks the clusters at once, and returns the names of those that answered in time. A refusal is thrown.
    private func answers(
        of environments: [ClusterEnvironment], _ ask: @escaping @Sendable (ClusterEnvironment) async throws -> Void
    ) async throws -> [String] {
        try await withThrowingTaskGroup(of: String?.self) { group in
            for environment in environments {
                group.addTask {
                    do {
                        try await environment.within(.question) { try await ask(environment) }
                        return environment.name
                    } catch let refusal as TenancyRefusal {
                        throw refusal
                    } catch {
                        return nil
                    }
                }
            }
            return try await group.reduce(into: []) { $0.append($1) }.compactMap(\.self).sorted()
        }
    }
}
