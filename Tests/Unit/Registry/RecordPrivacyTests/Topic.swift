// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

/// The topic `sales`, with a registry and a masker.
final class Topic {
    var image = RegistryImage()
    var scope = SchemaScope(topic: "sales")
    let masker = RecordMasker()
    var showsKeys = false
    var keepsDeletions = false
    var keepsRowDeletions = false
    var hasStandIns = false
    var knownColumns: String?

    @discardableResult
    func register(
        _ format: SchemaFormat, _ text: String, under subject: SubjectName = "sales-value",
        references: [SchemaReference] = [], rules: RuleSet = RuleSet()
    ) -> SchemaVersion {
        let version = SchemaVersion(
            VersionKey(subject, Int32(image.versions(of: subject).count + 1)),
            id: SchemaID(image.lastID(in: subject.context).rawValue + 1),
            SchemaDefinition(format, text, references: references, ruleSet: rules))
        image.replay(.version(version))
        image.position = image.position.next
        return version
    }

    /// What a serializer writes for a value in the JSON encoding of its format.
    func encode(_ json: String, _ version: SchemaVersion) throws -> SharedBytes {
        tagged(try image.parse(version).payload(of: JSONValue(parsing: json)), version)
    }

    func tagged(_ payload: [UInt8], _ version: SchemaVersion) -> SharedBytes {
        SharedBytes(SchemaTag.id(version.id).bytes + payload)
    }

    func decode(_ bytes: SharedBytes?, _ version: SchemaVersion) throws -> JSONValue {
        let bytes = try #require(bytes).array
        #expect(SchemaTag(leading: bytes) == .id(version.id))
        return try image.parse(version).decode(payload: bytes.dropFirst(5))
    }

    func mask(_ batches: [Batch], _ fields: String, isLatest: Bool = true, byteCountMax: Int = .max) -> MaskedBatches {
        var mask = TopicMask(fields: fields.isEmpty ? [] : [fields], scope: scope)
        (mask.showsKeys, mask.keepsDeletions) = (showsKeys, keepsDeletions)
        mask.keepsRowDeletions = keepsRowDeletions
        mask.knownColumns = knownColumns
        mask.hasStandIns = hasStandIns
        return masker.mask(
            SharedBytes(joining: batches.map(\.bytes)), by: mask, registry: image, isLatest: isLatest,
            byteCountMax: byteCountMax)
    }

    /// Nil if the record is withheld.
    func mask(_ record: Record, _ fields: String) throws -> Record? {
        try mask([Batch(of: [record])], fields).records.first
    }

    /// The masked value in the JSON encoding of its format.
    func masked(_ json: String, _ version: SchemaVersion, _ fields: String) throws -> String {
        try decode(mask(Record(value: encode(json, version)), fields)?.value, version).text
    }

    func subjects(_ source: SubjectReader.Source, of record: Record) -> [String]? {
        let reading = SubjectReader(source, in: scope, registry: image).read(record)
        return reading.gap == nil ? reading.subjects.map(\.string) : nil
    }
}

func avroRecord(_ name: String = "Sale", _ fields: KeyValuePairs<String, String>) -> String {
    let listed = fields.map { #"{"name":"\#($0)","type":\#($1)}"# }.joined(separator: ",")
    return #"{"type":"record","name":"\#(name)","fields":[\#(listed)]}"#
}

extension Record {
    init(key: SharedBytes? = nil, value: SharedBytes?, _ headers: KeyValuePairs<String, SharedBytes> = [:]) {
        self.init(
            timestamp: Timestamp(1_000), key: key, value: value,
            headers: headers.map { RecordHeader(key: SharedBytes($0), value: $1) })
    }

    init(key: String? = nil, json: String?, _ headers: KeyValuePairs<String, SharedBytes> = [:]) {
        self.init(key: key.map { SharedBytes($0) }, value: json.map { SharedBytes($0) }, headers)
    }
}

extension Batch {
    init(of records: [Record], codec: Codec = .none, at offset: Int64 = 0, producer: BatchProducer = .none) {
        var builder = BatchBuilder(codec: codec, producer: producer, isTransactional: producer != .none)
        for record in records { builder.append(record) }
        self = builder.build(using: Compressor(), baseOffset: Offset(offset), leaderEpoch: LeaderEpoch(3))
    }
}

extension MaskedBatches {
    var batches: [Batch] {
        get throws {
            var (batches, found) = (Batches(bytes), [Batch]())
            while let batch = try batches.next() {
                try batch.verifyChecksum()
                found.append(batch)
            }
            return found
        }
    }

    var records: [Record] {
        get throws {
            try batches.filter { !$0.header.isControl }.flatMap {
                var records = try Records($0, using: Decompressor())
                return try records.remaining()
            }
        }
    }
}

extension SharedBytes {
    var string: String { String(decoding: array, as: UTF8.self) }
}
