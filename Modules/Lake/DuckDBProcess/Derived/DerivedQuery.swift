// SPDX-License-Identifier: Apache-2.0
public import Iceberg
import Text

/// A SELECT that is meant to run on every slice of one topic.
///
/// DuckDB's parser and binder do the reading, so this module has no rules of its own for names or types. The syntax
/// tree says whether the query needs state, and the plan says where each column comes from.
public struct DerivedQuery: Sendable {
    /// In lower case, and in order.
    public let tables: [TableName]
    private let text: String
    private let syntax: JSONValue
    private let duckDB: DuckDB
    private let limits: QueryLimits

    public init(parsing text: String, by duckDB: DuckDB, limits: QueryLimits) async throws(DerivedRefusal) {
        guard text.utf8.count <= Query.byteCountMax else {
            throw .invalid("a query has at most \(Query.byteCountMax) bytes")
        }
        guard !text.utf8.contains(0) else { throw .invalid("the query has a zero byte; save it as UTF-8") }
        let parsing = "SELECT json_serialize_sql(\(SQL.encoded(text)),skip_null:=true,skip_empty:=true)"
        let answer = try await Self.answers(to: [parsing], count: 1, about: nil, by: duckDB, limits: limits)[0]
        do {
            tables = try QuerySyntax(QuerySource(text: text, tree: answer)).tables.sorted {
                $0.description < $1.description
            }
        } catch {
            throw DerivedRefusal(error)
        }
        syntax = answer.list("statements")[0]["node"] ?? .null
        self.text = text
        self.duckDB = duckDB
        self.limits = limits
    }

    package var valueAliases: ValueAliases { ValueAliases(in: syntax) }

    package var columnCheck: ColumnCheck {
        ColumnCheck(source: QuerySource(text: text, tree: syntax), session: QuerySession(duckDB))
    }

    /// The one table that is not a lookup. Also refuses all that the syntax alone rules out.
    public func stream(
        isLookup: (TableName) -> Bool = { $0.name.hasSuffix("_current") }
    ) throws(DerivedRefusal) -> TableName {
        let streams = tables.filter { !isLookup($0) }
        guard let stream = streams.first else { throw Self.withoutStream }
        guard streams.count == 1 else { throw .needsState(.twoStreams) }
        _ = try Self.traced(syntax, for: stream)
        return stream
    }

    /// Binds the query to empty tables, in a process that can read no file.
    ///
    /// - Parameters:
    ///   - schemas: Those of the stream and of every lookup.
    ///   - starOmitsMetadata: Whether `*` means only the fields of the records.
    public func analyze(
        stream: TableName, schemas: [TableName: IcebergSchema], starOmitsMetadata: Bool = true
    ) async throws(DerivedRefusal) -> DerivedAnalysis {
        var stars = StarRewriter(for: syntax, stream: stream, schemas: schemas)
        let meant = starOmitsMetadata ? stars.rewrite(syntax).node : syntax
        let traced = try Self.traced(meant, for: stream)
        let rewriting = SyntaxTree.writing(traced)
        let variants = tables.count > 1 ? MatchProbe.variants(of: traced, stream: stream, schemas: schemas) : []
        let probing = variants.map(SyntaxTree.writing).flatMap { [Self.planning($0), "SELECT to_json(\($0))"] }
        let creations = schemas.flatMap { $0.creation(of: "TABLE", from: SQL.rows(of: [], as: $1.fields)) }
        // Only in the author's own text does an error have its place.
        let original = meant == syntax ? SQL.encoded(text) : SyntaxTree.writing(meant)
        let questions = [
            "SELECT to_json(list({name:column_name,type:column_type})) FROM (DESCRIBE FROM query(\(original)))",
            Self.planning(original), Self.planning(SyntaxTree.writing(WrittenCasts.marked(meant))),
            "ALTER TABLE \(stream.sql) ADD \(SQL.name(DerivedAnalysis.recordColumn)) BIGINT",
            Self.planning(rewriting), "SELECT to_json(\(rewriting))", "SELECT to_json(\(original))",
        ]
        let answers = try await Self.answers(
            to: creations + questions + probing, count: 6 + probing.count, about: QuerySource(text: text, tree: syntax),
            by: duckDB,
            limits: limits)
        let lineage = try PlanLineage(answers[1], stream: stream, schemas: schemas)
        guard case .array(let described) = answers[0], let tracedText = answers[4].stringValue,
            described.count == lineage.result.columns.count, described.count == lineage.types.count
        else { throw .unavailable(.failed("its plan does not have the query's columns")) }
        try Self.checkTrace(answers[3], against: lineage)
        // If the query cannot be planned with the markers, no cast counts.
        let cast = (try? PlanLineage(answers[2], stream: stream, schemas: schemas, focus: .numbers)) ?? lineage
        let uncastValues = zip(cast.result.columns, lineage.types).filter { $1 != .scalar("BOOLEAN") }.map(\.0)
        let uncastFields = cast.uses.all(with: cast.result.columns)
        // The first and the last time compare as the infinities do, except with an infinity itself.
        let namesInfinity = ["isinf", "isfinite", "'inf", "'-inf", "9999-12-31", "0001-01-01"]
            .contains(where: text.lowercased().contains)
        let marks = try await textMarks(of: answers[5].stringValue ?? text, lineage)
        let columns = described.enumerated().map { index, column in
            let origin = lineage.result.columns[index]
            return DerivedColumn(
                name: column["name"]?.stringValue ?? "", typeName: column["type"]?.stringValue ?? "",
                type: lineage.types[index], sources: lineage.uses.sources(of: origin),
                revealed: lineage.uses.revealed(by: origin), rewritten: lineage.uses.rewritten(in: origin),
                untruncated: lineage.uses.untruncated(in: origin), spelled: lineage.uses.spelled(in: origin),
                copyOf: origin.copied, textMarks: marks[index])
        }
        return DerivedAnalysis(
            stream: stream, lookups: tables.filter { $0 != stream }, tracedText: tracedText, columns: columns,
            usedFields: lineage.uses.all(with: lineage.result.columns), conditionFields: lineage.uses.conditions,
            equalities: lineage.result.equalities.sorted { ($0.left, $0.right) < ($1.left, $1.right) },
            mixedLookups: lineage.mixedTables.subtracting([stream]), unnests: lineage.unnests,
            unmatchedText: try Self.unmatchedText(from: Array(answers.suffix(probing.count))),
            hidesUnmatched: !variants.isEmpty && lineage.dropsByJoinedLookup,
            selectsAllFields: stars.selectsAllFields, valueAliases: valueAliases,
            operations: QueryOperations(in: answers[1]), uncastFields: uncastFields,
            fieldsNeedingInfinity: namesInfinity ? uncastFields : cast.uses.sources(of: Origin(from: uncastValues)))
    }

    /// Starts no process unless the result is made of a mixed column.
    ///
    /// - Parameter meant: The query with the stars that give the columns of the lineage.
    private func textMarks(of meant: String, _ lineage: PlanLineage) async throws(DerivedRefusal)
        -> [[[String]: ColumnMark]]
    {
        let mixed = lineage.schemas.flatMap { table, schema in
            schema.mixedColumns.map { SourceField(table: table, id: $0.field.id, path: $0.path) }
        }
        let sources = Origin(from: lineage.result.columns).sources
        guard sources.contains(where: { source in mixed.contains { $0.contains(source) || source.contains($0) } })
        else { return lineage.types.map { _ in [:] } }
        // The check finds the author's casts by their places in the text.
        let query = meant == text ? self : try await DerivedQuery(parsing: meant, by: duckDB, limits: limits)
        do {
            return try await query.columnCheck.textMarks(of: lineage.types, on: lineage.schemas, limits: limits)
        } catch {
            throw DerivedRefusal(error)
        }
    }

    /// - Parameter answers: The plan and the text of each of the `MatchProbe.variants`.
    private static func unmatchedText(from answers: [JSONValue]) throws(DerivedRefusal) -> String? {
        guard !answers.isEmpty else { return nil }
        guard !answers[0].list("plans").isEmpty, !answers[2].list("plans").isEmpty, let outer = answers[1].stringValue,
            let inner = answers[3].stringValue
        else {
            throw .invalid(
                "the records for which this join has no match cannot be found, so they would be lost. Write it as "
                    + "JOIN … ON with a simpler condition, or filter with SEMI JOIN or EXISTS")
        }
        return MatchProbe.statement(outer: outer, inner: inner)
    }

    private static let withoutStream = DerivedRefusal.invalid(
        "a derived topic reads one topic, such as shop.orders, and may join current-state tables to it")

    private static func traced(_ syntax: JSONValue, for stream: TableName) throws(DerivedRefusal) -> JSONValue {
        guard let traced = try RecordTracer(stream: stream).trace(syntax) else { throw Self.withoutStream }
        try Repeatability.check(syntax)
        return traced
    }

    /// Proves on DuckDB's own plan that the rewriting has added the record's column, and changed no other.
    private static func checkTrace(_ plan: JSONValue, against original: PlanLineage) throws(DerivedRefusal) {
        let field = IcebergField(id: 0, name: DerivedAnalysis.recordColumn, type: .long)
        let record = SourceField(table: original.stream, id: field.id, path: [field.name])
        var schemas = original.schemas
        schemas[original.stream]?.fields.append(field)
        guard let traced = try? PlanLineage(plan, stream: original.stream, schemas: schemas),
            traced.result.columns == original.result.columns + [.copy(record, .long)],
            !traced.uses.conditions.contains(record)
        else {
            throw .invalid(
                "a derived topic cannot use a whole row of its input as one value, or find its columns by a position "
                    + "or by a pattern that matches any name. Name the columns, or use *")
        }
    }

    private static func planning(_ query: String) -> String { "SELECT \(SQL.plan(of: query))" }

    private static func answers(
        to statements: [String], count: Int, about source: QuerySource?, by duckDB: DuckDB, limits: QueryLimits
    ) async throws(DerivedRefusal) -> [JSONValue] {
        let script = Script(
            statements: statements, memoryBytes: limits.memoryBytes, timeoutMilliseconds: limits.timeoutMilliseconds,
            isQuery: true, outputBytesMax: 16 << 20)
        let answers: [JSONValue]
        do {
            answers = try await script.values(by: duckDB)
        } catch is ParseError {
            throw .invalid("the query is nested too deeply")
        } catch {
            if let source, let failure = error as? Script.Failure { throw .invalid(source.message(of: failure)) }
            throw DerivedRefusal(error)
        }
        guard answers.count == count else { throw .unavailable(.failed("it left a question unanswered")) }
        return answers
    }
}
