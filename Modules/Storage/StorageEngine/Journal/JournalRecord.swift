// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A copy of consecutive batches of one segment.
struct JournalEntry: Equatable, Sendable {
    let folder: String
    /// The entry is valid only while the folder has the key file with this number.
    let key: UInt64
    let segment: Offset
    let position: Int64
    let pieces: [SharedBytes]

    var byteCount: Int { pieces.reduce(0) { $0 + $1.count } }
}

/// The entries of one write of a journal.
///
/// - SeeAlso: docs/formats/log.md
struct JournalRecord {
    static let headerByteCount = 12
    /// The most bytes that an entry takes besides its batches.
    static let entryOverheadMax = 29 + 255
    /// "MYLJ" in ASCII.
    private static let magic: UInt32 = 0x4d59_4c4a

    private var body: [SharedBytes] = []
    /// The size so far, header included.
    private(set) var byteCount = headerByteCount

    /// Where the batches of each entry are.
    private(set) var places: [Range<Int>] = []

    var isEmpty: Bool { body.isEmpty }

    mutating func removeAll() {
        body.removeAll(keepingCapacity: true)
        (byteCount, places) = (Self.headerByteCount, [])
    }

    mutating func add(_ entry: JournalEntry) {
        var writer = ByteWriter(capacity: Self.entryOverheadMax)
        writer.writeInteger(entry.key)
        writer.writeInt64(entry.segment.rawValue)
        writer.writeInt64(entry.position)
        writer.writeInteger(UInt32(entry.byteCount))
        writer.writeUInt8(UInt8(entry.folder.utf8.count))
        writer.writeUTF8(entry.folder)
        add(writer.shared)
        let start = byteCount
        for piece in entry.pieces { add(piece) }
        places.append(start..<byteCount)
    }

    private mutating func add(_ piece: SharedBytes) {
        byteCount += piece.count
        body.append(piece)
    }

    /// The header, the entries and zeros up to `paddedByteCount`, in memory that suits a direct write.
    func encoded(paddedTo paddedByteCount: Int) -> SharedBytes {
        let buffer = ReadBuffer(count: paddedByteCount, alignment: DiskBlock.byteCount)
        var checksum = CRC32C()
        var position = Self.headerByteCount
        for piece in body {
            buffer.copy(piece, to: position)
            // The copy has just brought the piece into the processor's cache.
            checksum.update(piece)
            position += piece.count
        }
        buffer.copy(DiskBlock.zeros(count: paddedByteCount - position), to: position)
        var header = ByteWriter(capacity: Self.headerByteCount)
        header.writeInteger(Self.magic)
        header.writeInteger(UInt32(byteCount - Self.headerByteCount))
        header.writeInteger(checksum.value)
        buffer.copy(header.shared, to: 0)
        return buffer.shared(count: paddedByteCount)
    }

    /// The entries of all intact records of a journal file.
    ///
    /// A block that begins no intact record is skipped: it is unused, torn by a power cut, or the rest of a record that
    /// the next lap has partly overwritten.
    static func entries(in file: SharedBytes) -> [JournalEntry] {
        var entries: [JournalEntry] = []
        var position = 0
        while position < file.count {
            var reader = ByteReader(file, from: position)
            if let found = try? read(&reader) {
                entries += found
                position = reader.position.roundedUp(to: DiskBlock.byteCount)
            } else {
                position += DiskBlock.byteCount
            }
        }
        return entries
    }

    private static func read(_ record: inout ByteReader) throws(DecodeError) -> [JournalEntry]? {
        guard try record.readInteger() == magic else { return nil }
        let (byteCount, checksum): (UInt32, UInt32) = (try record.readInteger(), try record.readInteger())
        guard byteCount <= Journal.recordByteCountMax else { return nil }
        let body = try record.readBytes(count: Int(byteCount))
        guard CRC32C.checksum(of: body) == checksum else { return nil }
        var reader = ByteReader(body)
        var entries: [JournalEntry] = []
        while reader.position < body.count {
            let key: UInt64 = try reader.readInteger()
            let (segment, position) = (Offset(try reader.readInt64()), try reader.readInt64())
            let count: UInt32 = try reader.readInteger()
            let folder = try reader.readString(count: Int(try reader.readUInt8()))
            let pieces = [try reader.readBytes(count: Int(count))]
            entries.append(JournalEntry(folder: folder, key: key, segment: segment, position: position, pieces: pieces))
        }
        return entries
    }
}

extension BinaryInteger {
    func roundedUp(to unit: Self) -> Self { (self + unit - 1) / unit * unit }
}
