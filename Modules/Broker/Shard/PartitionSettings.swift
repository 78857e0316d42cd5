// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
package import RecordBatch
internal import Settings
package import StorageEngine
internal import Tiering

/// The settings of a topic as its partitions use them: read once for each change, not for each request.
package struct PartitionSettings: Sendable {
    /// Only the tier of a tiered topic is compacted, so by default its records do not stay on the disks for longer.
    private static let uncompactedMillisecondsMax = 3_600_000

    package var log = LogConfiguration()
    var batchBytesMax: Int
    /// Codec that batches are stored with; nil keeps the producer's.
    var storedCodec: Codec?
    var stampsAppendTime: Bool
    var timestampBeforeMillisecondsMax: Int64
    var timestampAfterMillisecondsMax: Int64
    var writeCaching: Bool
    var replicatesThroughStore: Bool
    /// The replicas whose replication is limited by the brokers' throttle rates (KIP-73).
    var leaderThrottled: ThrottledReplicas
    var followerThrottled: ThrottledReplicas
    /// The fewest in-sync replicas with which `acks=all` writes are accepted; nil if it follows the replicas.
    var inSyncReplicasMin: Int?
    package var compacts: Bool
    package var deletes: Bool
    /// Whether this is an internal topic, which clients may not write to.
    package var isInternal: Bool
    /// nil: only the rules of the topic's subjects bind its records.
    var schemas: SchemaSettings?
    /// nil: the topic is not tiered. Otherwise the limits in `log` only free the disk, and these delete records.
    var tier: TierPolicy?

    package init(_ configs: EffectiveConfigs, topic: String) {
        batchBytesMax = min(configs[.batchBytesMax, of: topic], Int(batchByteCountLimit))
        storedCodec = Codec(configs[.compressionType, of: topic])
        stampsAppendTime = configs[.timestampType, of: topic] == .logAppendTime
        timestampBeforeMillisecondsMax = Int64(configs[.timestampBeforeMillisecondsMax, of: topic])
        timestampAfterMillisecondsMax = Int64(configs[.timestampAfterMillisecondsMax, of: topic])
        writeCaching = configs[.writeCaching, of: topic]
        leaderThrottled = configs[.leaderThrottledReplicas, of: topic]
        followerThrottled = configs[.followerThrottledReplicas, of: topic]
        inSyncReplicasMin = configs.inSyncReplicasMin(of: topic)
        let policy = configs[.cleanupPolicy, of: topic]
        compacts = policy.compacts
        deletes = policy.deletes
        isInternal = InternalTopic.isInternal(topic)
        replicatesThroughStore = !isInternal && configs[.replicationPath, of: topic] == .store
        schemas = SchemaSettings(configs, topic: topic)
        log.segmentByteCountMax = Int64(configs[.segmentBytes, of: topic])
        log.segmentMilliseconds = Int64(configs[.segmentMilliseconds, of: topic])
        log.indexIntervalByteCount = configs[.indexIntervalBytes, of: topic]
        log.indexByteCountMax = configs[.segmentIndexBytes, of: topic]
        log.producerExpirationMilliseconds = Int64(configs.settings[.producerIDExpirationMilliseconds])
        let milliseconds = configs[.retentionMilliseconds, of: topic]
        let byteCount = configs[.retentionBytes, of: topic]
        log.retentionMilliseconds = deletes && milliseconds >= 0 ? Int64(milliseconds) : nil
        log.retentionByteCount = deletes && byteCount >= 0 ? Int64(byteCount) : nil
        log.fileDeleteDelayMilliseconds = Int64(configs[.fileDeleteDelayMilliseconds, of: topic])
        if configs[.isTiered, of: topic] { addTier(configs, topic: topic) }
        guard compacts else { return }
        var compaction = CompactionConfiguration()
        compaction.dirtyRatioMin = configs[.dirtyRatioMin, of: topic]
        compaction.lagMillisecondsMin = Int64(configs[.compactionLagMillisecondsMin, of: topic])
        compaction.lagMillisecondsMax = Int64(configs[.compactionLagMillisecondsMax, of: topic])
        compaction.deleteRetentionMilliseconds = Int64(configs[.deleteRetentionMilliseconds, of: topic])
        log.compaction = compaction
        // Only closed segments are compacted, so the active one must roll within the maximum lag.
        log.segmentMilliseconds = min(log.segmentMilliseconds, compaction.lagMillisecondsMax)
    }

    private mutating func addTier(_ configs: EffectiveConfigs, topic: String) {
        var policy = TierPolicy()
        policy.copies = !configs[.tierCopyIsDisabled, of: topic]
        policy.pieceByteCount = configs[.tierPieceBytes, of: topic]
        policy.uploadIntervalMilliseconds = Int64(configs[.tierUploadIntervalMilliseconds, of: topic])
        (policy.retentionMilliseconds, policy.retentionByteCount) = (log.retentionMilliseconds, log.retentionByteCount)
        tier = policy
        guard policy.copies else { return }
        // Freeing the disk deletes no record, so it applies whatever the cleanup policy.
        var milliseconds = configs[.localRetentionMilliseconds, of: topic]
        var byteCount = configs[.localRetentionBytes, of: topic]
        if byteCount == -2 { byteCount = configs[.retentionBytes, of: topic] }
        if milliseconds == -2, compacts {
            milliseconds = min(Self.uncompactedMillisecondsMax, configs[.compactionLagMillisecondsMax, of: topic])
        }
        log.keepLocally(milliseconds: Int64(milliseconds), byteCount: Int64(byteCount))
    }

    /// The rules for a batch that arrives at `wall`.
    package func batchRules(at wall: Timestamp) -> BatchRules {
        guard !stampsAppendTime else { return BatchRules(batchBytesMax: batchBytesMax, requiresKeys: compacts) }
        return BatchRules(
            batchBytesMax: batchBytesMax, requiresKeys: compacts,
            earliestTimestamp: timestampBeforeMillisecondsMax == .max
                ? Timestamp(.min) : wall.advanced(byMilliseconds: -timestampBeforeMillisecondsMax),
            latestTimestamp: timestampAfterMillisecondsMax == .max
                ? Timestamp(.max) : wall.advanced(byMilliseconds: timestampAfterMillisecondsMax))
    }
}

extension Codec {
    fileprivate init?(_ choice: CompressionChoice) {
        switch choice {
        case .producer: return nil
        case .uncompressed: self = .none
        case .zstd: self = .zstd
        case .lz4: self = .lz4
        case .snappy: self = .snappy
        case .gzip: self = .gzip
        }
    }
}
