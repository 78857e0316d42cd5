// SPDX-License-Identifier: Apache-2.0

/// Settings of portals.
let portalSettings: [SettingDefinition] = [
    SettingDefinition(
        "myelin.portal.port", .int, default: "8080", .between(0, 65535),
        meaning: "Port for the portal's pages and API; 0 takes any free one."),
    SettingDefinition(
        "myelin.portal.host", .string, default: "127.0.0.1",
        meaning: "Address that the portal listens on; empty: every address of the machine."),
    SettingDefinition(
        "myelin.portal.cluster", .string, default: nil, .nonEmpty,
        meaning: "RPC addresses of some brokers of the cluster, host:port,host:port, for a portal of its own process."),
    SettingDefinition(
        "myelin.portal.environment", .string, default: "production", .nonEmpty,
        meaning: "What people call the portal's cluster."),
    SettingDefinition(
        "myelin.portal.environments", .list, default: "", .namedTexts,
        meaning:
            "Further clusters that tenants can use, each by what people call it and the RPC address of a broker: test=t1.example.org:9190. A name may come again with another broker."
    ),
    SettingDefinition(
        "myelin.portal.environments.keystores", .list, default: "", .namedTexts,
        meaning:
            "Where a further cluster has an authority or a name of its own: the PEM file that the portal proves itself by there, test=/etc/myelin/portal-test.pem. Else it is ssl.keystore.location."
    ),
    SettingDefinition(
        "myelin.portal.client.truststore.location", .string, default: nil, .nonEmpty,
        meaning:
            "PEM file with the authorities that clients of the clusters have to trust; applications get it with their settings. Not set: ssl.truststore.location."
    ),
    SettingDefinition(
        "myelin.portal.ssl.keystore.location", .string, default: nil, .nonEmpty,
        meaning:
            "PEM file with the certificate that browsers see, those of the authorities between, and its private key. Read again when it changes. Not set: pages and API are served without TLS."
    ),
    SettingDefinition(
        "myelin.portal.admins", .list, default: "",
        meaning:
            "Email addresses of the platform's administrators, who sign in through the provider of myelin.portal.oidc.issuer. Empty: the first account that registers is one."
    ),
    SettingDefinition(
        "myelin.portal.registration", .boolean, default: "true",
        meaning: "Whether people make accounts themselves."),
    SettingDefinition(
        "myelin.portal.webhook.hosts", .list, default: "",
        meaning: "Hosts of webhooks that may have an address of a private network; others need a public one."),
    SettingDefinition(
        "myelin.portal.password.cost", .int, default: "15", .between(4, 17),
        meaning:
            "Binary logarithm of scrypt's rounds for new passwords. One more doubles time and memory of a sign-in; 15 takes 32 MiB."
    ),
    SettingDefinition(
        "myelin.portal.address", .string, default: nil, .beginning(["https://", "http://"]),
        meaning: "Where browsers reach the portal, https://portal.example.com. Cookies need TLS if it begins so."),
    SettingDefinition(
        "myelin.portal.oidc.issuer", .string, default: nil, .beginning(["https://"]),
        meaning:
            "Identity provider (OpenID Connect) through which people sign in too. Needs myelin.portal.oidc.client.id and myelin.portal.address; the provider has to allow that address with /sign-in/provider/done."
    ),
    SettingDefinition(
        "myelin.portal.oidc.client.id", .string, default: nil, .nonEmpty,
        meaning: "What the identity provider calls this portal."),
    SettingDefinition(
        "myelin.portal.oidc.client.secret", .password, default: nil,
        meaning: "What the portal proves itself by to the identity provider, where that asks for it."),
    SettingDefinition(
        "myelin.portal.oidc.truststore.location", .string, default: nil, .nonEmpty,
        meaning:
            "PEM file of the authority behind the identity provider's certificate. Absent: the system's authorities."
    ),
]

extension BrokerKey where Value == Int {
    public static var portalPort: Self { Self("myelin.portal.port") }
    public static var portalPasswordLogRounds: Self { Self("myelin.portal.password.cost") }
}

extension BrokerKey where Value == String? {
    public static var portalCluster: Self { Self("myelin.portal.cluster") }
    public static var portalClientTrust: Self { Self("myelin.portal.client.truststore.location") }
    public static var portalCertificatePath: Self { Self("myelin.portal.ssl.keystore.location") }
    public static var portalAddress: Self { Self("myelin.portal.address") }
    public static var portalProviderIssuer: Self { Self("myelin.portal.oidc.issuer") }
    public static var portalProviderClientID: Self { Self("myelin.portal.oidc.client.id") }
    public static var portalProviderClientSecret: Self { Self("myelin.portal.oidc.client.secret") }
    public static var portalProviderTrust: Self { Self("myelin.portal.oidc.truststore.location") }
}

extension BrokerKey where Value == String {
    public static var portalHost: Self { Self("myelin.portal.host") }
    public static var portalEnvironment: Self { Self("myelin.portal.environment") }
}

extension BrokerKey where Value == [String] {
    public static var portalAdmins: Self { Self("myelin.portal.admins") }
    public static var portalWebhookHosts: Self { Self("myelin.portal.webhook.hosts") }
}

extension BrokerKey where Value == Bool {
    public static var allowsPortalRegistration: Self { Self("myelin.portal.registration") }
}

extension BrokerKey where Value == NamedTexts {
    public static var portalEnvironments: Self { Self("myelin.portal.environments") }
    public static var portalEnvironmentKeystores: Self { Self("myelin.portal.environments.keystores") }
}

/// A comma-separated list of `NAME=TEXT`, in which a name may repeat.
public struct NamedTexts: SettingReadable, Hashable {
    /// The names in order of first occurrence.
    public let names: [String]
    private let texts: [String: [String]]

    /// nil when an element has no name or no text.
    init?(parsing elements: [String]) {
        var names: [String] = []
        var texts: [String: [String]] = [:]
        for element in elements {
            let parts = element.split(separator: "=", maxSplits: 1).map(String.init)
            guard parts.count == 2, !element.hasPrefix("=") else { return nil }
            if texts[parts[0]] == nil { names.append(parts[0]) }
            texts[parts[0], default: []].append(parts[1])
        }
        self.names = names
        self.texts = texts
    }

    public subscript(name: String) -> [String] { texts[name] ?? [] }

    public static func read(_ text: String?) -> NamedTexts? { text.flatMap { NamedTexts(parsing: .split($0)) } }
}
