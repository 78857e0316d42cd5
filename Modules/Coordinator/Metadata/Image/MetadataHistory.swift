// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// How much of which history a node has seen. The default is nothing.
public struct HistoryPosition: Hashable, Sendable, Codable {
    /// The newest mark.
    public var markStart: Int64
    public var token: Int64
    /// The number after that of the last record.
    public var end: Int64

    public init(markStart: Int64 = 0, token: Int64 = 0, end: Int64 = 0) {
        (self.markStart, self.token, self.end) = (markStart, token, end)
    }
}

/// Tells the metadata that a broker has followed from that of a controller whose folder was restored from a backup.
///
/// Offsets and terms cannot, because the restored controller hands them out again. So every controller that becomes
/// active leaves a random mark, and the records are numbered from the first mark on. No number exceeds its offset.
/// - SeeAlso: docs/contributing/decisions/0081-metadata-history.md
public struct MetadataHistory: Hashable, Sendable {
    public enum Relation: Sendable {
        /// This history has all records up to the position.
        case includes
        /// It ends before the position, and has not departed from it so far.
        case isBehind
        /// It has other records in their place.
        case contradicts
        /// The position has no mark, or one from before the oldest that is kept.
        case unknown
    }

    struct Mark: Hashable, Sendable {
        /// The number of the record that has set the mark.
        let start: Int64
        let token: Int64
    }

    private static let markCountMax = 256

    /// Oldest first. Empty below metadata level 15, and in the first snapshot of a rebuilt quorum.
    private var marks: [Mark] = []
    private var end: Int64 = 0

    public init() {}

    public var isEmpty: Bool { marks.isEmpty }

    public var position: HistoryPosition {
        marks.last.map { HistoryPosition(markStart: $0.start, token: $0.token, end: end) } ?? HistoryPosition()
    }

    public func relation(to other: HistoryPosition) -> Relation {
        guard other.token != 0, let oldest = marks.first, other.markStart >= oldest.start else { return .unknown }
        guard let index = marks.lastIndex(of: Mark(start: other.markStart, token: other.token)) else {
            return other.markStart < end ? .contradicts : .isBehind
        }
        guard index + 1 < marks.count else { return other.end <= end ? .includes : .isBehind }
        return other.end <= marks[index + 1].start ? .includes : .contradicts
    }

    /// Whether a node that has seen `other` knows records that this history lacks.
    ///
    /// - Parameter nextOffset: Where the log ends. It is all that can be said of a log without marks.
    public func lacks(_ other: HistoryPosition, endingAt nextOffset: Int64) -> Bool {
        switch relation(to: other) {
        case .includes: false
        case .isBehind, .contradicts: true
        case .unknown: isEmpty && other.token != 0 && other.markStart >= nextOffset
        }
    }

    /// Whether neither history is the beginning of the other.
    public func departs(from other: MetadataHistory) -> Bool {
        relation(to: other.position) == .contradicts || other.relation(to: position) == .contradicts
    }

    /// This history after one more record, which sets a mark.
    ///
    /// - Parameters:
    ///   - token: Random, and not 0.
    ///   - offset: That of the record.
    public func marked(with token: Int64, at offset: Int64) -> MetadataHistory {
        let start = isEmpty ? offset : end
        var next = MetadataHistory()
        next.marks = Array(marks.suffix(Self.markCountMax - 1)) + [Mark(start: start, token: token)]
        next.end = start + 1
        return next
    }

    mutating func countRecord() { if !isEmpty { end += 1 } }

    func write(into fields: inout FieldWriter) {
        fields.integerUnlessZero(1, end)
        fields.elements(2, marks) { mark, fields in
            fields.integer(1, mark.start)
            fields.integer(2, mark.token)
        }
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        end = try fields.integer(1)
        // Counting on must never overflow.
        guard (0..<Int64.max / 2).contains(end) else { throw fields.invalid(1, end) }
        marks = try fields.elements(2) { fields throws(DecodeError) in
            Mark(start: try fields.integer(1, default: nil), token: try fields.integer(2, default: nil))
        }
    }
}
