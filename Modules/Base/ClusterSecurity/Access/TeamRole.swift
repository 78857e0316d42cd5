// SPDX-License-Identifier: Apache-2.0

/// The role that holds the ACLs which are the same for all applications of a team. The portal keeps it.
///
/// - SeeAlso: docs/contributing/decisions/0033-ownership.md
extension Principal {
    private static let teamRolePrefix = "myelin-team-"

    public static func teamRole(of team: String) -> Principal { .role(teamRolePrefix + team) }

    /// The team whose role this is; nil for any other principal.
    public var teamOfRole: String? {
        kind == .role && name.hasPrefix(Self.teamRolePrefix) ? String(name.dropFirst(Self.teamRolePrefix.count)) : nil
    }
}

extension AccessControlEntry {
    /// The same rule for another principal.
    public func given(to principal: Principal) -> AccessControlEntry {
        var entry = self
        entry.principal = principal
        return entry
    }
}
