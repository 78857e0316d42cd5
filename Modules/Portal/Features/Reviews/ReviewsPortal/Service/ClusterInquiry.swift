// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import ReviewsModel
internal import RowStore
internal import Tenancy
internal import Usage
internal import UsageStore
internal import WireProtocol

/// Asks one cluster for what a review needs. Each question that fails becomes a gap.
struct ClusterInquiry: SubjectService {
    let context: ServiceContext
    let cluster: ClusterEnvironment

    func run() async throws -> (evidence: ClusterEvidence, summary: ReviewedCluster) {
        let now = clock.now
        var summary = ReviewedCluster(environment: cluster.name)
        func attempt<Value>(_ failure: String, _ ask: () async throws -> Value) async throws -> Value? {
            do {
                return try await ask()
            } catch {
                try Task.checkCancellation()
                summary.gaps.append("\(failure): \("\(error)".prefix(300)).")
                return nil
            }
        }
        let groups = try await attempt("Its consumer groups could not be listed", liveGroups)
        var evidence = ClusterEvidence(at: now, liveGroups: groups)
        let metering = try await attempt("Its usage could not be read") { try await self.metering(at: now) }
        if let (metering, start) = metering ?? nil {
            (evidence.metering, summary.meteredSince) = (metering, Moment(start))
        }
        evidence.topicsWithSchemas = try await attempt(
            "Its schemas could not be listed", cluster.schemas.topicsWithSubjects)
        let access = try await attempt("Its ACLs, users and super users could not be listed", outsideAccess)
        if let access {
            evidence.outside = access.sources
            (summary.superUsers, summary.warnings) = (access.superUsers, access.warnings)
        }
        return (evidence, summary)
    }

    private func liveGroups() async throws -> [String: Set<String>] {
        let answer = try await cluster.ask(within: .call) {
            try await $0.call(Admin.groupLag, .with { $0.memberlessCountMax = 0 })
        }
        guard answer.unreachable.isEmpty, answer.groups.allSatisfy({ $0.error == nil }) else {
            throw ClusterTrouble.unable(environment: cluster.name, because: "a broker does not answer")
        }
        let live = answer.groups.filter { !["Empty", "Dead"].contains($0.state) }
        return Dictionary(live.map { ($0.groupID, Set($0.partitions.map(\.topic))) }) { $0.union($1) }
    }

    /// Nil before the brokers' first report.
    private func metering(at now: Timestamp) async throws -> (ClusterEvidence.Metering, start: Timestamp)? {
        try await cluster.ask(within: .call) { [cluster] _ in try await cluster.usage.catchUp() }
        return try await cluster.usage.read { [name = cluster.name] rows in
            guard let span = try rows.span() else { return nil }
            let watched = WatchedTime(reports: span, missingBefore: try rows.missingBefore(), now: now)
            // A broker that fails loses the reads that it has not reported, and old contacts are pruned.
            let lossEnd = try rows.stretches(of: name).last(where: \.isEstimated)?.day.end
            let start = max(watched.start, lossEnd ?? .none, Day(now).advanced(by: -Stretch.keptDayCount).start)
            let contacts = try rows.contacts(of: .all)
            return (ClusterEvidence.Metering(from: start, to: watched.end, contacts: contacts), start)
        }
    }

    private func outsideAccess() async throws -> (sources: [AccessSource], superUsers: [String], warnings: [String]) {
        let list = try await cluster.ask(within: .call) { try await $0.accessRules(Admin.AccessRule()) }
        let users = try await cluster.ask(within: .call) { try await $0.users() }
        let groups = try await cluster.ask(within: .call) { try await $0.groupsWithRoles() }
        let logins = try await cluster.ask(within: .call) { [cluster] _ in try await cluster.identities.loginOptions() }
        let policy = try await cluster.ask(within: .call) { try await $0.accessPolicy() }
        let rules = try list.rules.map { rule in
            AccessRule(try understood(AccessControlEntry(rule)), topicID: rule.topicID)
        }
        let bindings = try users.flatMap { user in
            try user.identities.map { (user.name, try understood(ExternalIdentity($0))) }
        }
        let found = FoundAccess(Set(rules))
        let memberships = users.flatMap { user in user.roles.map { (user.name, $0) } }
        let passwords = users.flatMap(\.passwords)
        let groupRoles = groups.flatMap { group in
            group.roles.map { AccessSource.groupRole(environment: cluster.name, group: group.name, role: $0) }
        }
        // The rows are read after the rules, so that the rule of a new grant is not taken for an operator's.
        try await store.table.catchUp()
        let sources = try await store.read { [name = cluster.name] rows in
            try rows.outsideAccess(among: found, memberships, in: name) + rows.outsideAccess(among: bindings, in: name)
                + rows.outsideAccess(among: passwords, in: name) + groupRoles
        }
        let warnings = [
            list.isEnforced ? nil : "It enforces no ACLs, so every client may do everything.",
            policy.isRehearsal ? "It only rehearses its ACLs, so every client may do everything." : nil,
            policy.allowsWithoutEntries ? "Every client may use a resource that has no ACL." : nil,
            logins.unboundNames
                ? "A token, certificate or Kerberos principal with an application's name may log in as it, because "
                    + "its brokers still run 0.6.0." : nil,
        ]
        return (sources, policy.superUsers.map(\.description).sorted(), warnings.compactMap(\.self))
    }

    private func understood<Value>(_ value: Value?) throws -> Value {
        guard let value else {
            throw ClusterTrouble.unable(environment: cluster.name, because: "its answer needs a newer portal")
        }
        return value
    }
}

extension Admin.UserInfo {
    var passwords: [ClusterPassword] {
        credentials.flatMap { credential in
            credential.labels.map {
                ClusterPassword(of: name, mechanism: credential.mechanism, label: $0, salt: credential.salt.array)
            }
        }
    }
}
