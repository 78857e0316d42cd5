// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

/// How the access rules of a cluster differ from those that follow from the rows. Each list is sorted.
///
/// A rule is the portal's if it is for one of its applications or for a team's role, and is either bound to a topic's
/// id or explained by a row. All other rules are an operator's, and the portal leaves them alone.
public struct AccessDrift: Hashable, Sendable {
    /// The rules to add.
    public let missing: [AccessRule]
    /// The rules that the cluster has with another end, or confirmed for other masks.
    public let rescheduled: [AccessRule]
    /// The portal's rules to remove.
    public let surplus: [AccessRule]
    /// What operators have added for the portal's applications and roles.
    public let extra: [AccessRule]
    public let missingMemberships: [RoleMembership]
    public let surplusMemberships: [RoleMembership]
    /// Whether applications have their own copies of their role's rules, as in data from below metadata level 14.
    public let isMigration: Bool

    public var isSettled: Bool { change.isEmpty }

    /// What settles the drift.
    public var change: AccessChange {
        AccessChange(
            added: missing + rescheduled, removed: surplus, joined: missingMemberships, left: surplusMemberships)
    }

    /// - Parameters:
    ///   - found: What the cluster has in the scope of `derived`.
    ///   - done: What the caller has just changed. The rows that called for its additions may be gone by now.
    public init(of found: FoundAccess, from derived: DerivedAccess, after done: AccessChange = AccessChange()) {
        let wanted = derived.rules
        // The cluster has each entry once. Adding a bound rule binds an equal one, and nothing unbinds it.
        let wantedEntries = Set(wanted.map(\.entry))
        let present = Dictionary(found.rules.map { ($0.entry, $0) }) { $1 }
        let added = Set(done.added)
        let others = found.rules.filter { rule in
            !wantedEntries.contains(rule.entry)
                && (added.contains(rule) || derived.principals.contains(rule.entry.principal))
        }
        let own = others.filter { added.contains($0) || derived.owns($0) }
        missing =
            wanted.filter { rule in
                guard let topicID = rule.topicID else { return present[rule.entry] == nil }
                return present[rule.entry]?.topicID != topicID && !derived.endingTopics.contains(topicID)
            }.sortedByEntry
        rescheduled =
            wanted.filter { rule in
                present[rule.entry].map { $0.topicID == rule.topicID && $0 != rule } ?? false
            }.sortedByEntry
        surplus = own.filter { derived.mayRemove($0, isJustAdded: added.contains($0)) }.sortedByEntry
        extra = others.subtracting(own).sortedByEntry
        missingMemberships = derived.memberships.subtracting(found.memberships).sortedByUser
        // An application may leave its role only where all the rules that replace the role's are compared.
        let unwanted = derived.scope.topic == nil ? found.memberships.subtracting(derived.memberships) : []
        surplusMemberships =
            unwanted.filter { derived.principals.contains(.user($0.user)) || done.joined.contains($0) }.sortedByUser
        isMigration = surplus.contains { derived.isShared($0.entry) }
    }
}

extension DerivedAccess {
    /// A cluster link copies rules without their binding. While it may still do so, those rules are the link's.
    fileprivate func owns(_ rule: AccessRule) -> Bool {
        rule.topicID != nil || removable.contains(rule.entry)
            || isShared(rule.entry) && !mirrors.contains(rule.entry.pattern.name)
    }

    /// A rule may go only where the rules that replace it are added first.
    fileprivate func mayRemove(_ rule: AccessRule, isJustAdded: Bool) -> Bool {
        if isShared(rule.entry), let topicID = rule.topicID, endingTopics.contains(topicID) { return false }
        // The scope of one application lacks the other members of the role.
        return rule.entry.principal.kind == .user || scope.user == nil || isJustAdded && rule.entry.permission == .allow
    }
}

extension Sequence<AccessRule> {
    fileprivate var sortedByEntry: [AccessRule] { sorted { $0.entry < $1.entry } }
}

extension Sequence<RoleMembership> {
    fileprivate var sortedByUser: [RoleMembership] { sorted { $0.user < $1.user } }
}
