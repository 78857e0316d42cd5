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
public final class Query: Sendable {
    public static let byteCountMax = 64 << 10

    /// In lower case, and in order.
    public let tables: [TableName]
    private let source: QuerySource
    private var text: String { source.text }
    private let maySkipFiles: Bool
    package let aliases: ValueAliases
    private let duckDB: DuckDB
    /// Starts while the parser's process does, since a start takes about as long as a sum over millions of rows.
    private let runner: Mutex<Child?>
    private let folders: [String]

    /// - Parameter folders: Those of the tables that the text seems to name, if its author may read them. Each ends
    ///   with a slash. A wrong guess costs only time.
    public init(checking text: String, by duckDB: DuckDB, limits: QueryLimits, expecting folders: [String] = [])
        async throws(DuckDBFault)
    {
        guard text.utf8.count <= Self.byteCountMax else {
            throw .refused("a query has at most \(Self.byteCountMax) bytes")
        }
        guard !text.utf8.contains(0) else { throw .refused("the query has a zero byte; save it as UTF-8") }
        let runner = try Child(duckDB, readable: folders, memoryBytes: limits.memoryBytes, isQuery: true)
        let script = Script(
            statements: ["SELECT json_serialize_sql(\(SQL.encoded(text)),skip_null:=true,skip_empty:=true)"],
            memoryBytes: limits.memoryBytes, timeoutMilliseconds: limits.timeoutMilliseconds, isQuery: true,
            outputBytesMax: 16 << 20)
        let answer: JSONValue
        do {
            answer = try await script.values(by: duckDB).first ?? .null
        } catch is ParseError {
            throw .refused("the query is nested too deeply")
        } catch {
            throw Self.fault(error, in: QuerySource(text: text, tree: .null), files: [])
        }
        source = QuerySource(text: text, tree: answer)
        let syntax = try QuerySyntax(source)
        self.maySkipFiles = syntax.maySkipFiles
        self.tables = syntax.tables.sorted { $0.description < $1.description }
        self.aliases = ValueAliases(in: answer)
        self.duckDB = duckDB
        self.runner = Mutex(runner)
        self.folders = folders
    }

    package var columnCheck: ColumnCheck { ColumnCheck(source: source, duckDB: duckDB) }

    /// Asks a process that can read no file of a table. In doubt, the plan needs all files.
    public func plan(on schemas: [TableName: IcebergSchema], limits: QueryLimits) async throws(DuckDBFault) -> QueryPlan
    {
        guard maySkipFiles, !tables.isEmpty else { return QueryPlan() }
        let script = Script(
            statements: QueryPlan.statements(for: text, on: schemas.mapValues(aliases.hidingColumns)),
            memoryBytes: limits.memoryBytes,
            timeoutMilliseconds: limits.timeoutMilliseconds, isQuery: true, printsPlan: true)
        let plan = Mutex(QueryPlan())
        do {
            try await script.run(by: duckDB) { [tables] line in
                plan.withLock { $0 = QueryPlan(line, of: tables) }
                return false
            }
        } catch let failure as Script.Failure where !["Binder", "Catalog"].contains(failure.kind) {
            return QueryPlan()
        } catch {
            throw Self.fault(error, in: source, files: [])
        }
        return plan.withLock { $0 }
    }

    /// Runs the query in a process that is told only of `tables`, and can write no file.
    ///
    /// - Parameters:
    ///   - toleratesText: Whether `->>` gives null for text that is not JSON.
    ///   - spool: Gets the rows in place of the result. The limit of rows then acts as a `LIMIT`, and cuts nothing off.
    public func run(
        on tables: [TableName: LocalTable], toleratesText: Bool = false, into spool: ResultSpool? = nil,
        limits: QueryLimits
    ) async throws(DuckDBFault) -> QueryResult {
        // The path of an unnamed file must not pass to another file before the child has it.
        defer { withExtendedLifetime(tables) {} }
        let schemas = tables.mapValues { aliases.hidingColumns(of: $0.schema) }
        var views = tables.flatMap { name, table in
            name.creation(of: "VIEW", from: table.rows(as: aliases.hidingColumns(of: table.schema), withLinesAt: nil))
        }
        if toleratesText { views += QueriedTable.textTolerance }
        // A transaction has one `now()`, so the plan that is made in it holds for the query.
        let skipsFiles = tables.values.contains { !$0.skipped.isEmpty }
        let planning = skipsFiles ? ["BEGIN"] + QueryPlan.statements(for: text, on: schemas) : []
        let awaitsPlan = Atomic(skipsFiles)
        let printer = ResultPrinter(of: text, rowCountMax: limits.rowCountMax, into: spool)
        // The shell prints an answer's rows as they come, so the run ends as soon as the answer is full.
        let script = Script(
            statements: planning + views + [printer.header] + (spool == nil ? [printer.rows] : []),
            streamed: spool == nil ? nil : printer.rows,
            readable: tables.values.flatMap(\.files), memoryBytes: limits.memoryBytes,
            threadCount: limits.threadCount,
            timeoutMilliseconds: limits.timeoutMilliseconds, isQuery: true, outputBytesMax: limits.byteCountMax,
            printsPlan: skipsFiles, lineBytesMax: spool == nil ? .max : ResultSpool.rowByteCountMax,
            singleLineCount: spool == nil ? .max : skipsFiles ? 2 : 1)
        var runner = runner.withLock { $0.take() }
        if !script.readable.allSatisfy({ folders.contains(where: $0.hasPrefix) }) { runner = nil }
        do {
            let isWhole = try await script.run(by: duckDB, in: runner) { line in
                guard awaitsPlan.exchange(false, ordering: .relaxed) else { return try printer.add(line) }
                let plan = QueryPlan(line, of: Array(tables.keys))
                for (name, table) in tables
                where table.skipped.contains(where: { plan.needs($0, of: name, schema: table.schema) }) {
                    throw DuckDBFault.planOutdated
                }
                return true
            }
            if awaitsPlan.load(ordering: .relaxed) { throw DuckDBFault.planOutdated }
            return try printer.finish(isWhole: isWhole)
        } catch {
            throw Self.fault(error, in: source, files: script.readable)
        }
    }

    /// The columns and types of the result, from a process that can read no file of a table.
    public func describe(on schemas: [TableName: IcebergSchema], limits: QueryLimits) async throws(DuckDBFault)
        -> QueryResult
    {
        let printer = ResultPrinter(of: text, rowCountMax: 0)
        let views = schemas.flatMap { name, schema in
            name.creation(
                of: "VIEW", from: SQL.rows(of: [], as: QueriedTable(aliases.hidingColumns(of: schema)).fields))
        }
        let script = Script(
            statements: views + [printer.header], memoryBytes: limits.memoryBytes,
            timeoutMilliseconds: limits.timeoutMilliseconds, isQuery: true, outputBytesMax: limits.byteCountMax)
        do {
            return try printer.finish(isWhole: await script.run(by: duckDB) { try printer.add($0) })
        } catch {
            throw Self.fault(error, in: source, files: [])
        }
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
