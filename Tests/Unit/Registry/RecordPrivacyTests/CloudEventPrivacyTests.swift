// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

@Suite("Masks and subjects in CloudEvents")
struct CloudEventPrivacyTests {
    enum Mode: CaseIterable { case binary, structured, base64 }

    private static let address = "ann@secret.example"
    private static let sale = #"{"customer":{"id":"c1"},"name":"Annabel","email":"\#(address)"}"#

    private let topic = Topic()

    private func event(_ mode: Mode, _ data: String = sale, _ more: [String: String] = [:]) -> Record {
        let attributes = ["specversion": "1.0", "id": "e7", "type": "sold", "source": "/shop"]
            .merging(more) { $1 }.sorted { $0.key < $1.key }
        guard mode != .binary else {
            var record = Record(json: data)
            record.headers = attributes.map { RecordHeader(key: SharedBytes("ce_\($0)"), value: SharedBytes($1)) }
            return record
        }
        let content: JSONValue =
            mode == .base64
            ? ["data_base64": .string(Base64.encode(data.utf8))]
            : ["data": (try? JSONValue(parsing: data)) ?? .string(data)]
        return Record(json: JSONValue.object(attributes.map { JSONMember($0, .string($1)) }).adding(content).text)
    }

    /// All that a masked reader can read.
    private func shown(_ record: Record, _ fields: String) throws -> String {
        let masked = try #require(try topic.mask(record, fields))
        let value = try JSONValue(parsing: masked.value?.array ?? [])
        let data = value["data_base64"]?.stringValue.flatMap(Base64.decode).map { SharedBytes($0) }
        return ([masked.key, masked.value, data] + masked.headers.map(\.value)).compactMap { $0?.string }.joined(
            separator: " ")
    }

    @Test(
        "a mask finds an attribute by its name and by its header's", arguments: Mode.allCases,
        ["subject", "ce_subject"])
    func attribute(mode: Mode, mask: String) throws {
        var record = event(mode, Self.sale, ["subject": "bob-the-buyer", "source": "/users/bob-the-buyer"])
        record.key = SharedBytes("bob-the-buyer")
        let text = try shown(record, mask)
        #expect(!text.contains("bob") && text.contains("Annabel") && text.contains("sold"))
    }

    @Test("a mask may begin at the data", arguments: Mode.allCases, ["name", "data.name", "data"])
    func data(mode: Mode, mask: String) throws {
        let text = try shown(event(mode, Self.sale, ["subject": "Annabel"]), mask)
        #expect(!text.contains("Annabel") && text.contains("sold"))
        #expect(text.contains(Self.address) == (mask != "data"))
    }

    @Test("a path through the data spares the attributes, and records that are no events", arguments: Mode.allCases)
    func spared(mode: Mode) throws {
        #expect(try shown(event(mode), "data.id").contains("e7"))
        #expect(try shown(Record(json: Self.sale), "data.id") == Self.sale)
        #expect(try shown(event(mode, #"{"age":10}"#), "age").contains("1.0"))
    }

    @Test("attributes and the key lose what repeats a masked value, also in a search", arguments: Mode.allCases)
    func repeats(mode: Mode) throws {
        var record = event(mode, Self.sale, ["subject": Self.address, "source": "/users/ann%40secret.example"])
        #expect(try !shown(record, "email").contains("secret"))
        record.key = SharedBytes(Self.address)
        #expect(try !shown(record, "email").contains("secret"))
        let mask = TopicMask(fields: ["email"], scope: topic.scope)
        let searched = topic.masker.viewing(by: mask, registry: topic.image, isLatest: true) {
            $0.remainder(toSearch: record, WorkBudget())?.record
        }
        #expect(searched?.key == nil && searched?.value?.string.contains("secret") == false)
    }

    @Test("unreadable data is withheld, and a bare string is blanked", arguments: Mode.allCases)
    func unreadable(mode: Mode) throws {
        let record = event(mode, "<name>Annabel</name>", ["datacontenttype": "text/xml", "subject": "c1"])
        #expect(try topic.mask(record, "name") == nil)
        #expect(topic.subjects(.field("name"), of: record) == nil)
        #expect(topic.subjects(.field("subject"), of: record) == ["c1"])
        #expect(try !shown(event(mode, #""Annabel""#), "data.name").contains("Annabel"))
    }

    @Test("a subject is found in the data or in an attribute", arguments: Mode.allCases)
    func subjects(mode: Mode) {
        let record = event(mode, Self.sale, ["subject": "c1"])
        for path in ["customer.id", "data.customer.id", "subject"] {
            #expect(topic.subjects(.field(path), of: record) == ["c1"], "\(path)")
        }
        #expect(topic.subjects(.header("ce_subject"), of: record) == ["c1"])
        #expect(topic.subjects(.field("id"), of: event(mode, #"{"id":"c1"}"#)) == ["c1"])
        #expect(topic.subjects(.field("id"), of: record) == nil)
    }

    @Test("an attribute loses a value of masked data that is JSON in a string")
    func quotedData() throws {
        let record = event(.structured, JSONValue.string(Self.sale).text, ["source": "/users/\(Self.address)"])
        #expect(try !shown(record, "data").contains("secret"))
    }

    @Test("data with a schema follows the same paths")
    func schema() throws {
        let version = topic.register(.avro, avroRecord("Sale", ["name": #""string""#]))
        var binary = event(.binary)
        let data = try topic.encode(#"{"name":"Annabel"}"#, version)
        binary.value = data
        #expect(try topic.decode(topic.mask(binary, "data.name")?.value, version) == ["name": ""])
        #expect(try topic.mask(Record(value: data), "data.name")?.value == data)
        let encoded = event(.base64, data.string)
        #expect(try !shown(encoded, "data.name").contains("Annabel"))
        for record in [binary, encoded] { #expect(topic.subjects(.field("data.name"), of: record) == ["Annabel"]) }
    }
}
