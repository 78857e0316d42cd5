// SPDX-License-Identifier: Apache-2.0

internal import PortalService

extension Subject {
    /// People, their passwords, sessions and tokens.
    static let accounts = Subject(
        routes: \.accountRoutes,
        pages: { $0.doorPages + $0.accountPages },
        contents: [Door.self, AccountPage.self],
        jobs: [.tokenExpiry],
        indexedMembers: ["account", "expiresAt"])
}

extension PagePath {
    static let signIn = PagePath("sign-in")
    static let signOut = PagePath("sign-out")
    static let register = PagePath("register")
    static let providerSignIn = PagePath("sign-in", "provider")
    static let providerReturn = PagePath("sign-in", "provider", "done")
    static let account = PagePath("account")
    static let newToken = PagePath("account", "tokens")
    static func revokeToken(_ token: String) -> PagePath { PagePath("account", "tokens", token, "revoke") }
    static let changePassword = PagePath("account", "password")
}
