// SPDX-License-Identifier: Apache-2.0

import HTTPFrontEnd
import Primitives
import Testing
import Text

@Suite("Keys in the path of a lookup")
struct RequestedKeyTests {
    private func name(_ key: SharedBytes, _ format: KeyFormat = .auto) -> KeyName {
        KeyName(plain: key, format: format)
    }

    /// 200 if the path finds the topic's only key, and otherwise the status of the refusal.
    private func status(_ path: String, _ key: KeyName, _ format: KeyFormat = .auto) throws -> Int {
        let requested = try RequestedKey(path: path)
        if requested.names(among: [key.form], format: format).map(\.bytes).contains(key.bytes) { return 200 }
        return requested.doubt(among: [key.form], format: format)?.status ?? 404
    }

    @Test(
        "an aggregate's key is found however its escapes are spelled",
        arguments: [
            ("Rome/A1", "Rome/A1", 200), ("%52ome/A%31", "Rome/A1", 200), ("New%20York/A%2f1", "New%20York/A%2F1", 200),
            ("K%c3%b6ln", "K%C3%B6ln", 200), ("Köln", "K%C3%B6ln", 200), ("a+b/", "a%2Bb/", 200), ("%00", "%00", 200),
            ("2027-01-09T10%3A05%3a00Z", "2027-01-09T10:05:00Z", 200), ("New%2520York", "New%20York", 404),
            ("Rome/A2", "Rome/A1", 404), ("Rome%2FA1", "Rome/A1", 400), ("A/1", "A%2F1", 400),
            ("", "%C0", 200), ("%C0", "%C0", 200), ("''", "%C0", 404), ("''", "%27%27", 200), ("/", "/", 200),
            ("a%c0%80/%00", "a%C0%80/%00", 200), ("%00", "%C0%80", 404), ("%00", "%C0", 404),
        ])
    func groups(path: String, key: String, status expected: Int) throws {
        #expect(try status(path, KeyName(groups: SharedBytes(key))) == expected)
    }

    @Test(
        "any other key is the decoded path, and JSON has one spelling",
        arguments: [
            ("New%20York", "New York", 200), ("New%20York", "New%20York", 404), ("New%2520York", "New%20York", 200),
            ("a/b/", "a/b/", 200), ("a%2Fb", "a/b", 200), ("", "", 200), ("7", #"{"id": 7}"#, 200),
            ("7", #"{"id": "7"}"#, 200), ("8", #"{"id": 7}"#, 404), ("Köln", #""K\u00f6ln""#, 200),
            (#"{"b":2,%20"a":1}"#, #"{"a": 1, "b": 2}"#, 200), (#"{"a":1,"b":3}"#, #"{"a": 1, "b": 2}"#, 404),
            ("1/2", #"{"a": 1, "b": 2}"#, 400), (#"{"ID":7}"#, #"{"id": 7}"#, 400),
        ])
    func plain(path: String, key: String, status expected: Int) throws {
        #expect(try status(path, name(SharedBytes(key))) == expected)
    }

    @Test("a binary number is found by its bytes or by the topic's format, and is never reported as missing")
    func numbers() throws {
        let seven: SharedBytes = [0, 0, 0, 7]
        #expect(try status("7", name(seven)) == 409)
        #expect(try status("%00%00%00%07", name(seven)) == 200)
        #expect(try status("%00%00%00%08", name(seven)) == 404)
        #expect(try status("7", name(seven, .int), .int) == 200)
        #expect(try status("8", name(seven, .int), .int) == 404)
        let uuid = name(SharedBytes(Array(repeating: 0xab, count: 16)), .uuid)
        #expect(try status("ABABABAB-ABAB-ABAB-ABAB-ABABABABABAB", uuid, .uuid) == 200)
    }

    @Test("a short form finds nothing in a topic whose keys have several forms")
    func mixedForms() throws {
        let (key, requested) = (name(SharedBytes(#"{"id": 7}"#)), try RequestedKey(path: "7"))
        #expect(!requested.names(among: [key.form, .text], format: .auto).map(\.bytes).contains(key.bytes))
        #expect(requested.abbreviated(among: [key.form, .text]).contains(key))
    }

    @Test("a broken escape is refused", arguments: ["50%", "%zz", "a/%4"])
    func escapes(path: String) {
        #expect(#expect(throws: ReaderRefusal.self) { try RequestedKey(path: path) }?.status == 400)
    }
}
