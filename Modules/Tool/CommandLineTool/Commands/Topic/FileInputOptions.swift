// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Text
import ToolRecords

/// How `topic produce` reads the rows of a CSV or JSON file.
struct FileInputOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Each row becomes a JSON record, or one in the topic's schema.", valueName: "format"))
    var input: FileFormat?

    @Option(help: ArgumentHelp("The column or field that has the key. Several make a JSON object.", valueName: "name"))
    var keyField: [String] = []

    @Option(help: ArgumentHelp("The column or field that has the record's time.", valueName: "name"))
    var timestampField: String?

    @Flag(help: "Checks the file, and shows its columns and first records. Sends nothing.")
    var dryRun = false

    @Flag(help: "Stores rows as JSON even if the topic has a schema.")
    var noSchema = false

    @Option(help: "Of a file without a byte order mark. Default: utf-8.")
    var encoding: TextEncoding?

    @Option(help: ArgumentHelp("Between cells. Default: found in the file.", valueName: "character"))
    var delimiter: String?

    @Flag(inversion: .prefixedNo, help: "Whether quotation marks enclose cells, or are ordinary text.")
    var quotes: Bool?

    @Flag(inversion: .prefixedNo, help: "Whether to drop the spaces around unquoted text. Default: found in the file.")
    var trim: Bool?

    @Option(help: ArgumentHelp("The line that names the columns; 0 for none.", valueName: "number"))
    var namesLine: Int64?

    @Option(help: ArgumentHelp("Leaves out the rows above this line, such as one of units.", valueName: "number"))
    var firstLine: Int64?

    @Option(help: ArgumentHelp("Leaves out the rows below this line.", valueName: "number"))
    var lastLine: Int64?

    @Option(help: ArgumentHelp("Default: found in the file.", valueName: "mark"))
    var decimalMark: DecimalMark?

    @Option(help: ArgumentHelp("Keeps this column as text. Can be repeated.", valueName: "name"))
    var textColumn: [String] = []

    @Option(help: ArgumentHelp("Has numbers, and no codes or lists. Can be repeated.", valueName: "name"))
    var numberColumn: [String] = []

    @Option(
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp("A cell with this text is empty. Can be repeated.", valueName: "text"))
    var null: [String] = []

    @Option(help: ArgumentHelp("The JSON array with the records, such as data.items.", valueName: "path"))
    var recordsIn: String?

    func validate() throws {
        let common = ["--dry-run": dryRun, "--no-schema": noSchema, "--encoding": encoding != nil]
        let forValues = ["--key-field": !keyField.isEmpty, "--timestamp-field": timestampField != nil]
        try Self.require(input != nil, "--input", for: common.merging(forValues) { $1 })
        try Self.require(input != .records, "another --input than records", for: forValues)
        let forTables = [
            "--delimiter": delimiter != nil, "--names-line": namesLine != nil, "--first-line": firstLine != nil,
            "--last-line": lastLine != nil, "--decimal-mark": decimalMark != nil, "--text-column": !textColumn.isEmpty,
            "--number-column": !numberColumn.isEmpty, "--null": !null.isEmpty, "--quotes": quotes == true,
            "--no-quotes": quotes == false, "--trim": trim == true, "--no-trim": trim == false,
        ]
        try Self.require(input?.isTable == true, "--input csv or --input tsv", for: forTables)
        try Self.require(input == .json, "--input json", for: ["--records-in": recordsIn != nil])
        if let bytes = delimiterBytes, bytes.count != 1 || bytes[0] > 0x7f || "\"\r\n".utf8.contains(bytes[0]) {
            throw ValidationError("--delimiter takes one ASCII character, such as ';' or '\\t'")
        }
        if let namesLine, namesLine < 0 { throw ValidationError("--names-line is \(namesLine); 1 is the first") }
        if let firstLine, firstLine < 1 { throw ValidationError("--first-line is \(firstLine); 1 is the first") }
        if let lastLine, lastLine < 1 { throw ValidationError("--last-line is \(lastLine); 1 is the first") }
    }

    /// Nil without `--input`, where each line is a record as it stands.
    var options: FileOptions? {
        guard let input else { return nil }
        var options = FileOptions(input)
        options.encoding = encoding ?? .utf8
        options.delimiter = delimiterBytes?.first
        options.hasQuotes = quotes
        options.trims = trim
        options.namesLine = namesLine
        options.firstLine = firstLine
        options.lastLine = lastLine
        options.decimalMark = decimalMark
        options.textColumns = textColumn
        options.numberColumns = numberColumn
        options.nullTexts = null
        options.recordsPath = recordsIn
        return options
    }

    private var delimiterBytes: [UInt8]? { delimiter.map { RecordFormat.unescaped($0) } }

    private static func require(_ isMet: Bool, _ requirement: String, for given: [String: Bool]) throws {
        guard !isMet, let name = given.filter(\.value).keys.min() else { return }
        throw ValidationError("\(name) needs \(requirement)")
    }
}

extension FileFormat: ExpressibleByArgument {}
extension TextEncoding: ExpressibleByArgument {}
extension DecimalMark: ExpressibleByArgument {}
