// SPDX-License-Identifier: Apache-2.0

package import Ledger

/// Amounts of one currency, which the portal counts in whole minor units such as cents.
package struct Money: Sendable {
    package let currency: String
    /// The decimal places of the minor unit.
    package let minorDigits: Int

    package init(currency: String, minorDigits: Int) {
        self.currency = currency
        self.minorDigits = minorDigits
    }

    /// `-1200.50`, without separators of thousands, so that `amount` reads it back.
    package func decimal(_ amount: Int64) -> String {
        let digits = String(amount.magnitude)
        let padded = String(repeating: "0", count: max(0, minorDigits + 1 - digits.count)) + digits
        let fraction = minorDigits > 0 ? ".\(padded.suffix(minorDigits))" : ""
        return "\(amount < 0 ? "-" : "")\(padded.dropLast(minorDigits))\(fraction)"
    }

    /// `12.50 EUR`.
    package func text(_ amount: Int64) -> String { "\(decimal(amount)) \(currency)" }

    /// Reads `120`, `120.50`, `120,50`, `1,200.50`, `1.200,50` or `1 200`, with or without the currency's code.
    ///
    /// - Returns: Minor units.
    /// - Throws: `Failure.usage`, also for `1,200`, which is 1200 in some countries and 1.2 in others.
    package func amount(_ text: String) throws -> Int64 {
        let words = text.uppercased().replacing(currency, with: " ").split(whereSeparator: \.isWhitespace)
        let number = words.joined(separator: " ")
        var groups = number.split(omittingEmptySubsequences: false) { !"0123456789".contains($0) }
        var marks = Array(number.filter { !"0123456789".contains($0) })
        var fraction: Substring = ""
        // A point or comma that occurs several times separates thousands.
        if let last = marks.last, ".,".contains(last), marks.count(where: { $0 == last }) == 1 {
            (fraction, _) = (groups.removeLast(), marks.removeLast())
            let isPlainDecimal = last == "." && minorDigits >= 3
            if marks.isEmpty, !isPlainDecimal, Self.areThousands([groups[0], fraction]) {
                let small = spelling(of: groups[0], fraction) ?? "an amount with at most \(minorDigits) decimal places"
                throw Failure.usage("'\(text)' is ambiguous: write \(groups[0])\(fraction) or \(small)")
            }
        }
        let isGrouped = Set(marks).count == 1 && ".,'’ ".contains(marks[0]) && Self.areThousands(groups)
        guard marks.isEmpty || isGrouped, !(groups[0] + fraction).isEmpty else {
            throw Failure.usage("'\(text)' is not a valid amount of \(currency): write it as 120 or 120.50")
        }
        guard fraction.dropFirst(minorDigits).allSatisfy({ $0 == "0" }) else {
            throw Failure.usage("'\(text)' has more than \(minorDigits) decimal places")
        }
        let decimals = (fraction + String(repeating: "0", count: minorDigits)).prefix(minorDigits)
        guard let amount = Int64("0\(groups.joined())\(decimals)") else {
            throw Failure.usage("'\(text)' is too large")
        }
        return amount
    }

    /// A decimal number as `amount` takes it; nil if the currency has too few decimal places for it.
    private func spelling(of whole: Substring, _ fraction: Substring) -> String? {
        guard fraction.dropFirst(minorDigits).allSatisfy({ $0 == "0" }) else { return nil }
        return minorDigits > 0 ? "\(whole).\(fraction.prefix(minorDigits))" : String(whole)
    }

    private static func areThousands(_ groups: [Substring]) -> Bool {
        (1...3).contains(groups[0].count) && groups[0].first != "0" && groups.dropFirst().allSatisfy { $0.count == 3 }
    }
}

/// An answer of the portal that has amounts.
package protocol Priced {
    var currency: Currency { get }
    var minorDigits: Int { get }
}

extension Priced {
    package var money: Money { Money(currency: "\(currency)", minorDigits: minorDigits) }

    package func cell(_ amount: Int64, _ style: TextStyle = .plain) -> Cell { Cell(money.decimal(amount), style) }
}
