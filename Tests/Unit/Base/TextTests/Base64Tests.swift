// SPDX-License-Identifier: Apache-2.0

import Testing
import Text

@Suite("Base64")
struct Base64Tests {
    @Test(
        "the vectors of RFC 4648 are written, and read with or without padding",
        arguments: [("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("fooba", "Zm9vYmE=")])
    func vectors(plain: String, text: String) {
        let bytes = Array(plain.utf8)
        #expect(Base64.encode(bytes) == text && Base64.decodeCanonical(text) == bytes)
        #expect(Base64.decode(text) == bytes && Base64.decode(text.filter { $0 != "=" }) == bytes)
    }

    @Test("the URL-safe alphabet is read, but is not canonical")
    func urlSafe() {
        #expect(Base64.encodeURLSafe([0xfb, 0xff]) == "-_8" && Base64.decode("-_8") == [0xfb, 0xff])
        #expect(["-_8=", "+/8", "+/9="].allSatisfy { Base64.decodeCanonical($0) == nil })
    }

    @Test(
        "misplaced padding and other characters are refused",
        arguments: ["A", "A===", "AA=", "AAAA=", "AAAA====", "AAAAAA=A", "====", "AA==AA==", "AA A", "AAA\n", "AAé"])
    func refused(text: String) { #expect(Base64.decode(text) == nil && Base64.decodeCanonical(text) == nil) }
}
