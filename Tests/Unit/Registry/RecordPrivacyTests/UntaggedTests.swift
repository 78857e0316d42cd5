// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

@Suite("Records without a schema id")
struct UntaggedTests {
    let topic = Topic()
    private let file = #"syntax = "proto3"; message Sale { int32 id = 1; string card = 2; }"#
    private let sale = Record(value: [8, 17, 18, 1, 65])

    @Test("Protobuf is read by the latest version, and withheld if it has a field that this lacks")
    func protobuf() throws {
        #expect(try topic.mask(sale, "card") == nil)
        topic.register(.protobuf, file)
        #expect(try topic.mask(sale, "card")?.value?.array == [8, 17])
        #expect(topic.subjects(.field("card"), of: sale) == ["A"])
        let other = topic.mask([Batch(of: [Record(value: [8, 17, 24, 1])])], "card")
        #expect(other.withheldCount == 1 && other.withheldOffsets == [Offset(0)..<Offset(1)])
    }

    @Test("a broker reads the registry to its end before it withholds Protobuf")
    func waiting() {
        var mask = TopicMask(fields: ["card"], scope: topic.scope)
        mask.awaitsSubject = true
        let masked = topic.masker.mask(Batch(of: [sale]).bytes, by: mask, registry: topic.image, isLatest: false)
        #expect(masked.end == .missingSchema(.id(SchemaID(0))))
    }

    @Test("an outbox record is unread while the schema of its bytes is missing")
    func outbox() {
        let outer = topic.register(.avro, avroRecord("Outbox", ["event": #""bytes""#]))
        let record = Record(value: topic.tagged([14, 0, 0, 0, 0, 2, 2, 65], outer))
        let reading = SubjectReader(.field("event.card"), in: topic.scope, registry: topic.image).read(record)
        #expect(reading.gap == .missingSchema(.id(SchemaID(2)), .value) && reading.isGapEmbedded)
        topic.register(.avro, avroRecord("Sale", ["card": #""string""#]), under: "events-value")
        #expect(topic.subjects(.field("event.card"), of: record) == ["A"])
    }

    @Test("MongoDB's id is also its bare text", arguments: [#"{"$oid": "17"}"#, #"{"$numberLong": "17"}"#, #""17""#])
    func documentID(text: String) {
        let record = Record(key: #"{"id":\#(JSONValue.string(text).text)}"#, json: nil)
        #expect(topic.subjects(.key, of: record)?.suffix(2) == [text, "17"])
        #expect(topic.subjects(.field("id"), of: record) == [text, "17"])
    }

    @Test("JSON stays valid by the latest version, and Avro is not guessed")
    func others() throws {
        topic.register(.json, #"{"type":"object","properties":{"card":{"type":"string"}}}"#)
        #expect(try topic.mask(Record(json: #"{"card":"x"}"#), "card")?.value?.string == #"{"card":""}"#)
        topic.register(.avro, avroRecord("Sale", ["card": #""string""#]))
        #expect(try topic.mask(Record(value: [2, 65]), "card") == nil)
    }

    @Test("a key without a tag is read by the schema of the topic's keys, and leaves no gap")
    func untaggedKey() {
        topic.register(.protobuf, #"syntax = "proto3"; message Key { int32 id = 1; }"#, under: "sales-key")
        let reader = SubjectReader(.key, in: topic.scope, registry: topic.image)
        let reading = reader.read(Record(key: [8, 17], value: nil))
        #expect(reading.subjects.last?.string == "17" && reading.gap == nil)
    }
}
