// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

/// The batches of a log's last write, still in their receive buffers, so that followers get them without a disk read.
///
/// The buffers are retained until `removeAll`, which the owner must call at the end of the round.
public struct WrittenBatches: Sendable {
    /// Consecutive whole batches, exactly as stored in the log.
    public struct Run: Equatable, Sendable {
        /// The bytes of the batches, in order and without gaps.
        public private(set) var pieces: [SharedBytes] = []
        public private(set) var byteCount = 0
        public private(set) var nextOffset: Offset

        public init(_ bytes: SharedBytes, nextOffset: Offset) {
            (pieces, byteCount, self.nextOffset) = ([bytes], bytes.count, nextOffset)
        }

        fileprivate init(from offset: Offset) { nextOffset = offset }

        fileprivate mutating func append(_ entry: Staging.Entry, _ stamp: SharedBytes) {
            if !stamp.isEmpty { pieces.append(stamp) }
            if !entry.body.isEmpty { pieces.append(entry.body) }
            byteCount += entry.header.totalByteCount
            nextOffset = entry.header.nextOffset
        }
    }

    /// One batch, which the log has as `stamp` followed by `body`.
    public struct Stamped: Sendable {
        public let offsets: Range<Offset>
        public let isControl: Bool
        /// The leading bytes that the log has rewritten.
        public let stamp: SharedBytes
        public let body: SharedBytes
    }

    private var entries: [Staging.Entry] = []
    private var stamps = SharedBytes.empty

    public init() {}

    public var batches: [Stamped] {
        entries.map { entry in
            Stamped(
                offsets: entry.header.baseOffset..<entry.header.nextOffset, isControl: entry.header.isControl,
                stamp: stamps.slice(from: entry.stampStart, count: entry.stamp.byteCount), body: entry.body)
        }
    }

    /// The batches from `offset` on: at most `byteCountMax` bytes, but one batch at least; nil when none begins there.
    public func run(from offset: Offset, byteCountMax: Int) -> Run? {
        guard let first = entries.firstIndex(where: { $0.header.baseOffset == offset }) else { return nil }
        var run = Run(from: offset)
        for entry in entries[first...] {
            if run.byteCount > 0, run.byteCount + entry.header.totalByteCount > byteCountMax { break }
            run.append(entry, stamps.slice(from: entry.stampStart, count: entry.stamp.byteCount))
        }
        return run
    }

    public mutating func removeAll() {
        entries.removeAll(keepingCapacity: true)
        stamps = .empty
    }

    /// Takes over the written entries. The two arrays are swapped, so that their storage is reused.
    mutating func replace(with staging: inout Staging) {
        removeAll()
        swap(&entries, &staging.entries)
        stamps = staging.writtenStamps
    }
}
