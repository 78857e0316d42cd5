// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Logging
package import PortalAPI
internal import Primitives
package import Tenancy

extension TenantService {
    /// Compares the rules of a tenant's applications, now. Those of the team's role count for each of its members.
    ///
    /// - Parameter repairs: Whether to repair the rules first, for which the account must be a developer.
    package func accessRules(
        of tenant: String, in environment: String?, repairs: Bool = false, for account: Account
    ) async throws -> [ApplicationRulesView] {
        let environment = try self.environment(environment)
        let (name, role) = (environment.name, Principal.teamRole(of: tenant))
        let applications = try await store.read {
            try $0.tenant(tenant, for: account, as: repairs ? .developer : .viewer)
            return try $0.all(ClientApplication.self, where: "tenant", is: tenant).filter { $0.environment == name }
        }
        if repairs { try await repairAccess(of: tenant, in: environment) }
        let drift = try await provisioner.drift(in: AccessScope(environment: name, team: tenant), of: environment)
        let differences = ApplicationRulesView.byName(in: drift)
        return try await store.read { rows in
            try applications.map { application in
                let principals = [Principal.user(application.user)] + (application.hasTeamRights ? [role] : [])
                let parts = principals.compactMap { differences[$0.name] }
                let repairs = try principals.compactMap {
                    try rows.find(AccessRepair.self, AccessRepair.id(of: $0, in: name))
                }
                return ApplicationRulesView(
                    application: application.user, missing: parts.flatMap(\.missing),
                    surplus: parts.flatMap(\.surplus), extra: parts.flatMap(\.extra),
                    lastRepair: repairs.max { $0.repairedAt < $1.repairedAt }.map(AccessRepairView.init))
            }
        }
    }

    /// Settles the rules of a team outside any change, and records what had drifted.
    ///
    /// - Returns: False if a rule has to wait.
    @discardableResult
    func repairAccess(of team: String, in environment: ClusterEnvironment) async throws -> Bool {
        let (name, provisioner) = (environment.name, provisioner)
        let settled = try await provisioner.settleAccess(AccessScope(environment: name, team: team), in: environment)
        guard !settled.isMigration else {
            logger.info("moved the ACLs of team '\(team)' in cluster '\(name)' from its applications to its role")
            return settled.delay == nil
        }
        // An end moves with the rows, and with the cluster's metadata level, so a moved end is no sign of tampering.
        let change = settled.change.subtracting(AccessChange(added: settled.rescheduled))
        let repaired = try await store.read { rows in
            try rows.access.repairs(among: change, of: team, in: name, at: rows.now)
        }
        for principal in repaired.principals.sorted() {
            let repair = try await provisioner.store.change {
                try $0.access.noteRepair(repaired.part(of: principal), of: principal, in: name)
            }
            logger.warning(
                "repaired the ACLs of '\(principal.name)' in cluster '\(name)'",
                metadata: [
                    "added": "\(repair.added.joined(separator: "; "))",
                    "removed": "\(repair.removed.joined(separator: "; "))",
                ])
        }
        return settled.delay == nil
    }
}

extension ApplicationRulesView {
    /// The differences of each application and of each team's role, without their repairs.
    static func byName(in drift: AccessDrift) -> [String: ApplicationRulesView] {
        func words(_ rules: [AccessRule], _ memberships: [RoleMembership] = []) -> [String: [String]] {
            let named = memberships.map { ($0.user, ["\($0)"]) } + rules.map { ($0.entry.principal.name, ["\($0)"]) }
            return Dictionary(named, uniquingKeysWith: +)
        }
        let missing = words(drift.missing, drift.missingMemberships)
        let surplus = words(drift.surplus, drift.surplusMemberships)
        let extra = words(drift.extra)
        var views: [String: ApplicationRulesView] = [:]
        for name in [missing, surplus, extra].flatMap(\.keys) {
            views[name] = ApplicationRulesView(
                application: name, missing: missing[name] ?? [], surplus: surplus[name] ?? [], extra: extra[name] ?? [],
                lastRepair: nil)
        }
        return views
    }
}

extension AccessRepairView {
    init(_ repair: AccessRepair) {
        self.init(repairedAt: Moment(repair.repairedAt), added: repair.added, removed: repair.removed)
    }
}
