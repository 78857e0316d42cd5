// SPDX-License-Identifier: Apache-2.0

public import PortalService
internal import PortalWeb
internal import Settings
public import Transport

/// The configuration of a portal.
public struct PortalSettings: Sendable {
    public var host: String
    public var port: Int
    /// nil: pages and API are served without TLS.
    public var tls: TLSContext?
    /// For the ports of features, which no HTTP proxy covers. Without `tls`, it has the portal's certificate as a node.
    var featureTLS: TLSContext?
    /// Folder for the index, which can be deleted while the portal does not run.
    public var dataDirectory: String
    /// Where browsers reach the portal, for links in messages; nil: where it listens.
    public var address: String?
    /// A line of plain text at the top of the pages.
    public var banner: String?
    /// Emails of the platform's administrators; empty: the first account that registers is one.
    public var admins: [String] = []
    /// The identity provider's groups whose members are the platform's administrators.
    public var adminGroups: [String] = []
    /// Those whose members are privacy officers.
    public var privacyGroups: [String] = []
    /// See `SignInRules.groupDays`.
    public var groupDays = 14
    /// False enforces single sign-on; needs `identityProvider`.
    public var allowsPasswords = true
    public var sessionHours = 7 * 24
    /// Nil if tokens can be valid until they are revoked.
    public var tokenDaysMax: Int?
    public var trustedProxies = TrustedProxies()
    /// Whether people make accounts themselves; nil: only on the portal's machine, and not beside `identityProvider`.
    public var allowsRegistration: Bool?
    /// Where people can sign in without a password of the portal; needs `address`.
    public var identityProvider: IdentityProviderSettings?
    /// Binary logarithm of scrypt's rounds for new passwords; each step doubles time and memory of a sign-in.
    public var passwordLogRounds = 15
    /// Multiplies the deadlines of requests.
    public var deadlineFactor = 1
    /// Hosts of webhooks that may have an address of a private network.
    public var webhookHosts: [String] = []
    /// nil: the portal sends no mail.
    public var mail: MailSettings?
    public var environments: [EnvironmentSettings]
    /// All settings of the process, for the lake and the features; nil for a portal without tables.
    var process: BrokerSettings?
    /// The data folder of a standalone node, which has the lake unless a setting names another.
    public var standaloneFolder: String?
    /// Nil on every node but that of `make demo`.
    var demo: DemoPeople?

    public init(host: String, port: Int, dataDirectory: String, environments: [EnvironmentSettings]) {
        precondition(!environments.isEmpty, "a portal without a cluster")
        self.host = host
        self.port = port
        self.dataDirectory = dataDirectory
        self.environments = environments
    }
}
