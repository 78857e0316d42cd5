// SPDX-License-Identifier: Apache-2.0

internal import Synchronization

/// Bounds the mail with one-time links that visitors can cause. A limit allows one use more than its burst.
final class LinkMailing: Sendable {
    private static let waitingCountMax = 1_000

    /// For each account, or each client address of a visitor who has not signed in.
    let senders = UseLimit(perSecond: 1.0 / 60, burst: 29)
    /// For each mailbox and kind of link, so that the portal cannot be made to flood somebody.
    let recipients = UseLimit(perSecond: 1.0 / 1_200, burst: 2)
    private let forgotten = Mutex<Set<String>>([])

    /// Notes an address whose password is said to be forgotten. A job looks at it, so that neither the answer to the
    /// visitor nor the time that it takes tells whether the address has an account.
    func noteForgottenPassword(of email: String) throws {
        let isNoted = forgotten.withLock { waiting in
            guard waiting.count < Self.waitingCountMax else { return false }
            waiting.insert(email)
            return true
        }
        guard isNoted else { throw TooManyUses(seconds: 10) }
    }

    var hasForgottenPassword: Bool { forgotten.withLock { !$0.isEmpty } }

    func nextForgottenPassword() -> String? { forgotten.withLock { $0.popFirst() } }
}
