// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Text

/// Settings of TLS, logins and access control.
let securitySettings: [BrokerSetting] =
    tlsSettings + loginSettings + tokenIssuerSettings + kerberosSettings + accessSettings

private let tlsSettings: [BrokerSetting] = [
    .tlsCertificatePath, .tlsCertificateFormat, .tlsKeyPath, .tlsKeyPassword, .tlsTrustPath, .tlsTrustFormat,
    .tlsRevocationPath, .tlsClientCertificates, .tlsVersions, .tlsCipherSuites, .principalMapping, .principalSpelling,
    .rpcEncryption, .adminEncrypted,
]

extension BrokerSetting {
    public static let tlsCertificatePath = BrokerKey<String?>(
        "ssl.keystore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with this node's certificate, any intermediate certificates, and the private key. Reloaded "
            + "when it changes.")
    public static let tlsCertificateFormat = BrokerKey<String>(
        "ssl.keystore.type", .string, default: "PEM", .oneOf(["PEM"]),
        meaning: "Format of ssl.keystore.location.")
    public static let tlsKeyPath = BrokerKey<String?>(
        "myelin.ssl.key.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the private key, if ssl.keystore.location does not contain it.")
    public static let tlsKeyPassword = BrokerKey<String?>(
        "ssl.key.password", .password, default: nil,
        meaning: "Password of the private key, if it is encrypted.")
    public static let tlsTrustPath = BrokerKey<String?>(
        "ssl.truststore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the authorities that are trusted for certificates of clients and other nodes. Reloaded "
            + "when it changes.")
    public static let tlsTrustFormat = BrokerKey<String>(
        "ssl.truststore.type", .string, default: "PEM", .oneOf(["PEM"]),
        meaning: "Format of ssl.truststore.location.")
    public static let tlsRevocationPath = BrokerKey<String?>(
        "myelin.ssl.crl.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with revocation lists of the trusted authorities. Reloaded when it changes; connections "
            + "with revoked certificates are then closed.")
    public static let tlsClientCertificates = BrokerKey<String>(
        "ssl.client.auth", .string, default: "none", .oneOf(["none", "requested", "required"]),
        meaning: "Whether clients of TLS listeners must present a certificate.")
    public static let tlsVersions = BrokerKey<[String]>(
        "ssl.enabled.protocols", .list, default: "TLSv1.2,TLSv1.3", .someOf(["TLSv1.2", "TLSv1.3"]),
        meaning: "Enabled TLS versions.")
    public static let tlsCipherSuites = BrokerKey<[String]>(
        "ssl.cipher.suites", .list, default: "",
        meaning: "Enabled cipher suites, by their OpenSSL or Java names. Empty: all secure ones.")
    public static let principalMapping = BrokerKey<PrincipalMapping>(
        "ssl.principal.mapping.rules", .string, default: "DEFAULT", .principalMapping,
        meaning: "Rules that map the name in a client's certificate to a user name: RULE:pattern/replacement/[LU], "
            + "separated by commas. The first matching rule applies; DEFAULT keeps the whole name.")
    public static let principalSpelling = BrokerKey<CertificateName.Spelling>(
        "myelin.ssl.principal.spelling", .string, default: "openssl", .oneOf(["openssl", "kafka"]),
        meaning: "Spelling of a certificate's name for mapping rules, quotas and the audit log. It matters for names "
            + "with an email address, a serial number or a street. Choose kafka for rules copied from Kafka.")
    public static let rpcEncryption = BrokerKey<RPCEncryption>(
        "myelin.rpc.tls", .string, default: "off", RPCEncryption.allowedValues,
        meaning: "TLS for RPC between nodes and from the myelin tool. accepted: served alongside plaintext; preferred: "
            + "also used for connections to other nodes; required: plaintext is refused, and other nodes must "
            + "present a certificate of this cluster. A cluster's node with ssl.keystore.location defaults to required."
    )
    public static let adminEncrypted = BrokerKey<Bool>(
        "myelin.admin.tls", .boolean, default: "false",
        meaning: "Serve metrics, health and readiness with TLS. If the cluster has an authorizer, a node then serves "
            + "metrics only to clients that may describe the cluster, authenticated by a certificate or a "
            + "password; brokers also take tokens. A cluster's node that requires TLS for RPC defaults to true.")
}

private let loginSettings: [BrokerSetting] = [
    .saslMechanisms, .servesSecretsInPlaintext, .reauthenticationMilliseconds, .tokenKeysURL,
    .tokenKeysRefreshMilliseconds, .tokenIssuer, .tokenAudiences, .tokenUserClaim, .tokenClockSkewSeconds,
]

extension BrokerSetting {
    public static let saslMechanisms = BrokerKey<[String]>(
        "sasl.enabled.mechanisms", .list, default: SaslMechanism.builtIn.map(\.rawValue).joined(separator: ","),
        .someOf(SaslMechanism.allCases.map(\.rawValue)),
        meaning: "Mechanisms by which clients of SASL listeners may authenticate. PLAIN and OAUTHBEARER are served "
            + "with TLS only; OAUTHBEARER needs sasl.oauthbearer.jwks.endpoint.url, and GSSAPI (Kerberos) a keytab.")
    public static let servesSecretsInPlaintext = BrokerKey<Bool>(
        "myelin.sasl.plaintext.secrets", .boolean, default: "false",
        meaning: "Serve PLAIN and OAUTHBEARER without TLS too. An eavesdropper can then read passwords and tokens.")
    public static let reauthenticationMilliseconds = BrokerKey<Int>(
        "connections.max.reauth.ms", .long, default: "0", .atLeast(0), .milliseconds,
        meaning: "Time after which a client must authenticate again (KIP-368), or its connection is closed. 0: when "
            + "its token or ticket expires.")
    public static let tokenKeysURL = BrokerKey<String?>(
        "sasl.oauthbearer.jwks.endpoint.url", .string, default: nil, .beginning(["https://", "file://"]),
        meaning: "Location of the keys that verify tokens: an https URL, or file:// and a path.")
    public static let tokenKeysRefreshMilliseconds = BrokerKey<Int>(
        "sasl.oauthbearer.jwks.endpoint.refresh.ms", .long, default: "3600000", .atLeast(1_000), .milliseconds,
        meaning: "How often the keys that verify tokens are reloaded.")
    public static let tokenIssuer = BrokerKey<String?>(
        "sasl.oauthbearer.expected.issuer", .string, default: nil, .nonEmpty,
        meaning: "Issuer (iss) that tokens must have.")
    public static let tokenAudiences = BrokerKey<[String]>(
        "sasl.oauthbearer.expected.audience", .list, default: "",
        meaning: "Audiences (aud), one of which a token must have. Empty: a token must have no audience.")
    public static let tokenUserClaim = BrokerKey<String>(
        "sasl.oauthbearer.sub.claim.name", .string, default: "sub", .nonEmpty,
        meaning: "Claim of a token that names the user.")
    public static let tokenClockSkewSeconds = BrokerKey<Int>(
        "sasl.oauthbearer.clock.skew.seconds", .int, default: "30", .between(0, 3_600), .seconds,
        meaning: "How far the clock of the issuer of tokens may be off.")
}

private let accessSettings: [BrokerSetting] = [
    .authorizer, .superUsers, .allowsWithoutAccessEntries, .rehearsesAccess, .auditEnabled,
    .auditRetentionMillisecondsMin, .deletesTopics, .deletesServiceTopics,
]

extension BrokerSetting {
    public static let authorizer = BrokerKey<String>(
        "authorizer.class.name", .string, default: "", .oneOf(authorizerNames),
        meaning: "StandardAuthorizer: clients may do only what ACLs allow. TeamAuthorizer: ACLs protect what "
            + "teams own, and other clients need none for the rest. Empty: all clients may do everything, but a "
            + "standalone node chooses an authorizer itself. A cluster's node that has logins, or requires TLS for "
            + "RPC, defaults to StandardAuthorizer. Must be the same on all nodes.")
    public static let superUsers = BrokerKey<SuperUsers>(
        "super.users", .string, default: "", .principals,
        meaning: "Principals that may do everything regardless of the rules: User:name, Role:name or Group:name, "
            + "separated by semicolons. User:ANONYMOUS may do so only on loopback, and from elsewhere uses what no "
            + "team owns.")
    public static let allowsWithoutAccessEntries = BrokerKey<Bool>(
        "allow.everyone.if.no.acl.found", .boolean, default: "false",
        meaning: "Whether all clients may use a resource that has no ACLs.")
    public static let rehearsesAccess = BrokerKey<Bool>(
        "myelin.authorizer.rehearsal", .boolean, default: "false",
        meaning: "Allow what the ACLs would refuse, and record it in the audit log. Use this to find missing "
            + "rules before enforcing them.")
    public static let auditEnabled = BrokerKey<Bool?>(
        "myelin.audit.enable", .boolean, default: nil,
        meaning: "Whether logins, refusals and administrative actions are written to the topic __audit. Not set: "
            + "enabled if authorizer.class.name is set.")
    public static let auditRetentionMillisecondsMin = BrokerKey<Int>(
        "myelin.audit.retention.min.ms", .long, default: "31536000000", .between(0, 31_536_000_000), .milliseconds,
        agreement: .strictest,
        meaning: "Lowest retention.ms that a client may give the topic __audit.")
    public static let deletesTopics = BrokerKey<Bool>(
        "delete.topic.enable", .boolean, default: "true", agreement: .strictest,
        meaning: "Whether topics can be deleted, by Kafka's clients, the myelin tool or the portal.")
    public static let deletesServiceTopics = BrokerKey<Bool>(
        "myelin.delete.service.topics.enable", .boolean, default: "false", agreement: .strictest,
        meaning: "Whether a client may delete the topics _portal, _portal_usage, _schemas and _encryption_keys, and "
            + "with them all accounts, statements, schemas or wrapped keys.")
}

/// Kafka's class names are accepted so that its configuration files work unchanged. No code is loaded by them.
private let authorizerNames = [
    "", "StandardAuthorizer", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "kafka.security.authorizer.AclAuthorizer", AccessPolicy.teamAuthorizer,
]

/// Whether RPC between nodes uses TLS. A running cluster moves through the cases with one rolling restart each.
public enum RPCEncryption: String, SettingChoice {
    case off, accepted, preferred, required

    /// Whether TLS is served.
    public var isServed: Bool { self != .off }
    /// Whether this node uses TLS for its outgoing connections.
    public var isUsed: Bool { self == .preferred || self == .required }
}

public struct SuperUsers: SettingReadable, Hashable {
    public let principals: Set<Principal>

    public static func read(_ text: String?) -> SuperUsers? {
        let parts = (text ?? "").split(separator: ";").map(\.trimmingSpaces)
            .filter { !$0.isEmpty }
        let principals = parts.compactMap { Principal(parsing: $0) }
        return principals.count == parts.count ? SuperUsers(principals: Set(principals)) : nil
    }
}

extension PrincipalMapping: SettingReadable {
    public static func read(_ text: String?) -> PrincipalMapping? { text.flatMap { PrincipalMapping(parsing: $0) } }
}

extension BrokerSettings {
    /// The access policy; nil if no authorizer is configured and all clients may do everything.
    public var accessPolicy: AccessPolicy? {
        guard self[.authorizer] != "" else { return nil }
        return AccessPolicy(
            authorizer: self[.authorizer], superUsers: self[.superUsers].principals,
            allowsWithoutEntries: self[.allowsWithoutAccessEntries], isRehearsal: self[.rehearsesAccess])
    }

    /// Whether ACLs are enforced, and not only rehearsed.
    public var enforcesAccess: Bool { accessPolicy?.isRehearsal == false }
}

extension AccessPolicy {
    /// The authorizer under which a login gives no less than an anonymous client has.
    public static let teamAuthorizer = "TeamAuthorizer"

    /// - Parameter authorizer: The value of `authorizer.class.name`.
    public init(authorizer: String, superUsers: Set<Principal>, allowsWithoutEntries: Bool, isRehearsal: Bool) {
        self.init(superUsers: superUsers, allowsWithoutEntries: allowsWithoutEntries, isRehearsal: isRehearsal)
        admitsUsersAsGuests = authorizer == Self.teamAuthorizer
        if admitsUsersAsGuests { self.superUsers.insert(.anonymous) }
    }
}
