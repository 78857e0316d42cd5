// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// Scans a segment's file with blocking reads and classifies what it finds. For recovery and repair only.
struct SegmentScanner {
    enum Finding {
        case batch(BatchHeader)
        case bad(LogDamage.Evidence)
        case end
    }

    let file: FileID
    /// The segment's base offset. All its batches lie within 2^31-1 offsets from it, the range of the indexes.
    let base: Offset
    let byteCount: Int64
    /// The file has only zeros from here on, so searches need not read its reserved space.
    var endOfData = Int64.max
    private var window = SharedBytes.empty
    private var windowStart: Int64 = 0
    /// Created by the first search, which may have to check many overlapping, crafted look-alikes of batches.
    private var sums: RangeChecksums?

    private static let windowByteCount = 1 << 20

    init(_ file: FileID, base: Offset, byteCount: Int64) {
        self.file = file
        self.base = base
        self.byteCount = byteCount
    }

    /// Checks whether `position` holds an intact batch that begins at `offset`, in `epoch` or a later one.
    mutating func look(
        at position: Int64, for offset: Offset, epoch: LeaderEpoch, on disk: any Disk
    ) throws(DiskFault) -> Finding {
        guard position < byteCount else { return .end }
        guard let header = try plausibleHeader(at: position, on: disk) else {
            return .bad(try isZero(from: position, to: min(position + 61, byteCount), on: disk) ? .zeros : .noBatch)
        }
        guard header.baseOffset == offset, header.partitionLeaderEpoch >= epoch else { return .bad(.wrongPlace) }
        guard try checksumHolds(header, at: position, on: disk) else { return .bad(.checksumMismatch) }
        return .batch(header)
    }

    /// The header at `position`, if an intact batch with any offsets begins there.
    mutating func intactBatch(at position: Int64, on disk: any Disk) throws(DiskFault) -> BatchHeader? {
        guard let header = try plausibleHeader(at: position, on: disk) else { return nil }
        return try checksumHolds(header, at: position, on: disk) ? header : nil
    }

    /// The next intact batch after `position` that can follow `offset`; nil if nothing valid is left.
    ///
    /// A record's value may itself contain a whole batch. So if the bad batch still has a plausible header, a batch
    /// found inside it counts only if its offsets follow without a gap, which means that the length field is corrupt.
    mutating func nextBatch(
        after position: Int64, from offset: Offset, epoch: LeaderEpoch, on disk: any Disk
    ) throws(DiskFault) -> (position: Int64, header: BatchHeader)? {
        guard position < byteCount else { return nil }
        if sums == nil { sums = RangeChecksums(file) }
        var start = position + 1
        if position >= 0, let bad = try plausibleHeader(at: position, on: disk), bad.baseOffset == offset {
            let end = position + Int64(bad.totalByteCount)
            if case .batch(let next) = try look(at: end, for: bad.nextOffset, epoch: epoch, on: disk) {
                return (end, next)
            }
            let next = bad.nextOffset...bad.nextOffset
            if let inside = try search(position + 1..<end, for: next, epoch: epoch, on: disk) { return inside }
            start = end
        }
        return try search(start..<byteCount, for: offset...offset + Int64(Int32.max), epoch: epoch, on: disk)
    }

    /// The first intact batch that starts within `positions` and whose base offset is in `offsets`.
    private mutating func search(
        _ positions: Range<Int64>, for offsets: ClosedRange<Offset>, epoch: LeaderEpoch, on disk: any Disk
    ) throws(DiskFault) -> (position: Int64, header: BatchHeader)? {
        var candidate = positions.lowerBound
        while candidate + Int64(BatchHeader.byteCount) <= byteCount {
            guard let magic = try firstMagic(from: candidate + 16, on: disk) else { return nil }
            candidate = magic - 16
            guard candidate < positions.upperBound else { return nil }
            if let header = try plausibleHeader(at: candidate, on: disk), offsets.contains(header.baseOffset),
                header.partitionLeaderEpoch >= epoch, try checksumHolds(header, at: candidate, on: disk)
            {
                return (candidate, header)
            }
            candidate += 1
        }
        return nil
    }

    /// A whole batch that was found at `position`.
    mutating func bytes(
        of header: BatchHeader, at position: Int64, on disk: any Disk
    ) throws(DiskFault) -> SharedBytes {
        try read(at: position, count: header.totalByteCount, on: disk)
    }

    /// The position after the last non-zero byte at or after `position`.
    mutating func endOfContent(from position: Int64, on disk: any Disk) throws(DiskFault) -> Int64 {
        var end = position
        var start = position
        while start < min(byteCount, endOfData) {
            let bytes = try available(at: start, on: disk)
            guard !bytes.isEmpty else { break }
            if !bytes.isZero {
                let last = unsafe bytes.withUnsafeBytes { unsafe $0.lastIndex { $0 != 0 } }
                if let last { end = start + Int64(last) + 1 }
            }
            start += Int64(bytes.count)
        }
        return end
    }

    mutating func isZero(from start: Int64, to end: Int64, on disk: any Disk) throws(DiskFault) -> Bool {
        let bytes = try read(at: start, count: Int(end - start), on: disk)
        return bytes.isZero
    }

    private mutating func firstMagic(from start: Int64, on disk: any Disk) throws(DiskFault) -> Int64? {
        var position = start
        while position < min(byteCount, endOfData) {
            let bytes = try available(at: position, on: disk)
            guard !bytes.isEmpty else { return nil }
            let magic = UInt8(bitPattern: BatchHeader.magic)
            if !bytes.isZero, let index = unsafe bytes.withUnsafeBytes({ unsafe $0.firstIndex(of: magic) }) {
                return position + Int64(index)
            }
            position += Int64(bytes.count)
        }
        return nil
    }

    /// A header whose fields are possible and whose batch would end inside the file.
    private mutating func plausibleHeader(at position: Int64, on disk: any Disk) throws(DiskFault) -> BatchHeader? {
        guard position + Int64(BatchHeader.byteCount) <= byteCount else { return nil }
        let bytes = try read(at: position, count: BatchHeader.byteCount, on: disk)
        guard bytes.count == BatchHeader.byteCount else { return nil }
        let header: BatchHeader
        do throws(DecodeError) { header = try BatchHeader(parsing: bytes) } catch { return nil }
        guard header.lastOffsetDelta >= 0, header.recordCount >= 0, header.baseOffset >= base,
            position + Int64(header.totalByteCount) <= byteCount,
            header.baseOffset.distance(from: base) <= Int64(Int32.max - header.lastOffsetDelta)
        else { return nil }
        return header
    }

    private mutating func checksumHolds(
        _ header: BatchHeader, at position: Int64, on disk: any Disk
    ) throws(DiskFault) -> Bool {
        var start = position + Int64(BatchHeader.checksumStart)
        let end = position + Int64(header.totalByteCount)
        if sums != nil { return try sums?.checksum(of: start..<end, on: disk) == header.checksum }
        var crc = CRC32C()
        while start < end {
            let bytes = try available(at: start, on: disk)
            guard !bytes.isEmpty else { return false }
            let count = min(bytes.count, Int(end - start))
            crc.update(bytes.slice(from: 0, count: count))
            start += Int64(count)
        }
        return crc.value == header.checksum
    }

    /// The buffered bytes from `position` on. If there are none, the window is first moved there.
    private mutating func available(at position: Int64, on disk: any Disk) throws(DiskFault) -> SharedBytes {
        if position < windowStart || position >= windowStart + Int64(window.count) { try move(to: position, on: disk) }
        let skipped = Int(position - windowStart)
        return window.slice(from: skipped, count: window.count - skipped)
    }

    mutating func read(at position: Int64, count: Int, on disk: any Disk) throws(DiskFault) -> SharedBytes {
        if position < windowStart || position + Int64(count) > windowStart + Int64(window.count) {
            try move(to: position, needing: count, on: disk)
        }
        return window.slice(from: Int(position - windowStart), count: min(count, window.count))
    }

    private mutating func move(to position: Int64, needing neededCount: Int = 0, on disk: any Disk) throws(DiskFault) {
        let useful = max(endOfData - position, Int64(max(neededCount, DiskBlock.byteCount)))
        let count = Int(min(Int64(Self.windowByteCount), byteCount - position, useful))
        window = try disk.read(file, at: position, count: count)
        windowStart = position
    }
}

extension SharedBytes {
    /// Whether all bytes are zero. Checks eight at a time, because reserved space can be large.
    fileprivate var isZero: Bool {
        let wordEnd = count & ~7
        for position in stride(from: 0, to: wordEnd, by: 8) {
            let word: UInt64 = loadBigEndian(at: position)
            if word != 0 { return false }
        }
        for position in wordEnd..<count where self[position] != 0 { return false }
        return true
    }
}
