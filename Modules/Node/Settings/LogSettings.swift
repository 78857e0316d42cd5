// SPDX-License-Identifier: Apache-2.0

/// A batch travels between brokers in one message of at most 16 MiB, beside others.
package let batchByteCountLimit: Int64 = 14 << 20

/// Broker settings for creating topics, limiting their number of partitions, and maintaining their logs.
let logSettings: [BrokerSetting] = [
    .numPartitions, .defaultReplicationFactor, .autoCreateTopics, .topicPartitionsMax, .clusterPartitionsMax,
    .allowsCaseTwins, .retentionCheckIntervalMilliseconds, .journalBytes, .journalBurstBytes, .journalDirectory,
    .acceptedJournalLosses, .scrubIntervalMilliseconds, .scrubBytesPerSecond, .producerIDExpirationMilliseconds,
    .producerStatesMax,
]

extension BrokerSetting {
    public static let numPartitions = BrokerKey<Int>(
        "num.partitions", .int, default: "1", .atLeast(1), .count, scope: .clusterWide, agreement: .brokersFirst,
        meaning: "Number of partitions of a topic that is created without one.")
    public static let defaultReplicationFactor = BrokerKey<Int?>(
        "default.replication.factor", .int, default: nil, .between(1, 32767), .count, scope: .clusterWide,
        agreement: .strictest,
        meaning: "Replication factor of a topic that is created without one. Not set: 3, or the number of brokers if "
            + "the cluster has fewer.")
    public static let autoCreateTopics = BrokerKey<Bool>(
        "auto.create.topics.enable", .boolean, default: "true",
        meaning: "Whether a topic is created when a client asks for the metadata of one that does not exist.")
    public static let topicPartitionsMax = BrokerKey<Int>(
        "myelin.topic.partitions.max", .int, default: "10000", .atLeast(1), .count, scope: .clusterWide,
        agreement: .controllersFirst,
        meaning: "Maximum number of partitions of one topic.")
    public static let clusterPartitionsMax = BrokerKey<Int>(
        "myelin.cluster.partitions.max", .int, default: "100000", .between(1, 150_000), .count, scope: .clusterWide,
        agreement: .controllersFirst,
        meaning: "Maximum number of partitions in the cluster.")
    public static let allowsCaseTwins = BrokerKey<Bool>(
        "myelin.topic.case.twins.enable", .boolean, default: "true", scope: .clusterWide, agreement: .controllersFirst,
        meaning: "Whether a new topic's name may differ from that of another only in letter case, as in Kafka.")
    public static let retentionCheckIntervalMilliseconds = BrokerKey<Int>(
        "log.retention.check.interval.ms", .long, default: "300000", .atLeast(1), .milliseconds,
        meaning: "Interval of the check for segments that are past their retention.")
    public static let journalBytes = BrokerKey<Int>(
        "myelin.journal.bytes", .int, default: "268435456", .between(0, 268_435_456), .bytes,
        meaning: "Usual limit of a shard's journal. Through it, small appends share one write. 0 turns it off.")
    public static let journalBurstBytes = BrokerKey<Int>(
        "myelin.journal.burst.bytes", .long, default: "1610612736", .between(0, 17_179_869_184), .bytes,
        meaning: "Size that all journals together may grow to under load, unless myelin.journal.bytes is lowered.")
    /// nil: the journals are in the data folder.
    public static let journalDirectory = BrokerKey<String?>(
        "myelin.journal.dir", .string, default: nil, .beginning(["/"]),
        meaning: "Folder for this node's journals, on a volume of their own. Without it, they are in the data folder.")
    public static let acceptedJournalLosses = BrokerKey<[String]>(
        "myelin.journal.accept.loss", .list, default: "", .any,
        meaning: "Lets a node start although it has lost journals or records. The node's refusal names the value for "
            + "that loss.")
    public static let scrubIntervalMilliseconds = BrokerKey<Int>(
        "myelin.scrub.interval.ms", .long, default: "604800000", .atLeast(100), .milliseconds,
        meaning: "Time between the starts of two scrubs. A scrub verifies all stored bytes.")
    public static let scrubBytesPerSecond = BrokerKey<Int>(
        "myelin.scrub.bytes.per.second", .long, default: "8388608", .between(65_536, 1_099_511_627_776), .bytes,
        meaning: "Bytes per second that a scrub reads.")
    public static let producerIDExpirationMilliseconds = BrokerKey<Int>(
        "producer.id.expiration.ms", .int, default: "86400000", .atLeast(1), .milliseconds, scope: .clusterWide,
        meaning: "Time after its last record at which a partition forgets an idempotent producer.")
    public static let producerStatesMax = BrokerKey<Int>(
        "myelin.producer.states.max", .long, default: "1048576", .atLeast(1),
        meaning: "Most producer states in all replicas of a broker. If not given, 512 for each MiB of its memory.")
}

/// Broker settings that supply the defaults of topic settings. Each can be changed while the broker runs.
let topicDefaultSettings: [BrokerSetting] =
    topicDefaultSizeSettings + topicDefaultTimeSettings
    + topicDefaultContentSettings + topicDefaultCompactionSettings

private let topicDefaultSizeSettings: [BrokerSetting] = [
    .logSegmentBytes, .logRetentionBytes, .logIndexIntervalBytes, .logIndexBytesMax, .messageBytesMax,
]

extension BrokerSetting {
    public static let logSegmentBytes = BrokerKey<Int>(
        "log.segment.bytes", .int, default: "1073741824", .atLeast(1_048_576), .bytes, scope: .clusterWide,
        meaning: "Size at which a segment is closed and a new one is started.")
    public static let logRetentionBytes = BrokerKey<Int>(
        "log.retention.bytes", .long, default: "-1", .any, .bytes, scope: .clusterWide,
        meaning: "Size of a partition past which its oldest segments are removed. Negative: no limit.")
    public static let logIndexIntervalBytes = BrokerKey<Int>(
        "log.index.interval.bytes", .int, default: "4096", .atLeast(0), .bytes, scope: .clusterWide,
        meaning: "Bytes of records between two entries of an offset index.")
    public static let logIndexBytesMax = BrokerKey<Int>(
        "log.index.size.max.bytes", .int, default: "10485760", .atLeast(4), .bytes, scope: .clusterWide,
        meaning: "Size of an offset index at which its segment is closed.")
    public static let messageBytesMax = BrokerKey<Int>(
        "message.max.bytes", .int, default: "1048588", .between(0, batchByteCountLimit), .bytes, scope: .clusterWide,
        meaning: "Largest record batch that is accepted, measured after compression.")
}

private let topicDefaultTimeSettings: [BrokerSetting] = [
    .logRollMilliseconds, .logRollHours, .logRetentionMilliseconds, .logRetentionMinutes, .logRetentionHours,
    .logDeleteDelayMilliseconds, .logTimestampBeforeMillisecondsMax, .logTimestampAfterMillisecondsMax,
]

extension BrokerSetting {
    public static let logRollMilliseconds = BrokerKey<Int?>(
        "log.roll.ms", .long, default: nil, .atLeast(1), .milliseconds, scope: .clusterWide,
        meaning: "Age at which a segment is closed. Takes precedence over log.roll.hours.")
    public static let logRollHours = BrokerKey<Int>(
        "log.roll.hours", .int, default: "168", .atLeast(1), .hours, scope: .clusterWide,
        meaning: "Age at which a segment is closed, if log.roll.ms is not set.")
    public static let logRetentionMilliseconds = BrokerKey<Int?>(
        "log.retention.ms", .long, default: nil, .atLeast(-1), .milliseconds, scope: .clusterWide,
        meaning: "Age past which segments are removed. Takes precedence over log.retention.minutes and "
            + "log.retention.hours. -1: never.")
    public static let logRetentionMinutes = BrokerKey<Int?>(
        "log.retention.minutes", .int, default: nil, .atLeast(-1), .minutes, scope: .clusterWide,
        meaning: "Age past which segments are removed, if log.retention.ms is not set. -1: never.")
    public static let logRetentionHours = BrokerKey<Int>(
        "log.retention.hours", .int, default: "168", .atLeast(-1), .hours, scope: .clusterWide,
        meaning: "Age past which segments are removed, if neither log.retention.ms nor log.retention.minutes is set. "
            + "-1: never.")
    public static let logDeleteDelayMilliseconds = BrokerKey<Int>(
        "log.segment.delete.delay.ms", .long, default: "60000", .atLeast(0), .milliseconds, scope: .clusterWide,
        meaning: "Time between taking a segment out of service and removing its file.")
    public static let logTimestampBeforeMillisecondsMax = BrokerKey<Int>(
        "log.message.timestamp.before.max.ms", .long, default: "9223372036854775807", .atLeast(0), .milliseconds,
        scope: .clusterWide,
        meaning: "How far a record's timestamp may be behind the broker's clock before the record is refused.")
    public static let logTimestampAfterMillisecondsMax = BrokerKey<Int>(
        "log.message.timestamp.after.max.ms", .long, default: "3600000", .atLeast(0), .milliseconds,
        scope: .clusterWide,
        meaning: "How far a record's timestamp may be ahead of the broker's clock before the record is refused.")
}

private let topicDefaultContentSettings: [BrokerSetting] = [
    .logCleanupPolicy, .logTimestampType, .compressionTypeDefault, .inSyncReplicasMinDefault, .writeCachingDefault,
]

extension BrokerSetting {
    public static let logCleanupPolicy = BrokerKey<CleanupPolicy>(
        "log.cleanup.policy", .list, default: "delete", .someOf(["compact", "delete"]), scope: .clusterWide,
        meaning:
            "What happens to old records: delete removes segments by age and size, compact keeps the last of each key. Empty: nothing."
    )
    public static let logTimestampType = BrokerKey<TimestampChoice>(
        "log.message.timestamp.type", .string, default: "CreateTime", TimestampChoice.allowedValues,
        scope: .clusterWide,
        meaning: "Which timestamp a record carries: the producer's (CreateTime) or the broker's (LogAppendTime).")
    public static let compressionTypeDefault = BrokerKey<CompressionChoice>(
        "compression.type", .string, default: "producer", CompressionChoice.allowedValues, scope: .clusterWide,
        meaning: "Codec that batches are stored with. producer keeps what the producer chose.")
    /// The default for topics that do not set their own value.
    public static let inSyncReplicasMinDefault = BrokerKey<Int?>(
        "min.insync.replicas", .int, default: nil, .atLeast(1), .count, scope: .clusterWide, agreement: .strictest,
        meaning: "Minimum number of in-sync replicas for a produce with acks=all, capped at the number of replicas. "
            + "Not set: 2 for partitions with three or more replicas, and 1 for others.")
    /// The default for topics that do not set their own value.
    public static let writeCachingDefault = BrokerKey<Bool>(
        "write.caching", .boolean, default: "false", scope: .clusterWide,
        meaning: "Whether acks=all is answered from replicated memory, without waiting for the disk.")
}

private let topicDefaultCompactionSettings: [BrokerSetting] = [
    .cleanerDeleteRetentionMilliseconds, .cleanerLagMillisecondsMin, .cleanerLagMillisecondsMax, .cleanerDirtyRatioMin,
]

extension BrokerSetting {
    public static let cleanerDeleteRetentionMilliseconds = BrokerKey<Int>(
        "log.cleaner.delete.retention.ms", .long, default: "86400000", .atLeast(0), .milliseconds, scope: .clusterWide,
        meaning: "How long tombstones and transaction markers stay readable after compaction first reaches them.")
    public static let cleanerLagMillisecondsMin = BrokerKey<Int>(
        "log.cleaner.min.compaction.lag.ms", .long, default: "0", .atLeast(0), .milliseconds, scope: .clusterWide,
        meaning: "Minimum age of a record before compaction may remove it.")
    public static let cleanerLagMillisecondsMax = BrokerKey<Int>(
        "log.cleaner.max.compaction.lag.ms", .long, default: "9223372036854775807", .atLeast(1), .milliseconds,
        scope: .clusterWide,
        meaning: "Age past which a record is compacted, however little of the log is uncompacted.")
    public static let cleanerDirtyRatioMin = BrokerKey<Double>(
        "log.cleaner.min.cleanable.ratio", .double, default: "0.5", .fraction, scope: .clusterWide,
        meaning: "Share of uncompacted bytes above which a partition is compacted.")
}

/// How compaction works on this broker.
let cleanerSettings: [BrokerSetting] = [
    .cleanerEnabled, .cleanerBackoffMilliseconds, .cleanerMapBytesMax, .cleanerMapLoadFactor, .cleanerBytesPerSecondMax,
]

extension BrokerSetting {
    public static let cleanerEnabled = BrokerKey<Bool>(
        "log.cleaner.enable", .boolean, default: "true",
        meaning: "Whether this broker compacts topics with cleanup.policy=compact, including __consumer_offsets.")
    public static let cleanerBackoffMilliseconds = BrokerKey<Int>(
        "log.cleaner.backoff.ms", .long, default: "15000", .atLeast(0), .milliseconds, scope: .clusterWide,
        meaning: "Time before the next search for partitions to compact, if the last one found none.")
    public static let cleanerMapBytesMax = BrokerKey<Int>(
        "log.cleaner.dedupe.buffer.size", .long, default: "134217728", .between(1_048_576, 4_294_967_296), .bytes,
        scope: .clusterWide,
        meaning: "Maximum memory for the keys of one compaction pass, at 24 bytes per key. A pass allocates only what "
            + "it needs. \(smallMemoryNote)")
    public static let cleanerMapLoadFactor = BrokerKey<Double>(
        "log.cleaner.io.buffer.load.factor", .double, default: "0.9", .fraction, scope: .clusterWide,
        meaning:
            "Share of log.cleaner.dedupe.buffer.size that a pass may fill. It then ends, and the next pass continues.")
    public static let cleanerBytesPerSecondMax = BrokerKey<Double>(
        "log.cleaner.io.max.bytes.per.second", .double, default: "1.7976931348623157E308", .any, .bytes,
        scope: .clusterWide,
        meaning: "Maximum bytes per second that compaction reads and writes.")
}

/// Ends the documentation of a setting that has no effect.
let acceptedOnly = "Accepted for compatibility; has no effect."
