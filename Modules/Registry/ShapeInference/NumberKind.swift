// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

/// The types for JSON numbers. A field gets the first that holds all its numbers exactly.
package enum NumberKind: Int, CaseIterable, Sendable {
    /// It fits 64 bits, and is written without a point or an exponent.
    case integer
    /// The scales of factors add up, so a small one leaves room for the product of many amounts.
    case amount
    case decimal
    /// It holds a number if it prints as that number again.
    case double
    case fineDecimal, wideInteger

    package static let decimalPrecision = 38

    /// Nil unless it is a decimal type.
    package var scale: Int? {
        switch self {
        case .integer, .double: nil
        case .amount: 4
        case .decimal: 9
        case .fineDecimal: 18
        case .wideInteger: 0
        }
    }

    func holds(_ number: NumberDigits) -> Bool {
        if let scale { return number.fits(precision: Self.decimalPrecision, scale: scale) }
        return self == .integer ? number.isInteger : number.fitsDouble
    }
}

/// Tells which types hold a JSON number. For most numbers, it only counts their digits.
package struct NumberDigits {
    /// A double tells all numbers apart that have this many digits.
    private static let doubleDigitCount = 15

    package private(set) var hasExponent = false
    private let bytes: SharedBytes
    private let hasPoint: Bool
    /// Before and after the point, without the zeros at either end.
    private let wholeCount, fractionCount: Int

    /// - Parameter bytes: A number as JSON writes it, or an infinity of the lenient dialect.
    package init(_ bytes: SharedBytes) {
        var (start, point, end) = (bytes[0] == UInt8(ascii: "-") ? 1 : 0, bytes.count, bytes.count)
        for index in start..<end {
            if bytes[index] == UInt8(ascii: ".") { point = index }
            if bytes[index] > UInt8(ascii: "9") { hasExponent = true }
        }
        if bytes[start] == UInt8(ascii: "0") { start += 1 }
        while end > point, bytes[end - 1] == UInt8(ascii: "0") { end -= 1 }
        self.bytes = bytes
        hasPoint = point < bytes.count
        wholeCount = point - start
        fractionCount = max(end - point - 1, 0)
    }

    package var text: String { bytes.text(in: 0..<bytes.count) }

    package var isInfinite: Bool { hasExponent && bytes[bytes.count - 1] == UInt8(ascii: "y") }

    /// Whether it is written as an integer, and fits 64 bits.
    package var isInteger: Bool { !hasPoint && !hasExponent && (wholeCount <= 18 || Int64(text) != nil) }

    package func fits(precision: Int, scale: Int) -> Bool {
        guard hasExponent else { return fractionCount <= scale && wholeCount <= precision - scale }
        return !isInfinite && JSONNumber(text).unscaled(by: scale, digitCountMax: precision) != nil
    }

    package var fitsDouble: Bool {
        if !hasExponent, wholeCount + fractionCount <= Self.doubleDigitCount { return true }
        if isInfinite { return true }
        let text = text
        guard let number = Double(text), number.isFinite else { return false }
        let printed = number.description
        return printed == text || JSONNumber(printed) == JSONNumber(text)
    }
}
