// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Primitives

/// The last time that a portal found the rules of an application or of a team's role changed behind its back, and
/// what it did about it.
public struct AccessRepair: Row {
    public static let kind = "access-repair"
    private static let ruleCountMax = 100

    /// The environment, and the name of the application's user or of the role.
    public var id: String
    /// The first hundred rules of each kind, in words.
    public var added, removed: [String]
    public var repairedAt: Timestamp

    public static func id(of principal: Principal, in environment: String) -> String {
        ClientApplication.id(environment, principal.name)
    }

    fileprivate static func words(_ rules: [AccessRule], _ memberships: [RoleMembership]) -> [String] {
        Array((memberships.map(\.description) + rules.map(\.description).sorted()).prefix(ruleCountMax))
    }
}

extension AccessControl {
    /// The part of a team's change that undoes somebody else's. The rest is what the cluster cannot have had.
    public func repairs(
        among change: AccessChange, of team: String, in environment: String, at now: Timestamp
    ) throws -> AccessChange {
        var repairs = change
        repairs.added = try change.added.filter {
            try !isFirstRule($0, in: environment, at: now) && !followsSchedule($0, in: environment, at: now)
        }
        repairs.removed = try change.removed.filter { try !followsSchedule($0, in: environment, at: now) }
        guard !change.joined.isEmpty || !change.left.isEmpty else { return repairs }
        // A role without rules changes no rights, so a migration moves nothing but its members.
        let scope = AccessScope(environment: environment, team: team)
        if try derivedAccess(in: scope).shared.isEmpty {
            (repairs.joined, repairs.left) = ([], [])
        }
        return repairs
    }

    /// Whether the rule differs because a grant of its team has just ended, or because the grant's masking was
    /// announced or withdrawn. No operation settles the rules for these.
    private func followsSchedule(_ rule: AccessRule, in environment: String, at now: Timestamp) throws -> Bool {
        guard rule.topicID != nil, let team = AccessScope.team(of: rule.entry.principal) else { return false }
        let held = try grants(in: AccessScope(environment: environment, topic: rule.entry.pattern.name))
            .filter { AccessScope.team(ofUser: $0.application) == team }
        if rule.entry.operation == .readMasked, held.contains(where: { $0.right == .read && $0.product != nil }) {
            return true
        }
        return try held.contains { try scheduled([$0], at: now).isEmpty }
    }

    /// Whether the rule is for a topic that a client has just made. The cluster cannot have had it, so adding it is no
    /// repair. Another portal may have found the topic, which is why its age decides.
    private func isFirstRule(_ rule: AccessRule, in environment: String, at now: Timestamp) throws -> Bool {
        // The grants of earlier releases lack this rule.
        if rule.entry.operation == .describeConfigs, rule.entry.permission == .allow { return true }
        guard rule.topicID != nil,
            let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, rule.entry.pattern.name))
        else { return false }
        return topic.createdBy.isEmpty && now < topic.createdAt.advanced(byMilliseconds: 60_000)
    }
}

extension AccessControl<Draft> {
    /// The row is stored only while the application exists, or the role's team has one.
    public mutating func noteRepair(
        _ change: AccessChange, of principal: Principal, in environment: String
    ) throws -> AccessRepair {
        let repair = AccessRepair(
            id: AccessRepair.id(of: principal, in: environment), added: AccessRepair.words(change.added, change.joined),
            removed: AccessRepair.words(change.removed, change.left), repairedAt: now)
        let exists =
            if let team = principal.teamOfRole {
                try first(ClientApplication.self, matching: ["tenant": team]) != nil
            } else {
                try find(ClientApplication.self, repair.id)?.state ?? .removing != .removing
            }
        if exists { put(repair) }
        return repair
    }
}
