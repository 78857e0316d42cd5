// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import PortalAPI
import Primitives
import Settings
import Tenancy
import WireProtocol

// The portal's answers about topics, as the messages that the reports show.

extension Admin.TopicSummary {
    init(_ name: String, _ counts: TopicCounts) {
        self.init()
        self.name = name
        topicID = TopicID(counts.topicId) ?? .zero
        partitionCount = counts.partitions
        replicationFactor = Int16(clamping: counts.replicationFactor)
        recordCount = counts.records ?? -1
        byteCount = counts.sizeBytes ?? -1
        isRecordCountUpperBound = counts.isUpperBound
        cleanupPolicy = counts.cleanupPolicy
        underReplicatedPartitionCount = counts.underReplicatedPartitions
        offlinePartitionCount = counts.offlinePartitions
        tier = counts.tieredBytes.map { size in .with { $0.byteCount = size } }
    }

    /// Has what a deletion would lose.
    init(_ topic: Admin.TopicDescription) {
        self.init()
        let partitions = topic.partitions
        let isCounted = partitions.allSatisfy { $0.error == nil }
        (name, tier) = (topic.name, topic.tier)
        partitionCount = Int32(clamping: partitions.count)
        recordCount = isCounted ? partitions.reduce(0) { $0 + $1.highWatermark.distance(from: $1.logStartOffset) } : -1
        byteCount = isCounted ? partitions.reduce(0) { $0 + $1.byteCount } : -1
    }
}

extension Admin.TopicDescription {
    init(_ details: TopicDetails, _ live: LiveView, _ body: PartitionsBody) {
        self.init()
        name = details.name
        topicID = TopicID(body.topicId) ?? .zero
        replicationFactor = Int16(clamping: live.replicationFactor)
        partitions = body.partitions.map { Admin.PartitionInfo($0, of: details.name) }
        var settings = live.settings
        settings[Protection.classificationName] = details.classification.rawValue
        if !details.maskedFields.isEmpty {
            settings[Protection.maskedFieldsName] = details.maskedFields.joined(separator: ",")
        }
        configs = settings.sorted(by: <).map { Admin.ConfigEntry($0, value: $1, origin: .topic) }
        tier = live.tier.map { view in
            .with {
                ($0.byteCount, $0.recordCount) = (view.sizeBytes, body.tieredRecords ?? 0)
                $0.restorableMilliseconds = view.restorableMilliseconds
            }
        }
    }
}

extension Admin.PartitionInfo {
    fileprivate init(_ view: PartitionsBody.Partition, of topic: String) {
        self.init()
        (self.topic, partition) = (topic, PartitionIndex(view.partition))
        (leaderID, leaderEpoch) = (NodeID(view.leader ?? -1), LeaderEpoch(view.leaderEpoch))
        replicas = view.replicas.map { NodeID($0) }
        inSyncReplicas = view.inSyncReplicas.map { NodeID($0) }
        guard let log = view.log else {
            error = TeamSession.leaderIsSilent
            return
        }
        (logStartOffset, highWatermark) = (Offset(log.start), Offset(log.end))
        (lastStableOffset, byteCount) = (Offset(log.stableEnd), log.sizeBytes)
    }
}

extension Admin.TopicOutcome {
    init(_ name: String, _ live: LiveView) {
        self.init()
        self.name = name
        partitionCount = Int32(clamping: live.partitions)
        replicationFactor = Int16(clamping: live.replicationFactor)
        configs = live.settings.sorted(by: <).map { name, value in .with { ($0.name, $0.value) = (name, value) } }
    }

    init(_ name: String, _ error: RPCError) {
        self.init()
        (self.name, self.error) = (name, error)
    }
}

extension Admin.ConfigEntry {
    init(_ name: String, value: String, origin: Admin.ConfigOrigin) {
        self.init()
        (self.name, self.value, self.origin) = (name, value, origin)
    }
}
