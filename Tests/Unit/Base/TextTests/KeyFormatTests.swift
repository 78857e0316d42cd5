// SPDX-License-Identifier: Apache-2.0

import Primitives
import Testing
import Text

@Suite("The formats of keys")
struct KeyFormatTests {
    @Test(
        "a binary key and its text lead to each other",
        arguments: [
            (KeyFormat.int, "-2", "fffffffe"), (.long, "25264643", "0000000001818203"),
            (.uuid, "00112233-4455-6677-8899-aabbccddeeff", "00112233445566778899aabbccddeeff"),
        ])
    func roundTrip(format: KeyFormat, text: String, stored: String) throws {
        let key = try #require(format.key(from: text.uppercased()))
        #expect(key.array.hexadecimal == stored && format.text(of: key) == text)
        #expect(format.text(of: key.slice(1..<key.count)) == nil)
    }

    @Test("a text that would not come back is no key", arguments: ["007", "+7", "7.0", "", "2147483648", "0-0-0-0-7"])
    func refusals(text: String) {
        #expect(KeyFormat.int.key(from: text) == nil && KeyFormat.uuid.key(from: text) == nil)
    }
}
