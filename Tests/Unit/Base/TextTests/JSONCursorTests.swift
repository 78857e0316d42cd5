// SPDX-License-Identifier: Apache-2.0

import Primitives
import Testing
import Text

@Suite("The JSON cursor")
struct JSONCursorTests {
    /// Why the text is refused; nil if it is not. A check and a parse have to agree about that.
    private func refusal(of text: String) -> String? {
        let bytes = SharedBytes(text)
        var (cursor, names) = (JSONCursor(bytes), JSONNames())
        var (checked, parsed): (ParseError?, ParseError?)
        do {
            _ = try cursor.checkValue(&names)
            try cursor.finish()
        } catch {
            checked = error.error(in: bytes)
        }
        do { _ = try JSONValue(parsing: text) } catch { parsed = error }
        #expect(checked == parsed, "\(text)")
        return checked?.message
    }

    @Test(
        "a name is repeated however it is spelled",
        arguments: [
            ("a", #"\u0061"#), ("", ""), (#"\n"#, #"\u000A"#), ("8 bytes!", #"8 bytes\u0021"#),
            ("é and a longer text", #"\u00e9 and a longer text"#), ("😀", #"\ud83d\ude00"#),
        ])
    func spellings(name: String, same: String) {
        for (first, second) in [(name, same), (same, name)] {
            #expect(refusal(of: #"{"\#(first)":{"x":1},"x":2,"\#(second)":3}"#)?.contains("two members") == true)
            #expect(refusal(of: #"{"\#(first)":{"\#(second)":1},"x":[{"\#(first)":1},{"\#(second)":1}]}"#) == nil)
        }
    }

    @Test("names that have the same hash stay different")
    func collisions() {
        #expect(refusal(of: #"{"b":1,"a":2,"\u0000a":3,"c":4}"#) == nil)
        #expect(refusal(of: #"{"b":1,"a":2,"\u0000a":3,"b":4}"#) == "The object has two members 'b'.")
    }

    @Test("a repeated name is found among any number of others", arguments: [1, 128, 255, 256, 257, 600])
    func wideObjects(count: Int) {
        let members = (0..<count).map { "\"m\($0)\":0" }.joined(separator: ",")
        #expect(refusal(of: #"{\#(members),"a":{\#(members)},"b":0}"#) == nil)
        for name in ["m0", "m\(count - 1)"] {
            let expected = "The object has two members '\(name)'."
            #expect(refusal(of: #"{\#(members),"a":{\#(members)},"\#(name)":0}"#) == expected)
            #expect(refusal(of: #"{\#(members),"a":{\#(members),"\#(name)":0}}"#) == expected)
        }
    }

    @Test("quotes, escapes and invalid bytes are found at any place in a string", arguments: 0...17)
    func places(count: Int) throws {
        let start = "é" + String(repeating: "x", count: count)
        for end in ["", String(repeating: " ", count: 16)] {
            #expect(try JSONValue(parsing: #""\#(start)\"]"\#(end)"#) == .string(start + "\"]"))
            #expect(refusal(of: "\"\(start)\u{1f}\"\(end)") == "A control character in a string has to be escaped.")
            #expect(refusal(of: #""\#(start)\ud83d"\#(end)"#) == "The string has an unpaired surrogate.")
            let latin = SharedBytes(Array("\"\(start.dropFirst())".utf8) + [0xe9] + Array("\"\(end)".utf8))
            var (cursor, names) = (JSONCursor(latin), JSONNames())
            #expect(throws: JSONFault.self) { try cursor.checkValue(&names) }
        }
    }

    @Test("a document that is cut short anywhere is refused, and has no end")
    func prefixes() {
        let text = #"{"a":"\u00e9\\","b":[-1.5e3,false,{"]":"\"}"}]}"#
        for count in 0...text.count {
            var cursor = JSONCursor(SharedBytes(String(text.prefix(count))))
            #expect(cursor.skipValue() == (count == text.count ? 0..<count : nil))
            #expect((refusal(of: String(text.prefix(count))) == nil) == (count == text.count))
        }
    }

    @Test("skipping finds the names and values of an object, and does not check them")
    func skipping() {
        let bytes = SharedBytes(#" { "a" : [ NaN, "]" ] , "a":-1 ,"\"":null} "#)
        var cursor = JSONCursor(bytes)
        cursor.take("{")
        var items: [String] = []
        while let place = cursor.skipItem() { items.append(bytes.text(in: place)) }
        #expect(items == [#""a""#, #"[ NaN, "]" ]"#, #""a""#, "-1", #""\"""#, "null"])
    }
}
