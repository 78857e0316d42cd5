// SPDX-License-Identifier: Apache-2.0
package import Iceberg
import Text

/// Finds out whether a query treats a `MarkedColumn` as plain text without saying so, needs nanoseconds that a column
/// lacks, expects `//` to cut off a fraction that it keeps, or has a `QuotedLiteral` that DuckDB would round.
///
/// DuckDB binds the query to empty tables in which each marked text has a type of its own. Its binder then carries that
/// type through all subqueries, aliases, stars and nested values, and `MarkedPlan` sees where it arrives.
/// - SeeAlso: docs/guides/sql.md
package struct ColumnCheck: Sendable {
    let source: QuerySource
    let session: QuerySession

    /// DuckDB gives these errors for a plan that it could run, but cannot describe.
    private static let serializationErrors: [JSONValue?] = ["serialization", "not implemented"]

    /// The parts of the query's references to columns, in its own spelling.
    package var spelledNames: Set<String> { QueryOutline(of: source.tree).names }

    /// Whether the query reaches columns without their names, as `*` does.
    package var hasUnnamedColumns: Bool { QueryOutline(of: source.tree).hasUnnamedColumns }

    /// Gives false only for a top-level column that the query cannot read.
    package var columnFilter: @Sendable (String) -> Bool {
        let outline = QueryOutline(of: source.tree)
        return { outline.mayRead($0) }
    }

    /// Asks DuckDB nothing unless the query may read a marked column, has a `//`, or has a literal that may be rounded.
    ///
    /// - Parameter showsResult: Whether a person gets the result, so that a cut time in it needs its original.
    /// - Returns: Nil also for a query that is wrong in another way, whose error running it will tell.
    package func misuse(
        of marked: [MarkedColumn], on schemas: [TableName: IcebergSchema], showsResult: Bool = false,
        limits: QueryLimits
    ) async throws(DuckDBFault) -> ColumnMisuse? {
        guard !schemas.isEmpty else { return nil }
        let text = marked.filter { $0.mark == nil || $0.kinds != nil }
        if let found = try await misuse(ofText: text, on: schemas, limits: limits) { return found }
        let times = marked.filter { $0.mark?.hasCutTimes == true }
        return try await misuse(ofTimes: times, on: schemas, showsResult: showsResult, limits: limits)
    }

    /// DuckDB has no distinct type that still binds as a timestamp, so this follows the lineage of the real columns.
    private func misuse(
        ofTimes marked: [MarkedColumn], on schemas: [TableName: IcebergSchema], showsResult: Bool, limits: QueryLimits
    ) async throws(DuckDBFault) -> ColumnMisuse? {
        guard !marked.isEmpty else { return nil }
        let outline = QueryOutline(of: source.tree)
        let read = marked.filter { outline.mayReadUntruncated($0.path[0]) }
        guard let first = read.first, let traced = try await lineage(of: .times, on: schemas, limits: limits) else {
            return nil
        }
        do {
            let uses = CutTimeUses(of: read, in: try traced.get(), clockOffsets: outline.clockOffsets)
            if let use = try uses.first() {
                let problem = "its result would depend on the nanoseconds of \(use.column.quotedPath)"
                return ColumnMisuse(problem: source.message(problem, at: use.offset), column: use.column)
            }
            guard showsResult, let column = uses.firstShown() else { return nil }
            return ColumnMisuse(
                problem: "its result would lack the nanoseconds of \(column.quotedPath)", column: column)
        } catch {
            return ColumnMisuse(
                problem: "its result may depend on the nanoseconds of \(first.quotedPath)", column: first)
        }
    }

    /// - Returns: Nil for a query that DuckDB refuses, and a failure for one whose lineage is unknown.
    func lineage(of focus: ExpressionLineage.Focus, on schemas: [TableName: IcebergSchema], limits: QueryLimits)
        async throws(DuckDBFault) -> Result<PlanLineage, DerivedRefusal>?
    {
        let node = source.tree.list("statements").first?["node"] ?? source.tree
        let marked = focus == .numbers ? WrittenCasts.marked(node) : node
        let variant = marked == node ? nil : SyntaxTree.writing(marked)
        let (real, plan) = try await plans(marking: [], of: variant, on: schemas, limits: limits)
        guard real["error_message"] == nil || Self.serializationErrors.contains(real["error_type"]) else { return nil }
        let queried = schemas.mapValues { IcebergSchema(fields: QueriedTable($0).fields) }
        return Result { () throws(DerivedRefusal) in try PlanLineage(plan, schemas: queried, focus: focus)
        }
    }

    private func misuse(ofText marked: [MarkedColumn], on schemas: [TableName: IcebergSchema], limits: QueryLimits)
        async throws(DuckDBFault) -> ColumnMisuse?
    {
        let mayRound = QuotedLiterals(in: source.tree).mayChange(on: schemas)
        guard mayRound || !marked.isEmpty || source.text.contains("//") else { return nil }
        let outline = QueryOutline(of: source.tree)
        let read = marked.filter { outline.mayRead($0.path[0]) }
        guard mayRound || !read.isEmpty || outline.hasIntegerDivision else { return nil }
        let (real, plan) = try await plans(marking: read, on: schemas, limits: limits)
        guard let root = plan.list("plans").first else { return misuse(failingAs: plan, unmarked: real, read) }
        var walk = MarkedPlan(columns: read, casts: outline.casts(beside: read.map { $0.path[0] }))
        do { _ = try walk.outputs(of: root) } catch {
            return ColumnMisuse(problem: source.message(error.problem, at: error.offset), column: error.column)
        }
        return nil
    }

    /// The positions of the result's columns in which values of a marked column arrive, also within a list or a struct.
    package func outputs(of marked: [MarkedColumn], on schemas: [TableName: IcebergSchema], limits: QueryLimits)
        async throws(DuckDBFault) -> Set<Int>
    {
        Set(try await arrivals(of: marked, on: schemas, limits: limits).values.keys)
    }

    /// - Returns: The marked values by their positions in the result, and the columns that their indices refer to.
    func arrivals(of marked: [MarkedColumn], on schemas: [TableName: IcebergSchema], limits: QueryLimits)
        async throws(DuckDBFault) -> (values: MarkedPlan.Outputs, columns: [MarkedColumn])
    {
        let outline = QueryOutline(of: source.tree)
        let read = marked.filter { outline.mayRead($0.path[0]) }
        guard !read.isEmpty,
            let root = try await plans(marking: read, on: schemas, limits: limits).marked.list("plans").first
        else { return ([:], read) }
        var walk = MarkedPlan(columns: read, casts: outline.casts(beside: read.map { $0.path[0] }))
        return ((try? walk.outputs(of: root)) ?? [:], read)
    }

    /// - Parameter variant: An expression for the text to plan on the marked columns, if that is not the query's own.
    /// - Returns: The error of the query on its real columns, if any, and its plan or error on the marked ones.
    private func plans(
        marking read: [MarkedColumn], of variant: String? = nil, on schemas: [TableName: IcebergSchema],
        limits: QueryLimits
    ) async throws(DuckDBFault) -> (real: JSONValue, marked: JSONValue) {
        func tables(marking columns: [MarkedColumn]) -> [String] {
            schemas.flatMap { table, schema in
                let values = QueriedTable(schema).fields.map { field in
                    let type = Self.type(field.type, at: [field.name]) { path in
                        columns.firstIndex { $0.table == table && path.starts(with: $0.path) }
                    }
                    return "NULL::\(type) AS \(SQL.name(field.name))"
                }
                return table.creation(
                    of: "OR REPLACE TABLE", from: "(SELECT \(values.joined(separator: ",")) WHERE false)")
            }
        }
        let own = SQL.plan(of: SQL.encoded(source.text))
        let plan = variant.map(SQL.plan(of:)) ?? own
        let error = "SELECT if((plan->>'error')='true',plan,'{}') FROM (SELECT \(own) AS plan)"
        let marked = read.isEmpty ? [] : tables(marking: read)
        let answers = try await session.values(
            of: tables(marking: []) + [error] + marked + ["SELECT \(plan)"], about: source,
            limits: limits)
        guard answers.count == 2 else { throw .failed("it left a question unanswered") }
        return (answers[0], answers[1])
    }

    private func misuse(failingAs marked: JSONValue, unmarked real: JSONValue, _ read: [MarkedColumn]) -> ColumnMisuse?
    {
        let named = MarkedPlan.index(in: marked["error_message"]?.stringValue ?? "").flatMap {
            read.indices.contains($0) ? read[$0] : nil
        }
        guard let cause = real["error_message"]?.stringValue, !Self.serializationErrors.contains(real["error_type"])
        else {
            // A slice and a collation take only text, for example.
            let names = Set(spelledNames.map { $0.lowercased() })
            let spelled = read.first { names.contains($0.path[$0.path.count - 1].lowercased()) }
            return (named ?? spelled ?? read.first).map { column in
                let problem = "it would read \(column.quotedPath) as text"
                return ColumnMisuse(
                    problem: source.message(problem, at: QuerySource.Location(marked)?.start), column: column)
            }
        }
        return named.map { column in
            let problem = String(cause.prefix { $0 != "\n" }.prefix(1_000))
            return ColumnMisuse(problem: source.message(problem, at: QuerySource.Location(real)?.start), column: column)
        }
    }

    /// - Parameter mark: Gives the index of the marked column that has the values at a path.
    private static func type(_ type: IcebergType, at path: [String], mark: ([String]) -> Int?) -> String {
        switch type {
        case .structure(let fields):
            let members = fields.map { "\(SQL.name($0.name)) \(Self.type($0.type, at: path + [$0.name], mark: mark))" }
            return "STRUCT(\(members.joined(separator: ",")))"
        case .list(let element): return Self.type(element.type, at: path, mark: mark) + "[]"
        case .map(let key, let value):
            return "MAP(\(SQL.type(key.type)),\(Self.type(value.type, at: path, mark: mark)))"
        default: return mark(path).map(MarkedPlan.type(ofColumn:)) ?? SQL.type(type)
        }
    }
}

extension MarkedColumn {
    var quotedPath: String { "'\(path.joined(separator: "."))'" }
}
