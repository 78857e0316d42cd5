// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The refresh token with which the portal keeps asking the provider whether it knows a person, and in which groups.
public struct ProviderSession: Row {
    public static let kind = "provider-session"
    /// Leaves half an hour for an outage of the provider, and stays below the 30 minutes after which Keycloak ends an
    /// idle session.
    fileprivate static let renewalMinutes: Int64 = 25
    fileprivate static let retryMinutes: Int64 = 5

    /// The account's address.
    public var id: String
    /// See `Account.identity`.
    public var identity: String
    public var refreshToken: String
    public var renewsAt: Timestamp

    /// Groups count for an hour after the provider has named them.
    package static func endOfGroups(namedAt time: Timestamp) -> Timestamp { time.advanced(byMilliseconds: 3_600_000) }
}

/// What the provider has said about a `ProviderSession`.
public enum ProviderAnswer: Sendable {
    /// The provider has accepted the refresh token, and may have replaced it.
    ///
    /// - Parameter groups: Nil if they could not be read now.
    case renewed(refreshToken: String, groups: ProviderGroups?)
    /// The person was deactivated, or has to sign in again.
    case ended
}

extension Account {
    /// Whether the provider's word keeps the account's groups, and not the directory's.
    fileprivate var hasGroupsOfProvider: Bool { groups != nil && provedDirectoryGroups == nil }
}

extension Accounts {
    /// Whether the account's groups end within the hour, because the portal cannot ask the provider again.
    func isAboutToLoseGroups(_ account: Account) throws -> Bool {
        try account.hasGroupsOfProvider && find(ProviderSession.self, account.email) == nil
    }
}

extension Accounts<Draft> {
    mutating func beginProviderSession(of account: Account, as person: ProviderPerson) throws {
        guard let token = person.refreshToken, account.provedDirectoryGroups == nil else {
            return try endProviderSession(of: account.email)
        }
        put(
            ProviderSession(
                id: account.email, identity: person.identity.subjectKey, refreshToken: token,
                renewsAt: later(byMinutes: ProviderSession.renewalMinutes)))
    }

    mutating func endProviderSession(of email: String) throws {
        if let session = try find(ProviderSession.self, email) { delete(session) }
    }

    /// Reserves a session that is due for one attempt. Providers revoke a refresh token that two portals use at once.
    ///
    /// - Returns: Nil if another portal was quicker, or the session has lost its purpose.
    public mutating func claimProviderSession(of email: String) throws -> ProviderSession? {
        guard var session = try find(ProviderSession.self, email), session.renewsAt <= now else { return nil }
        guard let account = try account(of: session), try account.groups != nil || !browsers(of: account).isEmpty else {
            delete(session)
            return nil
        }
        session.renewsAt = later(byMinutes: ProviderSession.retryMinutes)
        put(session)
        return session
    }

    /// Gives or takes the roles that follow from the answer. Does nothing if the person has signed in since the claim.
    public mutating func settle(_ claimed: ProviderSession, by answer: ProviderAnswer, _ rules: SignInRules) throws {
        guard var session = try find(ProviderSession.self, claimed.id), session.renewsAt == claimed.renewsAt,
            let account = try account(of: session)
        else { return }
        guard case .renewed(let refreshToken, let groups) = answer else {
            delete(session)
            for browser in try browsers(of: account) { delete(browser) }
            return try expireGroups(of: account, by: rules)
        }
        session.refreshToken = refreshToken
        if groups != nil { session.renewsAt = later(byMinutes: ProviderSession.renewalMinutes) }
        put(session)
        if let groups { try noteGroups(groups, of: account, by: rules) }
    }

    /// Takes away the roles of groups that the provider does not confirm. A browser that loses one has to sign in
    /// again, which brings the roles back if the person still has them.
    public mutating func expireGroups(of account: Account, by rules: SignInRules) throws {
        let losesRoles =
            try account.hasGroupsOfProvider
            && (account.isAdminByGroup == true || account.isPrivacyOfficerByGroup == true
                || all(Member.self, where: "account", is: account.email).contains { $0.byGroup != nil })
        try draft.members.setGroups([], of: account, by: rules)
        guard losesRoles else { return }
        for browser in try browsers(of: account) { delete(browser) }
    }

    /// The sessions that have begun with a sign-in through the provider.
    private func browsers(of account: Account) throws -> [AccessToken] {
        try all(AccessToken.self, where: "account", is: account.email)
            .filter { $0.use == .session && $0.origin == .provider }
    }

    private func account(of session: ProviderSession) throws -> Account? {
        try find(Account.self, session.id).flatMap {
            $0.identity == session.identity && !$0.isDisabled && $0.provedDirectoryGroups == nil ? $0 : nil
        }
    }

    private func later(byMinutes minutes: Int64) -> Timestamp { now.advanced(byMilliseconds: minutes * 60_000) }
}
