// SPDX-License-Identifier: Apache-2.0
public import Iceberg
import Primitives

/// A table as files on the local disk, and the newest rows of its topic.
public struct LocalTable: Sendable {
    package let schema: IcebergSchema
    /// The paths of all files that its rows come from.
    let files: [String]
    /// Those of the files that have no name. A process can open them only if they existed when it started.
    private(set) var copies: [UnnamedFile] = []
    /// Has all other files, and those of later commits. It ends with a slash.
    private(set) var folder: String?
    /// The table's other files, which the query's plan does not need.
    let skipped: [DataFile]
    /// Rows as lines of JSON that are in no file yet.
    private(set) var openLines: SharedBytes?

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

    /// The rows as an SQL table.
    ///
    /// - Parameters:
    ///   - shown: The schema without the columns that the query hides.
    ///   - linesPath: A file into which the caller has written `openLines`; nil if there are none.
    func rows(as shown: IcebergSchema, withLinesAt linesPath: String?) -> String {
        InfiniteTimes(in: shown).restored(in: QueriedTable(shown).rows(of: files))
    }
}
