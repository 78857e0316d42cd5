// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Synchronization
internal import Tenancy

/// The uses of API tokens that a job has yet to store, so that no call waits for that write or fails with it.
///
/// It has one entry at most for each valid token and each account.
final class TokenUses: Sendable {
    private enum User: Hashable {
        case token(id: String)
        /// A person's JWT has no row of its own.
        case account(email: String)
    }

    private let times = Mutex<[User: Timestamp]>([:])

    var isEmpty: Bool { times.withLock { $0.isEmpty } }

    func note(_ holder: Holder, at time: Timestamp) {
        if let token = holder.token {
            guard token.use == .api, token.isNews(useAt: time) else { return }
            times.withLock { $0[.token(id: token.id)] = time }
        } else if holder.account.isNews(activityAt: time) {
            times.withLock { $0[.account(email: holder.account.email)] = time }
        }
    }

    /// Stores some of the uses. They stay noted if that fails.
    func save(in store: TenancyStore) async throws {
        let uses = times.withLock { Array($0.prefix(PortalWorker.batchCount)) }
        guard !uses.isEmpty else { return }
        try await store.change { draft in
            for (user, time) in uses {
                switch user {
                case .token(let id): try draft.accounts.noteUse(ofToken: id, at: time)
                case .account(let email): try draft.accounts.noteActivity(of: email, at: time)
                }
            }
        }
        times.withLock { times in
            for (user, _) in uses { times[user] = nil }
        }
    }
}
