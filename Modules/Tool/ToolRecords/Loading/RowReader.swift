// SPDX-License-Identifier: Apache-2.0

/// Turns the bytes of a file into one JSON text for each row.
package protocol RowReader {
    var input: InputBuffer { get set }
    /// How many empty rows were left out so far.
    var blankCount: Int64 { get }

    /// Appends the JSON of the next row.
    ///
    /// - Returns: The number by which messages name the row; nil if `input` has no further complete row.
    mutating func writeRow(to json: inout [UInt8]) throws(Failure) -> Int64?
}

/// A first pass over a file, which finds out how its rows are to be read.
package protocol FileSurvey {
    var input: InputBuffer { get set }

    /// Reads the complete rows in `input`.
    ///
    /// - Returns: Nil if more input is needed, which is never the case at the end of the file.
    mutating func advance() throws(Failure) -> FileReading?
}

/// How a file is read.
package struct FileReading {
    /// Has read nothing yet, so each copy can make a pass of its own.
    package let reader: any RowReader
    /// Sentences that state each decision which the user might have made differently.
    package var notes: [String] = []
    /// What the numbers of rows count: `line`, or `record` where a line has several.
    package var noun = "line"
    /// Whether the survey has checked every row.
    package var isChecked = false
    /// Whether each row is a whole record, and not just a value.
    package var hasWholeRecords = false
    /// Set if the rows have metadata columns.
    var export: ExportedRecord?
    /// The name and the type of each column of a table.
    package var columns: [(name: String, type: String)] = []

    /// Whether the rows themselves say when their records were written.
    package var hasTimes: Bool { hasWholeRecords || export?.columns.contains("_timestamp") == true }
}

extension FileOptions {
    /// - Parameter schema: The schema of the values, whose fields decide the types of columns.
    package func survey(for schema: RecordEncoder.Part?) -> any FileSurvey {
        switch format {
        case .csv, .tsv: CSVSurvey(self, fields: schema.map(SchemaFields.init))
        case .json, .jsonl, .records: JSONSurvey(self)
        }
    }
}
