// SPDX-License-Identifier: Apache-2.0

import Metering
import Primitives
import Testing
import Usage

/// One partition: what happens in it, and what its leaders report of that.
private struct Story {
    static let index = PartitionIndex(0)

    /// Whether each offset of the log holds a record, and not a marker.
    private(set) var log: [Bool] = []
    var start: Int64 = 0
    var now = Timestamp(1_000 * WriteWindow.milliseconds)
    var manifests: [ManifestLoss] = []
    var isLeaderAlive = true
    private(set) var epoch = LeaderEpoch.zero
    private var committed: [String: Int64] = [:]
    private var tally = UsageTally()
    private var sequence: Int64 = 0
    private var count = PartitionCount()
    private var windows: [WriteWindow] = []
    private var contacts: [Contact] = []
    private var flows: [Flow] = []
    private var watch = CommitWatch()

    var end: Int64 { Int64(log.count) }

    init() { report(writes: [fact(.first, 0..<0)]) }

    mutating func write(_ count: Int, markers: Int = 0, isReported: Bool = true) {
        let first = end
        log += Array(repeating: true, count: count) + Array(repeating: false, count: markers)
        if isReported { report(writes: [fact(.counted, first..<end)]) }
    }

    /// A new leader whose log ends at `end`.
    mutating func elect(endingAt end: Int64, afterCrash: Bool = false) {
        if !afterCrash { report(writes: [fact(.last, self.end..<self.end)]) }
        (log, epoch) = (Array(log.prefix(Int(end))), epoch.next)
        report(writes: [fact(.counted, end..<end)])
    }

    mutating func send(_ range: Range<Int64>, to user: String = "app") {
        var fact = ReadFact(partition: Self.index, principal: user)
        fact.offsets.insert(offsets(range))
        fact.traffic.recordCount = Int64(range.count)
        report(reads: [fact])
    }

    mutating func commit(_ offset: Int64, for group: String = "g", by user: String = "app") {
        committed[group] = offset
        report(commits: [CommitFact(group: group, principal: user)])
    }

    mutating func read(_ range: Range<Int64>, for group: String = "g", by user: String = "app") {
        send(range, to: user)
        commit(range.upperBound, for: group, by: user)
    }

    mutating func wait(minutes: Int64) { now = now.advanced(byMilliseconds: minutes * 60_000) }

    mutating func evidence() -> TopicEvidence {
        var (evidence, partition) = (TopicEvidence(), PartitionEvidence())
        (partition.count, partition.windows, partition.manifests) = (count, windows, manifests)
        partition.log = isLeaderAlive ? LogState(offsets: offsets(start..<end), leaderEpoch: epoch) : nil
        (evidence.partitions, evidence.contacts) = ([Self.index: partition], contacts)
        evidence.groups = committed.sorted { $0.key < $1.key }.map { group, offset in
            let unread = log.dropFirst(Int(max(offset, start))).firstIndex(of: true) ?? log.count
            let position = GroupPosition(committed: Offset(offset), firstUnread: Offset(Int64(unread)))
            return GroupEvidence(name: group, positions: [Self.index: position])
        }
        watch.settle(&evidence, reportedUntil: now.advanced(byMilliseconds: -60_000), at: now)
        evidence.noteSharedReads(in: flows)
        return evidence
    }

    /// Audits at once, and looks up what the audit had to estimate.
    mutating func look(since: Timestamp = Timestamp(0), examining: Bool = true) -> Completeness {
        var evidence = evidence()
        for range in Completeness(of: evidence, in: since...now).estimated[Self.index]?.ranges ?? [] where examining {
            let range = range.clamped(to: offsets(start..<end))
            let records = (range.lowerBound.rawValue..<range.upperBound.rawValue).filter { log[Int($0)] }
            evidence.partitions[Self.index]?.examine(range, finding: records.map { Offset($0) })
        }
        return Completeness(of: evidence, in: since...now)
    }

    /// Audits when all reads must have been reported.
    mutating func settled(examining: Bool = true) -> Completeness {
        for _ in 0..<2 {
            _ = evidence()
            wait(minutes: 2)
        }
        return look(examining: examining)
    }

    private func fact(_ kind: WriteFact.Kind, _ range: Range<Int64>) -> WriteFact {
        let traffic = Traffic(recordCount: Int64(range.count { log[Int($0)] }))
        return WriteFact(
            kind, partition: Self.index, leaderEpoch: epoch, offsets: offsets(range),
            shares: range.isEmpty ? [] : [WriteFact.Share("producer", traffic)])
    }

    private mutating func report(writes: [WriteFact] = [], reads: [ReadFact] = [], commits: [CommitFact] = []) {
        sequence += 1
        let facts = TopicFacts(MeteredTopic(name: "t", generation: 1), writes: writes, reads: reads, commits: commits)
        tally.add(UsageReport(broker: NodeID(1), run: 1, sequence: sequence, time: now, topics: [facts]), storedAt: now)
        for topic in tally.takeChanges().topics {
            count = topic.count.partitions[Self.index] ?? count
            contacts += topic.contacts
            flows += topic.flows
            for window in topic.windows { windows.add(window) }
        }
    }
}

@Suite("completeness after a restore")
struct RestoredCompletenessTests {
    @Test("the hours up to a restore are unverified, also if the topic came back empty", arguments: [0, 10_000])
    func restored(epoch: Int32) {
        let (hour, earlier): (Int64, Completeness.Verdict) = (
            WriteWindow.milliseconds, epoch > 0 ? .unverified : .complete
        )
        var (evidence, partition) = (TopicEvidence(), PartitionEvidence())
        partition.log = LogState(offsets: offsets(0..<0), leaderEpoch: LeaderEpoch(epoch))
        evidence.partitions = [Story.index: partition]
        func verdict(ofHours hours: ClosedRange<Int64>) -> Completeness.Verdict {
            Completeness(of: evidence, in: Timestamp(hours.lowerBound * hour)...Timestamp(hours.upperBound * hour))
                .verdict
        }
        #expect(verdict(ofHours: 11...12) == earlier)
        evidence.firstReportedAt = Timestamp(10 * hour + 1)
        #expect([1...2, 1...12, 10...12, 11...12].map(verdict) == [earlier, earlier, earlier, .complete])
    }
}

private func offsets(_ range: Range<Int64>) -> Range<Offset> { Offset(range.lowerBound)..<Offset(range.upperBound) }

extension Completeness {
    /// The figures of a group that are not zero.
    fileprivate subscript(group: String) -> [String: Int64] {
        let reading = total.readings[group] ?? Reading()
        return [
            "read": reading.read, "pending": reading.pending, "missed": reading.missed,
            "unverified": reading.unverified, "before": reading.beforeStart,
        ].filter { $0.value != 0 }
    }

    fileprivate var named: [String] { gaps.map { "\($0.kind) \($0.offsets): \($0.recordCount)" } }
}

@Suite struct CompletenessTests {
    @Test("a skip across the border of an hour is one gap, and counts in both windows")
    func skip() {
        var story = Story()
        story.write(100)
        story.wait(minutes: 60)
        story.write(100)
        story.read(0..<98)
        story.read(101..<150)
        #expect(story.look().named == ["unconfirmed 98..<101: 3"])
        #expect(story.look().verdict == .pending)
        let found = story.settled()
        #expect(found.named == ["skipped 98..<101: 3"])
        #expect(found["g"] == ["read": 147, "missed": 3, "pending": 50])
        #expect(found.windows.map { $0.figures.readings["g"]?.missed } == [2, 1])
        #expect(story.look(since: story.now).total.written == 100)
    }

    @Test("a commit that is ahead of the reports is no skip, even beside another reader of the same user")
    func lateReport() {
        var story = Story()
        story.write(100)
        story.read(0..<10)
        story.send(80..<90)
        _ = story.settled()
        story.commit(100)
        #expect(story.look()["g"] == ["read": 20, "pending": 80])
        story.wait(minutes: 1)
        #expect(story.look().verdict == .pending)
        story.send(10..<100)
        #expect(story.settled()["g"] == ["read": 100])
    }

    @Test("reads that a crash took along are unverified, and are not judged before the next leader reports")
    func crash() {
        var story = Story()
        story.write(100)
        story.read(0..<60)
        story.commit(90)
        story.isLeaderAlive = false
        #expect(story.settled()["g"] == ["read": 60, "pending": 40])
        story.isLeaderAlive = true
        story.write(5, isReported: false)
        story.elect(endingAt: 105, afterCrash: true)
        let found = story.settled()
        #expect(found.named == ["unverified 60..<90: 30", "uncounted 100..<105: 5"])
        #expect(found.verdict == .unverified && found.uncountedOffsetCount == 5)
    }

    @Test("a group that began at the end has missed nothing, whatever its user's old group left")
    func lateStart() {
        var story = Story()
        story.write(100)
        story.read(0..<10, for: "old")
        story.read(90..<100, for: "new")
        story.read(95..<100, for: "late", by: "other")
        story.commit(100, for: "idle", by: "third")
        let found = story.settled()
        #expect(found["late"] == ["before": 95, "read": 5])
        #expect(found["idle"] == ["before": 100])
        #expect(found["new"] == ["read": 10, "unverified": 90])
    }

    @Test("the groups of one user are complete only if that user was sent each record once for each of them")
    func sharedUser() {
        var story = Story()
        story.write(10)
        for group in ["billing", "search"] { story.read(0..<10, for: group) }
        #expect(story.look().verdict == .complete)
        story.write(100)
        story.read(10..<110, for: "search")
        story.commit(110, for: "billing")
        #expect(story.look().verdict == .pending)
        #expect(story.settled()["billing"] == ["unverified": 110])
        // Records that the other group reads again do not make up for the skipped ones.
        story.send(0..<110)
        #expect(story.settled().verdict == .unverified)
    }

    @Test("retention loses nothing, and a marker that expires unread is no missed record")
    func retention() {
        var story = Story()
        story.write(100, markers: 1)
        story.read(0..<100, for: "quick", by: "quick")
        story.read(0..<30, for: "slow", by: "slow")
        story.start = 101
        let found = story.settled()
        #expect(found.total.stored == 100 && found["quick"] == ["read": 100])
        #expect(found.named == ["expired 30..<101: 70"])
    }

    @Test("markers are estimated until the log has been examined")
    func markers() {
        var story = Story()
        story.write(1, markers: 9)
        story.write(10, markers: 1)
        story.read(0..<11)
        #expect(!story.look(examining: false).estimated.isEmpty)
        #expect(story.look().estimated.isEmpty && story.look()["g"] == ["read": 2, "pending": 9])
        story.read(11..<20)
        #expect(story.look(examining: false).estimated.isEmpty && story.look()["g"] == ["read": 11])
    }

    @Test("a loss counts once, and the manifest adds the records that were never reported", arguments: [0, 60])
    func loss(minutes: Int64) {
        var story = Story()
        story.write(20)
        story.read(0..<20)
        story.write(5, isReported: false)
        story.wait(minutes: minutes)
        story.manifests = [
            ManifestLoss(leaderEpoch: story.epoch.next, offsets: offsets(10..<25), recordCount: 15, time: story.now)
        ]
        #expect(story.look().total.written == 20)
        story.elect(endingAt: 10, afterCrash: true)
        story.write(12)
        story.read(20..<22)
        let found = story.settled()
        #expect((found.total.written, found.total.stored) == (37, 22))
        // The group's old commit has carried it past the new records at those offsets.
        #expect(found.named == ["lost 10..<25: 15", "skipped 10..<20: 10"])
    }

    @Test("a hop follows the group of the user that writes the next topic")
    func hop() {
        var story = Story()
        story.write(10)
        story.read(0..<10, for: "billing", by: "billing")
        story.read(0..<3, for: "reports", by: "reports")
        let (found, evidence) = (story.settled(), story.evidence())
        let verdicts = ["billing", "reports", "stranger"].map { user in
            let next = Contact(topic: "next", principal: user, group: "", writtenAt: story.now)
            return Hop(found, of: evidence, leadingTo: [next]).verdict
        }
        #expect(verdicts == [.complete, .pending, .unverified])
        #expect(Hop(found, of: evidence, leadingTo: nil).verdict == .complete)
    }

    @Test("a write that is not reported yet makes a topic fresh")
    func freshness() {
        var story = Story()
        #expect(Freshness(of: story.evidence(), at: story.now).writtenAt == nil)
        story.write(1)
        let written = story.now
        story.wait(minutes: 5)
        #expect(Freshness(of: story.evidence(), at: story.now).writtenAt == written)
        story.write(1, isReported: false)
        #expect(Freshness(of: story.evidence(), at: story.now).writtenAt == story.now)
    }

    @Test("the figures equal those of a record-by-record model", arguments: 0..<100)
    func model(seed: Int) {
        var (story, entropy) = (Story(), Entropy(seed: UInt64(seed)))
        // A log either has markers or suffers losses, since lost markers cannot be told from lost records.
        let hasMarkers = entropy.chance(1, in: 2)
        var (written, position, skipped) = (Int64(1), Int64(1), Set<Int64>())
        story.write(1)
        story.read(0..<1)
        for _ in 0..<40 {
            let next = position + Int64(entropy.index(below: Int(story.end - position) + 1))
            switch entropy.index(below: 6) {
            case 0, 1:
                let count = 1 + entropy.index(below: 20)
                story.write(count, markers: hasMarkers ? entropy.index(below: 3) : 0)
                written += Int64(count)
            case 2:
                // The report arrives after an audit has seen the commit.
                story.commit(next)
                #expect(story.look()["g"]["missed"] ?? 0 <= Int64(skipped.count { story.log[Int($0)] }))
                story.send(position..<next)
                position = next
            case 3:
                story.commit(next)
                skipped.formUnion(position..<next)
                position = next
            case 4 where !hasMarkers: story.elect(endingAt: next)
            default: story.wait(minutes: Int64(entropy.index(below: 90)))
            }
        }
        let found = story.settled()
        let records = (0..<story.end).filter { story.log[Int($0)] }
        let expected = Dictionary(grouping: records) {
            skipped.contains($0) ? "missed" : $0 < position ? "read" : "pending"
        }
        #expect((found.total.written, found.total.stored) == (written, Int64(records.count)))
        #expect(found["g"] == expected.mapValues { Int64($0.count) })
        #expect(found.estimated.isEmpty)
        let failures = found.gaps.filter(\.kind.isFailure).map(\.recordCount).reduce(0, +)
        #expect(failures == found.total.lost + (found["g"]["missed"] ?? 0))
    }
}
