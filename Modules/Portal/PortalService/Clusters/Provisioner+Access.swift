// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Tenancy
internal import WireProtocol

extension Provisioner {
    /// After so many passes the rows are changing all the time, and each of those changes settles its own rules.
    private static let passCountMax = 5

    /// Compares the cluster's rules with the rows.
    ///
    /// The rows are read after the rules, and are current. So a rule that another portal has just added for a new row
    /// is never taken for surplus.
    func drift(
        in scope: AccessScope, of environment: ClusterEnvironment, added: Set<AccessRule> = []
    ) async throws -> AccessDrift {
        try await drift(of: try await environment.access(in: scope), in: scope, added: added)
    }

    func drift(of found: FoundAccess, in scope: AccessScope, added: Set<AccessRule> = []) async throws -> AccessDrift {
        try await store.catchUp()
        let derived = try await store.read { try $0.access.derivedAccess(in: scope) }
        return AccessDrift(of: found.rules, from: derived, added: added, bindsRules: found.bindsRules)
    }

    /// Gives the cluster the rules that follow from the rows, within a scope.
    ///
    /// It compares again after each change. A right that was revoked while this portal added it is thus removed again.
    /// - Parameter settlesFollowers: Whether derived topics that read by a grant of the scope get their rules too.
    /// - Returns: What was changed, and why a rule for reads has to wait, if one does.
    @discardableResult
    func settleAccess(
        _ scope: AccessScope, in environment: ClusterEnvironment, settlesFollowers: Bool = true
    ) async throws -> (added: Set<AccessRule>, removed: Set<AccessRule>, delay: String?) {
        if let topic = scope.topic { try await refresh([topic], in: environment) }
        var (added, removed): (Set<AccessRule>, Set<AccessRule>) = ([], [])
        var delay: String?
        for pass in 1...Self.passCountMax {
            let drift = try await drift(in: scope, of: environment, added: added)
            // The broker that listed the rules may not have heard of the last pass yet.
            var missing = drift.missing.filter { !added.contains($0) }
            let unprotected = try await withholdReadsOfUnprotectedProjects(from: &missing, in: scope, of: environment)
            delay = try await withholdEarlyMaskedReads(from: &missing, in: environment) ?? unprotected
            let surplus = drift.surplus.filter { !removed.contains($0) }
            guard !missing.isEmpty || !surplus.isEmpty else { break }
            do throws(RPCError) {
                try await environment.alterAccess(adding: missing, removing: surplus)
                added = added.subtracting(surplus).union(missing)
                removed = removed.subtracting(missing).union(surplus)
            } catch {
                // A rule names a topic that was deleted outside the portal.
                guard error.code == .notFound, pass < Self.passCountMax else { throw error }
                try await refresh(missing.filter { $0.topicID != nil }.map(\.entry.pattern.name), in: environment)
            }
        }
        let followers = settlesFollowers ? try await store.read { try $0.derived.scopes(following: scope) } : []
        for follower in followers { try await settleAccess(follower, in: environment, settlesFollowers: false) }
        return (added, removed, delay)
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
        let unready = try await environment.grants.unready(topics)
        rules.removeAll { $0.entry.operation == .readMasked && unready[$0.entry.pattern.name] != nil }
        return unready.values.min()
    }
}
