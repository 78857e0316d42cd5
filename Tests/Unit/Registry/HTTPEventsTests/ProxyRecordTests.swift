// SPDX-License-Identifier: Apache-2.0

import HTTPEvents
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

struct ProxyRecordTests {
    private let topic = Topic()

    init() {
        topic.register(.avro, #""int""#)
        topic.register(.avro, #""long""#)
        topic.register(.avro, Topic.order, under: "Order")
        topic.register(.avro, #""int""#, under: ":.other:sales-value")
    }

    private func request(_ body: String) -> EventRequest {
        EventRequest(.restProxy(cluster: "c"), topic: "sales", query: [:], headers: [:], body: Array(body.utf8))
    }

    private func send(_ body: String) throws -> EventRecord { try topic.results(of: request(body))[0].get() }

    @Test("a record has the partition, time, headers, key and value that the sender gives")
    func members() throws {
        let event = try send(
            """
            {"partition_id":3,"timestamp":"1970-01-01T00:00:02Z","headers":[{"name":"a","value":"Yg=="},{"name":"a"}],
             "key":{"type":"BINARY","data":"aw=="},"value":{"type":"JSON","data":{"a": 1}}}
            """)
        #expect(event.partition == 3)
        #expect(event.record.timestamp == Timestamp(2_000))
        #expect(event.record.headerTexts == ["a=b", "a=null"])
        #expect([event.record.key?.string, event.record.value?.string] == ["k", #"{"a":1}"#])
    }

    @Test(
        "the sender chooses among the registered schemas",
        arguments: [
            (#""data":1"#, 2), (#""schema_version":1,"data":1"#, 1), (#""schema_id":1,"data":1"#, 1),
            (#""type":"AVRO","schema":"{\"type\": \"int\"}","data":1"#, 1),
            (#""subject":"Order","data":{"id":1,"lines":{"array":[]}}"#, 3),
            (#""subject_name_strategy":"RECORD_NAME","schema_id":3,"data":{"id":1}"#, 3),
        ])
    func choices(members: String, id: Int) throws {
        #expect(try send("{\"value\":{\(members)}}").record.value?[4] == UInt8(id))
    }

    @Test(
        "a part that is contradictory, misspelled or names no usable schema is refused",
        arguments: [
            #""type":"JSON","schema_id":1"#, #""schema_id":1,"schema_version":1"#, #""date":1"#, #""schema_id":3"#,
            #""type":"PROTOBUF""#, #""type":"AVRO","schema":"\"float\"""#, #""subject":":.other:sales-value""#,
        ])
    func refusals(members: String) { #expect(refusal(try send("{\"value\":{\(members)}}")) == "400 0 value") }

    @Test("a decimal is a number or bytes, and a string that could be Base64 or typed by a person is refused")
    func decimals() throws {
        topic.register(.avro, #"{"type":"bytes","logicalType":"decimal","precision":18,"scale":2}"#)
        for data in ["12.50", #""\u0004â""#] {
            #expect(try send(#"{"value":{"data":\#(data)}}"#).record.value?.array.suffix(2) == [0x04, 0xe2])
        }
        for data in [#""12.50""#, #""12""#, #""12,50 EUR""#, #""""#, #""BOI=""#, #""AA==""#, #""<0.01""#] {
            #expect(refusal(try send(#"{"value":{"data":\#(data)}}"#)) == "400 0 value.data")
        }
    }

    @Test("a repeated name or an unpaired surrogate fails only its record, and bad syntax fails the request")
    func ambiguities() throws {
        let good = #"{"value":{"data":1}}"#
        let body = #"{"value":{"data":1,"data":2}}\#(good){"key":{"type":"STRING","data":"\ud83d"}} \#(good)"#
        #expect(try topic.results(of: request(body)).map { (try? $0.get()) != nil } == [false, true, false, true])
        #expect(refusal(try topic.results(of: request(good + #"{"value":1 2}"#))) == "400 1")
    }

    @Test("a schema that the sender may not read looks like one that does not exist")
    func hiddenSchemas() {
        topic.rights = SchemaRights(hasTopic: { _ in false }, mayDescribe: { $1 == "sales" })
        let hidden = #expect(throws: EventRefusal.self) { try send(#"{"value":{"subject":"Order","data":{}}}"#) }
        let absent = #expect(throws: EventRefusal.self) { try send(#"{"value":{"subject":"Other","data":{}}}"#) }
        #expect(hidden == absent)
    }

    @Test("each record gets a report, and a bad one does not stop the next")
    func reports() throws {
        let request = request(#"{"key":{"type":"STRING","data":1}}{"value":{"data":1}}"#)
        let records = try topic.results(of: request)
        let stored = StoredEvent(partition: 0, offset: 5, timestamp: Timestamp(1))
        let answer = EventAnswer(to: request, records: records, outcomes: records.map { $0.map { _ in stored } })
        #expect(answer.status == 200)
        #expect(
            String(decoding: answer.body, as: UTF8.self) == """
                {"error_code":400,"message":"key.data: A string is expected."}\r
                {"error_code":200,"cluster_id":"c","topic_name":"sales","partition_id":0,"offset":5,\
                "timestamp":"1970-01-01T00:00:00.001Z",\
                "value":{"type":"AVRO","size":6,"subject":"sales-value","schema_id":2,"schema_version":2}}\r\n
                """)
    }
}
