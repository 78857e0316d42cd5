// SPDX-License-Identifier: Apache-2.0

public import Transport

/// The configuration of a portal.
public struct PortalSettings: Sendable {
    public var host: String
    public var port: Int
    /// nil: pages and API are served without TLS.
    public var tls: TLSContext?
    /// Folder for the index, which can be deleted while the portal does not run.
    public var dataDirectory: String
    /// Where browsers reach the portal, for links in messages; nil: where it listens.
    public var address: String?
    /// Emails of the platform's administrators; empty: the first account that registers is one.
    public var admins: [String] = []
    /// Whether people make accounts themselves.
    public var allowsRegistration = true
    /// Where people can sign in without a password of the portal; needs `address`.
    public var identityProvider: IdentityProviderSettings?
    /// Binary logarithm of scrypt's rounds for new passwords; each step doubles time and memory of a sign-in.
    public var passwordLogRounds = 15
    /// Hosts of webhooks that may have an address of a private network.
    public var webhookHosts: [String] = []
    public var environments: [EnvironmentSettings]

    public init(host: String, port: Int, dataDirectory: String, environments: [EnvironmentSettings]) {
        precondition(!environments.isEmpty, "a portal without a cluster")
        self.host = host
        self.port = port
        self.dataDirectory = dataDirectory
        self.environments = environments
    }
}

/// A cluster that tenants use. The first one of a portal also has the portal's own rows.
public struct EnvironmentSettings: Sendable {
    /// The name that users see, for example `production`.
    public var name: String
    /// RPC addresses of some brokers, `host:port,host:port`.
    public var bootstrap: String
    /// What the portal authenticates with.
    public var credentials: RPCCredentials
    /// PEM of the authority that clients have to trust; nil where they need none.
    public var clientTrust: String?

    public init(name: String, bootstrap: String, credentials: RPCCredentials = RPCCredentials()) {
        self.name = name
        self.bootstrap = bootstrap
        self.credentials = credentials
    }
}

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
