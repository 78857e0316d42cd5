// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import SchemaValidation
import Testing
import Text

private let order = #"{"title":"Order","type":"object","properties":{"cents":{"type":"integer"}}}"#

private func definition(_ text: String = order, _ format: SchemaFormat = .json, _ rules: [Rule]) -> SchemaDefinition {
    var ruleSet = RuleSet()
    ruleSet.domainRules = rules
    return SchemaDefinition(format, text, ruleSet: ruleSet)
}

/// A topic without any setting.
private struct Topic {
    var image = RegistryImage()
    var requirements = RecordRequirements(topic: "orders", keyStrategy: .topicName)
    private var schemas = SchemaCache()

    init() { requirements.unvalidatedParts = [.key, .value] }

    mutating func add(_ definition: SchemaDefinition, as id: Int32, under subject: SubjectName = "orders-value") {
        image.replay(.version(SchemaVersion(VersionKey(subject, id), id: SchemaID(id), definition)))
    }

    /// - Parameter id: Nil for a record without one.
    mutating func refusal(_ json: String, id: Int32?, as part: RecordPart = .value) -> RecordViolation.Kind? {
        var validator = RecordValidator(requirements, image: image)
        let tag = id.map { SchemaTag.id(SchemaID($0)).bytes } ?? []
        do { try validator.check(part, SharedBytes(tag + json.utf8), schemas: &schemas) } catch { return error.kind }
        return nil
    }
}

@Suite("Rules that need no setting")
struct DeclaredRuleTests {
    private let negative = #"{"cents":-5}"#
    private let positive: Rule

    init() throws { positive = try .condition("message.cents > 0") }

    @Test("a plain schema leaves all records unchecked")
    func plain() {
        var topic = Topic()
        topic.add(definition(order, .json, []), as: 1)
        topic.add(definition(order, .json, [positive]), as: 2, under: "orders-eu-value")
        #expect(!topic.requirements.mayRefuse(by: topic.image))
        #expect([1, 2, 9, nil].allSatisfy { topic.refusal("no JSON", id: $0) == nil })
    }

    @Test("the latest conditions bind the records of all versions, until a version drops them")
    func versions() {
        var topic = Topic()
        topic.add(definition(order, .json, []), as: 1)
        topic.add(definition(order, .json, [positive]), as: 2)
        #expect(
            [1, 2, 9, nil].map { topic.refusal(negative, id: $0) } == [
                .brokenRule, .brokenRule, .unknownSchema, .missingSchemaID,
            ])
        #expect([1, 2].allSatisfy { topic.refusal(#"{"cents":5}"#, id: $0) == nil })
        #expect(topic.refusal("{}", id: 1) == nil && topic.refusal("{}", id: 2) == .brokenRule)
        #expect(topic.refusal("[]", id: 2) == .invalidPayload && topic.refusal("any", id: nil, as: .key) == nil)
        topic.add(definition(order, .json, []), as: 3)
        #expect([1, 2, 3, nil].map { topic.refusal(negative, id: $0) } == [nil, .brokenRule, nil, nil])
        topic.image.replay(.subjectDeleted("orders-value", upTo: 2))
        #expect(!topic.image.hasRules)
    }

    @Test("a condition finds its fields in an earlier version by the latest version's tags")
    func tags() throws {
        var topic = Topic()
        topic.add(definition(order, .json, []), as: 1)
        let tagged = order.replacing(#""integer""#, with: #""integer","confluent:tags":["SUM"]"#)
        topic.add(
            definition(tagged, .json, [try .condition("value > 0", ["type": "CEL_FIELD", "tags": ["SUM"]])]), as: 2)
        #expect(topic.refusal(negative, id: 1) == .brokenRule)
    }

    @Test("the rules of keys and of record types hold too")
    func otherSubjects() {
        var topic = Topic()
        topic.add(definition(order, .json, [positive]), as: 1, under: "orders-key")
        topic.add(definition(order, .json, [positive]), as: 2, under: "orders-Order")
        topic.add(definition(order, .json, [positive]), as: 3, under: "Order")
        #expect(topic.refusal(negative, id: 1, as: .key) == .brokenRule)
        #expect([2, 3, nil].map { topic.refusal(negative, id: $0) } == [.brokenRule, nil, nil])
        topic.requirements.valueStrategy = .recordName
        #expect([3, nil].map { topic.refusal(negative, id: $0) } == [.brokenRule, nil])
    }

    @Test(
        "a rule that says that it stops no write is neither enforced nor examined",
        arguments: [
            ["mode": "READ"], ["disabled": true], ["onFailure": "NONE"], ["params": ["myelin.enable.at": "CLIENT"]],
        ]
            as [[String: JSONValue]])
    func exempt(members: [String: JSONValue]) throws {
        var topic = Topic()
        topic.add(definition(order, .json, [try .condition("message.cents > 0", members)]), as: 1)
        #expect(!topic.requirements.mayRefuse(by: topic.image))
        #expect(refusal(of: [try .condition("message.id.isLucky()", members)]) == nil)
    }

    // MARK: Registration

    private static let sale = """
        {"type":"record","name":"Sale","fields":[{"name":"id","type":"string"},
         {"name":"card","type":"string","confluent:tags":["PCI"]},
         {"name":"lines","type":{"type":"array","items":{"type":"record","name":"Line","fields":[
           {"name":"card","type":"string"},
           {"name":"price","type":["null",{"type":"bytes","logicalType":"decimal","precision":4}]}]}}}]}
        """

    private func refusal(of rules: [Rule], in image: RegistryImage = .init(), schema: String = sale) -> String? {
        do { _ = try image.register(Registration(definition(schema, .avro, rules), under: "orders-value")) } catch {
            return error.message
        }
        return nil
    }

    private func encryption() throws -> Rule { try Rule(["name": "encrypt", "type": "ENCRYPT", "tags": ["PCI"]]) }

    @Test(
        "the registry refuses a condition that brokers cannot decide, with the cause and the remedy",
        arguments: [
            ("CEL", "message.id.isLucky()", "a function"), ("CEL", "message.id.matches('(?i)a')", "a pattern"),
            ("CEL", "mesage.id != ''", "'mesage'"), ("CEL", "message.lines[-1].card != ''", "negative index"),
            ("CEL", "now.getHours('Europe/Rome') < 18", "'getHours'"), ("JSONATA", "id", "neither CEL"),
            ("CEL", "size(message.card) == 16", "'card', which serializers encrypt"),
            ("CEL", "message.lines.all(line, line.price > 0)", "'lines.price', which has a type"),
            ("CEL_FIELD", "name == 'card' ; size(value) == 16", "'card', which serializers encrypt"),
        ])
    func undecidable(type: String, expression: String, cause: String) throws {
        let message = try #require(
            refusal(of: [try .condition(expression, ["type": .string(type)]), try encryption()]))
        #expect(message.contains(cause) && message.contains("myelin.enable.at"))
    }

    @Test(
        "it takes one that they can decide",
        arguments: [
            ("CEL", "message.lines.all(line, line.card != '')"), ("CEL", "now.getHours('+01:00') < 18"),
            ("CEL", "type(message['id']) == string"), ("CEL_FIELD", "name == 'id' ; size(value) == 16"),
        ])
    func decidable(type: String, expression: String) throws {
        #expect(refusal(of: [try .condition(expression, ["type": .string(type)]), try encryption()]) == nil)
    }

    @Test("it refuses a condition before a transform of the whole record, and a tag that serializers ignore")
    func transforms() throws {
        let transform = try Rule(["name": "reshape", "type": "JSONATA", "expr": "$"])
        #expect(refusal(of: [try .condition("message.id != ''"), transform])?.contains("transforms") == true)
        #expect(refusal(of: [transform, try .condition("message.id != ''")]) == nil)
        let nested = Self.sale.replacing(#""name":"lines","#, with: #""name":"lines","confluent:tags":["PCI"],"#)
        #expect(refusal(of: [try encryption()], schema: nested)?.contains("do not encrypt 'lines'") == true)
    }

    @Test("a subject that has such a condition already can still evolve")
    func inherited() throws {
        var topic = Topic()
        topic.add(definition(Self.sale, .avro, [try .condition("message.id.isLucky()")]), as: 1)
        let next = Self.sale.replacing(#""name":"Sale","#, with: #""name":"Sale","doc":"Next","#)
        #expect(refusal(of: [], in: topic.image, schema: next) == nil)
    }
}
