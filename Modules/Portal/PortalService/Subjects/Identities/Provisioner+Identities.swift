// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import ClusterSecurity
internal import Logging
internal import Tenancy

extension Provisioner {
    /// Ends the bindings of one user that the rows lack, and suspends the identities that the cluster lacks.
    ///
    /// It runs before an application's rules change. So a new application gives no rights to a binding that was left
    /// under its name, and a deleted one loses its logins first.
    func settleIdentities(of user: String, in environment: ClusterEnvironment) async throws {
        let name = environment.name
        let bound = try await environment.identities.bindings(of: user)
        if !bound.isEmpty { try await store.catchUp() }
        let drift = try await store.read { try $0.identities.drift(of: user, in: name, bound: bound) }
        if !drift.foreign.isEmpty { try await environment.admin.alterIdentities(of: user, removing: drift.foreign) }
        if !drift.isEmpty {
            try await store.change { try $0.identities.noteRepair(of: drift, of: user, in: name) }
            store.logger.warning(
                "repaired the identities of '\(user)' in cluster '\(name)'",
                metadata: [
                    "suspended": "\(drift.lost.map(\.external))", "resumed": "\(drift.returned.map(\.external))",
                    "ended": "\(drift.foreign)",
                ])
        }
        let pending = try await store.read { try $0.all(ApplicationIdentity.self, where: "application", is: user) }
            .filter { $0.environment == name }
        for identity in pending where identity.state == .removing { try await settle(identity) }
    }
}

extension PortalWorker {
    /// Finds the bindings that a failover, a restore or an operator has changed, and settles them.
    ///
    /// - Returns: The number of users that have bindings.
    func reviewIdentities(in environment: ClusterEnvironment) async throws -> Int {
        let bound = try await environment.identities.bindings()
        let drifted = try await store.read { [name = environment.name] rows in
            let users = try rows.all(ApplicationIdentity.self, where: "environment", is: name).map(\.application)
            return try Set(users).union(bound.keys).sorted().filter {
                try !rows.identities.drift(of: $0, in: name, bound: bound[$0] ?? []).isEmpty
            }
        }
        // A difference that is part of another portal's change, or of a broker's lag, is gone after this.
        if !drifted.isEmpty {
            alarm?.pollAgain()
            try await clock.sleep(for: .seconds(1))
        }
        var fault: (any Error)?
        for user in drifted {
            do { try await provisioner.settleIdentities(of: user, in: environment) } catch { fault = error }
        }
        if let fault { throw fault }
        return bound.count
    }
}
