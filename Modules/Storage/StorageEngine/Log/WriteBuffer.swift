// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// The last batches of a log's active segment, which its file does not have yet. Their space in the file is reserved.
///
/// Bytes are only ever added, so the journal, followers and consumers can share them while the buffer fills.
/// - SeeAlso: docs/contributing/decisions/0068-small-batches.md
package struct WriteBuffer: Sendable {
    package static var capacity: Int { 32 << 10 }
    /// A larger write goes straight to the file, because too few of its size would share a system call.
    static let writeByteCountMax: Int64 = 4 << 10

    /// Where the first batch belongs.
    let start: RecentPositions.Place
    private(set) var byteCount = 0
    /// Whether the file has refused the batches. The log then accepts no others until the file has taken these.
    var isRefused = false
    /// How much of the buffer the `BufferJournal` has, and the offset after that.
    var saved: (byteCount: Int, offset: Offset)
    /// The position of the first record of the `BufferJournal` that has a part of this buffer.
    var journalPosition: Int64?
    private let memory = ReadBuffer(count: capacity)

    init(at start: RecentPositions.Place) {
        self.start = start
        saved = (0, start.offset)
    }

    var room: Int { isRefused ? 0 : memory.count - byteCount }
    var bytes: SharedBytes { memory.shared(count: byteCount) }

    mutating func prefetchOwner() { Prefetch.memory(at: UInt(bitPattern: ObjectIdentifier(memory)), byteCount: 64) }

    /// Fetches the memory that the next bytes go to, unless they are too many for the buffer.
    mutating func prefetchRoom(byteCount count: Int) {
        guard count <= Self.writeByteCountMax else { return }
        unsafe Prefetch.memory(at: UInt(bitPattern: memory.base + byteCount), byteCount: min(count, room))
    }

    /// Adds a batch whose bytes before `body` come from `header`.
    mutating func append(_ header: BatchHeader, _ stamp: Staging.Stamp, _ body: SharedBytes) {
        switch stamp {
        case .none: break
        case .place:
            memory.storeBigEndian(header.baseOffset.rawValue, at: byteCount)
            memory.storeBigEndian(header.batchLength, at: byteCount + 8)
            memory.storeBigEndian(header.partitionLeaderEpoch.rawValue, at: byteCount + 12)
        case .header: memory.copy(header.encoded, to: byteCount)
        }
        memory.copy(body, to: byteCount + stamp.byteCount)
        byteCount += stamp.byteCount + body.count
    }

    /// The batches from the one that holds `offset` on, with the limits of `PartitionLog.locate`.
    func batches(
        from offset: Offset, below bound: Offset, byteCountMax: Int, minOneBatch: Bool
    ) -> (bytes: SharedBytes, nextOffset: Offset) {
        let bytes = bytes
        var found = 0..<0
        var nextOffset = offset
        while let header = try? BatchHeader(parsing: bytes, at: found.upperBound), header.nextOffset <= bound {
            let end = found.upperBound + header.totalByteCount
            guard header.nextOffset > offset else {
                found = end..<end
                continue
            }
            guard end - found.lowerBound <= byteCountMax || found.isEmpty && minOneBatch else { break }
            found = found.lowerBound..<end
            nextOffset = header.nextOffset
        }
        return (bytes.slice(from: found.lowerBound, count: found.count), nextOffset)
    }
}
