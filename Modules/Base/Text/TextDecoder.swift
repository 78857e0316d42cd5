// SPDX-License-Identifier: Apache-2.0

internal import Glibc

/// The encodings that spreadsheets and shells save text in. The raw values are names that `iconv` knows.
package enum TextEncoding: String, CaseIterable, Sendable {
    case utf8 = "utf-8"
    case utf16LittleEndian = "utf-16le"
    case utf16BigEndian = "utf-16be"
    case windows1252 = "windows-1252"

    /// The encoding whose byte order mark begins the bytes, if it is UTF-16.
    init?(markOf bytes: [UInt8]) {
        guard bytes.starts(with: [0xff, 0xfe]) || bytes.starts(with: [0xfe, 0xff]) else { return nil }
        self = bytes[0] == 0xff ? .utf16LittleEndian : .utf16BigEndian
    }

    /// Converts the bytes to UTF-8, up to the first character that is invalid or cut off.
    ///
    /// - Returns: `rest` has the bytes from that character on.
    func convert(_ bytes: [UInt8]) -> (text: [UInt8], rest: [UInt8], isInvalid: Bool) {
        guard let converter = unsafe iconv_open("utf-8", rawValue), Int(bitPattern: converter) != -1 else {
            return ([], bytes, true)
        }
        defer { unsafe iconv_close(converter) }
        // No byte becomes more than three.
        var (source, text) = (bytes, [UInt8](repeating: 0, count: 3 * bytes.count))
        var (restCount, freeCount) = (source.count, text.count)
        let isInvalid = unsafe source.withUnsafeMutableBytes { source in
            unsafe text.withUnsafeMutableBytes { text in
                var input = unsafe source.baseAddress?.assumingMemoryBound(to: CChar.self)
                var output = unsafe text.baseAddress?.assumingMemoryBound(to: CChar.self)
                return unsafe iconv(converter, &input, &restCount, &output, &freeCount) == -1 && errno != EINVAL
            }
        }
        text.removeLast(freeCount)
        return (text, bytes.suffix(restCount), isInvalid)
    }
}

/// Turns a stream of text into UTF-8. Input that is taken for UTF-8 passes unchecked.
package struct TextDecoder: Sendable {
    package private(set) var encoding: TextEncoding
    private var hasBegun = false
    /// What cannot be decoded before more comes.
    private var rest: [UInt8] = []

    /// - Parameter encoding: Applies unless the text begins with a byte order mark of UTF-16.
    package init(_ encoding: TextEncoding = .utf8) { self.encoding = encoding }

    /// - Returns: Nil if the text is not in its `encoding`.
    package mutating func decode(_ bytes: [UInt8]) -> [UInt8]? {
        if hasBegun, encoding == .utf8 { return bytes }
        rest += bytes
        if !hasBegun {
            guard rest.count > 1 || (rest.first ?? 0xff) < 0xfe else { return [] }
            hasBegun = true
            if let marked = TextEncoding(markOf: rest) {
                encoding = marked
                rest.removeFirst(2)
            }
        }
        guard encoding != .utf8 else { return finish() }
        let converted = encoding.convert(rest)
        rest = converted.rest
        return converted.isInvalid ? nil : converted.text
    }

    /// Bytes that stay behind: half a character, where a file was cut off.
    package mutating func finish() -> [UInt8] {
        defer { rest = [] }
        return rest
    }
}
