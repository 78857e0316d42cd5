// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import Primitives

/// The query of a derived topic in a DuckDB of its own, which holds the lookups in memory and gets slice after slice.
///
/// Calls must not overlap, and none may follow a fault or an outcome that `endsProcess`.
package final class ResidentQuery: Sendable {
    package struct Definition: Sendable {
        package var analysis: DerivedAnalysis
        package let fields: [OutputType.Field]
        package var key: OutputType.Field?
        let schemas: [TableName: IcebergSchema]

        /// - Parameter schemas: Those with which the query was analyzed.
        package init(_ analysis: DerivedAnalysis, schemas: [TableName: IcebergSchema]) {
            self.analysis = analysis
            self.schemas = schemas
            fields = analysis.columns.map { OutputType.Field(name: $0.name, type: $0.type) }
        }

        package func columns(of table: TableName) -> [IcebergField] {
            guard let schema = schemas[table] else { preconditionFailure("\(table) was analyzed without a schema") }
            return schema.fields
        }

        package func usedColumns(of table: TableName) -> [IcebergField] {
            let names = analysis.usedColumns(of: table)
            return columns(of: table).filter { names.contains($0.name) }
        }
    }

    /// The column of a line that has its record's number.
    private static let number = IcebergField(id: 0, name: DerivedAnalysis.recordColumn, type: .long)
    private static let lineBytesMax = 16 << 20
    /// Loading runs none of the author's code, and memory limits it long before this does.
    private static let loadingTimeMax = Duration.seconds(30)

    private let definition: Definition
    private let lookups: [TableName: LocalTable]
    /// The open lines of lookups.
    private let lines: [TableName: UnnamedFile]
    private let slice: UnnamedFile
    private let session: Session
    private let streamColumns: [TableName: [IcebergField]]
    private let selection: String

    /// Starts the process. Call `load` for each stream and lookup next.
    package init(
        _ definition: Definition, lookups: [TableName: LocalTable], by duckDB: DuckDB, in folder: String,
        memoryBytes: Int
    ) throws(DuckDBFault) {
        self.definition = definition
        self.lookups = lookups
        streamColumns = Dictionary(
            uniqueKeysWithValues: definition.analysis.streams.map {
                ($0, definition.usedColumns(of: $0) + [Self.number])
            })
        selection = Self.selection(for: definition)
        slice = try UnnamedFile(in: folder)
        var lines: [TableName: UnnamedFile] = [:]
        for (name, bytes) in lookups.compactMapValues(\.openLines) { lines[name] = try UnnamedFile(bytes, in: folder) }
        self.lines = lines
        session = try Session(
            duckDB, readable: [slice.path] + lines.values.map(\.path) + lookups.values.flatMap(\.files),
            memoryBytes: memoryBytes)
    }

    /// Of the process, since its start.
    package var cpuTime: Duration { session.cpuTime }
    /// The memory of the process after the last call.
    package var residentByteCount: Int { session.residentByteCount }

    /// Makes a table known under its name. Only the columns that the query uses take memory, and the others are null.
    ///
    /// A lookup's columns are found by name and cast to the analyzed types, because its table may have been rebuilt.
    package func load(_ table: TableName) async throws(DuckDBFault) -> StatementOutcome {
        var all = definition.columns(of: table)
        var used = definition.usedColumns(of: table)
        let rows: String
        if let columns = streamColumns[table] {
            all.append(Self.number)
            used = columns
            rows = "FROM \(SQL.rows(of: [], as: used))"
        } else {
            guard let local = lookups[table] else { throw .failed("the files of \(table) are not at hand") }
            let queried = QueriedTable(local.schema)
            guard Self.castsExactly(.structure(queried.fields), to: .structure(used)) else {
                return .failed(kind: "Mismatch Type", message: "a column has a wider type than before")
            }
            let casts = used.map { "\(SQL.name($0.name))::\(SQL.type($0.type)) AS \(SQL.name($0.name))" }
            let files = local.storedRows(as: local.schema, withLinesAt: lines[table]?.path)
            rows = "SELECT \(casts.isEmpty ? "true" : casts.joined(separator: ",")) FROM \(files)"
        }
        let usedIDs = Set(used.map(\.id))
        let shown = all.map { (usedIDs.contains($0.id) ? "" : "NULL::\(SQL.type($0.type)) AS ") + SQL.name($0.name) }
        let view = "(SELECT \(shown.joined(separator: ",")) FROM \(Self.storage(of: table)))"
        return try await session.run(
            ["CREATE TABLE \(Self.storage(of: table)) AS \(rows)"] + table.creation(of: "VIEW", from: view),
            cpuTimeMax: Self.loadingTimeMax)
    }

    /// Runs the query on these lines of one stream alone, so no other record can make it fail.
    ///
    /// It prints a line `[number,key,[values]]` for each row, in no particular order, and ends after `rowCountMax`. An
    /// aggregate prints all its groups instead. The line of `DerivedAnalysis.unmatchedText` follows.
    package func run(
        on lines: SharedBytes, of stream: TableName, cpuTimeMax: Duration, rowCountMax: Int, outputBytesMax: Int
    ) async throws(DuckDBFault) -> StatementOutcome {
        try slice.replace(with: lines)
        let analysis = definition.analysis
        let table = Self.storage(of: stream)
        let rows = SQL.rows(ofLines: slice.path, as: streamColumns[stream] ?? [], lineBytesMax: Self.lineBytesMax)
        // Unlike a file, a table has a known size. So a join builds its hash table of the slice, and not of a lookup.
        let loading =
            analysis.streams.filter { $0 != stream }.map {
                "CREATE OR REPLACE TABLE \(Self.storage(of: $0)) AS FROM \(SQL.rows(of: [], as: streamColumns[$0] ?? []))"
            }
            + ["DROP TABLE IF EXISTS \(table)", "CREATE TABLE \(table) AS \(rows)"]
        let printing = analysis.aggregate == nil ? "\(selection) LIMIT \(rowCountMax)" : selection
        return try await session.run(
            loading + [printing] + [analysis.unmatchedText].compactMap(\.self), cpuTimeMax: cpuTimeMax,
            inputByteCount: lines.count, outputBytesMax: outputBytesMax)
    }

    /// Whether a cast keeps each value, or else fails, and a column has only the mark that the query was checked for.
    private static func castsExactly(_ stored: IcebergType, to analyzed: IcebergType) -> Bool {
        switch (stored, analyzed) {
        case (.structure(let fields), .structure(let wanted)):
            wanted.allSatisfy { field in
                guard let own = fields.first(where: { $0.name == field.name }) else { return true }
                return !own.isMarked(beyond: field) && castsExactly(own.type, to: field.type)
            }
        case (.list, .list), (.map, .map):
            zip(stored.children, analyzed.children).allSatisfy { castsExactly($0.type, to: $1.type) }
        case (.decimal(_, let scale), .decimal(_, let finer)): scale <= finer
        case (.int, .long), (.long, .int), (.int, .decimal), (.long, .decimal): true
        case (.int, .double), (.long, .double), (.float, .double), (.decimal, .double): true
        default: stored == analyzed
        }
    }

    /// No table of the lake has a space in its name.
    private static func storage(of table: TableName) -> String { "memory.main." + SQL.name("rows of \(table)") }

    private static func selection(for definition: Definition) -> String {
        if let aggregate = definition.analysis.aggregate {
            return aggregate.printingGroups(ofPartial: definition.analysis.tracedText)
        }
        let key = definition.key.map { $0.type.printed(asKey: SQL.name($0.name)) } ?? "NULL"
        let values = definition.fields.map { $0.type.printed(SQL.name($0.name)) }.joined(separator: ",")
        return "SELECT json_array(\(SQL.name(number.name)),\(key),row(\(values))) "
            + "FROM query(\(SQL.encoded(definition.analysis.tracedText)))"
    }
}
