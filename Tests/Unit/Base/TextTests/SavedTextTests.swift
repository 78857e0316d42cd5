// SPDX-License-Identifier: Apache-2.0

import Testing
import Text

@Suite("Text files as people save them")
struct SavedTextTests {
    private static func utf16(_ text: String, bigEndian: Bool) -> [UInt8] {
        text.utf16.flatMap { unit in
            let pair = [UInt8(unit >> 8), UInt8(unit & 0xff)]
            return bigEndian ? pair : pair.reversed()
        }
    }

    @Test(
        "encoding, byte order mark and line ends do not change the text", arguments: ["", "\u{feff}"],
        ["\n", "\r\n", "\r", "\r\r\n"])
    func same(mark: String, end: String) throws {
        for last in ["", end] {
            let saved = "\(mark)grüne Wiese 😀 \(end)\(end)  b\(last)"
            for bytes in [Array(saved.utf8), Self.utf16(saved, bigEndian: true), Self.utf16(saved, bigEndian: false)] {
                #expect(try SavedText.decode(bytes) == "grüne Wiese 😀 \n\n  b")
            }
        }
    }

    @Test("a file with nothing but a byte order mark is empty", arguments: [[], [0xef, 0xbb, 0xbf], [0xff, 0xfe]])
    func empty(bytes: [UInt8]) throws { #expect(try SavedText.decode(bytes) == "") }

    @Test(
        "a code page, half a character and binary data are refused with their line",
        arguments: [
            [0x61, 0x0d, 0x0a, 0x67, 0xfc, 0x6e], [0xff, 0xfe, 0x0a, 0, 0x3d, 0xd8], [0xff, 0xfe, 0x0a, 0, 0x61],
            [0x61, 0x0a, 0x62, 0],
        ])
    func refused(bytes: [UInt8]) {
        #expect(throws: ParseError("this is not valid UTF-8 text", at: "line 2")) { try SavedText.decode(bytes) }
    }

    @Test("PEM may be indented, be joined from several files and have comments in a code page")
    func ascii() {
        let bytes = [0x67, 0xfc, 0x0a] + Array("  -----END X----- \r\n\u{feff}\t-----BEGIN X-----".utf8)
        #expect(SavedText.decodeASCII(bytes) == "g\u{fffd}\n-----END X-----\n-----BEGIN X-----\n")
        #expect(SavedText.decodeASCII([0xff, 0xfe, 0x61, 0, 0x0a, 0, 0, 0xdc, 0x62, 0]) == "")
    }

    @Test("a stream is decoded the same wherever it is cut")
    func pieces() {
        let saved: [(TextEncoding, [UInt8], String)] = [
            (.utf8, Self.utf16("\u{feff}ü😀€", bigEndian: false), "ü😀€"),
            (.utf16BigEndian, Self.utf16("ü😀€", bigEndian: true), "ü😀€"), (.windows1252, [0xfc, 0x80, 0x80], "ü€€"),
        ]
        for (encoding, bytes, text) in saved {
            for cut in 0...bytes.count {
                var decoder = TextDecoder(encoding)
                let parts = [bytes[..<cut], bytes[cut...]].map { decoder.decode(Array($0)) ?? [0] }
                let rest = decoder.finish()
                #expect(parts[0] + parts[1] == Array(text.utf8) && rest.isEmpty)
            }
        }
    }
}
