// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Why a session or a token does not work. Its holder is told the cause.
public struct CredentialRefusal: Error, Hashable, CustomStringConvertible {
    public let description: String
    /// Whether a job is about to decide, so that the caller should wait and ask again.
    public let isPending: Bool

    /// The tool recognizes this text.
    public static let disabled = Self("the account is disabled")
    static let passwordChanged = Self("the account's password has changed")

    public init(_ cause: String, isPending: Bool = false) { (description, self.isPending) = (cause, isPending) }
}

extension Account {
    /// Whether a directory tells the portal when the holder leaves.
    var isManagedByDirectory: Bool { directoryGroups != nil }
}

extension Accounts {
    /// Decides whether an account may act now. Every session and token of every protocol passes here.
    ///
    /// - Parameter token: Nil for a person's JWT, of which nothing is stored.
    /// - Throws: `CredentialRefusal`.
    public func checkMayAct(_ account: Account, with token: AccessToken?, by rules: SignInRules, at now: Timestamp)
        throws
    {
        guard !account.isDisabled else { throw CredentialRefusal.disabled }
        if !account.isTeamToken, token?.origin != .emergency, token?.origin != .node {
            try rows.checkWithFeatures(.act(account, rules))
        }
        guard let token else { return }
        if let row = try rows.teamTokens.usable(principal: account.email), try rows.teamTokens.isStopped(row) {
            throw CredentialRefusal("the token has stopped, because \(row.stopCause)")
        }
        guard !token.hasEnded else { throw CredentialRefusal("the token ended when its account was disabled") }
        if let end = rules.end(of: token), end <= now {
            throw CredentialRefusal("the token expired on \(end.minuteText)")
        }
        guard token.origin == nil, !account.isTeamToken, try enforcesSSO(by: rules) else { return }
        guard token.use == .api else { throw CredentialRefusal("the session did not begin with single sign-on") }
        // Without a directory, the portal learns only from a sign-in that the provider still knows the person.
        guard let signedInAt = account.signedInAt,
            account.isManagedByDirectory || now < signedInAt.advanced(byDays: rules.groupDays)
        else {
            throw CredentialRefusal(
                "the token is paused until its holder signs in with SSO, which is due every \(rules.groupDays) days")
        }
    }

    /// Whether a portal has to refuse the account while it cannot confirm that its rows are current.
    ///
    /// Other accounts keep using the last known rows during an outage.
    public func needsCurrentRows(for account: Account, with token: AccessToken?, by rules: SignInRules) throws -> Bool {
        guard !account.isTeamToken else { return false }
        return try token == nil || rules.servesSCIM || account.isManagedByDirectory || enforcesSSO(by: rules)
    }
}
