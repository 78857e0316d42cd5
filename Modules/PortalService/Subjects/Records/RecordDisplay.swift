// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch
internal import RecordSearch
internal import SchemaRegistry
package import Tenancy

/// A record as a person may see it: decoded, and with the topic's masked fields hidden in every part.
package struct SeenRecord: Sendable {
    package struct Header: Sendable {
        package var name: String
        package var value: String?

        package init(name: String, value: String?) { (self.name, self.value) = (name, value) }
    }

    /// The characters of each text that a list shows.
    package static let textLengthMax = 4_000

    package var partition: Int32
    package var offset: Int64
    package var timestamp: Timestamp
    package var key: String?
    /// Nil for a tombstone.
    package var value: String?
    package var headers: [Header] = []
    /// How the value is stored: `avro`, `protobuf` or `json` if a schema has decoded it, and else `text` or `binary`.
    package var format: String?
    /// The size of the key, the value and the headers as they are stored, without compression.
    package var byteCount = 0
    /// Whether a text was cut to `textLengthMax`.
    package var isCut = false
    /// Why the record failed, if it is a dead letter.
    package var deadLetter: DeadLetter?

    package init(partition: Int32, offset: Int64, timestamp: Timestamp, key: String?, value: String?) {
        (self.partition, self.offset, self.timestamp) = (partition, offset, timestamp)
        (self.key, self.value) = (key, value)
    }

    /// The record as a list shows it.
    var shortened: SeenRecord {
        var record = self
        func cut(_ text: String) -> String {
            guard text.utf8.count > Self.textLengthMax else { return text }
            let start = String(text.unicodeScalars.prefix(Self.textLengthMax))
            record.isCut = record.isCut || start.utf8.count < text.utf8.count
            return start
        }
        let (key, value) = (key.map(cut), value.map(cut))
        let headers = headers.map { Header(name: cut($0.name), value: $0.value.map(cut)) }
        (record.key, record.value, record.headers) = (key, value, headers)
        return record
    }
}

/// Turns records into text.
struct RecordDisplay: Sendable {
    let masks: RecordMasks
    let schemas: RecordSchemas

    func seen(_ record: Record, in partition: TopicPartition) -> SeenRecord {
        let mask = masks.mask(of: record)
        let (key, value) = (content(.key, of: record), content(.value, of: record))
        let texts = mask.showing(key: key?.content, value: value?.content)
        var seen = SeenRecord(
            partition: partition.partition.rawValue, offset: record.offset.rawValue, timestamp: record.timestamp,
            key: texts.key, value: texts.value)
        seen.headers = record.headers.map { header in
            let name = Self.text(header.key.array)
            return SeenRecord.Header(
                name: name, value: header.value.map { text(ofHeader: name, $0.array, under: mask) })
        }
        (seen.format, seen.byteCount) = (value?.format, record.contentByteCount)
        seen.deadLetter = DeadLetter(record).map { mask.isEmpty ? $0 : $0.masked }
        return seen
    }

    private func content(_ part: RecordPart, of record: Record) -> (content: FieldMask.Content, format: String)? {
        if let decoded = schemas.decoded(part, of: record) {
            return (.decoded(decoded.value, synonyms: decoded.synonyms), decoded.format.rawValue.lowercased())
        }
        guard let bytes = (part == .key ? record.key : record.value)?.array else { return nil }
        return ByteText.isText(bytes)
            ? (.undecoded(bytes), "text") : (.undecoded(Array(ByteText.escaped(bytes).utf8)), "binary")
    }

    /// A mask finds no fields in binary bytes, so it hides them all.
    private func text(ofHeader name: String, _ bytes: [UInt8], under mask: FieldMask) -> String {
        if !mask.isEmpty, DeadLetter.mayQuoteRecord(header: name) { return FieldMask.placeholder }
        if ByteText.isText(bytes) { return mask.showing(header: name, value: bytes) }
        return mask.isEmpty ? ByteText.escaped(bytes) : FieldMask.placeholder
    }

    private static func text(_ bytes: [UInt8]) -> String {
        ByteText.isText(bytes) ? String(decoding: bytes, as: UTF8.self) : ByteText.escaped(bytes)
    }
}

extension RecordFilter {
    func matches(_ record: SeenRecord) -> Bool {
        let headers = record.headers.map {
            RecordHeader(key: SharedBytes($0.name), value: $0.value.map { SharedBytes($0) })
        }
        return matches(key: record.key, value: record.value, headers: headers)
    }
}
