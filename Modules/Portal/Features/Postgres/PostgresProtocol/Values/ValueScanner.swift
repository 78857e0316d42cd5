// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Reads the text of one value from left to right.
struct ValueScanner {
    private let bytes: SharedBytes
    private(set) var position = 0

    init(_ bytes: SharedBytes) { self.bytes = bytes }

    var isAtEnd: Bool { position == bytes.count }
    var next: UInt8? { isAtEnd ? nil : bytes[position] }

    mutating func takeByte() -> UInt8? {
        guard let next else { return nil }
        position += 1
        return next
    }

    mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard next == UInt8(ascii: character) else { return false }
        position += 1
        return true
    }

    mutating func take(word: String) -> Bool {
        let start = position
        for byte in word.utf8 where takeByte() != byte {
            position = start
            return false
        }
        return true
    }

    mutating func take(while belongs: (UInt8) -> Bool) -> SharedBytes {
        let start = position
        while let next, belongs(next) { position += 1 }
        return bytes.slice(start..<position)
    }

    mutating func skipSpaces() { while take(" ") {} }

    /// Takes a sign if there is one, and returns whether it is a minus.
    mutating func takeSign() -> Bool { !take("+") && take("-") }

    mutating func takeDigit(radix: UInt8 = 10) -> UInt8? {
        guard let next else { return nil }
        let digit = next <= UInt8(ascii: "9") ? next &- UInt8(ascii: "0") : (next | 0x20) &- UInt8(ascii: "a") &+ 10
        guard digit < radix, (digit < 10) == (next <= UInt8(ascii: "9")) else { return nil }
        position += 1
        return digit
    }

    mutating func takeHexadecimalByte() -> UInt8? {
        guard let high = takeDigit(radix: 16), let low = takeDigit(radix: 16) else { return nil }
        return high << 4 | low
    }

    /// Nil without a digit, and for a number above `limit`.
    mutating func takeNumber(upTo limit: Int) -> Int? {
        var number: Int?
        while let digit = takeDigit() {
            let (tens, isTooLarge) = (number ?? 0).multipliedReportingOverflow(by: 10)
            guard !isTooLarge, tens <= limit - Int(digit) else { return nil }
            number = tens + Int(digit)
        }
        return number
    }

    /// Takes the fraction of a second if there is one. Nil if it has more digits than microseconds can hold.
    mutating func takeMicroseconds() -> Int? {
        guard take(".") else { return 0 }
        var (microseconds, unit) = (0, 100_000)
        while let digit = takeDigit() {
            guard unit > 0 || digit == 0 else { return nil }
            microseconds += Int(digit) * unit
            unit /= 10
        }
        return microseconds
    }
}

extension ByteWriter {
    mutating func write(_ character: Unicode.Scalar) { writeUInt8(UInt8(ascii: character)) }

    /// - Parameter number: Not negative.
    mutating func writeDecimal(_ number: Int, digitCountMin: Int = 1) {
        if number > 9 || digitCountMin > 1 { writeDecimal(number / 10, digitCountMin: digitCountMin - 1) }
        writeUInt8(UInt8(ascii: "0") + UInt8(number % 10))
    }

    var text: String { String(decoding: bytes, as: UTF8.self) }

    /// Writes the number of bytes that `body` writes, as 32 bits, before them.
    ///
    /// - Parameter countsItself: As the length of a message does, unlike that of a value.
    @inline(__always)
    mutating func writeWithLength<Failure>(
        countsItself: Bool = false, _ body: (inout ByteWriter) throws(Failure) -> Void
    ) throws(Failure) {
        let start = count
        writeInt32(0)
        try body(&self)
        overwriteInteger(Int32(count - start - (countsItself ? 0 : 4)), at: start)
    }
}

extension SharedBytes {
    var wholeText: String { text(in: 0..<count) }
    var hasNUL: Bool { unsafe withUnsafeBytes { unsafe $0.contains(0) } }

    /// The text of a client, which has to be UTF-8 without a NUL.
    func checkedText() throws(PostgresError) -> String {
        guard isUTF8(in: 0..<count), !hasNUL else {
            throw PostgresError(.characterNotInRepertoire, "a text is not valid UTF-8, or has the character U+0000")
        }
        return wholeText
    }
}
