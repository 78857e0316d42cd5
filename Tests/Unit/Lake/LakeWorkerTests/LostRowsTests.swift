// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import LakeTail
import LakeWorker
import MyelinClient
import Primitives
import Settings
import Tenancy
import Testing

@Suite("Rows whose records a topic has lost")
struct LostRowsTests {
    private func positions(at next: Int, epochs: String = "") throws -> TablePositions {
        try #require(TablePositions(summary: ["myelin.next-offsets": "\(next)", "myelin.leader-epochs": epochs]))
    }

    /// Each letter is a record of the same millisecond, and a space is an offset without one.
    private func marks(_ letters: String, from start: Int64, generation: Int = 0) -> [RecordMark] {
        zip(start..., letters.utf8).filter { $1 != UInt8(ascii: " ") }.map { offset, letter in
            var mark = RecordMark(offset: Offset(offset), time: Timestamp(5))
            mark.valueDigest = Int(letter)
            mark.generation = generation
            mark.epoch = LeaderEpoch(7)
            return mark
        }
    }

    private func window(from start: Int64, topic: String, table: String) -> LogWindow {
        var window = LogWindow(of: 0, Offset(start)..<Offset(start + Int64(topic.count)))
        window.records = marks(topic, from: start)
        window.rows = marks(table, from: start)
        return window
    }

    @Test(
        "a table goes back to the last record that it shares, and a record that is merely missing is no loss",
        arguments: [("abcd", 14, 7), ("ab", 12, 7), ("abXd", 12, 7), ("a  X", 11, 7), ("ab  ", 14, -1), ("XY", 10, -1)])
    func comparing(topic: String, next: Int, epoch: Int) throws {
        var table = try positions(at: 14)
        table.rewind(within: window(from: 10, topic: topic, table: "abcd"))
        #expect(table[0] == ReadPosition(offset: Offset(Int64(next)), epoch: LeaderEpoch(Int32(epoch))))
    }

    @Test("a log from an old disk, whose last epoch the table has forgotten, is compared by its records")
    func forgottenEpochs() throws {
        var table = try positions(at: 9, epochs: "4@4 5@6 6@8")
        table.rewind(0, to: ReadPosition(offset: Offset(20), epoch: LeaderEpoch(1)))
        #expect(table[0] == ReadPosition(offset: Offset(4), epoch: .none))
        table.rewind(within: window(from: 0, topic: "abXY", table: "abcd"))
        #expect(table[0].offset == Offset(2))
    }

    @Test("an erased record that a restore brings back is not read again, but a later one at its offset is")
    func erasedRecords() throws {
        for (time, next) in [(Timestamp(5), Offset(3)), (Timestamp(4), Offset(2))] {
            var table = try positions(at: 3)
            table.noteErased(Offset(2), of: 0, at: time)
            table = try #require(TablePositions(summary: table.summary))
            table.rewind(within: window(from: 0, topic: "abc", table: "ab"))
            #expect(table[0].offset == next)
        }
    }

    @Test("a record whose row has expired is not read again", arguments: [(0..<1, 3), (1..<2, 1)])
    func expiredRecords(days: Range<Int>, next: Int) throws {
        var table = try positions(at: 3)
        var window = window(from: 0, topic: "abc", table: "a")
        window.expiredDays = days
        table.rewind(within: window)
        #expect(table[0].offset == Offset(Int64(next)))
    }

    @Test("a deeper loss reaches earlier generations, and makes a new range only if rows were added since")
    func generations() {
        var lost = LostRows()
        lost.lose(50..<100, of: 0, ending: 0, at: Timestamp(1))
        lost.lose(40..<50, of: 0, ending: 1, at: Timestamp(2))
        #expect(lost.generation == 2 && lost.ranges.count == 1)
        lost.lose(5..<9, of: 1, ending: 1, at: Timestamp(3))
        lost.lose(30..<60, of: 0, ending: 2, at: Timestamp(4))
        func losses(at offset: Int64, of partition: Int) -> [Bool] {
            (0...3).map { lost.range(ofGeneration: $0, partition: partition, offset: Offset(offset)) != nil }
        }
        #expect(losses(at: 29, of: 0) == [false, false, false, false])
        #expect(losses(at: 30, of: 0) == [true, true, true, false])
        #expect(losses(at: 5, of: 1) == [true, true, false, false])
        #expect(lost.summary["myelin.lost-ranges"] == "0 1 30 100 2,1 1 5 9 3,0 2 30 60 4")
        #expect(LostRows(summary: lost.summary) == lost)
        #expect(LostRows(summary: ["myelin.lost-ranges": "0 0 30"]) == nil)
    }

    @Test("records that come back are passed over, up to the first that differs")
    func returning() throws {
        var table = try positions(at: 10)
        table.lost.lose(10..<15, of: 0, ending: 0, at: Timestamp(1))
        table.lost.lose(10..<12, of: 0, ending: 1, at: Timestamp(2))
        var both = window(from: 10, topic: "ab", table: "ab")
        both.rows += marks("XY", from: 10, generation: 1)
        for next in [both, window(from: 12, topic: " ", table: " "), window(from: 13, topic: "dZ", table: "de")] {
            table.regain(table.returnable(to: 0, logStart: .zero), within: next)
        }
        #expect(table[0].offset == Offset(14))
        #expect(table.lost.ranges.map(\.from) == [14, 10])
        table.advance(0, to: ReadPosition(offset: Offset(15), epoch: LeaderEpoch(7)))
        #expect(table.returnable(to: 0, logStart: .zero).isEmpty)
    }

    /// The topic has lost the offsets 0 to 2 of generation 0, and then 0 to 3 of generation 1.
    private func twiceLost() throws -> TablePositions {
        var table = try positions(at: 0)
        table.lost.lose(0..<3, of: 0, ending: 0, at: Timestamp(1))
        table.lost.lose(0..<4, of: 0, ending: 1, at: Timestamp(2))
        return table
    }

    @Test(
        "a record whose row has expired has come back if a later one has, whatever row has its offset",
        arguments: [("abc", 0, 3), ("abc", 1, 0), ("aQc", 0, 0), ("a", 0, 0)])
    func returningAfterExpiry(topic: String, day: Int, next: Int) throws {
        var table = try twiceLost()
        var both = window(from: 0, topic: topic, table: String(" bc".prefix(topic.count)))
        both.rows += marks("W", from: 0, generation: 1)
        both.expiredDays = day..<day + 1
        table.regain(table.lost.ranges, within: both)
        #expect(table[0].offset == Offset(Int64(next)))
        #expect(table.lost.ranges.map(\.from) == [Int64(next), 0])
    }

    @Test("an erased row stands for a record of its own history, and not for an unread one of another")
    func returningAfterErasure() throws {
        var table = try twiceLost()
        for offset in [Offset(0), Offset(3)] { table.noteErased(offset, of: 0, at: Timestamp(5)) }
        var both = window(from: 0, topic: "abcd", table: " bc")
        both.rows += marks("WXY", from: 0, generation: 1)
        table.regain(table.lost.ranges, within: both)
        #expect(table[0].offset == Offset(3))
    }

    @Test("messages and stored metadata mark a table as released nodes do")
    func kindOfCopy() {
        let request = Admin.CopyAnnounceRequest(table: "t")
        #expect(request.clusterID == "iceberg-tables" && request.isTable)
        #expect(CopyKind(storedCluster: request.clusterID) == .table)
    }
}
