// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import Primitives
import TestDuckDB
import Testing

@Suite(.needsDuckDB)
struct StateOverlayTests {
    /// Queries a stream's committed state with some rows of its history and some open lines on top.
    private struct Reader {
        static let name = TableName(namespace: "shop", name: "items_current")
        static let limits = QueryLimits(
            timeoutMilliseconds: 120_000, memoryBytes: 256 << 20, threadCount: 2, rowCountMax: 100,
            byteCountMax: 1 << 20)

        let stream: TestStream
        let session: QuerySession

        init(_ stream: TestStream) {
            self.stream = stream
            session = QuerySession(stream.fixture.duckDB, scratchFolder: stream.fixture.folder)
        }

        func live(stored: [String] = [], open: [String]) async throws -> (table: LocalTable, hasDoubts: Bool) {
            let history = LocalTable(
                schema: stream.history, copies: stored.isEmpty ? [] : [try await stream.file(stored)]
            )
            .adding(
                [], openLines: SharedBytes(open.joined(separator: "\n")), as: stream.history,
                stored: stream.history, omitted: nil)
            let basis = LocalTable(schema: stream.history, copies: stream.basis.map { [$0.content] } ?? [])
            var overlay = StateOverlay(
                stream.engine.layout, marks: stream.survey.marks, from: nil, isSmall: stored.isEmpty)
            try await overlay.examine(history, on: basis, in: session) { Self.limits }
            #expect(overlay.obstacle == nil)
            let table = overlay.table(of: history, on: basis)
            guard overlay.mayHaveDoubts else { return (table, false) }
            return (
                table, try await overlay.tallies(of: history, on: basis, in: session, limits: Self.limits).hasDoubts
            )
        }

        func committed() async throws -> LocalTable {
            let file = try await stream.engine.state(of: #require(stream.basis).content)
            return LocalTable(schema: stream.engine.layout.schema, copies: [file.content])
        }

        func rows(of table: LocalTable, _ text: String = "FROM shop.items_current") async throws -> [String] {
            let query = try await Query(checking: text, in: session, limits: Self.limits)
            let result = try await query.run(on: [Self.name: table], limits: Self.limits)
            return ["\(result.columns) \(result.types)"] + result.rows.map { "\($0)" }.sorted()
        }
    }

    @Test(
        "the live state of random changes is the one that the worker commits next",
        arguments: [TestStream.Form.keyed, .flattenedJSON, .typed, .schemaless], [1 as UInt64])
    func random(form: TestStream.Form, seed: UInt64) async throws {
        let stream = try TestStream(form)
        let reader = Reader(stream)
        var entropy = Entropy(seed: seed)
        let isEnvelope = form == .typed || form == .schemaless
        func change() -> String {
            let (key, partition) = (entropy.index(below: 12), entropy.index(below: 2))
            let text = entropy.index(below: 5) == 0 ? TestStream.placeholder : "v\(entropy.index(below: 100))"
            switch entropy.index(below: 40) {
            case 0: return stream.line("?", key, in: partition)
            case 1: return stream.line("u", nil, text, in: partition)
            case 2 where isEnvelope: return stream.line("t", nil, in: partition)
            case 3 where isEnvelope: return stream.line("r", key, text, in: partition, snapshot: "first")
            case 4 where isEnvelope: return stream.line("r", key, text, in: partition, snapshot: "last")
            case 5..<10: return stream.line("x", key, in: partition)
            case 10..<15: return stream.line("d", key, before: "v1", in: partition)
            case 15..<22: return stream.line("c", key, text, in: partition)
            default: return stream.line("u", key, text, in: partition)
            }
        }
        for round in 0..<4 {
            let lines = (0..<20).map { _ in change() }
            let storedCount = round % 2 * 8
            let live = try await reader.live(
                stored: Array(lines.prefix(storedCount)), open: Array(lines.dropFirst(storedCount)))
            let (rows, doubtCount) = (try await reader.rows(of: live.table), doubts(of: stream))
            try await stream.apply(lines)
            #expect(try await rows == reader.rows(of: reader.committed()), "round \(round)")
            #expect(live.hasDoubts ? doubts(of: stream) > 0 : doubts(of: stream) <= doubtCount, "round \(round)")
        }
    }

    @Test("a delete of a displaced row leaves the row that has taken its deferrable key")
    func deferredKey() async throws {
        let stream = try TestStream(.typed)
        let reader = Reader(stream)
        try await stream.apply([stream.line("c", 1, "old")])
        stream.transaction = 1
        let insert = stream.line("c", 1, "new")
        #expect(try await reader.live(open: [insert]).hasDoubts)
        let live = try await reader.live(open: [insert, stream.line("d", 1, before: "old")])
        #expect(!live.hasDoubts)
        #expect(try await reader.rows(of: live.table, "SELECT 1 FROM shop.items_current WHERE op='new'").count == 2)
    }

    @Test("a filter does not fail on a value that a newer change has replaced", arguments: [true, false])
    func replacedValue(isSmall: Bool) async throws {
        let stream = try TestStream(.keyed)
        let reader = Reader(stream)
        try await stream.apply([stream.line("u", 1, "n/a"), stream.line("u", 3, "3")])
        let live = try await reader.live(
            stored: isSmall ? [] : [stream.line("u", 3, "n/a"), stream.line("u", 3, "3")],
            open: [stream.line("u", 1, "1"), stream.line("u", 2, "n/a"), stream.line("u", 2, "2")])
        #expect(try await reader.rows(of: live.table, "FROM shop.items_current WHERE op::INT>1").count == 3)
    }

    private func doubts(of stream: TestStream) -> Int {
        [StateLayout.Tally.incomplete, .nulled, .displaced].reduce(0) { $0 + (stream.count($1) ?? 0) }
    }
}
