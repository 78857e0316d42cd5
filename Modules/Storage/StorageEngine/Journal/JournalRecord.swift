// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A copy of consecutive batches of one segment.
struct JournalEntry: Equatable, Sendable {
    let folder: String
    /// The entry is valid only while the folder has the key file with this number.
    let key: UInt64
    let segment: Offset
    let position: Int64
    var pieces: [SharedBytes]
    /// An entry without one proves that the log was durable up to the entry's end.
    var basis: Basis?

    /// How far the log was durable. A power cut can keep the entry and lose the bytes between there and the entry.
    struct Basis: Equatable, Sendable {
        let offset: Offset
        /// In the entry's segment.
        let position: Int64
    }

    var byteCount: Int { pieces.reduce(0) { $0 + $1.count } }
    var end: Int64 { position &+ Int64(byteCount) }
}

/// The entries of one write of a journal.
///
/// - SeeAlso: docs/contributing/formats/log.md
struct JournalRecord {
    static let headerByteCount = 12
    /// The most bytes that an entry takes besides its batches.
    static let entryOverheadMax = 2 * Head.fixedByteCount + 255
    /// "MYLJ" in ASCII.
    private static let magic: UInt32 = 0x4d59_4c4a

    /// What precedes the batches of an entry.
    private struct Head {
        static let fixedByteCount = 29

        let folder: String
        let key: UInt64
        let segment: Offset
        let position: Int64
        let basis: JournalEntry.Basis?
        /// The entry's part of `body`.
        let pieces: Range<Int>

        var byteCount: Int { (basis == nil ? 1 : 2) * Self.fixedByteCount + folder.utf8.count }

        /// A basis has the form of an entry without a folder, which the first releases skip.
        func store(at start: Int, before batchByteCount: Int, in buffer: ReadBuffer) {
            var start = start
            if let basis {
                Head(folder: "", key: key, segment: basis.offset, position: basis.position, basis: nil, pieces: 0..<0)
                    .store(at: start, before: 0, in: buffer)
                start += Self.fixedByteCount
            }
            buffer.storeBigEndian(key, at: start)
            buffer.storeBigEndian(segment.rawValue, at: start + 8)
            buffer.storeBigEndian(position, at: start + 16)
            buffer.storeBigEndian(UInt32(batchByteCount), at: start + 24)
            buffer.storeBigEndian(UInt8(folder.utf8.count), at: start + 28)
            buffer.copy(folder, to: start + Self.fixedByteCount)
        }
    }

    private var heads: [Head] = []
    private var body: [SharedBytes] = []
    /// The size so far, header included.
    private(set) var byteCount = headerByteCount

    /// Where the batches of each entry are.
    private(set) var places: [Range<Int>] = []

    var isEmpty: Bool { heads.isEmpty }

    mutating func removeAll() {
        body.removeAll(keepingCapacity: true)
        heads.removeAll(keepingCapacity: true)
        places.removeAll(keepingCapacity: true)
        byteCount = Self.headerByteCount
    }

    mutating func add(_ entry: JournalEntry) {
        let head = Head(
            folder: entry.folder, key: entry.key, segment: entry.segment, position: entry.position,
            basis: entry.basis, pieces: body.count..<body.count + entry.pieces.count)
        let start = byteCount + head.byteCount
        heads.append(head)
        byteCount = start
        for piece in entry.pieces {
            byteCount += piece.count
            body.append(piece)
        }
        places.append(start..<byteCount)
    }

    /// The header, the entries and zeros up to `paddedByteCount`, in memory that suits a direct write.
    func encoded(paddedTo paddedByteCount: Int) -> SharedBytes {
        let buffer = ReadBuffer(count: paddedByteCount, alignment: DiskBlock.byteCount)
        var checksum = CRC32C()
        var position = Self.headerByteCount
        for (head, place) in zip(heads, places) {
            let start = position
            head.store(at: start, before: place.count, in: buffer)
            position = place.lowerBound
            for index in head.pieces {
                buffer.copy(body[index], to: position)
                position += body[index].count
            }
            // The copy has just brought the entry into the processor's cache.
            unsafe checksum.update(UnsafeRawBufferPointer(start: buffer.base + start, count: position - start))
        }
        buffer.copy(DiskBlock.zeros(count: paddedByteCount - position), to: position)
        buffer.storeBigEndian(Self.magic, at: 0)
        buffer.storeBigEndian(UInt32(byteCount - Self.headerByteCount), at: 4)
        buffer.storeBigEndian(checksum.value, at: 8)
        return buffer.shared(count: paddedByteCount)
    }

    /// The entries of the intact records that begin before `limit` in part of a journal, and where the next may begin.
    ///
    /// A block that begins no intact record is skipped: it is unused, torn by a power cut, or the rest of a record that
    /// the next lap has partly overwritten.
    static func entries(in file: SharedBytes, before limit: Int) -> (entries: [JournalEntry], end: Int) {
        var entries: [JournalEntry] = []
        var position = 0
        while position < min(limit, file.count) {
            var reader = ByteReader(file, from: position)
            if let found = try? read(&reader) {
                entries += found
                position = reader.position.roundedUp(to: DiskBlock.byteCount)
            } else {
                position += DiskBlock.byteCount
            }
        }
        return (entries, position)
    }

    private static func read(_ record: inout ByteReader) throws(DecodeError) -> [JournalEntry]? {
        guard try record.readInteger() == magic else { return nil }
        let (byteCount, checksum): (UInt32, UInt32) = (try record.readInteger(), try record.readInteger())
        guard byteCount <= Journal.recordByteCountMax else { return nil }
        let body = try record.readBytes(count: Int(byteCount))
        guard CRC32C.checksum(of: body) == checksum else { return nil }
        var reader = ByteReader(body)
        var entries: [JournalEntry] = []
        var basis: JournalEntry.Basis?
        while reader.position < body.count {
            let key: UInt64 = try reader.readInteger()
            let (segment, position) = (Offset(try reader.readInt64()), try reader.readInt64())
            let count: UInt32 = try reader.readInteger()
            let folder = try reader.readString(count: Int(try reader.readUInt8()))
            let pieces = [try reader.readBytes(count: Int(count))]
            guard !folder.isEmpty else {
                basis = JournalEntry.Basis(offset: segment, position: position)
                continue
            }
            entries.append(
                JournalEntry(
                    folder: folder, key: key, segment: segment, position: position, pieces: pieces,
                    basis: basis.take()))
        }
        return entries
    }
}

extension BinaryInteger {
    func roundedUp(to unit: Self) -> Self { (self + unit - 1) / unit * unit }
}
