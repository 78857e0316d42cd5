// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Settings
internal import StorageEngine

/// Moves a mirror's log start after its source's, unless that would take history which only the mirror keeps.
///
/// A fetch does not say why a start has moved, and the source's settings may have been others when it did. So only a
/// mirror that takes its retention from the source follows, and it follows every move.
final class StartFollower {
    private static let trimMilliseconds: Int64 = 10_000
    private static let retryMilliseconds: Int64 = 1_000
    /// A source's start may move with every fetch, and each one that is stored is a metadata record.
    private static let notePauseMilliseconds: Int64 = 30_000

    private unowned let shard: BrokerShard
    private let partition: Partition
    private let link: String
    private let notes: ContinuityNotes
    /// The source's log start, while the logs are matched.
    private var seen = Offset.zero
    /// The same, but kept while the source is out of reach. Nil until this leader has seen one.
    private var lastSeen: Offset?
    /// Whether a start that has only moved must wait to be stored.
    private var isNotePaused = false
    /// The highest start of the source that was followed or declined.
    private var judged = Offset.zero
    /// The next judgement waits until then. It is the distant future while one is under way.
    private var readyAt = Instant(nanoseconds: .min)
    private var isMoving = false
    private var hasBegunCopy = false
    /// Where the partition is to begin.
    private(set) var wanted: Offset

    init(of partition: Partition, link: String, _ notes: ContinuityNotes, on shard: BrokerShard) {
        self.link = link
        (self.partition, self.notes, self.shard, wanted) = (partition, notes, shard, notes.known.startMin)
    }

    private var logEnd: Offset { partition.log.logEndOffset }

    /// Whether the mirror has yet to copy anything. What the source has deleted before that is not missed.
    var isNewCopy: Bool { logEnd == .zero && notes.known.historyEnd == nil }

    /// Whether `judge` has work.
    var needsTerms: Bool {
        guard seen > judged && seen > partition.startOffset || isSkipUnnoted else { return false }
        return notes.known.historyEnd != nil && partition.highWatermark >= min(seen, logEnd) && readyAt <= shard.now
    }

    private var isSkipUnnoted: Bool { notes.known.gap(from: logEnd, to: seen).map(notes.known.hasSkipped) == false }

    func reset() { seen = .zero }

    /// Where a new copy begins. Nil until the metadata has what a failback has dropped and the source no longer has.
    func firstOffset(ofCopyFrom sourceStart: Offset) -> Offset? {
        let first = max(sourceStart, wanted)
        guard let missed = notes.known.recopied?.clamped(to: .zero..<first), !missed.isEmpty else { return first }
        notes.note(.skips(Continuity.Skip(missed, isTrim: false)))
        return notes.hasStoredSkip(of: missed) ? first : nil
    }

    func beginCopy(at start: Offset) { (wanted, hasBegunCopy) = (max(wanted, start), true) }

    /// Takes the log start of a source whose log is matched.
    func see(_ start: Offset) {
        seen = max(seen, start)
        // Nothing tells why a start has moved while no leader watched it, as before a failback.
        if notes.known.historyEnd == nil, !hasBegunCopy || partition.highWatermark >= wanted {
            notes.note(.keepsHistory(below: hasBegunCopy || seen <= partition.startOffset ? .zero : seen))
        }
        notes.note(.begins(at: partition.startOffset))
        lastSeen = seen
        compareStarts()
        advance()
    }

    /// Stores the source's start for later leaders, and whether the mirror lacks records that a failover must name.
    func compareStarts() {
        let known = notes.known
        guard let start = lastSeen ?? known.sourceStart else { return }
        // A new leader's start can be too low for a moment, so only the source's answer ends a lack.
        let isEarlier = start < partition.startOffset || lastSeen == nil && known.lacksHistory
        if let stored = known.sourceStart, stored <= start, isEarlier == known.lacksHistory {
            guard stored < start, !isNotePaused else { return }
            isNotePaused = true
            shard.schedule(afterMilliseconds: Self.notePauseMilliseconds) { [weak self] in
                guard let self else { return }
                isNotePaused = false
                shard.mirrors.startMoved(of: partition)
            }
        }
        notes.note(.sourceBegins(at: start, isEarlier: isEarlier))
    }

    /// Takes the log start of a source that has no record left to compare. Its log may be another than the mirror's.
    func seeUnverified(_ start: Offset) {
        let end = min(start, logEnd)
        guard max(partition.startOffset, wanted, notes.known.historyEnd ?? .zero) < end else { return }
        notes.note(.cannotVerify(below: end))
        notes.note(.keepsHistory(below: start))
    }

    /// - Parameter terms: The source's, from after its start was seen. Nil if it withholds them.
    func judge(by terms: CleanupTerms?) {
        let (start, own) = (seen, shard.configs.cleanupTerms(of: partition.topic))
        let hasHistory = partition.startOffset < notes.known.historyEnd ?? .zero
        let isCopied = shard.image.copiesRetention(to: partition.topic, by: link)
        let keepsNoMore = isCopied && terms.map(own.outlasts) == false
        let mayFollow = keepsNoMore && !hasHistory && own.deletes && terms?.deletes == true
        if mayFollow, start <= logEnd { return decide(start, follows: true) }
        readyAt = .distantFuture
        shard.lookup.firstRecord(in: partition, from: partition.startOffset, waitsForStore: true) { [self] result in
            guard case .success(let oldest) = result else {
                return readyAt = shard.now.advanced(byMilliseconds: Self.retryMilliseconds)
            }
            readyAt = shard.now
            // Retention takes the oldest record first. The mirror's is the source's, or an earlier, shorter one.
            let isTrim = keepsNoMore && !own.mayHaveExpired(oldest?.timestamp ?? .none, at: shard.wallClock)
            if let gap = notes.known.gap(from: logEnd, to: start) {
                notes.note(.skips(Continuity.Skip(gap, isTrim: isTrim)))
            }
            let losesNothing = oldest.map { $0.offset >= start } ?? true
            decide(start, follows: losesNothing || mayFollow)
        }
    }

    private func decide(_ start: Offset, follows: Bool) {
        judged = max(judged, start)
        if follows { wanted = max(wanted, start) } else { notes.note(.keepsHistory(below: start)) }
        advance()
    }

    /// Moves the start if that is due. After a failure the next call tries again.
    func advance() {
        guard wanted > partition.startOffset, wanted <= partition.highWatermark, !isMoving, partition.isLeader,
            partition.mirror.readOnlyState == .mirroring, shard.mirrors.mayRemove(below: wanted, from: partition)
        else { return }
        guard partition.isTiered else {
            isMoving = true
            return shard.checkpointer.advanceStart(of: partition, to: wanted) { [self] hasMoved in
                isMoving = false
                if hasMoved { shard.maintenance.maintainSoon([partition.id]) }
            }
        }
        // The log follows the tier's start. The other way round, an upload could store the records before it.
        guard let tier = shard.tierWriter[partition.id] else { return }
        isMoving = true
        tier.advanceStart(to: wanted, until: shard.now.advanced(byMilliseconds: Self.trimMilliseconds)) { [self] _ in
            isMoving = false
        }
    }
}
