// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import RecordSearch
import SchemaRegistry
import Testing
import Text

@Suite("Finding people in batches")
struct SubjectSieveTests {
    private func people(_ names: String...) -> SubjectIndex {
        let subjects = names.map { SharedBytes($0) }
        return SubjectIndex(
            key: 7, hashes: subjects.map { SubjectHash.hash(of: $0, under: 7) },
            digestHashes: subjects.map {
                SubjectHash.hash(of: SubjectHash.bytes(of: [SubjectStamps.digest(of: $0)]), under: 7)
            },
            lowercaseHashes: subjects.map { SubjectHash.hash(ignoringCaseOf: $0, under: 7) })
    }

    private func sieve(_ source: SubjectReader.Source?, holdsLetters: Bool = false) -> SubjectSieve {
        SubjectSieve(
            people("ann", "4711", "ann"),
            naming: source.map { SubjectSieve.Naming($0) }, holdsLetters: holdsLetters)
    }

    private func record(_ key: String?, _ value: String?, _ headers: KeyValuePairs<String, String> = [:]) -> Record {
        Record(
            timestamp: Timestamp(1), key: key.map { SharedBytes($0) }, value: value.map { SharedBytes($0) },
            headers: headers.map { RecordHeader(key: SharedBytes($0), value: SharedBytes($1)) })
    }

    private func batch(_ records: [Record], codec: Codec = .none) -> Batch {
        var builder = BatchBuilder(codec: codec)
        for record in records { builder.append(record) }
        return builder.build(using: Compressor(), baseOffset: .zero)
    }

    /// Answers each need of the sieve.
    private func sift(
        _ batch: Batch, with sieve: SubjectSieve, schema: ParsedSchema? = nil,
        origins: [String: SubjectReader.Source] = [:]
    ) -> SubjectSieve.Progress {
        var (sieve, progress) = (sieve, SubjectSieve.Progress(rest: .zero..<batch.header.nextOffset))
        while !progress.rest.isEmpty {
            sieve.sift([batch], &progress)
            switch progress.need {
            case .schema(let missing)?: sieve.note(schema, for: missing)
            case .origin(let name)?: sieve.note(origins[name].map { SubjectSieve.Naming($0) }, ofOrigin: name)
            case nil: break
            }
        }
        return progress
    }

    @Test(
        "only the place where a topic names people makes a hit, for each position that has the name",
        arguments: Codec.allCases)
    func named(codec: Codec) {
        let records = [record("ann", "1"), record("bob", #"{"cents": 4711}"#), record("4711", nil), record(nil, "ann")]
        let progress = sift(batch(records, codec: codec), with: sieve(.key))
        #expect(progress.hits.map(\.offset.rawValue) == [0, 2] && progress.hits.map(\.subjects) == [[0, 2], [1]])
        #expect(progress.readCount == 4 && progress.unreadCount == 0)
        #expect(progress.possibleCount == 1 && progress.firstPossible == Offset(3), "a name elsewhere, but no number")
    }

    @Test("other letter case is possible, whichever of the two has the capitals", arguments: [nil, "key"])
    func letterCase(subject: String?) {
        let sieve = SubjectSieve(
            people("ann@example.com", "Özil"), naming: subject.map { _ in .init(.key) }, holdsLetters: false)
        let progress = sift(batch(["Ann@EXAMPLE.com", "özil", "ÖZIL", "ozil"].map { record($0, "1") }), with: sieve)
        #expect(progress.hits.isEmpty && progress.possibleCount == 3 && progress.possible == SubjectSet([0, 1]))
    }

    @Test("a dead letter is a hit in any topic, whose own subject counts too", arguments: OriginHeader.names)
    func undeclaredLetters(header: String) {
        let records = [record("ann", "1", [header: "orders"]), record("1", "1", [header: "orders", "who": "ann"])]
        let progress = sift(batch(records), with: sieve(.header("who")), origins: ["orders": .key])
        #expect(progress.hits.count == 2 && progress.letterOrigins == ["orders"] && !progress.hasForeignLetters)
    }

    @Test("a stamp and a clear subject are both hits, and a stamp without its secret is not looked at")
    func stamps() throws {
        let stamps = SubjectStamps(secret: 5)
        let values = try [("ann", "1"), ("ann", "2"), ("bob", "1")].map { name, place in
            let stamp = stamps.stamp(SubjectStamps.digest(of: SharedBytes(name)), at: SharedBytes(place))
            return String(decoding: try #require(stamp).array, as: UTF8.self)
        }
        #expect(values[0] != values[1])
        let batch = batch((values + ["ann"]).map { record(nil, "1", ["who": $0]) })
        func counts(secret: UInt128?) -> [Int] {
            let sieve = SubjectSieve(
                people("ann"), naming: .init(.header("who")), holdsLetters: false, stamps: SubjectStamps(secret: secret)
            )
            let progress = sift(batch, with: sieve)
            return [progress.hits.count, Int(progress.unreadCount)]
        }
        #expect([counts(secret: 5), counts(secret: 6), counts(secret: nil)] == [[3, 0], [1, 3], [1, 3]])
    }

    @Test("a captured row that lacks the subject's column, and has the name in another, is a possible match")
    func renamedColumn() {
        let source = #"{"version":"3","connector":"postgresql","name":"shop","table":"t"}"#
        let records = [#""email":"ann""#, #""contact":"ann""#, #""contact":"bob""#].map {
            record(nil, #"{"before":null,"after":{\#($0)},"source":\#(source),"op":"c","ts_ms":1}"#)
        }
        let progress = sift(batch(records), with: sieve(.field("email")))
        #expect(progress.hits.map(\.offset.rawValue) == [0] && progress.possibleCount == 1)
    }

    @Test("without such a place, a name in any key, header, field or word is possible, and never a hit")
    func searched() {
        let records = [
            record("47110", #"{"name": "joann"}"#), record("ann", nil), record(nil, #"{"a": [{"cents": 4711}]}"#),
            record(nil, "x", ["who": "ann"]), record(nil, "1;4711;Rome"), record(nil, #"{"ann": true}"#),
            record(nil, "\u{2}ann"), Record(timestamp: Timestamp(1), key: [0, 0, 0, 0, 0, 0, 0x12, 0x67], value: nil),
        ]
        let progress = sift(batch(records), with: sieve(nil))
        #expect(progress.hits.isEmpty && progress.possibleCount == 6 && progress.firstPossible == Offset(1))
        #expect(progress.possible == SubjectSet([0, 1, 2]) && progress.unreadCount == 1)
    }

    @Test(
        "a name is possible inside a string, in a document inside a string, and behind a prefix",
        arguments: [
            #"{"note": "call ann today"}"#, #"{"body": "{\"who\":\"\\u0061nn\"}"}"#, "customer:4711",
            #"{"link": "/customers/4711/orders"}"#,
        ])
    func nested(value: String) {
        #expect(sift(batch([record(nil, value)]), with: sieve(nil)).possibleCount == 1)
    }

    @Test("a record that an inherited subject does not match is searched")
    func inherited() {
        let sieve = SubjectSieve(
            people("ann"),
            naming: SubjectSieve.Naming(.key, isInherited: true), holdsLetters: false)
        let records = [record("ann", "1"), record("order-1", #"{"who": "ann"}"#), record("bob", "2")]
        let progress = sift(batch(records), with: sieve)
        #expect(progress.hits.map(\.offset.rawValue) == [0] && progress.unreadCount == 0)
        #expect(progress.possibleCount == 1 && progress.firstPossible == Offset(1))
    }

    @Test("a dead letter is read as its origin is")
    func letters() {
        let origin = "myelin.dead.letter.topic"
        let records = [
            record("ann", "1", [origin: "by-key"]), record("4711", "1", [origin: "by-header", "who": "bob"]),
            record("1", "1", [origin: "by-header", "who": "ann"]), record("4711", "1", [origin: "unnamed"]),
        ]
        let progress = sift(
            batch(records), with: sieve(.key, holdsLetters: true),
            origins: ["by-key": .key, "by-header": .header("who")])
        #expect(progress.hits.map(\.offset.rawValue) == [0, 2] && progress.firstPossible == Offset(3))
        #expect(progress.hasForeignLetters)
    }

    @Test("a field is found and shown by its schema, and without that the record is not looked at")
    func decoded() throws {
        let text = #"{"type": "record", "name": "R", "fields": [{"name": "who", "type": "string"}]}"#
        let schema = try ParsedSchema(.avro, SchemaSource(text))
        let batch = batch([Record(timestamp: Timestamp(1), key: [0xff], value: [0, 0, 0, 0, 9, 6, 97, 110, 110])])
        var sieve = sieve(.field("who"))
        sieve.showsHits = true
        let document = try #require(sift(batch, with: sieve, schema: schema).hits.first?.document)
        #expect(document["value"] == ["who": "ann"] && document["key"] == "/w==" && document["keyFormat"] == "base64")
        let blind = sift(batch, with: sieve)
        #expect(blind.hits.isEmpty && blind.unreadCount == 1)
    }

    @Test("the records of a damaged batch are not looked at")
    func damage() throws {
        var bytes = batch([record("ann", "1"), record("bob", "2")]).bytes.array
        bytes[bytes.count - 1] ^= 1
        #expect(sift(try Batch(parsing: SharedBytes(bytes)), with: sieve(.key)).unreadCount == 2)
    }
}
