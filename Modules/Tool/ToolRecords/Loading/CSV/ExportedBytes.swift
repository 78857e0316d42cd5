// SPDX-License-Identifier: Apache-2.0

/// Reads the bytes that an export spells in printable ASCII, with `\xNN` for all others and for a backslash.
enum ExportedBytes {
    private static let backslash = UInt8(ascii: "\\")

    /// Nil unless the cell is spelled as a download spells bytes. A text that is spelled so is escaped in the same way.
    static func unescaped(_ cell: String) -> [UInt8]? {
        cell.utf8.contains(backslash) ? unescaped(cell, digits: "0123456789abcdef", alsoEscaping: "") : nil
    }

    /// Nil unless the cell is spelled as a query spells a `BLOB`.
    static func unescaped(blob cell: String) -> [UInt8]? {
        unescaped(cell, digits: "0123456789ABCDEF", alsoEscaping: "'\"")
    }

    private static func unescaped(_ cell: String, digits: String, alsoEscaping others: String) -> [UInt8]? {
        func isPlain(_ byte: UInt8) -> Bool {
            (0x20..<0x7f).contains(byte) && byte != backslash && !others.utf8.contains(byte)
        }
        let hexDigits = Array(digits.utf8)
        var (rest, bytes) = (Array(cell.utf8)[...], [UInt8]())
        while let first = rest.popFirst() {
            if isPlain(first) {
                bytes.append(first)
                continue
            }
            let digits = rest.dropFirst().prefix(2).compactMap { hexDigits.firstIndex(of: $0) }
            guard first == backslash, rest.first == UInt8(ascii: "x"), digits.count == 2,
                case let byte = UInt8(digits[0] << 4 | digits[1]), !isPlain(byte)
            else { return nil }
            bytes.append(byte)
            rest = rest.dropFirst(3)
        }
        return bytes
    }
}
