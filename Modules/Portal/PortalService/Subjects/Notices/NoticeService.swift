// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

/// Whether and how an account gets notices by mail.
package struct MailStatus: Sendable {
    package var mailbox: Mailbox
    package var hasServer: Bool
    /// Whether the address is proved, at least to one of the account's tenants.
    package var isProved: Bool
}

/// An account's notices, and whether it gets them by mail.
package struct NoticeService: SubjectService {
    package let context: ServiceContext

    /// The account's conditions and then its news, each with the newest first.
    package func list(for account: Account) async throws -> [Notice] {
        let stored = try await store.read { try $0.notices.list(for: account, at: clock.now) }
        guard account.isPlatformAdmin else { return stored }
        // The stored notice of a cluster serves only its delivery: it cannot change while the first cluster is down.
        return environments.compactMap(\.health.unstoredNotice) + stored.filter { $0.type != .clusterUnhealthy }
    }

    package func mailStatus(of account: Account) async throws -> MailStatus {
        let (mailbox, isProved) = try await store.read {
            (try $0.deliveries.mailbox(of: account), try $0.deliveries.isReachable(account))
        }
        return MailStatus(mailbox: mailbox, hasServer: messenger.sendsMail, isProved: isProved)
    }

    package func setMail(isOn: Bool, for account: Account) async throws {
        try await store.change { try $0.deliveries.setMail(isOn: isOn, for: account) }
    }

    /// Makes one attempt at a mail to the account's own address.
    ///
    /// - Returns: Why it failed; nil if the mail server took it.
    package func testMail(for account: Account) async throws -> String? {
        let status = try await mailStatus(of: account)
        guard status.hasServer else { throw TenancyRefusal.conflict(.wrongState, "\(Undeliverable.noMailServer)") }
        guard status.isProved else {
            throw TenancyRefusal.conflict(.wrongState, "the address gets mail only once it is confirmed")
        }
        try messenger.tests.use(account.email, at: clock.instant)
        var trouble: String?
        do {
            let notice = Notice.test(to: .account(account.email), about: account.email, path: "/notices", by: account)
            try await messenger.mail(notice, to: account.email, id: Secret.random(count: 24))
        } catch {
            trouble = "\(error)"
        }
        try await store.change { [trouble] in try $0.deliveries.noteAttempt(atMailbox: account.email, trouble: trouble)
        }
        return trouble
    }
}

extension Notice {
    static func test(to audience: Audience, about: String, path: String, by account: Account) -> Notice {
        Notice(
            .test, key: "test", to: audience, about: about,
            text: "\(account.email) has asked for this test. The portal's notices arrive in the same way.", path: path,
            occurrence: "test-\(Secret.random(count: 12))")
    }
}

extension ClusterHealth {
    fileprivate var unstoredNotice: Notice? {
        guard let warning else { return nil }
        return Notice(
            .clusterUnhealthy, key: "cluster/\(environment)", to: .platform, about: environment, text: warning,
            path: "/cluster"
        ).asCondition(since: since)
    }
}
