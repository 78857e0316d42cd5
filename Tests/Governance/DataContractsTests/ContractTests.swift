// SPDX-License-Identifier: Apache-2.0

import DataContracts
import SchemaRegistry
import Tenancy
import Testing
import Text

/// A contract with one object, `shop.orders`.
private func file(properties: JSONValue = [], levels: JSONValue = [], format: JSONValue = "avro") -> JSONValue {
    [
        "apiVersion": "v3.1.0", "kind": "DataContract", "id": "sales",
        "servers": [["type": "kafka", "format": format]],
        "schema": [["name": "shop.orders", "properties": properties]], "slaProperties": levels,
    ]
}

private func topic(in file: JSONValue) throws -> TopicContract { try ODCSReader(FileNode(file)).contract.topics[0] }

private func refusal(_ body: () throws -> Any?) -> String {
    let refusal = #expect(throws: ContractRefusal.self) { _ = try body() }
    return refusal?.message ?? ""
}

/// The terms of a schema as the registry stores it.
private func stored(_ format: SchemaFormat, _ text: String) throws -> SchemaContract {
    let parsed = try ParsedSchema(format, SchemaSource(text))
    return SchemaContract(SchemaDefinition(format, parsed.canonicalText), parsed: parsed)
}

private func contract(with schema: SchemaContract) -> DataContract {
    var (contract, topic) = (DataContract(name: "sales"), TopicContract(name: "shop.orders"))
    topic.schemas[.value] = schema
    contract.topics = [topic]
    return contract
}

@Suite("schemas in contracts")
struct ContractSchemaTests {
    private static let properties: JSONValue = [
        ["name": "id", "logicalType": "integer", "required": true, "description": "Its number"],
        ["name": "paid", "logicalType": "timestamp"], ["name": "day", "logicalType": "date"],
        ["name": "sum", "logicalType": "number", "physicalType": "DECIMAL(9, 2)"],
        [
            "name": "state", "logicalType": "string", "physicalType": "enum",
            "quality": [["arguments": ["validValues": ["OPEN", "PAID"]], "mustBe": 0]],
        ],
        ["name": "a_b", "properties": [["name": "x", "logicalType": "boolean"]]],
        ["name": "aB", "items": ["properties": [["name": "sku", "logicalType": "string", "required": true]]]],
    ]

    @Test("a schema that was made from properties is exported as properties alone", arguments: ["avro", "json"])
    func madeFromProperties(format: String) throws {
        let wanted = try topic(in: file(properties: Self.properties, format: .string(format))).schemas[.value]
        let made = try #require(try wanted?.definition(for: "shop.orders", over: nil))
        let present = try stored(made.format, made.text)
        let again = try #require(try topic(in: contract(with: present).odcs).schemas[.value])
        #expect(again.text == nil)
        #expect(try again.definition(for: "shop.orders", over: present) == made)
    }

    @Test(
        "any other schema travels as its text, and agrees with its properties",
        arguments: [
            (SchemaFormat.avro, #""long""#),
            (.avro, #"{"type":"record","name":"N","fields":[{"name":"next","type":["null","N","int"]}]}"#),
            (
                .json,
                ##"{"properties":{"next":{"$ref":"#"},"n":{"type":"number","maximum":1.50},"e":{"enum":["a",1]}}}"##
            ),
            (.json, #"{"allOf":[{"properties":{"a":{"type":"array"}}},{"properties":{"b":{"oneOf":[true,{}]}}}]}"#),
            (.json, #"{"properties":{"day":{"type":"string","format":"date","enum":["2099-12-31"]}}}"#),
            (.protobuf, #"syntax = "proto3"; message M { map<string, M> more = 2; oneof o { int32 a = 3; } }"#),
        ])
    func travelsAsText(format: SchemaFormat, text: String) throws {
        let present = try stored(format, text)
        let read = try #require(try topic(in: contract(with: present).odcs).schemas[.value])
        let definition = try #require(try read.definition(for: "shop.orders", over: nil))
        let parsed = try ParsedSchema(format, SchemaSource(definition.text))
        #expect(parsed.canonicalText == present.text)
        try read.checkFields(against: parsed)
    }

    @Test("properties that repeat a schema which people wrote leave it as it is")
    func repeated() throws {
        let present = try stored(.avro, #"{"type":"record","name":"a.B","fields":[{"name":"id","type":"int"}]}"#)
        let wanted = try topic(in: file(properties: [["name": "id", "logicalType": "integer", "required": true]]))
        #expect(try wanted.schemas[.value]?.definition(for: "shop.orders", over: present) == nil)
    }

    @Test(
        "no type and no field number is guessed",
        arguments: [("avro", "'logicalType' of 'id'"), ("protobuf", "numbers")])
    func noGuesses(format: String, cause: String) throws {
        let wanted = try topic(in: file(properties: [["name": "id"]], format: .string(format))).schemas[.value]
        let message = refusal { try wanted?.definition(for: "shop.orders", over: nil) }
        #expect(message.contains(cause))
    }

    @Test("a type that doubles at each level is expanded only so far")
    func bounded() throws {
        var text = #""int""#
        for level in 0..<20 {
            let again = level == 0 ? text : "\"R\(level - 1)\""
            text =
                #"{"type":"record","name":"R\#(level)","fields":[{"name":"a","type":\#(text)},{"name":"b","type":\#(again)}]}"#
        }
        let count = try #require(try stored(.avro, text).fields).fields.count
        #expect((5_000..<6_000).contains(count))
    }

    @Test("the version follows the terms, and not the price")
    func version() throws {
        var priced = contract(with: try stored(.avro, #""long""#))
        let version = priced.odcs["version"]
        priced.price = DataContract.Price(amount: "1", currency: "EUR", unit: "GiB read")
        #expect(priced.odcs["version"] == version)
        #expect(contract(with: try stored(.avro, #""int""#)).odcs["version"] != version)
    }
}

@Suite("the terms of topics in contracts")
struct ContractTermsTests {
    @Test(
        "a retention is read as people write it",
        arguments: [("3", "y", 1_095), ("1", "Yr", 365), ("48", "hours", 2), ("7 days", "", 7)])
    func retention(value: String, unit: String, days: Int64) throws {
        let level: JSONValue = ["property": "Retention", "value": .string(value), "unit": .string(unit)]
        #expect(try topic(in: file(levels: [level])).retentionMilliseconds == days * 86_400_000)
    }

    @Test(
        "what could mean two things is refused",
        arguments: [
            (["property": "retention", "value": 3], "needs a 'unit'"),
            (["property": "retention", "value": 3, "unit": "m"], "write min"),
            (["property": "completeness", "value": "0.99"], "unit: percent"),
            (["property": "latency", "value": 90, "unit": "s"], "whole number of minutes"),
        ] as [(JSONValue, String)])
    func ambiguous(level: JSONValue, cause: String) {
        #expect(refusal { try topic(in: file(levels: [level])) }.contains(cause))
    }

    @Test("a service level finds its topic through a property, and one without a topic is listed")
    func elements() throws {
        let levels: JSONValue = [
            ["property": "ly", "value": 1, "unit": "h", "element": "shop.orders.paid"],
            ["property": "retention", "value": 1, "unit": "d", "element": "shop.order"],
        ]
        let reader = try ODCSReader(FileNode(file(levels: levels)))
        #expect(reader.contract.topics[0].freshness == FreshnessTarget(Percentage(99, of: 100), lagMinutesMax: 60))
        #expect(reader.omissions.map(\.name) == ["service levels of 'shop.order', which is not under 'schema'"])
    }

    @Test("a sensitive property adds a mask and never lowers a classification")
    func protection() throws {
        let wanted = try topic(in: file(properties: [["name": "iban", "classification": "Restricted"]]))
        var present = TopicContract(name: wanted.name)
        (present.classification, present.maskedFields) = (.personal, ["email"])
        let edit = try TopicChanges(from: present, to: wanted).edit
        #expect(edit.classification == nil && edit.maskedFields == ["email", "iban"])
        #expect(try TopicChanges(from: nil, to: wanted).creation?.classification == .confidential)
    }

    @Test("a tag or a custom property marks a property as personal, unless it says no")
    func marks() throws {
        let properties: JSONValue = [
            ["name": "phone", "tags": ["contact", "PII"]],
            ["name": "home address", "customProperties": [["property": "pii", "value": "True"]]],
            ["name": "wage", "customProperties": [["property": "dataClassification", "value": "secret"]]],
            ["name": "city", "tags": ["philately"], "customProperties": [["property": "isPII", "value": false]]],
        ]
        let plan = try TopicChanges(from: nil, to: try topic(in: file(properties: properties))).creation
        #expect(plan?.classification == .personal && plan?.maskedFields == ["phone", "homeaddress", "wage"])
    }

    @Test("partitions never fall, and ending a mask is a warning")
    func losses() throws {
        var (present, wanted) = (TopicContract(name: "shop.orders"), TopicContract(name: "shop.orders"))
        (present.maskedFields, present.partitionCount, wanted.maskedFields) = (["email"], 6, [])
        let warnings = try TopicChanges(from: present, to: wanted).warnings
        #expect(warnings == ["Pages and masked grants will show email of shop.orders."])
        wanted.partitionCount = 3
        #expect(refusal { try TopicChanges(from: present, to: wanted) }.contains("never falls"))
    }
}

@Suite("the budget of a contract")
struct ContractBudgetTests {
    @Test("the default element is read once, however many service levels use it")
    func defaultElement() throws {
        let levels = JSONValue.array(Array(repeating: ["property": "re", "value": "1d"], count: 200))
        let element = (0..<1_000).map { "q\($0)" }.joined(separator: ",")
        let budget = WorkBudget()
        _ = try ODCSReader(
            FileNode(file(levels: levels).adding(["slaDefaultElement": .string(element)])), budget: budget)
        #expect(budget.stepCount < 200 * 100 + 1_000 * 25)
    }

    @Test("a long name above many properties is refused, since each of their paths repeats it")
    func longPaths() {
        let inner = JSONValue.array((0..<100).map { ["name": .string("p\($0)")] })
        let outer: JSONValue = [["name": .string(String(repeating: "x", count: 100_000)), "properties": inner]]
        #expect(refusal { try topic(in: file(properties: outer)) }.contains("too much work"))
    }
}
