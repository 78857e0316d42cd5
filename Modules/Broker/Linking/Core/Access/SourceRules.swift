// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import KafkaClient

/// What a source answers when it is asked for its access rules.
package enum SourceRules: Sendable {
    /// It has no authorizer.
    case disabled
    case refused(RemoteFault)
    case listed([AccessControlEntry], omissions: [ForeignRule], expiries: [AccessControlEntry: AccessExpiry] = [:])

    /// Reports a standby that would let every client do what the source's rules forbid.
    ///
    /// - Parameter policy: This cluster's; nil if it has no authorizer.
    package func checkEnforcement(by policy: AccessPolicy?, in round: inout LinkRound) {
        guard case .listed(let entries, let omissions, _) = self else { return }
        let hasRules = !entries.allSatisfy(\.isFence) || !omissions.isEmpty
        if let policy, !policy.isRehearsal {
            guard hasRules, policy.hasGuests else { return }
            return round.notes(
                "acl:enforcement",
                "no ACL binds a client that does not log in here, because ANONYMOUS is a super user",
                remedy: "Take it out of super.users, or keep applications away from the listeners without a login.")
        }
        let remedy =
            policy == nil ? "Set authorizer.class.name on its brokers." : "Turn myelin.authorizer.rehearsal off."
        guard hasRules else {
            return round.notes("acl:enforcement", "the source has an authorizer, and this cluster has none in force")
        }
        round.lacks(
            "acl:enforcement", "this cluster does not enforce the source's ACLs, so every client can read the mirrors",
            remedy: remedy)
    }
}

/// A rule of the source that cannot have its effect here, such as one for `RedpandaRole:contractors`.
///
/// A part that Myelin does not understand may mean anything.
package struct ForeignRule: Hashable, Sendable {
    /// nil for a kind of resource that Myelin does not have.
    let kind: ResourceKind?
    let name: String
    let match: ResourcePattern.Match?
    let principal: String
    let host: String
    let operation: AccessOperation?
    package let isAllow: Bool
    /// A clause.
    let reason: String

    package init(
        kind: ResourceKind?, name: String, match: ResourcePattern.Match?, principal: String, host: String,
        operation: AccessOperation?, isAllow: Bool, reason: String
    ) {
        (self.kind, self.name, self.match, self.principal) = (kind, name, match, principal)
        (self.host, self.operation, self.isAllow, self.reason) = (host, operation, isAllow, reason)
    }

    init(_ rule: AccessControlEntry, because reason: String) {
        self.init(
            kind: rule.pattern.kind, name: rule.pattern.name, match: rule.pattern.match, principal: "\(rule.principal)",
            host: rule.host, operation: rule.operation, isAllow: rule.permission == .allow, reason: reason)
    }

    /// The widest pattern that it can have.
    package var pattern: ResourcePattern? {
        kind.map { kind in
            match.map { ResourcePattern(kind, name, $0) } ?? ResourcePattern(kind, ResourcePattern.wildcard)
        }
    }

    /// Whether it only repeats a role's deny rule, to say that groups have the role.
    var isOfGroupsInRole: Bool { principal.hasPrefix(Principal.groupsInRolePrefix) }

    var resource: String { "acl:\(principal)/\(kind?.word ?? "other")/\(name)\(match == .prefixed ? "*" : "")" }

    var told: String {
        "\(isAllow ? "allow" : "deny") \(principal) to \(operation?.word ?? "do an unknown operation on") "
            + "\(kind?.word ?? "resource") '\(name)\(match == .prefixed ? "*" : "")'"
            + (host == AccessControlEntry.everyHost ? "" : " from \(host)")
    }

    /// Whether it may deny a request that `allow` allows.
    func mayRestrict(_ allow: AccessControlEntry) -> Bool {
        guard !isAllow, pattern?.intersection(allow.pattern) != nil else { return false }
        if let user = Principal(parsing: principal), user.kind == .user, user != .everybody,
            allow.principal.kind == .user,
            allow.principal != .everybody, allow.principal != user
        {
            return false
        }
        guard let operation, operation != .all, allow.operation != .all, allow.operation != operation else {
            return true
        }
        if Set([operation, allow.operation]) == [.read, .readMasked] { return true }
        // An allow implies these, and a deny does not.
        return operation == .describe && [.read, .readMasked, .write, .delete, .alter].contains(allow.operation)
            || operation == .describeConfigs && allow.operation == .alterConfigs
    }
}

extension ResourcePattern {
    var isWildcard: Bool { match == .literal && name == Self.wildcard }
    var isOneName: Bool { match == .literal && !isWildcard }

    /// Such as `topic 'pay.*'`.
    var told: String { "\(kind.word) '\(name)\(match == .prefixed ? "*" : "")'" }

    /// The pattern of the names that both cover, which is always one of the two; nil if there are none.
    func intersection(_ other: ResourcePattern) -> ResourcePattern? {
        func contains(_ wide: ResourcePattern, _ narrow: ResourcePattern) -> Bool {
            wide.isWildcard || !narrow.isWildcard && wide.covers(narrow.name) && (!wide.isOneName || narrow.isOneName)
        }
        guard kind == other.kind else { return nil }
        return contains(self, other) ? other : contains(other, self) ? self : nil
    }
}

extension AccessControlEntry {
    /// Whether it looks like the rule with which a promotion stops a Kafka cluster's producers.
    var isFence: Bool {
        permission == .deny && operation == .write && principal == .everybody && host == Self.everyHost
            && pattern.kind == .topic && pattern.isOneName
    }

    var isMaskedGrant: Bool { permission == .allow && operation == .readMasked }

    /// As the audit names what it is about.
    var resource: String { "\(pattern.kind.word):\(pattern.name)" }

    /// As findings name it, such as `acl:User:ann/topic/pay.*`.
    var findingName: String { ForeignRule(self, because: "").resource }

    /// Such as `allow User:ann to read topic 'orders'`.
    var told: String { ForeignRule(self, because: "").told }
}
