// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tiering

/// What an index and a chunk have around their fields: magic, version and their own path before them, and a checksum
/// after them.
enum SnapshotEnvelope {
    /// "MYSN".
    private static let magic: UInt32 = 0x4d59_534e
    private static let version: Int16 = 1

    static func write(_ name: SnapshotName, fields: (inout ByteWriter) -> Void) -> SharedBytes {
        var writer = ByteWriter()
        writer.writeInteger(magic)
        writer.writeInt16(version)
        writer.writeSized(name.path)
        fields(&writer)
        writer.writeInteger(CRC32C.checksum(of: writer.bytes))
        return writer.shared
    }

    static func read<Value>(
        _ name: SnapshotName, from bytes: SharedBytes, fields: (inout ByteReader) throws(DecodeError) -> Value
    ) throws(TierFormatError) -> Value {
        var whole = ByteReader(bytes)
        let body = try damaged { () throws(DecodeError) in
            let body = try whole.readBytes(count: max(0, bytes.count - 4))
            let (expected, actual): (UInt32, UInt32) = (try whole.readInteger(), CRC32C.checksum(of: body))
            guard expected == actual else {
                throw DecodeError(.checksumMismatch(expected: expected, actual: actual), at: body.count)
            }
            return body
        }
        var reader = ByteReader(body)
        guard (try? reader.readInteger(as: UInt32.self)) == magic, let found = try? reader.readInt16() else {
            throw .misplaced
        }
        guard found == version else { throw .newer(version: found) }
        guard (try? reader.readSizedText()) == name.path else { throw .misplaced }
        return try damaged { () throws(DecodeError) in
            let value = try fields(&reader)
            try reader.finish()
            return value
        }
    }

    private static func damaged<Value>(_ read: () throws(DecodeError) -> Value) throws(TierFormatError) -> Value {
        do { return try read() } catch { throw .damaged(error) }
    }
}

/// Consecutive entries of one part of a snapshot. A later snapshot takes over the chunks whose entries are the same.
package struct SnapshotChunk: Sendable {
    private static let meanByteCount: UInt32 = 256 << 10
    private static let byteCountMax = 1 << 20

    private var writer = ByteWriter()

    package init() {}

    var isEmpty: Bool { writer.count == 0 }

    /// - Returns: Whether the chunk ends here. The entry itself decides that, so an entry that is added or removed
    ///   changes only its own chunk.
    package mutating func add(_ entry: SharedBytes) -> Bool {
        writer.writeSized(entry)
        return CRC32C.checksum(of: entry) % Self.meanByteCount < entry.count || writer.count >= Self.byteCountMax
    }

    /// - Parameter key: nil unless the part is encrypted.
    package func digest(under key: SnapshotKey?) -> [UInt8] { SnapshotKey.digest(of: writer.bytes, under: key) }

    package func encoded(
        as name: SnapshotName, under key: SnapshotKey?, using numbers: inout some RandomNumberGenerator
    ) -> SharedBytes {
        let payload = key?.encrypt(writer.bytes, as: name, using: &numbers) ?? writer.bytes
        return SnapshotEnvelope.write(name) { $0.writeBytes(payload) }
    }

    package static func entries(
        in bytes: SharedBytes, of chunk: SnapshotIndex.Chunk, under key: SnapshotKey?
    ) throws(TierFormatError) -> [SharedBytes] {
        let payload = try SnapshotEnvelope.read(chunk.name, from: bytes) { reader throws(DecodeError) in
            try reader.readBytes(count: reader.remaining).array
        }
        guard let plain = key.map({ $0.decrypt(payload, as: chunk.name) }) ?? payload,
            SnapshotKey.digest(of: plain, under: key) == chunk.digest
        else { throw .misplaced }
        var (reader, entries) = (ByteReader(SharedBytes(plain)), [SharedBytes]())
        while !reader.isAtEnd {
            do { entries.append(try reader.readSized()) } catch { throw .damaged(error) }
        }
        return entries
    }
}

extension ByteWriter {
    mutating func writeSized(_ bytes: SharedBytes) {
        writeUnsignedVarint64(UInt64(bytes.count))
        writeBytes(bytes)
    }

    mutating func writeSized(_ text: String) { writeSized(SharedBytes(text)) }

    mutating func writeList<Element>(_ list: [Element], each: (Element, inout ByteWriter) -> Void) {
        writeUnsignedVarint64(UInt64(list.count))
        for element in list { each(element, &self) }
    }

    mutating func write(_ id: TopicID) {
        writeInteger(id.high)
        writeInteger(id.low)
    }
}

extension ByteReader {
    mutating func readSized() throws(DecodeError) -> SharedBytes { try readBytes(count: Int(readUnsignedVarint32())) }

    mutating func readSizedText() throws(DecodeError) -> String { try readString(count: Int(readUnsignedVarint32())) }

    mutating func readList<Element>(
        each: (inout ByteReader) throws(DecodeError) -> Element
    ) throws(DecodeError) -> [Element] {
        var list: [Element] = []
        for _ in 0..<(try checkCount(Int(readUnsignedVarint32()), elementByteCountMin: 1)) {
            list.append(try each(&self))
        }
        return list
    }

    mutating func readTopicID() throws(DecodeError) -> TopicID {
        TopicID(high: try readInteger(), low: try readInteger())
    }
}
