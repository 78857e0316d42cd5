// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite struct GroupStatusTests {
    /// A group that reads one topic. Each of its partitions has a committed offset and an end.
    private static func reading(
        at seconds: Int64, _ offsets: [(committed: Int64?, end: Int64?)], members: Int = 1, state: String = "Stable",
        age: Int64 = 90
    ) -> GroupStatus {
        let partitions = offsets.enumerated().map { index, pair in
            let lag = pair.committed.flatMap { committed in pair.end.map { $0 - committed } }
            return PartitionLag(
                Int32(index), committed: pair.committed, end: pair.end, lag: lag,
                lagMilliseconds: lag.map { $0 == 0 ? 0 : age * 1_000 })
        }
        let member = GroupStatus.Member(id: "m", clientID: "c", host: "h", assignment: ["orders": [0], "other": [0]])
        return GroupStatus(
            "pay.bill", in: "production", state: state, members: Array(repeating: member, count: members),
            topics: [TopicLag("orders", partitions)], at: Timestamp(seconds * 1_000))
    }

    /// The group after a reading every ten seconds.
    private static func watched(for seconds: Int64, _ read: (Int64) -> GroupStatus) -> GroupStatus {
        var status = read(0)
        for time in stride(from: 10, through: seconds, by: 10) {
            var next = read(time)
            next.follow(status)
            status = next
        }
        return status
    }

    @Test("any committed offsets, lags and clock give finite rates and a cause", arguments: 0..<30 as Range<UInt64>)
    func extremes(seed: UInt64) {
        var entropy = Entropy(seed: seed)
        func any(of values: Int64...) -> Int64 { values[entropy.index(below: values.count)] }
        let status = Self.watched(for: 100) { seconds in
            let partitions = (Int32(0)..<4).map {
                PartitionLag(
                    $0, committed: any(of: .min, -2, 0, .max), end: any(of: 0, 7, .max), lag: any(of: 0, 7, .max),
                    lagMilliseconds: any(of: 0, .max))
            }
            return GroupStatus(
                "pay.bill", in: "production", state: "Stable",
                members: [GroupStatus.Member(id: "m", clientID: "c", host: "h", assignment: [:])],
                topics: [TopicLag("orders", partitions), TopicLag("refunds", partitions)],
                at: Timestamp(seconds * 1_000 + any(of: 0, 0, 1 << 40)))
        }
        #expect(status.lag >= 0 && !status.explanation.isEmpty)
        #expect(status.rates.map { $0.read.isFinite && $0.written.isFinite } != false)
        #expect(status.topics[0].hour.samples.allSatisfy { $0.lag >= 0 })
    }

    @Test("one reading tells a group that is up to date, stopped or rebalancing")
    func firstReading() {
        #expect(Self.reading(at: 0, [(5, 5)], members: 0).cause == .upToDate)
        #expect(Self.reading(at: 0, [(4, 5)], age: 3).cause == .upToDate)
        #expect(Self.reading(at: 0, [(4, 5)], members: 0, age: 3).cause == .stopped)
        #expect(Self.reading(at: 0, [(4, 5)], state: "PreparingRebalance").cause == .rebalancing)
        #expect(Self.reading(at: 0, [(4, 5)]).cause == .behind)
    }

    @Test("a stopped group is abandoned once it has shown no sign of life for a day")
    func abandoned() {
        func stopped(at seconds: Int64, after earlier: GroupStatus) -> GroupStatus {
            var status = Self.reading(at: seconds, [(4, 5)], members: 0, age: 100_000)
            status.follow(earlier)
            return status
        }
        #expect(!Self.reading(at: 0, [(4, 5)], members: 0, age: 245).isAbandoned)
        #expect(Self.reading(at: 0, [(4, 5)], members: 0, age: 100_000).isAbandoned)
        let running = Self.reading(at: 0, [(4, 5)], age: 100_000)
        let recent = stopped(at: 10, after: running)
        #expect(!running.isAbandoned && !recent.isAbandoned)
        #expect(stopped(at: 86_410, after: recent).isAbandoned)
    }

    @Test("moving partitions are the cause only once records wait long, since the other members read on")
    func reconciling() {
        #expect(Self.reading(at: 0, [(4, 5)], state: "Reconciling", age: 3).cause == .upToDate)
        #expect(Self.reading(at: 0, [(4, 5)], state: "Reconciling").cause == .rebalancing)
    }

    @Test("the explanation names the member that blocks a rebalance, but not to the owners of a topic")
    func blocker() {
        var group = Self.reading(at: 0, [(4, 5)], members: 2, state: "Reconciling")
        let general = group.explanation
        group.members[1].clientID = "busy"
        group.members[1].blocksRebalance = true
        #expect(group.explanation == "\(general) A rebalance waits for the client busy at h.")
        #expect(group.limited(to: ["orders"]).explanation == general)
    }

    @Test("a share group has no hot partition, and more consumers help it")
    func share() {
        var group = Self.watched(for: 60) { Self.reading(at: $0, [($0, 1_000 + 10 * $0), ($0, $0)]) }
        #expect(group.cause == .hotPartition(topic: "orders", partition: 0))
        (group.kind, group.settings) = (.share, ["errors.deadletterqueue.topic.name": "pay.dead"])
        #expect(group.cause.label == "too slow")
        #expect(group.explanation.contains("more of them than partitions"))
        #expect(group.deadLetterTopic == "pay.dead")
        #expect(group.limited(to: ["orders"]).deadLetterTopic == nil)
    }

    @Test("a group without commits, or with a partition without a leader, is not called up to date")
    func unknown() {
        #expect(Self.reading(at: 0, [(nil, 5)]).cause == .unknown)
        #expect(Self.reading(at: 0, [(5, 5), (5, nil)]).cause == .unknown)
        #expect(!Self.reading(at: 0, [(5, 5), (5, nil)]).isMoving)
        #expect(Self.reading(at: 0, [(4, 5), (5, nil)], age: 3).cause == .unknown)
    }

    @Test(
        "a group that has never committed in a partition is up to date only while that has no records",
        arguments: [4, 5])
    func uncommitted(committed: Int64) {
        #expect(Self.reading(at: 0, [(committed, 5), (nil, 0)], age: 3).cause == .upToDate)
        let group = Self.reading(at: 0, [(committed, 5), (nil, 100)], age: 3)
        #expect(group.cause == .unknown && group.explanation.contains("never committed in partition 1 of orders"))
    }

    @Test("a group that reads less than arrives is slower than the writers")
    func slower() {
        let status = Self.watched(for: 60) { Self.reading(at: $0, [(5 * $0, 900 + 10 * $0), (5 * $0, 900 + 10 * $0)]) }
        guard case .slowerThanWriters(let read, let written) = status.cause else {
            Issue.record("the cause is \(status.cause)")
            return
        }
        #expect(abs(read - 10) < 0.01 && abs(written - 20) < 0.01)
        #expect(LagCause.slowerThanWriters(read: 10, written: 40).sentence.contains("25 of every 100"))
    }

    @Test("a partition is hot only if it has most of the lag and gets most of the records")
    func hotPartition() {
        let hot = Self.watched(for: 60) { Self.reading(at: $0, [($0, $0), (5 * $0, 900 + 50 * $0)]) }
        #expect(hot.cause == .hotPartition(topic: "orders", partition: 1))
        let even = Self.watched(for: 60) { Self.reading(at: $0, [(9 * $0, 9 * $0), (5 * $0, 900 + 9 * $0)]) }
        #expect(even.cause.label == "too slow")
    }

    @Test("a group that reads faster than records arrive catches up, even without members", arguments: [0, 1])
    func catchingUp(members: Int) {
        let status = Self.watched(for: 60) { Self.reading(at: $0, [(20 * $0, 1_605 + 10 * $0)], members: members) }
        #expect(status.cause == .catchingUp(seconds: 100))
        #expect(status.isMoving && !status.isStalled)
    }

    @Test("a share group whose members have come and gone between two readings has stopped")
    func briefShare() {
        var status = Self.watched(for: 10) { Self.reading(at: $0, [($0, 11)], members: 0, age: 1) }
        status.kind = .share
        #expect(status.cause == .stopped)
    }

    @Test("members that commit nothing in one partition are stuck after two minutes, and stalled after five")
    func stuck() {
        func status(after seconds: Int64) -> GroupStatus {
            Self.watched(for: seconds) { Self.reading(at: $0, [($0, $0), (7, 9)], age: 9_000) }
        }
        #expect(status(after: 120).cause == .stuck(topic: "orders", partition: 1))
        #expect(!status(after: 290).isStalled && status(after: 300).isStalled)
        #expect(!status(after: 10).isMoving, "a portal that has just started must not end the notice of another")
    }

    @Test("a stopped group is stalled after five minutes, however old its records are, and moves after a replay")
    func stalled() {
        func status(after seconds: Int64) -> GroupStatus {
            Self.watched(for: seconds) { Self.reading(at: $0, [(7, 9)], members: 0, age: 172_800) }
        }
        let stopped = status(after: 300)
        #expect(stopped.isStalled && !stopped.isMoving)
        #expect(!status(after: 0).isStalled && !status(after: 290).isStalled)
        var replayed = Self.reading(at: 310, [(0, 9)], members: 0, age: 9_000)
        replayed.follow(stopped)
        #expect(replayed.cause == .stopped && replayed.isMoving && !replayed.isStalled)
    }

    @Test("the wait of a group on a quiet topic begins with the first new record")
    func quietTopic() {
        let status = Self.watched(for: 1_000) { Self.reading(at: $0, [(7, $0 < 990 ? 7 : 8)], age: 10) }
        #expect(status.cause == .upToDate && !status.isStalled)
    }

    @Test("a history keeps the highest lag of each step, forgets old steps, and has gaps where a leader was down")
    func history() {
        let status = Self.watched(for: 7_190) { Self.reading(at: $0, [(0, (7_000..<7_140).contains($0) ? nil : $0)]) }
        let samples = status.topics[0].hour.samples
        #expect(samples.count == 58)
        #expect(samples.first?.time == Timestamp(3_600_000) && samples.first?.lag == 3_650)
        #expect(samples.suffix(2).map(\.lag) == [6_990, 7_190])
        #expect(status.topics[0].day.samples.count == 8)
        #expect(status.topics[0].hours.samples.count == 118)

        var later = Self.reading(at: 1_000_000, [(0, 3)])
        later.follow(status)
        #expect(later.topics[0].hour.samples.map(\.lag) == [3])
    }

    @Test("the owner of a topic sees neither the group's other topics nor where its members run")
    func limited() {
        let status = Self.reading(at: 0, [(4, 5)]).limited(to: ["other"])
        #expect(status.topics.isEmpty)
        #expect(status.members.map(\.host) == [""] && status.members.map(\.assignment) == [["other": [0]]])
    }

    @Test("a group is a tenant's only if that tenant exists")
    func owner() throws {
        let rows = try TenancyWorld().rows
        #expect(try rows.groups.tenant(ofGroup: "pay.bill", in: "production") == "pay")
        #expect(try rows.groups.tenant(ofGroup: "connect-pay__sink", in: "production") == "pay")
        #expect(try rows.groups.tenant(ofGroup: "pay", in: "production") == nil)
        #expect(try rows.groups.tenant(ofGroup: "gone.bill", in: "production") == nil)
    }
}
