// SPDX-License-Identifier: Apache-2.0

import DerivedProtection
import FoundationEssentials
import Iceberg
import SchemaRegistry
import Settings
import Tenancy
import Testing
import Text

@Suite("the protection of a derived topic's output")
struct OutputProtectionTests {
    private static let topics = ["orders", "people"]
    private static let pair = IcebergField(
        id: 11, name: "element", type: .structure([text(12, "key"), text(13, "value")]))
    private static let schema = IcebergSchema(fields: [
        text(1, "id"), text(2, "email"), text(3, "note"),
        IcebergField(id: 4, name: "address", type: .structure([text(5, "street"), text(6, "city")])),
        text(7, "_key"), text(8, "_value"), IcebergField(id: 9, name: "cents", type: .int),
        IcebergField(id: 10, name: "tags", type: .list(pair)), IcebergField(id: 14, name: "packed", type: .binary),
        IcebergField(id: 15, name: "source", type: .structure([text(16, "query")])),
    ])

    private static func text(_ id: Int, _ name: String) -> IcebergField {
        IcebergField(id: id, name: name, type: .string)
    }

    private func field(_ path: String..., json: [String] = [], of source: Int = 0) -> LineageField {
        LineageField(source: source, topic: Self.topics[source], path: path, jsonPath: json)
    }

    private func copy(_ field: LineageField, as name: String = "out") -> QueryLineage.Column {
        QueryLineage.Column(name: name, sources: [field], copyOf: field)
    }

    private func query(
        _ columns: QueryLineage.Column..., joining pair: [LineageField] = [],
        under protections: [String: Protection] = [:]
    ) -> QueryLineage {
        let sources = Self.topics.map { QueryLineage.Source(topic: $0, schema: Self.schema.json.text) }
        var query = QueryLineage(sources: sources, columns: columns, keepsKey: false)
        query.usedFields = columns.flatMap(\.sources) + pair
        query.equalities = pair.isEmpty ? [] : [pair]
        query.traceSubjects(under: protections)
        return query
    }

    private func lineage(_ queries: QueryLineage...) -> DerivedLineage {
        var lineage = DerivedLineage(of: "sales", in: "test", queries[0])
        lineage.queries = queries
        return lineage
    }

    private func masks(of column: QueryLineage.Column, under mask: String) throws -> [String] {
        let facts = ProtectedTopic(settings: [Protection.maskedFieldsName: mask])
        return try OutputProtection(
            of: lineage(query(column)), given: ["orders": facts, "people": facts], RegistryImage(), isRunning: true
        ).masks
    }

    @Test("a column is masked if its source is, or a field that it is joined on")
    func plainColumns() throws {
        #expect(try masks(of: copy(field("email")), under: "E-Mail") == ["out"])
        #expect(try masks(of: copy(field("id")), under: "email") == [])
        #expect(try masks(of: copy(field("email", of: 1)), under: "after.email") == ["out"])
        var joined = copy(field("id", of: 1))
        joined.equated = [field("email")]
        #expect(try masks(of: joined, under: "email") == ["out"])
    }

    @Test("a source's only mask on its subjects reaches no column but those made from headers")
    func subjectHeader() throws {
        #expect(try masks(of: copy(field("_key")), under: QueryLineage.subjectHeader) == [])
        #expect(try masks(of: copy(field("_headers")), under: QueryLineage.subjectHeader) == ["out"])
    }

    @Test("a mask has the name that a column has in plain JSON, without the characters that would split it")
    func plainNames() throws {
        #expect(try masks(of: copy(field("email"), as: "to, cc"), under: "email") == ["tocc"])
        #expect(try masks(of: copy(field("email"), as: "a_x2Eb__2"), under: "email") == ["a.b", "a_x2Eb__2"])
    }

    @Test("an unchanged struct loses only its masked fields, and a computed one is masked as a whole")
    func structs() throws {
        #expect(try masks(of: copy(field("address")), under: "address.street") == ["out.street", "street"])
        #expect(try masks(of: copy(field("address", "city")), under: "address.street") == ["street"])
        #expect(try masks(of: .init(name: "out", sources: [field("address")]), under: "street") == ["out"])
    }

    @Test("text that can hold a masked field is masked, and other members of JSON are not")
    func documents() throws {
        #expect(try masks(of: copy(field("_key")), under: "email") == ["out"])
        #expect(try masks(of: copy(field("_value")), under: "email") == ["out"])
        #expect(try masks(of: copy(field("note")), under: "note.phone") == ["out"])
        #expect(try masks(of: copy(field("_value", json: ["buyer", "email"])), under: "email") == ["out"])
        #expect(try masks(of: copy(field("_value", json: ["buyer", "city"])), under: "buyer.email") == ["email"])
    }

    @Test("any mask hides what is cut out of text, and the values that only a record names")
    func unnamedValues() throws {
        func cut(_ field: LineageField) -> QueryLineage.Column {
            QueryLineage.Column(name: "out", sources: [field], equated: [field.anyMember])
        }
        let hidden = [
            cut(field("note")), cut(field("address", of: 1)), cut(field("_value", json: ["buyer"])),
            copy(field("tags", "value")), copy(field("packed")), copy(field("source", "query")),
            .init(name: "out", sources: [field("id", of: 1)], equated: [field("_key")]),
        ]
        for column in hidden {
            #expect(try masks(of: column, under: "phone") == ["out"], "\(column)")
            #expect(try masks(of: column, under: "") == [], "\(column)")
        }
        #expect(try masks(of: cut(field("cents")), under: "phone") == [])
        #expect(try masks(of: copy(field("tags", "key")), under: "phone") == [])
        #expect(try masks(of: copy(field("_value", json: ["subject"])), under: "ce_subject") == ["out"])
    }

    @Test("a later mask follows the renamings of deleted topics, also if their name is in use again")
    func deletedTopics() throws {
        func renaming(_ old: String, of source: String, to new: String, in topic: String) -> DerivedLineage {
            var query = query(copy(field(old), as: new))
            query.sources[0].topic = source
            return DerivedLineage(of: topic, in: "test", query)
        }
        let sales = lineage(query(copy(field("note"))))
        func masks(under mask: String, _ ancestors: [DerivedLineage]) throws -> [String] {
            let bridged = try BridgedSources(
                of: sales, origins: ["orders", "middle", "first"],
                existing: ["first": ProtectedTopic(settings: [Protection.maskedFieldsName: mask])],
                ancestors: ancestors, RegistryImage())
            return try OutputProtection(of: sales, given: [:], bridged: bridged, RegistryImage(), isRunning: false)
                .masks
        }
        let chain = [
            renaming("id", of: "middle", to: "note", in: "orders"),
            renaming("email", of: "first", to: "id", in: CopyOrigin.alias(of: "middle")),
        ]
        #expect(try masks(under: "email", chain) == ["out"])
        #expect(try masks(under: "cents", chain) == [])
        #expect(try masks(under: "note", []) == ["out"])
    }

    @Test("a mask from a source that was restored under another name reaches the renamed column")
    func restoredSource() throws {
        let sales = lineage(query(copy(field("email"))))
        func masks(origins: [String], existing names: [String]) throws -> [String] {
            var existing = ["sales": ProtectedTopic(settings: [Protection.maskedFieldsName: "email"])]
            for name in names { existing[name] = ProtectedTopic(settings: [:]) }
            let bridged = try BridgedSources(
                of: sales, origins: origins, existing: existing, ancestors: [], RegistryImage())
            return try OutputProtection(of: sales, given: [:], bridged: bridged, RegistryImage(), isRunning: false)
                .masks
        }
        #expect(try masks(origins: ["orders"], existing: []) == ["out"])
        #expect(try masks(origins: ["orders", CopyOrigin.alias(of: "orders")], existing: ["orders"]) == ["out"])
        #expect(try masks(origins: ["orders"], existing: ["orders"]) == [])
    }

    @Test("any mask hides the attributes of a CloudEvent, which can repeat its data")
    func eventAttributes() throws {
        var events = query(copy(field("id")), copy(field("data", "city"), as: "city"))
        let data = IcebergField(id: 3, name: "data", type: .structure([Self.text(4, "city")]))
        events.sources[0].schema =
            IcebergSchema(fields: [Self.text(1, "id"), Self.text(2, "specversion"), data]).json.text
        let given = ["orders": ProtectedTopic(settings: [Protection.maskedFieldsName: "email"])]
        let protection = try OutputProtection(of: lineage(events), given: given, RegistryImage(), isRunning: true)
        #expect(protection.masks == ["out"])
    }

    @Test("once a worker has met CloudEvents, only the members of their data stay visible")
    func foundEvents() throws {
        var events = query(
            copy(field("_value", json: ["id"]), as: "id"), copy(field("_value", json: ["by", "name"]), as: "custom"),
            copy(field("_value", json: ["data"]), as: "bare"), copy(field("note"), as: "typed"),
            copy(field("_value", json: ["data", "city"]), as: "city"))
        let given = ["orders": ProtectedTopic(settings: [Protection.maskedFieldsName: "email"])]
        func hidden(in query: QueryLineage) throws -> [String] {
            try OutputProtection(of: lineage(query), given: given, RegistryImage(), isRunning: true).masks
        }
        #expect(try hidden(in: events) == [])
        events.sources[0].hasEvents = true
        #expect(try hidden(in: events) == ["bare", "custom", "id", "typed"])
        events.sources[0].trace = SubjectTrace(subject: "field:subject", inInput: ["field:subject"])
        #expect(try hidden(in: events) == ["bare", "custom", "id", "myelin.subject", "typed"])
        #expect(try masks(of: copy(field("_value", json: ["id"], of: 1)), under: "email") == ["out"])
    }

    @Test("any mask hides the metadata of a change event that can quote its row")
    func changeMetadata() throws {
        #expect(try masks(of: copy(field("_value", json: ["source", "user_name"])), under: "email") == ["out"])
        #expect(try masks(of: copy(field("_value", json: ["source", "table"])), under: "email") == [])
    }

    @Test("the stored form of found events stays readable")
    func storedEvents() throws {
        let sample = #"{"hasEvents":true,"isMixed":false,"schema":"","topic":"orders"}"#
        let source = try JSONDecoder().decode(QueryLineage.Source.self, from: Data(sample.utf8))
        #expect(source.hasEvents == true)
    }

    @Test("the first stored form of a lineage stays readable")
    func storedForm() throws {
        let note = #"{"jsonPath":[],"path":["note"],"source":0,"topic":"orders"}"#
        let sample = #"""
            {"environment":"test","life":"a","subjectSetAt":5,"subjects":["header:myelin.subject"],"topic":"sales",
            "queries":[{"conditionFields":[\#(note)],"equalities":[[\#(note),\#(note)]],"keepsKey":true,"life":"a",
            "columns":[{"copyOf":\#(note),"equated":[],"name":"whole","sources":[\#(note)]},
            {"equated":[{"jsonPath":["*"],"path":["note"],"source":0,"topic":"orders"}],"name":"part",
            "sources":[\#(note)]}],"usedFields":[\#(note)],
            "sources":[{"isMixed":false,"schema":\#(JSONValue.string(Self.schema.json.text).text),"topic":"orders",
            "trace":{"inColumns":[],"inInput":["key"],"subject":"key"}}]}]}
            """#
        let stored = try JSONDecoder().decode(DerivedLineage.self, from: Data(sample.utf8))
        #expect(DerivedLineage.kind == "derived-lineage")
        #expect(stored.subjectSetAt != nil)
        #expect(stored.current.columns[0] == copy(field("note"), as: "whole"))
        let given = ["orders": ProtectedTopic(settings: [Protection.maskedFieldsName: "phone"])]
        let protection = try OutputProtection(of: stored, given: given, RegistryImage(), isRunning: true)
        #expect(protection.masks == ["myelin.key", "myelin.subject", "part"])
    }

    @Test("a running query needs its edges, and a deleted one leaves a later topic of its name alone")
    func edges() throws {
        let given = [
            "orders": ProtectedTopic(settings: [Protection.maskedFieldsName: "email"]),
            "sales": ProtectedTopic(settings: [:]),
        ]
        func additions(isRunning: Bool) throws -> [[String: String]] {
            try OutputProtection(
                of: lineage(query(copy(field("email")))), given: given, RegistryImage(), isRunning: isRunning
            ).additions.map(\.settings)
        }
        let expected = [CopyOrigin.settingName: "derived:orders,derived:people", Protection.maskedFieldsName: "out"]
        #expect(try additions(isRunning: true) == [expected])
        #expect(try additions(isRunning: false) == [])
    }

    @Test("no header brings back a masked field that the query leaves out")
    func maskedSubject() {
        let masked = [
            "orders": Protection(maskedFields: ["email"], subject: .field("email")),
            "people": Protection(subject: .key),
        ]
        #expect(query(copy(field("email")), under: masked).input.trace?.inInput == ["field:email"])
        let without = query(copy(field("note", of: 1)), joining: [field("email"), field("_key", of: 1)], under: masked)
        #expect(without.sources.map(\.trace) == [nil, nil])
    }

    @Test("a lookup's people are found in a column or through the join, and are otherwise a gap")
    func lookups() {
        let people = ["people": Protection(subject: .field("before.id,after.id"))]
        let note = copy(field("note", of: 1))
        #expect(query(copy(field("id", of: 1)), under: people).sources[1].trace?.inColumns.first == "out")
        var joined = query(note, joining: [field("_key"), field("id", of: 1)], under: people)
        #expect(joined.sources[1].trace?.inInput.first == "key")
        joined.sources[1].isMixed = true
        joined.traceSubjects(under: people)
        for untraced in [joined, query(note, under: people)] {
            #expect(lineage(untraced).untracedSources(among: people, by: DerivedLineage.headerSubject) == ["people"])
        }
    }

    @Test("the author is warned of ids that may clash, and of a masked condition")
    func warnings() {
        let both = [
            "orders": Protection(maskedFields: ["email"], subject: .field("id")),
            "people": Protection(subject: .field("id")),
        ]
        func beginnings(_ query: QueryLineage) -> [String] {
            lineage(query).warnings(given: both, subject: DerivedLineage.headerSubject).map {
                $0.split(separator: " ").prefix(2).joined(separator: " ")
            }
        }
        let note = copy(field("note", of: 1))
        var same = query(note, copy(field("id"), as: "id"), joining: [field("id"), field("id", of: 1)], under: both)
        #expect(beginnings(same) == [])
        same.conditionFields = [field("email")]
        #expect(beginnings(same) == ["A condition"])
        let others = query(note, joining: [field("note"), field("id", of: 1)], under: both)
        #expect(beginnings(others) == ["An erasure"])
    }

    @Test("a later subject is read from a column only if all queries have it there")
    func laterSubject() {
        let later = ["orders": Protection(subject: .field("id"))]
        let first = query(copy(field("id")))
        #expect(lineage(first).bestSubject(given: later) == .field("out"))
        var edited = lineage(first, query(copy(field("note")), copy(field("id"), as: "who")))
        edited.subjects = ["field:out"]
        #expect(edited.bestSubject(given: later) == nil)
        #expect(edited.untracedSources(among: later, by: .field("out")) == ["orders"])
        #expect(edited.untracedSources(among: later, by: .field("chosen")) == [])
    }
}
