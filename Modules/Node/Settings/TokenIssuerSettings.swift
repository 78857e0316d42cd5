// SPDX-License-Identifier: Apache-2.0

/// Settings of the identity providers whose tokens log in, beyond Kafka's `sasl.oauthbearer.*`.
let tokenIssuerSettings: [BrokerSetting] =
    [.firstIssuerName, .furtherIssuers, .issuersOmittingGroups] + ofFurtherIssuers + ofAnyIssuer

/// Kafka's settings say this of the first issuer.
private let ofFurtherIssuers: [BrokerKey<NamedTexts>] = [.issuerKeysURLs, .issuerAudiences, .issuerUserClaims]
private let ofAnyIssuer: [BrokerKey<NamedTexts>] = [
    .issuerGroupsClaims, .issuerTrustPaths, .issuerBearerTokenPaths, .formerIssuers,
]

extension BrokerSetting {
    public static let firstIssuerName = BrokerKey<String>(
        "myelin.oauth.issuer.name", .string, default: "default", .nonEmpty,
        meaning: "Name of the first issuer of tokens, which the settings sasl.oauthbearer.* describe.")
    public static let furtherIssuers = BrokerKey<NamedTexts>(
        "myelin.oauth.issuers", .list, default: "", .namedTexts,
        meaning: "Further issuers of tokens, as NAME=ISS, where ISS is the tokens' iss claim. Their tokens log in only "
            + "if the subject is bound to a user, and their groups are Group:NAME::GROUP in ACLs.")
    public static let issuerKeysURLs = BrokerKey<NamedTexts>(
        "myelin.oauth.jwks.urls", .list, default: "", .namedTexts,
        meaning: "Location of each further issuer's keys, as NAME=URL: an https URL, or file:// and a path.")
    public static let issuerAudiences = BrokerKey<NamedTexts>(
        "myelin.oauth.audiences", .list, default: "", .namedTexts,
        meaning: "Audience (aud) that a further issuer's tokens must have, as NAME=AUDIENCE. Repeat a name to allow "
            + "several.")
    public static let issuerUserClaims = BrokerKey<NamedTexts>(
        "myelin.oauth.user.claims", .list, default: "", .namedTexts,
        meaning: "Claim with the subject of a further issuer's tokens, as NAME=CLAIM. Not listed: sub.")
    public static let issuerGroupsClaims = BrokerKey<NamedTexts>(
        "myelin.oauth.groups.claims", .list, default: "", .namedTexts,
        meaning: "Claim with the groups of an issuer's tokens, as NAME=CLAIM. Dots lead to a nested claim, as in "
            + "default=realm_access.roles. Not listed: groups.")
    public static let issuersOmittingGroups = BrokerKey<[String]>(
        "myelin.oauth.groups.optional", .list, default: "",
        meaning: "Names of the issuers that omit the groups claim for a subject without groups. Another issuer's token "
            + "without that claim gets the deny ACLs of all the issuer's groups.")
    public static let formerIssuers = BrokerKey<NamedTexts>(
        "myelin.oauth.former.issuers", .list, default: "", .namedTexts,
        meaning: "The iss that an issuer had before, as NAME=ISS. The ACLs and roles that were given to the groups of "
            + "that iss then apply to the present one's. It can be removed once all brokers have run with it.")
    public static let issuerTrustPaths = BrokerKey<NamedTexts>(
        "myelin.oauth.jwks.truststores", .list, default: "", .namedTexts,
        meaning: "PEM file with the authorities that are trusted for the server of an issuer's keys, as NAME=PATH. "
            + "Not listed: the system's.")
    public static let issuerBearerTokenPaths = BrokerKey<NamedTexts>(
        "myelin.oauth.jwks.token.files", .list, default: "", .namedTexts,
        meaning: "File with a bearer token for the server of an issuer's keys, as NAME=PATH. Kubernetes needs one. It "
            + "is read for each request.")
}

/// An identity provider whose tokens log in.
public struct TokenIssuer: Hashable, Sendable {
    /// The settings that describe the issuers.
    public static let settings: [BrokerSetting] =
        tokenIssuerSettings + [.tokenKeysURL, .tokenIssuer, .tokenAudiences, .tokenUserClaim]

    public let name: String
    /// Whether `sasl.oauthbearer.*` describe it. Only then is a token's subject a user's name without a binding.
    public let isFirst: Bool
    /// The `iss` claim of its tokens; nil if the first issuer's keys may sign any.
    public let issuer: String?
    /// The `iss` or the keys' URL of the provider whose groups it has taken over.
    public let formerIssuer: String?
    public let keysURL: String
    public let audiences: [String]
    public let userClaim: String
    public let groupsClaim: String
    /// Whether a token without `groupsClaim` has no groups. Otherwise its groups are unknown.
    public let omitsEmptyGroups: Bool
    public let trustPath: String?
    public let bearerTokenPath: String?

    fileprivate init?(_ name: String, isFirst: Bool, in settings: BrokerSettings) {
        func own(_ key: BrokerKey<NamedTexts>) -> [String] { settings[key].trimmed[name] }
        guard let keys = isFirst ? settings[.tokenKeysURL] : own(.issuerKeysURLs).first else { return nil }
        self.name = name
        self.isFirst = isFirst
        keysURL = keys
        issuer = isFirst ? settings[.tokenIssuer] : own(.furtherIssuers).first
        formerIssuer = own(.formerIssuers).first
        audiences = isFirst ? settings[.tokenAudiences] : own(.issuerAudiences)
        userClaim = isFirst ? settings[.tokenUserClaim] : own(.issuerUserClaims).first ?? "sub"
        groupsClaim = own(.issuerGroupsClaims).first ?? "groups"
        omitsEmptyGroups = settings[.issuersOmittingGroups].contains(name)
        trustPath = own(.issuerTrustPaths).first
        bearerTokenPath = own(.issuerBearerTokenPaths).first
    }
}

extension BrokerSettings {
    /// The first issuer, if it is configured, and then the further ones.
    public var tokenIssuers: [TokenIssuer] {
        let further = self[.furtherIssuers].trimmed.names.map { TokenIssuer($0, isFirst: false, in: self) }
        return ([TokenIssuer(self[.firstIssuerName], isFirst: true, in: self)] + further).compactMap { $0 }
    }

    var issuerContradictions: [String] { issuerNameFaults + issuerListFaults + tokenIssuers.flatMap(faults) }

    private var issuerNameFaults: [String] {
        let (first, further) = (self[.firstIssuerName], self[.furtherIssuers].trimmed.names)
        let malformed = ([first] + further).filter { name in
            name.isEmpty || !name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
        }
        return malformed.map { "'\($0)' is not a valid name of an issuer. Use letters, digits, '.', '_' and '-'." }
            + further.filter { $0 == first }.map { "myelin.oauth.issuers has '\($0)', the name of the first issuer." }
            + further.filter { self[.issuerKeysURLs].trimmed[$0].isEmpty }
            .map { "The issuer '\($0)' has no keys. Add \($0)=URL to myelin.oauth.jwks.urls." }
    }

    /// A misspelled name would leave its issuer with the default, such as a groups claim that its tokens lack.
    private var issuerListFaults: [String] {
        let further = self[.furtherIssuers].trimmed.names
        let all = further + (self[.tokenKeysURL] == nil ? [] : [self[.firstIssuerName]])
        let lists = ([.furtherIssuers] + ofFurtherIssuers).map { ($0, further) } + ofAnyIssuer.map { ($0, all) }
        let strangers = self[.issuersOmittingGroups].filter { !all.contains($0) }
            .map { "myelin.oauth.groups.optional has '\($0)', which is not the name of an issuer." }
        return strangers
            + lists.flatMap { key, known in
                let texts = self[key].trimmed
                return texts.names.compactMap { name -> String? in
                    guard known.contains(name) else {
                        return "\(key.name) has '\(name)', which myelin.oauth.issuers lacks."
                    }
                    return texts[name].count > 1 && key != .issuerAudiences ? "\(key.name) has '\(name)' twice." : nil
                }
            }
    }

    private func faults(of issuer: TokenIssuer) -> [String] {
        let others = tokenIssuers.filter { $0 != issuer }
        guard let claim = issuer.issuer else {
            return others.isEmpty ? [] : ["With several issuers, sasl.oauthbearer.expected.issuer must be set."]
        }
        guard !issuer.isFirst else { return [] }
        var faults: [String] = []
        if let twin = others.first(where: { $0.issuer == claim }) {
            faults.append("The issuer '\(issuer.name)' has the same iss as '\(twin.name)'.")
        }
        if issuer.audiences.isEmpty {
            faults.append("The issuer '\(issuer.name)' has no audience. Add one to myelin.oauth.audiences.")
        }
        if !["https://", "file://"].contains(where: issuer.keysURL.hasPrefix) {
            faults.append("The keys of the issuer '\(issuer.name)' need a URL that begins with https:// or file://.")
        }
        return faults
    }
}
