// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What one partition of a mirror must remember about its source, and cannot read from its log.
///
/// - SeeAlso: docs/contributing/internals/links.md
public struct Continuity: Hashable, Sendable {
    /// Identifies the batch at the end of a log that retention is about to empty.
    public struct LastBatch: Hashable, Sendable, Codable {
        public var offsets: Range<Offset>
        /// Nil if the batch is no longer as its producer wrote it, so that the checksum proves nothing.
        public var checksum: UInt32?

        public init(offsets: Range<Offset>, checksum: UInt32?) { (self.offsets, self.checksum) = (offsets, checksum) }
    }

    /// At `time` the source had no record from `end` on. It holds for every log that reaches `end`.
    public struct CaughtUp: Hashable, Sendable, Codable {
        public var end: Offset
        public var time: Timestamp

        public init(end: Offset, time: Timestamp) { (self.end, self.time) = (end, time) }
    }

    /// Offsets that the source deleted before the mirror copied them.
    public struct Skip: Hashable, Sendable, Codable {
        public var offsets: Range<Offset>
        /// Whether a client deleted them on purpose. If false, the source's retention may have.
        public var isTrim: Bool

        public init(_ offsets: Range<Offset>, isTrim: Bool) { (self.offsets, self.isTrim) = (offsets, isTrim) }
    }

    /// What a leader has learned. Applying a change twice is the same as applying it once.
    public enum Change: Hashable, Sendable, Codable {
        case endsWith(LastBatch)
        case caughtUp(CaughtUp)
        case keepsHistory(below: Offset)
        case skips(Skip)
        case diverged(at: Offset)
        case agreesAgain
        case mayMissDeletes(from: Offset)
        case cannotVerify(below: Offset)
        case begins(at: Offset)
        case endsIn(LeaderEpoch)
        case sourceBegins(at: Offset, isEarlier: Bool)
    }

    /// Keeps the record small.
    public static let skipCountMax = 8

    public var lastBatch: LastBatch?
    public var caughtUp: CaughtUp?
    /// The records below this offset are history that the source has given up and the mirror keeps. The mirror follows
    /// no trim while it has any. Zero if it has none, and nil until a leader has seen the source's start.
    public var historyEnd: Offset?
    /// The source's leader epoch of the mirror's last batch.
    public var sourceEpoch: LeaderEpoch?
    /// The source removed records below this offset before the mirror could show that both have the same log.
    public var unverifiedEnd: Offset?
    /// The source's log start when a leader last saw it.
    public var sourceStart: Offset?
    /// Whether the mirror begins after `sourceStart`, or did when it took over.
    public var lacksHistory = false
    /// A failback may have cut the remote log inside transactions. The source has their markers below this offset.
    public var markersEnd: Offset?
    /// Where the partition began before a failback emptied it. The new copy begins no earlier.
    public var startMin = Offset.zero
    /// The offsets that such a failback has dropped without saving them, because the source was to send them again.
    public var recopied: Range<Offset>?
    /// Ascending, and without overlaps.
    public var skips: [Skip] = []
    /// The expired offsets that an operator has last let the mirror skip. They are no longer among `skips`.
    public var acceptedSkip: Range<Offset>?
    /// An offset at which the source was seen to lack the mirror's record.
    public var divergence: Offset?
    /// From this offset on, the source may have compacted tombstones or markers away before the mirror saw them.
    public var missedDeletesStart: Offset?
    /// Whether an operator has let the mirror go on in spite of that.
    public var acceptsMissedDeletes = false

    public init() {}

    /// The offsets that the source's retention may have taken from the mirror's consumers.
    public var missedOffsetCount: Int64 {
        skips.reduce(0) { $0 + ($1.isTrim ? 0 : $1.offsets.upperBound.distance(from: $1.offsets.lowerBound)) }
    }

    /// Whether the mirror copies nothing until an operator decides.
    public var awaitsOperator: Bool { missedDeletesStart != nil && !acceptsMissedDeletes }

    /// The expired offsets at which a log with this end has to wait for an operator.
    ///
    /// Retention goes on while the operator decides. What expires behind an accepted gap is therefore only reported.
    public func unacceptedSkip(at end: Offset) -> Range<Offset>? {
        guard acceptedSkip?.contains(end) != true else { return nil }
        return skips.first { !$0.isTrim && $0.offsets.contains(end) }?.offsets
    }

    /// The offsets from a log's end to its source's start that no operator has accepted; nil if there are none.
    public func gap(from end: Offset, to sourceStart: Offset) -> Range<Offset>? {
        let first = acceptedSkip.flatMap { $0.contains(end) ? $0.upperBound : nil } ?? end
        return first < sourceStart ? first..<sourceStart : nil
    }

    /// Lets the mirror go past the latest expired offsets.
    public mutating func acceptLastSkip() {
        guard let last = skips.last(where: { !$0.isTrim })?.offsets else { return }
        let start = acceptedSkip.flatMap { $0.upperBound == last.lowerBound ? $0.lowerBound : nil }
        acceptedSkip = (start ?? last.lowerBound)..<last.upperBound
    }

    public func hasSkipped(_ offsets: Range<Offset>) -> Bool {
        skips.contains { $0.offsets.lowerBound <= offsets.lowerBound && offsets.upperBound <= $0.offsets.upperBound }
    }

    public mutating func apply(_ change: Change) {
        switch change {
        case .endsWith(let batch): lastBatch = batch
        case .caughtUp(let new): caughtUp = new
        case .keepsHistory(let end): historyEnd = max(end, historyEnd ?? .zero)
        case .skips(let skip): add(skip)
        case .diverged(let offset): divergence = divergence ?? offset
        case .agreesAgain: divergence = nil
        case .mayMissDeletes(let offset): missedDeletesStart = missedDeletesStart ?? offset
        case .cannotVerify(let end): unverifiedEnd = max(end, unverifiedEnd ?? .zero)
        case .endsIn(let epoch): sourceEpoch = epoch
        case .sourceBegins(let start, let isEarlier): (sourceStart, lacksHistory) = (start, isEarlier)
        case .begins(let start):
            if let end = historyEnd, end <= start { historyEnd = .zero }
            if let end = unverifiedEnd, end <= start { unverifiedEnd = nil }
        }
    }

    private mutating func add(_ skip: Skip) {
        let joined = skips.filter { $0.offsets.overlaps(skip.offsets) }.reduce(skip) { $0.joined(with: $1) }
        skips = skips.filter { !$0.offsets.overlaps(skip.offsets) } + [joined]
        skips.sort { $0.offsets.lowerBound < $1.offsets.lowerBound }
        guard skips.count > Self.skipCountMax else { return }
        // Naming too many offsets is better than forgetting some that nobody meant to delete.
        if let trim = skips.firstIndex(where: { $0.isTrim && $0 != joined }) {
            skips.remove(at: trim)
        } else {
            skips.replaceSubrange(0...1, with: [skips[0].joined(with: skips[1])])
        }
    }
}

extension Continuity.Skip {
    fileprivate func joined(with other: Self) -> Self {
        let start = min(offsets.lowerBound, other.offsets.lowerBound)
        return Self(start..<max(offsets.upperBound, other.offsets.upperBound), isTrim: isTrim && other.isTrim)
    }
}

extension Continuity {
    func write(into fields: inout FieldWriter) {
        if let lastBatch {
            fields.elements(3, [lastBatch]) { batch, fields in
                fields.offsets(batch.offsets)
                if let checksum = batch.checksum { fields.integer(3, Int64(checksum)) }
            }
        }
        if let caughtUp {
            fields.integer(4, caughtUp.end.rawValue)
            fields.integer(5, caughtUp.time.rawValue)
        }
        if let historyEnd { fields.integer(6, historyEnd.rawValue) }
        fields.integerUnlessZero(7, startMin.rawValue)
        if !skips.isEmpty {
            fields.elements(8, skips) { skip, fields in
                fields.offsets(skip.offsets)
                fields.flag(3, skip.isTrim)
            }
        }
        if let divergence { fields.integer(9, divergence.rawValue) }
        if let missedDeletesStart { fields.integer(10, missedDeletesStart.rawValue) }
        fields.flag(11, acceptsMissedDeletes)
        if let unverifiedEnd { fields.integer(12, unverifiedEnd.rawValue) }
        if let sourceStart { fields.integer(13, sourceStart.rawValue) }
        if let sourceEpoch { fields.integer(14, sourceEpoch.rawValue) }
        if let recopied { fields.elements(15, [recopied]) { $1.offsets($0) } }
        fields.flag(16, lacksHistory)
        if let markersEnd { fields.integer(17, markersEnd.rawValue) }
        if let acceptedSkip { fields.elements(18, [acceptedSkip]) { $1.offsets($0) } }
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        lastBatch = try fields.elements(3) { fields throws(DecodeError) in
            let checksum = UInt32(truncatingIfNeeded: try fields.integer(3) as Int64)
            return LastBatch(offsets: try fields.offsets(), checksum: fields.has(3) ? checksum : nil)
        }.first
        let time = Timestamp(try fields.integer(5))
        caughtUp = try fields.optionalOffset(4).map { CaughtUp(end: $0, time: time) }
        (historyEnd, startMin) = (try fields.optionalOffset(6), Offset(try fields.integer(7)))
        skips = try fields.elements(8) { fields throws(DecodeError) in
            Skip(try fields.offsets(), isTrim: fields.has(3))
        }
        (divergence, missedDeletesStart) = (try fields.optionalOffset(9), try fields.optionalOffset(10))
        (acceptsMissedDeletes, unverifiedEnd) = (fields.has(11), try fields.optionalOffset(12))
        sourceEpoch = fields.has(14) ? LeaderEpoch(try fields.integer(14)) : nil
        recopied = try fields.elements(15) { fields throws(DecodeError) in try fields.offsets() }.first
        (sourceStart, lacksHistory) = (try fields.optionalOffset(13), fields.has(16))
        markersEnd = try fields.optionalOffset(17)
        acceptedSkip = try fields.elements(18) { fields throws(DecodeError) in try fields.offsets() }.first
    }
}

extension FieldWriter {
    fileprivate mutating func offsets(_ range: Range<Offset>) {
        integer(1, range.lowerBound.rawValue)
        integer(2, range.upperBound.rawValue)
    }
}

extension FieldReader {
    fileprivate func offsets() throws(DecodeError) -> Range<Offset> {
        let (start, end) = (Offset(try integer(1)), Offset(try integer(2)))
        guard start >= .zero, start <= end else { throw invalid(1, start.rawValue) }
        return start..<end
    }
}
