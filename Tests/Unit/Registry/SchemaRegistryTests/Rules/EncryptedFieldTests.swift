// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import SchemaValidation
import Testing
import Text

private let cardNumber = "4111111111111111"
private let tagged = #""confluent:tags":["PCI"]"#
private let option = #"[(confluent.field_meta).tags = "PCI"]"#

private func avro(_ fields: String) -> String { #"{"type":"record","name":"shop.Sale","fields":[\#(fields)]}"# }
private func json(_ properties: String) -> String { #"{"type":"object","properties":{\#(properties)}}"# }
private func protobuf(_ body: String) -> String {
    #"syntax = "proto3"; package shop; import "confluent/meta.proto"; \#(body)"#
}

private let card = avro(#"{"name":"card","type":"string",\#(tagged)}"#)

/// Like ciphertext, these bytes have no long run of text.
private func noise(_ count: Int) -> [UInt8] { (0..<count).map { UInt8(truncatingIfNeeded: 0x80 + 37 * $0) } }

private func definition(
    _ format: SchemaFormat, _ text: String, rule: String = #""type":"ENCRYPT","tags":["PCI"]"#, metadata: String = "{}"
) throws -> SchemaDefinition {
    let list = rule.contains("PAYLOAD") ? "encodingRules" : "domainRules"
    return SchemaDefinition(
        format, text, metadata: try SchemaMetadata(JSONValue(parsing: metadata)),
        ruleSet: try RuleSet(JSONValue(parsing: #"{"\#(list)":[{"name":"encrypt",\#(rule)}]}"#)))
}

private struct Topic {
    var image = RegistryImage()
    var requirements = RecordRequirements(topic: "sales")
    var now = Timestamp(0)
    private var schemas = SchemaCache()
    private let definitions: [SchemaDefinition]

    /// The versions have the ids 1, 2 and so on.
    init(_ definitions: SchemaDefinition...) {
        self.definitions = definitions
        requirements.unvalidatedParts = [.value]
        for (id, definition) in zip(Int32(1)..., definitions) {
            image.replay(.version(SchemaVersion(VersionKey("sales-value", id), id: SchemaID(id), definition)))
        }
    }

    mutating func violation(payload: [UInt8], id: Int32 = 1) -> RecordViolation? {
        violation(in: SharedBytes(SchemaTag.id(SchemaID(id)).bytes + payload))
    }

    mutating func violation(untagged text: String) -> RecordViolation? { violation(in: SharedBytes(text)) }

    private mutating func violation(in value: SharedBytes) -> RecordViolation? {
        var validator = RecordValidator(requirements, image: image, at: now)
        do {
            try validator.check(.value, value, schemas: &schemas)
            return nil
        } catch {
            return error
        }
    }

    /// - Parameter value: In the JSON encoding of its format.
    mutating func violation(_ value: String, id: Int32 = 1) throws -> RecordViolation? {
        let definition = definitions[Int(id) - 1]
        guard definition.format != .json else { return violation(payload: Array(value.utf8), id: id) }
        let schema = try ParsedSchema(definition.format, SchemaSource(definition.text))
        return violation(payload: try schema.payload(of: JSONValue(parsing: value)), id: id)
    }
}

@Suite("Encrypted fields")
struct EncryptedFieldTests {
    private func encrypted(_ definition: SchemaDefinition) throws -> EncryptedFields? {
        EncryptedFields(of: try ParsedSchema(definition.format, SchemaSource(definition.text)), definition)
    }

    /// Each value has `@` where the encrypted field is.
    private static let shapes: [(SchemaFormat, String, String, String)] = [
        (.avro, card, #"{"card":"@"}"#, "card"),
        (
            .avro, avro(#"{"name":"card","type":["null","int","string"],\#(tagged)}"#), #"{"card":{"string":"@"}}"#,
            "card"
        ),
        (
            .avro,
            avro(#"{"name":"cards","type":{"type":"map","values":{"type":"array","items":"string"}},\#(tagged)}"#),
            #"{"cards":{"old":[],"new":["@"]}}"#, "cards"
        ),
        (
            .avro,
            avro(
                #"{"name":"id","type":"string"},{"name":"lines","type":{"type":"array","items":{"type":"record","name":"Line","fields":[{"name":"id","type":"string",\#(tagged)}]}}}"#
            ), #"{"id":"7","lines":[{"id":"@"}]}"#, "lines.id"
        ),
        (.json, json(#""card":{"type":["string","null"],\#(tagged)}"#), #"{"card":"@","note":"x"}"#, "card"),
        (.json, json(#""cards":{"type":"array","items":{"type":"string"},\#(tagged)}"#), #"{"cards":["@"]}"#, "cards"),
        (
            .json, json(#""to":{"oneOf":[{"type":"null"},\#(json(#""card":{"type":"string",\#(tagged)}"#))]}"#),
            #"{"to":{"card":"@"}}"#, "to.card"
        ),
        (
            .protobuf, protobuf("message Sale { string id = 1; repeated string old_cards = 2 \(option); }"),
            #"{"id":"7","oldCards":["@"]}"#, "oldCards"
        ),
        (
            .protobuf,
            protobuf(
                "message Sale { map<string, Line> lines = 1; } message Line { oneof by { bytes card = 1 \(option); } }"),
            #"{"lines":{"first":{"card":"@"}}}"#, "lines.card"
        ),
    ]

    @Test("a field is named and checked wherever it is nested", arguments: shapes)
    func nesting(format: SchemaFormat, schema: String, value: String, name: String) throws {
        #expect(try encrypted(definition(format, schema))?.names == [name])
        var topic = Topic(try definition(format, schema))
        #expect(try topic.violation(value.replacing("@", with: Base64.encode(noise(28)))) == nil)
        let violation = try #require(try topic.violation(value.replacing("@", with: cardNumber)))
        #expect(violation.kind == .clearText && !violation.message.contains("4111"))
    }

    @Test(
        "the metadata tags a field by its full name",
        arguments: [
            ("shop.Line.card", ["line.card"]), ("shop.Sale.card", ["card"]), ("**.car?", ["card", "line.card"]),
            ("shop.Sale.line", []),
        ])
    func metadata(pattern: String, names: [String]) throws {
        let line = #"{"type":"record","name":"Line","fields":[{"name":"card","type":"string"}]}"#
        let schema = avro(#"{"name":"card","type":"string"},{"name":"line","type":\#(line)}"#)
        let fields = try encrypted(definition(.avro, schema, metadata: #"{"tags":{"\#(pattern)":["PCI"]}}"#))
        #expect(fields?.names == names)
        #expect((fields?.paths == nil) == pattern.contains("?"))
    }

    @Test(
        "the shortest ciphertext depends on the algorithm, and on whether the DEK has a version",
        arguments: [("AES256_GCM", 0, 28), ("AES128_GCM", 1, 33), ("AES256_SIV", 0, 16), ("AES256_SIV", 90, 21)])
    func lengths(algorithm: String, days: Int, count: Int) throws {
        let properties = #"{"encrypt.dek.algorithm":"\#(algorithm)","encrypt.dek.expiry.days":"\#(days)"}"#
        var topic = Topic(try definition(.avro, card, metadata: #"{"properties":\#(properties)}"#))
        func passes(_ bytes: [UInt8]) throws -> Bool {
            try topic.violation(#"{"card":"\#(Base64.encode(bytes))"}"#) == nil
        }
        #expect(try passes([0] + noise(count - 1)))
        #expect(try !passes([0] + noise(count - 2)))
        #expect(try passes(noise(count)) == (days == 0))
        #expect(try !passes([0] + noise(count) + cardNumber.utf8))
    }

    @Test("what serializers leave as it is passes")
    func leftAlone() throws {
        var union = Topic(try definition(.avro, avro(#"{"name":"card","type":["null","int","string"],\#(tagged)}"#)))
        #expect(try union.violation(#"{"card":null}"#) == nil && union.violation(#"{"card":{"int":7}}"#) == nil)
        var defaults = Topic(
            try definition(.avro, avro(#"{"name":"card","type":"string","default":"none",\#(tagged)}"#)))
        #expect(try defaults.violation(#"{"card":"none"}"#) == nil && defaults.violation(#"{"card":"some"}"#) != nil)
        var mixed = Topic(try definition(.json, json(#""card":{"type":["string","integer","null"],\#(tagged)}"#)))
        #expect(try ["{}", #"{"card":null}"#, #"{"card":7}"#].allSatisfy { try mixed.violation($0) == nil })
    }

    @Test("a JSON value that misfits its field does not escape", arguments: [#""string""#, #"["string","null"]"#])
    func misfits(type: String) throws {
        var topic = Topic(try definition(.json, json(#""card":{"type":\#(type),"minLength":20,\#(tagged)}"#)))
        for value in [#"{"card":\#(cardNumber)}"#, #"{"card":"\#(cardNumber)"}"#, #"{"card":"\#(cardNumber)"#] {
            #expect(try topic.violation(value)?.kind == .clearText)
        }
    }

    @Test("an encrypted payload passes at every level, and a clear one does not")
    func payload() throws {
        let whole = try definition(.avro, card, rule: #""type":"ENCRYPT_PAYLOAD""#)
        #expect(try encrypted(whole)?.names == ["*"])
        var topic = Topic(whole)
        topic.requirements.level = .payload
        topic.requirements.unvalidatedParts = []
        #expect(topic.violation(payload: noise(28)) == nil && topic.violation(payload: noise(27)) != nil)
        #expect(try topic.violation(#"{"card":"The card has the number \#(cardNumber)"}"#)?.kind == .clearText)
    }

    @Test("a version has to encrypt what another one does, unless it releases the field")
    func versions() throws {
        var topic = Topic(
            SchemaDefinition(.avro, card), try definition(.avro, card),
            try definition(.avro, avro(#"{"name":"pan","type":"string","aliases":["card"]}"#)),
            try definition(.avro, avro(#"{"name":"card","type":"string","confluent:tags":["MYELIN_CLEAR_TEXT"]}"#)),
            try definition(.avro, avro(#"{"name":"store","type":"string"}"#)))
        #expect(try topic.violation(#"{"card":"x"}"#, id: 1)?.message.contains("'card' as version 2 does") == true)
        #expect(try topic.violation(#"{"pan":"x"}"#, id: 3)?.kind == .clearText)
        #expect(try topic.violation(#"{"card":"x"}"#, id: 4) == nil && topic.violation(#"{"store":"x"}"#, id: 5) == nil)
    }

    @Test("a rule that covers no field, or that producers do not run, demands nothing")
    func nothingEncrypted() throws {
        for rule in [#""tags":["SSN"]"#, #""tags":["PCI"],"mode":"READ""#, #""tags":["PCI"],"disabled":true"#] {
            var topic = Topic(try definition(.avro, card, rule: #""type":"ENCRYPT",\#(rule)"#))
            #expect(try topic.violation(#"{"card":"x"}"#) == nil && topic.violation(untagged: cardNumber) == nil)
        }
    }

    @Test("clear text is refused under any version and without one, from the end of a rollout on")
    func rollout() throws {
        let metadata = #"{"properties":{"myelin.encryption.rollout.until":"1970-01-01T00:00:01Z"}}"#
        var topic = Topic(SchemaDefinition(.avro, card), try definition(.avro, card, metadata: metadata))
        func refusals() throws -> [RecordViolation.Kind?] {
            try [1, 2].map { try topic.violation(#"{"card":"x"}"#, id: $0)?.kind } + [
                topic.violation(untagged: cardNumber)?.kind
            ]
        }
        topic.now = Timestamp(999)
        #expect(try refusals() == [nil, nil, nil])
        topic.now = Timestamp(1_000)
        #expect(try refusals() == [.clearText, .clearText, .missingSchemaID])
    }

    @Test("the latest version releases a field for all versions")
    func release() throws {
        let released = avro(#"{"name":"card","type":"string","confluent:tags":["MYELIN_CLEAR_TEXT"]}"#)
        var topic = Topic(SchemaDefinition(.avro, card), try definition(.avro, card), SchemaDefinition(.avro, released))
        #expect(try topic.violation(#"{"card":"x"}"#, id: 1) == nil && topic.violation(untagged: cardNumber) == nil)
    }

    @Test(
        "a tag that serializers ignore does not pass for encryption",
        arguments: [
            (.avro, avro(#"{"name":"to","type":{"type":"record","name":"To","fields":[]},\#(tagged)}"#), #"{"to":{}}"#),
            (.json, json(#""to":{"type":"array","items":{"type":"string",\#(tagged)}}"#), "{}"),
            (.protobuf, protobuf("message Sale { map<string, string> to = 1 \(option); }"), "{}"),
        ] as [(SchemaFormat, String, String)])
    func ignoredTags(format: SchemaFormat, schema: String, value: String) throws {
        var topic = Topic(try definition(format, schema))
        #expect(try topic.violation(value)?.message.contains("do not encrypt 'to'") == true)
    }

    @Test("Protobuf messages that contain each other keep their encrypted fields")
    func cycle() throws {
        let text = protobuf("message A { B b = 1; string card = 2 \(option); } message B { A a = 1; } message C {}")
        #expect(try encrypted(definition(.protobuf, text))?.names.contains("card") == true)
    }

    @Test("a mismatch quotes no value of a schema that encrypts")
    func mismatch() throws {
        var topic = Topic(try definition(.json, json(#""card":{"type":"string","enum":["a"],\#(tagged)}"#)))
        topic.requirements = RecordRequirements(topic: "sales", level: .payload)
        topic.requirements.checksEncryption = false
        let violation = try #require(try topic.violation(#"{"card":"\#(cardNumber)"}"#))
        #expect(violation.message.contains("/card") && !violation.message.contains("4111"))
    }
}
