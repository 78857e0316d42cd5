// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Tenancy
internal import WireProtocol

extension Provisioner {
    /// What `settleAccess` has done.
    struct Settlement {
        var change = AccessChange()
        /// The rules of `change` that the cluster had already, with another end.
        var rescheduled: [AccessRule] = []
        /// Whether rules have moved from a team's applications to its role.
        var isMigration = false
        /// Why a rule for reads has to wait, if one does.
        var delay: String?
    }

    /// After so many passes the rows are changing all the time, and each of those changes settles its own rules.
    private static let passCountMax = 5

    /// Compares the cluster's rules with the rows.
    ///
    /// The rows are read after the rules, and are current. So a rule that another portal has just added for a new row
    /// is never taken for surplus.
    func drift(
        in scope: AccessScope, of environment: ClusterEnvironment, after done: AccessChange = AccessChange()
    ) async throws -> AccessDrift {
        try await drift(of: try await access(in: scope, of: environment), in: scope, after: done)
    }

    func drift(
        of found: FoundAccess, in scope: AccessScope, after done: AccessChange = AccessChange()
    ) async throws -> AccessDrift {
        try await store.catchUp()
        let holders = Set(found.rules.map(\.entry.principal))
        let derived = try await store.read {
            try $0.access.derivedAccess(in: scope, holders: holders, at: found.expiryTime)
        }
        return AccessDrift(of: found, from: derived, after: done)
    }

    func access(in scope: AccessScope, of environment: ClusterEnvironment) async throws -> FoundAccess {
        guard let topic = scope.topic else { return try await environment.access(in: scope) }
        let teams = try await store.read { try $0.access.teams(ofTopic: topic, in: scope.environment) }
        return try await environment.access(in: scope, withMembersOf: teams)
    }

    /// Gives the cluster the rules that follow from the rows, within a scope.
    ///
    /// It compares again after each change. A right that was revoked while this portal added it is thus removed again.
    /// - Parameter settlesFollowers: Whether the other rules that depend on a grant of the scope are settled too.
    @discardableResult
    func settleAccess(
        _ scope: AccessScope, in environment: ClusterEnvironment, settlesFollowers: Bool = true
    ) async throws -> Settlement {
        if let topic = scope.topic { try await refresh([topic], in: environment) }
        var settled = Settlement()
        for pass in 1...Self.passCountMax {
            let drift = try await drift(in: scope, of: environment, after: settled.change)
            // The broker that listed the rules may not have heard of the last pass yet.
            var change = drift.change.subtracting(settled.change)
            let unprotected = try await withholdReadsOfUnprotectedProjects(
                from: &change.added, in: scope, of: environment)
            settled.delay = try await withholdEarlyMaskedReads(from: &change.added, in: environment) ?? unprotected
            settled.isMigration = settled.isMigration || drift.isMigration
            settled.rescheduled += drift.rescheduled
            guard !change.isEmpty else { break }
            do throws(RPCError) {
                try await environment.carryOut(change)
                settled.change = settled.change.followed(by: change)
            } catch {
                // A rule names a topic that was deleted outside the portal.
                guard error.code == .notFound, pass < Self.passCountMax else { throw error }
                try await refresh(
                    change.added.filter { $0.topicID != nil }.map(\.entry.pattern.name), in: environment)
            }
        }
        let followers = settlesFollowers ? try await store.read { try $0.access.scopes(following: scope) } : []
        for follower in followers { try await settleAccess(follower, in: environment, settlesFollowers: false) }
        return settled
    }

    /// Takes out the rules for masked reads of topics whose masks the cluster lacks, since they would reveal
    /// everything.
    ///
    /// - Returns: Why the first of them has to wait.
    private func withholdEarlyMaskedReads(
        from rules: inout [AccessRule], in environment: ClusterEnvironment
    ) async throws -> String? {
        let names = Set(rules.filter { $0.entry.operation == .readMasked }.map(\.entry.pattern.name))
        guard !names.isEmpty else { return nil }
        let topics = try await store.read { rows in
            try names.compactMap { try rows.find(OwnedTopic.self, OwnedTopic.id(environment.name, $0)) }
        }
        let unready = try await environment.grants.faults(of: topics)
        rules.removeAll { $0.entry.operation == .readMasked && unready[$0.entry.pattern.name] != nil }
        return unready.values.min()
    }
}
