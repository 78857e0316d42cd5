// SPDX-License-Identifier: Apache-2.0

import Derivation
import Iceberg
import Primitives
import SchemaRegistry
import TestDuckDB
import Testing
import Text

@Suite(.serialized, .needsDuckDB) struct WideningTests {
    /// Each is spelled as an output spells it.
    private static let values = [
        "null", "12", "-7", "19.5", "0.123456", "3.3000000000000003", "true", #""n/a""#, #""01067""#, #""2027-01-05""#,
        #""2027-01-05T12:00:00Z""#, "[1,2]", "[2.5]", #"{"x":1}"#, #"{"x":0.5}"#,
    ]

    /// Does what a worker does: it begins with the columns of the first record, and binds the query again on demand.
    private func output(
        of query: String, on texts: [String], format: SchemaFormat? = nil, sliceLength: () -> Int = { .max }
    ) async throws -> [JSONValue] {
        let shop = try Shop(fields: nil)
        let values = texts.map { SharedBytes($0) }
        var plan = try await shop.plan(query, samples: [InputBatches([values[0]])], format: format)
        var engine = shop.engine(plan)
        var rows: [JSONValue] = []
        var next = 0
        while next < values.count {
            let end = next + min(sliceLength(), values.count - next)
            let input = InputBatches(Array(values[..<end]), from: Offset(Int64(next)))
            do throws(DerivationFault) {
                let slice = try await engine.run([input])
                #expect(slice.errors == [])
                rows += slice.records.map(plan.row)
                next = Int(slice.nextOffsets[0]?.rawValue ?? .max)
            } catch {
                guard case .outgrown(let outgrowth) = error, case .columns(let wider) = outgrowth.need else {
                    throw error
                }
                #expect(outgrowth.offset == input.start)
                plan = try await shop.plan(query, columns: wider, format: format)
                engine = shop.engine(plan)
            }
        }
        return rows
    }

    /// A row's values as text, which is the widest type. A field that a row lacks is null.
    private func texts(in row: JSONValue) -> [String: String] {
        guard case .object(let members) = row else { return [:] }
        return Dictionary(
            uniqueKeysWithValues: members.filter { $0.value != .null }.map {
                ($0.name, $0.value.stringValue ?? $0.value.text)
            })
    }

    @Test(
        "a derived topic gives what its query gives on the table, however fields change their types", arguments: 1...3)
    func property(seed: Int) async throws {
        var entropy = Entropy(seed: UInt64(seed))
        var current: [String: String] = ["a": "1"]
        let records = (0..<30).map { number in
            if number > 0, Bool.random(using: &entropy), let name = ["a", "b", "c"].randomElement(using: &entropy) {
                current[name] = Self.values.randomElement(using: &entropy)
            }
            return #"{"n":\#(number),"# + current.sorted(by: <).map { #""\#($0)":\#($1)"# }.joined(separator: ",") + "}"
        }
        let query = "SELECT *, a IS NULL AS lacks FROM shop.orders WHERE n % 7 <> 6"
        let derived = try await output(of: query, on: records) { Int.random(in: 1...12, using: &entropy) }.map(texts)

        // A table's columns hold all its records.
        let shop = try Shop(fields: nil)
        let all = InputBatches(records.map { SharedBytes($0) })
        let plan = try await shop.plan(query, samples: [all], format: nil)
        #expect(try await derived == shop.engine(plan).run([all]).records.map(plan.row).map(texts))

        let sent = try records.enumerated().filter { $0.offset % 7 != 6 }.map { try texts(in: JSONValue(parsing: $1)) }
        #expect(derived.map { $0.filter { $0.key != "lacks" } } == sent)
    }

    @Test("numbers widen in the middle of a slice, and keep their digits")
    func numbers() async throws {
        let totals = ["12", "30", "19.5", "3.3000000000000003", "40"]
        let records = totals.map { #"{"total":\#($0),"other":\#($0)}"# }
        let rows = try await output(of: "SELECT total FROM shop.orders WHERE total > 1", on: records)
        #expect(rows.map { $0["total"]?.text } == totals)
    }

    @Test("a copied field keeps its JSON type although its column is text", arguments: ["9", #""n/a""#])
    func kinds(first: String) async throws {
        let values = [first, #""n/a""#, "100", #""100""#, "-2.5", "true", #""true""#, #""2027-01-05""#]
        let records = values.map { #"{"v":\#($0),"o":{"l":[\#($0)]}}"# }
        let rows = try await output(of: "SELECT v, o FROM shop.orders", on: records)
        #expect(rows.map(\.text) == records)
    }

    @Test(
        "a column of text is checked again before its first number or time",
        arguments: [("10", "numbers and strings"), (#""2027-01-05T12:00:00Z""#, "times and strings")])
    func newKinds(value: String, kinds: String) async throws {
        let shop = try Shop(fields: nil)
        let values = [#""a""#, #""b""#, value].map { SharedBytes(#"{"v":\#($0),"l":[{"p":\#($0)}],"unread":\#($0)}"#) }
        let query = "SELECT v > 'a' AS a, l[1].p AS b FROM shop.orders"
        let engine = shop.engine(try await shop.plan(query, samples: [InputBatches([values[0]])]))
        #expect(try await engine.run([InputBatches(values)]).origins == [0, 1])
        let rest = InputBatches(values, from: Offset(2))
        let need = try await engine.outgrowth(in: rest)?.need
        let wider = if case .columns(let schema)? = need { schema } else { IcebergSchema(fields: []) }
        #expect(wider.mixedColumns.map(\.path) == [["v"], ["l", "p"]])
        #expect(wider.mixedColumns.allSatisfy { $0.field.doc?.hasSuffix(kinds + ".") == true })
        #expect(try await shop.engine(shop.plan(query, columns: wider, format: .avro)).run([rest]).origins == [2])
    }

    @Test("a column that the query does not read keeps its type", arguments: ["a", "* EXCLUDE (b)"])
    func unread(columns: String) async throws {
        let shop = try Shop(fields: nil)
        let values = [#"{"b":0.5,"a":1}"#, #"{"b":1,"a":1}"#, #"{"b":"x","a":1.5}"#].map { SharedBytes($0) }
        let saved = try await shop.source.columns(sampling: [InputBatches([values[0]])])
        let engine = shop.engine(
            try await shop.plan("SELECT \(columns) FROM shop.orders", columns: saved, format: nil))
        #expect(try await engine.run([InputBatches(values)]).origins == [0, 1])
        let need = try await engine.outgrowth(in: InputBatches(values, from: Offset(2)))?.need
        let wider: [IcebergField] = if case .columns(let schema)? = need { schema.fields } else { [] }
        #expect(zip(saved.fields, wider).filter { $0 != $1 }.map(\.0.name) == ["a"])
    }

    @Test(
        "a new field reaches only plain JSON, and only through a star or a whole object",
        arguments: [
            ("*", false, #"{"o":{"a":1,"b":2},"c":3}"#), ("o", false, #"{"o":{"a":1,"b":2}}"#),
            ("o.a", false, #"{"a":1}"#), ("*", true, #"{"o":{"a":1}}"#),
        ])
    func newFields(columns: String, hasSchema: Bool, last: String) async throws {
        let records = [#"{"o":{"a":0}}"#, #"{"o":{"a":1,"b":2},"c":3}"#]
        let rows = try await output(
            of: "SELECT \(columns) FROM shop.orders", on: records, format: hasSchema ? .avro : nil)
        #expect(rows.last?.text == last)
    }

    @Test(
        "a schema's wider number needs a wider column, also while its values would fit",
        arguments: [("long", IcebergType.long), ("double", .double)])
    func schemas(name: String, type: IcebergType) async throws {
        let shop = try Shop(fields: #"{"name":"id","type":"int"}"#)
        let engine = shop.engine(try await shop.plan("SELECT id FROM shop.orders"))
        var values = [try shop.order(["id": 1])]
        shop.register(fields: #"{"name":"id","type":"\#(name)"}"#)
        values.append(try shop.order(["id": 2]))
        #expect(try await engine.run([InputBatches(values)]).origins == [0])
        let need = try await engine.outgrowth(in: InputBatches(values, from: Offset(1)))?.need
        let found: IcebergType? = if case .columns(let wider)? = need { wider.fields[0].type } else { nil }
        #expect(found == type)
    }
}

extension DerivationEngine {
    func outgrowth(in input: InputBatches) async throws -> Outgrowth? {
        do { _ = try await run([input]) } catch DerivationFault.outgrown(let outgrowth) { return outgrowth }
        return nil
    }
}
