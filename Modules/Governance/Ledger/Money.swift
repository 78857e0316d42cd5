// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
public import Usage

/// A currency by its ISO 4217 code. All amounts of the ledger are whole minor units of it, such as cents.
public struct Currency: Hashable, Sendable, TextCodable {
    public static let dollar = Currency(code: "USD")

    public let description: String

    private init(code: String) { description = code }

    /// Reads three letters in either case.
    public init?(_ text: String) {
        guard text.utf8.count == 3, text.allSatisfy({ $0.isASCII && $0.isLetter }) else { return nil }
        description = text.uppercased()
    }

    /// The number of decimal places of the minor unit.
    public var digitCount: Int {
        switch description {
        case "BIF", "CLP", "DJF", "GNF", "ISK", "JPY", "KMF", "KRW", "PYG", "RWF", "UGX", "VND", "VUV", "XAF", "XOF",
            "XPF":
            0
        case "BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND": 3
        default: 2
        }
    }

    /// An amount in major units, without the code: `-12.50`.
    public func decimal(_ amount: Int64) -> String { decimalText(Int128(amount), digitCount: digitCount) }

    /// An amount for people: `12.50 EUR`.
    public func text(_ amount: Int64) -> String { "\(decimal(amount)) \(self)" }
}

/// The price of one pricing unit, in major units of the currency and exact to nine decimal places.
public struct UnitPrice: Hashable, Sendable, TextCodable {
    static let digitCount = 9
    /// Keeps the product of a price and any reading of a meter inside `Int128`.
    public static let majorUnitsMax: Int64 = 100_000

    let billionths: Int64

    init(billionths: Int64) { self.billionths = billionths }

    /// Reads `0.05` or `.05`. Nil for a price that is negative, above `majorUnitsMax`, or finer than nine places.
    public init?(_ text: String) {
        let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        let fraction = parts.count > 1 ? parts[1] : ""
        let digits = String(parts[0] + fraction)
        guard !digits.isEmpty, digits.allSatisfy({ $0.isASCII && $0.isNumber }), fraction.count <= Self.digitCount,
            let billionths = Int64(digits + String(repeating: "0", count: Self.digitCount - fraction.count)),
            billionths <= Int128(Self.majorUnitsMax) * powerOfTen(Self.digitCount)
        else { return nil }
        self.billionths = billionths
    }

    /// A multiple of the price, rounded down, and at most `majorUnitsMax`.
    func scaled(by factor: Int64, over divisor: Int64 = 1) -> UnitPrice {
        let exact = Int128(billionths) * Int128(factor) / Int128(divisor)
        return UnitPrice(billionths: Int64(min(exact, Int128(Self.majorUnitsMax) * powerOfTen(Self.digitCount))))
    }

    public var description: String { shortDecimalText(Int128(billionths), digitCount: Self.digitCount) }
}

extension Int64 {
    /// The largest minimum, budget or correction, in minor units. Sums of such amounts stay far inside `Int64`.
    public static let amountMax: Int64 = 1_000_000_000_000
    /// The most that one meter is charged in a month, in minor units. A bill that reaches it has a warning.
    public static let chargeMax: Int64 = 100_000_000_000_000

    /// Splits the amount in proportion to `weights`, so that the shares add up to it exactly.
    ///
    /// Each share is rounded towards zero, and the units that are left go to the largest remainders, the first of
    /// equal ones first.
    /// - Parameter weights: A negative one counts as zero. If all are zero, the shares are equal.
    package func spread(over weights: [Int64]) -> [Int64] {
        guard self != 0 else { return weights.map { _ in 0 } }
        let least: Int64 = weights.contains { $0 > 0 } ? 0 : 1
        let weights = weights.map { Int128(Swift.max(least, $0)) }
        let total = weights.reduce(0, +)
        let exact = weights.map { (Int128(magnitude) * $0).quotientAndRemainder(dividingBy: total) }
        var shares = exact.map { $0.quotient }
        let order = exact.indices.sorted { (exact[$1].remainder, $0) < (exact[$0].remainder, $1) }
        for index in order.prefix(Int(clamping: Int128(magnitude) - shares.reduce(0, +))) { shares[index] += 1 }
        return shares.map { Int64($0 * Int128(signum())) }
    }

    func check(isAmountFrom lowest: Int64, field: String) throws {
        guard !(lowest...Self.amountMax).contains(self) else { return }
        throw TenancyRefusal.invalid(
            field: field, "has to be from \(lowest) to \(Self.amountMax) minor units, such as cents",
            validValue: "50000")
    }
}

extension Int128 {
    /// A quantity whose product with any price, or with 10¹³, fits. The bound is 65,536 meters at `Int64.max`.
    var priceable: Int128 { Swift.min(Swift.max(0, self), 1 << 79) }

    /// The nearest whole quotient; a half is rounded away from zero.
    func divided(roundingBy divisor: Int128) -> Int128 { (self + signum() * (divisor / 2)) / divisor }
}

func powerOfTen(_ exponent: Int) -> Int128 { (0..<exponent).reduce(1) { power, _ in power * 10 } }

/// `scaled` divided by ten to the power of `digitCount`, with that many decimal places.
func decimalText(_ scaled: Int128, digitCount: Int) -> String {
    let digits = String(scaled.magnitude)
    let padded = String(repeating: "0", count: max(0, digitCount + 1 - digits.count)) + digits
    let fraction = digitCount > 0 ? ".\(padded.suffix(digitCount))" : ""
    return "\(scaled < 0 ? "-" : "")\(padded.dropLast(digitCount))\(fraction)"
}

/// Like `decimalText`, without the zeros at the end of the fraction.
func shortDecimalText(_ scaled: Int128, digitCount: Int) -> String {
    guard digitCount > 0, scaled.isMultiple(of: 10) else { return decimalText(scaled, digitCount: digitCount) }
    return shortDecimalText(scaled / 10, digitCount: digitCount - 1)
}
