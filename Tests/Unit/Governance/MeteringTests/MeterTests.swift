// SPDX-License-Identifier: Apache-2.0

import Metering
import Primitives
import Testing

private func sample(_ highWatermark: Int64, byteCount: Int64 = 0, seconds: Int64 = 0) -> WriteMeter.Sample {
    WriteMeter.Sample(
        highWatermark: Offset(highWatermark), byteCount: byteCount, followers: Followers(count: 2, crossRackCount: 1),
        now: Instant(nanoseconds: seconds * 1_000_000_000))
}

private func meter(from start: Int64) -> WriteMeter {
    WriteMeter(
        partition: PartitionIndex(3), leaderEpoch: LeaderEpoch(7), from: Offset(start), isFirst: false,
        at: Instant(nanoseconds: 0))
}

@Suite("the meters of a broker")
struct MeterTests {
    private let orders = MeteredTopic(name: "sales.orders", generation: 2)

    @Test("a batch counts for its producer once it is committed, and each fact begins where the last one ended")
    func committedBatches() {
        var meter = meter(from: 10)
        let areNew = [("ann", 15), ("bob", 16), ("ann", 20)].map { name, end in
            meter.appended(byteCount: 100, recordCount: end == 16 ? 1 : 4, endingAt: Offset(Int64(end)), by: name)
        }
        #expect(areNew == [true, true, false])
        let (first, last) = (meter.takeFact(sample(16)), meter.takeFact(sample(20), isLast: true))
        #expect(first?.offsets == Offset(10)..<Offset(16) && first?.kind == .counted)
        #expect(first?.shares.map(\.principal) == ["ann", "bob"])
        #expect(last?.offsets == Offset(16)..<Offset(20) && last?.kind == .last)
        #expect(last?.shares == [WriteFact.Share("ann", Traffic(byteCount: 100, recordCount: 4, requestCount: 1))])
    }

    @Test("a new leader reports nothing until the records that it inherited are committed")
    func inherited() {
        var meter = meter(from: 10)
        let facts = [meter.takeFact(sample(9)), meter.takeFact(sample(10))]
        #expect(facts.map { $0?.offsets } == [nil, Offset(10)..<Offset(10)])
    }

    @Test("an idle partition is in one report of sixty, with the storage of all replicas since the one before")
    func idle() {
        var meter = meter(from: 0)
        let facts = (0...120).compactMap { meter.takeFact(sample(0, byteCount: 6_000, seconds: $0 * 60)) }
        #expect(facts.map(\.partitionSeconds) == [0, 3_600, 3_600])
        #expect(facts.map(\.storedByteHours) == [0, 18_000, 18_000])
    }

    @Test("an idle partition is reported as soon as its size in the object store changes")
    func tier() {
        var meter = meter(from: 0)
        let facts = ([0, 0, 700, 700, 0] as [Int64]).map { byteCount in
            var sample = sample(0)
            sample.tieredByteCount = byteCount
            return meter.takeFact(sample)?.tieredByteCount
        }
        #expect(facts == [0, nil, 700, nil, 0])
    }

    @Test("reads add up by partition and user, and a commit is named once")
    func reads() {
        var (meter, sheet) = (ReadMeter(), FactSheet())
        let partition = PartitionID(topic: TopicID(high: 1, low: 2), index: PartitionIndex(0))
        for start: Int64 in [0, 5, 20] {
            meter.sent(
                Offset(start)..<Offset(start + 5), byteCount: 70, of: partition, topic: orders.name, to: "ann")
            meter.committed(to: orders, group: "daily", by: "ann")
        }
        meter.drain(into: &sheet)
        meter.drain(into: &sheet)
        #expect(sheet[orders].reads.map(\.traffic) == [Traffic(byteCount: 210, recordCount: 15, requestCount: 3)])
        #expect(sheet[orders].reads.first?.offsets.ranges == [Offset(0)..<Offset(10), Offset(20)..<Offset(25)])
        #expect(sheet[orders].commits == [CommitFact(group: "daily", principal: "ann")])
    }

    @Test("many facts are divided into reports without losing one")
    func parts() {
        var sheet = FactSheet()
        sheet[orders].reads = (0..<2_500).map { ReadFact(partition: PartitionIndex($0), principal: "ann") }
        sheet[MeteredTopic(name: "zoo", generation: 1)].commits = [CommitFact(group: "g", principal: "bob")]
        #expect(sheet.parts.map { $0.map { $0.reads.count + $0.commits.count } } == [[1_000], [1_000], [500, 1]])
        #expect(sheet.parts.joined().flatMap(\.reads) == sheet[orders].reads)
    }

    /// The example of docs/contributing/formats/usage.md. Reports stay in `__usage` across upgrades, so these bytes
    /// must not change.
    @Test("a report has the documented bytes, and every shorter prefix is refused")
    func encoding() throws {
        var write = WriteFact(
            .counted, partition: PartitionIndex(3), leaderEpoch: LeaderEpoch(7), offsets: Offset(10)..<Offset(16),
            shares: [WriteFact.Share("a", Traffic(byteCount: 100, recordCount: 6, requestCount: 1))])
        (write.followers, write.storedByteHours, write.partitionSeconds) = (
            Followers(count: 2, crossRackCount: 1), 5, 60
        )
        var read = ReadFact(partition: PartitionIndex(3), principal: "b")
        (read.traffic, read.offsets) = (write.shares[0].traffic, OffsetSet([write.offsets]))
        let facts = TopicFacts(
            MeteredTopic(name: "t", generation: 2), writes: [write], reads: [read],
            commits: [CommitFact(group: "g", principal: "b")])
        let report = UsageReport(broker: NodeID(1), run: 9, sequence: 4, time: Timestamp(300), topics: [facts])
        let bytes: [UInt8] = [
            1, 1, 0, 0, 0, 0, 0, 0, 0, 9, 4, 0xac, 2, 1, 1, 0x74, 0, 0, 0, 2,
            1, 0, 3, 7, 10, 6, 1, 1, 0x61, 100, 6, 1, 2, 1, 5, 60,
            1, 3, 1, 0x62, 100, 6, 1, 0, 1, 10, 6,
            1, 1, 0x67, 1, 0x62,
        ]
        var tiered = report
        tiered.topics[0].writes[0].tieredByteCount = 1_000
        var second = bytes
        second[0] = 2
        second.insert(contentsOf: [0xe8, 7], at: 36)
        for (report, bytes) in [(report, bytes), (tiered, second)] {
            #expect(report.encoded().array == bytes)
            #expect(try UsageReport(decoding: SharedBytes(bytes)) == report)
            for count in bytes.indices {
                #expect(throws: DecodeError.self) { try UsageReport(decoding: SharedBytes(Array(bytes.prefix(count)))) }
            }
        }
    }
}
