// SPDX-License-Identifier: Apache-2.0

/// Reads the bytes of a text file, so that the text is the same whichever editor or shell saved it.
///
/// A file is in UTF-8 or UTF-16, with or without a byte order mark. Its lines end with LF or CR LF, or with CR if it
/// has no LF at all.
public enum SavedText {
    /// The text, with a line feed between lines and none after the last.
    ///
    /// - Throws: For any other encoding, with the line. The bytes do not say which code page they are in, and a wrong
    ///   guess would change a password or a name in silence.
    public static func decode(_ bytes: [UInt8]) throws(ParseError) -> String {
        let (converted, isWhole) = utf8(of: bytes)
        var texts: [String] = []
        // No text has a zero byte, so it marks the line in which the conversion has stopped.
        for line in lines(of: isWhole ? converted : converted + [0]) {
            guard !line.contains(0), let text = String(validating: line, as: UTF8.self) else {
                throw ParseError("this is not valid UTF-8 text", at: "line \(texts.count + 1)")
            }
            texts.append(text)
        }
        return texts.joined(separator: "\n")
    }

    /// The text of a format in which only ASCII has a meaning and indentation has none, such as PEM or a token.
    ///
    /// Each line loses the blanks around it and ends with a line feed. Comments may be in any code page. A
    /// damaged file in UTF-16 gives no text, so that it cannot pass for a shorter one.
    public static func decodeASCII(_ bytes: [UInt8]) -> String {
        let (converted, isWhole) = utf8(of: bytes)
        return lines(of: isWhole ? converted : []).map { line in
            let kept = line.dropping(last: { $0 == .space || $0 == .tab }).drop { $0 == .space || $0 == .tab }
            return String(decoding: kept, as: UTF8.self) + "\n"
        }.joined()
    }

    private static let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]

    private static func lines(of bytes: [UInt8]) -> [ArraySlice<UInt8>] {
        let end: UInt8 = bytes.contains(.lineFeed) ? .lineFeed : .carriageReturn
        // Files that were joined have a byte order mark in their midst.
        let lines = bytes.split(separator: end, omittingEmptySubsequences: false).map { line in
            line.dropFirst(line.starts(with: byteOrderMark) ? byteOrderMark.count : 0)
                .dropping(last: { $0 == .carriageReturn })
        }
        return lines.last?.isEmpty == true ? lines.dropLast() : lines
    }

    /// Turns UTF-16 into UTF-8 as far as it is valid, and leaves other bytes as they are.
    private static func utf8(of bytes: [UInt8]) -> (text: [UInt8], isWhole: Bool) {
        guard bytes.count >= 2 else { return (bytes, true) }
        // Without a byte order mark, the zero byte of a first character in ASCII shows the order (YAML 1.2, 5.2).
        let unmarked: TextEncoding? =
            switch (bytes[0], bytes[1]) {
            case (0, 1...): .utf16BigEndian
            case (1..., 0): .utf16LittleEndian
            default: nil
            }
        guard let converted = (TextEncoding(markOf: bytes) ?? unmarked)?.convert(bytes) else { return (bytes, true) }
        return (converted.text, converted.rest.isEmpty)
    }
}

extension ArraySlice<UInt8> {
    fileprivate func dropping(last isDropped: (UInt8) -> Bool) -> Self {
        self[..<(lastIndex { !isDropped($0) }.map { $0 + 1 } ?? startIndex)]
    }
}
