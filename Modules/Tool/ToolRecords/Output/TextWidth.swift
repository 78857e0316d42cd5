// SPDX-License-Identifier: Apache-2.0

/// How many columns text takes on a terminal, and text cut to columns.
package enum TextWidth {
    /// Ranges of Unicode's East Asian Width W and F and of emoji: two columns each.
    private static let wide: [ClosedRange<UInt32>] = [
        0x1100...0x115f, 0x2e80...0x303e, 0x3041...0xa4cf, 0xac00...0xd7a3, 0xf900...0xfaff, 0xfe30...0xfe6f,
        0xff00...0xff60, 0xffe0...0xffe6, 0x1f300...0x1f64f, 0x1f680...0x1f6ff, 0x1f900...0x1f9ff, 0x20000...0x3fffd,
    ]

    package static func columns(of text: String) -> Int {
        text.utf8.allSatisfy { $0 < 0x80 } ? text.utf8.count : text.reduce(0) { $0 + columns(of: $1) }
    }

    private static func columns(of character: Character) -> Int {
        guard let scalar = character.unicodeScalars.first else { return 0 }
        guard scalar.value >= wide[0].lowerBound else { return 1 }
        return wide.contains { $0.contains(scalar.value) } ? 2 : 1
    }

    /// `text`, or its beginning and `…` where it does not fit into `width` columns.
    package static func cut(_ text: String, to width: Int) -> String {
        guard columns(of: text) > width else { return text }
        guard width > 1 else { return String("…".prefix(max(width, 0))) }
        var result = ""
        var used = 0
        for character in text {
            let next = columns(of: character)
            guard used + next <= width - 1 else { break }
            result.append(character)
            used += next
        }
        return result + "…"
    }

    /// `text` in lines of at most `width` columns, broken at spaces; a longer word has a line of its own.
    ///
    /// - Parameter width: nil keeps it in one line.
    package static func wrap(_ text: String, to width: Int?) -> [String] {
        guard let width else { return [text] }
        var lines: [String] = []
        for word in text.split(separator: " ") {
            if let last = lines.last, columns(of: "\(last) \(word)") <= width {
                lines[lines.count - 1] = "\(last) \(word)"
            } else {
                lines.append(String(word))
            }
        }
        return lines
    }

    package static func spaces(_ count: Int) -> String {
        String(unsafeUninitializedCapacity: max(count, 0)) { buffer in
            buffer.initialize(repeating: UInt8(ascii: " "))
            return max(count, 0)
        }
    }
}
