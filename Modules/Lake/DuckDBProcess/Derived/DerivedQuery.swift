// SPDX-License-Identifier: Apache-2.0
public import Iceberg
import Text

/// A SELECT that is meant to run on every slice of its topics.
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

    /// The tables that are not lookups. Also refuses all that the syntax alone rules out.
    public func streams(
        isLookup: (TableName) -> Bool = { $0.name.hasSuffix("_current") }
    ) throws(DerivedRefusal) -> [TableName] {
        let streams = tables.filter { !isLookup($0) }
        _ = try Self.traced(syntax, splitAs: AggregateSplit(syntax), for: streams)
        return streams
    }

    /// Whether it has GROUP BY, or an aggregate of all records.
    public var isAggregate: Bool { AggregateSplit.isAggregate(syntax) }

    /// The longest bucket of `time_bucket` or `date_trunc` in a column of an aggregate; zero without them.
    ///
    /// - Returns: Nil if the column is neither a field, nor a cast, nor such a bucket of a constant width.
    public func bucketMilliseconds(ofColumn place: Int) async throws(DerivedRefusal) -> Int64? {
        guard let questions = TimeBuckets.questions(aboutColumn: place, of: syntax) else { return nil }
        guard !questions.isEmpty else { return 0 }
        let answers = try await Self.answers(
            to: questions, count: questions.count, about: nil, by: duckDB, limits: limits)
        return answers.compactMap { Int64($0.text) }.reduce(0, max)
    }

    /// Binds the query to empty tables, in a process that can read no file.
    ///
    /// - Parameters:
    ///   - schemas: Those of every stream and lookup.
    ///   - starOmitsMetadata: Whether `*` means only the fields of the records.
    public func analyze(
        streams: [TableName], schemas: [TableName: IcebergSchema], starOmitsMetadata: Bool = true
    ) async throws(DerivedRefusal) -> DerivedAnalysis {
        var stars = StarRewriter(for: syntax, streams: streams, schemas: schemas)
        let meant = starOmitsMetadata ? stars.rewrite(syntax).node : syntax
        let split = try AggregateSplit(meant)
        let traced = try Self.traced(meant, splitAs: split, for: streams)
        let rewriting = SyntaxTree.writing(traced)
        let lookups = tables.filter { !streams.contains($0) }
        let variants = lookups.isEmpty ? [] : MatchProbe.variants(of: traced, streams: streams, schemas: schemas)
        let probing = variants.map(SyntaxTree.writing).flatMap { [Self.planning($0), "SELECT to_json(\($0))"] }
        // Only in the author's own text does an error have its place.
        let original = meant == syntax ? SQL.encoded(text) : SyntaxTree.writing(meant)
        let questions = [
            "SELECT to_json(list({name:column_name,type:column_type})) FROM (DESCRIBE FROM query(\(original)))",
            Self.planning(original), Self.planning(SyntaxTree.writing(WrittenCasts.marked(meant))),
        ]
        let tracedQuestions = [Self.planning(rewriting), "SELECT to_json(\(rewriting))", "SELECT to_json(\(original))"]
        let answers = try await ask(questions, thenTraced: tracedQuestions + probing, streams, schemas)
        func follow(_ plan: JSONValue, focus: ExpressionLineage.Focus) throws(DerivedRefusal) -> PlanLineage {
            try PlanLineage(plan, streams: Set(streams), schemas: schemas, focus: focus, allowsAggregates: split != nil)
        }
        let lineage = try follow(answers[1], focus: .everything)
        guard case .array(let described) = answers[0], var tracedText = answers[4].stringValue,
            described.count == lineage.result.columns.count, described.count == lineage.types.count
        else { throw .unavailable(.failed("its plan does not have the query's columns")) }
        var aggregate: AggregateAnalysis?
        var rowwise = lineage
        if let split {
            let picked = try AggregatePlan.pickedValues(in: lineage)
            let partial = SyntaxTree.writing(split.partial(reading: traced))
            let further = try await ask(
                [split.feed, split.proof].map { Self.planning(SyntaxTree.writing($0)) },
                thenTraced: [Self.planning(partial)]
                    + [partial, SyntaxTree.writing(split.final)].map { "SELECT to_json(\($0))" }, streams, schemas)
            rowwise = try PlanLineage(further[0], streams: Set(streams), schemas: schemas)
            aggregate = try AggregateAnalysis(
                split, proof: further[1], partial: further[2], finalText: further[4].stringValue ?? "",
                names: described.map { $0["name"]?.stringValue ?? "" }, pickedValues: picked)
            tracedText = further[3].stringValue ?? ""
        }
        try Self.checkTrace(answers[3], against: rowwise)
        // If the query cannot be planned with the markers, no cast counts.
        let cast = (try? follow(answers[2], focus: .numbers)) ?? lineage
        let uncastValues = zip(cast.result.columns, lineage.types).filter { $1 != .scalar("BOOLEAN") }.map(\.0)
        let uncastFields = cast.uses.all(with: cast.result.columns)
        // The first and the last time compare as the infinities do, except with an infinity itself.
        let namesInfinity = ["isinf", "isfinite", "'inf", "'-inf", "9999-12-31", "0001-01-01"]
            .contains(where: text.lowercased().contains)
        let marks = try await textMarks(of: answers[5].stringValue ?? text, lineage)
        let columns = described.enumerated().map { index, column in
            let origin = lineage.result.columns[index]
            // DuckDB sums integers in 128 bits, which Avro would have to store as a decimal.
            let isSum = aggregate != nil && lineage.types[index] == .scalar("HUGEINT")
            return DerivedColumn(
                name: column["name"]?.stringValue ?? "", typeName: isSum ? "BIGINT" : column["type"]?.stringValue ?? "",
                type: isSum ? .scalar("BIGINT") : lineage.types[index], sources: lineage.uses.sources(of: origin),
                revealed: lineage.uses.revealed(by: origin), rewritten: lineage.uses.rewritten(in: origin),
                untruncated: lineage.uses.untruncated(in: origin), spelled: lineage.uses.spelled(in: origin),
                copyOf: origin.copied, branchCopies: origin.copies, textMarks: marks[index])
        }
        return DerivedAnalysis(
            stream: streams[0], streams: streams, lookups: lookups, tracedText: tracedText, aggregate: aggregate,
            columns: columns,
            usedFields: lineage.uses.all(with: lineage.result.columns), conditionFields: lineage.uses.conditions,
            equalities: lineage.result.equalities.sorted { ($0.left, $0.right) < ($1.left, $1.right) },
            mixedLookups: (split == nil ? lineage.mixedTables : lineage.mixedBeforeGrouping).subtracting(streams),
            unnests: lineage.unnests,
            unmatchedText: try Self.unmatchedText(from: Array(answers.suffix(probing.count))),
            hidesUnmatched: !variants.isEmpty && lineage.dropsByJoinedLookup,
            selectsAllFields: stars.selectsAllFields, valueAliases: valueAliases,
            operations: QueryOperations(in: answers[1]), uncastFields: uncastFields,
            fieldsNeedingInfinity: namesInfinity ? uncastFields : cast.uses.sources(of: Origin(from: uncastValues)))
    }

    /// The answers of a process that has the tables. The later questions see streams with the record's column.
    private func ask(
        _ questions: [String], thenTraced later: [String], _ streams: [TableName], _ schemas: [TableName: IcebergSchema]
    ) async throws(DerivedRefusal) -> [JSONValue] {
        try await Self.answers(
            to: SQL.emptyTables(schemas) + questions + RecordTracer.addingColumn(to: streams) + later,
            count: questions.count + later.count, about: QuerySource(text: text, tree: syntax), by: duckDB,
            limits: limits)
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

    /// The part of the query that treats each record by itself, with the record's column.
    private static func traced(_ syntax: JSONValue, splitAs split: AggregateSplit?, for streams: [TableName])
        throws(DerivedRefusal) -> JSONValue
    {
        let tracer = RecordTracer(streams: streams, allowsUnion: split != nil)
        guard let traced = try tracer.trace(split?.feed ?? syntax) else { throw Self.withoutStream }
        guard split != nil || streams.count == 1 else { throw .needsState(.twoStreams) }
        try Repeatability.check(syntax)
        return traced
    }

    /// Proves on DuckDB's own plan that the rewriting has added the record's column, and changed no other.
    private static func checkTrace(_ plan: JSONValue, against original: PlanLineage) throws(DerivedRefusal) {
        let field = IcebergField(id: 0, name: DerivedAnalysis.recordColumn, type: .long)
        let records = Set(original.streams.map { SourceField(table: $0, id: field.id, path: [field.name]) })
        var schemas = original.schemas
        for stream in original.streams { schemas[stream]?.fields.append(field) }
        guard let traced = try? PlanLineage(plan, streams: original.streams, schemas: schemas),
            traced.result.columns.dropLast() == original.result.columns[...],
            traced.result.columns.last?.copies.map(records.isSuperset) == true,
            traced.uses.conditions.isDisjoint(with: records)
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
