// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections
public import Primitives

extension NoticeType {
    public static let emergencyAccess = Self(rawValue: "emergency.access")
}

extension AccessToken {
    public static let emergencyMinutes = 60
}

extension Accounts {
    /// The link of `myelin portal recover` with this code, and its account.
    public func emergencyLink(_ code: String, at now: Timestamp) throws -> (link: OneTimeLink, account: Account) {
        let (link, account) = try passwordLink(code, at: now)
        // Every other password link was made by an account or mailed.
        guard link.madeBy == nil, link.isMailed != true else { throw TenancyRefusal.passwordsAreOff }
        guard !account.isDisabled || link.appoints == true else {
            throw TenancyRefusal.forbidden(needs: "a link made with --appoint, because the account is disabled")
        }
        return (link, account)
    }

    /// Whether a password link opens an emergency session, because a new password would not let its account act.
    public func opensEmergencySession(_ code: String, by rules: SignInRules, at now: Timestamp) throws -> Bool {
        if try enforcesSSO(by: rules) { return true }
        do {
            try rows.checkWithFeatures(.act(emergencyLink(code, at: now).account, rules))
            return false
        } catch is TenancyRefusal {
            return false
        } catch is CredentialRefusal {
            return true
        }
    }
}

extension Accounts<Draft> {
    /// Keeps a notice readable.
    private static var namedRowCountMax: Int { 10 }

    /// Uses the operator's link up for one short session, and tells the platform's administrators.
    public mutating func beginEmergencySession(code: String, id: String, secretHash: String) throws -> AccessToken {
        var (link, account) = try emergencyLink(code, at: now)
        delete(link)
        var text = "Somebody has used a link of myelin portal recover to sign in as \(account.email) without SSO."
        if link.appoints == true {
            try appoint(&account)
            text += " The account stays an enabled platform administrator after the session."
        }
        let session = try addToken(
            id: id, secretHash: secretHash, for: account, label: "emergency", use: .session,
            expiresAt: now.advanced(byMilliseconds: Int64(AccessToken.emergencyMinutes) * 60_000), origin: .emergency)
        try announce(text, of: session, key: "emergency/\(id)")
        return session
    }

    /// Adds a notice that names the draft's changes, so that an emergency session cannot leave a role, key or token
    /// behind unnoticed, whichever route stores it.
    ///
    /// - Parameter reported: The rows that the same request has changed before.
    public mutating func reportChanges(inEmergency session: AccessToken, except reported: [RowKey]) throws {
        let known = Set(reported + [RowKey(kind: AccessToken.kind, id: session.id)])
        let changes = draft.changes.filter { !known.contains($0.key) && $0.key.kind != Notice.kind }
            .map { "\($1 == nil ? "deleted" : "wrote") \($0.kind) \($0.id)" }
        guard !changes.isEmpty else { return }
        let rest = changes.count - Self.namedRowCountMax
        let list = changes.prefix(Self.namedRowCountMax).joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
        try announce(
            "The emergency session of \(session.account) \(list).", of: session,
            key: "emergency/\(session.id)/\(now.rawValue)/\(fingerprint(of: list.utf8).prefix(8))")
    }

    private mutating func announce(_ text: String, of session: AccessToken, key: String) throws {
        try draft.notices.announce(
            Notice(.emergencyAccess, key: key, to: .platform, about: session.account, text: text, path: "/accounts"))
    }
}
