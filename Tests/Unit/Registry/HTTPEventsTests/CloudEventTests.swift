// SPDX-License-Identifier: Apache-2.0

import HTTPEvents
import Primitives
import RecordBatch
import SchemaRegistry
import Testing

struct CloudEventTests {
    private let topic = Topic()
    private let binary = ["ce-specversion": "1.0", "ce-id": "1", "ce-source": "/s", "ce-type": "t"]
    private let structured = ["content-type": "Application/CloudEvents+JSON; charset=utf-8"]
    private let stored = ["ce_id=1", "ce_source=/s", "ce_specversion=1.0", "ce_type=t"]

    private func event(_ members: String = "") -> String {
        #"{"specversion":"1.0","id":"1","source":"/s","type":"t"\#(members)}"#
    }

    @Test("binary mode keeps the body, and decodes the attributes once")
    func binaryMode() throws {
        var headers = binary
        headers["content-type"] = "image/png"
        headers["ce-x"] = #""\"%E2%82%ac %2541 5%""#
        let record = try #require(try topic.post(bytes: [0xff, 0], headers: headers).first)
        #expect(record.value?.array == [0xff, 0])
        #expect(record.headerTexts == stored + ["ce_x=\"€ %41 5%", "content-type=image/png"])
        #expect(try topic.post("", headers: binary).map(\.value) == [nil])
        headers["ce-x"] = "%C0%A0"
        #expect(refusal(try topic.post("", headers: headers)) == "400 0 x")
    }

    @Test("an attribute whose bytes the HTTP parser has replaced is refused")
    func replacedBytes() throws {
        func subject(_ text: String) throws -> String? {
            let headers = binary.merging(["ce-subject": text]) { $1 }
            return try topic.post("", query: ["key": "subject"], headers: headers).first?.key?.string
        }
        #expect(refusal(try subject("M\u{fffd}ller") as Any) == "400 0 subject")
        #expect(try ["Müller", "M%C3%BCller", "%EF%BF%BD"].map(subject) == ["Müller", "Müller", "\u{fffd}"])
    }

    @Test("an event's data may repeat a name, but its attributes may not")
    func repeatedNames() throws {
        let sent = event(#","data":{"k":7,"a":NaN,"a":2}"#)
        let record = try topic.post(sent, query: ["key": "data.k"], headers: structured).first
        #expect(record?.value?.string == sent && record?.key?.string == "7")
        #expect(refusal(try topic.post(event(#","id":"2""#), headers: structured)) == "400 0 id")
    }

    @Test("a batch becomes one structured record for each event")
    func batches() throws {
        let events = [event(#","partitionkey":"k""#), event()]
        let records = try topic.post(
            "[\(events[0]), \(events[1])]", query: ["key": "partitionkey"],
            headers: ["content-type": "application/cloudevents-batch+json"])
        #expect(records.map { $0.value?.string } == events)
        #expect(records.map { $0.key?.string } == ["k", nil])
        #expect(records.last?.headerTexts == ["content-type=application/cloudevents+json"])
    }

    @Test("with a schema, both modes give the same binary record")
    func schemas() throws {
        topic.register(.avro, Topic.order)
        let query = ["key": "data.id"]
        let records = try topic.post(#"{"id":7}"#, query: query, headers: binary)
        #expect(records.first?.key?.string == "7")
        #expect(records.first?.headerTexts == stored + ["content-type=application/avro"])
        for data in [#","data":{"id":7}"#, #","data_base64":"eyJpZCI6N30=""#] {
            #expect(try topic.post(event(data), query: query, headers: structured) == records)
        }
        #expect(refusal(try topic.post(event(), headers: structured)) == "422 0 data")
        #expect(refusal(try topic.post(event(#","data":{"id":"x"}"#), headers: structured)) == "422 0 data.id")
    }

    @Test("an incomplete or ambiguous event is refused")
    func refusals() {
        #expect(refusal(try topic.post("{}", headers: ["ce-id": "1"])) == "400 0 specversion")
        #expect(refusal(try topic.post(event(#","id":"2""#), headers: structured)) == "400 0 id")
        #expect(refusal(try topic.post(event(#","data_base64":"","data":1"#), headers: structured)) == "400 0 data")
        #expect(refusal(try topic.post("{}", query: ["key": "subject"], headers: binary)) == "422 0 subject")
        #expect(refusal(try topic.post("", headers: ["content-type": "application/cloudevents+avro"])) == "415")
    }
}
