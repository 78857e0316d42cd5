// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing
import Text

@Suite("Events that contradict a current state", .needsDuckDB)
struct ContradictionTests {
    @Test("flattened events delete rows and fill placeholders", arguments: [TestStream.Form.flattened, .flattenedJSON])
    func flattened(form: TestStream.Form) async throws {
        let stream = try TestStream(form)
        try await stream.apply([stream.line("c", 1, "long"), stream.line("c", 2, "b"), stream.line("c", 3, "c")])
        try await stream.apply([
            stream.line("u", 1, TestStream.placeholder), stream.line("d", 2), stream.line("d", 3),
            stream.line("c", 3, TestStream.placeholder),
        ])
        #expect(try await stream.state() == ["1=long", "3=\(TestStream.placeholder)"])
        #expect(stream.count(.incomplete) == 1 && stream.survey.keyTimes.count == 1)
    }

    @Test(
        "a placeholder in an array of dates is filled, and a null that may hide a large array is counted",
        arguments: [TestStream.Form.typed, .schemaless])
    func arrays(form: TestStream.Form) async throws {
        let stream = try TestStream(form)
        let large = Array(20_000..<20_100)
        let placeholder = TestStream.placeholder.utf8.map { Int($0) }
        let numbers: [[Int]?] = [large, large, [1], nil]
        var lines = numbers.enumerated().map { stream.line("c", $0, arrays: [25: $1, 40: large]) }
        // Only the second update has its former row, so its null is meant.
        lines += (0..<4).map { stream.line("u", $0, before: $0 == 1 ? "" : nil, arrays: [25: nil, 40: placeholder]) }
        try await stream.apply(lines)
        try await stream.expire(lines)
        let rows = try await stream.rows()
        let days = JSONValue.array(large.map { JSONValue($0) })
        #expect(rows.count == 4)
        for row in rows {
            #expect(row["40"] == days)
            #expect(row["25"] == nil || row["25"] == .null)
        }
        #expect([stream.count(.nulled), stream.count(.incomplete)] == [1, 0])
        try await stream.apply([stream.line("u", 0, arrays: [25: [2], 40: large])])
        #expect(stream.count(.nulled) == 0)
    }

    @Test("the survey tells when keys and rows of JSON last had each set of fields")
    func fields() async throws {
        let stream = try TestStream(.schemaless)
        var lines = [stream.line("c", 1), stream.line("c", 2), stream.line("u", 1, arrays: [25: nil])]
        stream.keyName = "item_id"
        lines += [stream.line("d", 2), stream.line("x", 2)]
        try await stream.apply(lines)
        #expect(stream.survey.keyTimes.values.sorted() == [3, 4] && stream.survey.rowTimes.values.sorted() == [2, 3])
        let times = try #require(stream.basis?.columns.first { $0.fieldID == StateLayout.Tally.time.id })
        let file = DataFile(path: "", day: 1, recordCount: 2, byteCount: 0, columns: [times])
        #expect(file.range(ofLong: times.fieldID) == 3...3)
    }

    @Test("an insert over a row that no delete names is counted until a whole snapshot, but a repeated one is not")
    func missedDeletes() async throws {
        let stream = try TestStream(.typed)
        try await stream.apply([
            stream.line("c", 1, "truncated"), stream.line("c", 2, "a", position: 90),
            stream.line("u", 2, "b", position: 91), stream.line("r", 3, "a", snapshot: "incremental", position: 93),
        ])
        try await stream.apply([
            stream.line("c", 1, "new"), stream.line("c", 2, "a", position: 90), stream.line("u", 2, "b", position: 91),
            stream.line("c", 3, "a", position: 92),
        ])
        try await stream.apply([stream.line("d", 1), stream.line("x", 1), stream.line("u", 3, "b")])
        #expect(try await stream.state() == ["2=b", "3=b"])
        #expect(stream.count(.displaced) == 1)
        try await stream.apply([
            stream.line("r", 2, "b", snapshot: "first"), stream.line("r", 3, "b", snapshot: "last"),
        ])
        #expect(stream.count(.displaced) == 0)
    }

    @Test(
        "rows that shift under a deferrable key stay, through repeated events, passes of any size, and retention",
        arguments: [TestStream.Form.typed, .schemaless])
    func shiftedKeys(form: TestStream.Form) async throws {
        let stream = try TestStream(form)
        var tables = (0..<40).map { ShiftedTable(keys: 6 * $0..<6 * $0 + 6, seed: UInt64($0)) }
        let parts = tables.indices.map { tables[$0].lines(of: stream, partCount: 4) }
        for index in 0..<4 { try await stream.apply(parts.flatMap { $0[index] }) }
        let wanted = tables.flatMap { $0.rows.map { "\($0)=\($1)" } }.sorted()
        for isExpired in [false, true] {
            if isExpired { try await stream.expire(parts.flatMap { $0.joined() }) }
            let found = try await stream.state()
            #expect(Set(found).symmetricDifference(wanted).sorted() == [] && found.count == wanted.count)
            #expect(stream.count(.displaced) == 0)
        }
    }
}

/// A table of PostgreSQL with a deferrable key and REPLICA IDENTITY FULL.
private struct ShiftedTable {
    private typealias Event = (op: String, key: Int, text: String, before: String?, transaction: Int)

    let keys: Range<Int>
    var seed: UInt64
    private(set) var rows: [Int: String] = [:]

    init(keys: Range<Int>, seed: UInt64) { (self.keys, self.seed) = (keys, seed) }

    private mutating func draw(below bound: Int) -> Int {
        seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return Int(seed >> 33) % bound
    }

    /// Changes the table at random. Debezium crashes now and then, and repeats its latest events.
    mutating func lines(of stream: TestStream, partCount: Int) -> [[String]] {
        let events = (1...24).flatMap { change(in: $0) }
        var lines: [String] = []
        var next = 0
        while next < events.count {
            let event = events[next]
            next += 1
            stream.transaction = event.transaction
            lines.append(stream.line(event.op, event.key, event.text, before: event.before, position: next))
            if event.op == "d" { lines.append(stream.line("x", event.key)) }
            if draw(below: 30) == 0 { next = max(0, next - 1 - draw(below: 20)) }
        }
        let cuts = [0] + (1..<partCount).map { _ in draw(below: lines.count) }.sorted() + [lines.count]
        return zip(cuts, cuts.dropFirst()).map { Array(lines[$0..<$1]) }
    }

    private mutating func change(in transaction: Int) -> [Event] {
        // Rows often have the same values.
        let (key, text) = (keys.lowerBound + draw(below: keys.count), "\(draw(below: 3))")
        guard let former = rows[key] else {
            rows[key] = text
            return [("c", key, text, nil, transaction)]
        }
        switch draw(below: 4) {
        case 0:
            rows[key] = nil
            return [("d", key, "", former, transaction)]
        case 1:
            rows[key] = text
            return [("u", key, text, former, transaction)]
        default:
            let step = 1 + draw(below: keys.count - 1)
            let moves = rows.sorted { $0.key < $1.key }.map {
                (from: $0, to: keys.lowerBound + ($0 - keys.lowerBound + step) % keys.count, text: $1)
            }
            rows = Dictionary(uniqueKeysWithValues: moves.map { ($0.to, $0.text) })
            return moves.flatMap { move -> [Event] in
                [("d", move.from, "", move.text, transaction), ("c", move.to, move.text, nil, transaction)]
            }
        }
    }
}
