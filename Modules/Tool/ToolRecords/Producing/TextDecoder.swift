// SPDX-License-Identifier: Apache-2.0

/// The encodings that spreadsheets and shells save text in.
package enum TextEncoding: String, CaseIterable, Sendable {
    case utf8 = "utf-8"
    case utf16LittleEndian = "utf-16le"
    case utf16BigEndian = "utf-16be"
    case windows1252 = "windows-1252"
}

/// Turns a stream of text into UTF-8. Input that is taken for UTF-8 passes unchecked.
struct TextDecoder: Sendable {
    /// The characters for 0x80 to 0x9F, where Windows-1252 differs from Latin-1.
    private static let windowsScalars = Array(
        "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ".unicodeScalars)

    private var encoding: TextEncoding
    private var hasBegun = false
    /// What cannot be decoded before more comes.
    private var rest: [UInt8] = []

    /// - Parameter encoding: Applies unless the text begins with a byte order mark of UTF-16.
    init(_ encoding: TextEncoding = .utf8) { self.encoding = encoding }

    /// - Returns: Nil if the text should be UTF-16, and is not.
    mutating func decode(_ bytes: [UInt8]) -> [UInt8]? {
        if hasBegun, encoding == .utf8 { return bytes }
        rest += bytes
        if !hasBegun {
            guard rest.count > 1 || (rest.first ?? 0xff) < 0xfe else { return [] }
            hasBegun = true
            if rest.starts(with: [0xff, 0xfe]) || rest.starts(with: [0xfe, 0xff]) {
                encoding = rest[0] == 0xff ? .utf16LittleEndian : .utf16BigEndian
                rest.removeFirst(2)
            }
        }
        switch encoding {
        case .utf8: return finish()
        case .utf16LittleEndian: return decodeUTF16(highByte: 1)
        case .utf16BigEndian: return decodeUTF16(highByte: 0)
        case .windows1252: return Self.decodeWindows1252(finish())
        }
    }

    /// Bytes that stay behind: half a character, where a file was cut off.
    mutating func finish() -> [UInt8] {
        defer { rest = [] }
        return rest
    }

    private mutating func decodeUTF16(highByte high: Int) -> [UInt8]? {
        var units = stride(from: 0, to: rest.count - 1, by: 2).map { place in
            UInt16(rest[place + high]) << 8 | UInt16(rest[place + 1 - high])
        }
        // The other half of a character may come next.
        if let last = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
        rest.removeFirst(2 * units.count)
        return String(validating: units, as: UTF16.self).map { Array($0.utf8) }
    }

    private static func decodeWindows1252(_ bytes: [UInt8]) -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(bytes.count)
        for byte in bytes {
            let scalar = (0x80..<0xa0).contains(byte) ? windowsScalars[Int(byte) - 0x80] : Unicode.Scalar(byte)
            UTF8.encode(scalar) { text.append($0) }
        }
        return text
    }
}
