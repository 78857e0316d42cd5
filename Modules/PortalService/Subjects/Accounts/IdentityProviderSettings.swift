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

    public init(issuer: String, clientID: String, clientSecret: String? = nil, tls: TLSContext? = nil) {
        self.issuer = issuer
        self.clientID = clientID
        self.clientSecret = clientSecret
        self.tls = tls
    }
}
