// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tenancy

/// A link that was just made. Its code cannot be shown again.
package struct FreshLink: Sendable {
    package let code: String
    package let email: String
    package let expiresAt: Timestamp

    init(_ link: OneTimeLink, code: String) { (self.code, email, expiresAt) = (code, link.account, link.expiresAt) }

    static func newCode() -> String { Secret.random(count: 40) }
}

extension AccountService {
    /// Creates an account for another person, and returns the link that sets its password.
    package func add(name: String, email: String, by admin: Account) async throws -> FreshLink {
        try await checkMayMakePasswordLinks(admin)
        let hash = try await state.passwords.hash(FreshLink.newCode())
        return try await makeLink {
            try $0.accounts.add(name: name, email: email, passwordHash: hash, code: $1, by: admin)
        }
    }

    package func makePasswordLink(for email: String, by admin: Account) async throws -> FreshLink {
        try await checkMayMakePasswordLinks(admin)
        return try await makeLink { try $0.accounts.makePasswordLink(code: $1, for: email, by: admin) }
    }

    /// The administrator has signed in already, so the refusal does not ask for single sign-on.
    private func checkMayMakePasswordLinks(_ admin: Account) async throws {
        try admin.checkIsPlatformAdmin()
        guard try await enforcesSSO() else { return }
        throw TenancyRefusal.conflict(
            .wrongState,
            "this is unavailable, because passwords are switched off: people get their accounts through single sign-on")
    }

    package func makeProofLink(for email: String, by admin: Account) async throws -> FreshLink {
        try await makeLink { try $0.accounts.makeProofLink(code: $1, for: email, by: admin) }
    }

    package func makeInvitationLink(for email: String, to tenant: String, by admin: Account) async throws -> FreshLink {
        try await makeLink { try $0.accounts.makeInvitationLink(code: $1, for: email, to: tenant, by: admin) }
    }

    func makeLink(
        _ decide: @escaping @Sendable (inout Draft, _ code: String) throws -> OneTimeLink
    ) async throws -> FreshLink {
        let code = FreshLink.newCode()
        let link = try await store.change { try decide(&$0, code) }
        return FreshLink(link, code: code)
    }

    /// The account whose password a link sets.
    package func account(ofPasswordLink code: String) async throws -> Account {
        try await requirePasswords()
        return try await store.read { try $0.accounts.passwordLink(code, at: clock.now).account }
    }

    package func resetPassword(code: String, to password: String) async throws -> Account {
        // The link is checked first, so that strangers cannot keep the portal busy with hashes.
        RequestTrail.note(try await account(ofPasswordLink: code))
        let hash = try await hash(password, "newPassword")
        return try await store.change { try $0.accounts.resetPassword(code: code, hash: hash, by: state.signInRules) }
    }

    package func invitation(code: String, for account: Account) async throws -> Invitation {
        try await store.read { try $0.accounts.invitation(code, for: account, at: clock.now) }
    }

    package func acceptInvitation(code: String, by account: Account) async throws -> Invitation {
        try await store.change { try $0.accounts.acceptInvitation(code: code, by: account) }
    }
}
