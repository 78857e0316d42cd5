// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Counts what one shard sends to consumers, and which groups they commit for.
public struct ReadMeter: Sendable {
    private struct Reader: Hashable {
        let partition: PartitionID
        let principal: String
    }

    private struct Commit: Hashable {
        let topic: MeteredTopic
        let fact: CommitFact
    }

    /// The most ranges of offsets in one fact.
    static let rangeCountMax = 32
    /// The most commit facts in one report. Clients choose the names of groups freely, so further ones are left out.
    static let commitCountMax = 65_536
    /// A longer name of a group is cut, which bounds the size of a report.
    static let groupByteCountMax = 255

    private var reads: [Reader: (topic: String, fact: ReadFact)] = [:]
    private var commits: Set<Commit> = []

    public init() {}

    /// Notes records that were put into a fetch response.
    public mutating func sent(
        _ offsets: Range<Offset>, byteCount: Int, of partition: PartitionID, topic: String, to principal: String
    ) {
        func count(in fact: inout ReadFact) {
            fact.traffic += Traffic(byteCount: Int64(byteCount), recordCount: offsets.offsetCount, requestCount: 1)
            fact.offsets.insert(offsets)
            fact.offsets.limit(toRangeCount: Self.rangeCountMax)
        }
        let reader = Reader(partition: partition, principal: principal)
        count(in: &reads[reader, default: (topic, ReadFact(partition: partition.index, principal: principal))].fact)
    }

    public mutating func committed(to topic: MeteredTopic, group: String, by principal: String) {
        guard commits.count < Self.commitCountMax else { return }
        let group = String(decoding: group.utf8.prefix(Self.groupByteCountMax), as: UTF8.self)
        commits.insert(Commit(topic: topic, fact: CommitFact(group: group, principal: principal)))
    }

    /// Moves what was counted into `facts`.
    public mutating func drain(into facts: inout FactSheet) {
        for (reader, read) in reads { facts[MeteredTopic(read.topic, reader.partition.topic)].reads.append(read.fact) }
        for commit in commits { facts[commit.topic].commits.append(commit.fact) }
        (reads, commits) = ([:], [])
    }
}
