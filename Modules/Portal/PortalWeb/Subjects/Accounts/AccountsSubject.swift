// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// People, their passwords, sessions, tokens and invitations.
enum AccountsSubject {
    static let definition = Subject(
        api: AccountAPI.self, pages: AccountPages.self,
        contents: [Door.self, PersonChoice.self, LineForm.self, SecretView.self],
        styles: [PackageResources.accounts_css],
        jobs: [.tokenExpiry, .tokenUses, .passwordLinks, .groupRenewal, .groupExpiry, .ssoEnforcement],
        indexedMembers: [
            "account", "createdAt", "expiresAt", "group", "groupsUntil", "identity", "lastingIdentity", "madeBy",
            "providerAddress", "providerLogin", "renewsAt",
        ],
        searchedMembers: [Account.kind: ["name", "email"]])
}

package enum AccountPath {
    static let signIn = PagePath("sign-in")
    static let signOut = PagePath("sign-out")
    static let register = PagePath("register")
    static let providerSignIn = PagePath("sign-in", "provider")
    static let providerReturn = PagePath("sign-in", "provider", "done")
    package static let page = PagePath("account")
    static let newToken = PagePath("account", "tokens")
    static func revokeToken(_ token: String) -> PagePath { PagePath("account", "tokens", token, "revoke") }
    static let changePassword = PagePath("account", "password")
    static let deleteOwnAccount = PagePath("account", "delete")
    static let resetPassword = PagePath(LinkTarget.password.rawValue)
    static let forgottenPassword = PagePath("forgotten-password")
    static let invitation = PagePath(LinkTarget.invitation.rawValue)
    static let proof = PagePath(LinkTarget.proof.rawValue)
    static let proofMail = PagePath("account", "confirmation")
    /// The form names the member in its field `email`.
    static func invitationLink(_ team: String) -> PagePath { PagePath("teams", team, "invitations") }
    static func invitationMail(_ team: String) -> PagePath { PagePath("teams", team, "invitations", "mail") }
    static let list = PagePath("accounts")
    static let allowPasswords = PagePath("allow-passwords")
    // The caller encodes the address.
    static func person(_ account: String) -> PagePath { PagePath("accounts", account) }
    static func passwordLink(of account: String) -> PagePath { PagePath("accounts", account, "password-link") }
    static func proofLink(of account: String) -> PagePath { PagePath("accounts", account, "proof-link") }
    static func unlink(_ account: String) -> PagePath { PagePath("accounts", account, "unlink") }
    static func revokeToken(_ token: String, of account: String) -> PagePath {
        PagePath("accounts", account, "tokens", token, "revoke")
    }
    static func delete(_ account: String) -> PagePath { PagePath("accounts", account, "delete") }
}
