// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The memory from which one record of a journal is written.
package struct JournalMemory {
    let bytes: SharedBytes
    let entries: [Range<Int>]

    package var byteCount: Int { bytes.count }
}

/// A log's latest writes, usually in the journal's own memory. A consumer at the end of the log gets them without a
/// lookup, a system call or a copy. The segment has the same bytes, so any entry may be dropped.
struct LogTail: Sendable {
    fileprivate struct Entry {
        let record: Int
        let offsets: Range<Offset>
        let bytes: SharedBytes
    }

    /// The high watermark is seldom more entries behind the log's end.
    fileprivate static let entryCountMax = 4

    /// The reads of a larger write cost little beside its bytes, so a copy of it would not pay.
    fileprivate static let copiedByteCountMax = 32 << 10

    fileprivate var entries: [Entry] = []
}

extension PartitionLog {
    /// Keeps the entry that this log has just added to the journal. That keeps all of `memory` alive.
    ///
    /// - Parameters:
    ///   - entry: How many logs were added to the record before this one.
    ///   - record: A number for `dropTail`, which grows from record to record.
    package mutating func keepTail(_ entry: Int, of memory: JournalMemory, as record: Int) {
        guard (overlapping ?? synchronizing)?.offset == writtenOffset, journalKey != nil else { return }
        let bytes = memory.bytes.slice(from: memory.entries[entry].lowerBound, count: memory.entries[entry].count)
        keepTail(bytes, as: record)
    }

    /// Keeps a copy of the last write, for a log whose consumers do not wait for the journal.
    ///
    /// - Returns: The size of the copy, or nil if none was made.
    package mutating func copyToTail(as record: Int) -> Int? {
        let active = segments.count - 1
        let bytes = unjournaled.joined(
            endingAt: segments[active].byteCount, of: segments[active].baseOffset,
            byteCountMax: LogTail.copiedByteCountMax)
        if let bytes { keepTail(bytes, as: record) }
        return bytes?.count
    }

    private mutating func keepTail(_ bytes: SharedBytes, as record: Int) {
        let end = writtenOffset
        // After a restart, an entry can have bytes that recovery has not looked at.
        let active = segments.count - 1
        let positions = segments[active].byteCount - Int64(bytes.count)..<segments[active].byteCount
        guard segments[active].verified.covers(positions),
            case let start = Offset(bytes.loadBigEndian(at: 0)), start < end
        else { return }
        if tail.entries.count == LogTail.entryCountMax { tail.entries.removeFirst() }
        tail.entries.append(.init(record: record, offsets: start..<end, bytes: bytes))
    }

    package mutating func dropTail(through record: Int) { tail.entries.removeAll { $0.record <= record } }

    /// The batches from `start` to `end`, if they are exactly one entry of the tail.
    package func tailBatches(from start: Offset, to end: Offset) -> SharedBytes? {
        guard case .open = state, damages.isEmpty, start >= logStartOffset else { return nil }
        return tail.entries.last { $0.offsets.lowerBound == start && $0.offsets.upperBound == end }?.bytes
    }
}
