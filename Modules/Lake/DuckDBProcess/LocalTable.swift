// SPDX-License-Identifier: Apache-2.0
public import Iceberg
package import Primitives

/// A table as files on the local disk, and the newest rows of its topic.
public struct LocalTable: Sendable {
    package private(set) var schema: IcebergSchema
    /// The paths of all files that its rows come from.
    private(set) var files: [String]
    /// Those of the files that have no name. A process can open them only if they existed when it started.
    private(set) var copies: [UnnamedFile] = []
    /// Has all other files, and those of later commits. It ends with a slash.
    private(set) var folder: String?
    /// The table's other files, which the query's plan does not need.
    private(set) var skipped: [DataFile]
    /// Rows as lines of JSON that are in no file yet.
    private(set) var openLines: SharedBytes?
    /// The table's own files, if they have some columns of `schema` under the former ids of this schema.
    private var narrower: (files: [String], schema: IcebergSchema)?
    /// If its rows are computed from those of its files, the query for them. It gets the path of `openLines`.
    private var computation: (@Sendable (String?) -> String)?

    public init(schema: IcebergSchema, files: [String], in folder: String? = nil, skipped: [DataFile] = []) {
        self.schema = schema
        self.files = files
        self.folder = folder
        self.skipped = skipped
    }

    public init(schema: IcebergSchema, copies: [UnnamedFile], skipped: [DataFile] = []) {
        self.init(schema: schema, files: copies.map(\.path), skipped: skipped)
        self.copies = copies
    }

    /// A table that is computed from two others of one folder, of which only the first may have open lines.
    init(
        schema: IcebergSchema, from first: LocalTable, _ second: LocalTable,
        by computation: @escaping @Sendable (String?) -> String
    ) {
        self.init(schema: schema, files: first.files + second.files, in: first.folder ?? second.folder)
        (copies, openLines, self.computation) = (first.copies + second.copies, first.openLines, computation)
    }

    /// The table with the rows of its topic's tail.
    ///
    /// - Parameters:
    ///   - schema: Has the columns of all rows.
    ///   - stored: The same columns with the ids that the table's own files have for them.
    ///   - omitted: Stands for the records that the tail has skipped.
    package func adding(
        _ tail: [UnnamedFile], openLines: SharedBytes?, as schema: IcebergSchema, stored: IcebergSchema,
        omitted: DataFile?
    ) -> LocalTable {
        var table = self
        if stored != schema, !files.isEmpty { table.narrower = (files, stored) }
        table.schema = schema
        table.files += tail.map(\.path)
        table.copies += tail
        table.openLines = openLines
        table.skipped += [omitted].compactMap(\.self)
        return table
    }

    /// The table with only these columns. One that it lacks is null. The table must have no tail of its own.
    package func showing(_ shown: IcebergSchema) -> LocalTable {
        precondition(computation != nil || narrower == nil && openLines == nil, "a table with a tail hides columns")
        var table = self
        table.schema = shown
        let absent = shown.fields.filter { field in !schema.fields.contains { $0.id == field.id } }
        guard let computation, !absent.isEmpty else { return table }
        let nulls = absent.map { "NULL::\(SQL.type($0.type)) AS \(SQL.name($0.name))" }.joined(separator: ",")
        let present = shown.fields.filter { !absent.contains($0) }.map { SQL.name($0.name) + "," }.joined()
        table.computation = { "SELECT \(present)\(nulls) FROM (\(computation($0)))" }
        return table
    }

    /// The rows as an SQL table.
    ///
    /// - Parameters:
    ///   - shown: The schema without the columns that the query hides.
    ///   - linesPath: A file into which the caller has written `openLines`; nil if there are none.
    ///   - constant: As for `SQL.rows`.
    func rows(as shown: IcebergSchema, withLinesAt linesPath: String?, constant: (String) -> String = { $0 }) -> String
    {
        InfiniteTimes(in: shown).restored(in: storedRows(as: shown, withLinesAt: linesPath, constant: constant))
    }

    /// Like `rows`, with the values as the files have them.
    func storedRows(as shown: IcebergSchema, withLinesAt linesPath: String?, constant: (String) -> String = { $0 })
        -> String
    {
        precondition((linesPath == nil) == (openLines == nil), "a table's open lines and their file do not match")
        if let computation {
            let columns = shown.queriedFields.map { SQL.name($0.name) }.joined(separator: ",")
            return "(SELECT \(columns) FROM (\(computation(linesPath))))"
        }
        var parts: [String] = []
        if let narrower {
            let names = Set(shown.fields.map(\.name))
            let fields = narrower.schema.fields.filter { names.contains($0.name) }
            parts.append(SQL.rows(of: narrower.files, as: fields, constant: constant))
        }
        let others = Array(files.dropFirst(narrower?.files.count ?? 0))
        if !others.isEmpty || parts.isEmpty && linesPath == nil {
            parts.append(SQL.rows(of: others, as: shown.fields, constant: constant))
        }
        if let linesPath, let openLines {
            // DuckDB allocates a multiple of the longest line.
            let lineBytesMax = max(openLines.count, 64 << 10)
            parts.append("(\(SQL.rows(ofLines: linesPath, as: shown.fields, lineBytesMax: lineBytesMax)))")
        }
        return QueriedTable(shown).union(of: parts)
    }
}
