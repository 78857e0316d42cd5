// SPDX-License-Identifier: Apache-2.0

import RecordFrames
import Text

/// A line of the input, without its end.
package struct TextLine: Equatable, Sendable {
    /// Counted from 1, as editors do.
    package let number: Int64
    package let bytes: [UInt8]

    /// Whether it is UTF-8. No text has zero bytes; UTF-16 without a byte order mark has many.
    package var isText: Bool { bytes.withUnsafeBytes { $0.isText { $0 != 0 } } }

    /// Empty, or nothing but spaces and tabs.
    var isBlank: Bool { bytes.allSatisfy { $0 == 0x20 || $0 == 0x09 } }
}

/// Cuts a text into lines that are the same however it was saved.
///
/// It may begin with a byte order mark, which in UTF-16 it must. Lines end with LF or CR LF, or with CR where there is
/// no LF at all.
package struct TextLines: Sendable {
    private static let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]

    private let isRaw: Bool
    private var decoder = TextDecoder()
    private var splitter = LineSplitter()
    private var lineCount: Int64 = 0

    /// - Parameter isRaw: Only LF ends a line, and every other byte stays.
    package init(isRaw: Bool = false) { self.isRaw = isRaw }

    /// Lines that `bytes` completed.
    package mutating func split(_ bytes: [UInt8]) throws -> [TextLine] {
        guard let text = isRaw ? bytes : decoder.decode(bytes) else {
            throw Failure(
                "the input begins with a byte order mark of UTF-16, and is not UTF-16",
                advice: ["Save it as UTF-8, or have its bytes stored as they are: --raw"])
        }
        return numbered(try splitter.split(text))
    }

    /// What stands behind the last line end.
    package mutating func finish() throws -> [TextLine] {
        let lines = isRaw ? [] : try splitter.split(decoder.finish())
        guard let last = splitter.finish() else { return numbered(lines) }
        guard !isRaw, lineCount == 0, lines.isEmpty else { return numbered(lines + [last]) }
        return numbered(Self.trimmed(last).split(separator: 0x0d, omittingEmptySubsequences: false).map { Array($0) })
    }

    private mutating func numbered(_ lines: [[UInt8]]) -> [TextLine] {
        lines.map { line in
            lineCount += 1
            return TextLine(number: lineCount, bytes: isRaw ? line : Self.trimmed(line))
        }
    }

    /// Without a byte order mark, which files that were joined have in their midst, and without carriage returns at its
    /// end.
    private static func trimmed(_ line: [UInt8]) -> [UInt8] {
        let end = line.lastIndex { $0 != 0x0d }.map { $0 + 1 } ?? 0
        guard end < line.count || line.first == Self.byteOrderMark[0] else { return line }
        let begin = line.starts(with: Self.byteOrderMark) ? Self.byteOrderMark.count : 0
        return begin < end ? Array(line[begin..<end]) : []
    }
}
