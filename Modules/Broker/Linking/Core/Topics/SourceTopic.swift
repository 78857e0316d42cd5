// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import KafkaClient
internal import Metadata
package import Primitives

/// A topic at the source of a link.
package struct SourceTopic: Hashable, Sendable {
    let name: String
    /// `.zero` if the source has no topic ids.
    let id: TopicID
    let partitionCount: Int32
    let replicationFactor: Int
    /// Of the partitions that have one.
    let leaders: [PartitionIndex: NodeID]

    package init(
        name: String, id: TopicID, partitionCount: Int32, replicationFactor: Int, leaders: [PartitionIndex: NodeID]
    ) {
        (self.name, self.id, self.partitionCount) = (name, id, partitionCount)
        (self.replicationFactor, self.leaders) = (replicationFactor, leaders)
    }

    var partitions: [TopicPartition] {
        (0..<partitionCount).map { TopicPartition(topic: name, partition: PartitionIndex($0)) }
    }

    /// Its mirror, as findings and the audit name it.
    func resource(in link: Link) -> String { "topic:\(link.mirrorName(of: name))" }

    func newMirror(with settings: [String: String], in round: LinkRound) -> NewMirror {
        // A standby is as safe as its source, as far as it has the brokers.
        let replicaCount = min(replicationFactor, round.image.brokers().count(where: \.isActive))
        let new = NewTopic(
            name: round.link.mirrorName(of: name), partitionCount: partitionCount,
            replicationFactor: Int16(clamping: replicaCount),
            configs: settings.sorted { $0.key < $1.key }.map { NewTopic.Config(name: $0.key, value: $0.value) })
        return NewMirror(new, of: name, id: id)
    }
}

/// What the source's metadata says of its topics.
package struct SourceTopics: Sendable {
    /// By name, without the topics that the source calls internal.
    package var topics: [String: SourceTopic] = [:]
    /// The topics that the source would not describe, by name. They may well exist.
    package var faults: [String: RemoteFault] = [:]

    package init() {}

    /// The topic that a mirror copies; nil if it was deleted, even if the source has a new one of its name.
    func topic(of mirror: Mirror) -> SourceTopic? {
        topics[mirror.sourceTopic].flatMap { mirror.sourceID == .zero || $0.id == mirror.sourceID ? $0 : nil }
    }
}

/// A mirror that copies, with its topic at the source.
struct FollowedTopic: Sendable {
    let mirror: TopicImage
    let source: SourceTopic
}
