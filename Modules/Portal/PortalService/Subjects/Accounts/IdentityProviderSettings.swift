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
    /// The claim that identifies a person; nil for the provider's usual one.
    public var subjectClaim: String?
    /// The claim by which alone a person is matched with an `externalId` of SCIM.
    public var externalIDClaim: String?

    public init(issuer: String, clientID: String, clientSecret: String? = nil, tls: TLSContext? = nil) {
        self.issuer = issuer
        self.clientID = clientID
        self.clientSecret = clientSecret
        self.tls = tls
    }
}
