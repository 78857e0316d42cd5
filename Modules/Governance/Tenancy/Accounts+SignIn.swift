// SPDX-License-Identifier: Apache-2.0

extension Accounts {
    /// An account's API tokens, without its browser sessions.
    public func apiTokens(of account: Account) throws -> [AccessToken] {
        try all(AccessToken.self, where: "account", is: account.email).filter { $0.use == .api }
    }
}

extension Accounts<Draft> {
    /// Changes an account's password, and ends what the old one may have given to somebody else: its sessions, its
    /// tokens and the links that it has made.
    ///
    /// - Parameter kept: The id of the session or token that asks for the change.
    /// - Returns: The account as it is stored.
    @discardableResult
    public mutating func changePassword(of account: Account, hash: String, keeping kept: String?) throws -> Account {
        guard var stored = try find(Account.self, account.email) else {
            throw TenancyRefusal.notFound("account", name: account.email)
        }
        guard stored.passwordHash == account.passwordHash else { throw CredentialRefusal.passwordChanged }
        stored.passwordHash = hash
        put(stored)
        try endCredentials(of: stored.email, keeping: kept)
        return stored
    }

    private mutating func endCredentials(of email: String, keeping kept: String? = nil) throws {
        for token in try all(AccessToken.self, where: "account", is: email) where token.id != kept { delete(token) }
        for link in try all(OneTimeLink.self, where: "madeBy", is: email) { delete(link) }
        try deleteLinks(of: email, for: .password)
    }
}

/// A person whom an identity provider has authenticated.
public struct ProviderPerson: Sendable {
    /// Only these two identify the person (OpenID Connect Core, 5.7).
    public var issuer, subject: String
    public var email, name: String
    /// Whether the provider says that the address is the person's.
    public var isProved: Bool
    public var groups: [String]
    /// The value of `myelin.portal.scim.claim`; nil unless that is set.
    public var externalID: String?
    /// False if the provider could not be asked for all its claims, so that `groups` may lack some.
    public var hasAllGroups = true
    /// Nil if the provider has issued none.
    public var refreshToken: String?

    public init(issuer: String, subject: String, email: String, name: String, isProved: Bool, groups: [String] = []) {
        (self.issuer, self.subject, self.email, self.name) = (issuer, subject, email, name)
        (self.isProved, self.groups) = (isProved, groups)
    }

    var identity: String { "\(issuer) \(subject)" }
}

extension Accounts<Draft> {
    /// The account of a person whom the identity provider has authenticated. It is created at the first sign-in.
    public mutating func signIn(_ person: ProviderPerson, by rules: SignInRules) throws -> Account {
        var person = person
        let known = try first(Account.self, matching: ["identity": person.identity])?.email
        for feature in try draft.features { try feature.recognize(&person, knownAs: known, by: rules, in: &draft) }
        var account = try known.flatMap { try find(Account.self, $0) } ?? bind(person, by: rules)
        account.passwordHash = nil
        account.signedInAt = now
        if person.isProved, account.has(Account.id(of: person.email)) { try prove(&account, by: rules) }
        account = try draft.members.setGroups(person.groups, of: account, by: rules)
        try beginProviderSession(of: account, as: person)
        if person.hasAllGroups, account.directoryGroups == nil { try draft.teamTokens.stopOrphans(of: account.email) }
        return account
    }

    /// The account with the person's address, or a new one, which from now on belongs to this person alone.
    private mutating func bind(_ person: ProviderPerson, by rules: SignInRules) throws -> Account {
        let name = String(person.name.unicodeScalars.filter { $0.value >= 32 && $0.value != 127 }.prefix(100))
        var account =
            try find(Account.self, Account.validID(of: person.email))
            ?? create(
                name: name.allSatisfy(\.isWhitespace) ? String(person.email.prefix(100)) : name, email: person.email,
                passwordHash: nil)
        // An earlier version made accounts of the provider without noting whose they are.
        if account.identity != nil || account.passwordHash != nil {
            let isTaken = account.provedAt != nil && account.identity?.hasPrefix("\(person.issuer) ") == true
            guard person.isProved, !isTaken else {
                throw TenancyRefusal.forbidden(
                    needs: "a platform administrator's help: another account has the address '\(account.email)'")
            }
            // The account may have belonged to a stranger who merely knew the address.
            try endCredentials(of: account.email)
        }
        account.identity = person.identity
        return account
    }
}
