// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

/// What one account may see of the lineage. A topic's lineage and the map on Home both ask it.
///
/// - SeeAlso: docs/contributing/decisions/0074-live-map.md
package struct LineageViewer: Sendable {
    /// The teams that the account is a member of.
    package let teams: Set<String>
    package let isPlatformAdmin: Bool

    package init(teams: Set<String>, isPlatformAdmin: Bool = false) {
        self.teams = teams
        self.isPlatformAdmin = isPlatformAdmin
    }

    init(_ account: Account, in rows: StoredRows) throws {
        self.init(teams: try rows.tenantNames(of: account), isPlatformAdmin: account.isPlatformAdmin)
    }

    /// Whether the account has a role in the team. A platform administrator has one in every team.
    package func hasRole(in team: String) -> Bool { isPlatformAdmin || teams.contains(team) }

    /// Whether the user is an application of the account's teams.
    package func runs(_ user: String) -> Bool { teams.contains(user.tenantPrefix) }

    /// Whether the account's teams may use the topic now. Having used it in the past does not count.
    func hasAccess(to topic: OwnedTopic, in rows: StoredRows) throws -> Bool {
        try topic.tenant.isEmpty || hasRole(in: topic.tenant)
            || rows.access(to: topic).map(\.application).contains(where: runs)
    }

    /// Whether the lineage of a topic shows one of the topic's own consumers, and so what that consumer feeds.
    package func seesConsumer(_ user: String, ofTopicOwnedBy owner: String) -> Bool { hasRole(in: owner) || runs(user) }

    /// Whether the account sees the volume of an edge between a user's team and a topic's team.
    ///
    /// - Parameter isOfTracedTopic: Whether the edge is in the lineage of the very topic that it touches.
    package func seesVolume(between user: String, and owner: String, isOfTracedTopic: Bool) -> Bool {
        isOfTracedTopic || seesLocation(between: user, and: owner)
    }

    /// Whether the account sees the host of a connector between a user's team and a topic's team.
    package func seesLocation(between user: String, and owner: String) -> Bool {
        hasRole(in: user) || hasRole(in: owner)
    }
}
