// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
internal import Metadata
package import Primitives

/// A partition that a request names, as the metadata image knows it.
package enum ResolvedPartition: Sendable, Equatable {
    case known(PartitionID)
    case unknownPartition
    case unknownTopicID
    /// The client is not authorized for this operation on the partition.
    case refused(ErrorCode)

    package var id: PartitionID? {
        if case .known(let id) = self { return id }
        return nil
    }
}

extension BrokerShard {
    /// Looks up a partition by topic name.
    package func resolve(_ topic: String, _ index: Int32) -> ResolvedPartition {
        guard let found = image.catalog.topic(named: topic), index >= 0, Int(index) < found.partitions.count else {
            return .unknownPartition
        }
        return .known(PartitionID(topic: found.id, index: PartitionIndex(index)))
    }

    /// Looks up a partition by topic id.
    package func resolve(_ topic: TopicID, _ index: Int32) -> ResolvedPartition {
        guard let found = image.catalog.topic(topic) else { return .unknownTopicID }
        guard index >= 0, Int(index) < found.partitions.count else { return .unknownPartition }
        return .known(PartitionID(topic: topic, index: PartitionIndex(index)))
    }

    /// Asks the shard that owns each partition. The answers come together, in the order of `items`.
    ///
    /// - Parameter question: Called on the owning shard. The partition is nil if this broker has no replica of it.
    package func askPartitions<Item: Sendable, Answer: Sendable>(
        _ items: [(id: PartitionID?, item: Item)],
        _ question: @escaping @Sendable (BrokerShard, Partition?, Item, @escaping (Answer) -> Void) -> Void,
        then continuation: @escaping ([Answer]) -> Void
    ) {
        guard !items.isEmpty else { return continuation([]) }
        if items.count == 1 {
            let (id, item) = items[0]
            let owner = id.map { shard(of: $0) } ?? index
            return ask(
                owner,
                { shard, reply in question(shard, id.flatMap { shard.partitions[$0] }, item, reply) },
                then: { continuation([$0]) })
        }
        askManyPartitions(items, question, then: continuation)
    }

    /// Runs `question` for each partition that this broker leads. The others get an error code, as in `askReplicas`.
    package func askLeaders<Item: Sendable, Answer: Sendable>(
        _ items: [(id: PartitionID?, item: Item)],
        _ question:
            @escaping @Sendable (BrokerShard, Partition, Item, @escaping (Result<Answer, ErrorCode>) -> Void) -> Void,
        then continuation: @escaping ([Result<Answer, ErrorCode>]) -> Void
    ) {
        askReplicas(items.map { ($0.id, LeaderEpoch.none, $0.item) }, mustLead: true, question, then: continuation)
    }

    /// Runs `question` for each partition whose local replica may answer a client that knows the leader epoch `epoch`.
    ///
    /// The others get a Kafka error code. A known partition without a local replica gets `notLeaderOrFollower`, so
    /// that the client looks for the new leader. A client that gets `unknownTopicOrPartition` may conclude that its
    /// offsets are no longer valid.
    package func askReplicas<Item: Sendable, Answer: Sendable>(
        _ items: [(id: PartitionID?, epoch: LeaderEpoch, item: Item)], mustLead: Bool,
        _ question:
            @escaping @Sendable (BrokerShard, Partition, Item, @escaping (Result<Answer, ErrorCode>) -> Void) -> Void,
        then continuation: @escaping ([Result<Answer, ErrorCode>]) -> Void
    ) {
        askPartitions(
            items.map { (id: $0.id, item: $0) },
            { shard, partition, asked, reply in
                guard let partition = partition ?? asked.id.flatMap(shard.updates.openEarly) else {
                    return reply(.failure(asked.id == nil ? .unknownTopicOrPartition : .notLeaderOrFollower))
                }
                if let failure = partition.readFailure(in: asked.epoch, mustLead: mustLead) {
                    return reply(.failure(failure.kafkaCode))
                }
                question(shard, partition, asked.item, reply)
            }, then: continuation)
    }

    private func askManyPartitions<Item: Sendable, Answer: Sendable>(
        _ items: [(id: PartitionID?, item: Item)],
        _ question: @escaping @Sendable (BrokerShard, Partition?, Item, @escaping (Answer) -> Void) -> Void,
        then continuation: @escaping ([Answer]) -> Void
    ) {
        var places = Array(repeating: [Int](), count: node.shardCount)
        for (place, entry) in items.enumerated() { places[entry.id.map { shard(of: $0) } ?? index].append(place) }
        let gathering = Gathering<Answer>(count: items.count, then: continuation)
        for (target, mine) in places.enumerated() where !mine.isEmpty {
            let asked = mine.map { items[$0] }
            ask(
                target,
                { shard, reply in
                    let local = Gathering<Answer>(count: asked.count, then: reply)
                    for (place, entry) in asked.enumerated() {
                        let partition = entry.id.flatMap { shard.partitions[$0] }
                        question(shard, partition, entry.item) { local.set($0, at: place) }
                    }
                },
                then: { answers in
                    for (place, answer) in zip(mine, answers) { gathering.set(answer, at: place) }
                })
        }
    }
}
