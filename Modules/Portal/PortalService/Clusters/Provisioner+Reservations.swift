// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import Tenancy
internal import WireProtocol

extension Provisioner {
    /// Closes what teams own to the guests of a cluster. It removes no rule, so a stale row opens nothing.
    ///
    /// - Parameters:
    ///   - teams: Nil for all teams.
    ///   - topics: Nil for all topics.
    func reserve(teams: Set<String>?, topics: Set<String>?, in environment: ClusterEnvironment) async throws {
        let wanted = try await store.read { rows in
            // The groups and schemas of a deleted team remain until its name is freed.
            let tenants =
                try rows.find(Tenant.self, among: teams) + rows.find(DeletedTenant.self, among: teams).map(\.tenant)
            return try rows.access.reservations(of: tenants, topics: topics, in: environment.name)
        }
        guard !wanted.isEmpty else { return }
        let names = Set(wanted.map(\.entry.pattern.name))
        let found = try await environment.admin.accessRules(
            matching: .with {
                $0.filter.principal = Principal.anonymous.description
                $0.resourcePrefixes = names.count <= Admin.prefixCountMax ? names.sorted() : []
            })
        let present = Set(found.rules.compactMap { AccessControlEntry($0) })
        let missing = wanted.filter { !present.contains($0.entry) }.sorted { $0.entry < $1.entry }
        guard found.isEnforced, !missing.isEmpty, try await environment.admin.accessPolicy().hasGuests else { return }
        try await environment.carryOut(AccessChange(added: missing))
    }
}
