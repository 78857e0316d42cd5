// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
package import Tenancy

/// What a portal does when it looks at the cluster `production`.
extension TenancyWorld {
    /// The world, with all that it has asked for in the cluster.
    package static func provisioned(features: [any FeatureRules] = []) throws -> TenancyWorld {
        var world = try TenancyWorld(features: features)
        for (number, topic) in try world.rows.all(OwnedTopic.self, where: "state", is: "requested").enumerated() {
            _ = try world.rows.decide { try $0.confirm(topic) }
            try world.see(topic.name, id: UInt64(number + 1))
        }
        for application in try world.rows.all(ClientApplication.self, where: "state", is: "requested") {
            _ = try world.rows.decide { try $0.confirm(application) }
        }
        return world
    }

    package func topic(_ name: String) throws -> OwnedTopic? { try rows.find(OwnedTopic.self, "production/\(name)") }
    package func request(_ id: String) throws -> ApprovalRequest? { try rows.find(ApprovalRequest.self, id) }

    /// - Parameter id: Nil if the cluster has no such topic.
    package mutating func see(_ name: String, id: UInt64?, owner: String? = nil, settings: [String: String] = [:])
        throws
    {
        let seen = try topic(name)
        let sighting = id.map { TopicSighting(id: TopicID(high: 1, low: $0), owner: owner, settings: settings) }
        try rows.decide { try $0.catalogue.note(sighting, of: name, in: "production", seen: seen) }
    }

    package mutating func give(_ name: String, to tenant: String) throws {
        let root = try account(.platformAdmin)
        _ = try rows.decide { try $0.topics.adopt(name, of: tenant, in: "production", description: "", by: root) }
    }

    package func access(of user: String? = nil, to topic: String? = nil) throws -> DerivedAccess {
        let scope = AccessScope(environment: "production", user: user, topic: topic)
        return try rows.access.derivedAccess(in: scope)
    }

    /// The rules that name a topic, for each application and in words.
    package func rules(on topic: String) throws -> [String] {
        try access(to: topic).rulesOfApplications.map(\.description).sorted()
    }
}

extension DerivedAccess {
    /// Each rule of a team's role is replaced by a copy for each member. `TeamRoleTests` shows that the rights are equal.
    package var rulesOfApplications: Set<AccessRule> {
        Set(
            rules.flatMap { rule -> [AccessRule] in
                guard rule.entry.principal.kind == .role else { return [rule] }
                return memberships.filter { $0.role == rule.entry.principal }.map { membership in
                    var copy = rule
                    copy.entry.principal = .user(membership.user)
                    return copy
                }
            })
    }
}

extension AccessDrift {
    /// For a cluster whose roles have the right members.
    package init(of rules: Set<AccessRule>, from derived: DerivedAccess, added: [AccessRule] = []) {
        let found = FoundAccess(rules, memberships: derived.memberships)
        self.init(of: found, from: derived, after: AccessChange(added: added))
    }
}
