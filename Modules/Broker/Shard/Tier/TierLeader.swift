// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
internal import ObjectStorage
package import Primitives
internal import Settings
internal import StorageEngine
internal import Tiering

/// The leader of one tiered partition in one epoch: the only writer of the partition's manifests.
///
/// It works in turns, which `TierWriter` gives out. A turn does one thing and makes at most one commit, and it lasts
/// until the shard's metadata has that commit. Only one turn runs at a time. A turn that fails leaves nothing but
/// garbage.
/// - SeeAlso: docs/contributing/internals/tier.md
package final class TierLeader {
    /// The kinds of turns.
    enum Work {
        case upload
        /// Stores the `Receipt` of the commit in effect.
        case confirm
        /// Checks the folder, moves the start, and keeps the topic's outline in the manifest current.
        case review
        case swap
        case collect
        case sweep
    }

    unowned let shard: BrokerShard
    let partition: Partition
    let folder: PartitionFolder
    let epoch: LeaderEpoch
    /// Another cluster may have written before each claim of the store, so a leader does not outlast one.
    let claim: UInt32
    /// The one in the shard's metadata. Nil before the partition's first commit.
    var pointer: TierPointer?
    /// False once the leadership or the tier has ended. A turn under way then stops at its next step.
    private(set) var isActive = true
    /// Whether the partition is in the writer's line for uploads, and in that for other work.
    var (awaitsUpload, awaitsChore) = (false, false)

    /// `reservedByteCount` is nil once the turn has given its place back to the writer.
    private var turn: (work: Work, reservedByteCount: Int?)?
    private var lastWork = Work.review
    /// The latest failure, until that work succeeds or is no longer due.
    private var failure: (work: Work, fault: TierFault, backoff: Backoff, retryAt: Instant)?
    var proposal: Proposal?
    /// The highest sequence that a manifest of this leader has had, committed or not.
    var lastSequence: Int64

    /// Whether the store was seen to have the pointer's manifest and no later commit. Nothing is changed or deleted
    /// otherwise, in the store or on the disk.
    var isVerified = false
    /// The latest receipt that the leader has stored, or has seen in the store.
    var storedReceipt: ObjectName?
    /// Whether the manifest is known to have the topic's present settings and partition count.
    var isOutlineCurrent = false
    /// The first piece of the tier, which tells when retention has work. Nil if there is none, or it is not known.
    var oldest: PieceEntry?
    /// The transactions that the manifest may omit have their markers below this offset. Nil until that is known.
    var markersEnd: Offset?
    /// The latest that has ended. It serves every upload until its transactions' markers are in the tier.
    var markerSearch = MarkerSearch(for: [])

    /// The records below this offset do not wait for a piece to fill.
    var urgentEnd = Offset.zero
    /// Since when stable records after `urgentEnd` have waited.
    var waitingSince: Instant?
    /// Since when the partition has waited for an upload to succeed; nil if none is due.
    package internal(set) var uploadDueSince: Instant?

    var firstUpload: FirstUpload?
    var pace: CommitPace

    var garbage: GarbageQueue
    /// Until then garbage is deleted sooner than `file.delete.delay.ms` says, because an erasure waits for it.
    var hurriesUntil = Instant(nanoseconds: .min)
    /// Present while a sweep is under way: the last path that it has listed, or the folder's prefix.
    var sweepPosition: String?
    /// The names that a rewrite has taken for its pieces.
    var reserved: Set<ObjectName> = []
    /// What compaction has left to do, as of the commit with this sequence.
    var compactionBacklog: (sequence: Int64, backlog: TierBacklog)?
    var requests: [Request] = []

    init(of partition: Partition, in folder: PartitionFolder, at pointer: TierPointer?, on shard: BrokerShard) {
        (self.shard, self.partition, self.folder, self.pointer) = (shard, partition, folder, pointer)
        (epoch, claim) = (partition.leaderEpoch, shard.image.storeClaim)
        lastSequence = pointer?.sequence ?? 0
        pace = CommitPace(milliseconds: Int64(shard.node.settings[.tierCommitPaceMilliseconds]), at: shard.now)
        garbage = GarbageQueue(graceMilliseconds: partition.settings.log.fileDeleteDelayMilliseconds, at: shard.now)
    }

    /// Why the partition's work has stopped; nil while it goes well.
    package var fault: TierFault? {
        switch shard.store?.refusal {
        case .noLease: shard.store?.outage.map { .store($0.fault) } ?? failure?.fault
        case let refusal?: .notOwner(refusal)
        case nil: proposal?.refusal.map(TierFault.unconfirmed) ?? failure?.fault
        }
    }

    /// Whether the cluster may change the store. Without a store, the first turn reports that.
    var hasLease: Bool { shard.store?.standing.mayWrite ?? true }

    var policy: TierPolicy { partition.settings.tier ?? TierPolicy() }
    var hasPieces: Bool { pointer.map { $0.start < $0.end } ?? false }
    var isBusy: Bool { turn != nil }
    /// Whether a swap may still be committed, even if its caller has been told that it failed.
    var isSwapping: Bool { turn?.work == .swap }
    var isUploading: Bool { turn?.work == .upload || firstUpload != nil }

    /// Whether a turn may begin.
    var isReady: Bool { isActive && !isBusy && failure.map { $0.retryAt <= shard.now } ?? true && hasLease }

    func stop() {
        isActive = false
        if proposal.take() != nil { turn = nil }
        answerRequests { _ in .failure(.notLeader) }
    }

    /// Runs once in each `remote.log.manager.task.interval.ms`.
    func tick() {
        let delay = partition.settings.log.fileDeleteDelayMilliseconds
        garbage.graceMilliseconds = shard.now < hurriesUntil ? min(delay, Self.hurriedGraceMilliseconds) : delay
        failOverdueRequests()
        resendProposal()
        if !isBusy { pruneFirstUpload() }
        watchBacklog()
        pace.note(hasExpiredPiece: hasExpiredPiece, at: shard.now)
        freeDiskIfDue()
        shard.tierWriter.consider(self)
        if isReady, !awaitsUpload, !awaitsChore { failure = nil }
    }

    /// Lets the next turn begin without the rest of the pause after a failure.
    func retryNow() { failure?.retryAt = shard.now }

    /// The most pressing work besides an upload.
    func dueChore() -> Work? {
        if isVerified, dueReceipt != nil { return .confirm }
        if isReviewDue { return .review }
        if pendingSwap != nil { return .swap }
        // What closes a gap may be among the objects that no manifest names.
        guard uploadStart >= partition.log.logStartOffset else { return nil }
        guard shard.store?.graceEnd == nil else { return nil }
        // Garbage and uploads take turns, since there may be no end of either.
        if awaitsUpload, lastWork == .collect || lastWork == .sweep, !shard.tierWriter.isThrottled { return nil }
        if garbage.hasDue(at: shard.now) { return .collect }
        return !garbage.isCrowded && (sweepPosition != nil || garbage.isSweepDue(at: shard.now)) ? .sweep : nil
    }
}

// MARK: Turns

extension TierLeader {
    func begin(_ chore: Work) {
        turn = (chore, 0)
        switch chore {
        case .confirm: storeReceipt()
        case .review: review()
        case .swap: swapPieces()
        case .collect: collectGarbage()
        case .sweep: sweep()
        case .upload: preconditionFailure("an upload needs a plan")
        }
    }

    func begin(_ plan: UploadPlan) {
        turn = (.upload, plan.byteCount)
        upload(plan)
    }

    /// Makes a callback that goes on with `body`, or ends the turn if the step has failed or the leadership has ended.
    func then<Value>(_ body: @escaping (Value) -> Void) -> (Result<Value, TierFault>) -> Void {
        { [self] result in
            guard isActive else { return endTurn(.notLeader) }
            switch result {
            case .success(let value): body(value)
            case .failure(let fault): endTurn(fault)
            }
        }
    }

    /// Gives the turn's place and memory back to the writer.
    func release(after fault: TierFault? = nil) {
        guard let byteCount = turn?.reservedByteCount.take() else { return }
        shard.tierWriter.release(byteCount: byteCount, after: fault)
    }

    func endTurn(_ fault: TierFault? = nil) {
        release(after: fault)
        guard let work = turn.take()?.work, isActive else { return }
        lastWork = work
        if let fault { fail(work, with: fault) } else if failure?.work == work { failure = nil }
        answerFulfilledRequests()
        freeDiskIfDue()
        shard.tierWriter.consider(self)
    }

    private func fail(_ work: Work, with fault: TierFault) {
        let isNew = failure?.fault != fault
        var backoff = failure?.backoff ?? Backoff(firstMilliseconds: 100, atMost: 10_000)
        let retryAt = shard.now.advanced(byMilliseconds: backoff.nextMilliseconds())
        failure = (work, fault, backoff, retryAt)
        if work == .review { isOutlineCurrent = false }
        switch fault {
        case .missing, .overtaken: isVerified = false
        default: break
        }
        // A gap stops uploads only, and moving the start is what closes it.
        if fault.isLasting { answerRequests { work != .upload || $0.isFlush ? .failure(fault) : nil } }
        if isNew { report(fault) }
    }

    private func report(_ fault: TierFault) {
        switch fault {
        case .noStore, .missing, .unreadable, .overtaken, .gap:
            shard.logger.error(
                "tiered storage of \(partition.folder) has stopped: \(fault)", limitedBy: "tier has stopped")
        // The store's port and the log report their own faults.
        case .store, .notOwner, .log, .unconfirmed, .copyIsDisabled, .stale, .notLeader, .timedOut: break
        }
    }
}

// MARK: The store

extension TierLeader {
    /// A turn gets this far only after a listing, which has found that there is a store.
    var store: ShardStore {
        guard let store = shard.store else { preconditionFailure("\(partition.folder) is verified without a store") }
        return store
    }

    func newName(_ kind: ObjectName.Kind, at offset: Offset) -> ObjectName {
        let sequence = (pointer?.sequence ?? 0) + 1
        return ObjectName(kind, epoch: epoch, sequence: sequence, offset: offset, nonce: shard.entropy.next())
    }

    /// Replies with the first fault once all requests have ended, so that none outlives its turn.
    func gather<Item>(
        _ items: [Item], _ request: (Item, @escaping (Result<Void, ObjectStoreFault>) -> Void) -> Void,
        reply: @escaping (Result<Void, TierFault>) -> Void
    ) {
        guard !items.isEmpty else { return reply(.success(())) }
        let gathered = Gathering<Result<Void, ObjectStoreFault>>(count: items.count) { results in
            for case .failure(let fault) in results { return reply(.failure(.store(fault))) }
            reply(.success(()))
        }
        for (place, item) in items.enumerated() { request(item) { gathered.set($0, at: place) } }
    }
}
