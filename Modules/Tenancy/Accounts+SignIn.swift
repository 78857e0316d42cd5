// SPDX-License-Identifier: Apache-2.0

extension Rows {
    /// An account's API tokens, without its browser sessions.
    public func apiTokens(of account: Account) throws -> [AccessToken] {
        try all(AccessToken.self, where: "account", is: account.email).filter { $0.use == .api }
    }
}

extension Draft {
    /// Changes an account's password and ends all its browser sessions except `session`.
    public mutating func changePassword(
        of account: Account, hash: String, keeping session: String?
    ) throws {
        guard var account = try find(Account.self, account.email) else {
            throw TenancyRefusal.notFound("account", name: account.email)
        }
        account.passwordHash = hash
        put(account)
        for token in try all(AccessToken.self, where: "account", is: account.email)
        where token.use == .session && token.id != session {
            delete(token)
        }
    }

    /// The account for an email address that an identity provider has verified. It is created at the first sign-in.
    ///
    /// An account registered earlier with a password may belong to a stranger who merely knew the address, so its
    /// password and tokens are revoked.
    public mutating func signIn(provedEmail email: String, name: String, admins: [String]) throws -> Account {
        guard var account = try find(Account.self, try Self.normalized(email: email)) else {
            let name = String(name.filter { !$0.isNewline }.prefix(100))
            return try register(name: name.isEmpty ? email : name, email: email, passwordHash: nil, admins: admins)
        }
        if account.passwordHash != nil {
            for token in try all(AccessToken.self, where: "account", is: account.email) { delete(token) }
        }
        let isAdmin = account.isPlatformAdmin || admins.contains { $0.lowercased() == account.email }
        if account.passwordHash != nil || account.isPlatformAdmin != isAdmin {
            (account.passwordHash, account.isPlatformAdmin) = (nil, isAdmin)
            put(account)
        }
        return account
    }
}
