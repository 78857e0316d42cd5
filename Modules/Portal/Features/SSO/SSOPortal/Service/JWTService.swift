// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text
internal import TokenCheck

/// Lets a person's JWT act as their account, and a pipeline's JWT as the team's token to which it is bound.
struct JWTService: SubjectService, TokenVerifier {
    let context: ServiceContext
    @Given var accountService: AccountService
    let issuers: [TrustedIssuer]

    var authorizationServer: (issuer: String, scopes: [String])? {
        issuers.lazy.compactMap { issuer in issuer.people.map { (issuer.url, $0.scopes) } }.first
    }

    func holder(of token: String) async throws -> Holder {
        let issuer = try issuer(of: token)
        let user = try await issuer.check(token, at: clock.now)
        let person = issuer.people.flatMap { user.claims.identity(inAccessTokenOf: issuer.url, by: $0.subjectClaim) }
        let holder = try await accountService.admit { rows in
            // The account comes first, so that no binding can take over a person's tokens.
            if let person, let account = try rows.accounts.account(of: person) {
                return Holder(account, with: nil)
            }
            return try rows.teamTokens.token(boundTo: "\(issuer.url) \(user.name)")
                .map { Holder($0.account, with: $0.credential) }
        }
        guard let holder else {
            let absence =
                person.map { ", and nobody has signed in with the id '\($0.id)' in a browser" }
                ?? ", and it lacks the claim of myelin.portal.oidc.subject.claim"
            let remedy = issuer.people == nil ? "" : absence
            throw CredentialRefusal("the token's subject '\(user.name)' is bound to no team\(remedy)")
        }
        return holder
    }

    func bind(_ binding: NewTokenBinding, to tenant: String, by admin: Account) async throws -> TeamToken {
        try admin.checkIsPlatformAdmin()
        let word = binding.issuer.trimmingSpaces
        guard let issuer = issuers.first(where: { $0.url == word || $0.name.lowercased() == word.lowercased() }) else {
            throw TenancyRefusal.invalid(
                field: "issuer", "is not in myelin.portal.pipeline.issuers", validValue: issuers.last?.name ?? "")
        }
        return try await store.change { draft in
            let subject = try draft.line(
                binding.subject, field: "subject", countMax: 500, example: NewTokenBinding.example.subject)
            guard !subject.contains("*") else {
                throw TenancyRefusal.invalid(
                    field: "subject", "is compared exactly, so it cannot have a *", validValue: "")
            }
            return try draft.teamTokens.bind(
                "\(issuer.url) \(subject)", to: binding.name, of: tenant, as: binding.role ?? .developer, by: admin)
        }
    }

    private func issuer(of token: String) throws(CredentialRefusal) -> TrustedIssuer {
        let claimed: String?
        do {
            claimed = try TokenChecker.issuer(of: token)
        } catch {
            throw CredentialRefusal("the token is neither one of the portal nor a signed JWT")
        }
        guard let issuer = issuers.first(where: { claimed?.utf8.elementsEqual($0.url.utf8) == true }) else {
            let remedy =
                claimed?.hasPrefix("https://sts.windows.net/") == true
                ? "this is a version 1 token of Entra ID, so set requestedAccessTokenVersion to 2 in the manifest of "
                    + "the API's app registration"
                : "see myelin.portal.oidc.audiences and myelin.portal.pipeline.issuers"
            let expected = authorizationServer.map { ". The identity provider's issuer is \($0.issuer)" } ?? ""
            throw CredentialRefusal(
                "the portal accepts no JWTs of this issuer, \(JSONValue.string(claimed ?? "").excerpt): \(remedy)\(expected)"
            )
        }
        return issuer
    }
}
