// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import FoundationEssentials
package import HTTPCalls
package import Logging
internal import Primitives
internal import Telemetry
package import Tenancy
internal import Text
internal import TokenCheck
internal import Transport

/// The client of an OpenID Connect provider.
package struct IdentityProvider: Sendable {
    /// The provider's metadata (OpenID Connect Discovery).
    struct Configuration: Decodable {
        let issuer, authorization_endpoint, token_endpoint, jwks_uri: String
        let userinfo_endpoint: String?
        let scopes_supported: [String]?
    }

    private typealias Discovery = (configuration: Configuration, tokens: TokenChecker)

    /// For the provider's metadata and its keys.
    private static let refreshMilliseconds: Int64 = 3_600_000

    package let settings: IdentityProviderSettings
    private let client: HTTPClient
    private let clock: PortalClock
    private let logger: Logger
    private let discovery: RenewedValue<Discovery>

    /// - Parameter client: Nil for one with the TLS settings of `settings`.
    package init(_ settings: IdentityProviderSettings, clock: PortalClock, logger: Logger, client: HTTPClient? = nil) {
        (self.settings, self.clock, self.logger) = (settings, clock, logger)
        self.client = client ?? HTTPClient(tls: settings.tls)
        discovery = RenewedValue(pauseMilliseconds: 0) {
            logger.warning("the identity provider's metadata cannot be read: \($0)")
        }
    }

    /// Where a browser has to go, with `parameters` and the scopes in the query.
    package func authorizationURL(_ parameters: [(String, String)]) async throws -> String {
        let configuration = try await discover().configuration
        let endpoint = configuration.authorization_endpoint
        // A provider that does not know the scope for refresh tokens may refuse the whole sign-in.
        let scopes = settings.scopes.filter {
            $0 != "offline_access" || configuration.scopes_supported?.contains($0) == true
        }
        let query = parameters + [("scope", scopes.joined(separator: " "))]
        return endpoint + (endpoint.contains("?") ? "&" : "?") + query.formEncoded
    }

    /// Exchanges an authorization code for the user's identity.
    ///
    /// - Parameters:
    ///   - verifier: The PKCE verifier. It proves that the browser which began the sign-in also ends it.
    ///   - nonce: The value that the ID token must contain.
    package func person(
        code: String, verifier: String, nonce: String, redirectURL: String
    ) async throws -> ProviderPerson {
        let (configuration, checker) = try await discover()
        let tokens = try await tokens(
            at: configuration.token_endpoint,
            for: [
                ("grant_type", "authorization_code"), ("code", code), ("redirect_uri", redirectURL),
                ("code_verifier", verifier),
            ])
        guard let idToken = tokens.id_token else { throw SignInFault.refused("it has sent no ID token") }
        let claims = try await claims(of: idToken, checker)
        guard claims.text("nonce") == nonce else { throw SignInFault.refused("its ID token has another nonce") }
        guard let identity = claims.identity(inIDTokenOf: configuration.issuer, by: settings.subjectClaim) else {
            throw SignInFault.refused("its ID token names no sub")
        }
        let groups = claims.providerGroups(at: settings.groupsClaim)
        var person = ProviderPerson(
            identity, email: claims.filled("email"), name: claims.filled("name"), isVerified: claims.isAddressVerified,
            groups: groups ?? .listed([]))
        (person.refreshToken, person.hostedDomain) = (tokens.refresh_token, claims.filled("hd"))
        person.loginName = claims.filled("preferred_username")
        if let name = settings.externalIDClaim {
            guard let id = claims.filled(name) else { throw SignInFault.refused("its ID token has no claim '\(name)'") }
            person.externalID = id
        }
        guard person.email == nil || person.isVerified == nil || groups?.names == nil,
            let endpoint = configuration.userinfo_endpoint, let token = tokens.access_token
        else { return person }
        do {
            let info = try await userInfo(at: endpoint, token, about: identity.subject)
            person.complete(by: info)
            if groups?.names == nil, let more = info.providerGroups(at: settings.groupsClaim) { person.groups = more }
        } catch {
            guard person.email != nil else { throw error }
            if groups == nil { person.groups = .unknown(cause: "its UserInfo endpoint has failed") }
            logger.warning("the identity provider's UserInfo cannot be read, so groups may be missing: \(error)")
        }
        return person
    }

    /// Asks whether the provider still knows a person, and in which groups (OpenID Connect Core, 12).
    ///
    /// - Returns: Nil if the provider cannot be asked now. The log has the cause.
    func renew(_ session: ProviderSession) async -> ProviderAnswer? {
        // The refresh token of a former issuer must not reach the present one.
        guard session.identity.hasPrefix("\(settings.issuer) ") else { return .ended }
        var answer: ProviderAnswer?
        do {
            let discovery = try await discover()
            let tokens = try await tokens(
                at: discovery.configuration.token_endpoint,
                for: [("grant_type", "refresh_token"), ("refresh_token", session.refreshToken)])
            let refreshToken = tokens.refresh_token ?? session.refreshToken
            // The new refresh token has to be kept even if the groups cannot be read.
            answer = .renewed(refreshToken: refreshToken, groups: nil)
            return .renewed(refreshToken: refreshToken, groups: try await groups(of: session, tokens, discovery))
        } catch SignInFault.refused(let cause) where cause.hasPrefix("invalid_grant") {
            return .ended
        } catch {
            logger.warning(
                "the identity provider does not confirm groups, so their roles end within an hour: \(error)",
                metadata: [LogSink.limitKey: "group renewal"])
            return answer
        }
    }

    /// The answer to a refresh need not have an ID token. A provider omits the claim for a person without groups.
    private func groups(of session: ProviderSession, _ tokens: TokenAnswer, _ discovery: Discovery) async throws
        -> ProviderGroups
    {
        let subject = String(decoding: session.identity.utf8.dropFirst(settings.issuer.utf8.count + 1), as: UTF8.self)
        var groups: ProviderGroups?
        if let idToken = tokens.id_token {
            let claims = try await claims(of: idToken, discovery.tokens)
            try claims.checkIsAbout(subject)
            groups = claims.providerGroups(at: settings.groupsClaim)
        }
        if groups?.names == nil, let endpoint = discovery.configuration.userinfo_endpoint,
            let token = tokens.access_token
        {
            groups =
                try await userInfo(at: endpoint, token, about: subject).providerGroups(at: settings.groupsClaim)
                ?? groups
        }
        guard groups != nil || tokens.id_token != nil else {
            throw SignInFault.refused("it has sent neither an ID token nor groups")
        }
        return groups ?? .listed([])
    }

    private func claims(of idToken: String, _ checker: TokenChecker) async throws -> TokenClaims {
        do throws(SaslRefusal) {
            return try await checker.check(idToken, at: clock.now).claims
        } catch  where error.isTemporary {
            throw error
        } catch .wrongIssuer {
            let claimed = JSONValue.string((try? TokenChecker.issuer(of: idToken)) ?? "").excerpt
            throw SignInFault.refused("its ID token has the issuer \(claimed), and not \(settings.issuer)")
        } catch .invalidToken, .unknownKey {
            throw SignInFault.refused(
                "its ID token has to be signed with one of its public keys, as by RS256 but not HS256, must not be "
                    + "encrypted, and needs the claims exp and sub")
        } catch {
            throw SignInFault.refused("its ID token is not valid: \(error)")
        }
    }

    private func tokens(at endpoint: String, for grant: [(String, String)]) async throws -> TokenAnswer {
        var headers = ["content-type": "application/x-www-form-urlencoded", "accept": "application/json"]
        var form = grant
        // A client may name itself in one way only (RFC 6749, 2.3).
        if let secret = settings.clientSecret {
            let login = "\(settings.clientID.formEncoded):\(secret.formEncoded)"
            headers["authorization"] = "Basic \(Base64.encode(login.utf8))"
        } else {
            form.append(("client_id", settings.clientID))
        }
        let answer = try await client.send(
            "POST", try location(endpoint), headers: headers, body: Array(form.formEncoded.utf8))
        guard answer.status == 200 else {
            let refusal = try? JSONDecoder().decode(TokenRefusal.self, from: Data(answer.body))
            throw SignInFault(error: refusal?.error ?? "status \(answer.status)", refusal?.error_description)
        }
        return try JSONDecoder().decode(TokenAnswer.self, from: Data(answer.body))
    }

    private func userInfo(at endpoint: String, _ token: String, about subject: String) async throws -> TokenClaims {
        let answer = try await client.send(
            "GET", try location(endpoint), headers: ["authorization": "Bearer \(token)", "accept": "application/json"])
        guard answer.status == 200 else { throw HTTPClientFault.status(answer.status) }
        let claims = try TokenClaims(json: answer.body)
        try claims.checkIsAbout(subject)
        return claims
    }

    private func discover() async throws -> Discovery {
        try await discovery.value(at: clock.now) { old in
            .init(try await discover(after: old), renewAt: clock.now.advanced(byMilliseconds: Self.refreshMilliseconds))
        }
    }

    private func discover(after old: Discovery?) async throws -> Discovery {
        let issuer = settings.issuer.hasSuffix("/") ? String(settings.issuer.dropLast()) : settings.issuer
        let page = try await client.read(try location("\(issuer)/.well-known/openid-configuration"))
        let configuration = try JSONDecoder().decode(Configuration.self, from: Data(page))
        guard configuration.issuer == settings.issuer else { throw SignInFault.otherIssuer(configuration.issuer) }
        if let old, old.configuration.jwks_uri == configuration.jwks_uri { return (configuration, old.tokens) }
        let (client, keys) = (client, try location(configuration.jwks_uri))
        let tokens = TokenChecker(
            TokenRules(issuer: configuration.issuer, audiences: [settings.clientID]),
            refreshMilliseconds: Self.refreshMilliseconds, keys: { try await client.read(keys) },
            report: { [logger] in logger.warning("the identity provider's keys cannot be read: \($0)") })
        return (configuration, tokens)
    }

    private func location(_ url: String) throws -> HTTPLocation {
        guard let location = HTTPLocation(url), location.usesTLS else { throw SignInFault.noTLS(url) }
        return location
    }
}

extension TokenClaims {
    /// OpenID Connect Core demands this of UserInfo (5.3.2) and of a refresh (12.2).
    fileprivate func checkIsAbout(_ subject: String) throws {
        guard text("sub")?.utf8.elementsEqual(subject.utf8) == true else {
            throw SignInFault.refused("it names another sub")
        }
    }
}

extension ProviderPerson {
    /// Takes the name and the address from UserInfo if the ID token lacks them. A verification counts only for the
    /// address beside it.
    fileprivate mutating func complete(by info: TokenClaims) {
        if email == nil { (email, isVerified) = (info.filled("email"), nil) }
        if isVerified == nil, let email, info.text("email")?.utf8.elementsEqual(email.utf8) == true {
            isVerified = info.isAddressVerified
        }
        name = name ?? info.filled("name")
    }
}

private struct TokenAnswer: Decodable {
    let id_token, access_token, refresh_token: String?
}

private struct TokenRefusal: Decodable { let error, error_description: String? }

/// Why a sign-in through the provider failed.
package enum SignInFault: Error, CustomStringConvertible {
    /// The provider did not vouch for this browser's sign-in.
    case refused(_ cause: String)
    case otherIssuer(String)
    case noTLS(String)

    /// The provider's own refusal (RFC 6749, 4.1.2.1 and 5.2).
    package init(error: String, _ description: String?) {
        let words = [error, description].compactMap(\.self).joined(separator: ": ")
        self = .refused(
            String(words.unicodeScalars.prefix(300).map { (32..<127).contains($0.value) ? Character($0) : " " }))
    }

    package var description: String {
        switch self {
        case .refused(let cause): "the provider did not confirm the sign-in (\(cause))"
        case .otherIssuer(let issuer):
            "the provider calls itself '\(issuer)': myelin.portal.oidc.issuer has to be the same"
        case .noTLS(let url): "the provider's address '\(url)' does not begin with https://"
        }
    }
}
