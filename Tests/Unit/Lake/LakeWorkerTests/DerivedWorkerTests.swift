// SPDX-License-Identifier: Apache-2.0

import LakeWorker
import MyelinClient
import Primitives
import Testing

struct RunOffsetTests {
    private let position = ReadPosition(offset: Offset(7), epoch: LeaderEpoch(2))

    @Test("the metadata of an offset keeps its format")
    func format() { #expect(RunOffset(position, run: 1_750).metadata == "myelin.derived.v1 run=1750") }

    @Test(
        "a run continues from its own offset, even if a crash came before the rows knew of it",
        arguments: [true, false])
    func own(hasBegun: Bool) {
        #expect(RunOffset.resumption(from: RunOffset(position, run: 5), in: 5, hasBegun: hasBegun) == .at(position))
    }

    @Test("an offset carries the progress of a retry beside its run")
    func retried() {
        let retried = RunOffset.Retried(name: "3.1750", next: Offset(4))
        let offset = RunOffset(position, run: 5, retried: retried)
        #expect(offset.metadata == "myelin.derived.v1 run=5 retried=3.1750:4" && offset.retried == retried)
        #expect(RunOffset.resumption(from: offset, in: 5, hasBegun: false) == .at(position))
        #expect(RunOffset(position, run: 5).retried == nil)
    }

    @Test("a new run ignores what the group had before")
    func replay() {
        for earlier in [nil, RunOffset(position, run: 4), RunOffset(position, metadata: "")] {
            #expect(RunOffset.resumption(from: earlier, in: 5, hasBegun: false) == .atStartOfRun)
        }
    }

    @Test("a run that has lost its offset does not start over")
    func lost() {
        for left in [nil, RunOffset(position, run: 4)] {
            #expect(RunOffset.resumption(from: left, in: 5, hasBegun: true) == .unknown)
        }
    }

    @Test("a run follows a reset of its group, and a replay that the rows have lost")
    func reset() {
        for other in [RunOffset(position, metadata: ""), RunOffset(position, run: 6)] {
            #expect(RunOffset.resumption(from: other, in: 5, hasBegun: true) == .at(position))
        }
    }
}

struct TeamSharesTests {
    @Test("one team gets half of the places, and other teams get the rest")
    func half() {
        var shares = TeamShares(capacity: 4)
        let admitted = ["a1", "a2", "a3", "b1", "b2", "c1", "d1", "a1"].filter {
            shares.maybeAdmit($0, of: String($0.prefix(1)))
        }
        #expect(admitted == ["a1", "a2", "b1", "c1", "a1"])
        shares.release("a1")
        let next = ["a3", "d1"].filter { shares.maybeAdmit($0, of: String($0.prefix(1))) }
        #expect(next == ["d1"])
    }

    @Test("a single place is given out, and none of none", arguments: [0, 1])
    func few(capacity: Int) {
        var shares = TeamShares(capacity: capacity)
        let admitted = ["a1", "a2"].filter { shares.maybeAdmit($0, of: "a") }
        #expect(admitted.count == capacity)
    }
}

struct QueryMemoryTests {
    /// The chart's limit with the default settings, in MiB.
    private let chart = QueryMemory(limit: 1_024, tableByteCount: 256, queryByteCountMax: 320)

    @Test("two rounds fit into the chart's limit, and one into any")
    func rounds() {
        var memory = chart
        let admitted = ["a", "b", "c"].filter { memory.maybeReserve(for: $0) }
        #expect(admitted == ["a", "b"] && memory.roundCountMax == 2)
        #expect(QueryMemory(limit: 128, tableByteCount: 256, queryByteCountMax: 320).roundCountMax == 1)
    }

    @Test("the largest settings let one query run at a time")
    func largestSettings() {
        var memory = QueryMemory(limit: 1_024, tableByteCount: .max, queryByteCountMax: .max)
        let admitted = ["a", "b"].filter { memory.maybeReserve(for: $0) }
        #expect(admitted == ["a"])
    }

    @Test(
        "twenty queries all get their rounds, and only large ones displace each other", arguments: [(15, 20), (300, 2)])
    func turns(size: Int, keptCount: Int) throws {
        var memory = chart
        var loaded: Set<String> = []
        for id in (0..<40).map({ "query \($0 % 20)" }) {
            while !memory.maybeReserve(for: id) {
                let largest = try #require(memory.largestIdle(besides: id))
                memory.release(largest)
                loaded.remove(largest)
            }
            loaded.insert(id)
            #expect((loaded.count - 1) * size + 320 <= 640)
            memory.release(id, keeping: size)
        }
        #expect(loaded.count == keptCount)
    }
}
