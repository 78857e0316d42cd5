// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Primitives
package import RecordBatch

extension Sequence<TopicPartition> {
    /// Groups partitions as requests list them, with topics and partitions sorted.
    package var groupedByTopic: [(topic: String, partitions: [TopicPartition])] {
        Dictionary(grouping: sorted(), by: \.topic).sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}

extension MetadataRequest {
    /// From the first version that can forbid the creation of topics.
    package static let clientVersions: ClosedRange<Int16> = 4...12

    /// - Parameter names: Nil for all topics.
    package init(naming names: [String]?, createsTopics: Bool = false) {
        self.init()
        allowAutoTopicCreation = createsTopics
        topics = names?.map { name in
            var topic = MetadataRequestTopic()
            topic.name = name
            return topic
        }
    }
}

extension ListOffsetsRequest {
    /// From the first version with an isolation level.
    package static let clientVersions: ClosedRange<Int16> = 2...7

    package init(of partitions: [TopicPartition], at timestamp: Int64, readsCommitted: Bool) {
        self.init()
        replicaID = -1
        isolationLevel = readsCommitted ? 1 : 0
        topics = partitions.groupedByTopic.map { name, partitions in
            var topic = ListOffsetsTopic()
            topic.name = name
            topic.partitions = partitions.map { partition in
                var entry = ListOffsetsPartition()
                entry.partitionIndex = partition.partition.rawValue
                entry.timestamp = timestamp
                return entry
            }
            return topic
        }
    }
}

extension FetchRequest {
    /// - Parameter byteCountMax: For each partition, and for all. A broker sends the first batch even if it is larger.
    package init(at offsets: [TopicPartition: Offset], byteCountMax: Int32, waitMilliseconds: Int32) {
        self.init()
        minBytes = 1
        maxBytes = byteCountMax
        maxWaitMs = waitMilliseconds
        topics = offsets.keys.groupedByTopic.map { name, partitions in
            var topic = FetchTopic()
            topic.topic = name
            topic.partitions = partitions.map { partition in
                var place = FetchPartition()
                place.partition = partition.partition.rawValue
                place.fetchOffset = offsets[partition]?.rawValue ?? 0
                place.partitionMaxBytes = byteCountMax
                return place
            }
            return topic
        }
    }
}

extension ProduceRequest {
    package init(
        batch: SharedBytes, for partition: TopicPartition, in transactionalID: String?, acks: Int16,
        timeoutMilliseconds: Int64
    ) {
        var data = PartitionProduceData()
        data.index = partition.partition.rawValue
        data.records = batch
        var topic = TopicProduceData()
        topic.name = partition.topic
        topic.partitionData = [data]
        self.init()
        self.transactionalID = transactionalID
        self.acks = acks
        timeoutMs = Int32(clamping: timeoutMilliseconds)
        topicData = [topic]
    }
}

extension OffsetFetchRequest {
    /// The answer waits for offsets that an open transaction is about to commit (KIP-447).
    package init(stableOffsetsOf partitions: [TopicPartition], in group: String) {
        self.init()
        groupID = group
        requireStable = true
        topics = partitions.groupedByTopic.map { name, partitions in
            var topic = OffsetFetchRequestTopic()
            topic.name = name
            topic.partitionIndexes = partitions.map(\.partition.rawValue)
            return topic
        }
    }
}

extension TxnOffsetCommitRequest {
    /// Every offset is stored with `epoch` and `metadata`.
    package init(
        adding offsets: [TopicPartition: Offset], epoch: LeaderEpoch = .none, metadata: String = "", of group: String,
        to transactionalID: String, by producer: BatchProducer
    ) {
        self.init()
        self.transactionalID = transactionalID
        groupID = group
        producerID = producer.id.rawValue
        producerEpoch = producer.epoch.rawValue
        topics = offsets.keys.groupedByTopic.map { name, partitions in
            var topic = TxnOffsetCommitRequestTopic()
            topic.name = name
            topic.partitions = partitions.map { partition in
                var place = TxnOffsetCommitRequestPartition()
                place.partitionIndex = partition.partition.rawValue
                place.committedOffset = offsets[partition]?.rawValue ?? -1
                place.committedLeaderEpoch = epoch.rawValue
                place.committedMetadata = metadata
                return place
            }
            return topic
        }
    }
}

extension EndTxnRequest {
    package init(ending transactionalID: String, of producer: BatchProducer, isCommitted: Bool) {
        self.init()
        self.transactionalID = transactionalID
        producerID = producer.id.rawValue
        producerEpoch = producer.epoch.rawValue
        committed = isCommitted
    }
}
