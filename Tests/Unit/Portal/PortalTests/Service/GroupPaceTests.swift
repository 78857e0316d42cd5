// SPDX-License-Identifier: Apache-2.0

import PortalService
import Primitives
import Tenancy
import Testing

@Suite("the present rates of a consumer group")
struct GroupPaceTests {
    private struct Watch {
        var pace = GroupPace()
        var group: GroupStatus?

        var read: Double? { group?.presentRates?.read }

        /// The group reads two topics alike, and each gets 100 records a second.
        mutating func note(committed: Int64, at second: Int64, hasMembers: Bool = true) {
            let partition = PartitionLag(
                0, committed: committed, end: 100 * second, lag: 1_000, lagMilliseconds: 90_000)
            var reading = GroupStatus(
                "pay.bill", in: "production", state: "Stable",
                members: hasMembers ? [GroupStatus.Member(id: "m", clientID: "c", host: "h", assignment: [:])] : [],
                topics: [TopicLag("orders", [partition]), TopicLag("refunds", [partition])],
                at: Timestamp(second * 1_000))
            if let group {
                reading.follow(group)
                pace.note(&reading, after: group)
            }
            group = reading
        }
    }

    @Test("a group that has stopped reads nothing, whatever it read before", arguments: [1, 5, 55])
    func stopped(interval: Int) throws {
        var watch = Watch()
        for second in stride(from: Int64(0), through: 730, by: interval) {
            watch.note(committed: 40 * min(second, 600), at: second)
            if second <= 600 { #expect(watch.read == (second < 30 ? nil : 80)) }
        }
        let group = try #require(watch.group)
        #expect(watch.read == 0)
        #expect(group.presentRates?.written == 200)
        #expect(group.limited(to: ["orders"]).presentRates?.written == 100)
    }

    @Test("a group that has slowed down is too slow, although its average still exceeds that of the writers")
    func slowed() throws {
        var watch = Watch()
        for second in stride(from: Int64(0), through: 680, by: 10) {
            watch.note(committed: 300 * min(second, 600) + 10 * max(0, second - 600), at: second)
        }
        let group = try #require(watch.group)
        #expect(group.rates.map { $0.read > $0.written } == true)
        #expect(group.cause == .slowerThanWriters(read: 20, written: 200))
    }

    @Test("a forward reset counts as no record, but the commits of consumers that never join do")
    func reset() {
        var watch = Watch()
        watch.note(committed: 0, at: 0, hasMembers: false)
        watch.note(committed: 1_000, at: 20, hasMembers: false)
        watch.pace.noteReset()
        watch.note(committed: 2_000, at: 40, hasMembers: false)
        #expect(watch.read == 0)
        watch.note(committed: 2_100, at: 50, hasMembers: false)
        #expect(watch.read == 4)
    }

    @Test("a replay counts as no record, and the rates are unknown during and just after an outage")
    func interruptions() {
        var watch = Watch()
        watch.note(committed: 900, at: 10)
        watch.note(committed: 0, at: 50)
        #expect(watch.read == 0)
        watch.group?.isStale = true
        #expect(watch.read == nil)
        watch.note(committed: 5_000, at: 600)
        #expect(watch.read == nil)
    }

    @Test("a group that rebalances for two minutes without a commit is stuck")
    func crashing() {
        let topic = TopicLag("orders", [PartitionLag(0, committed: 5, end: 9, lag: 4, lagMilliseconds: 90_000)])
        func reading(at second: Int64) -> GroupStatus {
            GroupStatus(
                "pay.bill", in: "production", state: "PreparingRebalance", members: [], topics: [topic],
                at: Timestamp(second * 1_000))
        }
        let first = reading(at: 0)
        var later = reading(at: 120)
        later.follow(first)
        #expect(first.lastingCause(in: first.topics[0]) == .rebalancing)
        #expect(later.lastingCause(in: later.topics[0]) == .stuck(topic: "orders", partition: 0))
    }
}
