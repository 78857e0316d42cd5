// SPDX-License-Identifier: Apache-2.0

import HTTPEvents
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

struct PlainEventTests {
    private let topic = Topic()

    @Test(
        "each object is stored as it was written, however the body lists them",
        arguments: [" [ A , B ]\n", "A\nB", "A\r\n\r\nB\r\n", "AB", "\u{feff}A\n\u{feff}B\n"])
    func lists(layout: String) throws {
        let objects = [#"{"n": 1.50e+3, "s": "é\"}\u00e9"}"#, #"{"l":[true,null,{}]}"#]
        let body = layout.map { $0 == "A" ? objects[0] : $0 == "B" ? objects[1] : String($0) }.joined()
        #expect(try topic.post(body).map { $0.value?.string } == objects)
    }

    @Test("UTF-16, gzip and GitHub's form are undone")
    func wrappings() throws {
        let json = #"{"a":"é +"}"#
        let utf16: [UInt8] = [0xff, 0xfe] + json.utf16.flatMap { [UInt8($0), 0] }
        let gzip = Compressor().compress(SharedBytes(json), codec: .gzip).array
        let form = ["content-type": "application/x-www-form-urlencoded"]
        let records = try [
            topic.post(bytes: utf16), topic.post(bytes: gzip, headers: ["content-encoding": "gzip"]),
            topic.post("payload=%7B%22a%22%3A%22%C3%A9+%2B%22%7D", headers: form), topic.post(json, headers: form),
        ]
        #expect(records.map { $0.first?.value?.string } == [json, json, json, json])
    }

    @Test(
        "invalid JSON is refused with its record",
        arguments: ["01", "1.", "-", "1e", "tru", "'a'", #""\x""#, #""\u12""#, "\"\t\"", "[1,]", "[1}", "{a:1}", "1,"])
    func syntax(value: String) { #expect(refusal(try topic.post("{}\n{\"a\":\(value)}")) == "400 1") }

    @Test(
        "JSON that common producers write is stored as it was sent, but is not encoded with a schema",
        arguments: [
            (#"{"a":1,"\u0061":2}"#, "400 1 a"), (#"{"b":[{"a":1,"a":2}]}"#, "400 1"), (#"{"a":"\ud83d"}"#, "400 1"),
            (#"{"a":[NaN,-Infinity]}"#, "400 1"),
        ])
    func ambiguities(record: String, expected: String) throws {
        #expect(try topic.post("[\(record), {}, \(record)]").map { $0.value?.string } == [record, "{}", record])
        topic.register(.json, "{}")
        #expect(refusal(try topic.post("{}\n" + record)) == expected)
    }

    @Test("a key is read beside such JSON, but not from it")
    func keyBesideAmbiguities() throws {
        #expect(try topic.post(#"{"x":NaN,"x":1,"a":{"b":7}}"#, query: ["key": "a.b"]).first?.key?.string == "7")
        for record in [
            #"{"a":{"b":1,"b":2}}"#, #"{"a":{"b":1},"a":{}}"#, #"{"a":{"b":NaN}}"#, #"{"a":{"b":"\ud83d"}}"#,
        ] {
            #expect(refusal(try topic.post(record, query: ["key": "a.b"])).hasPrefix("400 0"))
        }
    }

    @Test("a body that is cut short anywhere is refused")
    func prefixes() {
        let body = Array(#"[{"a":"é\u00e9","b":[-1.5e3,false]},{}]"#.utf8)
        for count in body.indices { #expect(refusal(try topic.post(bytes: Array(body[..<count]))).hasPrefix("400")) }
    }

    @Test("other content is refused")
    func otherContent() {
        #expect(refusal(try topic.post("[{},null]")) == "422 1")
        #expect(refusal(try topic.post("[{}] {}")) == "400")
        #expect(refusal(try topic.post(bytes: Array("{\"".utf8) + [0xe9] + Array("\":1}".utf8))) == "400 0")
        #expect(refusal(try topic.post("{}", headers: ["content-type": "text/csv"])) == "415")
        #expect(refusal(try topic.post("{}", headers: ["content-encoding": "br"])) == "415")
        #expect(refusal(try topic.post("{}", headers: ["content-encoding": "gzip"])) == "400")
    }

    @Test("the limits hold for records, depth, decompressed bytes and repeated headers")
    func limits() throws {
        let most = String(repeating: "{}", count: EventLimits.recordCountMax)
        #expect(try topic.post(most).count == EventLimits.recordCountMax)
        #expect(refusal(try topic.post(most + "{}")) == "413")
        #expect(refusal(try topic.post(most, headers: ["tracestate": String(repeating: "x", count: 900)])) == "413")
        #expect(refusal(try topic.post(String(repeating: "[", count: 100_000))) == "400 0")
        let spaces = SharedBytes([UInt8](repeating: 0x20, count: EventLimits.bodyByteCountMax + 1))
        let gzip = Compressor().compress(spaces, codec: .gzip).array
        #expect(refusal(try topic.post(bytes: gzip, headers: ["content-encoding": "gzip"])) == "413")
    }

    @Test("the key is the text of a field, and every record needs it")
    func keys() throws {
        let body = #"{"a":{"b":"\u00e9"},"ab":0} {"a.b":7,"a":{"b":8}} {"\u0061":{"b":{"y":1, "x":2}}}"#
        #expect(try topic.post(body, query: ["key": "a.b"]).map { $0.key?.string } == ["é", "7", #"{"x":2,"y":1}"#])
        #expect(refusal(try topic.post(#"{"a":1} {"a":null}"#, query: ["key": "a"])) == "422 1 a")
        #expect(refusal(try topic.post(#"{"a":1}"#, query: ["key": "a."])) == "422 0 a.")
        #expect(refusal(try topic.post(#"{"a":1,"a":2}"#, query: ["key": "a"])) == "400 0 a")
    }

    @Test("a webhook's event name is kept, and its credentials are not")
    func headers() throws {
        let sent = ["x-github-event": "push", "x-hub-signature-256": "s", "authorization": "a", "cookie": "c"]
        #expect(try topic.post("{}", headers: sent).map(\.headerTexts) == [["x-github-event=push"]])
        #expect(refusal(try topic.post("{}", headers: ["webhook-id": "M\u{fffd}ller"])) == "400")
    }

    @Test("an answer has null for each record that is not confirmed")
    func answers() throws {
        let request = EventRequest(.events, topic: "sales", query: [:], headers: [:], body: Array("{}{}".utf8))
        let stored = StoredEvent(partition: 2, offset: 7, timestamp: .none)
        let answer = EventAnswer(
            to: request, records: try topic.results(of: request),
            outcomes: [.success(stored), .failure(EventRefusal(status: 503, "Later."))])
        #expect(answer.status == 503)
        #expect(
            try JSONValue(parsing: answer.body).text
                == #"{"offsets":[{"partition":2,"offset":7},null],"error_code":503,"message":"Later.","record":1}"#)
    }
}
