// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import ClusterControl
package import ClusterSecurity
internal import Metadata
package import Settings

/// Tells which of a source's groups have the same members on this cluster.
package struct StandbyGroups {
    private let own: [Admin.AcceptedIssuer]
    private let source: [Admin.AcceptedIssuer]?
    private let image: MetadataImage

    /// - Parameter source: The source's issuers; nil if it does not tell them.
    package init(of issuers: [TokenIssuer], source: [Admin.AcceptedIssuer]? = nil, in round: LinkRound) {
        own = issuers.map(Admin.AcceptedIssuer.init)
        self.source = source
        image = round.image
    }

    /// A clause that says why the group has other members here, or none; nil if it has the same.
    package func obstacle(to group: Principal) -> String? {
        func names(_ issuer: Admin.AcceptedIssuer) -> Bool { group.isGroup(of: issuer.name, isFirst: issuer.isFirst) }
        guard let here = own.first(where: names) else {
            return group.issuerOfGroup.map { "no issuer of tokens has the name '\($0)'" }
                ?? "sasl.oauthbearer.jwks.endpoint.url is not set"
        }
        guard let source else { return nil }
        guard let there = source.first(where: names) else { return "only this cluster has the group's issuer" }
        if there.foreignPrefixes.contains(group.groupPrefix) {
            return "the source's rules mean another provider's group"
        }
        if here.iss != there.iss { return "the group's issuer is '\(here.iss)' here, and '\(there.iss)' at the source" }
        if here.groupsClaim != there.groupsClaim {
            return "the groups claim is '\(here.groupsClaim)' here, and '\(there.groupsClaim)' at the source"
        }
        return here.omitsEmptyGroups && !there.omitsEmptyGroups
            ? "only here does myelin.oauth.groups.optional name the group's issuer" : nil
    }

    /// A role's deny rules, for each group that has the role at the source and does not have it here. Memberships
    /// follow in another duty, or not at all. Returns nil if the rules would be more than a cluster can have.
    ///
    /// - Parameter members: The source's groups that have roles.
    package func denies(
        standingInFor rules: [AccessControlEntry], of members: [Admin.UserInfo]
    ) -> [AccessControlEntry]? {
        let byPrincipal = Dictionary(grouping: rules.filter { $0.permission == .deny }, by: \.principal)
        var denies: [AccessControlEntry] = []
        for member in members {
            let group = Principal.group(member.name)
            for role in member.roles where !image.security.isMember(group, of: role) || obstacle(to: group) != nil {
                denies += byPrincipal[.role(role), default: []].map { $0.given(to: group) }
                guard denies.count <= AlterAccessEntries.entryCountMax else { return nil }
            }
        }
        return denies
    }
}

extension Admin.AcceptedIssuer {
    package init(_ issuer: TokenIssuer) {
        self.init()
        (name, iss, isFirst) = (issuer.name, issuer.issuer ?? "", issuer.isFirst)
        (groupsClaim, omitsEmptyGroups) = (issuer.groupsClaim, issuer.omitsEmptyGroups)
    }
}
