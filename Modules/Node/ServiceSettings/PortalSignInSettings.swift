// SPDX-License-Identifier: Apache-2.0

public import Settings

let portalSignInSettings: [BrokerSetting] = [
    .allowsPortalPasswords, .portalSessionHours, .portalTokenDaysMax, .portalProviderAudiences,
    .portalProviderSubjectClaim,
    .portalAgentScopes, .portalPipelineIssuers, .portalPipelineKeySets, .portalPipelineKeySetTokens,
    .portalPipelineTrust,
]

extension BrokerSetting {
    public static let allowsPortalPasswords = BrokerKey<Bool>(
        "myelin.portal.passwords", .boolean, default: "true",
        meaning: "Whether people can use passwords. False enforces single sign-on and needs myelin.portal.oidc.issuer. "
            + "All portals of the cluster remember it until myelin portal allow-passwords.")
    public static let portalSessionHours = BrokerKey<Int>(
        "myelin.portal.session.hours", .int, default: "168", .between(1, 8_760),
        meaning: "Hours after a sign-in at which a browser's session ends.")
    public static let portalTokenDaysMax = BrokerKey<Int?>(
        "myelin.portal.token.days.max", .int, default: nil, .between(1, 3_650),
        meaning: "Days after its creation at which a personal or team token ends at the latest, including tokens that "
            + "exist already. Not set: a personal token can be valid until it is revoked.")
    public static let portalProviderAudiences = BrokerKey<[String]>(
        "myelin.portal.oidc.audiences", .list, default: "",
        meaning: "The API, the MCP server and the Iceberg catalog accept a JWT of the identity provider that names one "
            + "of these audiences. Empty: they accept none.")
    public static let portalProviderSubjectClaim = BrokerKey<String?>(
        "myelin.portal.oidc.subject.claim", .string, default: nil, .nonEmpty,
        meaning: "Claim that identifies a person in ID tokens, in access tokens and as SCIM's `externalId`. The "
            + "provider must never give its value to somebody else. An ID token without it counts by `sub`. Not set: "
            + "`oid` for Entra ID, `uid` for Okta's access tokens, and otherwise `sub`.")
    public static let portalAgentScopes = BrokerKey<[String]>(
        "myelin.portal.oidc.mcp.scopes", .list, default: "",
        meaning: "Scopes that MCP clients are told to request, for an identity provider that chooses a token's "
            + "audience by its scope.")
    public static let portalPipelineIssuers = BrokerKey<NamedTexts>(
        "myelin.portal.pipeline.issuers", .list, default: "", .namedTexts,
        meaning: "Issuers whose JWTs can be bound to a team, each as a name and the claim iss: "
            + "github=https://token.actions.githubusercontent.com. The audience must be myelin.portal.address.")
    public static let portalPipelineKeySets = BrokerKey<NamedTexts>(
        "myelin.portal.pipeline.jwks", .list, default: "", .namedTexts,
        meaning: "URL of an issuer's JSON Web Key Set, with https:// or file://, in place of OpenID Connect Discovery: "
            + "kubernetes=https://kubernetes.default.svc/openid/v1/jwks.")
    public static let portalPipelineKeySetTokens = BrokerKey<NamedTexts>(
        "myelin.portal.pipeline.jwks.token.files", .list, default: "", .namedTexts,
        meaning: "File with the bearer token that such a URL demands: "
            + "kubernetes=/var/run/secrets/kubernetes.io/serviceaccount/token.")
    public static let portalPipelineTrust = BrokerKey<String?>(
        "myelin.portal.pipeline.truststore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the authorities that issued the certificates of those issuers. Not set: the system's "
            + "authorities.")
}
