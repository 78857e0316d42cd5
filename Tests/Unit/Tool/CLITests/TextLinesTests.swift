// SPDX-License-Identifier: Apache-2.0

import Testing
import ToolRecords

@Suite("lines of text as people save it")
struct TextLinesTests {
    private static let text = "ann,1\nMüller,2\n🙂,3\n"

    private static func utf16(_ text: String, isBigEndian: Bool) -> [UInt8] {
        text.utf16.flatMap { unit in
            let bytes = [UInt8(unit >> 8), UInt8(unit & 0xff)]
            return isBigEndian ? bytes : bytes.reversed()
        }
    }

    private static let forms: [(name: String, bytes: [UInt8])] = [
        ("as it is", Array(text.utf8)),
        ("without an end of the last line", Array(text.utf8.dropLast())),
        ("Windows", Array(text.replacing("\n", with: "\r\n").utf8)),
        ("Windows, without an end of the last line", Array(text.replacing("\n", with: "\r\n").dropLast().utf8)),
        ("converted twice", Array(text.replacing("\n", with: "\r\r\n").utf8)),
        ("old Mac", Array(text.replacing("\n", with: "\r").utf8)),
        ("two kinds of line end", Array("ann,1\r\nMüller,2\n🙂,3\r".utf8)),
        ("byte order mark", Array("\u{feff}\(text)".utf8)),
        ("two files joined", Array("\u{feff}ann,1\r\n\u{feff}Müller,2\r\n🙂,3\r\n".utf8)),
        ("UTF-16", utf16("\u{feff}\(text)", isBigEndian: false)),
        ("UTF-16, big-endian, Windows", utf16("\u{feff}\(text.replacing("\n", with: "\r\n"))", isBigEndian: true)),
    ]

    private func lines(_ bytes: [UInt8], size: Int, isRaw: Bool = false) throws -> [TextLine] {
        var reader = TextLines(isRaw: isRaw)
        var lines: [TextLine] = []
        for begin in stride(from: 0, to: bytes.count, by: size) {
            lines += try reader.split(Array(bytes[begin..<min(begin + size, bytes.count)]))
        }
        return lines + (try reader.finish())
    }

    @Test("are the same in every form, wherever the bytes are cut", arguments: [1, 2, 3, 5, 1_000])
    func forms(size: Int) throws {
        for (name, bytes) in Self.forms {
            let found = try lines(bytes, size: size)
            #expect(found.map { String(decoding: $0.bytes, as: UTF8.self) } == ["ann,1", "Müller,2", "🙂,3"], "\(name)")
            #expect(found.map(\.number) == [1, 2, 3], "\(name)")
        }
    }

    @Test("keep every byte where they are no text", arguments: [1, 7, 1_000])
    func raw(size: Int) throws {
        let bytes: [UInt8] = [0xef, 0xbb, 0xbf, 0x61, 0x0d, 0x0a, 0x0a, 0xff, 0xfe, 0x00, 0x0a, 0x62, 0x0d]
        let found = try lines(bytes, size: size, isRaw: true).map(\.bytes)
        #expect(found == [[0xef, 0xbb, 0xbf, 0x61, 0x0d], [], [0xff, 0xfe, 0x00], [0x62, 0x0d]])
    }

    @Test("an empty input has none, and one byte is one", arguments: [0, 1])
    func short(count: Int) throws {
        for byte: UInt8 in [0x61, 0xfe, 0xff] {
            let found = try lines([UInt8](repeating: byte, count: count), size: 1).map(\.bytes)
            #expect(found == (count == 0 ? [] : [[byte]]))
        }
    }

    @Test("a file that calls itself UTF-16 and is not is refused")
    func broken() {
        #expect { try lines([0xff, 0xfe, 0x00, 0xdc, 0x61, 0x00], size: 1_000) } throws: { $0 is Failure }
    }
}
