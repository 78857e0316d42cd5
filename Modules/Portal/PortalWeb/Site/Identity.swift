// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import HTTPTypes
internal import Hummingbird
internal import PortalService
internal import Primitives
package import Tenancy

/// The session of a signed-in browser.
package struct Session: Sendable {
    package let account: Account
    /// Id of the token that the browser's cookie has.
    let token: String
    let cookie: String
    /// Every form sends it back in its field `csrf`, so that no other site can send one. Its end differs for each
    /// page, by which `Submissions` tells a form that is sent twice from two forms with the same values.
    package let csrfToken: String
    /// The people to whom this browser may switch; nil outside the demo.
    let demoPeople: [DemoPeople.Person]?
    var isEmergency = false

    /// A personal token would outlast an emergency session.
    package func checkMayCreateTokens() throws(TenancyRefusal) {
        guard !isEmergency else { throw .forbidden(needs: "a sign-in with SSO: an emergency session gets no token") }
    }
}

/// Issues session cookies and recognizes browsers by them.
struct Identity: Sendable {
    private static let pageMarkLength = 12

    let service: SelfService
    /// Whether browsers reach the portal by TLS alone. Then no other site of the same name can set its cookies.
    let usesTLS: Bool
    /// Whether people can also sign in at `AccountPath.providerSignIn`.
    let hasProvider: Bool
    private let demo: DemoPeople?

    init(service: SelfService, usesTLS: Bool, hasProvider: Bool, demo: DemoPeople?) {
        self.service = service
        self.usesTLS = usesTLS
        self.hasProvider = hasProvider
        self.demo = demo
    }

    private var sessionName: String { usesTLS ? "__Host-session" : "session" }
    private var visitorName: String { usesTLS ? "__Host-visitor" : "visitor" }

    /// nil for a browser that has not signed in, or whose session ended.
    func signedIn(_ request: Request) async throws -> Session? {
        guard let cookie = request.cookies[sessionName]?.value,
            let holder = try await service.accounts.holder(of: cookie, .session), let token = holder.token
        else { return nil }
        let csrfToken = Self.csrfToken(cookie) + Secret.random(count: Self.pageMarkLength)
        return Session(
            account: holder.account, token: token.id, cookie: cookie, csrfToken: csrfToken,
            demoPeople: demo(for: request)?.people, isEmergency: token.origin == .emergency)
    }

    /// Nil unless this is the demo's node and the request comes from its own machine.
    func demo(for request: Request) -> DemoPeople? { request.asksForLoopback ? demo : nil }

    /// Where a browser without a session is sent: to registration on a new node, and otherwise to the sign-in.
    func entrance() async -> PagePath {
        // The sign-in page needs no rows, so it also serves while the store is unavailable.
        guard !hasProvider, (try? await service.accounts.awaitsFirstAdmin()) == true else { return AccountPath.signIn }
        return AccountPath.register
    }

    /// The cookie of a new session; nil when the email is unknown or the password wrong.
    ///
    /// - Parameter host: Numeric address of the client.
    func signIn(email: String, password: String, from host: String) async throws -> Cookie? {
        guard let account = try await service.accounts.account(email: email, password: password, from: host) else {
            return nil
        }
        return try await session(of: account)
    }

    /// The cookie of a new session for an account that has proved itself.
    ///
    /// - Parameter origin: Nil if it has used a password.
    func session(of account: Account, from origin: AccessToken.Origin? = nil) async throws -> Cookie {
        let seconds = service.accounts.rules.sessionHours * 3_600
        let token = try await service.accounts.makeToken(
            for: account, label: "browser", use: .session,
            expiresAt: .now.advanced(byMilliseconds: Int64(seconds) * 1_000), origin: origin)
        return cookie(sessionName, token, maxAge: seconds)
    }

    /// The cookie of the session that a link of `myelin portal recover` opens.
    func emergencySession(code: String) async throws -> Cookie {
        let token = try await service.accounts.beginEmergencySession(code: code)
        return cookie(sessionName, token, maxAge: AccessToken.emergencyMinutes * 60)
    }

    /// Ends the session, and returns a cookie that clears it in the browser.
    func signOut(_ session: Session) async throws -> Cookie {
        try await service.accounts.revokeToken(session.token, by: session.account)
        return cookie(sessionName, "", maxAge: 0)
    }

    /// The CSRF token for the sign-in and registration forms, whose visitors have no session yet.
    ///
    /// - Returns: the token, and the cookie to set with the page; nil when the browser has it already.
    func visitor(_ request: Request) -> (csrfToken: String, cookie: Cookie?) {
        if let known = request.cookies[visitorName]?.value, known.count == 32 { return (Self.csrfToken(known), nil) }
        let new = Secret.random(count: 32)
        return (Self.csrfToken(new), cookie(visitorName, new, maxAge: nil))
    }

    /// Whether a form came from a page that this browser got from the portal.
    ///
    /// - Parameters:
    ///   - token: The form's field `csrf`, or a script's header `x-csrf-token`.
    ///   - session: nil for the forms of a `visitor`. Without TLS a neighbouring site could set a visitor's cookie.
    func isGenuine(_ request: Request, csrfToken token: String?, in session: Session? = nil) -> Bool {
        let visitor = request.cookies[visitorName]?.value ?? ""
        guard let token, session != nil || !visitor.isEmpty else { return false }
        let expected = session.map { String($0.csrfToken.dropLast(Self.pageMarkLength)) } ?? Self.csrfToken(visitor)
        return constantTimeEqual(expected.utf8, String(token.prefix(expected.count)).utf8)
    }

    func cookie(_ name: String, _ value: String, maxAge: Int?) -> Cookie {
        Cookie(
            name: name, value: value, maxAge: maxAge, path: "/", secure: usesTLS, httpOnly: true, sameSite: .lax)
    }

    /// The token is derived from the cookie, which scripts and other sites cannot read.
    private static func csrfToken(_ cookie: String) -> String { Secret.hash("csrf \(cookie)") }
}
