// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Iceberg
import Primitives
import SchemaRegistry
import TestDuckDB
import Testing
import Text

@Suite(.serialized, .needsDuckDB) struct TextMarkTests {
    private static let limits = QueryLimits(
        timeoutMilliseconds: 120_000, memoryBytes: 128 << 20, threadCount: 1, rowCountMax: 1, byteCountMax: 1 << 20)
    private static let decimal = #"{"type":"bytes","logicalType":"decimal","precision":64,"scale":18}"#
    private static let fields = #"""
        {"name":"amt","type":\#(decimal)},{"name":"note","type":"string"},
        {"name":"sizes","type":{"type":"array","items":"string"},
         "doc":"Text, because no other type holds all its numbers and strings."}
        """#

    /// The columns that the table of a query's output gets.
    private func columns(after text: String, format: SchemaFormat) async throws -> IcebergSchema {
        let schemas = [Shop.orders: try await Shop(fields: Self.fields).source.columns(sampling: [])]
        let query = try await DerivedQuery(parsing: text, by: DuckDB(setting: installedDuckDB), limits: Self.limits)
        let analysis = try await query.analyze(streams: [Shop.orders], schemas: schemas)
        let plan = try DerivationPlan(analysis, schemas: schemas, key: nil, format: format, present: nil)
        let documentation = FieldDocumentation(query: text, analysis, schemas: schemas, tags: [:])
        let output = try Shop(fields: nil)
        output.register(SchemaDefinition(format, try #require(try plan.schema(forTopic: "shop.copy", documentation))))
        return try await output.source.columns(sampling: [])
    }

    @Test(
        "the table of an output marks the text that the query passes on without a cast",
        arguments: [SchemaFormat.avro, .protobuf, .json])
    func schema(format: SchemaFormat) async throws {
        let query = """
            -- price: In euros
            SELECT *, amt AS price, coalesce(amt, '0') AS filled, {n: note, Size: sizes[1]} AS part,
              amt::VARCHAR AS spelled, upper(amt) AS word FROM shop.orders
            """
        let marked = try await columns(after: query, format: format).mixedColumns
        #expect(marked.map { $0.path.joined(separator: ".") } == ["amt", "sizes", "price", "filled", "part.Size"])
        #expect(marked.map(\.field.mark?.isDecimalText) == [true, false, true, true, false])
        #expect(marked.map(\.field.unmarkedDoc) == [nil, nil, "In euros", nil, nil])
        #expect(marked.last?.field.mark?.advice(at: "a", topic: "t").contains("--column") == false)
    }

    @Test(
        "the advice for a decimal that is text names its scale, also after a derived topic",
        arguments: [("amt", SchemaFormat.avro), ("amt::DECIMAL(30, 18)", .protobuf)])
    func scale(value: String, format: SchemaFormat) async throws {
        let schema = try await columns(after: "SELECT \(value) AS price FROM shop.orders", format: format)
        let query = try await DerivedQuery(
            parsing: "SELECT max(price) FROM shop.orders", by: DuckDB(setting: installedDuckDB), limits: Self.limits)
        let table = ColumnRefusals.Table(topic: "shop.orders", schema: schema)
        let fault = await #expect(throws: DuckDBFault.self) {
            try await ColumnRefusals(tables: [Shop.orders: table], coversCiphertext: false)
                .require(query.columnCheck, limits: Self.limits)
        }
        #expect(fault.map { "\($0)" }?.contains("CAST(price AS DECIMAL(38, 18)), or") == true)
    }

    @Test("a column of decimals that is text has the finest scale of its schemas")
    func finestScale() throws {
        var column = IcebergField(id: 1, name: "amt", type: .string)
        for (scale, finest) in [(2, 2), (18, 18), (4, 18), (nil, nil), (2, nil)] as [(Int?, Int?)] {
            column.mark = ColumnMark.decimalText(scale: scale).joined(to: column.mark)
            #expect(column.mark == ColumnMark.decimalText(scale: finest))
        }
    }

    @Test("the marks in stored comments are read, and printed in the same words")
    func storedComments() {
        let (mixed, decimal) = (
            "Text, because no other type holds all its numbers and times.",
            "Text, because no decimal type holds all that its schema allows."
        )
        let stored: [String: ColumnMark] = [
            mixed: .mixed([.numbers, .times], isFromSchema: false),
            mixed + " Its schema declares it as text.": .mixed([.numbers, .times], isFromSchema: true),
            decimal: .decimalText(scale: nil), decimal + " Its scale is 18.": .decimalText(scale: 18),
            "Cut to microseconds, while _rest has the times with nanoseconds.": .cutTimes,
            "Rounded, while _rest has the numbers with more digits.": .roundedNumbers,
        ]
        for (text, mark) in stored {
            let column = IcebergField(id: 1, name: "a", type: .string, doc: text + " In euros.")
            #expect(column.mark == mark && mark.text == text && column.unmarkedDoc == "In euros.")
        }
    }

    /// The plan of a query on plain JSON, and the descriptions of its result.
    private func described(_ text: String, on records: [String], format: SchemaFormat) async throws
        -> (plan: DerivationPlan, documentation: FieldDocumentation)
    {
        let input = InputBatches(records.map { SharedBytes($0) })
        let schemas = [Shop.orders: try await Shop(fields: nil).source.columns(sampling: [input])]
        let query = try await DerivedQuery(parsing: text, by: DuckDB(setting: installedDuckDB), limits: Self.limits)
        let analysis = try await query.analyze(streams: [Shop.orders], schemas: schemas)
        let plan = try DerivationPlan(analysis, schemas: schemas, key: nil, format: format, present: nil)
        return (plan, FieldDocumentation(query: text, analysis, schemas: schemas, tags: [:]))
    }

    private func markedPaths(in schema: String?, format: SchemaFormat) async throws -> [[String]] {
        let output = try Shop(fields: nil)
        output.register(SchemaDefinition(format, try #require(schema)))
        return try await output.source.columns(sampling: []).mixedColumns.map(\.path)
    }

    @Test("a property of a JSON Schema has the mark of its column, although their names differ")
    func restoredNames() async throws {
        let records = [#"{"a.b":1,"e":"x","E":1,"l":[{"c.d":1}]}"#, #"{"a.b":"x","e":"x","E":"x","l":[{"c.d":"x"}]}"#]
        let (plan, documentation) = try await described("FROM shop.orders", on: records, format: .json)
        let paths = try await markedPaths(in: plan.schema(forTopic: "shop.copy", documentation), format: .json)
        #expect(paths == [["a_x2Eb"], ["E__2"], ["l", "c_x2Ed"]])
    }

    @Test(
        "the schema of an output gets the mark of a column that has become mixed since it was saved",
        arguments: [SchemaFormat.avro, .protobuf, .json])
    func laterMark(format: SchemaFormat) async throws {
        let (query, records) = ("-- v: The size\nSELECT v FROM shop.orders", [#"{"v":"a"}"#, #"{"v":9}"#])
        let saved = try await described(query, on: [records[0]], format: format)
        let present = try #require(try saved.plan.schema(forTopic: "shop.copy", saved.documentation))
        #expect(try await markedPaths(in: present, format: format).isEmpty)
        let (plan, documentation) = try await described(query, on: records, format: format)
        let schema = try plan.schema(present, forTopic: "shop.copy", describedAgainBy: documentation)
        #expect(try await markedPaths(in: schema, format: format) == [["v"]])
        #expect(try plan.schema(forTopic: "shop.copy", documentation) == schema)
    }

    @Test(
        "the key column of plain JSON has those numbers as numbers in which a broker recognizes the key",
        arguments: [("v", #""7""#), ("coalesce(v, '0') AS v", "7")])
    func key(column: String, quoted: String) async throws {
        let shop = try Shop(fields: nil)
        let values = ["9", "2.50", "1e1", "true", #""n/a""#, #""7""#]
        let input = InputBatches(values.map { SharedBytes(#"{"v":\#($0)}"#) })
        let plan = try await shop.plan("SELECT \(column) FROM shop.orders", key: "v", samples: [input], format: nil)
        let expected = ["9", "2.50", #""1e1""#, #""true""#, #""n/a""#, quoted].map { #"{"v":\#($0)}"# }
        #expect(try await shop.engine(plan).run([input]).rows(plan) == expected)
    }

    @Test("plain JSON gets the numbers of such text as numbers")
    func plain() async throws {
        let shop = try Shop(fields: nil)
        let input = InputBatches([#"{"v":9}"#, #"{"v":"n/a"}"#].map { SharedBytes($0) })
        let query = "SELECT coalesce(v, '0') AS w, upper(v) AS u FROM shop.orders"
        let plan = try await shop.plan(query, samples: [input], format: nil)
        #expect(
            try await shop.engine(plan).run([input]).rows(plan) == [#"{"w":9,"u":"9"}"#, #"{"w":"n/a","u":"N/A"}"#])
    }
}
