// SPDX-License-Identifier: Apache-2.0

public import Primitives

// The partitions, replicas and settings of the internal topics. Services and the controller create topics from these,
// and the controller raises them to these.

extension InternalTopic {
    /// The replicas of a service's topic. A service does not know the controllers' settings, so this is fixed.
    public static let serviceReplicaCount = 3

    /// All but the coordinators' topics have one partition, which gives every reader the same order.
    public func partitionCount(_ settings: BrokerSettings) -> Int {
        switch self {
        case .consumerOffsets: settings[.offsetsTopicPartitions]
        case .transactionState: settings[.transactionTopicPartitions]
        case .audit, .encryptionKeys, .erasures, .lossManifest, .portal, .portalUsage, .schemas, .usage: 1
        }
    }

    /// How many replicas the topic should have where `brokerCount` brokers can take one.
    public func replicaCount(_ settings: BrokerSettings, brokerCount: Int) -> Int {
        let wanted =
            switch self {
            case .audit, .consumerOffsets, .erasures, .lossManifest, .usage: settings[.offsetsTopicReplicationFactor]
            case .transactionState: settings[.transactionTopicReplicationFactor]
            case .encryptionKeys, .portal, .portalUsage, .schemas: Self.serviceReplicaCount
            }
        return min(wanted, max(1, brokerCount))
    }

    /// The topic's own settings when it is created with `replicaCount` replicas.
    public func configs(_ settings: BrokerSettings, replicaCount: Int) -> [(name: String, value: String)] {
        let compacted = [("cleanup.policy", "compact")]
        let inSyncMin = ("min.insync.replicas", "\(ReplicaDefaults.inSyncMin(replicaCount: replicaCount))")
        func retained(days: Int) -> [(String, String)] {
            [("cleanup.policy", "delete"), ("retention.bytes", "-1"), ("retention.ms", "\(days * 86_400_000)")]
        }
        // A broker's batches are stored as it wrote them, whatever the default of other topics.
        func segments(of size: BrokerKey<Int>) -> [(String, String)] {
            [("compression.type", "producer"), ("segment.bytes", "\(settings[size])")]
        }
        switch self {
        case .audit: return retained(days: 365) + segments(of: .offsetsTopicSegmentBytes)
        // A month that is not yet closed can be read again whole.
        case .usage: return retained(days: 45) + segments(of: .offsetsTopicSegmentBytes)
        case .consumerOffsets, .erasures, .lossManifest: return compacted + segments(of: .offsetsTopicSegmentBytes)
        case .transactionState:
            // Kafka's sample files have 1, which must not weaken the topic in a cluster that asks for more.
            let count = settings[.transactionTopicInSyncMin] ?? 0
            let given = count > settings[.inSyncReplicasMinDefault] ?? 1 ? [("min.insync.replicas", "\(count)")] : []
            return compacted + segments(of: .transactionTopicSegmentBytes) + given
        // An index that was offline for less than a day finds every tombstone that it has missed.
        case .portal: return compacted + [("delete.retention.ms", "86400000"), inSyncMin]
        // A day is written after it has ended, so its records outlast the 400 days for which usage is shown.
        case .portalUsage:
            return [("cleanup.policy", "compact,delete")] + retained(days: 401).dropFirst() + [inSyncMin]
        // A schema of the largest size fits, however many of its characters JSON has to escape. So does the deletion of
        // all keys of a subject.
        case .encryptionKeys, .schemas: return compacted + [("max.message.bytes", "\(8 << 20)"), inSyncMin]
        }
    }
}
