// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordFrames

/// Bytes as people read them. Text stays as it is. In anything else, each byte outside of printable ASCII is `\xNN`, so
/// that the words inside can still be read and found.
package enum ByteText {
    private static let backslash = UInt8(ascii: "\\")

    /// Whether the bytes are UTF-8 without control characters other than tabs and line ends.
    package static func isText(_ bytes: [UInt8]) -> Bool {
        unsafe bytes.withUnsafeBytes { unsafe $0.isText(allowingControl: isLayout) }
    }

    static func isText(stored bytes: SharedBytes) -> Bool {
        unsafe bytes.withUnsafeBytes { unsafe $0.isText(allowingControl: isLayout) }
    }

    private static func isLayout(_ byte: UInt8) -> Bool { byte == 0x09 || byte == 0x0a || byte == 0x0d }

    package static func shown(_ bytes: [UInt8]) -> String {
        isText(bytes) ? String(decoding: bytes, as: UTF8.self) : escaped(bytes)
    }

    package static func escaped(_ bytes: [UInt8]) -> String {
        let digits = Array("0123456789abcdef".utf8)
        var text: [UInt8] = []
        for byte in bytes {
            if (0x20..<0x7f).contains(byte), byte != backslash {
                text.append(byte)
            } else {
                text += [backslash, UInt8(ascii: "x"), digits[Int(byte >> 4)], digits[Int(byte & 0xf)]]
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// A text for a file that also has escaped bytes. If it could be taken for those, it is escaped too.
    package static func unmistakable(_ text: String) -> String {
        guard text.utf8.contains(backslash), escaped(unescaped(text)) == text else { return text }
        return escaped(Array(text.utf8))
    }

    /// The bytes that `escaped` turns into this text.
    package static func unescaped(_ text: String) -> [UInt8] {
        var (rest, bytes) = (Array(text.utf8)[...], [UInt8]())
        while let first = rest.first {
            let isEscape = rest.count >= 4 && rest.starts(with: [backslash, UInt8(ascii: "x")])
            let byte = isEscape ? UInt8(String(decoding: rest.dropFirst(2).prefix(2), as: UTF8.self), radix: 16) : nil
            bytes.append(byte ?? first)
            rest = rest.dropFirst(byte == nil ? 1 : 4)
        }
        return bytes
    }
}
