// SPDX-License-Identifier: Apache-2.0

internal import Text

extension JSONNumber {
    /// Enough to tell all doubles apart.
    private static let doubleDigitCountMax = 17

    /// Whether this is how a program prints the double: as briefly as possible, or rounded to up to 17 digits, as C's
    /// `%.17g` does. An integer without an exponent may be an id, so all its digits have to show again.
    func denotes(_ double: Double) -> Bool {
        if self == JSONNumber(double.description) { return true }
        let parts = canonicalText.split(separator: "e")
        guard !isInteger || text.utf8.contains(where: { $0 | 0x20 == UInt8(ascii: "e") }),
            double.isFinite, !double.isZero, Double(text) == double, parts.count == 2,
            case let written = parts[0].trimmingPrefix("-"), written.count <= Self.doubleDigitCountMax,
            let digits = UInt64(written), let tens = Int(parts[1])
        else { return false }
        // The double is `significand * 2^twos`, and may be half a unit of the last digit away from `digits * 10^tens`.
        // Both are doubled, and scaled to integers.
        let significand = UInt64(double.significand * 0x1p52)
        let twos = Int(double.exponent) - 52 + 1 - tens
        let exact = Self.product(significand, fives: -tens, twos: twos)
        let bounds = [2 * digits - 1, 2 * digits + 1].map { Self.product($0, fives: tens, twos: -twos) }
        func isLess(_ left: [UInt64], _ right: [UInt64]) -> Bool {
            left.count == right.count
                ? left.reversed().lexicographicallyPrecedes(right.reversed()) : left.count < right.count
        }
        return !isLess(exact, bounds[0]) && !isLess(bounds[1], exact)
    }

    /// The words of `factor * 5^fives * 2^twos`, least significant first. A negative power counts as none.
    private static func product(_ factor: UInt64, fives: Int, twos: Int) -> [UInt64] {
        var words = [factor]
        func multiply(by base: UInt64, count: Int) {
            // 5^27 still fits into a word.
            for remaining in stride(from: count, to: 0, by: -27) {
                let power = (0..<min(remaining, 27)).reduce(UInt64(1)) { power, _ in power * base }
                var carry: UInt64 = 0
                for index in words.indices {
                    let sum = UInt128(words[index]) * UInt128(power) + UInt128(carry)
                    (words[index], carry) = (UInt64(truncatingIfNeeded: sum), UInt64(sum >> 64))
                }
                if carry > 0 { words.append(carry) }
            }
        }
        multiply(by: 5, count: fives)
        multiply(by: 2, count: twos)
        return words
    }
}
