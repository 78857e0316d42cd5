// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import SchemaValidation
import Testing
import Text

private let avro = SchemaDefinition(
    .avro, #"{"type":"record","name":"Order","namespace":"shop","fields":[{"name":"count","type":"int"}]}"#)
private let json = SchemaDefinition(.json, #"{"title":"Order","properties":{"count":{"type":"integer"}}}"#)
private let protobuf = SchemaDefinition(
    .protobuf, #"syntax = "proto3"; package shop; message Order { string name = 1; } message Refund { int32 sum = 1; }"#
)

private func tag(_ id: Int32) -> [UInt8] { SchemaTag.id(SchemaID(id)).bytes }

private struct Topic {
    var image = RegistryImage()
    var requirements = RecordRequirements(topic: "orders")
    var schemas = SchemaCache()
    var rights = SchemaRights.unrestricted

    mutating func register(_ definition: SchemaDefinition, as id: Int32, under subject: SubjectName) {
        image.replay(.version(SchemaVersion(VersionKey(subject, id), id: SchemaID(id), definition)))
    }

    mutating func violation(_ bytes: [UInt8]?, as part: RecordPart = .value, header: [UInt8]? = nil) -> RecordViolation?
    {
        var validator = RecordValidator(requirements, image: image, for: rights)
        do {
            try validator.check(
                part, bytes.map { SharedBytes($0) }, header: header.map { SharedBytes($0) }, schemas: &schemas)
            return nil
        } catch {
            return error
        }
    }
}

@Suite("checking records against the registry")
struct RecordValidatorTests {
    @Test("an id must be a living version of the topic's subject")
    func ids() {
        var topic = Topic()
        topic.register(avro, as: 1, under: "orders-value")
        topic.register(json, as: 2, under: "other-value")
        #expect(topic.violation(tag(1) + [0xff]) == nil)
        #expect(
            topic.violation(tag(2))?.message == "schema 2 of the value is not registered under subject 'orders-value'")
        #expect(topic.violation(tag(3))?.kind == .unknownSchema)
        for bytes in [[], [0, 0, 0, 1], Array("text".utf8), [1] + tag(1)] {
            #expect(topic.violation(bytes)?.kind == .missingSchemaID)
        }
        #expect(topic.schemas.count == 0)
        topic.image.replay(.subjectDeleted("orders-value", upTo: 1))
        #expect(topic.violation(tag(1))?.message == "schema 1 of the value was deleted from subject 'orders-value'")
    }

    @Test("a refusal quotes only a schema that the producer may read")
    func hiddenSchemas() {
        var topic = Topic()
        topic.register(avro, as: 1, under: "pay-value")
        topic.requirements.level = .payload
        topic.requirements.valueStrategy = .recordName
        #expect(topic.violation(tag(1))?.message.contains("shop.Order") == true)
        topic.rights = SchemaRights(hasTopic: { _ in true }, mayDescribe: { $1 == "orders" })
        #expect(
            topic.violation(tag(1))?.message
                == "the value is refused, and the producer may not read schema 1 to learn why")
    }

    @Test("tombstones, null keys and parts that the topic does not check pass")
    func unchecked() {
        var topic = Topic()
        #expect(topic.violation(nil) == nil)
        #expect(topic.violation([7], as: .key) == nil)
        topic.requirements.keyStrategy = .topicName
        topic.register(avro, as: 1, under: "orders-value")
        #expect(topic.violation(nil, as: .key) == nil)
        #expect(topic.violation(tag(1), as: .key)?.kind == .wrongSubject)
    }

    @Test("a guid or an id may stand in the header, and the payload then has no tag")
    func headers() {
        var topic = Topic()
        topic.requirements.level = .payload
        topic.register(avro, as: 1, under: "orders-value")
        let guid = SchemaTag.guid(avro.guid).bytes
        #expect(topic.violation([4], header: guid) == nil)
        #expect(topic.violation([4], header: tag(1)) == nil)
        #expect(topic.violation(guid + [4]) == nil)
        #expect(topic.violation(tag(1) + [4], header: guid)?.kind == .invalidPayload)
        #expect(topic.violation([4], header: SchemaTag.guid(json.guid).bytes)?.kind == .unknownSchema)
        #expect(topic.violation(tag(1) + [4], header: [9])?.message.hasPrefix("the header __value_schema_id") == true)
    }

    @Test("a payload must be exactly one value of its schema, in each format")
    func payloads() {
        var topic = Topic()
        topic.requirements.level = .payload
        for (id, definition) in zip(Int32(1)..., [avro, json, protobuf]) {
            topic.register(definition, as: id, under: "orders-value")
        }
        let valid = [tag(1) + [4], tag(2) + #"{"count":2}"#.utf8, tag(3) + [0, 10, 1, 65], tag(3) + [2, 2, 8, 1]]
        for bytes in valid { #expect(topic.violation(bytes) == nil) }
        let invalid = [
            tag(1), tag(1) + [4, 4], tag(2) + #"{"count":"2"}"#.utf8,
            tag(2) + String(repeating: "[", count: 9_999).utf8,
            tag(3), tag(3) + [0, 10, 1, 0xff], tag(3) + [2, 4], tag(3) + [2, 1], tag(3) + [1],
        ]
        for bytes in invalid { #expect(topic.violation(bytes)?.kind == .invalidPayload, "\(bytes.prefix(20))") }
    }

    @Test("the record name strategies use the name of the record, the title, or the indexed message")
    func recordNames() {
        var topic = Topic()
        topic.register(avro, as: 1, under: "shop.Order")
        topic.register(json, as: 2, under: "orders-Order")
        topic.register(protobuf, as: 3, under: "shop.Refund")
        topic.register(SchemaDefinition(.json, "{}"), as: 4, under: "orders-value")
        topic.requirements.valueStrategy = .recordName
        let records = [tag(1), tag(2), tag(3) + [0], tag(3) + [2, 2], tag(4)]
        #expect(records.map { topic.violation($0) == nil } == [true, false, false, true, false])
        topic.requirements.valueStrategy = .topicRecordName
        #expect(records.map { topic.violation($0) == nil } == [false, true, false, false, false])
    }

    @Test("ids count in the topic's context, or in that to which an alias leads")
    func contexts() {
        var topic = Topic()
        topic.register(avro, as: 1, under: ":.staging:orders-value")
        #expect(topic.violation(tag(1))?.kind == .unknownSchema)
        #expect(topic.violation(SchemaTag.guid(avro.guid).bytes)?.kind == .unknownSchema)
        topic.requirements.context = ".staging"
        #expect(topic.violation(tag(1)) == nil)
        topic.requirements.context = .default
        var config = SubjectConfig()
        config.alias = ":.staging:orders-value"
        topic.image.replay(.config("orders-value", config))
        #expect(topic.violation(tag(1)) == nil)
    }

    @Test("a subject that is associated with the topic counts, for that part only")
    func associations() throws {
        var topic = Topic()
        topic.requirements.keyStrategy = .topicName
        topic.register(avro, as: 1, under: "shared")
        let association = try Association(
            resource: ["resourceName": "orders", "resourceNamespace": "cluster"], link: ["subject": "shared"])
        topic.image.replay(.association(association, exists: true))
        #expect(topic.violation(tag(1)) == nil)
        #expect(topic.violation(tag(1), as: .key)?.kind == .wrongSubject)
    }

    @Test("conditions count only where the topic asks for rules")
    func rules() throws {
        var definition = avro
        definition.ruleSet = try RuleSet(
            JSONValue(
                parsing: """
                    {"domainRules":[{"name":"positive","kind":"CONDITION","mode":"WRITE","type":"CEL",
                    "expr":"message.count > 0"}]}
                    """))
        var topic = Topic()
        topic.register(definition, as: 1, under: "orders-value")
        #expect(topic.violation(tag(1) + [2]) == nil)
        let found = topic.violation(tag(1) + [1])
        let violation = try #require(found)
        #expect(violation.kind == .brokenRule && violation.message.contains("positive") && !violation.dependsOnRegistry)
    }

    @Test("accepted tags tell parts and Protobuf messages apart")
    func acceptedTags() throws {
        var topic = Topic()
        topic.register(protobuf, as: 3, under: "shop.Refund")
        topic.requirements.valueStrategy = .recordName
        var validator = RecordValidator(topic.requirements, image: topic.image)
        try validator.check(.value, SharedBytes(tag(3) + [2, 2, 8, 1]), schemas: &topic.schemas)
        let accepted = validator.acceptedTags
        #expect(accepted.contains(.value, SharedBytes(tag(3) + [2, 2, 8, 9])))
        #expect(!accepted.contains(.value, SharedBytes(tag(3) + [0, 2, 8, 9])))
        #expect(!accepted.contains(.value, SharedBytes(tag(3))))
        #expect(!accepted.contains(.key, SharedBytes(tag(3) + [2, 2])))
    }

    @Test("a JSON record whose tree would take too much memory is invalid, and a plain one of its size is not")
    func denseJSON() {
        var topic = Topic()
        topic.requirements.level = .payload
        topic.register(json, as: 1, under: "orders-value")
        let zeros = String(repeating: "0,", count: 2_100_000)
        let violation = topic.violation(tag(1) + Array("[\(zeros)0]".utf8))
        #expect(violation?.kind == .invalidPayload)
        #expect(violation?.message.contains("too many values to check in 128 MiB") == true)
        #expect(topic.violation(tag(1) + Array("[\"\(zeros)\"]".utf8)) == nil)
    }

    @Test("the cache of parsed schemas and the length of a reason are bounded")
    func bounds() {
        var topic = Topic(schemas: SchemaCache(byteCountMax: 8 << 10))
        topic.requirements.level = .payload
        for id in Int32(1)...100 {
            topic.register(SchemaDefinition(.json, #"{"const":\#(id)}"#), as: id, under: "orders-value")
            #expect(topic.violation(tag(id) + "\(id)".utf8) == nil)
            #expect((1...8).contains(topic.schemas.count))
        }
        let name = String(repeating: "é", count: 5_000)
        let violation = topic.violation(tag(1) + #"{"\#(name)":1,"\#(name)":2}"#.utf8)
        #expect(violation?.message.unicodeScalars.count == 401)
    }
}
