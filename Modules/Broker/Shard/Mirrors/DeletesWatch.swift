// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import StorageEngine

/// Tells whether a source can have compacted away a tombstone or a marker that its mirror has not seen.
///
/// Compaction keeps both for `delete.retention.ms`, and leaves a hole where one was. So a hole is harmless if the
/// mirror had everything at some moment within that time.
final class DeletesWatch {
    /// The bounds of the time between two stored catch-ups.
    private static let noteMilliseconds: ClosedRange<Int64> = 5_000...10_800_000
    /// How long the source's settings count as current.
    private static let termsMilliseconds: Int64 = 60_000

    private unowned let shard: BrokerShard
    private let partition: Partition
    private let notes: ContinuityNotes
    private var caughtUp: Continuity.CaughtUp?
    /// It takes effect when the replicas reach its end, which a mirror that lags does too.
    private var next: Continuity.CaughtUp?
    private var source: (terms: CleanupTerms?, at: Instant)?
    private(set) var needsTerms = false

    init(of partition: Partition, _ notes: ContinuityNotes, on shard: BrokerShard) {
        (self.partition, self.notes, self.shard) = (partition, notes, shard)
        caughtUp = notes.known.caughtUp.flatMap { $0.end <= partition.log.logEndOffset ? $0 : nil }
    }

    /// Nil if neither side compacts. A source that withholds its settings is taken to.
    private var retentionMilliseconds: Int64? {
        let own = partition.settings.log.compaction?.deleteRetentionMilliseconds
        guard let source else { return own }
        guard own != nil || source.terms?.compacts != false else { return nil }
        return source.terms?.deleteRetentionMilliseconds
            ?? shard.configs.cleanupTerms(of: partition.topic).deleteRetentionMilliseconds
    }

    func take(_ terms: CleanupTerms?) { (source, needsTerms) = ((terms, shard.now), false) }

    /// Notes that the mirror keeps no record from before `time`, so that no earlier tombstone matters to it.
    func beginAfresh(at time: Timestamp) { reach(.init(end: partition.highWatermark, time: time)) }

    /// Notes that the source ended at `end`, or earlier, at `time`.
    func see(sourceEnd end: Offset, at time: Timestamp) {
        let new = Continuity.CaughtUp(end: end, time: time)
        if let next, next.end <= partition.highWatermark { reach(next) }
        if end <= partition.highWatermark { reach(new) } else if next == nil { next = new }
    }

    private func reach(_ new: Continuity.CaughtUp) {
        (caughtUp, next) = (new, nil)
        let bounds = Self.noteMilliseconds
        let interval = min(max((retentionMilliseconds ?? .max) / 8, bounds.lowerBound), bounds.upperBound)
        guard notes.known.caughtUp.map({ $0.time.advanced(byMilliseconds: interval) <= new.time }) ?? true else {
            return
        }
        notes.note(.caughtUp(new))
    }

    /// Whether the mirror may append an answer with a hole. If not, it either needs the source's terms or has stopped.
    ///
    /// - Parameter lastTimestamp: Of the mirror's last batch. It stands in for a catch-up that no leader has stored.
    func allowsHole(after lastTimestamp: Timestamp) -> Bool {
        guard !notes.known.acceptsMissedDeletes else { return true }
        guard hasCurrentTerms() else { return false }
        guard let milliseconds = retentionMilliseconds,
            (caughtUp?.time ?? lastTimestamp).advanced(byMilliseconds: milliseconds) < shard.wallClock
        else { return true }
        notes.note(.mayMissDeletes(from: partition.log.logEndOffset))
        return false
    }

    /// Whether either side compacts the topic. Nil if the watch first needs the source's terms.
    func isCompacted() -> Bool? { source != nil || hasCurrentTerms() ? retentionMilliseconds != nil : nil }

    private func hasCurrentTerms() -> Bool {
        needsTerms = source.map { shard.now.milliseconds(since: $0.at) > Self.termsMilliseconds } ?? true
        return !needsTerms
    }

    /// Forgets the source's settings, which may have changed while it was out of reach.
    func reset() { (source, needsTerms) = (nil, false) }
}
