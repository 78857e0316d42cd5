// SPDX-License-Identifier: Apache-2.0

import Primitives
import Testing
import Text

@Suite("The lenient dialect of JSON")
struct JSONDialectTests {
    @Test(
        "it reads what common producers write, which the strict one refuses",
        arguments: [
            (#"{"a":1,"b":2,"a":{"c":3,"c":4}}"#, #"{"a":1,"b":2,"a":{"c":3,"c":4}}"#, #"{"a":{"c":4},"b":2}"#),
            ("[NaN, Infinity,-Infinity,-1]", "[NaN,Infinity,-Infinity,-1]", "[null,null,null,-1]"),
            (#""a\ud83d""#, "\"a\u{fffd}\"", "\"a\u{fffd}\""),
            (
                #""\ude00\ud83d\ud83d\ude00\ud83d\n""#, "\"\u{fffd}\u{fffd}😀\u{fffd}\\n\"",
                "\"\u{fffd}\u{fffd}😀\u{fffd}\\n\""
            ),
            (#"{"\ud800":1,"\ud801":2}"#, "{\"\u{fffd}\":1,\"\u{fffd}\":2}", "{\"\u{fffd}\":2}"),
        ])
    func oddities(text: String, whole: String, standard: String) throws {
        let value = try JSONValue(record: SharedBytes(text))
        #expect(value.text == whole && value.standardized.text == standard)
        #expect(throws: ParseError.self) { try JSONValue(parsing: text) }
    }

    @Test(
        "it refuses all other faults",
        arguments: ["Na", "nan", "-NaN", "-", "[Infinit]", "[NaN1]", "+Infinity", #""\ud83d\u12""#, #"{"a":1,}"#, ""])
    func faults(text: String) {
        #expect(throws: ParseError.self) { try JSONValue(record: SharedBytes(text)) }
    }
}
