// SPDX-License-Identifier: Apache-2.0

public import Transport

/// Where people sign in who have no password here (OpenID Connect).
public struct IdentityProviderSettings: Sendable {
    /// The issuer URL, under which the provider publishes its metadata.
    public var issuer: String
    /// What the provider calls this portal.
    public var clientID: String
    /// nil: the provider asks for none.
    public var clientSecret: String?
    /// The authorities to trust for connections to the provider; nil to use the system's trust store.
    public var tls: TLSContext?
    public var scopes = ["openid", "email", "profile", "offline_access"]
    /// The claim that lists a person's groups.
    public var groupsClaim = "groups"
    /// The claim whose value is a person's `externalId` in SCIM; nil to match by the address.
    public var externalIDClaim: String?
    /// Whether an address counts as proved when the provider does not say whether it is.
    public var trustsEmail = false

    public init(issuer: String, clientID: String, clientSecret: String? = nil, tls: TLSContext? = nil) {
        self.issuer = issuer
        self.clientID = clientID
        self.clientSecret = clientSecret
        self.tls = tls
    }
}
