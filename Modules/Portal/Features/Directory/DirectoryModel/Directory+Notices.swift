// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Tenancy

extension NoticeType {
    static let personLeft = Self(rawValue: "directory.person-left")
    static let teamOrphaned = Self(rawValue: "directory.team-orphaned")
    static let directoryChanged = Self(rawValue: "directory.changed")
    static let directoryDoubted = Self(rawValue: "directory.doubted")
    static let requestRefused = Self(rawValue: "directory.refused")
}

extension DirectoryState {
    /// What an administrator has to know in the first month of a new epoch.
    package func warning(at time: Timestamp) -> String? {
        guard let doubtedAt, time < doubtedAt.advanced(byMilliseconds: 30 * 86_400_000) else { return nil }
        return doubt.map {
            "\($0). It may lack deactivations, so managed accounts are paused until their holders sign in through the "
                + "identity provider. A group gives its roles again once the provider names the membership. Restart "
                + "provisioning there, so that it sends all users and groups again."
        }
    }
}

extension Directory<Draft> {
    private static var page: String { "/directory" }

    /// The keys of applications outlive the account of the person who was shown them.
    mutating func tellOfSecrets(seenBy account: Account) throws {
        let secrets = try draft.accounts.keys(seenBy: account).map {
            (
                team: $0.application.tenant,
                name: "key \($0.key.number) of \($0.application.user) in \($0.application.environment)"
            )
        }
        func tell(_ audience: Audience, of names: [String], path: String) throws {
            let text =
                "The directory has deactivated \(account.email), who was shown secrets that still work. Replace them: "
                + "\(names.joined(separator: ", "))."
            try announce(
                .personLeft, "leaver/\(account.email)/\(audience)", to: audience, account.email, text, path: path)
        }
        for team in Set(secrets.map(\.team)).sorted() {
            try tell(.admins(of: team), of: secrets.filter { $0.team == team }.map(\.name), path: "/teams/\(team)")
        }
        if !secrets.isEmpty { try tell(.platform, of: secrets.map(\.name), path: "/accounts") }
    }

    mutating func tellOfTeamsWithoutAdministrator(among teams: Set<String>) throws {
        for team in teams.sorted() {
            func hasAdministrator(amongFirst count: Int) throws -> Bool {
                try all(Member.self, matching: ["tenant": team, "role": TenantRole.admin.rawValue], atMost: count)
                    .contains(where: administers)
            }
            guard try !hasAdministrator(amongFirst: 5), try !hasAdministrator(amongFirst: .max) else { continue }
            let text = "After a change in the directory, nobody administers the team \(team). Name a successor."
            try announce(.teamOrphaned, "orphan/\(team)", team, text, path: "/teams/\(team)")
        }
    }

    mutating func tellOfBlockedReturn(of user: DirectoryUser) throws {
        let text =
            "The directory has reactivated \(user.account). The account stays disabled, because an administrator had "
            + "disabled it."
        try announce(.directoryChanged, "return/\(user.id)", user.account, text, path: "/accounts")
    }

    mutating func tellOfAlias(of group: DirectoryGroup) throws {
        let text =
            "The directory’s group '\(group.displayName)' is group:\(group.alias) in teams and settings, so that a "
            + "rename changes nobody’s role."
        try announce(.directoryChanged, "alias/\(group.id)", group.displayName, text)
    }

    mutating func tellOfPlatformRole(of group: DirectoryGroup) throws {
        let text =
            "The directory has created the group '\(group.displayName)'. The portal’s settings make its members "
            + "platform administrators or privacy officers."
        try announce(.directoryChanged, "power/\(group.id)", group.displayName, text)
    }

    mutating func tellOfEnd(of role: GroupRole) throws {
        let text =
            "The directory has deleted group:\(role.group), which had the role \(role.role.rawValue) in \(role.tenant)."
        try announce(
            .directoryChanged, "end/\(role.id)", to: .team(role.tenant), role.group, text, path: "/teams/\(role.tenant)"
        )
    }

    mutating func tellOfDoubt(in state: DirectoryState) throws {
        try announce(.directoryDoubted, "doubt", "SCIM", state.warning(at: now) ?? "")
    }

    mutating func tellOfUnsentGroup(_ name: String) throws {
        let text =
            "SCIM has sent no member of the administrators’ group \(name). Until it does, the people whose tokens name "
            + "that group are platform administrators for an hour after each sign-in. Provision the group."
        try draft.notices.raise(
            Notice(
                .directoryChanged, key: "directory/unsent/\(name)", to: .platform, about: name, text: text,
                path: Self.page))
    }

    mutating func endNotices(ofUnsentGroups names: [String]) throws {
        for name in names { try draft.notices.end("directory/unsent/\(name)") }
    }

    /// Providers repeat a refused request, and the administrators are told once.
    mutating func tellOfUnclearRequest(about name: String, refusedWith cause: String) throws {
        let text =
            "The portal has refused a SCIM request about \(name), which may have been meant to take access away: "
            + "\(cause). Compare the portal with the directory."
        let key = "refused/\(name)"
        guard try first(Notice.self, matching: ["key": "directory/\(key)"])?.text != text else { return }
        try announce(.requestRefused, key, name, text)
    }

    mutating func tellThatSCIMIsOff(by rules: SignInRules) throws {
        let text =
            "No portal has myelin.portal.scim.token.file, so the directory’s deactivations do not arrive. In "
            + "\(rules.groupDays) days the portal forgets the directory, and takes groups from sign-ins again."
        try announce(.directoryDoubted, "off", "SCIM", text)
    }

    private mutating func announce(
        _ type: NoticeType, _ key: String, to audience: Audience = .platform, _ about: String, _ text: String,
        path: String = page
    ) throws {
        try draft.notices.announce(
            Notice(type, key: "directory/\(key)", to: audience, about: about, text: text, path: path))
    }
}
