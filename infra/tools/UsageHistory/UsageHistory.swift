// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Metering
import Primitives
import RecordBatch
import StorageEngine

/// Gives the benchmarks a past. Clients cannot write to `__usage`, and a broker would take a month to write one.
@main
struct UsageHistory: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Appends made-up reports to __usage in the data folder of a stopped node.",
        discussion: """
            Each topic has three partitions on three brokers. In every interval, an application of its tenant writes \
            to each partition, and an application of the next tenant reads it and commits.
            """)

    @Option var data: String
    @Option(help: "The id of __usage.") var topicID: String
    @Option var tenants: Int
    @Option var topics: Int
    @Option(help: "Of each tenant. They take turns with its topics.") var applications = 1
    @Option(help: "The time of the first report, in milliseconds since 1970.") var start: Int64
    @Option(help: "How many intervals.") var count: Int64
    @Option(help: "The length of an interval.") var minutes: Int64

    private static let brokerCount = 3
    private static let topicCountPerReport = 333

    func run() throws {
        guard let id = TopicID(topicID) else { throw ValidationError("'\(topicID)' is not a valid topic id") }
        let disk = try FileDisk.open(at: data, preferring: .threads)
        var log = try PartitionLog(
            opening: "__usage-0", of: PartitionID(topic: id, index: PartitionIndex(0)),
            configuration: LogConfiguration(), at: Timestamp(start), on: disk)
        var entropy = Entropy(seed: 1)
        var partitions = (0..<Self.brokerCount).map { broker in (0..<topics).map { firstFacts(of: $0, on: broker) } }
        let compressor = Compressor()
        var sequence: Int64 = 0
        for interval in 0..<count {
            let time = Timestamp(start + interval * minutes * 60_000)
            for broker in partitions.indices {
                for first in stride(from: 0, to: topics, by: Self.topicCountPerReport) {
                    let part = first..<min(topics, first + Self.topicCountPerReport)
                    for topic in part { advance(&partitions[broker][topic], using: &entropy) }
                    sequence += 1
                    let report = UsageReport(
                        broker: NodeID(Int32(broker + 1)), run: UInt64(start) + UInt64(broker), sequence: sequence,
                        time: time,
                        topics: Array(partitions[broker][part]))
                    var builder = BatchBuilder(codec: .zstd)
                    builder.append(timestamp: time, key: SharedBytes("\(report.broker)"), value: report.encoded())
                    _ = try log.append(builder.build(using: compressor), epoch: max(.zero, log.latestEpoch), at: time)
                }
            }
            try log.writeStaged(on: disk)
        }
        try log.close(on: disk)
    }

    private func firstFacts(of topic: Int, on broker: Int) -> TopicFacts {
        func tenant(_ number: Int) -> String { "team-" + String("\(10_000 + number % tenants)".dropFirst()) }
        let partition = PartitionIndex(Int32(broker))
        let application = "service-\(topic % (topics / tenants) % applications)"
        let reader = "\(tenant(topic / (topics / tenants) + 1)).\(application)"
        let owner = tenant(topic / (topics / tenants))
        var write = WriteFact(
            .counted, partition: partition, leaderEpoch: .zero, offsets: .zero ..< .zero,
            shares: [WriteFact.Share("\(owner).\(application)", Traffic())])
        (write.followers, write.partitionSeconds) = (Followers(count: 2, crossRackCount: 2), minutes * 60)
        // Offsets count once, so a second history in the same folder needs other generations.
        let generation = UInt32(truncatingIfNeeded: topic &* 2_654_435_761 &+ Int(start))
        return TopicFacts(
            MeteredTopic(name: "\(owner).events-\(topic)", generation: generation), writes: [write],
            reads: [ReadFact(partition: partition, principal: reader)],
            commits: broker == 0 ? [CommitFact(group: reader, principal: reader)] : [])
    }

    private func advance(_ facts: inout TopicFacts, using entropy: inout Entropy) {
        let records = minutes * Int64(1 + entropy.index(below: 1_000))
        let traffic = Traffic(
            byteCount: records * 300 + Int64(entropy.index(below: 10_000)), recordCount: records,
            requestCount: records / 10 + 1)
        let offsets = facts.writes[0].offsets.upperBound..<facts.writes[0].offsets.upperBound + records
        (facts.writes[0].offsets, facts.writes[0].shares[0].traffic) = (offsets, traffic)
        facts.writes[0].storedByteHours = offsets.upperBound.rawValue * 900 * minutes / 60
        (facts.reads[0].offsets, facts.reads[0].traffic) = (OffsetSet([offsets]), traffic)
    }
}
