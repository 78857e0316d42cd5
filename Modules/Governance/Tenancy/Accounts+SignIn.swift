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

    mutating func endCredentials(of email: String, keeping kept: String? = nil) throws {
        for token in try all(AccessToken.self, where: "account", is: email) where token.id != kept { delete(token) }
        for link in try all(OneTimeLink.self, where: "madeBy", is: email) { delete(link) }
        try deleteLinks(of: email, for: .password)
    }
}
