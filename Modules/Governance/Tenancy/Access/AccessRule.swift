// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Primitives

/// An access rule (ACL) of a cluster, with the topic that it is bound to.
public struct AccessRule: Hashable, Sendable {
    public var entry: AccessControlEntry
    /// The cluster removes the rule together with this topic. Nil if the rule goes by the name alone.
    public var topicID: TopicID?
    /// Nil if the rule lasts until it is removed.
    public var expiry: AccessExpiry?
    /// Nil unless it is the rule of a full grant, which the cluster masks with the topic's next mask.
    public var confirmedMasks: ConfirmedMasks?

    public init(
        _ entry: AccessControlEntry, topicID: TopicID? = nil, expiry: AccessExpiry? = nil,
        confirmedMasks: ConfirmedMasks? = nil
    ) {
        self.entry = entry
        self.topicID = topicID
        self.expiry = expiry
        self.confirmedMasks = confirmedMasks
    }
}

extension AccessRule: CustomStringConvertible {
    /// For example `allow read on topic pay.orders to web.shop`. A prefix ends with `*`.
    public var description: String {
        let name = entry.pattern.name + (entry.pattern.match == .prefixed ? "*" : "")
        return "\(entry.permission.word) \(entry.operation.word) on \(entry.pattern.kind.word) \(name) "
            + "to \(entry.principal.name)"
    }
}

/// An application's membership in the role of its team.
public struct RoleMembership: Hashable, Sendable {
    public var user: String
    public var team: String

    public var role: Principal { .teamRole(of: team) }

    public init(of user: String, inTeam team: String) {
        self.user = user
        self.team = team
    }
}

extension RoleMembership: CustomStringConvertible {
    /// For example `role myelin-team-web for web.shop`.
    public var description: String { "role \(role.name) for \(user)" }
}

/// What a cluster has in one scope.
public struct FoundAccess: Sendable {
    public var rules: Set<AccessRule>
    public var memberships: Set<RoleMembership>
    /// The time by which the cluster expires rules; nil while its metadata level is too low for that.
    public var expiryTime: Timestamp?

    public init(_ rules: Set<AccessRule>, memberships: Set<RoleMembership> = []) {
        self.rules = rules
        self.memberships = memberships
    }
}

/// A part of a cluster's access rules. A change compares only the part that it touches.
public struct AccessScope: Hashable, Sendable {
    public var environment: String
    /// Limits the scope to the rules of this team's applications and of its role.
    public private(set) var team: String?
    /// Limits the scope to the rules of this application and of its team's role.
    public private(set) var user: String?
    /// Limits the scope to the rules that name exactly this topic.
    public private(set) var topic: String?

    public init(environment: String, user: String? = nil, topic: String? = nil) {
        self.environment = environment
        self.user = user
        self.topic = topic
        team = user.map(Self.team(ofUser:))
    }

    public init(environment: String, team: String) {
        self.environment = environment
        self.team = team
    }

    /// The team for which a principal may be an application or the role.
    public static func team(of principal: Principal) -> String? {
        principal.kind == .user ? team(ofUser: principal.name) : principal.teamOfRole
    }

    public static func team(ofApplicationOrRole name: String) -> String {
        name.contains(".") ? team(ofUser: name) : Principal.role(name).teamOfRole ?? name
    }

    public static func team(ofUser user: String) -> String { String(user.prefix { $0 != "." }) }
}
