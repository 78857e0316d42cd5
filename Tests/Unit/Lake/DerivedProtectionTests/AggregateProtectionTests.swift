// SPDX-License-Identifier: Apache-2.0

import DerivedProtection
import Iceberg
import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Settings
import Tenancy
import Testing
import Text

/// The aggregate `stock` reads `sales` and `returns`, and joins `people`.
@Suite("the protection of an aggregate's topics")
struct AggregateProtectionTests {
    private static let topics = ["sales", "returns", "people"]
    private static let schema = IcebergSchema(
        fields: ["store", "email", "note", "_key", "_value"].enumerated().map {
            IcebergField(id: $0 + 1, name: $1, type: .string)
        })

    private func field(_ name: String, json: [String] = [], of source: Int = 0) -> LineageField {
        LineageField(source: source, topic: Self.topics[source], path: [name], jsonPath: json)
    }

    private func protection(reading used: [LineageField] = [], _ settings: [String: [String: String]]) throws
        -> OutputProtection
    {
        let stores = [field("store"), field("store", of: 1)]
        var query = QueryLineage(
            sources: Self.topics.map { QueryLineage.Source(topic: $0, schema: Self.schema.json.text) },
            columns: [.init(name: "shop", sources: stores)], keepsKey: false)
        query.usedFields = stores + used
        query.grouping = Grouping(
            inputCount: 2, keys: [.init(name: "shop", sources: stores, copies: stores)], picks: [])
        let lineage = DerivedLineage(of: "stock", in: "test", query)
        let topics = Dictionary(
            uniqueKeysWithValues: OutputProtection.topicNames(of: lineage).map {
                ($0, ProtectedTopic(settings: settings[$0] ?? [:]))
            })
        query.traceSubjects(under: topics.mapValues(\.protection))
        return try OutputProtection(
            of: DerivedLineage(of: "stock", in: "test", query), given: topics, RegistryImage(), isRunning: true)
    }

    @Test("the states are a masked copy of all sources and of the output, and the letters one of each input")
    func origins() throws {
        let additions = Dictionary(uniqueKeysWithValues: try protection([:]).additions.map { ($0.topic, $0.settings) })
        let sources = "derived:sales,derived:returns,derived:people"
        #expect(
            additions == [
                "stock": [CopyOrigin.settingName: sources],
                "stock-dead-letters": [CopyOrigin.settingName: "dead-letters:sales,dead-letters:returns"],
                "stock-state": [CopyOrigin.settingName: sources + ",derived:stock", Protection.maskedFieldsName: "*"],
            ])
    }

    @Test("a subject of any input has erasures read all three topics by their stamps")
    func subjects() throws {
        let additions = try protection(["returns": [Protection.subjectName: "field:email"]]).additions
        #expect(
            additions.map { $0.settings[Protection.subjectName] } == Array(repeating: "header:myelin.subject", count: 3)
        )
    }

    @Test("a mask on a further input bars its field, and reaches the column")
    func laterMask() throws {
        let masked = try protection(["returns": [Protection.maskedFieldsName: "store"]])
        #expect(masked.barredFields == ["returns:store"] && masked.masks == ["shop"])
    }

    @Test("a mask bars a condition, a member of JSON and whatever can hold it in an input, and no other field")
    func barredFields() throws {
        func barred(_ field: LineageField, _ more: [String: String] = [:]) throws -> Bool {
            let settings = more.merging([Protection.maskedFieldsName: "email"]) { $1 }
            return try !protection(reading: [field], [field.topic: settings]).barredFields.isEmpty
        }
        for field in [
            field("email"), field("email", of: 2), field("note", json: ["email"], of: 1),
            field("_value", json: ["email"]), field("_value"), field("_key", of: 1),
        ] { #expect(try barred(field), "\(field)") }
        for field in [field("note"), field("_value", json: ["city"]), field("_key", of: 2)] {
            #expect(try !barred(field), "\(field)")
        }
        #expect(try !barred(field("_key"), [MaskedKeys.settingName: "visible"]))
    }

    private func headers(of key: String, _ grouping: Grouping, at time: Int64 = 1) -> [RecordHeader]? {
        let parts = key.split(separator: "/", omittingEmptySubsequences: false).map { SharedBytes(String($0)) }
        return GroupStamper(grouping, stamps: SubjectStamps(secret: 7), at: Timestamp(time))?
            .headers(ofGroup: SharedBytes(key)) { parts[$0] }
    }

    private var grouping: Grouping {
        Grouping(inputCount: 1, keys: ["store", "who"].map { .init(name: $0, sources: [], copies: []) }, picks: [])
    }

    @Test(
        "a stamp names the person as an erasure spells it",
        arguments: [
            ("ann%40example.com", "ann@example.com"), ("a%2Fb%C0%80%2500", "a/b\0%00"), ("%7B%22id%22:7%7D", "7"),
        ])
    func stamps(part: String, subject: String) throws {
        var grouping = grouping
        grouping.subjectPlaces = [1]
        let own = try #require(headers(of: "Rome/\(part)", grouping))
        #expect(SubjectStamps(secret: 7).digest(in: own.last?.value) == SubjectStamps.digest(of: SharedBytes(subject)))
        #expect(headers(of: "Rome/\(part)", grouping, at: 2) != own)
    }

    @Test("a group without a person has no stamp, and one whose person is unclear counts as not looked at")
    func withoutPerson() {
        var grouping = grouping
        #expect(headers(of: "Rome/ann", grouping) == nil)
        grouping.subjectPlaces = [1]
        #expect(headers(of: "Rome/%00", grouping) == [] && headers(of: "Rome/", grouping) == [])
        #expect(headers(of: "Rome/%7B%22a%22:1%2C%22b%22:2%7D", grouping)?.last?.value == RecordStamper.unknownSubject)
    }

    @Test("a masked reader gets no key with a masked value, even of a type that brokers cannot compare")
    func maskedKeys() throws {
        func key(_ key: String, _ value: String?, masking mask: String, needsHeader: Bool = false) throws -> String? {
            var grouping = grouping
            grouping.keys = Array(grouping.keys.suffix(key.split(separator: "/").count))
            grouping.keys[grouping.keys.count - 1].needsHeader = needsHeader
            let record = Record(
                timestamp: .none, key: SharedBytes(key), value: value.map { SharedBytes($0) },
                headers: headers(of: key, grouping) ?? [])
            let masked = try MaskedTopic("stock", fields: [mask], learnedMasks: []).mask(record, isLatest: true)
            #expect(masked.headers.allSatisfy { $0.value?.isEmpty == true })
            return masked.key.flatMap { $0.isEmpty ? nil : String(decoding: $0.array, as: UTF8.self) }
        }
        for (own, value) in [
            ("Rome/7", #"{"store":"Rome","who":7}"#), ("Rome/A1", #"{"store":"Rome","who":"A1"}"#),
            ("7", #"{"who":7}"#),
            ("-7", #"{"who":-7}"#), ("S%C3%A3o/7", #"{"store":"São","who":7}"#), ("true", #"{"who":"true"}"#),
            ("null", #"{"who":"null"}"#), ("NaN", #"{"who":"NaN"}"#), ("-Infinity", #"{"who":"-Infinity"}"#),
            ("1e5", #"{"who":"1e5"}"#), ("%00", #"{"who":null}"#),
        ] {
            for mask in ["who", "*"] + (own.contains("/") ? ["store"] : []) {
                #expect(try key(own, value, masking: mask) == nil, "\(own) under \(mask)")
                #expect(try key(own, nil, masking: mask) == nil, "the tombstone of \(own) under \(mask)")
            }
        }
        for (own, value) in [
            ("5", #"{"who":5.00}"#), ("true", #"{"who":true}"#), ("Rome/5", #"{"store":"Rome","who":"\u0005"}"#),
        ] {
            for value in [value, nil] {
                #expect(try key(own, value, masking: "who", needsHeader: true) == nil, "\(own)")
            }
        }
    }
}
