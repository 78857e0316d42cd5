// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// One key, or one cell of a row.
struct SubjectCell {
    var text: String
    /// From 1.
    let line: Int
    /// Whether the digits are known to be as their author meant them, as in `="004711"`.
    var isExact = false
    var isQuoted = false
}

/// Finds the keys in a text that may be a table.
struct SubjectTable {
    private typealias Refusal = SubjectList.Refusal

    /// Keys such as auth0|4711 have a bar, so it separates only where the file says so.
    private static let separators = Array("\t;,".utf8)
    /// What the titles of columns with keys are made of. A key has digits, an @, or some other word.
    private static let titleWords: Set<String> = [
        "account", "address", "card", "client", "code", "customer", "customers", "data", "e", "email", "emails", "id",
        "identifier", "ids", "key", "keys", "loyalty", "mail", "member", "name", "no", "nr", "number", "people",
        "person", "subject", "subjects", "user", "username", "users", "uuid",
    ]

    private(set) var cells: [SubjectCell] = []
    private(set) var notes: [String] = []

    init(_ text: String, _ options: SubjectList.Options) throws(SubjectList.Refusal) {
        let body = String(text.unicodeScalars.drop { $0 == "\u{feff}" })
        var lines = body.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" || $0 == "\r" }
        let column = options.column?.trimmingSpaces ?? ""
        guard !options.isVerbatim || !column.isEmpty else {
            cells = lines.enumerated().map { SubjectCell(text: $1.trimmingSpaces, line: $0 + 1) }
                .filter { !$0.text.isEmpty }
            return
        }
        let separator = try Self.takeSeparator(from: &lines)
        let rows = try Self.rows(of: lines, separator)
        cells = try column.isEmpty ? onlyColumn(of: rows) : self.column(column, of: rows)
        if !column.isEmpty, !options.isVerbatim, let first = cells.first {
            try MangledSubjects.questionSums(in: rows.drop { $0[0].line < first.line })
        }
        // Two stray quotation marks make one cell of all the rows between them.
        if let long = rows.joined().first(where: { $0.text.contains("\n") && $0.text.utf8.contains(separator) }) {
            notes.append("line \(long.line) has a quoted cell that continues in the next lines, which count as one row")
        }
    }

    /// Follows Excel's first line `sep=;`, or else takes the separator that most lines have outside quotes. It empties
    /// that line, and the fence of a list that was copied from a chat or a ticket.
    private static func takeSeparator(from lines: inout [Substring]) throws(Refusal) -> UInt8 {
        let first = lines.firstIndex { !$0.hasPrefix("```") } ?? 0
        lines = lines.map { $0.hasPrefix("```") ? "" : $0 }
        if lines[first].lowercased().trimmingPrefix("\"").hasPrefix("sep=") {
            guard let declared = CSVScanner.declaredDelimiter(in: String(lines[first])) else {
                throw Refusal("line \(first + 1) does not name one separator in ASCII", remedy: "save it as CSV UTF-8")
            }
            lines[first] = ""
            return declared
        }
        let unquoted = lines.map { line in
            line.split(separator: "\"", omittingEmptySubsequences: false).enumerated()
                .filter { $0.offset.isMultiple(of: 2) }.map(\.element).joined()
        }
        let counts = separators.map { separator in unquoted.count { String($0).utf8.contains(separator) } }
        return separators[counts.firstIndex(of: counts.max() ?? 0) ?? 0]
    }

    /// The rows that are not empty.
    private static func rows(of lines: [Substring], _ separator: UInt8) throws(Refusal) -> [[SubjectCell]] {
        let bytes = SharedBytes(lines.joined(separator: "\n"))
        var scanner = CSVScanner(delimiter: separator)
        var (rows, position, line) = ([[SubjectCell]](), 0, 1)
        while position < bytes.count {
            let read: (end: Int, lineCount: Int)
            do { read = try scanner.readRow(in: bytes, at: position) } catch {
                guard case .tooManyCells = error else { throw strayQuote(at: line) }
                throw Refusal("line \(line) has too many cells", remedy: "put one key on each line")
            }
            var row: [SubjectCell] = []
            for cell in scanner.cells { row.append(try subject(in: cell, of: bytes, line: line)) }
            if row.contains(where: { !$0.text.isEmpty }) { rows.append(row) }
            (position, line) = (read.end + 1, line + read.lineCount)
        }
        return rows
    }

    private static func subject(in cell: CSVCell, of bytes: SharedBytes, line: Int) throws(Refusal) -> SubjectCell {
        let text = cell.text(in: bytes).trimmingSpaces
        // The scanner takes a quotation mark behind a no-break space for text.
        guard cell.isQuoted || !text.hasPrefix("\"") else { throw strayQuote(at: line) }
        // A formula that was quoted once more.
        let isFormula = text.count >= 3 && text.hasPrefix("=\"") && text.hasSuffix("\"")
        return SubjectCell(
            text: isFormula ? String(text.dropFirst(2).dropLast()) : text, line: line,
            isExact: isFormula || cell.isMarkedAsText, isQuoted: cell.isQuoted)
    }

    private static func strayQuote(at line: Int) -> Refusal {
        Refusal("line \(line) has a quotation mark that does not enclose a cell", remedy: "remove it", or: .verbatim)
    }

    private mutating func onlyColumn(of rows: [[SubjectCell]]) throws(Refusal) -> [SubjectCell] {
        let filled = rows.map { $0.filter { !$0.text.isEmpty } }
        if let wide = filled.first(where: { $0.count > 1 }) {
            let isJSON = wide[0].text.hasPrefix("{") || wide[0].text.hasPrefix("[")
            throw Refusal(
                "line \(wide[0].line) has several cells, between commas, semicolons or tabs",
                remedy: "put one key on each line", or: isJSON ? .verbatim : .column)
        }
        var cells = filled.flatMap(\.self)
        guard let first = cells.first else { return [] }
        // A heading in words may stand above the title.
        let headingCount = cells.prefix(3).prefix { $0.text.contains(" ") && !Self.isTitle($0.text) }.count
        if let title = cells.dropFirst(headingCount).first, Self.isTitle(title.text) {
            let above = headingCount == 0 ? "" : " with the lines above it"
            notes.append("line \(title.line) is taken as a title, and left out\(above)")
            cells.removeFirst(headingCount + 1)
        } else if !Self.looksLikeKey(first.text), cells.dropFirst().allSatisfy({ Self.looksLikeKey($0.text) }),
            cells.count > 2
        {
            throw Refusal(
                "line \(first.line) may be a title, because it is the only one without a digit or an @",
                remedy: "remove it if it is one", or: .verbatim)
        }
        return try Self.withoutBlanks(cells)
    }

    private mutating func column(_ name: String, of rows: [[SubjectCell]]) throws(Refusal) -> [SubjectCell] {
        func isNamed(_ cell: SubjectCell) -> Bool { cell.text.lowercased() == name.lowercased() }
        var rows = rows[...]
        let index: Int
        let header: [SubjectCell]
        if let number = Int(name), number >= 1 {
            index = number - 1
            header = rows.first ?? []
        } else {
            // A heading may stand above the titles.
            guard let titles = rows.firstIndex(where: { $0.contains(where: isNamed) }),
                rows[titles].count(where: isNamed) == 1, let found = rows[titles].firstIndex(where: isNamed)
            else {
                throw Refusal(
                    "no column, or more than one, has that title",
                    remedy: "check the title, or give the column's number")
            }
            notes.append("the keys begin below the titles in line \(rows[titles][0].line)")
            index = found
            header = rows[titles]
            // Files that were joined repeat their titles.
            rows = rows[(titles + 1)...].filter { !($0.count > found && isNamed($0[found])) }[...]
            if let moved = rows.first(where: { $0.contains(where: isNamed) && Self.hasTitles(of: header, $0) }) {
                throw Refusal(
                    "line \(moved[0].line) has the titles in another order", remedy: "give each table as its own list")
            }
        }
        // Such a row may be a person's whose key has slipped into another column.
        if let short = rows.first(where: { $0.count <= index || $0[index].text.isEmpty }) {
            throw Refusal(
                "line \(short[0].line) has nothing in that column", remedy: "fill in the key, or remove the line")
        }
        var cells = rows.map { $0[index] }
        let beginsWithTitles = Int(name) != nil && cells.count > 1 && Self.isTitle(cells[0].text)
        try Self.check(rows, fit: header, isTitled: Int(name) == nil || beginsWithTitles)
        if beginsWithTitles {
            notes.append("line \(cells.removeFirst().line) is taken as a title, and left out")
        }
        return cells
    }

    /// A separator in a name, or a missing cell, moves another value into the column of the keys. That value may be
    /// another person's key, so no option lets such a row pass.
    private static func check(_ rows: ArraySlice<[SubjectCell]>, fit header: [SubjectCell], isTitled: Bool)
        throws(Refusal)
    {
        let remedy = "put a cell that contains the separator in double quotes, and give every row all its cells"
        // A spreadsheet that has saved such a row has padded the titles with an empty cell.
        let titledCount = isTitled ? (header.lastIndex { !$0.text.isEmpty } ?? -1) + 1 : header.count
        for row in rows {
            guard row.count == header.count else {
                throw Refusal(
                    "line \(row[0].line) has \(Wording.count(row.count, "cell")), "
                        + "but line \(header[0].line) has \(header.count)", remedy: remedy)
            }
            guard row[titledCount...].allSatisfy(\.text.isEmpty) else {
                throw Refusal("line \(row[0].line) has a cell behind the last title", remedy: remedy)
            }
        }
    }

    private static func hasTitles(of header: [SubjectCell], _ row: [SubjectCell]) -> Bool {
        Set(header.map { $0.text.lowercased() }) == Set(row.map { $0.text.lowercased() })
    }

    /// A line such as `ann bob` would match no record.
    private static func withoutBlanks(_ cells: [SubjectCell]) throws(Refusal) -> [SubjectCell] {
        let odd = cells.first { cell in
            !cell.isQuoted && cell.text.contains { $0 == " " || "\t,;\"".contains($0) }
                || cell.text.contains { $0.isNewline }
        }
        guard let odd else { return cells }
        throw Refusal(
            "line \(odd.line) has a blank, a separator or a quotation mark inside its key",
            remedy: "put one key on each line", or: .verbatim)
    }

    private static func isTitle(_ text: String) -> Bool {
        // The words of customer_id, Customer ID and customerId.
        var spaced = ""
        for character in text {
            if character.isUppercase, spaced.last?.isLowercase == true { spaced.append(" ") }
            spaced.append(character)
        }
        let words = spaced.lowercased().split { " _-.:#".contains($0) }
        return !words.isEmpty && words.allSatisfy { titleWords.contains(String($0)) }
    }

    private static func looksLikeKey(_ text: String) -> Bool { text.contains { $0.isNumber || $0 == "@" } }
}
