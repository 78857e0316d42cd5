// SPDX-License-Identifier: Apache-2.0

extension AccessToken {
    /// No secret has a hash with this prefix.
    static let endedPrefix = "ended:"

    /// Whether its account has been disabled since it was issued. It never works again.
    var hasEnded: Bool { secretHash.hasPrefix(Self.endedPrefix) }

    /// The hash by which its holder is recognized, even after it `hasEnded`.
    public var issuedHash: String { hasEnded ? String(secretHash.dropFirst(Self.endedPrefix.count)) : secretHash }
}

extension Accounts<Draft> {
    /// Disables an account, and permanently ends its own grants, its sessions, its tokens, its links and the team
    /// tokens whose secrets its holder was shown.
    ///
    /// The rows of the tokens stay, so that a holder is told the cause and the audit log names the account.
    /// - Parameter admin: Nil if the directory asks.
    package mutating func shutOut(_ account: inout Account, by admin: Account?) throws {
        try draft.requests.endAccess(of: account, because: "the account was shut out", by: admin)
        for var token in try all(AccessToken.self, where: "account", is: account.email) where !token.hasEnded {
            token.secretHash = AccessToken.endedPrefix + token.secretHash
            put(token)
        }
        for member in ["account", "madeBy"] {
            for link in try all(OneTimeLink.self, where: member, is: account.email) { delete(link) }
        }
        account.isDisabled = true
        put(account)
        try endProviderSession(of: account.email)
        try draft.teamTokens.stopOrphans(of: account.email)
        try draft.tellFeatures(.accountDisabled(account))
    }

    /// Enables an account if it is disabled. Its holder has to sign in again.
    ///
    /// It deletes all tokens, because an earlier release may have disabled the account without ending them.
    package mutating func letIn(_ account: inout Account) throws {
        guard account.isDisabled else { return }
        try draft.teamTokens.stopOrphans(of: account.email)
        for token in try all(AccessToken.self, where: "account", is: account.email) { delete(token) }
        account.isDisabled = false
        put(account)
    }
}
