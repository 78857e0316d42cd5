// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import RecordBatch
internal import StorageEngine

/// Finds out whether a mirror's log is a prefix of the log that a source's leader has now.
///
/// It compares the newest batch of which both still have a record, or the header that an erasure has left. That is the
/// mirror's last one, unless compaction has been there. The search then goes back in windows that double, and the
/// source's leader epochs have to vouch for the records after that batch. A source that returns from a backup can
/// repeat an epoch, so the leader then compares the keys too.
final class SourceMatcher {
    private enum State {
        case unmatched
        case searching(Search)
        case readingOwnBatch
        /// The source has removed the mirror's last records, and is asked where their epoch ends.
        case askingForEpoch(LeaderEpoch, isVerified: Bool)
        case failed(MirrorFault)
        /// If not verified, the source has no record left at any offset of which the mirror knows one.
        case matched(isVerified: Bool)
    }

    private struct Search {
        /// Nothing from here on can be compared.
        var limit: Offset
        var width: Int64 = 1
        /// Where the next fetch begins, if the window has taken more than one.
        var position: Offset?
        /// The source's newest comparable batch that the window has shown so far.
        var candidate: Batch?

        var windowStart: Offset { limit - width }

        func continued(below offset: Offset) -> Search { Search(limit: offset, width: min(2 * width, 1 << 40)) }
    }

    private enum LastBatch {
        case unknown
        case beingRead
        /// Nil if the partition has no batch, and no leader has noted one.
        case known(Continuity.LastBatch?)
    }

    /// A source's new leader can seem too short for a moment.
    private static let shortMilliseconds: Int64 = 5_000

    private unowned let shard: BrokerShard
    private let partition: Partition
    private let notes: ContinuityNotes
    private var state = State.unmatched
    private var lastBatch = LastBatch.unknown
    /// Rises when a read that is under way becomes useless.
    private var attempt = 0
    private var shortSince: Instant?
    /// Whether only the keys can vouch for the mirror's last records. The leader appends nothing meanwhile.
    private(set) var awaitsKeys = false
    /// The comparison that is to end that, once it has begun.
    var keyCheck: KeyCheck?
    /// The present epoch of the source's leader.
    var sourceLeaderEpoch = LeaderEpoch.none
    /// The largest timestamp in the last batch; `.none` if it is not known.
    private(set) var lastTimestamp = Timestamp.none

    init(of partition: Partition, _ notes: ContinuityNotes, on shard: BrokerShard) {
        (self.partition, self.notes, self.shard) = (partition, notes, shard)
    }

    private var logEnd: Offset { partition.log.logEndOffset }
    var isMatched: Bool { if case .matched = state { true } else { false } }
    var isVerified: Bool { if case .matched(true) = state { true } else { false } }

    /// Begins again, because the source may have another log now.
    func reset() { (state, attempt, awaitsKeys, keyCheck) = (.unmatched, attempt + 1, false, nil) }

    /// Begins again, because a write has failed.
    func forgetLog() {
        reset()
        lastBatch = .unknown
    }

    /// - Parameter header: Of the source's batch that now ends the log; nil if a filler does.
    func appended(_ header: BatchHeader?) {
        guard let header else { return lastBatch = .unknown }
        ends(with: header)
        noteEnd(in: header.partitionLeaderEpoch)
        if !header.isEmpty { state = .matched(isVerified: true) }
    }

    func checkInvariants() {
        let folder = partition.folder
        precondition(isMatched || !awaitsKeys, "\(folder) waits for its keys in the state \(state)")
        precondition(awaitsKeys || keyCheck == nil, "\(folder) compares keys, and does not wait for the result")
        guard isMatched, case .open = partition.log.state, case .known(let last?) = lastBatch else { return }
        precondition(last.offsets.upperBound == logEnd, "\(folder) ends at \(logEnd), after the batch \(last.offsets)")
    }

    // MARK: The search

    /// Where the next fetch has to begin. Nil while the mirror reads its own log, and once the logs are matched.
    ///
    /// - Parameter wake: Called when such a read is done.
    func probe(from sourceStart: Offset, wake: @escaping () -> Void) throws(MirrorFault) -> Offset? {
        switch state {
        case .matched, .readingOwnBatch, .askingForEpoch: return nil
        case .failed(let fault):
            reset()
            throw fault
        case .unmatched:
            guard case .known(let last) = lastBatch else {
                readLastBatch(then: wake)
                return nil
            }
            state = .searching(Search(limit: last == nil ? .zero : logEnd))
            return try probe(from: sourceStart, wake: wake)
        case .searching(let search):
            let low = max(sourceStart, min(partition.startOffset, logEnd - 1), .zero)
            guard search.limit <= low else { return max(low, search.position ?? search.windowStart) }
            try conclude(equalBelow: nil, sourceStart: sourceStart)
            return nil
        }
    }

    /// Takes the answer to a `probe` at `offset`.
    func take(_ bytes: SharedBytes, fetchedAt offset: Offset, sourceEnd: Offset) throws(MirrorFault) {
        if sourceEnd >= logEnd { shortSince = nil }
        guard case .searching(var search) = state, offset < search.limit else { return }
        guard sourceEnd >= logEnd else { throw sourceIsShort() }
        let batches: [Batch]
        do { batches = try SourceBatches(bytes, upTo: search.limit).batches } catch { throw MirrorFault(error) }
        guard let first = batches.first?.header, let end = batches.last?.header.nextOffset, end > offset else { return }
        search.candidate =
            batches.last {
                (!$0.header.isEmpty || $0.header.isDatedRemnant) && $0.header.baseOffset < search.limit
                    && $0.header.nextOffset > offset
            } ?? search.candidate
        if end < search.limit {
            search.position = end
            state = .searching(search)
        } else if let theirs = search.candidate {
            try compare(theirs, in: search)
        } else {
            let start = first.isEmpty ? min(first.baseOffset, search.windowStart) : search.windowStart
            state = .searching(search.continued(below: start))
        }
    }

    /// The fault of a source that ends before the mirror does.
    func sourceIsShort() -> MirrorFault {
        let since = shortSince ?? shard.now
        shortSince = since
        if shard.now.milliseconds(since: since) >= Self.shortMilliseconds, logEnd > .zero {
            notes.note(.diverged(at: logEnd - 1))
        }
        return MirrorFault(.diverged, "the source's partition ends before offset \(logEnd), where the mirror ends")
    }

    private func compare(_ theirs: Batch, in search: Search) throws(MirrorFault) {
        let header = theirs.header
        if case .known(let last?) = lastBatch, last.checksum != nil, header.isOriginal, header.nextOffset >= logEnd {
            return try take(last == .init(header) ? .same : .different, of: header, in: search)
        }
        let offset = max(header.baseOffset, partition.startOffset)
        guard offset < min(header.nextOffset, logEnd) else { return try take(.incomparable, of: header, in: search) }
        state = .readingOwnBatch
        read(at: offset) { [self, attempt] result in
            guard attempt == self.attempt else { return }
            do throws(MirrorFault) {
                let own = try result.get()
                let start = own.header.isFiller ? own.header.baseOffset : header.baseOffset
                try take(agreement(of: own, with: theirs), of: header, in: search, from: start)
            } catch { state = .failed(error) }
        }
    }

    private func agreement(of own: Batch, with theirs: Batch) throws(MirrorFault) -> BatchAgreement {
        do { return try own.agreement(with: theirs, using: shard.codecs.storedDecompressor) } catch {
            throw MirrorFault(.unreadable, "the batch at offset \(theirs.header.baseOffset) cannot be decoded")
        }
    }

    /// - Parameter start: Where the mirror's own batch begins.
    private func take(
        _ agreement: BatchAgreement, of header: BatchHeader, in search: Search, from start: Offset? = nil
    ) throws(MirrorFault) {
        switch agreement {
        case .same:
            if header.nextOffset >= logEnd { noteEnd(in: header.partitionLeaderEpoch) }
            try conclude(equalBelow: header.nextOffset)
        case .incomparable:
            state = .searching(search.continued(below: min(start ?? header.baseOffset, header.baseOffset)))
        case .different:
            let offset = min(header.lastOffset, logEnd - 1)
            notes.note(.diverged(at: offset))
            reset()
            throw MirrorFault(.diverged, "the source has other records than the mirror at offset \(offset)")
        }
    }

    /// A divergence ends only by equal records. It must not end because the source has deleted the evidence.
    private func conclude(equalBelow end: Offset?, sourceStart: Offset = .zero) throws(MirrorFault) {
        if let offset = notes.known.divergence {
            guard let end, end > offset else {
                reset()
                throw MirrorFault(.diverged, "the source has lost the mirror's record at offset \(offset)")
            }
            notes.note(.agreesAgain)
        }
        state = .matched(isVerified: end != nil)
        // The `StartFollower` names records that the source's start has passed.
        guard max(end ?? sourceStart, partition.startOffset) < logEnd else { return }
        if let epoch = notes.known.sourceEpoch { return state = .askingForEpoch(epoch, isVerified: end != nil) }
        // After a failback, the source's epochs say nothing about the records before the cut. This cluster may have
        // replaced those since the source copied them, which only the keys can show.
        let cut = shard.image.mirrorPartition(partition.id).cut
        if logEnd > cut?.offset ?? .zero { giveUpVerifying() } else { awaitsKeys = true }
    }

    // MARK: Leader epochs

    /// The epoch whose end the source is to tell.
    var epochInQuestion: LeaderEpoch? { if case .askingForEpoch(let epoch, _) = state { epoch } else { nil } }

    /// Takes the answer to that. A source whose epoch does not reach the mirror's end has lost records (KIP-320).
    ///
    /// - Parameter end: Nil if the source does not tell.
    func take(epochEnd end: EpochEnd?) {
        guard case .askingForEpoch(let epoch, let isVerified) = state else { return }
        state = .matched(isVerified: isVerified)
        guard let end, end.epoch == epoch, end.endOffset >= logEnd else { return giveUpVerifying() }
        awaitsKeys = true
    }

    func take(keysAgree: Bool) {
        precondition(awaitsKeys, "\(partition.folder) has compared its keys in the state \(state)")
        (awaitsKeys, keyCheck) = (false, nil)
        if !keysAgree { giveUpVerifying() }
    }

    /// The mirror continues with the log that the source has now, and that is named as a loss.
    private func giveUpVerifying() {
        notes.note(.cannotVerify(below: logEnd))
        noteEnd(in: sourceLeaderEpoch)
    }

    private func noteEnd(in epoch: LeaderEpoch) {
        if epoch >= .zero, epoch != notes.known.sourceEpoch { notes.note(.endsIn(epoch)) }
    }

    // MARK: The last batch

    /// Has the metadata keep the identity of the last batch, so that retention may remove it.
    func storeLastBatch() {
        guard case .known(let last) = lastBatch else { return readLastBatch { [self] in storeLastBatch() } }
        if let last { notes.note(.endsWith(last)) }
    }

    /// Looks in the log, then in the metadata, and then in the tier.
    private func readLastBatch(then done: @escaping () -> Void) {
        let end = logEnd
        guard case .unknown = lastBatch, end == partition.log.writtenOffset else { return }
        let stored = notes.known.lastBatch.flatMap { $0.offsets.upperBound == end ? $0 : nil }
        guard end > partition.log.logStartOffset || stored == nil && partition.tierHolds(end - 1) else {
            lastBatch = .known(stored)
            return done()
        }
        lastBatch = .beingRead
        read(at: end - 1) { [self] result in
            guard case .beingRead = lastBatch else { return }
            lastBatch = .unknown
            guard logEnd == end else { return }
            switch result {
            case .success(let batch):
                ends(with: batch.header)
                done()
            case .failure(let fault): if case .unmatched = state { state = .failed(fault) }
            }
        }
    }

    private func ends(with header: BatchHeader) {
        (lastBatch, lastTimestamp) = (.known(.init(header)), header.maxTimestamp)
    }

    private func read(at offset: Offset, reply: @escaping (Result<Batch, MirrorFault>) -> Void) {
        shard.lookup.readHistory(partition, from: offset, byteCountMax: 1) { result in
            if let batch = try? Batch(parsing: result.get().bytes) { return reply(.success(batch)) }
            let cause =
                switch result {
                case .failure(.storeIsSlow): "the object store does not supply it"
                case .failure(let failure): "\(failure)"
                case .success: "it is not written yet"
                }
            reply(.failure(MirrorFault(.notWritable, "the mirror cannot compare its offset \(offset): \(cause)")))
        }
    }
}

extension Continuity.LastBatch {
    fileprivate init(_ header: BatchHeader) {
        self.init(offsets: header.baseOffset..<header.nextOffset, checksum: header.isOriginal ? header.checksum : nil)
    }
}
