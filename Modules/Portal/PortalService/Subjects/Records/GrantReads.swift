// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Synchronization
internal import Tenancy

/// The reads in the portal that a job has yet to store, so that no read waits for that write or fails with it.
///
/// It has one entry at most for each account and each topic that the account may read.
final class GrantReads: Sendable {
    private struct Read {
        let topic: OwnedTopic
        let account: Account
        let time: Timestamp
    }

    private let reads = Mutex<[String: Read]>([:])

    fileprivate var isEmpty: Bool { reads.withLock { $0.isEmpty } }

    func note(_ topic: OwnedTopic, readBy account: Account, at time: Timestamp) {
        reads.withLock { $0["\(topic.id) \(account.email)"] = Read(topic: topic, account: account, time: time) }
    }

    /// Stores some of the reads. They stay noted if that fails.
    fileprivate func save(in store: TenancyStore) async throws {
        let batch = reads.withLock { Array($0.prefix(PortalWorker.batchCount)) }
        guard !batch.isEmpty else { return }
        try await store.changeIfNeeded { draft in
            for (_, read) in batch { try draft.grants.noteRead(of: read.topic, by: read.account, at: read.time) }
        }
        reads.withLock { reads in
            for (key, _) in batch { reads[key] = nil }
        }
    }
}

package enum GrantReadJobs {
    package static let saving = Job.repeating("grant reads", seconds: 1) {
        try await $0.service.records.grantReads.save(in: $0.store)
    }
    .woken(by: [.pending { !$0.records.grantReads.isEmpty }])

    /// Its period is within `GrantRead.precisionMilliseconds`, so a new platform's first grants count as watched.
    package static let upkeep = Job.repeating("grant read upkeep", seconds: 600) { worker in
        guard try await worker.service.home.hasTenants() else { return }
        try await worker.store.changeIfNeeded { try $0.grants.beginNotingReads() }
        try await worker.store.expire(GrantRead.self, where: "expiresAt", upTo: worker.clock.expiryTime)
    }
}
