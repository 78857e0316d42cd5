// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// A valid string in the bytes of a `JSONCursor`.
package struct JSONString {
    /// The place between its quotes.
    package let content: Range<Int>
    /// If false, `content` is the string's UTF-8.
    package let hasEscapes: Bool

    @inline(__always)
    package func text(in bytes: SharedBytes) -> String {
        guard hasEscapes else { return bytes.text(in: content) }
        return unsafe String(unsafeUninitializedCapacity: content.count) { unsafe unescape(bytes, into: $0) }
    }

    /// Writes the string's UTF-8, which is never longer than `content`.
    ///
    /// - Returns: The number of bytes.
    func unescape(_ bytes: SharedBytes, into buffer: UnsafeMutableBufferPointer<UInt8>) -> Int {
        var cursor = JSONCursor(bytes, at: content.lowerBound, dialect: .lenient)
        var count = 0
        func append(_ byte: UInt8) {
            precondition(count < buffer.count, "a string has more than \(buffer.count) bytes without its escapes")
            unsafe buffer[count] = byte
            count += 1
        }
        while true {
            let start = cursor.position
            cursor.skipText()
            for index in start..<cursor.position { append(bytes[index]) }
            guard cursor.position < content.upperBound, let scalar = try? cursor.readEscape() else { return count }
            UTF8.encode(scalar, into: append)
        }
    }
}

extension JSONCursor {
    /// - Precondition: A quote is next.
    @inline(__always)
    mutating func readString() throws(JSONFault) -> JSONString {
        position += 1
        let start = position
        var hasEscapes = false
        while true {
            skipText()
            let end = position
            if skip("\"") { return JSONString(content: start..<end, hasEscapes: hasEscapes) }
            guard next == UInt8(ascii: "\\") else {
                throw position == bytes.count ? expected("'\"'") : JSONFault(.controlCharacter, at: position)
            }
            _ = try readEscape()
            hasEscapes = true
        }
    }

    /// Moves to the next quote, backslash or control character, eight bytes at a time.
    @inline(__always)
    mutating func skipText() {
        let ones: UInt64 = 0x0101_0101_0101_0101
        var (end, bits) = (position, textBits)
        while end <= bytes.count &- 8 {
            let word = (bytes.loadBigEndian(at: end) as UInt64).byteSwapped
            bits |= word
            // Each subtraction sets the high bit of a byte that is sought. Its borrow only disturbs later bytes.
            // Flipping one bit puts the quote right after the control characters.
            let quotesAndControls = (word ^ (0x02 * ones)) &- 0x21 * ones
            let backslashes = (word ^ (0x5c * ones)) &- ones
            let found = (quotesAndControls | backslashes) & ~word & (0x80 * ones)
            guard found == 0 else {
                position = end &+ found.trailingZeroBitCount / 8
                textBits = bits
                return
            }
            end &+= 8
        }
        position = end
        skipAll { byte in
            bits |= UInt64(byte)
            return byte >= 0x20 && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
        }
        textBits = bits
    }

    /// - Precondition: A backslash is next.
    fileprivate mutating func readEscape() throws(JSONFault) -> Unicode.Scalar {
        let start = position
        position += 1
        let letter = Unicode.Scalar(next)
        position = min(position + 1, bytes.count)
        switch letter {
        case "\"", "\\", "/": return letter
        case "b": return "\u{8}"
        case "f": return "\u{c}"
        case "n": return "\n"
        case "r": return "\r"
        case "t": return "\t"
        case "u":
            guard let unit = readCodeUnit() else { break }
            if let scalar = Unicode.Scalar(unit) { return scalar }
            let end = position
            // Two escapes make one character beyond U+FFFF.
            guard UTF16.isLeadSurrogate(unit), skip("\\"), skip("u"), let trail = readCodeUnit(),
                UTF16.isTrailSurrogate(trail),
                let scalar = Unicode.Scalar(0x10000 + UInt32(unit & 0x3ff) << 10 + UInt32(trail & 0x3ff))
            else {
                guard dialect == .lenient else { throw JSONFault(.unpairedSurrogate, at: start) }
                position = end
                return "\u{fffd}"
            }
            return scalar
        default: break
        }
        throw JSONFault(.invalidEscape, at: start)
    }

    /// Reads four hexadecimal digits.
    @inline(__always)
    private mutating func readCodeUnit() -> UInt16? {
        var unit: UInt16 = 0
        for _ in 0..<4 {
            let letter = (next | 0x20) &- UInt8(ascii: "a")
            guard Self.isDigit(next) || letter < 6 else { return nil }
            unit = unit << 4 | UInt16(letter < 6 ? 10 + letter : next & 15)
            position += 1
        }
        return unit
    }
}
