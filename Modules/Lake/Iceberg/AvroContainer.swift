// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Avro's object container file, uncompressed and with a block for each record, so that a record can be copied to
/// another file without being decoded.
///
/// - SeeAlso: docs/contributing/formats/iceberg.md
enum AvroContainer {
    private static let magic = Array("Obj\u{1}".utf8)
    /// Only a reader that splits a file searches for it, and none splits a manifest.
    private static let marker = Array("myelin.avro.sync".utf8)
    /// The CRC32C of all blocks. Avro has none, and a misread manifest would make live files look like garbage.
    private static let checksumKey = "myelin.crc32c"
    /// Versions 0.5.0 and 0.6.0 have written some checksums under this key.
    private static let guardedChecksumKey = "myelin.crc32c.2"

    static func file(
        of records: [[UInt8]], schema: String, header: KeyValuePairs<String, String>
    ) -> SharedBytes {
        var blocks = ByteWriter()
        for record in records {
            blocks.writeLong(1)
            blocks.writeSized(record)
            blocks.writeBytes(marker)
        }
        let checksum = "\(CRC32C.checksum(of: blocks.shared))"
        let own = [
            ("avro.schema", schema), ("avro.codec", "null"), (checksumKey, checksum),
        ]
        var file = ByteWriter()
        file.writeBytes(magic)
        file.writeLong(own.count + header.count)
        for (key, value) in own + header.map({ ($0.key, $0.value) }) {
            file.writeText(key)
            file.writeText(value)
        }
        file.writeLong(0)
        file.writeBytes(marker)
        file.writeBytes(blocks.bytes)
        return file.shared
    }

    /// Reads a file that `file` has made, and refuses any other.
    static func records<Record>(
        of file: SharedBytes, _ read: (inout ByteReader) throws(DecodeError) -> Record
    ) throws(ParseError) -> [Record] {
        var reader = ByteReader(file)
        var records: [Record] = []
        var isWhole = false
        do throws(DecodeError) {
            var checksum: String?
            let isAvro = try reader.readBytes(count: magic.count).array == magic
            for _ in 0..<max(0, try reader.readLong()) {
                let (key, value) = (try reader.readText(), try reader.readText())
                if key == checksumKey || key == guardedChecksumKey { checksum = value }
            }
            try reader.skip(1 + marker.count)
            let blocks = file.slice(from: reader.position, count: reader.remaining)
            isWhole = isAvro && checksum == "\(CRC32C.checksum(of: blocks))"
            while isWhole, !reader.isAtEnd {
                try reader.skip(1)
                var block = ByteReader(try reader.readBytes(count: try reader.readLong()))
                records.append(try read(&block))
                try reader.skip(marker.count)
            }
        } catch {
            isWhole = false
        }
        guard isWhole else { throw ParseError("The file is damaged, or another program than Myelin has written it.") }
        return records
    }

    /// A field of an Avro record, with the id by which Iceberg's readers find it.
    static func field(_ id: Int, _ name: String, _ type: JSONValue) -> JSONValue {
        ["name": .string(name), "type": type, "field-id": JSONValue(id)]
    }

    static func optional(_ id: Int, _ name: String, _ type: JSONValue) -> JSONValue {
        field(id, name, ["null", type]).adding(["default": .null])
    }

    static func record(_ name: String, _ fields: [JSONValue]) -> JSONValue {
        ["type": "record", "name": .string(name), "fields": .array(fields)]
    }

    /// An optional map from field ids. Avro's own maps have only text as keys.
    static func map(_ id: Int, _ name: String, keyID: Int, to value: JSONValue) -> JSONValue {
        let pair = record("k\(keyID)_v\(keyID + 1)", [field(keyID, "key", "int"), field(keyID + 1, "value", value)])
        return optional(id, name, ["type": "array", "items": pair, "logicalType": "map"])
    }
}

extension ByteWriter {
    mutating func writeLong(_ value: some BinaryInteger) { writeVarint64(Int64(value)) }

    /// Chooses the second type of a union with null.
    mutating func writePresent() { writeLong(1) }

    mutating func writeSized(_ bytes: [UInt8]) {
        writeLong(bytes.count)
        writeBytes(bytes)
    }

    mutating func writeText(_ text: String) { writeSized(Array(text.utf8)) }

    /// Writes what `AvroContainer.map` describes, without the pairs that have no value.
    mutating func writeMap<Value>(_ pairs: [(Int, Value?)], _ write: (inout ByteWriter, Value) -> Void) {
        let count = pairs.count { $0.1 != nil }
        writePresent()
        if count > 0 { writeLong(count) }
        for case (let key, let value?) in pairs {
            writeLong(key)
            write(&self, value)
        }
        writeLong(0)
    }
}

extension ByteReader {
    mutating func readLong() throws(DecodeError) -> Int { Int(try readVarint64()) }

    /// Reads a union with null that has a number.
    mutating func readPresentLong() throws(DecodeError) -> Int {
        try skip(1)
        return try readLong()
    }

    mutating func readText() throws(DecodeError) -> String { try readString(count: try readLong()) }
}
