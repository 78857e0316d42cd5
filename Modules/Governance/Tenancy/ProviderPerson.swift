// SPDX-License-Identifier: Apache-2.0

/// How an identity provider identifies a person. An address never does (OpenID Connect Core, 5.7).
public struct ProviderIdentity: Hashable, Sendable {
    /// A claim that identifies the person better than `sub`, which Entra ID makes anew for each application.
    public struct Claim: Hashable, Sendable {
        /// The claim that identifies the people of Entra ID, unless `myelin.portal.oidc.subject.claim` names another.
        public static let entraName = "oid"

        public var name, value: String

        public init(name: String, value: String) { (self.name, self.value) = (name, value) }
    }

    public var issuer, subject: String
    public var claim: Claim?

    public init(issuer: String, subject: String, claim: Claim? = nil) {
        (self.issuer, self.subject, self.claim) = (issuer, subject, claim)
    }

    /// The person's id at the provider.
    public var id: String { claim?.value ?? subject }

    /// Whether anybody in the world can get tokens of the issuer: Google, or Microsoft's tenant of personal accounts.
    var isPublic: Bool {
        ["https://accounts.google.com", "https://login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0"]
            .contains(issuer)
    }

    /// See `Account.identity`.
    var subjectKey: String { "\(issuer) \(subject)" }
    /// See `Account.lastingIdentity`.
    var claimKey: String? { claim.map { "\(issuer) \($0.name) \($0.value)" } }

    /// Whether the account is linked to another value of the same claim.
    func contradicts(_ account: Account) -> Bool {
        guard let claim, let claimKey, let linked = account.lastingIdentity else { return false }
        return linked.hasPrefix("\(issuer) \(claim.name) ") && !linked.utf8.elementsEqual(claimKey.utf8)
    }
}

/// What an identity provider says about a person's groups.
public enum ProviderGroups: Hashable, Sendable {
    case listed([String])
    /// - Parameter cause: A clause about the provider's answer, such as "it names more than 1000 groups".
    case unknown(cause: String)

    /// Nil if they are unknown.
    public var names: [String]? { if case .listed(let names) = self { names } else { nil } }
}

/// A person whom an identity provider has authenticated.
public struct ProviderPerson: Sendable {
    public var identity: ProviderIdentity
    public var email, name: String?
    /// The claim `preferred_username`, which Entra ID and Okta also send as the `userName` of SCIM.
    public var loginName: String?
    /// Whether the address is the person's; nil if the provider does not say.
    public var isVerified: Bool?
    /// The domain of the Google Workspace that manages the person. Anybody can have a private account at such a domain.
    public var hostedDomain: String?
    public var groups: ProviderGroups
    /// The value of `myelin.portal.scim.claim`; nil unless that is set.
    public var externalID: String?
    /// Nil if the provider has issued none.
    public var refreshToken: String?

    public init(_ identity: ProviderIdentity, email: String?, name: String?, isVerified: Bool?, groups: ProviderGroups)
    {
        (self.identity, self.email, self.name) = (identity, email, name)
        (self.isVerified, self.groups) = (isVerified, groups)
    }

    /// The id of the account with the person's address; nil unless that address is verified.
    public var provedAddress: String? { isVerified == true ? email.map(Account.id) : nil }
}
