// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// A number as a spreadsheet writes it, such as `-1,234.50`, `1.234,5`, `.5` or `1E+05`.
struct CellNumber {
    private static let minusSign = Array("\u{2212}".utf8)
    /// What groups digits with either decimal mark: an apostrophe, or a space that does not break.
    private static let groupMarks = ["'", "\u{2019}", "\u{a0}", "\u{202f}"].map { Array($0.utf8) }

    private(set) var isNegative = false
    private var hasPlus = false
    private var hasSignedExponent = false
    private(set) var hasLeadingZero = false
    /// Whether marks stand between the thousands.
    private(set) var isGrouped = false
    /// Whether it has a point or a comma, so that the decimal mark matters.
    private(set) var dependsOnMark = false
    private var whole = 0..<0
    private var fraction = 0..<0
    /// With its `e`.
    private var exponent = 0..<0

    init?(_ range: Range<Int>, in bytes: SharedBytes, mark: DecimalMark) {
        guard !range.isEmpty else { return nil }
        var position = range.lowerBound
        func skip(_ character: Unicode.Scalar) -> Bool {
            guard position < range.upperBound, bytes[position] == UInt8(ascii: character) else { return false }
            position += 1
            return true
        }
        func skip(text: [UInt8]) -> Bool {
            guard position + text.count <= range.upperBound, bytes.has(text, at: position) else { return false }
            position += text.count
            return true
        }
        func digits() -> Range<Int> {
            let start = position
            while position < range.upperBound, Self.isDigit(bytes[position]) { position += 1 }
            return start..<position
        }

        isNegative = skip("-") || bytes[position] > 0x7f && skip(text: Self.minusSign)
        hasPlus = !isNegative && skip("+")
        let first = digits()
        let beginsWithZero = !first.isEmpty && bytes[first.lowerBound] == UInt8(ascii: "0")
        hasLeadingZero = beginsWithZero && first.count > 1
        while (1...3).contains(first.count), !beginsWithZero, range.upperBound - position > 3 {
            if skip(mark == .point ? "," : ".") {
                dependsOnMark = true
            } else if bytes[position] < 0x80 && bytes[position] != .apostrophe
                || !Self.groupMarks.contains(where: skip(text:))
            {
                break
            }
            guard digits().count == 3 else { return nil }
            isGrouped = true
        }
        whole = first.lowerBound..<position
        if skip(mark == .point ? "." : ",") {
            dependsOnMark = true
            fraction = digits()
        }
        let end = position
        if skip("e") || skip("E") {
            hasSignedExponent = skip("+") || skip("-")
            guard (1...3).contains(digits().count) else { return nil }
            exponent = end..<position
        }
        guard position == range.upperBound, !whole.isEmpty || !fraction.isEmpty else { return nil }
    }

    /// Whether it has what no id, code or phone number has.
    var isQuantity: Bool { isNegative || !fraction.isEmpty || hasSignedExponent }

    /// Whether it is like `+4930123`, `12E3` or `192.168.0.1`, or has more digits than 64 bits hold.
    func mayBeCode(in bytes: SharedBytes) -> Bool {
        guard !isGrouped else {
            let parts = bytes.text(in: whole).split(separator: ".")
            return parts.count == 4 && parts.allSatisfy { UInt8($0) != nil }
        }
        return hasPlus || !exponent.isEmpty || whole.count > 18 && Int64(bytes.text(in: whole)) == nil
    }

    /// Whether it is like `101,205`, whose groups are all numbers of the same length.
    func mayBeList(in bytes: SharedBytes) -> Bool {
        guard !isQuantity, dependsOnMark else { return false }
        return bytes.text(in: whole).split { !$0.isNumber }.allSatisfy { $0.count == 3 && $0.first != "0" }
    }

    /// Writes it as JSON, with all its digits but leading zeros.
    func write(from bytes: SharedBytes, to json: inout [UInt8]) {
        if isNegative { json.append(UInt8(ascii: "-")) }
        var start = whole.lowerBound
        while start < whole.upperBound, bytes[start] == UInt8(ascii: "0") { start += 1 }
        if start == whole.upperBound { json.append(UInt8(ascii: "0")) }
        for index in start..<whole.upperBound where Self.isDigit(bytes[index]) { json.append(bytes[index]) }
        if !fraction.isEmpty {
            json.append(UInt8(ascii: "."))
            json.append(fraction, of: bytes)
        }
        if !exponent.isEmpty { json.append(exponent, of: bytes) }
    }

    private static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }
}
