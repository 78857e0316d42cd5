// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What the portal's settings say about signing in, and about how long it lasts.
public struct SignInRules: Sendable {
    /// The addresses and the groups of the platform's administrators.
    public var admins, adminGroups: [String]
    /// The groups of the privacy officers.
    public var privacyGroups: [String]
    /// For how long the portal relies on a sign-in through the provider, or on a directory that has fallen silent.
    public var groupDays: Int
    /// The identity provider, and `myelin.portal.oidc.subject.claim`.
    public var provider: (issuer: String, subjectClaim: String?)?
    /// Whether people cannot choose their address at the provider.
    public var trustsAddresses = false
    /// This portal's own setting. `Accounts.enforcesSSO` also knows those of the other portals.
    public var allowsPasswords = true
    public var sessionHours = 7 * 24
    /// Nil if tokens can be valid until they are revoked.
    public var tokenDaysMax: Int?
    /// Whether this portal has a token file for SCIM.
    public var servesSCIM = false
    /// The addresses that may act although SCIM has not sent them, or `*` for all.
    public var exemptFromSCIM: [String] = []

    public init(admins: [String] = [], adminGroups: [String] = [], privacyGroups: [String] = [], groupDays: Int = 14) {
        self.privacyGroups = privacyGroups
        (self.admins, self.adminGroups, self.groupDays) = (admins, adminGroups, groupDays)
    }
}

extension SignInRules {
    public var hasProvider: Bool { provider != nil }

    /// The addresses and groups that the settings name as the platform's administrators.
    public var namedAdmins: [String] { admins + adminGroups }

    /// When a token or session stops working; nil for never. A limit also holds for what was issued before it was set.
    public func end(of token: AccessToken) -> Timestamp? {
        let limit: Timestamp? =
            switch token.use {
            case .session: token.createdAt.advanced(byMilliseconds: Int64(sessionHours) * 3_600_000)
            case .api: token.origin == nil ? tokenDaysMax.map { token.createdAt.advanced(byDays: $0) } : nil
            }
        return [token.expiresAt, limit].compactMap(\.self).min()
    }

    /// The expiry of a new personal token, for which its holder has asked with `wish`.
    public func tokenExpiry(for wish: Timestamp?, at now: Timestamp) throws(TenancyRefusal) -> Timestamp? {
        guard let tokenDaysMax else { return wish }
        let limit = now.advanced(byDays: tokenDaysMax)
        // A date means the end of that day, so the last permitted date lies a little beyond the limit.
        guard wish ?? limit < limit.advanced(byDays: 1) else {
            throw .invalid(field: "expires", "has to be within \(tokenDaysMax) days", validValue: "")
        }
        return min(wish ?? limit, limit)
    }
}
