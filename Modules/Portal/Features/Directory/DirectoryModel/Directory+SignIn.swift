// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension Directory {
    static var unsent: String {
        "the directory has not sent this account by SCIM, and myelin.portal.scim.exempt does not name it as a verified address"
    }

    /// Throws a `CredentialRefusal` unless the directory is known to count the person as active, or is not in use.
    func checkMayAct(_ account: Account, by rules: SignInRules) throws {
        guard let user = try user(ofAccount: account.email) else {
            guard
                try !admitsUnsent(
                    account.email, isProved: isKnown(account), isAdmin: account.isPlatformAdmin, by: rules)
            else { return }
            throw CredentialRefusal(Self.unsent)
        }
        // An emergency link can enable such an account, and its former tokens must not return with it.
        guard user.profile.isActive else { throw CredentialRefusal("the directory has deactivated the account") }
        guard try isConfirmed(user) else {
            throw CredentialRefusal(
                "the account is paused until its holder signs in with SSO, because a deactivation may have been lost")
        }
        if try state()?.hasRestarted(rows.home) == true {
            throw CredentialRefusal("the portal is checking whether its data was restored", isPending: true)
        }
    }

    /// No deactivation reaches an account without a user. The portal's settings count too, because rows from a backup
    /// may know nothing of SCIM.
    func admitsUnsent(_ email: String, isProved: Bool, isAdmin: Bool, by rules: SignInRules) throws -> Bool {
        try rules.exemptFromSCIM.contains { $0 == "*" || isProved && Account.id(of: $0).utf8.elementsEqual(email.utf8) }
            || !rules.servesSCIM && state() == nil || isAdmin && awaitsAdministrator()
    }

    /// Whether the account is more than an address that somebody has typed. A team's member keeps the access.
    func isKnown(_ account: Account) throws -> Bool {
        try account.isIdentified || !rows.memberships(of: account).isEmpty
    }
}

extension Directory<Draft> {
    /// A shorter id could equal somebody else's `externalId` by chance, as a serial number can an employee number.
    private static var distinctiveIDLengthMin: Int { 16 }

    /// Leads a person whom the provider has authenticated to the account of their user.
    ///
    /// - Parameter known: The account that the person has signed in to before.
    mutating func recognize(_ person: inout ProviderPerson, knownAs known: String?, by rules: SignInRules) throws {
        let linked = try known.flatMap(user(ofAccount:))
        var matched = try user(withIDOf: person)
        if let linked, let matched, matched.id != linked.id {
            throw Self.refusal("your account belongs to another user of the directory")
        }
        if matched == nil, person.externalID == nil, let address = person.provedAddress {
            matched = try first(DirectoryUser.self, matching: ["address": address])
        }
        // A link is better evidence than an address, which may have passed to somebody else.
        guard var user = linked ?? matched else { return try checkAdmitsUnsent(person, knownAs: known, by: rules) }
        if let known, linked == nil { try move(&user, to: known, by: rules) }
        try confirm(&user)
        try confirmMemberships(of: user, named: person.groups.names ?? [])
        // Unknown groups must not pass those of an earlier holder of the account on.
        let groups: ProviderGroups = known == nil ? .listed(person.groups.names ?? []) : person.groups
        try tellOfTeamsWithoutAdministrator(among: updateAccount(of: &user, signingInWith: groups, by: rules))
        guard matched?.id == user.id else { return }
        // The account may have an address that its holder has merely claimed, and that the directory does not give.
        let account = try find(Account.self, user.account)
        if let account, account.provedAt != nil || [user.address, user.nameKey].contains(where: account.has) {
            (person.email, person.isVerified) = (user.account, true)
        } else if known == nil {
            throw Self.refusal("your account has the address '\(user.account)', which nobody has verified")
        }
    }

    private func checkAdmitsUnsent(_ person: ProviderPerson, knownAs known: String?, by rules: SignInRules) throws {
        try checkMayStayUnmanaged(person)
        // A new person without an address is refused for that.
        guard let email = known ?? person.email.map(Account.id) else { return }
        let hasProof = person.provedAddress?.utf8.elementsEqual(email.utf8) == true
        let account = known != nil || hasProof ? try find(Account.self, email) : nil
        let isAdmin =
            account?.isPlatformAdmin == true || hasProof && rules.admins.map(Account.id).contains(email)
            || !rules.adminGroups(among: person.groups.names ?? []).isEmpty
        let isProved = try hasProof || account.map(isKnown) == true
        guard try admitsUnsent(email, isProved: isProved, isAdmin: isAdmin, by: rules) else {
            throw Self.refusal(Self.unsent)
        }
    }

    /// A token also tells that a membership of an earlier epoch still holds. It names a group by name or by id.
    private mutating func confirmMemberships(of user: DirectoryUser, named groups: [String]) throws {
        let names = Set(groups.map { Array(Account.id(of: $0).utf8) })
        for var member in try all(DirectoryMember.self, where: "user", is: user.id) where member.epoch != user.epoch {
            guard let group = try find(DirectoryGroup.self, member.group) else { continue }
            let keys = [group.nameKey, group.externalID.map(Account.id)].compactMap(\.self)
            guard keys.contains(where: { names.contains(Array($0.utf8)) }) else { continue }
            member.epoch = user.epoch
            put(member)
        }
    }

    private func user(withIDOf person: ProviderPerson) throws -> DirectoryUser? {
        guard person.externalID != nil || person.identity.id.utf8.count >= Self.distinctiveIDLengthMin else {
            return nil
        }
        let users = try all(
            DirectoryUser.self, matching: ["externalID": person.externalID ?? person.identity.id], atMost: 2)
        guard users.count < 2 else { throw Self.refusal("several users of the directory have your externalId") }
        return users.first
    }

    /// The address of the enabled, unmanaged account to which the person with the user's `externalId` has signed in.
    func linkedAccount(of user: DirectoryUser, by rules: SignInRules) throws -> String? {
        guard let provider = rules.provider, let id = user.externalID, id.utf8.count >= Self.distinctiveIDLengthMin
        else { return nil }
        // Without the setting, only Entra ID's ID tokens identify people by another claim than `sub`.
        let claim = ProviderIdentity.Claim(name: provider.subjectClaim ?? ProviderIdentity.Claim.entraName, value: id)
        let person = ProviderIdentity(issuer: provider.issuer, subject: id, claim: claim)
        guard let account = try draft.accounts.account(of: person), !account.isDisabled,
            try self.user(ofAccount: account.email) == nil
        else { return nil }
        return account.email
    }

    /// Refuses a person who has a user's address, but whom the user's deactivation would not reach.
    private func checkMayStayUnmanaged(_ person: ProviderPerson) throws {
        guard let address = person.email.map(Account.id) else { return }
        guard try first(DirectoryUser.self, matching: ["address": address]) != nil || user(ofAccount: address) != nil
        else { return }
        throw Self.refusal(
            person.externalID == nil
                ? "the directory manages '\(address)', but its externalId is not your id at the provider, and the provider "
                    + "does not confirm that it is your present address"
                : "the directory manages '\(address)', but its externalId differs from your myelin.portal.scim.claim")
    }

    /// The person had an account under another address before the directory reported them.
    private mutating func move(_ user: inout DirectoryUser, to email: String, by rules: SignInRules) throws {
        if var spare = try find(Account.self, user.account) {
            guard !spare.isLinked else { throw Self.refusal("your user in the directory has another account") }
            try draft.accounts.shutOut(&spare, by: nil)
            try release(spare.email, by: rules)
        }
        // This is the same person, so a deletion of an earlier user does not call for a new account.
        if let leaver = try find(DirectoryLeaver.self, email) { delete(leaver) }
        (user.account, user.hasShutOut) = (email, false)
    }

    private static func refusal(_ cause: String) -> TenancyRefusal {
        .forbidden(needs: "a platform administrator's help: \(cause)")
    }
}
