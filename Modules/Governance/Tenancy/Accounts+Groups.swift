// SPDX-License-Identifier: Apache-2.0

extension NoticeType {
    public static let groupsUnknown = Self(rawValue: "groups.unknown")
}

extension Account {
    /// Explains `unknownGroupsCause` to the holder and to administrators.
    public var unknownGroupsWarning: String? {
        unknownGroupsCause.map {
            "The groups of \(email) are unknown, because the identity provider’s answer does not list them: \($0). "
                + "Roles from groups end an hour after the provider last listed them. An administrator can limit the "
                + "groups in tokens to those that the portal uses, or provision groups with SCIM."
        }
    }

    fileprivate var unknownGroupsKey: String { "groups-unknown/\(email)" }
}

extension Accounts<Draft> {
    /// All people share one key, so that many of them do not displace the administrators' other notices.
    private static var unknownGroupsNewsKey: String { "groups-unknown" }

    /// Gives and takes the roles that follow from the provider's answer. If the groups are unknown, the last known ones
    /// run out, and the holder and the platform's administrators are told.
    ///
    /// - Returns: The account as it is stored.
    @discardableResult
    mutating func noteGroups(_ groups: ProviderGroups, of account: Account, by rules: SignInRules) throws -> Account {
        var account = account
        let isManaged = account.provedDirectoryGroups != nil
        guard case .unknown(let cause) = groups, !isManaged else {
            try endUnknownGroups(of: &account)
            account = try draft.members.setGroups(groups.names ?? [], of: account, by: rules)
            if !isManaged { try draft.teamTokens.stopOrphans(of: account.email) }
            return account
        }
        let isNews = account.unknownGroupsCause == nil
        account.unknownGroupsCause = cause
        put(account)
        let (email, text) = (account.email, account.unknownGroupsWarning ?? "")
        try draft.notices.raise(
            Notice(
                .groupsUnknown, key: account.unknownGroupsKey, to: .account(email), about: email, text: text,
                path: "/account"))
        let news = Notice(
            .groupsUnknown, key: Self.unknownGroupsNewsKey, to: .platform, about: email, text: text, path: "/accounts")
        if isNews { try draft.notices.announce(news) }
        return account
    }

    /// The caller stores the account.
    mutating func endUnknownGroups(of account: inout Account) throws {
        guard account.unknownGroupsCause != nil else { return }
        account.unknownGroupsCause = nil
        try draft.notices.end(account.unknownGroupsKey)
        let email = account.email
        guard var news = try draft.notices.notices(of: Self.unknownGroupsNewsKey).first, news.about == email else {
            return
        }
        // The administrators' notice stays for as long as it can name somebody.
        for notice in try all(Notice.self, where: "type", is: NoticeType.groupsUnknown.rawValue)
        where notice.about != email {
            guard let warning = try find(Account.self, notice.about)?.unknownGroupsWarning else { continue }
            (news.about, news.text) = (notice.about, warning)
            return put(news)
        }
        delete(news)
    }
}
