// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Replication
internal import Settings
internal import ShareGroups
internal import StorageEngine
internal import WireProtocol

/// Drives one share partition while this shard leads its partition and a session uses it.
///
/// Requests change the core at once. What follows from them is done in a `turn` after the round, so that the
/// acknowledgements and acquisitions of one round share a save.
final class SharePartitionDriver {
    /// The pause after a read that found nothing where records should be, as when the disk is busy.
    private static let stallMilliseconds: Int64 = 50
    /// How long a member keeps the lock of a record that was withheld from it, and so gets on with other records.
    private static let passingMilliseconds: Int64 = 250

    let key: ShareKey
    let partition: Partition
    unowned let shard: BrokerShard
    private(set) var core: SharePartition
    private(set) var settings: ShareSettings
    /// The member that fetched last. Dead letters are written with its rights.
    private(set) var client: ClientIdentity
    /// The dead letters of records below this are masked: a member with a masked grant may have given them up.
    private(set) var maskedEnd = Offset.zero
    private(set) var isStopped = false
    private var members: [ShareSessionID: ClientIdentity] = [:]
    private var replies: [RequestToken: (ShareRefusal?) -> Void] = [:]
    private var lastToken = RequestToken(0)
    /// The fetches that wait for records, the longest first.
    private var waiting: [ShareWatch] = []
    /// Present while the partition wakes this driver.
    private var watch: UInt64?
    private var stalledUntil: Instant?
    private var isTurnDue = false
    private let timer = DeadlineTimer()
    /// The bytes for each offset in the latest read, which size the next one.
    private var offsetByteCount = BrokerShard.coldByteCountMax

    init(_ key: ShareKey, of partition: Partition, for client: ClientIdentity, on shard: BrokerShard) {
        (self.key, self.partition, self.client, self.shard) = (key, partition, client, shard)
        settings = ShareSettings(of: key.group, reading: partition.topic, on: shard)
        core = SharePartition(leaderEpoch: partition.leaderEpoch, rules: settings.rules)
    }

    /// Changes the core, and plans the turn that carries the change out.
    func change<Value>(_ body: (inout SharePartition) -> Value) -> Value {
        catchUp()
        defer { plan() }
        return body(&core)
    }

    /// Stops because this broker no longer leads. Waiting requests are told so.
    func resign() {
        var effects: [SharePartition.Effect] = []
        core.resign(at: shard.now, into: &effects)
        stop()
        for effect in effects { perform(effect) }
        while let watch = waiting.popLast() { watch.look() }
    }

    // MARK: Requests

    func attach(_ session: ShareSessionID, of client: ClientIdentity) {
        self.client = client
        members[session] = client
        change { $0.attach(session) }
    }

    func detach(_ session: ShareSessionID) {
        members[session] = nil
        change { $0.detach(session) }
    }

    /// Takes back records that a masked member cannot get. They wait for a member that reads in full, at the cost of
    /// no attempt. If the partition has none, they are rejected, since they would hold up the group for ever.
    func withhold(_ records: [AcquiredRecords], from session: ShareSessionID) {
        if members.values.contains(where: { !isMasked(for: $0) }) {
            shard.schedule(afterMilliseconds: Self.passingMilliseconds) { [weak self] in
                if self?.isStopped == false { self?.change { $0.withdraw(records, from: session) } }
            }
            return
        }
        let offsets = records.map(\.offsets)
        // If this is refused, the locks have ended, and the records are delivered again.
        acknowledge(offsets.map { Acknowledgement($0, .reject) }, by: session) { [self] refusal in
            guard refusal == nil, !core.rules.writesDeadLetters, let first = offsets.first, let last = offsets.last
            else { return }
            shard.logger.warning(
                "share group '\(key.group)' drops the records of \(partition.folder) that cannot be masked, from offset \(first.lowerBound) to \(last.upperBound.rawValue - 1)",
                limitedBy: "withheld share records")
        }
    }

    func acknowledge(
        _ acknowledgements: [Acknowledgement], by session: ShareSessionID, reply: @escaping (ShareRefusal?) -> Void
    ) {
        catchUp()
        lastToken = lastToken.next
        do throws(ShareRefusal) {
            try core.acknowledge(acknowledgements, by: session, lastToken, at: shard.now)
        } catch {
            return reply(error)
        }
        replies[lastToken] = reply
        plan()
    }

    /// The offset of the first record that a fetch could acquire now.
    private var readableOffset: Offset? {
        let bound = settings.readsCommitted ? partition.lastStableOffset : partition.highWatermark
        return core.nextOffset.flatMap { $0 < bound && stalledUntil == nil ? $0 : nil }
    }

    /// Reads the batches that a fetch could acquire records of: at least one, if there is any.
    func read(for appetite: Appetite, byteCountMax: Int, reply: @escaping (Result<ReadBatches, ReadFailure>) -> Void) {
        guard let offset = readableOffset else { return reply(.success(ReadBatches())) }
        // Twice the estimate, since records differ and the first batch may be partly finished.
        let estimate = 2 * Int(min(appetite.recordCount, core.rules.lockCountMax)) * offsetByteCount
        readBatches(from: offset, byteCountMax: min(byteCountMax, estimate), committed: settings.readsCommitted) {
            [self] result in
            if case .success(let read) = result, !read.spans.isEmpty {
                offsetByteCount = read.offsetByteCount
            } else {
                stalledUntil = shard.now.advanced(byMilliseconds: Self.stallMilliseconds)
                plan()
            }
            reply(result)
        }
    }

    func readBatches(
        from offset: Offset, byteCountMax: Int, committed: Bool,
        reply: @escaping (Result<ReadBatches, ReadFailure>) -> Void
    ) {
        ReadBatches.read(
            of: partition, from: offset, byteCountMax: byteCountMax, committed: committed, on: shard, reply: reply)
    }

    /// - Parameter saved: Called later if there are records. They may be sent if it gets nil.
    func acquire(
        from read: ReadBatches, _ appetite: Appetite, for session: ShareSessionID, of client: ClientIdentity,
        saved: @escaping (ShareRefusal?) -> Void
    ) -> [AcquiredRecords] {
        guard !read.spans.isEmpty else { return [] }
        lastToken = lastToken.next
        let acquired = change { $0.acquire(from: read.spans, appetite, for: session, lastToken, at: shard.now) }
        guard let end = acquired.last?.offsets.upperBound else { return [] }
        replies[lastToken] = saved
        if isMasked(for: client) { maskedEnd = max(maskedEnd, end) }
        return acquired
    }

    /// Whether the topic has fields that the client may not see, also if it has lost all its rights.
    func isMasked(for client: ClientIdentity) -> Bool {
        guard let authorizer = shard.authorizer, !shard.masking.isOpen(key.partition.topic) else { return false }
        return !authorizer.allows(client, .read, .topic, partition.topic)
            || authorizer.masks(partition.topic, for: client)
    }

    /// Has a fetch look again when there are records, after the fetches that have waited longer.
    func enqueue(_ watch: ShareWatch) {
        waiting.append(watch)
        shard.markAwaited(partition)
        plan()
    }

    func dequeue(_ watch: ShareWatch) { waiting.removeAll { $0 === watch } }

    // MARK: Turns

    /// Tells the core of changed settings and of retention.
    private func catchUp() {
        if settings.imageOffset != shard.imageOffset {
            settings = ShareSettings(of: key.group, reading: partition.topic, on: shard)
            core.rules = settings.rules
        }
        core.logStarts(at: partition.startOffset)
    }

    private var hasNews: Bool { !waiting.isEmpty && (readableOffset != nil || shard.isDraining) }

    private func plan() {
        guard !isStopped, !isTurnDue else { return }
        let deadline = [core.nextDeadline, stalledUntil].compactMap(\.self).min()
        if hasNews || core.isIdle || deadline ?? .distantFuture <= shard.now {
            isTurnDue = true
            shard.schedule(afterMilliseconds: 0) { [weak self] in self?.turn() }
            return
        }
        timer.follow(deadline, on: shard) { [weak self] in self?.turn() }
        // Producers pay for a watcher, so there is one only while a fetch waits.
        if waiting.isEmpty {
            if let watch = watch.take() { partition.unwatch(watch) }
        } else if watch == nil {
            let id = shard.nextWatch()
            partition.watch(id) { [weak self] in self?.plan() }
            watch = id
        }
    }

    private func turn() {
        guard !isStopped else { return }
        // The answers that a resigning leader gives can let a connection go on to a request that makes a new driver.
        guard partition.isLeader, partition.leaderEpoch == core.leaderEpoch else { return resign() }
        isTurnDue = true
        if stalledUntil ?? .distantFuture <= shard.now { stalledUntil = nil }
        catchUp()
        // A fetch that gets nothing goes to the back of the queue, and waits for the next turn.
        for _ in waiting.indices where hasNews { waiting.removeFirst().look() }
        var effects: [SharePartition.Effect] = []
        core.advance(to: shard.now, into: &effects)
        for effect in effects { perform(effect) }
        isTurnDue = false
        if core.isIdle { stop() } else { plan() }
    }

    private func stop() {
        guard !isStopped else { return }
        isStopped = true
        timer.cancel(on: shard)
        if let watch = watch.take() { partition.unwatch(watch) }
        shard.queues.drop(self)
    }

    private func perform(_ effect: SharePartition.Effect) {
        switch effect {
        case .open: open()
        case .save(let lease, let revision, let state):
            shard.queues.keep(.init(key, state, in: core.leaderEpoch, lease: lease, revision: revision)) {
                [self] reply in
                let refusal: ShareRefusal? = if case .failure(let refusal) = reply { refusal } else { nil }
                change { $0.saved(revision: revision, refusal, at: shard.now) }
            }
        case .answer(let token, let refusal): replies.removeValue(forKey: token)?(refusal)
        case .writeDeadLetters(let runs):
            writeDeadLetters(of: runs) { [self] offsets in change { $0.wroteDeadLetters(of: offsets, at: shard.now) } }
        }
    }

    // MARK: Opening

    private func open() {
        // A search by time may need the object store, which a group that has a state must not wait for.
        guard case .byDuration = settings.offsetReset else { return openOrCreate() }
        shard.queues.keep(.init(key, nil, in: core.leaderEpoch)) { [self] reply in
            if case .success(nil) = reply, !isStopped { openOrCreate() } else { opened(reply) }
        }
    }

    private func openOrCreate() {
        let epoch = core.leaderEpoch
        findFirstOffset { [self] first in
            guard let first, !isStopped else { return opened(.failure(.unavailable)) }
            shard.queues.keep(.init(key, ShareState(end: first, logEpoch: epoch), in: epoch)) { [self] in opened($0) }
        }
    }

    /// Where a group begins that has no state yet (`share.auto.offset.reset`); nil if the log cannot be read.
    private func findFirstOffset(_ reply: @escaping (Offset?) -> Void) {
        let end = partition.highWatermark
        switch settings.offsetReset {
        case .earliest: reply(partition.startOffset)
        case .latest: reply(end)
        case .byDuration(let milliseconds):
            let wall = shard.wallClock
            let time = wall.advanced(byMilliseconds: -min(Int64(milliseconds), wall.rawValue))
            shard.lookup.offset(in: partition, atOrAfter: time) { reply(try? $0.map { $0 ?? end }.get()) }
        }
    }

    private func opened(_ reply: ShareStore.Reply) {
        guard !isStopped else { return }
        guard case .success(let stored?) = reply else { return begin(reply.flatMap { _ in .failure(.unavailable) }) }
        // After an unclean election or a failback, the partition has other records where the state's epoch has lost
        // its own. The end is taken now, because records that arrive during the look are new to the group.
        let written = partition.log.writtenOffset
        let cut = { [self] (epochEnd: EpochEnd?) in
            var stored = stored
            stored.state.truncate(to: min(epochEnd?.endOffset ?? written, written))
            begin(.success(stored))
        }
        guard stored.state.logEpoch != .none else { return cut(nil) }
        shard.lookup.endOffset(of: stored.state.logEpoch, in: partition) { [self] found in
            if case .success(let end) = found { cut(end) } else { begin(.failure(.unavailable)) }
        }
    }

    private func begin(_ result: Result<StoredShare, ShareRefusal>) {
        guard !isStopped else { return }
        // The stored state does not say which member has given a record up.
        if shard.authorizer != nil, let last = try? result.get().state.runs.last(where: { $0.cause != nil }) {
            maskedEnd = max(maskedEnd, last.offsets.upperBound)
        }
        change { $0.opened(result, at: shard.now) }
        catchUp()
    }
}
