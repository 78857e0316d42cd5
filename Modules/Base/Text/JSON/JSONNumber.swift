// SPDX-License-Identifier: Apache-2.0

/// A number of a JSON document, exact at any size: `1`, `1.0` and `10e-1` are equal.
package struct JSONNumber: Sendable {
    /// As the document writes it.
    package let text: String
    private let isNegative: Bool
    /// Significant digits, without zeros at either end; none for zero.
    private let digits: [UInt8]
    /// The power of ten that the digits, read as an integer, are multiplied by.
    private let exponent: Int

    /// - Parameter text: A number that JSON permits.
    package init(_ text: String) {
        var digits: [UInt8] = []
        var exponent = 0
        var rest = Substring(text)
        if let mark = rest.lastIndex(where: { $0 == "e" || $0 == "E" }) {
            // An exponent too large for an integer is treated as a very large one.
            let written = rest[rest.index(after: mark)...]
            exponent = max(-1 << 40, min(1 << 40, Int(written) ?? (written.first == "-" ? .min : .max)))
            rest = rest[..<mark]
        }
        var isFraction = false
        for byte in rest.utf8 {
            switch byte {
            case UInt8(ascii: "."): isFraction = true
            case UInt8(ascii: "0")...UInt8(ascii: "9"):
                if isFraction { exponent -= 1 }
                if byte != UInt8(ascii: "0") || !digits.isEmpty { digits.append(byte - UInt8(ascii: "0")) }
            default: break
            }
        }
        while digits.last == 0 {
            digits.removeLast()
            exponent += 1
        }
        self.text = text
        self.isNegative = text.first == "-" && !digits.isEmpty
        self.digits = digits
        self.exponent = digits.isEmpty ? 0 : exponent
    }

    package var isInteger: Bool { exponent >= 0 }

    /// The number if it is an integer that `Int` holds.
    package var integer: Int? { unscaled(by: 0, digitCountMax: 19).flatMap { Int($0) } }

    /// Nil unless `text` is a number as JSON writes it, with nothing around it.
    package init?(validating text: String) {
        guard case .number(text)? = try? JSONValue(parsing: text) else { return nil }
        self.init(text)
    }

    /// How many digits the text has behind its point, less its exponent: 2 for `12.50`, -3 for `12e3`.
    package var writtenScale: Int {
        let parts = text.utf8.split { $0 | 0x20 == UInt8(ascii: "e") }
        let fraction = parts[0].drop { $0 != UInt8(ascii: ".") }.dropFirst()
        return fraction.count - (parts.count == 1 ? 0 : Int(Int32(Substring(parts[1])) ?? 0))
    }

    /// The digits of the number times ten to the power of `scale`, with a minus sign if it is negative.
    ///
    /// - Returns: Nil if that product is not an integer, or has more than `digitCountMax` digits.
    package func unscaled(by scale: Int, digitCountMax: Int) -> String? {
        guard !digits.isEmpty else { return "0" }
        guard exponent + scale >= 0, digits.count + exponent + scale <= digitCountMax else { return nil }
        let written = digits.map { $0 + UInt8(ascii: "0") } + repeatElement(UInt8(ascii: "0"), count: exponent + scale)
        return (isNegative ? "-" : "") + String(decoding: written, as: UTF8.self)
    }

    /// The nearest value of a floating-point type; nil if the number is so large or so small that only infinity or zero
    /// would be left of it.
    package func rounded<Real: BinaryFloatingPoint & LosslessStringConvertible>(to type: Real.Type) -> Real? {
        Real(text).flatMap { $0.isFinite && $0.isZero == digits.isEmpty ? $0 : nil }
    }

    /// The same text for all numbers that are equal.
    package var canonicalText: String { (isNegative ? "-" : "") + digits.map(String.init).joined() + "e\(exponent)" }

    /// Whether `isMultiple` can tell for this divisor.
    package var isDivisor: Bool { !digits.isEmpty && digits.count <= 36 }

    /// - Complexity: O(digits).
    package func isMultiple(of divisor: JSONNumber) -> Bool {
        precondition(divisor.isDivisor, "\(divisor.text) cannot divide")
        guard !digits.isEmpty else { return true }
        // Neither number ends in a zero, so a divisor with a higher power of ten leaves a remainder.
        guard exponent >= divisor.exponent else { return false }
        let modulus = divisor.digits.reduce(UInt128(0)) { $0 * 10 + UInt128($1) }
        var rest = digits.reduce(UInt128(0)) { ($0 * 10 + UInt128($1)) % modulus }
        // 128 factors of ten contain all factors of two and five that the divisor can have; more change nothing.
        for _ in 0..<min(exponent - divisor.exponent, 128) { rest = rest * 10 % modulus }
        return rest == 0
    }
}

extension JSONNumber: CustomStringConvertible {
    package var description: String { text }
}

extension JSONNumber: Comparable {
    package static func == (left: JSONNumber, right: JSONNumber) -> Bool {
        left.isNegative == right.isNegative && left.digits == right.digits && left.exponent == right.exponent
    }

    package static func < (left: JSONNumber, right: JSONNumber) -> Bool {
        guard left.isNegative == right.isNegative else { return left.isNegative }
        return left.isNegative ? right.isNearerToZero(than: left) : left.isNearerToZero(than: right)
    }

    private func isNearerToZero(than other: JSONNumber) -> Bool {
        guard !digits.isEmpty, !other.digits.isEmpty else { return digits.count < other.digits.count }
        let magnitude = digits.count + exponent
        let otherMagnitude = other.digits.count + other.exponent
        guard magnitude == otherMagnitude else { return magnitude < otherMagnitude }
        return digits.lexicographicallyPrecedes(other.digits)
    }
}

extension JSONValue {
    /// A form that is the same for all values that JSON Schema treats as equal: numbers by value, objects in any order.
    package var comparable: JSONValue {
        switch self {
        case .null, .boolean, .string: self
        case .number(let text): isNonFinite ? self : .number(JSONNumber(text).canonicalText)
        case .array(let elements): .array(elements.map(\.comparable))
        case .object(let members):
            .object(
                members.map { JSONMember($0.name, $0.value.comparable) }
                    .sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) })
        }
    }
}
