// SPDX-License-Identifier: Apache-2.0

internal import Synchronization

/// The memory and the descriptors that a broker's unsent responses may take. All its shards share it.
///
/// A user may hold as much as is still free. One alone thus takes half, and each further one leaves some to the next.
/// - SeeAlso: docs/contributing/decisions/0021-limits.md
package final class ResponseBudget: Sendable {
    /// Up to this size, a response neither counts nor waits. The socket takes it at once, and it needs no descriptor.
    package static let smallByteCount = BrokerShard.copiedByteCountMax

    private struct Known { weak var account: ResponseAccount? }

    fileprivate let byteCountMax: Int
    fileprivate let descriptorCountMax: Int
    fileprivate let bytes = Atomic(0)
    fileprivate let descriptors = Atomic(0)
    private let accounts = Mutex<[String: Known]>([:])

    package init(byteCountMax: Int, descriptorCountMax: Int) {
        (self.byteCountMax, self.descriptorCountMax) = (byteCountMax, descriptorCountMax)
    }

    package var heldByteCount: Int { bytes.load(ordering: .relaxed) }
    package var heldDescriptorCount: Int { descriptors.load(ordering: .relaxed) }

    /// The account of a user. It exists for as long as a connection or a response refers to it.
    package func account(of user: String) -> ResponseAccount {
        accounts.withLock { accounts in
            if let known = accounts[user]?.account { return known }
            let account = ResponseAccount(of: user, in: self)
            accounts[user] = Known(account: account)
            return account
        }
    }

    fileprivate func forget(_ user: String) {
        // A successor is released outside the lock, because its `deinit` would take it again.
        let successor = accounts.withLock { accounts -> ResponseAccount? in
            if let successor = accounts[user]?.account { return successor }
            accounts[user] = nil
            return nil
        }
        withExtendedLifetime(successor) {}
    }
}

/// One user's part of the `ResponseBudget`.
package final class ResponseAccount: Sendable {
    /// Once large responses have ended, each one gets this fraction of what the user may still take.
    private static let scarceDivisor = 128

    private let user: String
    private let budget: ResponseBudget
    private let bytes = Atomic(0)
    private let descriptors = Atomic(0)
    /// The user's fetches that wait in the `RoomQueue` of any shard.
    let waitingCount = Atomic(0)

    fileprivate init(of user: String, in budget: ResponseBudget) { (self.user, self.budget) = (user, budget) }

    deinit { budget.forget(user) }

    /// How much less the user holds than is free.
    private var marginByteCount: Int { budget.byteCountMax - budget.heldByteCount - bytes.load(ordering: .relaxed) }

    /// Whether the user may begin another response that is not small.
    package var hasRoom: Bool { marginByteCount > 0 }

    /// Whether the user may take another descriptor.
    package var hasDescriptor: Bool {
        descriptors.load(ordering: .relaxed) < budget.descriptorCountMax - budget.heldDescriptorCount
    }

    /// How many bytes may be added to a response that has `byteCount`.
    ///
    /// Large responses get only the first half of the budget, so that the second serves many more consumers.
    package func room(after byteCount: Int = 0) -> Int {
        let margin = marginByteCount
        return max(0, (margin - budget.byteCountMax / 2) / 2, margin / Self.scarceDivisor - byteCount)
    }

    fileprivate func add(byteCount: Int, descriptorCount: Int) {
        if byteCount != 0 {
            bytes.add(byteCount, ordering: .relaxed)
            budget.bytes.add(byteCount, ordering: .relaxed)
        }
        if descriptorCount != 0 {
            descriptors.add(descriptorCount, ordering: .relaxed)
            budget.descriptors.add(descriptorCount, ordering: .relaxed)
        }
    }
}

/// What one response holds of its user's account. The end of the last reference gives it back, so it cannot leak.
package final class ResponseCharge: Sendable {
    private let account: ResponseAccount
    private let bytes = Atomic(0)
    private let descriptors = Atomic(0)

    package init(to account: ResponseAccount) { self.account = account }

    deinit { set(byteCount: 0, descriptorCount: 0) }

    package func set(byteCount: Int, descriptorCount: Int) {
        account.add(
            byteCount: byteCount - bytes.exchange(byteCount, ordering: .relaxed),
            descriptorCount: descriptorCount - descriptors.exchange(descriptorCount, ordering: .relaxed))
    }
}
