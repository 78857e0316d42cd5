// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity

/// Changes of a cluster's access rules, and of the members of teams' roles.
public struct AccessChange: Hashable, Sendable {
    /// One request to the cluster, which carries it out atomically.
    public enum Step: Hashable, Sendable {
        case rules(adding: [AccessRule], removing: [AccessRule])
        case members(ofTeam: String, adding: [String], removing: [String])
    }

    /// Well below what the controller accepts in one request.
    private static let batchCount = 2_000

    public var added, removed: [AccessRule]
    public var joined, left: [RoleMembership]

    public init(
        added: [AccessRule] = [], removed: [AccessRule] = [], joined: [RoleMembership] = [], left: [RoleMembership] = []
    ) {
        self.added = added
        self.removed = removed
        self.joined = joined
        self.left = left
    }

    public var isEmpty: Bool { added.isEmpty && removed.isEmpty && joined.isEmpty && left.isEmpty }

    /// Denials come first and go last, so that no state in between allows too much. A role both allows and denies, so
    /// its members come after the denials and go before them.
    public var steps: [Step] {
        let (newDenials, newAllows) = (added.having(.deny), added.having(.allow))
        let (oldDenials, oldAllows) = (removed.having(.deny), removed.having(.allow))
        guard !joined.isEmpty || !left.isEmpty else {
            return Self.steps(adding: newDenials + newAllows, removing: oldAllows + oldDenials)
        }
        var steps = Self.steps(adding: newDenials, removing: [])
        steps += Self.users(of: joined).map { .members(ofTeam: $0.team, adding: $0.users, removing: []) }
        steps += Self.steps(adding: newAllows, removing: oldAllows)
        steps += Self.users(of: left).map { .members(ofTeam: $0.team, adding: [], removing: $0.users) }
        return steps + Self.steps(adding: [], removing: oldDenials)
    }

    /// Leaves out what `done` has.
    public func subtracting(_ done: AccessChange) -> AccessChange {
        AccessChange(
            added: added.without(done.added), removed: removed.without(done.removed),
            joined: joined.without(done.joined), left: left.without(done.left))
    }

    /// What this change and a later one amount to.
    public func followed(by next: AccessChange) -> AccessChange {
        AccessChange(
            added: added.without(next.removed) + next.added, removed: removed.without(next.added) + next.removed,
            joined: joined.without(next.left) + next.joined, left: left.without(next.joined) + next.left)
    }

    /// The part for one principal. A membership counts for its user.
    public func part(of principal: Principal) -> AccessChange {
        AccessChange(
            added: added.filter { $0.entry.principal == principal },
            removed: removed.filter { $0.entry.principal == principal },
            joined: joined.filter { .user($0.user) == principal }, left: left.filter { .user($0.user) == principal })
    }

    public var principals: Set<Principal> {
        Set((added + removed).map(\.entry.principal) + (joined + left).map { .user($0.user) })
    }

    private static func steps(adding added: [AccessRule], removing removed: [AccessRule]) -> [Step] {
        var (added, removed) = (added[...], removed[...])
        var steps: [Step] = []
        while !added.isEmpty || !removed.isEmpty {
            let adding = added.prefix(batchCount)
            let removing = removed.prefix(batchCount - adding.count)
            steps.append(.rules(adding: Array(adding), removing: Array(removing)))
            (added, removed) = (added.dropFirst(adding.count), removed.dropFirst(removing.count))
        }
        return steps
    }

    private static func users(of memberships: [RoleMembership]) -> [(team: String, users: [String])] {
        Dictionary(grouping: memberships, by: \.team).sorted { $0.key < $1.key }.map { ($0.key, $0.value.map(\.user)) }
    }
}

extension [AccessRule] {
    fileprivate func having(_ permission: AccessControlEntry.Permission) -> Self {
        filter { $0.entry.permission == permission }
    }
}

extension Array where Element: Hashable {
    fileprivate func without(_ others: Self) -> Self {
        let others = Set(others)
        return filter { !others.contains($0) }
    }
}
