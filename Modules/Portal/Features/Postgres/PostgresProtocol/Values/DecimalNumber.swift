// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A finite value of the type `numeric`.
struct DecimalNumber {
    /// Bounds the digits that a short text such as `1e999999` stands for.
    private static let exponentMax = 100
    /// Keeps a value within the binary format.
    private static let digitCountMax = 100_000
    private static let negativeSign: UInt16 = 0x4000

    private var isNegative = false
    /// From 0 to 9, without leading zeros.
    private var digits: [UInt8] = []
    /// How many of the digits follow the point. It is never negative.
    private(set) var scale = 0

    var integerDigitCount: Int { max(0, digits.count - scale) }

    init?(text: SharedBytes) {
        guard text.count <= Self.digitCountMax else { return nil }
        var scanner = ValueScanner(text)
        isNegative = scanner.takeSign()
        digits.reserveCapacity(text.count)
        while let digit = scanner.takeDigit() { digits.append(digit) }
        let integerCount = digits.count
        if scanner.take(".") { while let digit = scanner.takeDigit() { digits.append(digit) } }
        scale = digits.count - integerCount
        if scanner.take("e") || scanner.take("E") {
            let isSmall = scanner.takeSign()
            guard let exponent = scanner.takeNumber(upTo: Self.exponentMax) else { return nil }
            scale += isSmall ? exponent : -exponent
        }
        guard scanner.isAtEnd, !digits.isEmpty, scale <= 2 * Self.exponentMax else { return nil }
        normalize()
    }

    /// The binary format has the number of its digits, which are in base 10,000, the power of the first one, the sign,
    /// the decimal places to show, and the digits. All have 16 bits.
    init?(binary: SharedBytes) {
        guard binary.count >= 8 else { return nil }
        let word = { (index: Int) in Int(binary.loadBigEndian(at: 2 * index) as Int16) }
        let (count, weight, sign, shownScale) = (word(0), word(1), word(2), word(3))
        guard binary.count == 8 + 2 * count, sign == 0 || sign == Self.negativeSign,
            (-Self.exponentMax / 4...count + Self.exponentMax / 4).contains(weight),
            (0...Self.exponentMax).contains(shownScale)
        else { return nil }
        for group in (4..<4 + count).map(word) {
            guard (0..<10_000).contains(group) else { return nil }
            digits += [1_000, 100, 10, 1].map { UInt8(group / $0 % 10) }
        }
        (isNegative, scale) = (sign != 0, 4 * (count - 1 - weight))
        normalize()
        show(places: shownScale)
    }

    private mutating func normalize() {
        digits.removeFirst(digits.prefix { $0 == 0 }.count)
        if digits.isEmpty { isNegative = false }
        if scale < 0 { show(places: 0) }
    }

    /// Adds or drops zeros at the end. It keeps further places that are not zero.
    mutating func show(places: Int) {
        while scale > places, digits.last ?? 0 == 0 {
            _ = digits.popLast()
            scale -= 1
        }
        guard scale < places else { return }
        if !digits.isEmpty { digits += repeatElement(0, count: places - scale) }
        scale = places
    }

    /// The digit that counts this power of ten.
    private func digit(at power: Int) -> UInt8 {
        let index = digits.count - 1 - scale - power
        return digits.indices.contains(index) ? digits[index] : 0
    }

    func writeText(to writer: inout ByteWriter) {
        if isNegative { writer.write("-") }
        for power in stride(from: max(0, integerDigitCount - 1), through: -scale, by: -1) {
            if power == -1 { writer.write(".") }
            writer.writeUInt8(UInt8(ascii: "0") + digit(at: power))
        }
    }

    func writeBinary(to writer: inout ByteWriter) {
        let first = digits.isEmpty ? 0 : (digits.count - 1 - scale) >> 2
        let last = digits.lastIndex { $0 != 0 }.map { (digits.count - 1 - scale - $0) >> 2 } ?? first + 1
        writer.writeInt16(Int16(first - last + 1))
        writer.writeInt16(Int16(first))
        writer.writeInteger(isNegative ? Self.negativeSign : 0)
        writer.writeInt16(Int16(scale))
        for weight in stride(from: first, through: last, by: -1) {
            writer.writeInt16((0..<4).reduce(0) { $0 * 10 + Int16(digit(at: 4 * weight + 3 - $1)) })
        }
    }
}
