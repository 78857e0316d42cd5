// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import RecordBatch
public import StorageEngine

/// Collects consecutive batches, as they are stored, into a piece.
public struct PieceBuilder: Sendable {
    /// A block ends before the batch that would make it larger. A reader fetches and verifies at least one block.
    public static let blockByteCountMax = 256 << 10

    /// Of the batches so far.
    public private(set) var byteCount = 0
    /// Nil until the first batch.
    public private(set) var offsets: Range<Offset>?

    private var blocks: [PieceBlock] = []
    /// The bytes of each of `blocks`.
    private var parts: [SharedBytes] = []
    /// The batches after the last block. They still share the caller's memory.
    private var loose: [SharedBytes] = []
    private var looseTimestamp = Timestamp.none

    public init() {}

    private var blocksByteCount: Int { blocks.last?.positions.upperBound ?? 0 }

    /// Adds a batch that the caller has verified.
    ///
    /// - Precondition: The batch begins where the previous one ends.
    public mutating func append(_ batch: Batch) {
        let header = batch.header
        let expected = offsets?.upperBound ?? header.baseOffset
        precondition(header.baseOffset == expected, "a batch at \(header.baseOffset) after \(expected)")
        if byteCount - blocksByteCount + batch.bytes.count > Self.blockByteCountMax { endBlock() }
        loose.append(batch.bytes)
        byteCount += batch.bytes.count
        offsets = (offsets?.lowerBound ?? expected)..<header.nextOffset
        if !header.isControl, !header.isEmpty { looseTimestamp = max(looseTimestamp, header.maxTimestamp) }
    }

    /// Copies the batches of a verified read from a log, as long as they end at or before `end` and keep the piece
    /// within `byteCountMax`. The piece's first batch may have any size.
    ///
    /// - Parameter start: Where the read began. Replicas compact differently, so a filler may reach back into the piece
    ///   that an earlier leader has made; it is cut.
    /// - Returns: Whether all batches were copied.
    public mutating func append(_ bytes: SharedBytes, from start: Offset, to end: Offset, byteCountMax: Int) -> Bool {
        // The disk has few buffers for reads, so the builder keeps none of them.
        defer { endBlock() }
        var batches = Batches(bytes)
        while var batch = try? batches.next() {
            let header = batch.header
            if header.isFiller, header.baseOffset < start {
                batch = .filler(start..<header.nextOffset, leaderEpoch: header.partitionLeaderEpoch)
            }
            guard header.nextOffset <= end, byteCount == 0 || byteCount + batch.bytes.count <= byteCountMax else {
                return false
            }
            append(batch)
        }
        return batches.position == bytes.count
    }

    /// Copies the batches after the last block into a new one, so that the builder shares no memory with its caller.
    mutating func endBlock() {
        guard let offsets, !loose.isEmpty else { return }
        let positions = blocksByteCount..<byteCount
        let bytes = SharedBytes(joining: loose, count: positions.count)
        blocks.append(
            PieceBlock(
                offsets: (blocks.last?.offsets.upperBound ?? offsets.lowerBound)..<offsets.upperBound,
                positions: positions, largestTimestamp: looseTimestamp, checksum: CRC32C.checksum(of: bytes)))
        parts.append(bytes)
        loose.removeAll(keepingCapacity: true)
        looseTimestamp = .none
    }

    /// Returns the bytes of the whole object, and its entry for a manifest. The builder is empty afterwards.
    ///
    /// - Parameter name: Has the piece's first offset.
    public mutating func finish(
        as name: ObjectName, aborted: [AbortedTransaction], at now: Timestamp
    ) -> (entry: PieceEntry, parts: [SharedBytes]) {
        endBlock()
        guard let offsets, name.kind == .piece, name.offset == offsets.lowerBound else {
            preconditionFailure("\(name) does not name a piece of \(blocks.count) blocks")
        }
        defer { self = PieceBuilder() }
        let footer = Envelope.write(name, fields: PieceFooter(blocks: blocks, aborted: aborted).write)
        let entry = PieceEntry(
            name: name, offsets: offsets, byteCount: byteCount, footerByteCount: footer.count,
            largestTimestamp: blocks.reduce(.none) { max($0, $1.largestTimestamp) }, storedAt: now)
        return (entry, parts + [footer])
    }
}

extension SharedBytes {
    /// - Parameter count: The sum of the parts' sizes.
    fileprivate init(joining parts: [SharedBytes], count: Int) {
        unsafe self.init(count: count) { target in
            var position = 0
            for part in parts {
                let place = unsafe UnsafeMutableRawBufferPointer(rebasing: target[position..<position + part.count])
                unsafe part.withUnsafeBytes { unsafe place.copyMemory(from: $0) }
                position += part.count
            }
        }
    }
}
