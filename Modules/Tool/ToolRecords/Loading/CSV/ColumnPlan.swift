// SPDX-License-Identifier: Apache-2.0

import SchemaRegistry
import Text

/// The name and the type of each column, decided from all its cells, or by the field of a schema.
struct ColumnPlan {
    enum Kind: String {
        case text, number, boolean, json
        /// Each cell is a number or a boolean if it is written as in JSON, and otherwise text.
        case mixed
    }

    struct Column {
        /// Its place in a row.
        let index: Int
        let name: String
        var kind = Kind.text
        /// The value of an empty cell; nil to leave the field out.
        var emptyValue: JSONValue? = .some(.null)
        var takesEmptyText = false
        var blobs: ExportedBlobs?
    }

    private struct Source {
        let index: Int
        let name: String
        let profile: ColumnProfile
        let field: FieldTree?
        /// What the topic's records have in this field.
        let known: Kind?
        /// Whether the user, the file, the topic or the schema rules out numbers.
        let isText: Bool
        /// Whether the file tells its numbers from its texts, and the column has both. It then counts as text too.
        let isMixed: Bool
        /// Whether the user has said that it has numbers.
        let isNumber: Bool
        /// Whether the user has said that its cells stay as they are.
        let isVerbatim: Bool
        /// Whether cells that are objects and arrays in JSON stand for these.
        let mayBeNested: Bool
    }

    private static let shownNameCountMax = 8

    private(set) var columns: [Column] = []
    private(set) var decimalMark = DecimalMark.point
    private(set) var notes: [String] = []
    /// Whether an apostrophe at the start of a cell is dropped.
    let hasGuards: Bool
    /// Whether the file may be the export of a table, whose names `ExportedNames` restores.
    let hasTableNames: Bool
    let keepsSpaces: Bool

    init(
        _ layout: CSVLayout, _ profiles: [ColumnProfile], _ options: FileOptions, fields: SchemaFields?,
        export: ExportedRecord?, hasGuards: Bool
    ) throws(Failure) {
        (self.hasGuards, keepsSpaces) = (hasGuards, layout.keepsSpaces)
        let isDownload = export?.isDownload == true
        hasTableNames = layout.hasByteOrderMark && !isDownload
        if export != nil { notes.append("the metadata columns give each record its key, time and headers") }
        if hasGuards { notes.append("the apostrophes that protect cells from spreadsheets are dropped") }
        let names = named(layout, profiles, options, isDownload: isDownload)
        let writtenNames = Set(names.map(\.name))
        let sources = names.map { index, written in
            let name =
                options.knownTypes.field(for: written).flatMap { writtenNames.contains($0) ? nil : $0 } ?? written
            let isNumber = options.numberColumns.contains { $0 == name || $0 == written }
            let field = fields?.field(for: name)
            // An export shows its types itself.
            let known = hasGuards ? nil : options.knownTypes.kinds[name]
            var profile = profiles[index]
            if isNumber || known == .number && options.knownTypes.quantities.contains(name) {
                profile.assumeQuantities()
            }
            let isVerbatim = options.textColumns.contains { $0 == name || $0 == written }
            let isOnlyText =
                isVerbatim || profile.isMarkedAsText
                || export?.columns.contains(written) == true && ExportedRecord.textColumns.contains(written)
            let showsKinds = hasGuards || isDownload || layout.hasByteOrderMark && !profile.spellings.hasUnquotedText
            let isMixed = showsKinds && profile.spellings.isMixed && field?.kind == nil && !isOnlyText && !isNumber
            let isText =
                field?.kind.map { $0 != .number && $0 != .integer }
                ?? (isOnlyText || isMixed || known == .text && !isNumber)
            return Source(
                index: index, name: name, profile: profile, field: field, known: known, isText: isText,
                isMixed: isMixed, isNumber: isNumber, isVerbatim: isVerbatim,
                mayBeNested: layout.hasByteOrderMark || known == .json)
        }
        let renamed = zip(sources, names).filter { $0.name != $1.name }.map { source, _ in source.name }
        if !renamed.isEmpty { notes.append("names are spelled as in the topic's records: \(Self.list(renamed))") }
        let allNames = sources.map(\.name) + names.map(\.name)
        if let unknown = (options.textColumns + options.numberColumns).first(where: { !allNames.contains($0) }) {
            throw Failure("the table has no column '\(unknown)'", advice: ["It has \(Self.list(sources.map(\.name)))."])
        }
        if let mark = options.decimalMark {
            decimalMark = mark
            if mark == .comma, layout.delimiter != UInt8(ascii: ";") {
                try checkLists(sources.filter { $0.field?.kind == nil && kind(of: $0) == .number }, among: sources)
            }
        } else if !hasGuards {
            try findDecimalMark(in: sources, delimiter: layout.delimiter)
            try checkGrouping(sources.filter { $0.field?.kind == nil && kind(of: $0) == .number })
        }
        if !hasGuards {
            try checkNearlyNumeric(sources.filter { !$0.isText && $0.field?.kind == nil }, below: layout.lastHeadLine)
        }
        if let other = sources.first(where: { $0.isNumber && kind(of: $0) != .number }) {
            let numbers = other.profile.numbers(with: decimalMark)
            let example = (numbers.other ?? numbers.id).map { ": \($0)" } ?? ""
            throw Failure("column '\(other.name)' cannot be read as numbers\(example)")
        }
        try checkPlaceholders(sources.filter { kind(of: $0) == .number || kind(of: $0) == .boolean })
        let isKnownExport =
            export != nil || hasGuards
            || sources.contains { $0.profile.hasByteEscape && $0.field.map(ExportedBlobs.isBytes) == true }
        columns = sources.map { source in
            var column = Column(index: source.index, name: source.field?.name ?? source.name, kind: kind(of: source))
            if let fields { column.emptyValue = fields.emptyValue(of: source.field) }
            if hasTableNames, !source.isVerbatim, let fields, let field = source.field {
                column.blobs = ExportedBlobs(in: field, of: fields.format, isKnownExport: isKnownExport)
            }
            column.takesEmptyText =
                [.text, .mixed].contains(column.kind)
                && source.field.map { $0.kind == .string && $0.symbols.isEmpty } != false
            return column
        }
        explainKinds(of: sources)
    }

    // MARK: Names

    /// Leaves out columns with neither a name nor a value. Names differ in more than case, because SQL ignores it,
    /// unless they come from Myelin's own records.
    private mutating func named(
        _ layout: CSVLayout, _ profiles: [ColumnProfile], _ options: FileOptions, isDownload: Bool
    )
        -> [(index: Int, name: String)]
    {
        let columns = layout.names.map { [hasGuards] name in
            name.trimmingPrefix(hasGuards ? "'" : "").split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }
        // A spreadsheet may have saved the export without its byte order mark.
        let written = isDownload ? columns : columns.map(ExportedNames.unescaped)
        let fields =
            hasTableNames ? ExportedNames.fields(of: columns, known: Set(options.knownTypes.kinds.keys)) : written
        if isDownload || fields != written, !columns.contains(""), Set(fields).count == fields.count {
            let changed = zip(fields, columns).filter { $0 != $1 }.map(\.0)
            if !changed.isEmpty {
                notes.append("names are spelled as before a table changed them: \(Self.list(changed))")
            }
            return fields.enumerated().map { ($0, $1) }
        }
        let reserved = Set(written.map { $0.lowercased() })
        var counts: [String: Int] = [:]
        var result: [(index: Int, name: String)] = []
        for (index, original) in written.enumerated() {
            guard !original.isEmpty || !profiles[index].isEmpty || options.namesLine == 0 else { continue }
            let stem = original.isEmpty ? "column\(index + 1)" : original
            var name: String
            repeat {
                let count = counts[stem.lowercased(), default: 0] + 1
                counts[stem.lowercased()] = count
                name = count == 1 ? stem : "\(stem)_\(count)"
            } while name != original && reserved.contains(name.lowercased())
            result.append((index, name))
        }
        let invented = result.filter { $0.name != written[$0.index] }.map(\.name)
        if !invented.isEmpty, options.namesLine != 0 {
            notes.append("line \(layout.lastHeadLine) has empty or repeated names, which become \(Self.list(invented))")
        }
        return result
    }

    // MARK: Types

    /// One mark holds for the whole file. Only columns that mostly have numbers count.
    private mutating func findDecimalMark(in sources: [Source], delimiter: UInt8) throws(Failure) {
        let numeric = sources.filter { source in
            !source.isText
                && DecimalMark.allCases.map(source.profile.numbers).contains { numbers in
                    source.field?.kind != nil || 2 * numbers.count >= source.profile.valueCount && numbers.id == nil
                }
        }
        func proof(of mark: DecimalMark) -> String? {
            numeric.lazy.compactMap { source in
                source.profile.numbers(with: mark).proof.map { "\($0) in column '\(source.name)'" }
            }.first
        }
        // Spreadsheets separate cells by semicolons in the countries that write a decimal comma.
        let hasSemicolons = delimiter == UInt8(ascii: ";")
        let advice = ["Say which it is: --decimal-mark point, or --decimal-mark comma"]
        switch (proof(of: .point), proof(of: .comma)) {
        case (let point?, let comma?):
            throw Failure("the decimal mark is unclear: \(point), but \(comma)", advice: advice)
        case (_?, nil): decimalMark = .point
        case (nil, let comma?):
            guard hasSemicolons else {
                throw Failure(
                    "\(comma), which can be a number with a decimal comma, or a list",
                    advice: ["For a number: --decimal-mark comma", "For a list: --text-column NAME"])
            }
            decimalMark = .comma
            notes.append("numbers are read with a decimal comma, because \(comma)")
        case (nil, nil):
            let doubts = numeric.compactMap { source in source.profile.ambiguous.map { (cell: $0, column: source.name) }
            }
            guard let doubt = doubts.first(where: { $0.cell.text.contains(",") || hasSemicolons }) else { return }
            throw Failure(
                "the decimal mark is unclear: \(doubt.cell) in column '\(doubt.column)', which can be read in two ways",
                advice: advice + ["If it is a list: --text-column NAME"])
        }
    }

    /// `--decimal-mark comma` may have been given for another column. Among whole numbers, a rare `91,267` is as likely
    /// a list.
    private func checkLists(_ numeric: [Source], among sources: [Source]) throws(Failure) {
        guard sources.contains(where: { !$0.isText && $0.profile.numbers(with: .comma).proof != nil }) else { return }
        for source in numeric where !source.profile.assumesQuantities {
            let numbers = source.profile.numbers(with: .comma)
            guard numbers.proof == nil, let cell = source.profile.ambiguous, cell.text.contains(","),
                2 * source.profile.ambiguousCount < numbers.count
            else { continue }
            throw Failure(
                "\(cell) in column '\(source.name)', which can be a number with a decimal comma, or a list",
                advice: [
                    "For a number: --number-column '\(source.name)'", "For a list: --text-column '\(source.name)'",
                ])
        }
    }

    /// The decimal mark of another column does not show what `101,205` is.
    private func checkGrouping(_ sources: [Source]) throws(Failure) {
        for source in sources {
            let numbers = source.profile.numbers(with: decimalMark)
            guard let cell = numbers.grouped, !numbers.provesGrouping, !numbers.hasQuantity else { continue }
            throw Failure(
                "\(cell) in column '\(source.name)', which can be one number or a list",
                advice: [
                    "For a number: --number-column '\(source.name)'", "For a list: --text-column '\(source.name)'",
                ])
        }
    }

    /// Refuses columns in which a few cells contradict the numbers, because as text they could not be summed.
    private func checkNearlyNumeric(_ sources: [Source], below namesLine: Int64) throws(Failure) {
        let doubts = sources.compactMap { source -> (name: String, cell: CellExample)? in
            let numbers = source.profile.numbers(with: decimalMark)
            let otherCount = source.profile.valueCount - numbers.count
            guard let other = numbers.other, numbers.id == nil else { return nil }
            if source.known == .number { return (source.name, other) }
            guard numbers.count > 1 else { return nil }
            return otherCount == 1 || 20 * otherCount <= numbers.count ? (source.name, other) : nil
        }
        guard let first = doubts.first else { return }
        let others = doubts.dropFirst().prefix(Self.shownNameCountMax).map {
            "Also, \($0.cell) in column '\($0.name)'."
        }
        let cellAdvice = "To keep it as text: --text-column '\(first.name)'. To read such a cell as empty: --null TEXT"
        // Further down, these options would drop the rows above.
        let line = first.cell.line
        let lineAdvice = [
            "If that line has the names of the columns: --names-line \(line)",
            "If it has their units: --first-line \(line + 1)",
        ]
        let isKnown = sources.contains { $0.name == first.name && $0.known == .number }
        throw Failure(
            "\(first.cell) in column '\(first.name)', which \(isKnown ? "has numbers in the topic" : "otherwise has numbers")",
            advice: others + [cellAdvice] + (line <= namesLine + 2 ? lineAdvice : []))
    }

    private func checkPlaceholders(_ typed: [Source]) throws(Failure) {
        for source in typed {
            guard let cell = source.profile.placeholder else { continue }
            throw Failure(
                "\(cell) in column '\(source.name)', which takes \(kind(of: source) == .number ? "numbers" : "true or false")",
                advice: ["If it means that the value is missing: --null '\(cell.text)'"]
                    + (source.field?.kind == nil ? ["To keep it as text: --text-column '\(source.name)'"] : []))
        }
    }

    private func kind(of source: Source) -> Kind {
        let profile = source.profile
        let numbers = profile.numbers(with: decimalMark)
        // An export quotes all text that looks like a number, so one number without quotes shows the column's type.
        let isNumeric =
            (numbers.count > 0 || hasGuards && profile.hasLongNumber || source.known == .number)
            && (hasGuards
                ? numbers.count + profile.guardedNumberCount == profile.valueCount
                : numbers.other == nil && numbers.id == nil)
        switch source.field?.kind {
        case .integer?, .number?: return .number
        case .boolean?: return .boolean
        case .object?, .array?: return .json
        // A spreadsheet counts days from another year than Avro does, so a number is not taken for a date.
        case .string?, .date?, .time?: return .text
        case .timestamp?: return isNumeric && !numbers.hasQuantity ? .number : .text
        case nil where source.isMixed: return .mixed
        case nil where source.isText: return .text
        case nil where isNumeric: return .number
        case nil where profile.valueCount == 0: return source.known == .boolean ? .boolean : .text
        case nil where profile.booleanCount == profile.valueCount: return .boolean
        case nil:
            let hasWords = profile.missing != nil || profile.placeholder != nil
            let isNested = source.mayBeNested && profile.documentCount == profile.valueCount && !hasWords
            return isNested ? .json : .text
        }
    }

    private mutating func explainKinds(of sources: [Source]) {
        let mark = decimalMark
        let typed = zip(sources, columns).filter { $1.kind == .number || $1.kind == .boolean }.map(\.0)
        let texts = zip(sources, columns).filter { $1.kind == .text && !$0.isText }.map(\.0)
        explain("words for a missing value are read as empty", in: typed) { $0.missing }
        explain("marks between thousands are dropped", in: typed) { $0.numbers(with: mark).grouped }
        guard !hasGuards else { return }
        let kept = sources.filter { source in
            let count = max(source.profile.numbers(with: mark).count, source.profile.booleanCount)
            return source.known == .text && !source.isMixed && count > 0 && count == source.profile.valueCount
        }
        if !kept.isEmpty {
            notes.append("in \(Self.list(kept.map(\.name))), cells stay text as in the topic's records")
        }
        explain("numbers stay text to keep their exact form", in: texts) { profile in
            profile.numbers(with: mark).other == nil ? profile.numbers(with: mark).id : nil
        }
        explain("numbers stay text because other cells are not numbers", in: texts) { profile in
            4 * profile.numbers(with: mark).count >= profile.valueCount ? profile.numbers(with: mark).other : nil
        }
        explain("amounts stay text because of their unit", in: texts) { profile in
            profile.numbers(with: mark).other.flatMap { $0.isAmountWithUnit ? $0 : nil }
        }
        for source in typed {
            guard let field = source.field, field.kind == .timestamp else { continue }
            notes.append("in '\(source.name)', numbers are read as \(field.typeName), counted from 1970")
        }
    }

    private mutating func explain(_ decision: String, in sources: [Source], example: (ColumnProfile) -> CellExample?) {
        let concerned = sources.filter { example($0.profile) != nil }
        guard let cell = concerned.first.flatMap({ example($0.profile) }) else { return }
        notes.append("in \(Self.list(concerned.map(\.name))), \(decision): \(cell)")
    }

    private static func list(_ names: [String]) -> String {
        let shown = names.prefix(shownNameCountMax).map { "'\($0)'" }.joined(separator: ", ")
        return names.count > shownNameCountMax ? "\(shown) and \(names.count - shownNameCountMax) more" : shown
    }
}
