// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

/// A record whose key, value and headers are the texts that the portal shows to an account.
package struct ShownRecord: Sendable {
    /// How the value is stored. A schema has decoded it in the last three cases.
    package enum Format: UInt8, Sendable {
        case text, binary, avro, protobuf, json

        package init(name: String?) {
            self =
                switch name {
                case "binary": .binary
                case "avro": .avro
                case "protobuf": .protobuf
                case "json": .json
                default: .text
                }
        }
    }

    package let partition: PartitionIndex
    package let record: Record
    package let format: Format
    /// Whether the record is too large to decode or to mask.
    package var isCut = false
    /// The dotted paths of the fields that the schemas encrypt.
    package var encryptedFields: [String] = [], encryptedKeyFields: [String] = []
    /// A field that should be encrypted, and has clear text.
    package var clearTextField: String?

    package init(_ record: Record, of partition: PartitionIndex, format: Format) {
        (self.record, self.partition, self.format) = (record, partition, format)
    }

    package var hasLabels: Bool {
        isCut || clearTextField != nil || !encryptedFields.isEmpty || !encryptedKeyFields.isEmpty
    }
}

/// The portal's answer to a bulk read.
package struct RecordPage: Sendable {
    package struct Summary: Sendable {
        /// Where the reader goes on in each partition that it has asked for.
        package var nextOffsets: [PartitionIndex: Offset] = [:]
        package var warnings: [String] = []
        /// Whether records before those offsets are missing. The warnings say why.
        package var hasOmissions = false

        package init() {}
    }

    package struct Writer: Sendable {
        private var writer: ByteWriter

        package init(capacity: Int) {
            writer = ByteWriter(capacity: capacity)
            writer.writeUInt8(RecordFrames.version)
        }

        package var byteCount: Int { writer.count }

        package mutating func append(_ shown: ShownRecord) {
            writer.writeUInt8((shown.hasLabels ? Frame.labelledRecord : .record).rawValue)
            writer.writeVarint32(shown.partition.rawValue)
            writer.writeVarint64(shown.record.offset.rawValue)
            writer.writeVarint64(shown.record.timestamp.rawValue)
            writer.writeUInt8(shown.format.rawValue)
            writer.writeFrame(key: shown.record.key, value: shown.record.value, headers: shown.record.headers)
            guard shown.hasLabels else { return }
            writer.writeBool(shown.isCut)
            writer.writeFrame(shown.encryptedFields)
            writer.writeFrame(shown.encryptedKeyFields)
            writer.writeFrame(shown.clearTextField.map { [$0] } ?? [])
        }

        package mutating func finish(with summary: Summary) -> [UInt8] {
            writer.writeUInt8(Frame.summary.rawValue)
            writer.writeVarint32(Int32(summary.nextOffsets.count))
            for (partition, offset) in summary.nextOffsets {
                writer.writeVarint32(partition.rawValue)
                writer.writeVarint64(offset.rawValue)
            }
            writer.writeFrame(summary.warnings)
            writer.writeBool(summary.hasOmissions)
            return writer.bytes
        }
    }

    private enum Frame: UInt8 { case summary, record, labelledRecord }

    package private(set) var records: [ShownRecord] = []
    package private(set) var summary = Summary()

    /// The records share `bytes`.
    ///
    /// - Throws: Unless the page ends with its summary.
    package init(decoding bytes: SharedBytes) throws {
        var reader = ByteReader(bytes)
        guard try reader.readUInt8() == RecordFrames.version else { throw MalformedFrames() }
        while true {
            guard let frame = Frame(rawValue: try reader.readUInt8()) else { throw MalformedFrames() }
            if frame == .summary { break }
            records.append(try Self.record(from: &reader, hasLabels: frame == .labelledRecord))
        }
        let offsets = try reader.readFrameList { (PartitionIndex(try $0.readVarint32()), try $0.readVarint64()) }
        for (partition, offset) in offsets { summary.nextOffsets[partition] = Offset(offset) }
        summary.warnings = try reader.readFrameTexts()
        summary.hasOmissions = try reader.readBool()
        try reader.finish()
    }

    private static func record(from reader: inout ByteReader, hasLabels: Bool) throws -> ShownRecord {
        let partition = PartitionIndex(try reader.readVarint32())
        let (offset, timestamp) = (Offset(try reader.readVarint64()), Timestamp(try reader.readVarint64()))
        guard let format = ShownRecord.Format(rawValue: try reader.readUInt8()) else { throw MalformedFrames() }
        let (key, value, headers) = try reader.readFrameContent()
        let record = Record(offset: offset, timestamp: timestamp, key: key, value: value, headers: headers)
        var shown = ShownRecord(record, of: partition, format: format)
        guard hasLabels else { return shown }
        shown.isCut = try reader.readBool()
        shown.encryptedFields = try reader.readFrameTexts()
        shown.encryptedKeyFields = try reader.readFrameTexts()
        shown.clearTextField = try reader.readFrameTexts().first
        return shown
    }
}
