// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// A cell that a message quotes.
struct CellExample: CustomStringConvertible {
    let line: Int64
    let text: String

    init(_ cell: CSVCell, in bytes: SharedBytes, line: Int64) {
        let whole = cell.text(in: bytes)
        self.line = line
        text = whole.count > 40 ? whole.prefix(40) + "…" : whole
    }

    /// Whether it is like `$1,200`, `12,50 €` or `7%`.
    var isAmountWithUnit: Bool {
        let others = text.filter { !$0.isNumber && !$0.isWhitespace && !"+-.,".contains($0) }
        return others.count == 1 && others.allSatisfy { $0.isCurrencySymbol || $0 == "%" }
            && text.contains(where: \.isNumber)
    }

    var description: String { "line \(line) has '\(text)'" }
}

/// What all cells of one column have in common. Each example is the first of its kind.
struct ColumnProfile {
    /// The column as it reads with one decimal mark.
    struct Numbers {
        var count: Int64 = 0
        /// A cell that is not a number.
        var other: CellExample?
        /// A number that the other decimal mark cannot read.
        var proof: CellExample?
        var grouped: CellExample?
        var leadingZero: CellExample?
        /// Whether a number shows that the marks between its digits stand between thousands, and not in a list.
        var provesGrouping = false
        var code: CellExample?
        /// Whether a number is negative or has a fraction, as no id or phone number has.
        var hasQuantity = false

        /// A number that shows the column to hold ids, whose exact text matters.
        var id: CellExample? { leadingZero ?? (hasQuantity ? nil : code) }

        fileprivate mutating func add(_ number: CellNumber?, in bytes: SharedBytes, _ example: () -> CellExample) {
            guard let number else {
                if other == nil { other = example() }
                return
            }
            count += 1
            if number.isQuantity { hasQuantity = true }
            if number.isGrouped {
                grouped = grouped ?? example()
                provesGrouping = provesGrouping || !number.mayBeList(in: bytes)
            }
            if number.hasLeadingZero, leadingZero == nil { leadingZero = example() }
            if code == nil, number.mayBeCode(in: bytes) { code = example() }
        }
    }

    /// How the cells are written, which in an export shows the kind of each value.
    struct Spellings {
        fileprivate(set) var kinds: ValueKinds = []
        fileprivate(set) var hasUnquotedText = false

        var isMixed: Bool { kinds.rawValue.nonzeroBitCount > 1 }
    }

    /// An export has this among doubles.
    private static let notANumber = Array("NaN".utf8)

    /// Of the cells that are neither empty nor a word for a missing value.
    private(set) var valueCount: Int64 = 0
    private(set) var booleanCount: Int64 = 0
    /// The cells that are an object or an array in JSON.
    private(set) var documentCount: Int64 = 0
    private(set) var missing: CellExample?
    private(set) var placeholder: CellExample?
    private(set) var spellings = Spellings()
    /// A number such as `1,234`, whose value depends on the decimal mark.
    private(set) var ambiguous: CellExample?
    private(set) var ambiguousCount: Int64 = 0
    private(set) var isMarkedAsText = false
    /// How many cells are a number of 12 digits or more behind an apostrophe, as Myelin exports it.
    private(set) var guardedNumberCount: Int64 = 0
    /// Whether one of those has no quotation marks, which an export puts around every text that it guards.
    private(set) var hasLongNumber = false
    /// Whether a cell has `\x`, with which an export spells a byte, and which Base64 cannot have.
    private(set) var hasByteEscape = false
    private(set) var assumesQuantities = false
    private var withPoint = Numbers()
    private var withComma = Numbers()

    var isEmpty: Bool { valueCount == 0 && missing == nil && placeholder == nil }

    func numbers(with mark: DecimalMark) -> Numbers { mark == .point ? withPoint : withComma }

    /// Refutes the doubt that a cell is a code or a list, as a cell with a fraction would.
    mutating func assumeQuantities() {
        (assumesQuantities, withPoint.hasQuantity, withComma.hasQuantity) = (true, true, true)
    }

    mutating func add(_ cell: CSVCell, in bytes: SharedBytes, line: Int64) {
        func example() -> CellExample { CellExample(cell, in: bytes, line: line) }
        let range = cell.trimmed(in: bytes)
        let point = CellNumber(range, in: bytes, mark: .point)
        let comma = point?.dependsOnMark == false ? point : CellNumber(range, in: bytes, mark: .comma)
        noteSpelling(of: cell, in: bytes, isNumber: point != nil || comma != nil)
        switch (point, comma) {
        case (let point?, _?):
            guard point.dependsOnMark else { break }
            ambiguous = ambiguous ?? example()
            ambiguousCount += 1
        case (_?, nil): if withPoint.proof == nil { withPoint.proof = example() }
        case (nil, _?): if withComma.proof == nil { withComma.proof = example() }
        case (nil, nil):
            switch range.isEmpty ? .missing : CellWord(range, in: bytes) {
            case .missing?:
                if missing == nil { missing = example() }
                return
            case .placeholder?:
                if placeholder == nil { placeholder = example() }
                return
            case .boolean?: booleanCount += 1
            case .total?, nil:
                hasByteEscape =
                    hasByteEscape
                    || range.dropLast().contains { bytes[$0] == .backslash && bytes[$0 + 1] == UInt8(ascii: "x") }
                if cell.isGuardedNumber(in: bytes) {
                    guardedNumberCount += 1
                    if !cell.isQuoted { hasLongNumber = true }
                } else if documentCount == valueCount, cell.isDocument(in: bytes) {
                    documentCount += 1
                }
            }
        }
        valueCount += 1
        if cell.isMarkedAsText { isMarkedAsText = true }
        withPoint.add(point, in: bytes, example)
        withComma.add(comma, in: bytes, example)
    }

    private mutating func noteSpelling(of cell: CSVCell, in bytes: SharedBytes, isNumber: Bool) {
        if isNumber || cell.isGuardedNumber(in: bytes) {
            spellings.kinds.insert(.numbers)
        } else if case .boolean? = CellWord(cell.range, in: bytes) {
            spellings.kinds.insert(.booleans)
        } else if cell.range.count != 3 || !bytes.has(Self.notANumber, at: cell.range.lowerBound) {
            spellings.kinds.insert(.strings)
            if !cell.isQuoted { spellings.hasUnquotedText = true }
        }
    }
}

extension CSVCell {
    /// Whether it is a number of 12 digits or more behind an apostrophe.
    func isGuardedNumber(in bytes: SharedBytes) -> Bool {
        let bare = unguarded(in: bytes).range
        return bare != range && bare.count >= 12 && CellNumber(bare, in: bytes, mark: .point)?.hasLeadingZero == false
    }

    fileprivate func isDocument(in bytes: SharedBytes) -> Bool {
        "{[".utf8.contains(bytes[range.lowerBound]) && (try? JSONValue(parsing: text(in: bytes))) != nil
    }
}
