// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import Metadata
internal import Primitives
internal import WireProtocol

/// The ends that the source's partitions had at one moment, and which mirrors have not reached them yet.
struct MirrorEnds: Sendable {
    /// What a mirror has to reach.
    enum Mark: Sendable {
        /// Its consumers can read up to the source's end.
        case highWatermark
        /// Every transaction below the source's end has ended there too.
        case lastStableOffset
    }

    /// By partition of the mirror.
    private(set) var open: [TopicPartition: Offset] = [:]
    /// What the leaders of the open partitions said last.
    private var answers: [TopicPartition: Result<PartitionEnds, RPCError>] = [:]

    /// - Parameter ends: The high watermarks of the source.
    init(of topics: [FollowedTopic], _ ends: [TopicPartition: Offset]) {
        let names = Dictionary(topics.map { ($0.source.name, $0.mirror.name) }) { first, _ in first }
        for (partition, end) in ends {
            guard let name = names[partition.topic] else { continue }
            open[TopicPartition(topic: name, partition: partition.partition)] = end
        }
    }

    /// An empty partition has nothing to wait for, even if its mirror does not exist yet.
    var awaited: [TopicPartition] { open.filter { $0.value > .zero }.keys.sorted() }

    /// - Parameter found: What the leaders of `awaited` say, in that order.
    mutating func close(reaching mark: Mark, by found: [Result<PartitionEnds, RPCError>]) {
        answers = Dictionary(uniqueKeysWithValues: zip(awaited, found))
        open = open.filter { place, end in
            guard case .success(let answer)? = answers[place] else { return end > .zero }
            return (mark == .highWatermark ? answer.highWatermark : answer.lastStableOffset) < end
        }
    }

    /// For each topic with open partitions, a clause about the first of them.
    var obstacles: [(topic: String, problem: String)] {
        Dictionary(grouping: open, by: \.key.topic).sorted { $0.key < $1.key }.compactMap { topic, partitions in
            guard let (place, end) = partitions.min(by: { $0.key < $1.key }) else { return nil }
            let others = partitions.count > 1 ? " (and \(partitions.count - 1) more of its partitions)" : ""
            return (topic, problem(of: place, below: end) + others)
        }
    }

    private func problem(of place: TopicPartition, below end: Offset) -> String {
        switch answers[place] {
        case .success(let answer)? where answer.highWatermark >= end:
            "\(place) has a transaction open since offset \(answer.lastStableOffset)"
        case .success(let answer)?: "\(place) ends at offset \(answer.highWatermark), and at the source at \(end)"
        case .failure(let error)?: error.message
        case nil: "\(place) was not looked at"
        }
    }

    /// Reports that offsets wait for the open partitions.
    func reportHeldBack(in round: inout LinkRound) {
        let remedy =
            "They follow once the mirror has caught up and the transaction has ended. Delete a mirror that has stopped "
            + "permanently, and take its topic out of the link."
        for (topic, obstacle) in obstacles {
            round.lags("topic:\(topic)", "the offsets of all groups are held back: \(obstacle)", remedy: remedy)
        }
    }
}
