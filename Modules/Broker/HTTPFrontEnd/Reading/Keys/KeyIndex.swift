// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import RecordBatch
internal import RecordText
internal import Shard
internal import Synchronization
internal import Text
internal import Transport

/// Knows where the latest record of each key of one compacted topic is. It has hashes, and neither keys nor values.
///
/// One task runs `follow`, as the broker. Any number of lookups read it meanwhile.
final class KeyIndex: Sendable {
    /// What the index has for a request.
    struct Finding {
        /// The first of the request's names that the topic has or has had.
        var match: (name: KeyName, entry: KeyTable.Entry)?
        var forms: Set<KeyName.Form>
        /// A key that the request may have meant, in a topic whose keys have several forms.
        var similar: KeyName?
    }

    private struct Followed {
        var next = Offset.zero
        var start = Offset.zero
        /// The epoch of the last leader that has confirmed `next`.
        var epoch = LeaderEpoch.none
        var hasReachedEnd = false
    }

    private struct State {
        var table = KeyTable()
        var forms: Set<KeyName.Form> = []
        /// The registry's generation when the index met its first binary key.
        var binarySince: Int?
        var partitions: [Followed] = []
        /// Why the index has stopped for good.
        var end: ReaderRefusal?
        /// Why a partition is not followed at present.
        var obstacle: String?
    }

    static let outdated = ReaderRefusal(503, "The index of the topic's keys is being built again.")

    private static let fetchByteCountMax: Int32 = 1 << 20
    private static let idleMilliseconds: Int64 = 3_600_000
    /// Changes of the registry have an index built again at most this often.
    private static let rebuildMilliseconds: Int64 = 60_000

    /// The topic as it was when the index began.
    private let terms: TopicTerms
    private let start: Instant
    private let secret = KeyHash.Secret(first: .random(in: 0 ... .max), second: .random(in: 0 ... .max))
    private let state = Mutex(State())
    private let waiting = Doorbells()
    private let lastUseNanoseconds: Atomic<Int64>

    init(of terms: TopicTerms, at now: Instant) {
        (self.terms, start) = (terms, now)
        lastUseNanoseconds = Atomic(now.nanoseconds)
    }

    var topic: TopicID { terms.topic.id }

    /// Whether it would give the topic's keys the same names now.
    func fits(_ other: TopicTerms) -> Bool {
        other.topic.id == topic && other.keyFormat == terms.keyFormat && other.isAggregate == terms.isAggregate
    }

    /// Whether the registry may by now have the schemas of keys that the index could not read, as on a mirror whose
    /// records have come first. Such a key can be a later version of one that the index has.
    func mayLackSchemas(ofGeneration generation: Int, at now: Instant) -> Bool {
        now.milliseconds(since: start) >= Self.rebuildMilliseconds
            && state.withLock { $0.binarySince ?? generation } != generation
    }

    var lastUse: Instant { Instant(nanoseconds: lastUseNanoseconds.load(ordering: .relaxed)) }

    func noteUse(at now: Instant) { lastUseNanoseconds.store(now.nanoseconds, ordering: .relaxed) }

    var end: ReaderRefusal? { state.withLock { $0.end } }

    /// Frees the table. Lookups get the refusal from then on, and `follow` ends at its next step.
    func stop(_ refusal: ReaderRefusal) {
        state.withLock { $0 = State(end: $0.end ?? refusal) }
        waiting.ring()
    }

    private func hash(_ name: KeyName) -> KeyHash { KeyHash(name.bytes, under: secret) }

    // MARK: Lookups

    /// Waits until the index has all records below `ends`, in the logs of the leaders that have named them.
    func reach(_ ends: [Leaders.Place?], withinMilliseconds milliseconds: Int64) async throws {
        if try hasReached(ends) { return }
        let bell = waiting.add()
        async let _: Void = {
            try? await Task.sleep(for: .milliseconds(milliseconds))
            bell.close()
        }()
        repeat { if try hasReached(ends) { return } } while await bell.wait()
        throw ReaderRefusal(503, state.withLock { $0.obstacle } ?? "The index of the topic's keys is being built.")
    }

    private func hasReached(_ ends: [Leaders.Place?]) throws -> Bool {
        try state.withLock { state in
            if let end = state.end { throw end }
            return state.partitions.count >= ends.count
                && zip(state.partitions, ends).allSatisfy { followed, end in
                    end.map { followed.next >= $0.offset && followed.epoch >= $0.epoch } ?? false
                }
        }
    }

    func find(_ key: RequestedKey) throws -> Finding {
        var finding = Finding(forms: state.withLock { $0.forms })
        func first(of names: [KeyName]) throws -> (name: KeyName, entry: KeyTable.Entry)? {
            let hashes = names.map(hash)
            return try state.withLock { state in
                if let end = state.end { throw end }
                for (name, hash) in zip(names, hashes) {
                    if let entry = state.table.latest(of: hash) { return (name, entry) }
                }
                return nil
            }
        }
        finding.match = try first(of: key.names(among: finding.forms, format: terms.keyFormat))
        if finding.match == nil { finding.similar = try first(of: key.abbreviated(among: finding.forms))?.name }
        return finding
    }

    /// The record of some other key, which is the same for each such request.
    func decoy(for key: RequestedKey) -> KeyTable.Entry? {
        let hash = KeyHash(key.whole, under: secret)
        return state.withLock { $0.table.decoy(for: hash) }
    }

    // MARK: Following

    /// Reads the topic from its start, and then waits for new records, until the index is of no more use.
    ///
    /// - Parameter reserve: Gets the table's size when that has changed, and throws if there is no room.
    func follow(
        _ leaders: Leaders, _ topics: RecentTopics, _ decoders: RecordDecoders, reserve: (Int) throws -> Void
    ) async throws -> Never {
        let reader = TopicReader(leaders, at: [], byteCountMax: Self.fetchByteCountMax)
        let decompressor = Decompressor()
        var (erasures, byteCount) = (Set<String>(), 0)
        while true {
            guard let view = await leaders.view(of: terms.topic.name, topics), fits(view.terms),
                view.terms.settings.compacts, leaders.loop.now.milliseconds(since: lastUse) < Self.idleMilliseconds
            else { throw Self.outdated }
            if let end { throw end }
            // Not even the hashes of a person's keys stay after an erasure.
            let running = runningErasures(in: view.image)
            guard exchange(&erasures, with: running).isSubset(of: running) else { throw Self.outdated }
            reader.fetch(view.topic, as: Leaders.broker)
            let news = try await reader.next()
            let generation = decoders.registry.generation
            let decoder = decoders.take(.readable, of: view, for: nil)
            defer { decoders.putBack(decoder) }
            let horizon = leaders.loop.wallClock.advanced(byMilliseconds: -view.terms.tombstoneMilliseconds)
            for progress in news {
                if case .truncated = progress.step { throw Self.outdated }
                guard case .batches(let batches, _) = progress.step else { continue }
                for batch in batches {
                    let keys = try await keys(in: batch, of: progress, decoder, decompressor)
                    let size = try add(keys, readAt: generation, tombstonesExpiredBefore: horizon)
                    if exchange(&byteCount, with: size) != size { try reserve(size) }
                }
            }
            advance(by: news, partitionCount: view.topic.partitions.count, obstacle: reader.longestFailure?.cause)
        }
    }

    private func runningErasures(in image: MetadataImage) -> Set<String> {
        guard image.hasOpenErasures else { return [] }
        let running = image.openErasures().filter { $0.progress.stage == .running }
        return Set(running.filter { $0.order.scopes.contains { $0.id == topic } }.map(\.order.id))
    }

    private func keys(
        in batch: Batch, of progress: TopicReader.Progress, _ decoder: RecordDecoders.Decoder,
        _ decompressor: Decompressor
    ) async throws -> (entries: [KeyTable.Entry], forms: [KeyName.Form]) {
        let partition = progress.partition
        var (entries, forms) = ([KeyTable.Entry](), [KeyName.Form]())
        var records = try Records(batch, of: partition, using: decompressor)
        while let record = try records.next(of: partition) {
            guard record.offset >= progress.from.offset,
                let found = try await KeyName(of: record, in: terms, decodedBy: decoder.session)
            else { continue }
            if forms.count < RequestedKey.formCountMax || found.form == .binary, !forms.contains(found.form) {
                forms.append(found.form)
            }
            entries.append(
                KeyTable.Entry(
                    hash(found), partition: partition, offset: record.offset, timestamp: record.timestamp,
                    isTombstone: record.value == nil))
        }
        return (entries, forms)
    }

    /// - Parameter generation: That of the registry.
    /// - Returns: The size of the table.
    private func add(
        _ keys: (entries: [KeyTable.Entry], forms: [KeyName.Form]), readAt generation: Int,
        tombstonesExpiredBefore horizon: Timestamp
    ) throws -> Int {
        try state.withLock { state in
            if let end = state.end { throw end }
            for form in keys.forms where state.forms.count < RequestedKey.formCountMax || form == .binary {
                state.forms.insert(form)
            }
            if state.binarySince == nil, keys.forms.contains(.binary) { state.binarySince = generation }
            // Until all partitions are read, a tombstone may yet have to hide an earlier value in another one.
            let partitions = state.partitions
            let isBuilt = !partitions.isEmpty && partitions.allSatisfy(\.hasReachedEnd)
            for entry in keys.entries {
                state.table.set(entry) { known in
                    guard isBuilt, known.partition < partitions.count else { return false }
                    return known.offset < partitions[known.partition].start
                        || known.isTombstone && known.timestamp < horizon
                }
            }
            return state.table.byteCount
        }
    }

    private func advance(by news: [TopicReader.Progress], partitionCount: Int, obstacle: String?) {
        state.withLock { state in
            state.obstacle = obstacle
            while state.partitions.count < partitionCount { state.partitions.append(Followed()) }
            for progress in news {
                guard let next = progress.step.next?.offset, let log = progress.log else { continue }
                let hasReachedEnd = state.partitions[progress.partition].hasReachedEnd || next >= log.end
                state.partitions[progress.partition] = Followed(
                    next: next, start: log.start, epoch: log.epoch, hasReachedEnd: hasReachedEnd)
            }
        }
        waiting.ring()
    }
}
