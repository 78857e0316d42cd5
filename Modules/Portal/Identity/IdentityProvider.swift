// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import PortalAPI
internal import Primitives
internal import TokenCheck
internal import Transport

/// The client of an OpenID Connect provider.
actor IdentityProvider {
    /// The provider's metadata (OpenID Connect Discovery).
    struct Configuration: Decodable {
        let issuer, authorization_endpoint, token_endpoint, jwks_uri: String
    }

    /// The user whom the provider has authenticated.
    struct Person: Sendable {
        let email, name: String
    }

    private static let keysMilliseconds: Int64 = 3_600_000

    nonisolated let settings: IdentityProviderSettings
    private let client: HTTPClient
    private var known: (configuration: Configuration, tokens: TokenChecker)?

    init(_ settings: IdentityProviderSettings) {
        self.settings = settings
        client = HTTPClient(tls: settings.tls)
    }

    /// Where a browser has to go, with `parameters` in the query.
    func authorizationURL(_ parameters: [(String, String)]) async throws -> String {
        let endpoint = try await discover().configuration.authorization_endpoint
        return endpoint + (endpoint.contains("?") ? "&" : "?") + parameters.formEncoded
    }

    /// Exchanges an authorization code for the user's identity.
    ///
    /// - Parameters:
    ///   - verifier: The PKCE verifier. It proves that the browser which began the sign-in also ends it.
    ///   - nonce: The value that the ID token must contain.
    func person(code: String, verifier: String, nonce: String, redirectURL: String) async throws -> Person {
        let (configuration, tokens) = try await discover()
        var headers = ["content-type": "application/x-www-form-urlencoded", "accept": "application/json"]
        if let secret = settings.clientSecret {
            let login = "\(settings.clientID.formEncoded):\(secret.formEncoded)"
            headers["authorization"] = "Basic \(Data(login.utf8).base64EncodedString())"
        }
        let form = [
            ("grant_type", "authorization_code"), ("code", code), ("redirect_uri", redirectURL),
            ("client_id", settings.clientID), ("code_verifier", verifier),
        ]
        let answer = try await client.send(
            "POST", try location(configuration.token_endpoint), headers: headers, body: Array(form.formEncoded.utf8))
        guard answer.status == 200 else { throw SignInFault.refused }
        let token = try JSONDecoder().decode(TokenAnswer.self, from: Data(answer.body)).id_token
        do { _ = try await tokens.check(token, at: .now) } catch { throw SignInFault.refused }
        // The signature was verified above, so the claims can be trusted.
        let claims = try IDClaims(token)
        guard claims.nonce == nonce else { throw SignInFault.refused }
        guard let email = claims.email, claims.email_verified != false else { throw SignInFault.noEmail }
        return Person(email: email, name: claims.name ?? email)
    }

    private func discover() async throws -> (configuration: Configuration, tokens: TokenChecker) {
        if let known { return known }
        let issuer = settings.issuer.hasSuffix("/") ? String(settings.issuer.dropLast()) : settings.issuer
        let page = try await client.read(try location("\(issuer)/.well-known/openid-configuration"))
        let configuration = try JSONDecoder().decode(Configuration.self, from: Data(page))
        guard configuration.issuer == settings.issuer else { throw SignInFault.otherIssuer(configuration.issuer) }
        let (client, keys) = (client, try location(configuration.jwks_uri))
        let tokens = TokenChecker(
            TokenRules(issuer: configuration.issuer, audiences: [settings.clientID]),
            refreshMilliseconds: Self.keysMilliseconds, keys: { try await client.read(keys) }, report: { _ in })
        known = (configuration, tokens)
        return (configuration, tokens)
    }

    private func location(_ url: String) throws -> HTTPLocation {
        guard let location = HTTPLocation(url), location.usesTLS else { throw SignInFault.noTLS(url) }
        return location
    }
}

private struct TokenAnswer: Decodable { let id_token: String }

/// The claims of an ID token. The caller must have verified its signature.
private struct IDClaims: Decodable {
    let nonce, email, name: String?
    let email_verified: Bool?

    init(_ token: String) throws {
        let parts = token.split(separator: ".", omittingEmptySubsequences: false)
        var text = String(parts.count == 3 ? parts[1] : "").map { $0 == "-" ? "+" : $0 == "_" ? "/" : $0 }
        text += Array(repeating: "=", count: (4 - text.count % 4) % 4)
        self = try JSONDecoder().decode(Self.self, from: Data(base64Encoded: String(text)) ?? Data())
    }
}

/// Why a sign-in through the provider failed.
enum SignInFault: Error, CustomStringConvertible {
    /// The provider did not vouch for this browser's sign-in.
    case refused
    case noEmail
    case otherIssuer(String)
    case noTLS(String)

    var description: String {
        switch self {
        case .refused: "the provider did not confirm the sign-in"
        case .noEmail: "the provider names no confirmed email address: the scope 'email' has to be allowed"
        case .otherIssuer(let issuer):
            "the provider calls itself '\(issuer)': myelin.portal.oidc.issuer has to be the same"
        case .noTLS(let url): "the provider's address '\(url)' does not begin with https://"
        }
    }
}
