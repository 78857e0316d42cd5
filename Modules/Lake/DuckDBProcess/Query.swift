// SPDX-License-Identifier: Apache-2.0
public import Iceberg
import Synchronization
import Text

public struct QueryLimits: Sendable {
    public var timeoutMilliseconds: Int
    public var memoryBytes: Int
    public var threadCount: Int
    public var rowCountMax: Int
    /// Of the rows as JSON.
    public var byteCountMax: Int

    public init(timeoutMilliseconds: Int, memoryBytes: Int, threadCount: Int, rowCountMax: Int, byteCountMax: Int) {
        self.timeoutMilliseconds = timeoutMilliseconds
        self.memoryBytes = memoryBytes
        self.threadCount = threadCount
        self.rowCountMax = rowCountMax
        self.byteCountMax = byteCountMax
    }
}

/// A person's text, which DuckDB's parser has found to be one SELECT that only reads tables.
///
/// All its steps run in one session, so calls must not overlap.
public final class Query: Sendable {
    public static let byteCountMax = 64 << 10

    /// In lower case, and in order.
    public let tables: [TableName]
    package let aliases: ValueAliases
    private let source: QuerySource
    private let syntax: QuerySyntax
    private let session: QuerySession
    private var text: String { source.text }

    public init(checking text: String, in session: QuerySession, limits: QueryLimits) async throws(DuckDBFault) {
        source = try await session.parse(text, limits: limits)
        syntax = try QuerySyntax(source)
        tables = syntax.tables.sorted { $0.description < $1.description }
        aliases = ValueAliases(in: source.tree)
        self.session = session
    }

    package var columnCheck: ColumnCheck { ColumnCheck(source: source, session: session) }

    package func bind(to schemas: [TableName: IcebergSchema], limits: QueryLimits) async throws(DuckDBFault)
        -> BoundPlan
    {
        try await BoundPlan(of: source, on: schemas, in: session, limits: limits)
    }

    /// Plans the query on empty tables. In doubt, the plan needs all files.
    public func plan(on schemas: [TableName: IcebergSchema], limits: QueryLimits) async throws(DuckDBFault) -> QueryPlan
    {
        guard syntax.maySkipFiles, !tables.isEmpty else { return QueryPlan() }
        let plan = Mutex(QueryPlan())
        let reader = LineReader(byteCountMax: 0, beginsWithPlan: true) { [tables, session] line in
            plan.withLock { $0 = QueryPlan(line, of: tables, isUTC: session.timeZone == nil) }
            return true
        }
        do {
            try await session.run(
                QueryPlan.statements(for: text, on: schemas.mapValues(aliases.hidingColumns)),
                restoring: [QueryPlan.restoration], limits: limits, into: reader)
        } catch let failure as Script.Failure where !["Binder", "Catalog"].contains(failure.kind) {
            return QueryPlan()
        } catch {
            throw Self.fault(error, in: source, files: [])
        }
        return plan.withLock { $0 }
    }

    /// Runs the query where only `tables` have names, and no file can be written.
    ///
    /// - Parameters:
    ///   - definitions: Trusted statements without line breaks, which create further names for this query.
    ///   - toleratesText: Whether `->>` gives null for text that is not JSON.
    ///   - spool: Gets the rows in place of the result. The limit of rows then acts as a `LIMIT`, and cuts nothing off.
    public func run(
        on tables: [TableName: LocalTable], after definitions: [String] = [], toleratesText: Bool = false,
        into spool: ResultSpool? = nil, limits: QueryLimits
    ) async throws(DuckDBFault) -> QueryResult {
        // The path of an unnamed file must not pass to another file while the query reads it.
        defer { withExtendedLifetime(tables) {} }
        let linesPaths = try session.open(tables)
        defer {
            session.eraseLines()
            if syntax.outlastsTransaction { session.endProcess() }
        }
        var statements = definitions
        var restoration: [String] = []
        // A transaction has one `now()`, so the plan that is made in it holds for the query.
        let skipsFiles = tables.values.contains { !$0.skipped.isEmpty }
        if skipsFiles {
            statements += QueryPlan.statements(for: text, on: tables.mapValues { aliases.hidingColumns(of: $0.schema) })
            statements += [QueryPlan.restoration] + tables.keys.map { "DROP TABLE \($0.sql)" }
            restoration.append(QueryPlan.restoration)
        }
        for (name, table) in tables {
            let rows = table.rows(
                as: aliases.hidingColumns(of: table.schema), withLinesAt: linesPaths[name], constant: session.variable)
            statements += name.creation(of: "VIEW", from: rows)
        }
        if toleratesText, syntax.extractsText { statements += QueriedTable.textTolerance }
        let printer = ResultPrinter(of: text, rowCountMax: limits.rowCountMax, into: spool)
        // The shell prints an answer's rows as they come, so the run ends as soon as the answer is full.
        statements += [printer.header] + (spool == nil ? [printer.rows] : [])
        let awaitsPlan = Atomic(skipsFiles)
        let isUTC = session.timeZone == nil
        let reader = LineReader(
            byteCountMax: limits.byteCountMax, beginsWithPlan: skipsFiles,
            lineBytesMax: spool == nil ? .max : ResultSpool.rowByteCountMax,
            singleLineCount: spool == nil ? .max : skipsFiles ? 2 : 1
        ) { line in
            guard awaitsPlan.exchange(false, ordering: .relaxed) else { return try printer.add(line) }
            let plan = QueryPlan(line, of: Array(tables.keys), isUTC: isUTC)
            for (name, table) in tables
            where table.skipped.contains(where: { plan.needs($0, of: name, schema: table.schema) }) {
                throw DuckDBFault.planOutdated
            }
            return true
        }
        do {
            try await session.run(
                statements, streaming: spool == nil ? nil : printer.rows, restoring: restoration, limits: limits,
                into: reader)
            if awaitsPlan.load(ordering: .relaxed) { throw DuckDBFault.planOutdated }
            return try printer.finish(isWhole: reader.isWhole)
        } catch {
            throw Self.fault(error, in: source, files: tables.values.flatMap(\.files) + linesPaths.values)
        }
    }

    /// The columns and types of the result, for which no file of a table is read.
    public func describe(on schemas: [TableName: IcebergSchema], limits: QueryLimits) async throws(DuckDBFault)
        -> QueryResult
    {
        let printer = ResultPrinter(of: text, rowCountMax: 0)
        let views = schemas.flatMap { name, schema in
            name.creation(
                of: "VIEW", from: SQL.rows(of: [], as: QueriedTable(aliases.hidingColumns(of: schema)).fields))
        }
        return try await session.result(of: views + [printer.header], readBy: printer, about: source, limits: limits)
    }

    /// The process knows only what the caller may read, so its messages are for the caller, but for the node's paths.
    static func fault(_ error: any Error, in source: QuerySource, files: [String]) -> DuckDBFault {
        guard let failure = error as? Script.Failure else { return error as? DuckDBFault ?? .failed("\(error)") }
        let folders = Set(files.map(DuckDB.folder))
        guard failure.kind != "IO", !folders.contains(where: { failure.message.firstRange(of: $0) != nil }) else {
            return .failed("a file of the table could not be read")
        }
        return .refused(source.message(of: failure))
    }
}
