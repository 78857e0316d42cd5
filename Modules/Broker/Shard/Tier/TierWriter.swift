// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import DequeModule
internal import Metadata
package import Primitives
internal import Settings
internal import StorageEngine
internal import Tiering

/// Gives turns to the tiered partitions that one shard leads, and sends their commits together.
///
/// Partitions wait in the order in which their work became due, and each turn is small, so none starves. The turns
/// under way have a limit in number and in memory. A shard that leads no tiered partition sets no timer.
/// - SeeAlso: docs/contributing/internals/tier.md
package final class TierWriter {
    private static let turnCountMax = 32
    /// Far below the size limit of a command.
    private static let commitCountMax = 1_000

    /// The simulator lowers this, so that its short runs have pages.
    package var pagePieceCountMax = ManifestPage.pieceCountMax

    private unowned let shard: BrokerShard
    private var leaders: [PartitionID: TierLeader] = [:]
    /// Uploads wait apart, so that a lack of memory or the rate limit delays nothing else.
    private var uploads = Deque<TierLeader>()
    private var chores = Deque<TierLeader>()
    private var turnCount = 0
    /// The shard's share of the memory for pieces under way. It may always have one piece.
    private lazy var byteCountMax: Int = shard.node.settings[.tierUploadBufferBytes] / shard.node.shardCount
    private var reservedByteCount = 0
    /// Whether the store has failed the latest turn. Until a turn succeeds, only one begins in each interval.
    private var isStoreFailing = false
    private var isTicking = false
    private var isStartDue = false
    private var unsent = Deque<TierLeader>()
    private var isSending = false
    /// That of the store when the leaders were last compared with it.
    private var claim: UInt32 = 0
    /// Every shard is charged with the uploads of all, so each has its own copy of the broker's debt.
    private var rate: (limit: RateLimit, paidUntil: Instant)?

    init(shard: BrokerShard) { self.shard = shard }

    /// Nil unless the partition is tiered and this shard leads it.
    package subscript(id: PartitionID) -> TierLeader? { leaders[id] }

    /// Takes note of a new claim to the store and of new partition counts.
    func follow(_ delta: MetadataDelta) {
        if claim != shard.image.storeClaim {
            claim = shard.image.storeClaim
            for partition in leaders.keys.sorted().compactMap({ shard.partitions[$0] }) {
                shard.updates.followTier(of: partition)
            }
        }
        guard !leaders.isEmpty else { return }
        let grown = delta.topics.filter { $0.partitions.contains { $0.old == nil } }.map(\.name)
        for partition in shard.partitions(ofTopics: Set(grown)) { leaders[partition.id]?.isOutlineCurrent = false }
    }

    /// Begins, updates or ends the work for a partition whose role, folder or pointer may have changed.
    func follow(_ partition: Partition) {
        let tier = shard.image.tier(of: partition.id.topic)
        guard partition.isLeader, let tier else { return forget(partition.id) }
        let (folder, pointer) = (tier.folder.partition(partition.id.index), tier.pointer(of: partition.id.index))
        if let leader = leaders[partition.id], leader.folder == folder, leader.claim == shard.image.storeClaim,
            leader.follow(pointer)
        {
            return
        }
        forget(partition.id)
        let leader = TierLeader(of: partition, in: folder, at: pointer, on: shard)
        leaders[partition.id] = leader
        consider(leader)
        tickLater()
    }

    /// Lets the partitions begin at once if the broker has got its lease, and fails their requests if it may only read.
    func followStanding() {
        shard.metrics.tier.isReadOnly = shard.store?.standing == .reader
        for leader in leaders.sorted(by: { $0.key < $1.key }).map(\.value) {
            // The owner may change the folder, so the leader must look at it again before it goes on.
            if shard.metrics.tier.isReadOnly { leader.isVerified = false }
            leader.failOverdueRequests()
            consider(leader)
        }
    }

    func forget(_ id: PartitionID) { leaders.removeValue(forKey: id)?.stop() }

    /// Fails the waiting requests, because a shard that is stopping begins no more turns.
    func drain() {
        for id in leaders.keys.sorted() { leaders[id]?.answerRequests { _ in .failure(.notLeader) } }
    }

    func abandon() { (leaders, uploads, chores, unsent) = ([:], [], [], []) }

    /// How far retention may remove the local segments of a replica.
    ///
    /// The follower of a tiered partition decides nothing: it removes what lies before its leader's log start.
    func retentionBound(of partition: Partition) -> Offset {
        guard partition.settings.tier != nil else { return partition.highWatermark }
        return leaders[partition.id]?.retentionBound ?? partition.log.logStartOffset
    }
}

// MARK: Turns

extension TierWriter {
    private var intervalMilliseconds: Int64 { Int64(shard.node.settings[.tierTaskIntervalMilliseconds]) }

    private func tickLater() {
        guard !isTicking, !leaders.isEmpty else { return }
        isTicking = true
        shard.schedule(afterMilliseconds: intervalMilliseconds) { [self] in
            shard.walk(leaders.values.lazy.map(\.partition)) { [self] in
                leaders[$0.id]?.tick()
            } then: { [self] in
                endTick()
            }
        }
    }

    private func endTick() {
        if isStoreFailing { _ = maybeStartTurn() }
        startSoon()
        isTicking = false
        tickLater()
    }

    /// Puts a partition in line for the work that is due.
    func consider(_ leader: TierLeader) {
        guard leader.isReady else { return }
        if !leader.awaitsUpload, leader.dueUpload() != nil {
            leader.awaitsUpload = true
            uploads.append(leader)
        }
        if !leader.awaitsChore, leader.dueChore() != nil {
            leader.awaitsChore = true
            chores.append(leader)
        }
        if leader.awaitsUpload || leader.awaitsChore { startSoon() }
    }

    /// Turns begin from a timer, so that none begins inside another or while the shard applies metadata.
    private func startSoon() {
        guard !isStartDue, !uploads.isEmpty || !chores.isEmpty else { return }
        isStartDue = true
        shard.schedule(afterMilliseconds: 0) { [self] in
            isStartDue = false
            if !isStoreFailing, maybeStartTurn() { startSoon() }
        }
    }

    private func maybeStartTurn() -> Bool {
        guard !shard.isDraining, turnCount < Self.turnCountMax else { return false }
        while let leader = chores.popFirst() {
            leader.awaitsChore = false
            guard leader.isReady, let chore = leader.dueChore() else { continue }
            turnCount += 1
            leader.begin(chore)
            return true
        }
        // A partition that is busy with a chore keeps its place.
        while !isThrottled, let place = uploads.firstIndex(where: { !$0.isBusy }) {
            let leader = uploads[place]
            let upload = leader.isReady ? leader.dueUpload(byteCountMax: uploadByteCountMax) : nil
            if let upload, reservedByteCount > 0, reservedByteCount + upload.byteCount > byteCountMax { return false }
            uploads.remove(at: place).awaitsUpload = false
            guard let upload else { continue }
            turnCount += 1
            reservedByteCount += upload.byteCount
            charge(upload.byteCount)
            leader.begin(upload)
            return true
        }
        return false
    }

    /// What one upload may take, or one piece if that is more.
    private var uploadByteCountMax: Int { isStoreFailing || rate != nil ? 0 : byteCountMax }

    /// Ends the part of a turn that uses the store.
    func release(byteCount: Int, after fault: TierFault?) {
        turnCount -= 1
        reservedByteCount -= byteCount
        if case .store = fault { isStoreFailing = true } else if fault == nil { isStoreFailing = false }
        startSoon()
    }
}

// MARK: The rate limit

extension TierWriter {
    /// Whether the broker has uploaded more than `remote.log.manager.copy.max.bytes.per.second` allows so far.
    var isThrottled: Bool {
        followRate()
        return rate.map { $0.paidUntil > shard.now } ?? false
    }

    private func followRate() {
        let perSecond = shard.configs.settings[.tierCopyBytesPerSecondMax]
        guard perSecond != .max else { return rate = nil }
        guard rate?.limit.perSecond != Double(perSecond) else { return }
        // Throttled uploads begin at a tick, so the time between two ticks must not be lost.
        let burst = min(intervalMilliseconds, 60_000) * 1_000_000
        let (limit, now) = (RateLimit(perSecond: Double(perSecond), burstNanoseconds: burst), shard.now)
        rate = (limit, rate.map { limit.paidUntil($0.paidUntil, under: $0.limit, at: now) } ?? now)
    }

    private func charge(_ byteCount: Int) {
        guard rate != nil else { return }
        for target in 0..<shard.node.shardCount { shard.tell(target) { $0.tierWriter.pay(byteCount) } }
    }

    private func pay(_ byteCount: Int) {
        followRate()
        guard let (limit, paidUntil) = rate else { return }
        rate = (limit, limit.paidUntil(paidUntil, using: Double(byteCount), at: shard.now))
    }
}

// MARK: Commits

extension TierWriter {
    /// Sends a leader's proposal with the next command. One command is under way at a time.
    func send(proposalOf leader: TierLeader) {
        unsent.append(leader)
        sendNext()
    }

    private func sendNext() {
        guard !isSending else { return }
        var batch: [(leader: TierLeader, commit: TierCommit)] = []
        while batch.count < Self.commitCountMax, let leader = unsent.popFirst() {
            guard let commit = leader.proposal?.commit else { continue }
            // Without a lease, the leader tries again at its next tick.
            if leader.hasLease { batch.append((leader, commit)) } else { leader.answered(commit, refusal: nil) }
        }
        guard !batch.isEmpty else { return }
        isSending = true
        shard.command(CommitTier(broker: shard.node.id, commits: batch.map(\.commit))) { [self, batch] answer in
            for (place, sent) in batch.enumerated() {
                sent.leader.answered(sent.commit, refusal: Self.refusal(at: place, in: answer))
            }
            isSending = false
            sendNext()
        }
    }

    private static func refusal(at place: Int, in answer: Result<CommitTier.Outcome, SubmitRefusal>) -> String? {
        switch answer {
        case .failure(let refusal): return refusal.description
        case .success(let outcomes):
            guard place < outcomes.count, case .failure(let refusal) = outcomes[place] else { return nil }
            return "\(refusal)"
        }
    }
}
