// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections

extension Account {
    /// Whether a role or a grant that names the address may reach this account. Anybody can type an address, so it has
    /// to be proved. A platform administrator has every right already.
    public var isIdentified: Bool { provedAt != nil || isPlatformAdmin }

    func checkIsIdentified() throws(TenancyRefusal) {
        guard !isIdentified else { return }
        throw .conflict(
            .wrongState,
            "nobody has proved that '\(email)' is the address of this account's holder: the holder verifies it on the "
                + "account page, or with a platform administrator's link from 'myelin portal verification-link'")
    }
}

extension Accounts<Draft> {
    /// The link to mail to somebody who has forgotten the password. Nil if the address has no account, or one that is
    /// shut out or signs in through the identity provider.
    public mutating func makeMailedPasswordLink(code: String, for email: String) throws -> OneTimeLink? {
        guard let account = try find(Account.self, Account.id(of: email)), !account.isDisabled,
            account.passwordHash != nil
        else { return nil }
        return try makeMailedLink(code: code, for: account, .password)
    }

    /// The link to mail to an account that wants to prove its address.
    public mutating func makeProofLink(code: String, for account: Account) throws -> OneTimeLink {
        guard account.provedAt == nil else {
            throw TenancyRefusal.conflict(.alreadyDone, "your address is proved already")
        }
        return try makeMailedLink(code: code, for: account, .proof)
    }

    /// The link that a platform administrator passes on to the owner of an address, where the portal sends no mail.
    public mutating func makeProofLink(code: String, for email: String, by admin: Account) throws -> OneTimeLink {
        let account = try self.account(email, for: admin)
        guard account.provedAt == nil else {
            throw TenancyRefusal.conflict(.alreadyDone, "the address '\(account.email)' is proved already")
        }
        return try replaceLinks(by: OneTimeLink(code: code, for: account.email, .proof, by: admin, at: now))
    }

    /// Uses a proof link up. The account itself has to bring it, or else a click by the owner of the address would
    /// prove an account that a stranger has registered.
    public mutating func proveAddress(code: String, of caller: Account, by rules: SignInRules) throws -> Account {
        guard let link = try link(code, at: now), link.purpose == .proof else { throw TenancyRefusal.deadLink }
        guard caller.has(link.account), var account = try find(Account.self, link.account) else {
            throw TenancyRefusal.conflict(.wrongState, "this link is for '\(link.account)': sign in with that address")
        }
        delete(link)
        try prove(&account, by: rules)
        return account
    }

    /// Stores that the address is the holder's, and gives the account all that has waited for this.
    mutating func prove(_ account: inout Account, by rules: SignInRules) throws {
        account.provedAt = account.provedAt ?? now
        if rules.admins.map(Account.id).contains(where: account.has) {
            (account.isPlatformAdmin, account.isAdminByGroup) = (true, nil)
        }
        // Only this draft knows the invitations of an account that it has just made.
        let held = draft.changes.values.compactMap { $0 as? Invitation }
        for invitation in try held.filter({ account.has($0.account) })
            + all(Invitation.self, where: "account", is: account.email)
        where try find(Invitation.self, invitation.id) != nil {
            try draft.members.accept(invitation, for: account)
        }
        put(account)
        if account.directoryGroups != nil { account = try draft.members.setGroups([], of: account, by: rules) }
    }

    private mutating func makeMailedLink(
        code: String, for account: Account, _ purpose: OneTimeLink.Purpose
    ) throws -> OneTimeLink {
        var link = OneTimeLink(code: code, for: account.email, purpose, at: now)
        link.isMailed = true
        return try replaceLinks(by: link)
    }
}
