// SPDX-License-Identifier: Apache-2.0

// Which account belongs to a person of the identity provider.

extension Account {
    /// Takes the place of an `identity` that an administrator has removed. No person has it, and unlike nil it makes
    /// every release demand a proved address of the next one.
    fileprivate static let unlinked = "unlinked"

    /// Whether a person of an identity provider can sign in to it.
    public var isLinked: Bool { identity != nil && identity != Self.unlinked }
}

extension Accounts {
    /// The account that is linked to a person, by the identifying claim or else by `sub`.
    public func account(of person: ProviderIdentity) throws -> Account? {
        if let key = person.claimKey, let account = try first(Account.self, matching: ["lastingIdentity": key]) {
            return account
        }
        return try first(Account.self, matching: ["identity": person.subjectKey])
            .flatMap { person.contradicts($0) ? nil : $0 }
    }

    /// The accounts that have this address, or whose holders had it at the provider when they last signed in.
    package func accounts(knownAs address: String) throws -> [Account] {
        try [find(Account.self, address)].compactMap(\.self)
            + ["providerAddress", "providerLogin"].flatMap { try all(Account.self, where: $0, is: address) }
    }
}

extension Accounts<Draft> {
    /// The account of a person whom the identity provider has authenticated. It is created at the first sign-in.
    public mutating func signIn(_ person: ProviderPerson, by rules: SignInRules) throws -> Account {
        var person = person
        if person.isVerified == nil, rules.trustsAddresses { person.isVerified = true }
        let known = try account(of: person.identity)?.email
        if let other = try first(Account.self, matching: ["identity": person.identity.subjectKey]),
            known.map(other.has) != true
        {
            throw Self.refusal(
                "your claim sub is linked to another account, '\(other.email)', which has to be unlinked")
        }
        for feature in try draft.features { try feature.recognize(&person, knownAs: known, by: rules, in: &draft) }
        var account = try known.flatMap { try find(Account.self, $0) } ?? accountToLink(to: person, by: rules)
        account.identity = person.identity.subjectKey
        account.lastingIdentity = person.identity.claimKey ?? account.lastingIdentity
        let others = [person.email, person.loginName].map { try? Account.validID(of: $0 ?? "") }
            .map { $0.map(account.has) == true ? nil : $0 }
        (account.providerAddress, account.providerLogin) = (others[0], others[1])
        account.passwordHash = nil
        account.signedInAt = now
        if person.provedAddress.map(account.has) == true { try prove(&account, by: rules) }
        account = try noteGroups(person.groups, of: account, by: rules)
        try beginProviderSession(of: account, as: person)
        return account
    }

    /// Separates an account from its person at the provider, and ends all that this person has got with it. The next
    /// person who signs in with proof of its address gets the account.
    public mutating func unlink(_ email: String, under rules: SignInRules, by admin: Account) throws {
        var account = try self.account(email, for: admin)
        guard account.isLinked else { return }
        (account.identity, account.lastingIdentity, account.unsentGroups) = (Account.unlinked, nil, nil)
        (account.providerAddress, account.providerLogin) = (nil, nil)
        try endCredentials(of: account.email)
        try endProviderSession(of: account.email)
        try endUnknownGroups(of: &account)
        try draft.members.setGroups([], of: account, by: rules)
    }

    /// The account with the person's address, or a new one.
    private mutating func accountToLink(to person: ProviderPerson, by rules: SignInRules) throws -> Account {
        guard let email = person.email else {
            throw TenancyRefusal.forbidden(
                needs: "an email address, but the provider names none, and no user of SCIM has your id: "
                    + "the scope 'email' has to be allowed, and your user at the provider needs an address")
        }
        let existing = try find(Account.self, Account.validID(of: email))
        guard person.isVerified != false || rules.trustsAddresses && existing == nil else {
            throw TenancyRefusal.forbidden(
                needs: "a verified address, but the provider says that yours is not (email_verified is false), and no "
                    + "user of SCIM has your id: have it verified there")
        }
        guard var account = existing else {
            if person.identity.isPublic { try checkIsExpected(person, by: rules) }
            let name = String(
                (person.name ?? "").unicodeScalars.filter { $0.value >= 32 && $0.value != 127 }.prefix(100))
            return try create(
                name: name.allSatisfy(\.isWhitespace) ? String(email.prefix(100)) : name, email: email,
                passwordHash: nil)
        }
        // An earlier version made accounts of the provider without noting whose they are, and without a proof.
        let isUnclaimed = account.identity == nil && account.passwordHash == nil
        guard person.isVerified == true || isUnclaimed && account.provedAt == nil else {
            throw Self.refusal(
                "another account has the address '\(account.email)', and the provider does not confirm that it is yours"
            )
        }
        // The address may have passed to somebody else, which only an administrator can know.
        guard account.provedAt == nil || account.identity?.hasPrefix("\(person.identity.issuer) ") != true else {
            throw Self.refusal(
                "another account has the address '\(account.email)', and is linked to another id at the provider. If "
                    + "it is yours, it has to be unlinked, and otherwise deleted")
        }
        guard !isUnclaimed else { return account }
        // The account may have belonged to a stranger who merely knew the address.
        try endCredentials(of: account.email)
        account.lastingIdentity = nil
        return try draft.members.setGroups([], of: account, by: rules)
    }

    /// A public provider's token does not tell that its holder belongs to the company.
    private func checkIsExpected(_ person: ProviderPerson, by rules: SignInRules) throws {
        let admins = rules.admins.map(Account.id)
        if let domain = person.hostedDomain.map(Account.id), admins.contains(where: { $0.hasSuffix("@\(domain)") }) {
            return
        }
        if let address = person.provedAddress,
            try admins.contains(where: { $0.utf8.elementsEqual(address.utf8) })
                || first(Invitation.self, matching: ["account": address]) != nil
        {
            return
        }
        throw TenancyRefusal.forbidden(
            needs: "a team's invitation, because anybody can sign in at this provider, and you are not in the Google "
                + "Workspace of an address in myelin.portal.admins")
    }

    private static func refusal(_ cause: String) -> TenancyRefusal {
        .forbidden(needs: "a platform administrator's help: \(cause)")
    }
}
