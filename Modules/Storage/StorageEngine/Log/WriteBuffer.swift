// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// The last batches of a log's active segment, which its file may not have yet. Their space in the file is reserved.
///
/// A small buffer is one chunk, which goes to the page cache when it is full. A *direct* buffer takes chunk after chunk
/// from a budget, and the whole blocks of each full one go straight to the device.
///
/// Bytes are only ever added, so the journal, followers and consumers can share them while the buffer fills.
/// - SeeAlso: docs/contributing/decisions/0068-small-batches.md; docs/contributing/decisions/0069-journal-first.md
package struct WriteBuffer: Sendable {
    package static var capacity: Int { 32 << 10 }
    /// A larger write does not go to a small buffer, because too few of its size would share a system call.
    static let writeByteCountMax: Int64 = 4 << 10

    /// Whole batches. In a direct buffer, the earlier bytes of their first block precede them.
    private struct Chunk {
        let start: RecentPositions.Place
        let memory: ReadBuffer
        /// The place of `memory` in the file, and where the batches end.
        let base: Int64
        var end: Int64

        init(at start: RecentPositions.Place, in memory: ReadBuffer, after lead: SharedBytes) {
            memory.copy(lead, to: 0)
            self.start = start
            self.memory = memory
            base = start.position - Int64(lead.count)
            end = start.position
        }

        func bytes(at range: Range<Int64>) -> SharedBytes {
            memory.shared(count: Int(range.upperBound - base)).slice(
                from: Int(range.lowerBound - base), count: range.count)
        }
    }

    /// Oldest first. The first stays after its direct write, for readers and because the file lacks its last block.
    private var full: [Chunk] = []
    private var last: Chunk
    /// Nil unless the buffer is direct.
    let budget: ChunkBudget?
    /// Where the buffer began. The page cache may have dirty bytes before this position.
    let origin: Int64
    /// The file has the bytes before this position.
    private(set) var filePosition: Int64
    /// The direct write in flight.
    var ticket: DiskTicket?
    /// Whether the buffer makes no more direct writes, and waits for a flush.
    var isEnding = false
    /// Whether the file has refused the batches. The log then accepts no others until the file has taken these.
    var isRefused = false
    /// How far the `BufferJournal` has the batches.
    var saved: (position: Int64, offset: Offset)
    /// The position of the first record of the `BufferJournal` that has a part of this buffer.
    var journalPosition: Int64?

    init(at start: RecentPositions.Place) {
        self.init(Chunk(at: start, in: ReadBuffer(count: Self.capacity), after: .empty), budget: nil)
    }

    /// Makes a direct buffer, unless the budget is used up.
    ///
    /// - Parameter lead: The file's bytes from the beginning of a block up to `start`.
    init?(at start: RecentPositions.Place, after lead: SharedBytes, from budget: ChunkBudget) {
        guard let memory = budget.take() else { return nil }
        self.init(Chunk(at: start, in: memory, after: lead), budget: budget)
    }

    private init(_ chunk: Chunk, budget: ChunkBudget?) {
        last = chunk
        self.budget = budget
        origin = chunk.end
        filePosition = chunk.base
        saved = (chunk.end, chunk.start.offset)
    }

    /// Where the first batch belongs. The file has all earlier ones.
    var start: RecentPositions.Place { full.isEmpty ? last.start : full[0].start }
    var end: Int64 { last.end }
    var room: Int { isRefused ? 0 : last.memory.count - Int(last.end - last.base) }
    var writeByteCountMax: Int64 { budget.map { Int64($0.chunkByteCount / 2) } ?? Self.writeByteCountMax }

    /// The bytes from `position` to the end, one piece for each chunk.
    func pieces(from position: Int64) -> [SharedBytes] {
        guard !full.isEmpty else { return [latest(from: position)] }
        var (pieces, next) = ([SharedBytes](), position)
        for chunk in full where next < chunk.end {
            pieces.append(chunk.bytes(at: exchange(&next, with: chunk.end)..<chunk.end))
        }
        pieces.append(latest(from: next))
        return pieces
    }

    /// The bytes from `position` on, which must be in the last chunk.
    func latest(from position: Int64) -> SharedBytes { last.bytes(at: position..<last.end) }

    mutating func prefetchOwner() {
        Prefetch.memory(at: UInt(bitPattern: ObjectIdentifier(last.memory)), byteCount: 64)
    }

    /// Fetches the memory that the next bytes go to, if they are few.
    mutating func prefetchRoom(byteCount count: Int) {
        guard count <= Self.writeByteCountMax else { return }
        let address = unsafe UInt(bitPattern: last.memory.base + Int(last.end - last.base))
        Prefetch.memory(at: address, byteCount: min(count, room))
    }

    /// Adds a batch whose bytes before `body` come from `header`.
    mutating func append(_ header: BatchHeader, _ stamp: Staging.Stamp, _ body: SharedBytes) {
        let position = Int(last.end - last.base)
        switch stamp {
        case .none: break
        case .place:
            last.memory.storeBigEndian(header.baseOffset.rawValue, at: position)
            last.memory.storeBigEndian(header.batchLength, at: position + 8)
            last.memory.storeBigEndian(header.partitionLeaderEpoch.rawValue, at: position + 12)
        case .header: last.memory.copy(header.encoded, to: position)
        }
        last.memory.copy(body, to: position + stamp.byteCount)
        last.end += Int64(stamp.byteCount + body.count)
    }

    /// The batches from the one that holds `offset` to the end of its chunk, with the limits of `PartitionLog.locate`.
    ///
    /// - Parameter known: The position of that batch, if the caller knows it.
    func batches(
        from offset: Offset, at known: Int64?, below bound: Offset, byteCountMax: Int, minOneBatch: Bool
    ) -> (bytes: SharedBytes, nextOffset: Offset) {
        let bytes =
            if offset < last.start.offset, let chunk = full.last(where: { $0.start.offset <= offset }) {
                chunk.bytes(at: (known ?? chunk.start.position)..<chunk.end)
            } else {
                latest(from: known ?? last.start.position)
            }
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

// MARK: Direct writes

extension WriteBuffer {
    /// Begins another chunk, if the buffer is direct and the budget has one.
    mutating func maybeExtend(at start: RecentPositions.Place) -> Bool {
        guard !isRefused, let budget, let memory = budget.take() else { return false }
        let lead = latest(from: last.end - last.end % Int64(budget.blockByteCount))
        full.append(exchange(&last, with: Chunk(at: start, in: memory, after: lead)))
        return true
    }

    /// The index of the oldest full chunk whose whole blocks the file lacks, and where those end.
    private var unwritten: (index: Int, end: Int64)? {
        guard let index = full.firstIndex(where: { $0.base == filePosition }) else { return nil }
        return (index, index + 1 < full.count ? full[index + 1].base : last.base)
    }

    /// The bytes for the next direct write at `filePosition`, if they end at or before `limit`.
    ///
    /// No block is written twice, and none has anything but batches. So a write that is delayed can destroy nothing.
    func nextWrite(upTo limit: Int64) -> SharedBytes? {
        guard ticket == nil, !isEnding, !isRefused, let (index, end) = unwritten, full[index].end <= limit
        else { return nil }
        return full[index].bytes(at: filePosition..<end)
    }

    /// Notes that the file has the bytes of `nextWrite`, and with them the last block of the chunk before.
    mutating func noteWritten() {
        guard let (index, end) = unwritten else { preconditionFailure("no chunk begins at \(filePosition)") }
        full.removeFirst(index)
        filePosition = end
        if saved.position < start.position { saved = (start.position, start.offset) }
    }
}
