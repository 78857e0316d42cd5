// SPDX-License-Identifier: Apache-2.0

/// Reads the JSON that DuckDB has printed, without a tree. It has no objects, and no white space within a line.
///
/// DuckDB runs other people's code, so nothing that it prints is trusted.
struct PrintedCursor {
    struct Malformed: Error {}

    private let bytes: [UInt8]
    private var position = 0

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    var isAtEnd: Bool { position == bytes.count }

    mutating func maybeSkip(_ character: Unicode.Scalar) -> Bool {
        guard !isAtEnd, bytes[position] == UInt8(ascii: character) else { return false }
        position += 1
        return true
    }

    mutating func skip(_ character: Unicode.Scalar) throws(Malformed) {
        guard maybeSkip(character) else { throw Malformed() }
    }

    mutating func maybeSkipNull() -> Bool {
        guard maybeSkip("n") else { return false }
        _ = readWord()
        return true
    }

    mutating func readBoolean() -> Bool { bytes[readWord()].first == UInt8(ascii: "t") }

    mutating func readDouble() throws(Malformed) -> Double {
        let word = readWord()
        guard let number = Double(String(decoding: bytes[word], as: UTF8.self)) else { throw Malformed() }
        return number
    }

    mutating func readInteger() throws(Malformed) -> Int64 {
        guard let integer = Int64(exactly: try readDigits()) else { throw Malformed() }
        return integer
    }

    /// The digits of a decimal in a string, as one integer.
    mutating func readUnscaled() throws(Malformed) -> Int128 {
        try skip("\"")
        let unscaled = try readDigits()
        try skip("\"")
        return unscaled
    }

    /// Replaces `text` with the UTF-8 of the next string.
    mutating func readString(into text: inout [UInt8]) throws(Malformed) {
        try skip("\"")
        text.removeAll(keepingCapacity: true)
        while let end = nextQuoteOrBackslash {
            text += bytes[position..<end]
            position = end + 1
            if bytes[end] == UInt8(ascii: "\"") { return }
            text.append(try readEscaped())
        }
        throw Malformed()
    }

    /// Replaces `text` with the next string as it is printed, with its quotes and escapes.
    mutating func readQuoted(into text: inout [UInt8]) throws(Malformed) {
        let start = position
        try readString(into: &text)
        text.replaceSubrange(text.indices, with: bytes[start..<position])
    }

    /// Looks at eight bytes at once. The standard library's SIMD comparisons take many times as long here.
    private var nextQuoteOrBackslash: Int? {
        let quote = UInt8(ascii: "\"")
        let backslash = UInt8(ascii: "\\")
        let ones: UInt64 = 0x0101_0101_0101_0101
        var start = position
        while start + 8 <= bytes.count {
            // Proof: the condition of the loop keeps the load within the bytes.
            let word = unsafe bytes.withUnsafeBytes {
                unsafe $0.loadUnaligned(fromByteOffset: start, as: UInt64.self).littleEndian
            }
            // A match becomes 0, and then 0xff. Its borrow can mark only later bytes.
            let marked = ((word ^ (ones * UInt64(quote))) &- ones) | ((word ^ (ones * UInt64(backslash))) &- ones)
            let matches = marked & ~word & (ones * 0x80)
            if matches != 0 { return start + matches.trailingZeroBitCount / 8 }
            start += 8
        }
        return bytes[start...].firstIndex { $0 == quote || $0 == backslash }
    }

    private mutating func readEscaped() throws(Malformed) -> UInt8 {
        guard !isAtEnd else { throw Malformed() }
        let letter = bytes[position]
        position += 1
        switch Unicode.Scalar(letter) {
        case "b": return 0x08
        case "t": return 0x09
        case "n": return 0x0a
        case "f": return 0x0c
        case "r": return 0x0d
        case "u":
            // DuckDB escapes only control characters in this way.
            let digits = bytes[position...].prefix(4)
            position += digits.count
            guard let code = UInt8(String(decoding: digits, as: UTF8.self), radix: 16), code < 0x80 else {
                throw Malformed()
            }
            return code
        default: return letter
        }
    }

    /// Skips a decimal point.
    private mutating func readDigits() throws(Malformed) -> Int128 {
        let isNegative = maybeSkip("-")
        var number: Int128 = 0
        for index in readWord() where bytes[index] != UInt8(ascii: ".") {
            let digit = bytes[index] &- UInt8(ascii: "0")
            guard digit < 10, number < Int128.max / 10 else { throw Malformed() }
            number = number &* 10 &+ Int128(digit)
        }
        return isNegative ? -number : number
    }

    private mutating func readWord() -> Range<Int> {
        let start = position
        while !isAtEnd, !Self.endsWord(bytes[position]) { position += 1 }
        return start..<position
    }

    private static func endsWord(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: ",") || byte == UInt8(ascii: "]") || byte == UInt8(ascii: "\"")
    }
}
