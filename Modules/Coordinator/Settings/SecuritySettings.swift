// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Text

/// Settings of TLS, logins and access control.
let securitySettings: [SettingDefinition] = tlsSettings + loginSettings + accessSettings

private let tlsSettings: [SettingDefinition] = [
    SettingDefinition(
        "ssl.keystore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with this node's certificate, any intermediate certificates, and the private key. Reloaded "
            + "when it changes."),
    SettingDefinition(
        "ssl.keystore.type", .string, default: "PEM", .oneOf(["PEM"]), meaning: "Format of ssl.keystore.location."),
    SettingDefinition(
        "myelin.ssl.key.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the private key, if ssl.keystore.location does not contain it."),
    SettingDefinition(
        "ssl.key.password", .password, default: nil, meaning: "Password of the private key, if it is encrypted."),
    SettingDefinition(
        "ssl.truststore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the authorities that are trusted for certificates of clients and other nodes. Reloaded "
            + "when it changes."),
    SettingDefinition(
        "ssl.truststore.type", .string, default: "PEM", .oneOf(["PEM"]), meaning: "Format of ssl.truststore.location."),
    SettingDefinition(
        "myelin.ssl.crl.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with revocation lists of the trusted authorities. Reloaded when it changes; connections "
            + "with revoked certificates are then closed."),
    SettingDefinition(
        "ssl.client.auth", .string, default: "none", .oneOf(["none", "requested", "required"]),
        meaning: "Whether clients of TLS listeners must present a certificate."),
    SettingDefinition(
        "ssl.enabled.protocols", .list, default: "TLSv1.2,TLSv1.3", .someOf(["TLSv1.2", "TLSv1.3"]),
        meaning: "Enabled TLS versions."),
    SettingDefinition(
        "ssl.cipher.suites", .list, default: "",
        meaning: "Enabled cipher suites, by their OpenSSL or Java names. Empty: all secure ones."),
    SettingDefinition(
        "ssl.principal.mapping.rules", .string, default: "DEFAULT", .principalMapping,
        meaning: "Rules that map the name in a client's certificate to a user name: RULE:pattern/replacement/[LU], "
            + "separated by commas. The first matching rule applies; DEFAULT keeps the whole name."),
    SettingDefinition(
        "myelin.ssl.principal.spelling", .string, default: "openssl", .oneOf(["openssl", "kafka"]),
        meaning: "Spelling of a certificate's name for mapping rules, quotas and the audit log. It matters for names "
            + "with an email address, a serial number or a street. Choose kafka for rules copied from Kafka."),
    SettingDefinition(
        "myelin.rpc.tls", .string, default: "off", RPCEncryption.allowedValues,
        meaning: "TLS for RPC between nodes and from the myelin tool. accepted: served alongside plaintext; preferred: "
            + "also used for connections to other nodes; required: plaintext is refused, and other nodes must "
            + "present a certificate of this cluster."),
    SettingDefinition(
        "myelin.admin.tls", .boolean, default: "false",
        meaning: "Serve metrics, health and readiness with TLS. If the cluster has an authorizer, a node then serves "
            + "metrics only to clients that may describe the cluster, authenticated by a certificate or a "
            + "password; brokers also take tokens."),
]

private let loginSettings: [SettingDefinition] = [
    SettingDefinition(
        "sasl.enabled.mechanisms", .list, default: SaslMechanism.allCases.map(\.rawValue).joined(separator: ","),
        .someOf(SaslMechanism.allCases.map(\.rawValue)),
        meaning: "Mechanisms by which clients of SASL listeners may authenticate. PLAIN and OAUTHBEARER are served "
            + "with TLS only; OAUTHBEARER needs sasl.oauthbearer.jwks.endpoint.url."),
    SettingDefinition(
        "myelin.sasl.plaintext.secrets", .boolean, default: "false",
        meaning: "Serve PLAIN and OAUTHBEARER without TLS too. An eavesdropper can then read passwords and tokens."),
    SettingDefinition(
        "connections.max.reauth.ms", .long, default: "0", .atLeast(0), .milliseconds,
        meaning: "Time after which a client must authenticate again (KIP-368), or its connection is closed. 0: never."),
    SettingDefinition(
        "sasl.oauthbearer.jwks.endpoint.url", .string, default: nil, .beginning(["https://", "file://"]),
        meaning: "Location of the keys that verify tokens: an https URL, or file:// and a path."),
    SettingDefinition(
        "sasl.oauthbearer.jwks.endpoint.refresh.ms", .long, default: "3600000", .atLeast(1_000), .milliseconds,
        meaning: "How often the keys that verify tokens are reloaded."),
    SettingDefinition(
        "sasl.oauthbearer.expected.issuer", .string, default: nil, .nonEmpty,
        meaning: "Issuer (iss) that tokens must have."),
    SettingDefinition(
        "sasl.oauthbearer.expected.audience", .list, default: "",
        meaning: "Audiences (aud), one of which a token must have. Empty: a token must have no audience."),
    SettingDefinition(
        "sasl.oauthbearer.sub.claim.name", .string, default: "sub", .nonEmpty,
        meaning: "Claim of a token that names the user."),
    SettingDefinition(
        "sasl.oauthbearer.clock.skew.seconds", .int, default: "30", .between(0, 3_600), .seconds,
        meaning: "How far the clock of the issuer of tokens may be off."),
]

private let accessSettings: [SettingDefinition] = [
    SettingDefinition(
        "authorizer.class.name", .string, default: "", .oneOf(authorizerNames),
        meaning: "StandardAuthorizer: clients may do only what ACLs allow. Empty: all clients may do "
            + "everything. Must be the same on all nodes."),
    SettingDefinition(
        "super.users", .string, default: "", .principals,
        meaning: "Principals that may do everything regardless of the rules: User:name or Role:name, separated by "
            + "semicolons."),
    SettingDefinition(
        "allow.everyone.if.no.acl.found", .boolean, default: "false",
        meaning: "Whether all clients may use a resource that has no ACLs."),
    SettingDefinition(
        "myelin.authorizer.rehearsal", .boolean, default: "false",
        meaning: "Allow what the ACLs would refuse, and record it in the audit log. Use this to find missing "
            + "rules before enforcing them."),
    SettingDefinition(
        "myelin.audit.enable", .boolean, default: nil,
        meaning: "Whether logins, refusals and administrative actions are written to the topic __audit. Not set: "
            + "enabled if authorizer.class.name is set."),
    SettingDefinition(
        "myelin.audit.retention.min.ms", .long, default: "31536000000", .between(0, 31_536_000_000), .milliseconds,
        effect: .onControllers, meaning: "Lowest retention.ms that a client may give the topic __audit."),
    SettingDefinition(
        "delete.topic.enable", .boolean, default: "true", effect: .onControllers,
        meaning: "Whether topics can be deleted, by Kafka's clients, the myelin tool or the portal."),
    SettingDefinition(
        "myelin.delete.service.topics.enable", .boolean, default: "false", effect: .onControllers,
        meaning: "Whether a client may delete the topics _portal, _portal_usage and _schemas, and with them all "
            + "accounts, statements or schemas."),
]

/// Kafka's class names are accepted so that its configuration files work unchanged. No code is loaded by them.
private let authorizerNames = [
    "", "StandardAuthorizer", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "kafka.security.authorizer.AclAuthorizer",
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
            superUsers: self[.superUsers].principals, allowsWithoutEntries: self[.allowsWithoutAccessEntries],
            isRehearsal: self[.rehearsesAccess])
    }
}

extension BrokerKey where Value == String {
    fileprivate static var authorizer: Self { Self("authorizer.class.name") }
    public static var tlsClientCertificates: Self { Self("ssl.client.auth") }
    public static var tokenUserClaim: Self { Self("sasl.oauthbearer.sub.claim.name") }
}

extension BrokerKey where Value == String? {
    public static var tlsCertificatePath: Self { Self("ssl.keystore.location") }
    public static var tlsKeyPath: Self { Self("myelin.ssl.key.location") }
    public static var tlsKeyPassword: Self { Self("ssl.key.password") }
    public static var tlsTrustPath: Self { Self("ssl.truststore.location") }
    public static var tlsRevocationPath: Self { Self("myelin.ssl.crl.location") }
    public static var tokenKeysURL: Self { Self("sasl.oauthbearer.jwks.endpoint.url") }
    public static var tokenIssuer: Self { Self("sasl.oauthbearer.expected.issuer") }
}

extension BrokerKey where Value == [String] {
    public static var tlsVersions: Self { Self("ssl.enabled.protocols") }
    public static var tlsCipherSuites: Self { Self("ssl.cipher.suites") }
    public static var saslMechanisms: Self { Self("sasl.enabled.mechanisms") }
    public static var tokenAudiences: Self { Self("sasl.oauthbearer.expected.audience") }
}

extension BrokerKey where Value == Int {
    public static var reauthenticationMilliseconds: Self { Self("connections.max.reauth.ms") }
    public static var tokenKeysRefreshMilliseconds: Self { Self("sasl.oauthbearer.jwks.endpoint.refresh.ms") }
    public static var tokenClockSkewSeconds: Self { Self("sasl.oauthbearer.clock.skew.seconds") }
    static var auditRetentionMillisecondsMin: Self { Self("myelin.audit.retention.min.ms") }
}

extension BrokerKey where Value == Bool {
    public static var deletesTopics: Self { Self("delete.topic.enable") }
    public static var deletesServiceTopics: Self { Self("myelin.delete.service.topics.enable") }
    public static var adminEncrypted: Self { Self("myelin.admin.tls") }
    fileprivate static var allowsWithoutAccessEntries: Self { Self("allow.everyone.if.no.acl.found") }
    fileprivate static var rehearsesAccess: Self { Self("myelin.authorizer.rehearsal") }
    public static var servesSecretsInPlaintext: Self { Self("myelin.sasl.plaintext.secrets") }
}

extension BrokerKey where Value == Bool? {
    public static var auditEnabled: Self { Self("myelin.audit.enable") }
}

extension BrokerKey where Value == SuperUsers {
    fileprivate static var superUsers: Self { Self("super.users") }
}

extension BrokerKey where Value == PrincipalMapping {
    public static var principalMapping: Self { Self("ssl.principal.mapping.rules") }
}

extension BrokerKey where Value == RPCEncryption {
    public static var rpcEncryption: Self { Self("myelin.rpc.tls") }
}
