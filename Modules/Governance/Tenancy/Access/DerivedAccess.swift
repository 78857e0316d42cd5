// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Primitives

/// The access rules that a cluster should have for the portal's applications, as they follow from the rows.
///
/// - SeeAlso: docs/guides/teams.md
public struct DerivedAccess: Sendable {
    public fileprivate(set) var rules: Set<AccessRule> = []
    public fileprivate(set) var memberships: Set<RoleMembership> = []
    let scope: AccessScope
    /// The cluster's time; nil if it cannot expire rules.
    fileprivate let expiryTime: Timestamp?
    /// The applications, including those that are being deleted, and the roles of teams.
    fileprivate(set) var principals: Set<Principal> = []
    /// The rules that are the portal's to remove although they are bound to no topic.
    fileprivate(set) var removable: Set<AccessControlEntry> = []
    /// The rules that are the same for a team's applications, as its role has them.
    fileprivate(set) var shared: Set<AccessControlEntry> = []
    /// The role of each team, and the applications that have the team's rights, each with that role.
    fileprivate var roles: [Principal: Principal] = [:]
    /// The topics to which a cluster link may copy rules.
    fileprivate(set) var mirrors: Set<String> = []
    /// The topics that are being deleted, or that a takeover has left behind. Their rules stay until the cluster
    /// removes them, and are not added again.
    fileprivate(set) var endingTopics: Set<TopicID> = []

    /// Whether the entry is one of `shared`, for the role or for one of the team's applications.
    func isShared(_ entry: AccessControlEntry) -> Bool {
        roles[entry.principal].map { shared.contains(entry.given(to: $0)) } ?? false
    }
}

extension AccessControl {
    /// - Parameters:
    ///   - holders: The principals that have rules in the scope.
    ///   - expiryTime: The cluster's time. Nil if the cluster cannot expire rules, and then no rule has an end.
    /// - Complexity: Proportional to the rows of the scope.
    public func derivedAccess(
        in scope: AccessScope, holders: Set<Principal> = [], at expiryTime: Timestamp? = nil
    ) throws -> DerivedAccess {
        let grants = try grants(in: scope)
        let applications = try applications(in: scope, with: grants, holders: holders)
        let topics = try ScopeTopics(self.topics(in: scope, with: grants), workerTopics(in: scope), in: rows)
        let grantsOf = Dictionary(grouping: grants, by: \.application)
        var access = DerivedAccess(scope: scope, expiryTime: expiryTime)
        access.endingTopics = Set(
            topics.named.values.filter { $0.state == .removing || $0.isLeftBehind == true }.compactMap(\.topicID))
        access.mirrors = Set(try topics.named.values.filter { try find(TopicMirror.self, $0.id) != nil }.map(\.name))
        // The role of a former owner, or of a team without applications, has rules to lose.
        for case let team? in holders.map(\.teamOfRole) where try find(Tenant.self, team) != nil {
            access.principals.insert(.teamRole(of: team))
        }
        for (tenant, applications) in Dictionary(grouping: applications, by: \.tenant) {
            let holdsName = try find(Tenant.self, tenant)?.holdsName(in: scope.environment) ?? false
            var team = try teamRules(of: tenant, holdsName: holdsName, among: topics)
            if scope.topic == nil { team.workers = try workers(of: tenant, in: scope.environment, among: topics) }
            access.share(team.rules, of: tenant, among: applications)
            for application in applications {
                try add(application, of: team, grantsOf[application.user] ?? [], among: topics, to: &access)
            }
        }
        return access
    }

    private func teamRules(of tenant: String, holdsName: Bool, among topics: ScopeTopics) throws -> TeamRules {
        let role = Principal.teamRole(of: tenant)
        // Every program has the names of a plain client.
        let claims = holdsName ? NameClaim.claims(of: .client, in: tenant) : []
        var team = TeamRules(holdsName: holdsName)
        for topic in topics.owned[tenant] ?? [] {
            if topics.storage[topic.name] == nil {
                team.rules += topic.rules(forOwner: role, with: claims)
            } else {
                team.storageTopics.append(topic)
            }
        }
        for topic in topics.taken[tenant] ?? [] {
            let isGranted = try grants(in: AccessScope(environment: topic.environment, topic: topic.name)).contains {
                $0.opens(topic) && AccessScope.team(ofUser: $0.application) == tenant
            }
            if claims.cover(topic), !isGranted, topics.storage[topic.name] == nil {
                team.rules += topic.rules(forFormerOwner: role, with: [])
            } else {
                team.unevenlyTaken.append(topic)
            }
        }
        return team
    }

    /// The applications whose worker groups no other application of the team may join.
    private func workers(of tenant: String, in environment: String, among topics: ScopeTopics) throws -> Set<String> {
        let reserved = (topics.reserved[tenant] ?? []).filter {
            $0.isOfConnect && !$0.isWithheld && $0.state != .removing
        }
        let candidates = Set(reserved.map(\.worker))
        return try Set(
            rows.features.flatMap {
                try $0.protectedWorkers(of: tenant, in: environment, among: candidates, rows: rows)
            }
        )
    }

    /// Adds the rules that an application has by itself.
    private func add(
        _ application: ClientApplication, of team: TeamRules, _ grants: [TopicAccess], among topics: ScopeTopics,
        to access: inout DerivedAccess
    ) throws {
        let (user, tenant, scope) = (application.user, application.tenant, access.scope)
        access.principals.insert(.user(user))
        // A link, and data from below metadata level 8, have a grant's rules by the topic's name alone.
        access.removable.formUnion(grants.flatMap(\.entries))
        // A standby or a restored cluster may have the rule of the full grant without its binding.
        access.removable.formUnion(grants.filter { $0.wasFull == true }.map { $0.entry(allowing: .read) })
        if application.state != .ready {
            access.removable.formUnion(NameClaim.all(of: tenant).map { $0.entry(for: user) })
        }
        guard application.state != .removing else { return }
        guard !application.isDerived else {
            access.rules.formUnion(try rows.derived.rules(of: application, in: scope, at: access.expiryTime))
            return
        }
        let claims = team.holdsName ? application.claims : []
        if scope.topic == nil { access.rules.formUnion(claims.map { AccessRule($0.entry(for: user)) }) }
        if application.program.isWorker {
            let others = team.workers.subtracting([user])
            access.rules.formUnion(others.map { AccessRule(application.exclusion(fromGroupOf: $0)) })
        }
        for row in topics.reserved[tenant] ?? [] {
            access.removable.insert(row.denial(to: user))
            access.removable.insert(application.exclusion(fromGroupOf: row.worker))
            guard row.state != .removing, !row.admits(application) else { continue }
            access.rules.insert(AccessRule(row.denial(to: user)))
        }
        func isOpen(_ topic: String) -> Bool { topics.storage[topic]?.admits(application) ?? true }
        if let sender = application.sender {
            if let topic = topics.named[sender.topic], topic.tenant == tenant, isOpen(topic.name) {
                access.rules.formUnion(topic.rules(.allow, [.write], to: .user(user)))
            }
        } else {
            for topic in team.storageTopics where isOpen(topic.name) {
                access.rules.formUnion(topic.rules(forOwner: .user(user), with: claims))
            }
        }
        let usable = try scheduled(grants, at: access.expiryTime).filter {
            !application.isBarred(from: $0.operation, $0.topic)
        }
        let granted = Dictionary(
            grouping: usable.filter { $0.opens(topics.named[$0.topic]) && isOpen($0.topic) }, by: \.topic)
        for (name, grants) in granted {
            guard let topic = topics.named[name] else { continue }
            // Under the application's own prefix, only a deny ends the access.
            let isTaken = topic.tenant != tenant && claims.cover(.topic, name)
            let yieldsToMasks = access.expiryTime != nil
            let rules = grants.flatMap { $0.rules(on: topic, leaveDenies: isTaken, yieldingToMasks: yieldsToMasks) }
            access.rules.formUnion(rules.longestLasting)
        }
        // A worker keeps its storage topics when they get another owner.
        for topic in team.unevenlyTaken
        where claims.cover(topic) && topics.storage[topic.name]?.admits(application) != true {
            access.rules.formUnion(topic.rules(forFormerOwner: .user(user), with: granted[topic.name] ?? []))
        }
    }
}

/// The topics of a scope. The lists are by tenant.
private struct ScopeTopics {
    let named: [String: OwnedTopic]
    let owned: [String: [OwnedTopic]]
    let taken: [String?: [OwnedTopic]]
    /// By the name of the topic.
    let storage: [String: WorkerTopic]
    let reserved: [String: [WorkerTopic]]

    init(_ topics: [OwnedTopic], _ workerTopics: [WorkerTopic], in rows: some Rows) throws {
        named = Dictionary(topics.map { ($0.name, $0) }) { $1 }
        owned = Dictionary(grouping: named.values, by: \.tenant)
        taken = Dictionary(grouping: named.values, by: \.takenFrom)
        storage = try named.compactMapValues { try rows.workers.storage($0.name, in: $0.environment) }
        reserved = Dictionary(grouping: workerTopics, by: \.tenant)
    }
}

/// What is the same for a team's applications, and the topics on which they differ.
private struct TeamRules {
    let holdsName: Bool
    /// For the team's role.
    var rules: [AccessRule] = []
    /// The team's topics that only a Connect worker may use.
    var storageTopics: [OwnedTopic] = []
    /// The topics with the team's prefix that another team owns, and that some of the applications may still use.
    var unevenlyTaken: [OwnedTopic] = []
    /// The applications whose Connect groups are closed to all others.
    var workers: Set<String> = []
}

extension DerivedAccess {
    /// A role without members gets no rules, because a rule closes a topic under `allow.everyone.if.no.acl.found`.
    fileprivate mutating func share(
        _ teamRules: [AccessRule], of team: String, among applications: [ClientApplication]
    ) {
        let members = applications.filter { $0.hasTeamRights && $0.state != .removing }.map(\.user)
        let role = Principal.teamRole(of: team)
        principals.insert(role)
        for principal in [role] + members.map(Principal.user) { roles[principal] = role }
        shared.formUnion(teamRules.map(\.entry))
        guard !members.isEmpty else { return }
        rules.formUnion(teamRules)
        // Many teams may read a topic. Their memberships matter only if their role has a rule for it.
        guard scope.topic == nil || !teamRules.isEmpty else { return }
        memberships.formUnion(members.map { RoleMembership(of: $0, inTeam: team) })
    }
}

// MARK: The rules for one topic

extension OwnedTopic {
    /// An application may do everything with its tenant's topics, but delete only those that an application could
    /// have made. Every developer can get a key, so none changes the settings of a topic that is kept for ever,
    /// or that has a residency or an erasure subject.
    fileprivate func rules(forOwner owner: Principal, with claims: [NameClaim]) -> [AccessRule] {
        let isMadeByApplication = createdBy.isEmpty && NameClaim.tenant(ofTopic: name) == tenant
        return rules(.allow, claims.cover(self) ? [] : [.all], to: owner)
            + rules(.deny, isMadeByApplication ? [] : [.delete], to: owner)
            + rules(.deny, KeepForEver.hasHistory(settings) || hasPlainProtection ? [.alterConfigs] : [], to: owner)
    }

    /// The application's prefix covers the topic, so all that the present owner has not granted is denied.
    /// A masked grant opens nothing here: the prefix would allow full reads, and their denial covers masked ones too.
    fileprivate func rules(forFormerOwner owner: Principal, with grants: [TopicAccess]) -> [AccessRule] {
        let grants = grants.filter { !$0.isMasked }
        guard !grants.isEmpty else { return rules(.deny, [.all], to: owner) }
        let allowed = grants.flatMap(\.entries).map(\.operation) + [.describe]
        return rules(.deny, ResourceKind.topic.operations.filter { !allowed.contains($0) }, to: owner)
    }

    /// Empty while the topic's id is unknown, because the rules must not apply to another topic of its name.
    fileprivate func rules(
        _ permission: AccessControlEntry.Permission, _ operations: [AccessOperation], to principal: Principal
    ) -> [AccessRule] {
        guard let topicID else { return [] }
        return operations.map {
            AccessRule(
                AccessControlEntry(permission, $0, on: ResourcePattern(.topic, name), to: principal), topicID: topicID)
        }
    }
}

extension ClientApplication {
    /// A worker forwards requests to the leader of its group, with the connectors' secrets and the portal's login.
    fileprivate func exclusion(fromGroupOf worker: String) -> AccessControlEntry {
        let group = "\(NameClaim.workerGroupPrefix(of: tenant))\(worker.trimmingPrefix("\(tenant)."))"
        return AccessControlEntry(.deny, .all, on: ResourcePattern(.group, group), to: .user(user))
    }
}

extension WorkerTopic {
    /// It goes by the name alone, so that it is in force before the worker creates the topic.
    fileprivate func denial(to user: String) -> AccessControlEntry {
        AccessControlEntry(.deny, .all, on: ResourcePattern(.topic, name), to: .user(user))
    }
}

extension TopicAccess {
    /// Quix Streams asks for the settings of each topic that it opens. The portal shows them to a grant's holder too.
    fileprivate var entries: [AccessControlEntry] { [entry, entry(allowing: .describeConfigs)] }

    fileprivate func rules(on topic: OwnedTopic, leaveDenies: Bool, yieldingToMasks: Bool) -> [AccessRule] {
        let expiry = expiresAt.map { AccessExpiry(at: $0, leavesDeny: leaveDenies && !isMasked) }
        let masks = yieldingToMasks ? confirmedMasks(of: topic, leavesDeny: leaveDenies) : nil
        return entries.map {
            AccessRule($0, topicID: topic.topicID, expiry: expiry, confirmedMasks: $0.operation == .read ? masks : nil)
        }
    }

    private var entry: AccessControlEntry {
        switch right {
        case .read: entry(allowing: .read)
        case .readMasked: entry(allowing: .readMasked)
        case .write: entry(allowing: .write)
        }
    }

    fileprivate func entry(allowing operation: AccessOperation) -> AccessControlEntry {
        AccessControlEntry(.allow, operation, on: ResourcePattern(.topic, topic), to: .user(application))
    }

    func opens(_ topic: OwnedTopic?) -> Bool {
        guard let topic, state != .removing, !awaitsMasks(of: topic) else { return false }
        return topicID == nil || topicID == topic.topicID
    }
}

extension NameClaim {
    fileprivate func entry(for user: String) -> AccessControlEntry {
        AccessControlEntry(.allow, .all, on: pattern, to: .user(user))
    }

    var pattern: ResourcePattern {
        let kind: ResourceKind =
            switch resource {
            case .topic: .topic
            case .group: .group
            case .transactionalID: .transactionalID
            }
        return ResourcePattern(kind, name, isPrefix ? .prefixed : .literal)
    }
}

extension [NameClaim] {
    fileprivate func cover(_ topic: OwnedTopic) -> Bool { cover(.topic, topic.name) }

    public func cover(_ resource: NameClaim.Resource, _ name: String) -> Bool {
        contains { $0.resource == resource && $0.covers(name) }
    }
}
