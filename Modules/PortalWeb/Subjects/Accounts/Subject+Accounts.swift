// SPDX-License-Identifier: Apache-2.0

internal import PortalService

extension Subject {
    /// People, their passwords, sessions, tokens and invitations.
    static let accounts = Subject(
        routes: \.accountRoutes,
        pages: { $0.doorPages + $0.accountPages + $0.peoplePages + $0.invitationPages },
        contents: [Door.self, AccountPage.self, PersonPage.self, LinkPage.self],
        jobs: [.tokenExpiry, .groupExpiry],
        indexedMembers: ["account", "createdAt", "expiresAt", "group", "groupsUntil", "identity"])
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
    static let deleteOwnAccount = PagePath("account", "delete")
    static let resetPassword = PagePath("password")
    static let invitation = PagePath("invitation")
    /// The form names the member in its field `email`.
    static func invitationLink(_ team: String) -> PagePath { PagePath("teams", team, "invitations") }
    static let accounts = PagePath("accounts")
    // The caller encodes the address.
    static func person(_ account: String) -> PagePath { PagePath("accounts", account) }
    static func passwordLink(of account: String) -> PagePath { PagePath("accounts", account, "password-link") }
    static func deleteAccount(_ account: String) -> PagePath { PagePath("accounts", account, "delete") }
}
