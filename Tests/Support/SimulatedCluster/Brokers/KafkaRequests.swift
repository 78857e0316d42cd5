// SPDX-License-Identifier: Apache-2.0

package import Groups
import KafkaAdminProtocol
package import KafkaProtocol
package import Primitives
package import RecordBatch

// The requests that several clients of the scenes `brokers` and `links` send.

extension MetadataRequest {
    package init(topic name: String) {
        self.init()
        var topic = MetadataRequestTopic()
        topic.name = name
        (topics, allowAutoTopicCreation) = ([topic], false)
    }
}

extension MetadataResponse {
    /// The leader of a partition of the first topic, if it has one.
    func leader(of index: Int32) -> (node: NodeID, epoch: Int32)? {
        let found = topics.first?.partitions.first { $0.partitionIndex == index }
        guard let found, found.errorCode == 0, found.leaderID >= 0 else { return nil }
        return (NodeID(found.leaderID), found.leaderEpoch)
    }
}

extension ProduceRequest {
    /// One batch with `acks=all`.
    package init(_ batch: Batch, to partition: TopicPartition, ifEndsAt end: Offset? = nil) {
        self.init()
        var data = PartitionProduceData()
        (data.index, data.records) = (partition.partition.rawValue, batch.bytes)
        data.expectedEndOffset = end?.rawValue ?? -1
        var topic = TopicProduceData()
        (topic.name, topic.partitionData) = (partition.topic, [data])
        (acks, timeoutMs, topicData) = (-1, 1_500, [topic])
    }
}

extension FetchRequest {
    /// Waits a little for the first batch.
    package init(_ partition: TopicPartition, from offset: Offset, byteCountMax: Int32) {
        self.init()
        var (topic, wanted) = (FetchTopic(), FetchPartition())
        (wanted.partition, wanted.fetchOffset) = (partition.partition.rawValue, offset.rawValue)
        wanted.partitionMaxBytes = byteCountMax
        (topic.topic, topic.partitions) = (partition.topic, [wanted])
        (maxBytes, minBytes, maxWaitMs, topics) = (1 << 20, 1, 300, [topic])
    }
}

extension DeleteRecordsRequest {
    init(_ partition: TopicPartition, below offset: Offset) {
        self.init()
        var (topic, wanted) = (DeleteRecordsTopic(), DeleteRecordsPartition())
        (wanted.partitionIndex, wanted.offset) = (partition.partition.rawValue, offset.rawValue)
        (topic.name, topic.partitions) = (partition.topic, [wanted])
        (topics, timeoutMs) = ([topic], 1_500)
    }
}

extension KafkaProtocol.OffsetFetchRequest {
    /// For version 7, which names one group.
    package init(_ group: GroupID, partitions: [TopicPartition]) {
        self.init()
        var topic = OffsetFetchRequestTopic()
        (topic.name, topic.partitionIndexes) = (BrokersScene.topic, partitions.map(\.partition.rawValue))
        (groupID, topics, requireStable) = (group.rawValue, [topic], true)
    }
}

extension OffsetFetchResponse {
    /// The committed offsets in the order of the request, zero where there is none; or the first error code.
    package var committed: (offsets: [Offset], errorCode: Int16) {
        let partitions = topics.flatMap(\.partitions)
        let codes = [errorCode] + partitions.map(\.errorCode)
        return (partitions.map { Offset(max(0, $0.committedOffset)) }, codes.first { $0 != 0 } ?? 0)
    }
}

extension ErrorCode {
    /// Whether a write may succeed when it is sent again: the broker does not lead, cannot write now, or took too long.
    var invitesRetry: Bool {
        switch self {
        case .notLeaderOrFollower, .unknownTopicOrPartition, .leaderNotAvailable, .requestTimedOut, .notEnoughReplicas,
            .notEnoughReplicasAfterAppend, .kafkaStorageError, .outOfOrderSequenceNumber, .fencedLeaderEpoch,
            .unknownTopicID, .networkException:
            true
        default: false
        }
    }
}
