// SPDX-License-Identifier: Apache-2.0

package import Text

/// How the rows of a file are written.
package enum FileFormat: String, CaseIterable, Sendable {
    case csv, tsv, json, jsonl
    /// Whole records, as `topic consume --output json` prints them or the portal downloads them.
    case records

    package var isTable: Bool { self == .csv || self == .tsv }
    /// Whether each line stands for itself, so that the file needs no survey.
    package var isLineByLine: Bool { self == .jsonl || self == .records }
}

/// What separates the whole part of a number from its fraction.
package enum DecimalMark: String, CaseIterable, Sendable {
    case point, comma
}

/// What the user says about a file. The file itself decides what is left open.
package struct FileOptions: Sendable {
    package var format: FileFormat
    package var encoding = TextEncoding.utf8
    package var delimiter: UInt8?
    /// Whether quotation marks enclose cells; nil if the user has not said.
    package var hasQuotes: Bool?
    /// Whether text loses the spaces around an unquoted cell; nil if the user has not said.
    package var trims: Bool?
    /// The line with the names of the columns; 0 if there is none.
    package var namesLine: Int64?
    /// Rows that begin before this line are left out, such as one of units below the names.
    package var firstLine: Int64?
    /// Rows that begin after this line are left out.
    package var lastLine: Int64?
    package var decimalMark: DecimalMark?
    package var textColumns: [String] = []
    /// Their cells are numbers, also where they could be codes or lists.
    package var numberColumns: [String] = []
    package var knownTypes = KnownTypes()
    /// A cell with one of these texts counts as empty.
    package var nullTexts: [String] = []
    /// The dotted path of the JSON array that has the records, or `.` for the outermost values.
    package var recordsPath: String?

    package init(_ format: FileFormat) { self.format = format }
}
