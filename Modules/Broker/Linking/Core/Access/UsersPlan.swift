// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Settings

/// The passwords, identities and roles that a link has to set and remove.
struct UsersPlan {
    /// A user with all its passwords. Without any, the user is deleted.
    typealias Login = (Principal, MirroredUsers.Passwords)

    let logins: [Login]
    let roles: [AlterRoles.Change]
    /// One identity each. The removals come first, so that an identity can move to another user.
    let identities: [AlterIdentities.Change]
    let gained: [CopiedItem]
    let lost: [CopiedItem]

    init(
        _ users: [Admin.ExportedUser], groups: [Admin.ExportedUser],
        under settings: BrokerSettings, in round: inout LinkRound
    ) {
        let security = round.image.security
        let hasPortalMoved = round.mirrors.contains {
            $0.topic.name == InternalTopic.portal.name && $0.tie.generation > 0
        }
        let administrators = Administrators(in: security, by: settings.accessPolicy)
        let plan = MirroredUsers(
            from: users, groups: groups, to: security,
            administrators: administrators,
            copied: round.copiedItems(.users), adoptsRoles: round.hasSwappedRoles,
            adoptsApplications: hasPortalMoved,
            unboundUser: settings.unboundUser)
        round.checkedCount = users.count { !$0.isAdministrator }
        Self.report(plan, users, in: &round)
        if round.hasSwappedRoles { Self.reportLeftovers(plan, users, besides: administrators, in: &round) }
        logins = plan.passwords.removals.map { ($0, [:]) } + plan.passwords.writes.map { ($0.key, $0.value) }
        roles =
            plan.memberships.removals.map { AlterRoles.Change($0.role, $0.user, isMember: false) }
            + plan.memberships.writes.map { AlterRoles.Change($0.key.role, $0.key.user, isMember: true) }
        identities =
            (plan.identities.removals + plan.identities.writes.map(\.key)).compactMap { identity in
                security.identities.user(of: identity).map { .init(user: $0.name, removing: [identity]) }
            } + plan.identities.writes.map { .init(user: $0.value.name, adding: [$0.key]) }
        gained = plan.passwords.gained + plan.memberships.gained + plan.identities.gained
        lost = plan.passwords.lost + plan.memberships.lost + plan.identities.lost
    }

    func reportChanges(in round: inout LinkRound) {
        for (user, _) in logins {
            round.lags("user:\(user.name)", "the password of '\(user.name)' is not the source's")
        }
        for change in roles { round.lags("role:\(change.role)", "the link has yet to \(change.told)") }
        for change in identities { round.lags("identity:\(change.user)", "the link has yet to \(change.told)") }
    }

    /// What leaves each user with exactly its passwords. The replacements come first.
    static func commands(
        for logins: [Login], in security: SecurityImage
    ) -> (replacements: [AlterScramCredentials.Change], rotations: [RotateScramCredential]) {
        var (replacements, rotations): ([AlterScramCredentials.Change], [RotateScramCredential]) = ([], [])
        for (user, passwords) in logins {
            for mechanism in SaslMechanism.scram {
                let (own, wanted) = (security.credentials(of: user.name, mechanism), passwords[mechanism] ?? [])
                guard own != wanted else { continue }
                func rotation(_ credential: ScramCredential, keeps: Bool) -> RotateScramCredential {
                    RotateScramCredential(user: user.name, mechanism, label: credential.label, keeps ? credential : nil)
                }
                // A password that stays is never taken away in between, which would end its clients' sessions.
                if own.count > 1, wanted.first == own.last {
                    rotations += [rotation(own[0], keeps: false)]
                } else if own.first != wanted.first || own.count > 1 {
                    replacements.append(.init(user: user.name, mechanism, wanted.first))
                }
                rotations += wanted.dropFirst().map { rotation($0, keeps: true) }
            }
        }
        return (replacements, rotations)
    }

    private static func report(_ plan: MirroredUsers, _ users: [Admin.ExportedUser], in round: inout LinkRound) {
        for user in plan.passwords.clashes {
            round.lacks(
                "user:\(user.name)", "this cluster has its own user '\(user.name)', whose password stays",
                remedy: "Delete the user here, and the source's follows.")
        }
        for user in plan.namesakes {
            round.lacks(
                "user:\(user.name)", "this cluster has its own user '\(user.name)', whose logins stay",
                remedy: "Delete the user here, and the source's follows.")
        }
        for identity in plan.identities.clashes {
            let holder = round.image.security.identities.user(of: identity)?.name ?? ""
            round.lacks(
                "identity:\(holder)", "\(identity) is bound to user '\(holder)' here, and to another at the source",
                remedy: "Remove it here with 'myelin user identity remove', and the source's binding follows.")
        }
        for principal in plan.protected {
            let kind = principal.kind.rawValue.lowercased()
            round.lacks(
                "\(kind):\(principal.name)",
                "\(kind) '\(principal.name)' administers this cluster, so the source's \(kind) of that name does not follow",
                remedy: "Rename one of the two.")
        }
        for user in users where user.isAdministrator {
            round.notes("user:\(user.name)", "user '\(user.name)' administers the source, and so does not follow")
        }
    }

    /// After a takeover, a binding of this cluster's own may be one that the new source has ended meanwhile.
    private static func reportLeftovers(
        _ plan: MirroredUsers, _ users: [Admin.ExportedUser], besides administrators: Administrators,
        in round: inout LinkRound
    ) {
        let known = Set(users.flatMap(\.identities).compactMap(ExternalIdentity.init) + plan.identities.removals)
        for (identity, user) in round.image.security.identities.all()
        where !known.contains(identity) && !administrators.include(user) {
            round.lacks(
                "identity:\(user.name)", "\(identity) logs in as '\(user.name)' here, and not at the source",
                remedy:
                    "If it was ended there, remove it here with 'myelin user identity remove'. Otherwise add it there.")
        }
    }
}

extension AlterIdentities.Change {
    var told: String {
        (removed.map { "unbind \($0) from user '\(user)'" } + added.map { "bind \($0) to user '\(user)'" })
            .joined(separator: ", ")
    }
}

extension AlterRoles.Change {
    var told: String {
        let name = member.kind == .group ? member.description : member.name
        return isMember ? "add '\(name)' to role '\(role)'" : "remove '\(name)' from role '\(role)'"
    }
}
