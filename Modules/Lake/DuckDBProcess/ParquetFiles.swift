// SPDX-License-Identifier: Apache-2.0
public import Iceberg
public import Text

/// Writes, rewrites and reads a table's Parquet files on the local disk, on one thread of DuckDB. No file has a name,
/// so a crash leaves no row behind that an erasure would miss.
///
/// Rows come and go as *lines* of JSON. The keys are field ids. Dates are days and times are microseconds since 1970,
/// decimals and `NaN` are strings, bytes are Base64, and a map is a list of objects with `k` and `v`.
public struct ParquetFiles: Sendable {
    private let duckDB: DuckDB
    let folder: String
    private let memoryBytes: Int
    private let timeoutMilliseconds: Int

    /// - Parameter folder: Chooses the disk for new files.
    public init(_ duckDB: DuckDB, in folder: String, memoryBytes: Int, timeoutMilliseconds: Int) {
        self.duckDB = duckDB
        self.folder = folder
        self.memoryBytes = memoryBytes
        self.timeoutMilliseconds = timeoutMilliseconds
    }

    package func file(of lines: [UInt8]) throws(DuckDBFault) -> UnnamedFile { try UnnamedFile(lines, in: folder) }

    /// One value that does not fit its column fails the whole file.
    ///
    /// - Parameter lineBytesMax: DuckDB allocates a multiple of this.
    public func write(lines source: UnnamedFile, schema: IcebergSchema, lineBytesMax: Int = 16 << 20)
        async throws(DuckDBFault) -> WrittenFile
    {
        let rows = SQL.rows(ofLines: source.path, as: schema.fields, lineBytesMax: lineBytesMax)
        return try await copy(rows, reading: [source], schema: schema)
    }

    /// Writes the rows of `files`, which may have older schemas, as one file. It may be left without a row.
    ///
    /// - Parameter emptying: Ids of the fields that become null. The element, key or value of a list or map takes the
    ///   whole list or map with it.
    public func rewrite(
        _ files: [UnnamedFile], schema: IcebergSchema, dropping: [RowRange] = [], emptying: Set<Int> = []
    ) async throws(DuckDBFault) -> WrittenFile {
        // Single rows, of which an erasure may have a million, are looked up by hash.
        let singles = dropping.filter { $0.offsets.lowerBound == $0.offsets.upperBound }
        let list = try UnnamedFile(
            Array(singles.map { "\($0.partition),\($0.offsets.lowerBound),\($0.generation)\n" }.joined().utf8),
            in: folder)
        // The table's own columns come last, and this one has underscores after its name if a record's field has that.
        let own = schema.fields.reversed().prefix { $0.name != "_offset" }
        let generation =
            own.first { $0.name.hasPrefix("_generation") }.map { "coalesce(\(SQL.name($0.name)),0)" } ?? "0"
        var rows =
            "SELECT * FROM \(SQL.rows(of: files.map(\.path), as: schema.fields, emptied: emptying)) AS kept WHERE true"
        if !singles.isEmpty {
            rows +=
                " AND _partition + (_offset::HUGEINT << 32) + (\(generation)::HUGEINT << 96) NOT IN "
                + "(SELECT p + (o::HUGEINT << 32) + (g::HUGEINT << 96) FROM "
                + "read_csv(\(SQL.literal(list.path)),auto_detect=false,hive_partitioning=false,"
                + "columns={p:'INT',o:'BIGINT',g:'INT'}))"
        }
        for range in dropping where range.offsets.lowerBound != range.offsets.upperBound {
            rows +=
                " AND NOT (_partition=\(range.partition) AND \(generation)=\(range.generation) AND "
                + "_offset BETWEEN \(range.offsets.lowerBound) AND \(range.offsets.upperBound))"
        }
        return try await copy(rows, reading: files + [list], schema: schema)
    }

    /// Passes each row of `files` to `read`, as a line that has only the fields with the ids `columns`.
    public func scan(
        _ files: [UnnamedFile], schema: IcebergSchema, columns: Set<Int>, read: @escaping @Sendable (JSONValue) -> Void
    ) async throws(DuckDBFault) {
        defer { withExtendedLifetime(files) {} }
        func chosen(_ field: IcebergField) -> IcebergField? {
            if columns.contains(field.id) { return field }
            let inner = field.type.children.compactMap(chosen)
            guard !inner.isEmpty else { return nil }
            guard case .structure = field.type else { return field }
            return IcebergField(id: field.id, name: field.name, type: .structure(inner))
        }
        let fields = schema.fields.compactMap(chosen)
        guard !fields.isEmpty else { throw .failed("the table has none of the columns \(columns.sorted())") }
        let lines = "SELECT \(SQL.line(of: fields)) FROM \(SQL.rows(of: files.map(\.path), as: fields))"
        let script = script([ShellInput.streaming(lines)], reading: files, of: schema)
        do {
            try await script.run(by: duckDB) { line in
                read(try JSONValue(parsing: line, depthMax: 200))
                return true
            }
        } catch {
            throw Self.fault(error)
        }
    }

    /// DuckDB needs some memory for each column however few rows there are, and a wide table has to be written too.
    private func script(_ statements: [String], reading files: [UnnamedFile], of schema: IcebergSchema) -> Script {
        Script(
            statements: statements, readable: files.map(\.path),
            memoryBytes: max(memoryBytes, 144 << 20 + schema.allFields.count * 384 << 10),
            timeoutMilliseconds: timeoutMilliseconds)
    }

    /// The lines of JSON that statements about a few columns print. Too many of them count as a lack of memory.
    func values(of statements: [String], reading files: [UnnamedFile]) async throws(DuckDBFault) -> [JSONValue] {
        defer { withExtendedLifetime(files) {} }
        var script = script(statements, reading: files, of: IcebergSchema(fields: []))
        script.outputBytesMax = max(memoryBytes / 16, 4 << 20)
        do { return try await script.values(by: duckDB) } catch { throw Self.fault(error) }
    }

    /// - Parameter inputSchema: That of `files`, if it has more columns.
    func copy(_ rows: String, reading files: [UnnamedFile], schema: IcebergSchema, inputSchema: IcebergSchema? = nil)
        async throws(DuckDBFault) -> WrittenFile
    {
        defer { withExtendedLifetime(files) {} }
        let target = try UnnamedFile(in: folder)
        // DuckDB holds a row group in memory several times over while it encodes it.
        let options =
            "FORMAT parquet,COMPRESSION zstd,COMPRESSION_LEVEL 1,ROW_GROUP_SIZE_BYTES \(memoryBytes / 10),"
            + "USE_TMP_FILE false,RETURN_STATS,FIELD_IDS {\(SQL.fieldIDs(schema.fields))}"
        let copying = "COPY (\(rows)) TO \(SQL.literal(target.path)) (\(options))"
        var script = script(
            ["WITH written AS (\(copying)) SELECT to_json(written) FROM written"],
            reading: files + [target], of: inputSchema ?? schema)
        script.writable = target.path
        do {
            guard let written = try await script.values(by: duckDB).first.flatMap({ WrittenFile(target, $0, schema) })
            else {
                throw DuckDBFault.failed("it gave no statistics")
            }
            return written
        } catch {
            throw Self.fault(error)
        }
    }

    /// The fault reaches logs and pages, so it has only those of DuckDB's messages that quote no row.
    private static func fault(_ error: any Error) -> DuckDBFault {
        guard let failure = error as? Script.Failure else {
            return error as? DuckDBFault ?? .failed("unreadable output")
        }
        let isPlain = ["IO", "Permission", "Binder", "Parser", "Catalog"].contains(failure.kind)
        return .failed(isPlain ? String(failure.message.prefix(300)) : "\(failure.kind) Error in a row or file")
    }
}

/// Rows by their columns `_partition`, `_offset` and `_generation`.
public struct RowRange: Hashable, Sendable {
    public let partition: Int
    public let offsets: ClosedRange<Int64>
    public let generation: Int

    public init(partition: Int, offsets: ClosedRange<Int64>, generation: Int = 0) {
        self.generation = generation
        self.partition = partition
        self.offsets = offsets
    }
}

/// A new file, and what a manifest says of it.
public struct WrittenFile: Sendable {
    public let content: UnnamedFile
    public let recordCount: Int
    public let byteCount: Int
    public let columns: [ColumnStatistics]

    /// - Parameter statistics: The row that `RETURN_STATS` gives.
    fileprivate init?(_ content: UnnamedFile, _ statistics: JSONValue, _ schema: IcebergSchema) {
        guard let recordCount = statistics["count"].flatMap({ Int($0.text) }),
            let byteCount = statistics["file_size_bytes"].flatMap({ Int($0.text) })
        else { return nil }
        var byPath: [String: JSONValue] = [:]
        if case .object(let members)? = statistics["column_statistics"] {
            for member in members { byPath[member.name] = member.value }
        }
        func columns(_ fields: [IcebergField], below prefix: String) -> [ColumnStatistics] {
            fields.flatMap { field -> [ColumnStatistics] in
                let path = prefix + SQL.name(field.name)
                if case .structure(let inner) = field.type { return columns(inner, below: path + ".") }
                guard field.type.children.isEmpty, let column = byPath[path] else { return [] }
                let text = { (name: String) in column[name]?.stringValue }
                let number = { (name: String) in text(name).flatMap { Int($0) } }
                // Names, keys and addresses stay out of the manifests.
                let hasBounds = !["VARCHAR", "BLOB"].contains(SQL.type(field.type))
                return [
                    ColumnStatistics(
                        of: field, byteCount: number("column_size_bytes"), valueCount: number("num_values"),
                        nullCount: number("null_count"), hasNaN: text("has_nan").map { $0 == "true" },
                        minimum: hasBounds ? text("min") : nil, maximum: hasBounds ? text("max") : nil)
                ]
            }
        }
        self.content = content
        self.recordCount = recordCount
        self.byteCount = byteCount
        self.columns = columns(schema.fields, below: "")
    }
}
