// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The facts for the next report, by topic.
public struct FactSheet: Sendable {
    /// The most facts in one report: about 50 KiB with names of a usual length.
    static let factCountMax = 1_000

    private var topics: [MeteredTopic: TopicFacts] = [:]
    var transfers: [TransferFact] = []

    public init() {}

    public subscript(topic: MeteredTopic) -> TopicFacts {
        get { topics[topic] ?? TopicFacts(topic) }
        _modify { yield &topics[topic, default: TopicFacts(topic)] }
    }

    public mutating func add(_ other: FactSheet) {
        transfers += other.transfers
        topics.merge(other.topics) { known, more in
            TopicFacts(
                known.topic, writes: known.writes + more.writes, reads: known.reads + more.reads,
                commits: known.commits + more.commits)
        }
    }

    /// The facts in a fixed order, divided into parts of which each fits into one report.
    public var parts: [[TopicFacts]] {
        var parts: [[TopicFacts]] = []
        var room = 0
        for var rest in topics.values.sorted(by: { $0.topic < $1.topic }).map(\.sorted) {
            while !rest.writes.isEmpty || !rest.reads.isEmpty || !rest.commits.isEmpty {
                if room == 0 {
                    parts.append([])
                    room = Self.factCountMax
                }
                parts[parts.count - 1].append(
                    TopicFacts(
                        rest.topic, writes: rest.writes.removeFirst(upTo: &room),
                        reads: rest.reads.removeFirst(upTo: &room), commits: rest.commits.removeFirst(upTo: &room)))
            }
        }
        return parts
    }

    /// The transfers, divided in the same way. They get reports of their own, as in 0.6.0.
    public var transferParts: [[TransferFact]] {
        let sorted = transfers.sorted { ($0.topic, $0.principal) < ($1.topic, $1.principal) }
        return stride(from: 0, to: sorted.count, by: Self.factCountMax).map {
            Array(sorted[$0...].prefix(Self.factCountMax))
        }
    }
}

extension TopicFacts {
    fileprivate var sorted: TopicFacts {
        TopicFacts(
            topic, writes: writes.sorted { ($0.partition, $0.leaderEpoch) < ($1.partition, $1.leaderEpoch) },
            reads: reads.sorted { ($0.partition, $0.principal) < ($1.partition, $1.principal) },
            commits: commits.sorted { ($0.group, $0.principal) < ($1.group, $1.principal) })
    }
}

extension Array {
    /// Removes as many elements as there is `room` for, and reduces `room` by their number.
    fileprivate mutating func removeFirst(upTo room: inout Int) -> Self {
        let removed = Array(prefix(room))
        removeFirst(removed.count)
        room -= removed.count
        return removed
    }
}
