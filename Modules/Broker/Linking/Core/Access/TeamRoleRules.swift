// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import ClusterSecurity

/// Keeps the effect of the rules that a source's portal has given to the roles of teams.
///
/// A team's role holds denials that restrict its members' own allows. But memberships follow in another duty, or not
/// at all. So a user that is no member here gets its own copy of the role's rules, until it is one.
package struct TeamRoleRules {
    /// The source's rules, with those copies, and without the rules of team roles that have no member here.
    package private(set) var entries: [AccessControlEntry]

    /// Returns nil if the copies would be more than a cluster can have.
    ///
    /// - Parameter rolesByUser: The roles of the source's users.
    package init?(_ source: [AccessControlEntry], rolesByUser: [String: [String]], in security: SecurityImage) {
        let ofRoles = Dictionary(grouping: source.filter { $0.principal.teamOfRole != nil }, by: \.principal)
        var rolesWithMembers: Set<Principal> = []
        entries = source.filter { $0.principal.teamOfRole == nil }
        for (user, roles) in rolesByUser.sorted(by: { $0.key < $1.key }) {
            for role in roles {
                guard let rules = ofRoles[.role(role)] else { continue }
                if !security.isMember(.user(user), of: role) {
                    entries += rules.map { $0.given(to: .user(user)) }
                } else if rolesWithMembers.insert(.role(role)).inserted {
                    entries += rules
                }
                guard entries.count <= AlterAccessEntries.entryCountMax else { return nil }
            }
        }
    }
}
