// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing

@Suite(.needsDuckDB)
struct StateFilesTests {
    @Test("a slow partition revives no deleted key, and still fills placeholders", arguments: [true, false])
    func movedKeys(hasSchema: Bool) async throws {
        let stream = try TestStream(hasSchema ? .typed : .schemaless)
        let first = [
            stream.line("c", 2, "old"), stream.line("c", 3, "a"), stream.line("c", 4, "a"), stream.line("c", 5, "e"),
        ]
        let slow = [
            stream.line("c", 1, "a"), stream.line("u", 2, "new"), stream.line("d", 3), stream.line("x", 3, day: 1),
        ]
        let fast = [
            stream.line("d", 1, in: 1), stream.line("x", 1, in: 1), stream.line("u", 2, TestStream.placeholder, in: 1),
            stream.line("c", 3, "again", in: 1), stream.line("d", 4, in: 1),
            // Another row has got this primary key.
            stream.line("c", 4, TestStream.placeholder, in: 1), stream.line("u", 5, TestStream.placeholder, in: 1),
        ]
        try await stream.apply(first + fast)
        try await stream.apply(slow + [fast[3]])
        #expect(try await stream.state() == ["2=new", "3=again", "4=\(TestStream.placeholder)", "5=e"])
        #expect(stream.basis?.recordCount == 7)
        #expect([stream.count(.incomplete), stream.count(.displaced)] == [1, 0])
    }

    @Test("a truncate and a whole snapshot end the earlier rows of all partitions")
    func floors() async throws {
        let stream = try TestStream(.typed)
        let late = stream.line("c", 1, "a", in: 1)
        try await stream.apply([stream.line("c", 2, "a", in: 2), stream.line("t", nil), stream.line("c", 3, "a")])
        #expect(stream.survey.skippedCount == 0)
        try await stream.apply([
            late, stream.line("r", 4, "b", snapshot: "incremental"), stream.line("r", 5, "c", snapshot: "first"),
        ])
        #expect(try await stream.state() == ["3=a", "4=b", "5=c"])
        try await stream.apply([
            stream.line("r", 6, "d", in: 1, snapshot: "first"),
            stream.line("r", 3, "d", snapshot: "last_in_data_collection"),
        ])
        #expect(try await stream.state() == ["3=d", "6=d"])
    }

    @Test("a snapshot without a first row ends the snapshot before it, and none of its own rows")
    func marks() {
        var marks = SourceMarks()
        marks.add(.first, [10])
        marks.add(.last, [40, 20])
        #expect([marks.floors.ofChanges, marks.floors.ofSnapshots] == [40, 21])
        marks.add(.first, [30, 50])
        #expect([marks.floors.ofChanges, marks.floors.ofSnapshots] == [30, 30])
        #expect(marks.text == ";10,30,50;20,40")
        #expect(SourceMarks(marks.text) == marks)
    }

    @Test("a state is whole since a truncate, or since the first row of a snapshot that has ended")
    func wholeSince() {
        let millisecond: Int128 = 10_000_000_000_000_000_000_000
        var marks = SourceMarks()
        var times: [Int64] = []
        for (kind, time) in [(SourceMarks.Kind.last, 2 as Int128), (.first, 3), (.last, 4), (.truncate, 5)] {
            marks.add(kind, [time * millisecond])
            times.append(marks.wholeSinceMilliseconds)
        }
        #expect(times == [0, 0, 3, 5])
    }

    @Test("generations and offsets order a partition, and retention keeps the rows that give the same state")
    func keyedTopic() async throws {
        let stream = try TestStream(.keyed)
        let lines = [
            stream.line("c", 5, "restored").replacing("{", with: #"{"7":1,"#, maxReplacements: 1),
            stream.line("c", 5, "lost"),
            stream.line("c", 1, "a", day: 2), stream.line("x", 1), stream.line("c", 2, "a"), stream.line("c", 2, "b"),
            stream.line("c", 3, "a"), stream.line("x", 3), stream.line("c", nil), stream.line("?", 2),
        ]
        try await stream.apply(lines)
        #expect(stream.survey.skippedCount == 2)
        try await stream.apply(lines + [stream.line("c", 4, "new", in: 1, day: 2)], from: (0, [11]))
        #expect(stream.survey.skippedCount == 0)
        #expect(try await stream.state() == ["2=b", "4=new", "5=restored"])
        #expect(stream.count(.displaced) == 0 && stream.survey.keyTimes.isEmpty)
        let needs = try await [stream.engine.needs(of: [#require(stream.basis).content], before: 1).content]
        #expect(try await stream.engine.countsByDay(of: needs) == [0: 3])
        let kept = try await stream.engine.keep(needs, of: [stream.file(lines)], day: 0)
        #expect(
            try await stream.fixture.scan(kept, stream.history, columns: [2]).sorted()
                == [1, 4, 6].map { #"{"2":\#($0)}"# })
    }
}
