// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import LakeWorker
import Primitives
import SchemaRegistry
import Tenancy
import Testing
import Text

@Suite("What an order decides about a table's row")
struct TableOrderTests {
    private static let topic = TopicID(high: 1, low: 2)
    private let schema = RowWriter(topic: "sales", maskedFields: [], schema: nil).schema

    /// For the key `ann`, up to offset 10 and the time 1,000.
    private func order(version: Int = 2, _ more: String = #""lettersOf":[]"#) throws -> TableOrder {
        let hash = String(SubjectHash.hash(of: SharedBytes("ann"), under: 7), radix: 16)
        return try TableOrder(
            #"{"version":\#(version),"id":"a","subjectField":"key","key":"7","hashes":["0","\#(hash)"],"#
                + #""orderedAt":1000,"topics":[{"name":"sales","id":"\#(Self.topic)","ends":[10],\#(more)}]}"#,
            for: Self.topic)
    }

    private func decide(
        _ order: TableOrder, key: String, offset: Int = 5, time: Int = 500, origin: String? = nil
    ) throws -> TableOrder.Decision {
        func id(_ column: OwnColumn) -> String { "\(column.field(in: schema)?.id ?? 0)" }
        let parts = try #require(OwnColumn.headers.field(in: schema)).type.children.flatMap(\.type.children)
        let headers = (origin.map { [$0] } ?? []).map { name in
            JSONValue([("\(parts[0].id)", JSONValue.string("__dlq.errors.topic")), ("\(parts[1].id)", .string(name))])
        }
        let line = JSONValue([
            (id(.offset), JSONValue(offset)), (id(.timestamp), JSONValue(time * 1_000)),
            (id(.tombstone), .boolean(false)),
            (id(.key), .string(key)), (id(.headers), .array(headers)),
        ])
        let row = StoredRow(line, in: RowLayout(schema))
        return order.decide(row, order.sieve(RegistryImage(), masked: .noRows, secret: nil).read(row))
    }

    @Test("it erases what was written before it, by offset or by time, and keeps a person who has come back")
    func reach() throws {
        #expect(try decide(order(), key: "ann", time: 2_000) == .erase([1]))
        #expect(try decide(order(), key: "ann", offset: 10) == .erase([1]))
        #expect(try decide(order(), key: "ann", offset: 10, time: 2_000) == .keep)
        #expect(try decide(order(), key: "bob") == .keep)
        #expect(try decide(order(#""lettersOf":[],"knownEnds":[3]"#), key: "ann", time: 2_000) == .askTopic)
    }

    @Test("its ends do not bound lost rows, and a replay spares a person who has come back")
    func lostRows() throws {
        let grown = OwnColumn.generation.added(to: schema, lastColumnID: 0)
        var lost = LostRows()
        lost.lose(0..<50, of: 0, ending: 0, at: Timestamp(3_000))
        func erases(generation: Int, offset: Int, time: Int, isReplay: Bool) throws -> Bool {
            let cells: [(OwnColumn, JSONValue)] = [
                (.generation, JSONValue(generation)), (.offset, JSONValue(offset)),
                (.timestamp, JSONValue(time * 1_000)), (.tombstone, .boolean(false)), (.key, .string("ann")),
            ]
            let row = StoredRow(JSONValue(cells.map { ("\($0.field(in: grown)?.id ?? 0)", $1) }), in: RowLayout(grown))
            let reading = try order().sieve(RegistryImage(), masked: .noRows, secret: nil).read(row)
            return try order().decide(row, reading, lost: lost, isReplay: isReplay) == .erase([1])
        }
        #expect(try erases(generation: 0, offset: 20, time: 2_000, isReplay: false))
        #expect(try erases(generation: 0, offset: 20, time: 9_000, isReplay: true))
        #expect(try !erases(generation: 0, offset: 20, time: 2_000, isReplay: true))
        #expect(try !erases(generation: 1, offset: 5, time: 4_000, isReplay: true))
        #expect(try erases(generation: 1, offset: 5, time: 4_000, isReplay: false))
    }

    @Test("it erases the earlier rows of an erased key, and doubts a subject in other letter case")
    func keysAndCase() throws {
        let key = ErasedKey(SubjectHash.hash(of: SharedBytes("seat"), under: 7), in: PartitionIndex(0), at: Offset(6))
        let compacted = try order(#""lettersOf":[],"erasedKeys":"\#(Base64.encode(ErasedKey.bytes(of: [key]).array))""#)
        #expect(try decide(compacted, key: "seat") == .erase([]))
        #expect(try decide(compacted, key: "seat", offset: 7) == .keep)
        #expect(try decide(compacted, key: "other seat") == .keep)
        #expect(try decide(order(), key: "Ann") == .askTopic)
    }

    @Test("an order that compares raw bytes removes no more than that, and a later version is refused")
    func versions() throws {
        #expect(try decide(order(), key: #"{"id":"ann"}"#) == .erase([1]))
        #expect(try decide(order(version: 1), key: #"{"id":"ann"}"#) == .keep)
        #expect(throws: (any Error).self) { try order(version: 3) }
    }

    @Test("another topic's dead letter stays, and no row is erased by a key that may name somebody else")
    func copies() throws {
        let letters = try order(#""lettersOf":["orders"]"#)
        #expect(try decide(letters, key: "ann", origin: "orders") == .erase([1]))
        #expect(try decide(letters, key: "ann", origin: "refunds") == .keep)
        #expect(try decide(letters, key: "ann", origin: "") == .askTopic, "a mask has emptied the header")
        #expect(try decide(letters, key: "ann") == .askTopic)
        #expect(try decide(order(#""lettersOf":[],"isDerived":true"#), key: "ann") == .askTopic)
    }
}
