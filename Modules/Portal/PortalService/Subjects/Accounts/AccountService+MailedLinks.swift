// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

/// The pages to which mailed links lead. Each takes the parameter `code`.
package enum LinkTarget: String, Sendable {
    case password, invitation
    case proof = "address"
}

extension AccountService {
    /// - Throws: `TooManyUses` if this account or client address has caused too much mail lately.
    func countMail(causedBy sender: String) throws { try state.linkMailing.senders.use(sender, at: clock.instant) }

    /// Has a password link mailed if the address has an account. The caller learns nothing about that.
    ///
    /// - Parameter host: Numeric address of the client.
    package func requestPasswordLink(for email: String, from host: String) async throws {
        try await requirePasswords()
        let email = try Account.validID(of: email)
        try allowMail(.password, to: email, from: host)
        try state.linkMailing.noteForgottenPassword(of: email)
    }

    package func mailInvitation(for email: String, to tenant: String, by admin: Account) async throws {
        _ = try await store.read { try $0.tenant(tenant, for: admin, as: .admin) }
        try allowMail(.invitation, to: Account.id(of: email), from: admin.email)
        let link = try await makeInvitationLink(for: email, to: tenant, by: admin)
        try await mail(
            link, .invitation, subject: "Join the team \(tenant) in Myelin",
            lead: "\(admin.email) invites you to the team \(tenant). Open this link within seven days to join it:",
            remark: registration == .open
                ? "If you have no account yet, you make one with this address on the way."
                : "Sign in with this address. If you cannot, ask a platform administrator for an account.")
    }

    package func mailProofLink(to account: Account) async throws {
        try allowMail(.proof, to: account.email, from: account.email)
        let link = try await makeLink { try $0.accounts.makeProofLink(code: $1, for: account) }
        try await mail(
            link, .proof, subject: "Confirm your address in Myelin",
            lead: "Open this link within seven days to confirm that this address is yours:",
            remark: "If you have made no account, ignore this mail, and do not pass it on.")
    }

    package func proveAddress(code: String, of account: Account) async throws -> Account {
        try await store.change { try $0.accounts.proveAddress(code: code, of: account, by: state.signInRules) }
    }

    fileprivate func mailPasswordLink(to email: String) async throws {
        let code = FreshLink.newCode()
        guard let link = try await store.change({ try $0.accounts.makeMailedPasswordLink(code: code, for: email) })
        else {
            return
        }
        try await mail(
            FreshLink(link, code: code), .password, subject: "A new password for Myelin",
            lead: "Open this link within a day to set a new password:",
            remark: "If you have not asked for it, ignore this mail. Your password stays as it is.")
    }

    /// Counts a mail against the limits of its sender and its recipient, whether the recipient has an account or not.
    private func allowMail(_ target: LinkTarget, to email: String, from sender: String) throws {
        guard messenger.sendsMail else {
            throw TenancyRefusal.conflict(
                .notConfigured, "this portal sends no mail: an administrator can make a link and pass it on")
        }
        try countMail(causedBy: sender)
        try state.linkMailing.recipients.use("\(target) \(email)", at: clock.instant)
    }

    private func mail(_ link: FreshLink, _ target: LinkTarget, subject: String, lead: String, remark: String)
        async throws
    {
        let url = "\(messenger.portal)/\(target.rawValue)?code=\(link.code)"
        do {
            try await messenger.mail(to: link.email, subject: subject, text: "\(lead)\n\n\(url)\n\n\(remark)\n")
        } catch let error where !(error is CancellationError) {
            throw TenancyRefusal.conflict(.upstreamRefused, "the mail to \(link.email) could not be sent: \(error)")
        }
    }
}

extension Job {
    /// Mails the password links that visitors of this portal have asked for.
    package static let passwordLinks = Job.repeating("password links", seconds: 1) { worker in
        while let email = worker.service.accounts.state.linkMailing.nextForgottenPassword() {
            try await worker.service.accounts.mailPasswordLink(to: email)
        }
    }
    .woken(by: [.pending { $0.accounts.state.linkMailing.hasForgottenPassword }])
}
