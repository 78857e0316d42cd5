// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

@Suite("Masked batches")
struct BatchTests {
    private let topic = Topic()
    private let sale = Record(json: #"{"card":"SECRET","sum":5}"#)
    private let producer = BatchProducer(id: ProducerID(7), epoch: ProducerEpoch(2), baseSequence: 40)

    @Test("a batch keeps its offsets, times, producer and transaction under each codec", arguments: Codec.allCases)
    func header(codec: Codec) throws {
        var late = sale
        late.timestamp = Timestamp(2_000)
        let batch = Batch(of: [sale, Record(json: "card=SECRET"), late], codec: codec, at: 100, producer: producer)
        let marker = BatchBuilder.endTransaction(
            .committed, producerID: producer.id, producerEpoch: producer.epoch, coordinatorEpoch: 1,
            timestamp: Timestamp(3_000), baseOffset: Offset(103))
        let masked = topic.mask([batch, marker], "card")
        var header = try masked.batches[0].header
        #expect(header.isTransactional && header.codec == Codec.none)
        (header.batchLength, header.checksum) = (batch.header.batchLength, batch.header.checksum)
        (header.attributes, header.recordCount) = (batch.header.attributes, 3)
        #expect(try header == batch.header && masked.batches[1] == marker)
        #expect(try masked.records.map(\.offset.rawValue) == [100, 102])
        #expect(try masked.records.map(\.timestamp.rawValue) == [1_000, 2_000])
        #expect(masked.recordCount == 2 && masked.withheldCount == 1 && masked.nextOffset == Offset(104))
        #expect(masked.withheldOffsets == [Offset(101)..<Offset(102)] && masked.end == .complete)
        #expect(!masked.bytes.string.contains("SECRET"))
    }

    @Test("a batch whose records are all withheld stays a part of its transaction")
    func emptied() throws {
        let batch = Batch(of: [Record(json: "x"), Record(json: "y")], at: 5, producer: producer)
        let masked = topic.mask([batch], "card")
        #expect(try masked.batches == [.withoutRecords(batch.header)])
        #expect(masked.withheldOffsets == [Offset(5)..<Offset(7)])
    }

    @Test("a stand-in has nothing of its record, and stands for a whole batch that cannot be read")
    func standIns() throws {
        topic.hasStandIns = true
        var flood = sale
        flood.headers = Array(repeating: RecordHeader(key: .empty, value: nil), count: 70_000)
        let unreadable = Record(key: "SECRET", json: "card=SECRET", ["h": SharedBytes("SECRET")])
        let masked = topic.mask([Batch(of: [unreadable, sale]), Batch(of: [flood, sale], at: 2)], "card")
        let records = try masked.records
        #expect(records.map(\.offset.rawValue) == [0, 1, 3] && records.map(\.isStandIn) == [true, false, true])
        #expect(masked.withheldCount == 3 && !masked.bytes.string.contains("SECRET"))
        let letter = Record(value: records[0].value, ["cause": SharedBytes("x")])
        #expect(try topic.mask(letter, "card")?.headers == letter.headers)
        #expect(topic.subjects(.field("buyer"), of: letter) == [])
    }

    @Test("a batch without a masked field stays as it is")
    func unchanged() {
        let batch = Batch(of: [Record(json: #"{ "sum": 5.0 }"#), Record(json: nil)], codec: .zstd)
        #expect(topic.mask([batch], "card").bytes == batch.bytes)
    }

    @Test("a missing schema ends the work before its batch, until the image is the latest")
    func missingSchema() throws {
        let unknown = Record(value: [0, 0, 0, 0, 1, 2, 65])
        let batches = [Batch(of: [sale]), Batch(of: [sale, unknown], at: 1)]
        let early = topic.mask(batches, "card", isLatest: false)
        #expect(early.end == .missingSchema(.id(SchemaID(1))) && early.inputByteCount == batches[0].bytes.count)
        #expect(topic.mask(batches, "card").withheldCount == 1)
        topic.register(.avro, avroRecord("Sale", ["card": #""string""#]))
        #expect(try topic.mask(batches, "card", isLatest: false).records.last?.value == [0, 0, 0, 0, 1, 0])
    }

    @Test("damaged bytes get no new checksum, and a partial batch is left out")
    func damage() throws {
        let batch = Batch(of: [sale])
        var bytes = batch.bytes.array
        bytes[bytes.count - 3] ^= 1
        let masked = topic.mask([batch, try Batch(parsing: SharedBytes(bytes))], "card")
        #expect(masked.end == .corruptBatch && masked.recordCount == 1)
        let cut = topic.masker.mask(
            SharedBytes(Array(bytes.dropLast())), by: TopicMask(fields: ["card"], scope: topic.scope),
            registry: topic.image,
            isLatest: true)
        #expect(cut.bytes.isEmpty && cut.end == .complete)
    }

    @Test("a batch is compressed again only where the limit of bytes needs it")
    func limit() throws {
        let batches = (0..<50).map { Batch(of: Array(repeating: sale, count: 100), codec: .gzip, at: 100 * $0) }
        let masked = topic.mask(batches, "card", byteCountMax: 5_000)
        let codecs = try masked.batches.map(\.header.codec)
        #expect(masked.bytes.count <= 5_000 && masked.end == .limit)
        #expect(codecs.first == Codec.none && codecs.last == .gzip)
        #expect(try topic.mask(batches, "card", byteCountMax: 1).batches.map(\.header.codec) == [.gzip])
    }

    @Test("a compression bomb and a flood of headers are withheld")
    func bombs() throws {
        let large = Record(value: SharedBytes([UInt8](repeating: 0x20, count: 49 << 20)))
        var flood = sale
        flood.headers = Array(repeating: RecordHeader(key: .empty, value: nil), count: 70_000)
        for record in [large, flood] {
            let masked = topic.mask([Batch(of: [record], codec: .lz4), Batch(of: [sale], at: 1)], "card")
            #expect(masked.withheldCount == 1 && masked.recordCount == 0 && masked.end == .limit)
        }
    }

    @Test("defaults cannot make a small record huge")
    func growth() throws {
        let item = avroRecord("Item", ["card": #""string","default":"\#(String(repeating: "x", count: 500_000))""#])
        let schema = topic.register(.avro, #"{"type":"array","items":\#(item)}"#)
        // A thousand items with an empty card.
        let value = topic.tagged([0xd0, 0x0f] + Array(repeating: 0, count: 1_001), schema)
        #expect(try topic.mask(Record(value: value), "card") == nil)
    }

    @Test("a schema in a header, by id or guid, is used and kept without anything behind it")
    func schemaHeaders() throws {
        let schema = topic.register(
            .protobuf, "syntax = 'proto3'; message A {} message B { string card = 1; int32 sum = 2; }")
        let payload = SharedBytes([10, 6] + "SECRET".utf8 + [16, 5])
        for tag in [SchemaTag.id(schema.id), .guid(schema.guid)] {
            let header = tag.bytes + [2, 2]
            let record = Record(
                value: payload,
                ["__value_schema_id": SharedBytes("SECRET"), "__value_schema_id": SharedBytes(header + "SECRET".utf8)])
            #expect(
                try topic.mask(record, "card") == Record(value: [16, 5], ["__value_schema_id": SharedBytes(header)]))
        }
    }

    @Test("an id is read in the context of the topic or of its origin, and never guessed")
    func contexts() throws {
        topic.register(.protobuf, "syntax = 'proto3'; message A { string note = 1; }", under: "other-value")
        let schema = topic.register(
            .protobuf, "syntax = 'proto3'; message A { string card = 1; }", under: ":.eu:sales-value")
        let record = Record(value: try topic.encode(#"{"card":"SECRET"}"#, schema))
        #expect(try topic.mask(record, "card") == nil)
        let origin = SchemaScope(topic: "sales", contextSetting: "eu")
        for scope in [origin, SchemaScope(topic: "sales.dlq", origins: [origin])] {
            topic.scope = scope
            #expect(try topic.mask(record, "card")?.value == [0, 0, 0, 0, 1, 0])
        }
    }
}
