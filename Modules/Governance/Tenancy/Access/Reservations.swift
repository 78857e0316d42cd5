// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

// The rules that keep a cluster's guests out of what teams own. Unlike the rules of `derivedAccess`, they are needed
// before a team has an application, and until the name of a deleted team is freed.
extension AccessControl {
    /// - Parameters:
    ///   - teams: The teams whose names to reserve.
    ///   - topics: The topics to reserve if their owner's name does not cover them; nil for all.
    public func reservations(of teams: [Tenant], topics: Set<String>?, in environment: String) throws -> Set<AccessRule>
    {
        let holders = teams.filter { $0.holdsName(in: environment) }
        var reserved = Set(holders.flatMap { AccessRule.reservations(ofTeam: $0.name) })
        if !holders.isEmpty {
            reserved.insert(AccessRule(.reserving(ResourcePattern(.topic, InternalTopic.schemas.name))))
        }
        for topic in try rows.catalogue.topics(named: topics, in: environment) where !topic.tenant.isEmpty {
            guard let id = topic.topicID, topic.state != .removing, topic.isLeftBehind != true,
                try NameClaim.tenant(ofTopic: topic.name) != topic.tenant
                    || find(Tenant.self, topic.tenant)?.holdsName(in: environment) != true
            else { continue }
            reserved.insert(AccessRule(.reserving(ResourcePattern(.topic, topic.name)), topicID: id))
        }
        return reserved
    }
}

extension AccessRule {
    /// The rules that close a team's name space to guests.
    public static func reservations(ofTeam team: String) -> [AccessRule] {
        NameClaim.all(of: team).map { AccessRule(.reserving($0.pattern)) }
    }
}
