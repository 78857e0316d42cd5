// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// A record inside the bytes of its batch. Unlike a `Record`, it is read without an allocation even if it has headers.
struct RecordSlices {
    /// Reads the headers when they are asked for. They end early if they are malformed.
    struct Headers: Sequence, IteratorProtocol {
        fileprivate var reader: ByteReader

        mutating func next() -> RecordHeader? {
            guard !reader.isAtEnd else { return nil }
            return try? RecordHeader(key: reader.readNullable() ?? .empty, value: reader.readNullable())
        }
    }

    let offset: Offset
    let timestamp: Timestamp
    let key: SharedBytes?
    private(set) var value: SharedBytes?
    let headers: Headers
    let headerCount: Int
    /// Of the key, the value and the headers, with their lengths.
    let byteCount: Int

    mutating func hideConnectorSettings() {
        if ConnectorSettings.areIn(key: key, value: value) { value = SharedBytes(maskedValue.text) }
    }

    /// The uncompressed records of a batch.
    static func records(of batch: Batch, _ decompressor: Decompressor) throws -> SharedBytes {
        // Compaction and erasure leave batches without records.
        guard batch.header.recordCount > 0 else { return .empty }
        try batch.verifyChecksum()
        guard let codec = batch.header.codec else { throw RecordsError.unknownCodec(batch.header.attributes) }
        return try decompressor.decompress(batch.payload, codec: codec)
    }

    /// Where each record begins in the uncompressed records of a batch.
    static func positions(in records: SharedBytes) throws(DecodeError) -> [Int] {
        var (reader, positions) = (ByteReader(records), [Int]())
        while !reader.isAtEnd {
            positions.append(reader.position)
            try reader.skip(Int(reader.readVarint32()))
        }
        return positions
    }

    init(at position: Int, in records: SharedBytes, of batch: BatchHeader) throws(DecodeError) {
        var reader = ByteReader(records, from: position)
        reader = ByteReader(try reader.readBytes(count: Int(reader.readVarint32())))
        try reader.skip(1)  // The attributes byte is unused.
        let created = Timestamp(batch.baseTimestamp.rawValue &+ (try reader.readVarint64()))
        timestamp = batch.timestampType == .createTime ? created : batch.maxTimestamp
        offset = Offset(batch.baseOffset.rawValue &+ Int64(try reader.readVarint32()))
        byteCount = reader.remaining
        key = try reader.readNullable()
        value = try reader.readNullable()
        headerCount = Int(try reader.readVarint32())
        headers = Headers(reader: reader)
    }

    subscript(part: RecordPart) -> SharedBytes? { part == .key ? key : value }

    /// The record in the memory of its batch.
    var shared: Record {
        Record(
            offset: offset, timestamp: timestamp, key: key, value: value,
            headers: headerCount == 0 ? [] : Array(headers))
    }

    /// The record in memory of its own, so that keeping it does not keep the whole fetch.
    var copied: Record {
        Record(
            offset: offset, timestamp: timestamp, key: key?.copied, value: value?.copied,
            headers: headers.map { RecordHeader(key: $0.key.copied, value: $0.value?.copied) })
    }
}

extension ByteReader {
    fileprivate mutating func readNullable() throws(DecodeError) -> SharedBytes? {
        let count = Int(try readVarint32())
        return count == -1 ? nil : try readBytes(count: count)
    }
}

extension Record {
    /// The size of the key, the value and the headers.
    package var contentByteCount: Int {
        headers.reduce((key?.count ?? 0) + (value?.count ?? 0)) { $0 + $1.key.count + ($1.value?.count ?? 0) }
    }
}
