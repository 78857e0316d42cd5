// SPDX-License-Identifier: Apache-2.0

public import Settings

let portalSettings: [BrokerSetting] = [
    .portalPort, .portalSQLPort, .portalSQLHost, .portalHost, .portalCluster, .portalEnvironment, .portalEnvironments,
    .portalEnvironmentKeystores,
    .portalClientTimeoutMilliseconds, .portalClientTrust, .portalCertificatePath, .portalAdmins,
    .allowsPortalRegistration, .portalBanner, .portalReviewDays,
    .portalWebhookHosts, .portalPasswordLogRounds,
    .portalDeadlineFactor, .portalAddress, .portalProviderIssuer, .portalProviderClientID, .portalProviderClientSecret,
    .portalProviderTrust, .portalProviderScopes, .trustsPortalProviderEmail, .portalProviderGroupsClaim,
    .portalSCIMTokenFile, .portalSCIMClaim, .portalSCIMExempt,
    .portalProviderGroupDays, .portalAdminGroups, .portalPrivacyGroups, .portalTrustedProxies,
]

extension BrokerSetting {
    public static let portalPort = BrokerKey<Int>(
        "myelin.portal.port", .int, default: "8080", .between(0, 65535),
        meaning: "Port for the portal's pages and API; 0 takes any free one.")
    public static let portalSQLPort = BrokerKey<Int>(
        "myelin.portal.sql.port", .int, default: "9432", .between(-1, 65535),
        meaning: "Port on which the portal answers SQL in PostgreSQL's protocol; 0 takes any free one, and -1 none.")
    public static let portalSQLHost = BrokerKey<String?>(
        "myelin.portal.sql.advertised.host", .string, default: nil, .nonEmpty,
        meaning: "Host name that the SQL page gives to SQL tools, for a portal behind a proxy that passes only HTTP. "
            + "Not set: the host at which the browser reaches the portal.")
    public static let portalHost = BrokerKey<String>(
        "myelin.portal.host", .string, default: "127.0.0.1",
        meaning: "Address that the portal listens on; empty: every address of the machine.")
    public static let portalCluster = BrokerKey<String?>(
        "myelin.portal.cluster", .string, default: nil, .nonEmpty,
        meaning: "RPC addresses of some of the cluster's brokers, host:port,host:port, for a portal that runs as a "
            + "separate process.")
    public static let portalEnvironment = BrokerKey<String>(
        "myelin.portal.environment", .string, default: "production", .nonEmpty,
        meaning: "Name under which the portal shows its own cluster.")
    public static let portalEnvironments = BrokerKey<NamedTexts>(
        "myelin.portal.environments", .list, default: "", .namedTexts,
        meaning: "Further clusters that tenants can use, each as a name and a broker's RPC address: "
            + "test=t1.example.org:9190. Repeat a name to list more brokers.")
    public static let portalEnvironmentKeystores = BrokerKey<NamedTexts>(
        "myelin.portal.environments.keystores", .list, default: "", .namedTexts,
        meaning: "PEM file with the portal's certificate for a further cluster that has its own certificate authority "
            + "or name: test=/etc/myelin/portal-test.pem. Other clusters use ssl.keystore.location.")
    public static let portalClientTimeoutMilliseconds = BrokerKey<Int>(
        "myelin.portal.client.timeout.ms", .int, default: "2000", .between(2_000, 60_000), .milliseconds,
        meaning: "Timeout of requests and connections in the client settings that applications get. Raise it for "
            + "slow networks, or if quotas of users or client ids throttle applications.")
    public static let portalClientTrust = BrokerKey<String?>(
        "myelin.portal.client.truststore.location", .string, default: nil, .nonEmpty,
        meaning:
            "PEM file with the authorities that clients of the clusters have to trust; applications get it with their settings. Not set: ssl.truststore.location."
    )
    public static let portalCertificatePath = BrokerKey<String?>(
        "myelin.portal.ssl.keystore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the certificate that browsers see, any intermediate certificates, and the private key. "
            + "Reloaded when it changes. Not set: pages and API are served without TLS.")
    public static let portalAdmins = BrokerKey<[String]>(
        "myelin.portal.admins", .list, default: "",
        meaning: "Email addresses of the platform's administrators, who sign in through the provider of "
            + "myelin.portal.oidc.issuer. Empty: the first account that registers becomes an administrator, "
            + "unless myelin.portal.oidc.admin.groups is set.")
    public static let allowsPortalRegistration = BrokerKey<Bool?>(
        "myelin.portal.registration", .boolean, default: nil,
        meaning: "Whether users can register their own accounts. Not set: only on the portal's own machine, and only "
            + "without myelin.portal.oidc.issuer. The first administrator can always register.")
    public static let portalBanner = BrokerKey<String?>(
        "myelin.portal.banner", .string, default: nil, .nonEmpty,
        meaning: "A line of plain text at the top of the portal's pages, which is also shown before sign-in.")
    public static let portalReviewDays = BrokerKey<Int>(
        "myelin.portal.review.days", .int, default: "0", .between(0, 3650),
        meaning: "Days from the start of one access review to that of the next; 0: only an administrator starts one.")

    public static let portalWebhookHosts = BrokerKey<[String]>(
        "myelin.portal.webhook.hosts", .list, default: "",
        meaning: "Webhook hosts that may resolve to a private address. All others must have a public address.")
    public static let portalPasswordLogRounds = BrokerKey<Int>(
        "myelin.portal.password.cost", .int, default: "15", .between(4, 17),
        meaning: "Base-2 logarithm of scrypt's rounds for new passwords. Each step doubles the time and memory of a "
            + "sign-in; 15 takes 32 MiB.")
    public static let portalDeadlineFactor = BrokerKey<Int>(
        "myelin.portal.deadline.factor", .int, default: "1", .between(1, 100),
        meaning: "Multiplies the deadlines of the portal's requests. Raise it on a slow or busy machine, where pages "
            + "otherwise leave parts out. The portal then also takes longer to report an outage.")
    public static let portalAddress = BrokerKey<String?>(
        "myelin.portal.address", .string, default: nil, .beginning(["https://", "http://"]),
        meaning: "URL at which browsers reach the portal, such as https://portal.example.com, without a path. With "
            + "https, cookies require TLS.")
    public static let portalProviderIssuer = BrokerKey<String?>(
        "myelin.portal.oidc.issuer", .string, default: nil, .beginning(["https://"]),
        meaning: "OpenID Connect provider through which users can also sign in. Needs myelin.portal.oidc.client.id and "
            + "myelin.portal.address; the provider must allow redirects to that address followed by "
            + "/sign-in/provider/done.")
    public static let portalProviderClientID = BrokerKey<String?>(
        "myelin.portal.oidc.client.id", .string, default: nil, .nonEmpty,
        meaning: "Client id of this portal at the identity provider.")
    public static let portalProviderClientSecret = BrokerKey<String?>(
        "myelin.portal.oidc.client.secret", .password, default: nil,
        meaning: "Client secret of this portal, if the identity provider requires one.")
    public static let portalProviderTrust = BrokerKey<String?>(
        "myelin.portal.oidc.truststore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the authority that issued the identity provider's certificate. Not set: the system's "
            + "authorities.")
    public static let portalProviderScopes = BrokerKey<[String]>(
        "myelin.portal.oidc.scopes", .list, default: "openid,email,profile,offline_access",
        meaning: "Scopes that the portal asks the identity provider for. Some providers name groups only with a "
            + "further scope, such as groups. With offline_access, which is left out unless the provider lists it, the "
            + "portal renews people's groups.")
    public static let trustsPortalProviderEmail = BrokerKey<Bool>(
        "myelin.portal.oidc.trust.email", .boolean, default: "false",
        meaning: "Whether an address counts as verified when the identity provider sends no email_verified. A person "
            + "with email_verified=false can then sign in too, but that address stays unverified. Set it only if users "
            + "cannot choose their address there.")
    public static let portalProviderGroupsClaim = BrokerKey<String>(
        "myelin.portal.oidc.groups.claim", .string, default: "groups", .nonEmpty,
        meaning: "Claim in which the identity provider lists a user's groups. Dots lead to a nested claim, as in "
            + "realm_access.roles.")
    public static let portalProviderGroupDays = BrokerKey<Int>(
        "myelin.portal.oidc.groups.days", .int, default: "14", .between(1, 3650),
        meaning: "Days after a user's last sign-in through the identity provider at which personal tokens pause while "
            + "SSO is enforced, and days without SCIM after which the portal forgets the directory.")
    public static let portalSCIMTokenFile = BrokerKey<String?>(
        "myelin.portal.scim.token.file", .string, default: nil, .nonEmpty,
        meaning: "File with the bearer tokens that may call `/scim/v2/`, one on each line. It is read for every "
            + "request, so a token can be rotated without a restart. Not set: SCIM is off.")
    public static let portalSCIMClaim = BrokerKey<String?>(
        "myelin.portal.scim.claim", .string, default: nil, .nonEmpty,
        meaning: "Claim of the ID token by which alone a person is matched with a SCIM user's `externalId`. Not set: "
            + "the id of myelin.portal.oidc.subject.claim if it has at least 16 characters, and then the verified address."
    )
    public static let portalSCIMExempt = BrokerKey<[String]>(
        "myelin.portal.scim.exempt", .list, default: "",
        meaning: "Addresses of people who may use the portal although SCIM has not sent them, or `*` for everybody. "
            + "No deactivation reaches them.")
    public static let portalAdminGroups = BrokerKey<[String]>(
        "myelin.portal.oidc.admin.groups", .list, default: "",
        meaning: "Groups of the identity provider whose members are the platform's administrators.")
    public static let portalPrivacyGroups = BrokerKey<[String]>(
        "myelin.portal.oidc.privacy.groups", .list, default: "",
        meaning: "Groups of the identity provider whose members are privacy officers: they make privacy requests, see "
            + "all erasures and read the audit log.")
    public static let portalTrustedProxies = BrokerKey<[String]>(
        "myelin.portal.trusted.proxies", .list, default: "",
        meaning: "IP addresses or networks, such as 10.0.0.0/8, of the proxies in front of the portal. It takes the "
            + "client's address from their X-Forwarded-For or Forwarded header.")
}
