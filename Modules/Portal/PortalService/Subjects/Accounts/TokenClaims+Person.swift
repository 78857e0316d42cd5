// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import TokenCheck

// What the claims of an identity provider mean for a person.
extension TokenClaims {
    /// Whom an ID token is about. It need not have the identifying claim: Okta's has in `sub` what its access tokens
    /// have in `uid`.
    ///
    /// - Parameter claim: `myelin.portal.oidc.subject.claim`.
    package func identity(inIDTokenOf issuer: String, by claim: String?) -> ProviderIdentity? {
        filled("sub").map { ProviderIdentity(issuer: issuer, subject: $0, claim: (claim ?? entraClaim).flatMap(named)) }
    }

    /// Whom an access token is about. Where another claim stands for the ID token's `sub`, its own `sub` is ignored,
    /// because that may be a login name.
    package func identity(inAccessTokenOf issuer: String, by claim: String?) -> ProviderIdentity? {
        guard let claim = claim ?? oktaClaim else { return identity(inIDTokenOf: issuer, by: nil) }
        return filled(claim).map { ProviderIdentity(issuer: issuer, subject: $0, claim: named(claim)) }
    }

    /// Nil if the provider does not say. Entra ID has a claim of its own, about the address's domain.
    var isAddressVerified: Bool? { truth("email_verified") ?? (truth("xms_edov") == true ? true : nil) }

    /// Nil if there is no such claim, which providers also omit for a person without groups.
    func providerGroups(at path: String) -> ProviderGroups? {
        // AD FS sends a single group as a string, and a distinguished name has commas.
        if let name = filled(path) { return .listed([name]) }
        switch groups(at: path, isOptional: true) {
        case .listed(let names): return has(path) ? .listed(names) : nil
        case .unknown(let cause): return .unknown(cause: cause)
        }
    }

    /// An empty text counts as missing.
    func filled(_ path: String) -> String? { text(path).flatMap { $0.isEmpty ? nil : $0 } }

    private func named(_ claim: String) -> ProviderIdentity.Claim? {
        claim == "sub" ? nil : filled(claim).map { ProviderIdentity.Claim(name: claim, value: $0) }
    }

    /// Every issuer of Entra ID has the tenant's id in its path. Elsewhere `oid` could name an organization.
    private var entraClaim: String? {
        guard let tenant = text("tid"), tenant.utf8.count == 36, let issuer = text("iss") else { return nil }
        return issuer.split(separator: "/").contains(tenant[...]) ? ProviderIdentity.Claim.entraName : nil
    }

    /// Okta's ids of users begin with `00u`. Other providers have a `uid` that is no person's id.
    private var oktaClaim: String? { has("cid") && text("uid")?.hasPrefix("00u") == true ? "uid" : nil }
}
