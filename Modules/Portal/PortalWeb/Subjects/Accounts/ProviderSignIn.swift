// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import FoundationEssentials
internal import HTTPTypes
internal import Hummingbird
internal import Logging
internal import PortalService
internal import Telemetry
internal import Tenancy
internal import Text
internal import Transport

/// Sign-in through an identity provider: the browser goes there and comes back with a code (RFC 6749, 7636).
///
/// The state between the two steps is kept in a cookie, so that any portal can complete the sign-in.
struct ProviderSignIn: Sendable {
    private static let minutes = 10

    let identity: Identity
    let provider: IdentityProvider
    /// Where browsers reach the portal.
    let address: String

    private var redirectURL: String { "\(address)\(AccountPath.providerReturn)" }
    private var cookieName: String { identity.usesTLS ? "__Host-sign-in" : "sign-in" }

    func add(to router: Router<PortalContext>) {
        router.get(RouterPath(AccountPath.providerSignIn), use: begin)
        router.get(RouterPath(AccountPath.providerReturn), use: end)
    }

    private func begin(_ request: Request, _ context: PortalContext) async throws -> Response {
        let (state, nonce, verifier) = (Secret.random(count: 32), Secret.random(count: 32), Secret.random(count: 64))
        let challenge = Base64.encodeURLSafe(HashFunction.sha256.hash(verifier.utf8))
        let url = try await asking {
            try await provider.authorizationURL([
                ("response_type", "code"), ("client_id", provider.settings.clientID), ("redirect_uri", redirectURL),
                ("state", state), ("nonce", nonce),
                ("code_challenge", String(challenge)), ("code_challenge_method", "S256"),
            ])
        }
        var response = Response.redirect(to: url)
        // A browser drops a cookie of more than 4 kB, and the sign-in with it.
        let next = FormValues(request.uri.query ?? "")["next"].formEncoded
        let remembered = [state, nonce, verifier] + (next.isEmpty || next.count > 3_000 ? [] : [next])
        response.setCookie(identity.cookie(cookieName, remembered.joined(separator: "."), maxAge: Self.minutes * 60))
        return response
    }

    private func end(_ request: Request, _ context: PortalContext) async throws -> Response {
        RequestTrail.note { $0.isSignIn = true }
        let remembered = request.cookies[cookieName]?.value.split(separator: ".", maxSplits: 3).map(String.init) ?? []
        let query = request.uri.queryParameters
        guard remembered.count >= 3, let state = query["state"],
            constantTimeEqual(state.utf8, remembered[0].utf8)
        else { throw HTTPError(.badRequest, message: "the sign-in was broken off, or took too long: begin it again") }
        let person = try await asking {
            let answer = FormValues(request.uri.query ?? "")
            guard let code = query["code"] else {
                throw SignInFault(error: answer.filled("error") ?? "no code", answer.filled("error_description"))
            }
            return try await provider.person(
                code: String(code), verifier: remembered[2], nonce: remembered[1], redirectURL: redirectURL)
        }
        let account = try await identity.service.accounts.signIn(person)
        let next = remembered.dropFirst(3).first?.percentDecoded.flatMap(AccountPages.safe)
        var response = Response.redirect(to: next ?? "\(PagePath.home)")
        response.setCookie(try await identity.session(of: account, from: .provider))
        response.setCookie(identity.cookie(cookieName, "", maxAge: 0))
        return response
    }

    /// Logs the cause of a failure, and tells the user only whether to try again.
    private func asking<Answer>(_ question: () async throws -> Answer) async throws -> Answer {
        do {
            return try await question()
        } catch {
            identity.service.logger.warning(
                "nobody signs in through the identity provider: \(error)", metadata: [LogSink.limitKey: "\(error)"])
            if case SignInFault.refused = error { throw HTTPError(.forbidden, message: "\(error)") }
            throw HTTPError(.serviceUnavailable, message: "the identity provider cannot be asked now")
        }
    }
}
