// SPDX-License-Identifier: Apache-2.0

import DerivedProtection
import Iceberg
import SchemaRegistry
import Settings
import Tenancy
import Testing
import Text

@Suite("the protection of a derived topic's output")
struct OutputProtectionTests {
    private static let topics = ["orders", "people"]
    private static let schema = IcebergSchema(fields: [
        text(1, "id"), text(2, "email"), text(3, "note"),
        IcebergField(id: 4, name: "address", type: .structure([text(5, "street"), text(6, "city")])),
        text(7, "_key"), text(8, "_value"),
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

    @Test("an unchanged struct loses only its masked fields, and a computed one is masked as a whole")
    func structs() throws {
        #expect(try masks(of: copy(field("address")), under: "address.street") == ["out.street"])
        #expect(try masks(of: copy(field("address", "city")), under: "address.street") == [])
        #expect(try masks(of: .init(name: "out", sources: [field("address")]), under: "street") == ["out"])
    }

    @Test("text that can hold a masked field is masked, and other members of JSON are not")
    func documents() throws {
        #expect(try masks(of: copy(field("_key")), under: "email") == ["out"])
        #expect(try masks(of: copy(field("_value")), under: "email") == ["out"])
        #expect(try masks(of: copy(field("note")), under: "note.phone") == ["out"])
        #expect(try masks(of: copy(field("_value", json: ["buyer", "email"])), under: "email") == ["out"])
        #expect(try masks(of: copy(field("_value", json: ["buyer", "city"])), under: "buyer.email") == [])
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

    @Test("the author is warned of a person in a header, of ids that may clash, and of a masked condition")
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
        #expect(beginnings(others) == ["The output", "An erasure"])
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
