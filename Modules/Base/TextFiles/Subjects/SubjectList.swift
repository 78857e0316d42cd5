// SPDX-License-Identifier: Apache-2.0

internal import Text

/// A list of the people of an erasure or a privacy request, as people type it and spreadsheets save it.
///
/// A key that is misread matches no record, and its person stays. So the reader refuses what it would have to guess,
/// and what a spreadsheet seems to have changed. No message quotes a key, because messages end up in logs.
public struct SubjectList: Equatable, Sendable {
    public static let countMax = 10_000

    public struct Options: Equatable, Sendable {
        /// Each line is one key, without the blanks around it, and nothing is questioned. With `column`, each cell is.
        public var isVerbatim: Bool
        /// The title of the column with the keys, or its number from 1. With a number the table has no titles.
        public var column: String?

        public init(isVerbatim: Bool = false, column: String? = nil) {
            (self.isVerbatim, self.column) = (isVerbatim, column)
        }
    }

    /// Why a list is not taken.
    public struct Refusal: Error, Equatable, Sendable, CustomStringConvertible {
        /// The option that lets the list pass. A command and a form each name it in their own way.
        public enum WayOut: Sendable {
            case verbatim, column
        }

        /// A clause in lower case with the line and the cause.
        public let problem: String
        /// A clause in lower case that says how to mend the list.
        public let remedy: String
        public let wayOut: WayOut?

        init(_ problem: String, remedy: String, or wayOut: WayOut? = nil) {
            (self.problem, self.remedy, self.wayOut) = (problem, remedy, wayOut)
        }

        public var description: String { "\(problem): \(remedy)" }
    }

    /// In the list's order, without repetitions. Brokers compare bytes, so two spellings of one letter are two keys.
    public private(set) var subjects: [String] = []
    /// For each subject the line, from 1, on which it first stands.
    public private(set) var lines: [Int] = []
    /// What the user should see before confirming, as clauses in lower case: a title or repetitions that were left out,
    /// and numbers of mixed lengths, which may have lost leading zeros.
    public private(set) var notes: [String] = []

    /// Reads a file in UTF-8 or UTF-16.
    public init(saved bytes: [UInt8], _ options: Options = Options()) throws(Refusal) {
        let text: String
        do throws(ParseError) { text = try SavedText.decode(bytes) } catch {
            let isWorkbook = bytes.starts(with: [0x50, 0x4b, 3, 4]) || bytes.starts(with: [0xd0, 0xcf, 0x11, 0xe0])
            throw Refusal(
                isWorkbook ? "the file is a workbook, and not text" : "the file is neither UTF-8 nor UTF-16 (\(error))",
                remedy: "save it as CSV UTF-8")
        }
        try self.init(text, options)
    }

    /// Reads a pasted list, or the text of a file.
    public init(_ text: String, _ options: Options = Options()) throws(Refusal) {
        let table = try SubjectTable(text, options)
        notes = table.notes
        if !options.isVerbatim { notes += try MangledSubjects.question(table.cells, unit: "line") }
        try keep(table.cells)
    }

    /// Takes keys that were given one by one, such as the values of an option. `lines` then counts the keys.
    public init(keys: [String], isVerbatim: Bool = false) throws(Refusal) {
        let cells = keys.enumerated().map { SubjectCell(text: $1, line: $0 + 1, isExact: true) }
        if let empty = cells.first(where: \.text.isEmpty) {
            throw Refusal("subject \(empty.line) is empty", remedy: "leave it out")
        }
        if !isVerbatim {
            if let list = cells.first(where: { $0.text.contains { ",;\t".contains($0) || $0.isNewline } }) {
                throw Refusal(
                    "subject \(list.line) has a comma, semicolon, tab or line break, and would count as one key",
                    remedy: "give the keys one by one", or: .verbatim)
            }
            notes = try MangledSubjects.question(cells, unit: "subject")
        }
        try keep(cells)
    }

    private mutating func keep(_ cells: [SubjectCell]) throws(Refusal) {
        var seen: Set<[UInt8]> = []
        let distinct = cells.filter { seen.insert(Array($0.text.utf8)).inserted }
        guard !distinct.isEmpty else { throw Refusal("the list has no subject", remedy: "put one key on each line") }
        guard distinct.count <= Self.countMax else {
            throw Refusal("the list has \(distinct.count) subjects", remedy: "split it into lists of at most 10,000")
        }
        (subjects, lines) = (distinct.map(\.text), distinct.map(\.line))
        let repeatedCount = cells.count - distinct.count
        if repeatedCount > 0 {
            notes.append("\(Wording.count(repeatedCount, "repetition is", plural: "repetitions are")) left out")
        }
    }
}
