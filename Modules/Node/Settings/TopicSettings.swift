// SPDX-License-Identifier: Apache-2.0

/// Settings of topics. A setting that inherits from a broker setting has no default of its own.
let topicSettings: [TopicSetting] =
    topicSizeSettings + topicTimeSettings + topicContentSettings + topicCompactionSettings
    + topicTierSettings + schemaValidationSettings + personalDataSettings + topicHTTPSettings + topicRelaySettings
    + topicUnusedSettings

private let topicSizeSettings: [TopicSetting] = [
    .segmentBytes, .retentionBytes, .indexIntervalBytes, .segmentIndexBytes, .batchBytesMax,
]

extension TopicSetting {
    public static let segmentBytes = TopicKey<Int>(
        "segment.bytes", .int, .atLeast(1_048_576), .bytes, from: [.logSegmentBytes], link: .tuning,
        meaning: "Size at which a segment is closed and a new one is started.")
    /// Negative: no limit.
    public static let retentionBytes = TopicKey<Int>(
        "retention.bytes", .long, .any, .bytes, from: [.logRetentionBytes], link: .retention,
        meaning: "Size of a partition past which its oldest segments are removed. Negative: no limit.")
    public static let indexIntervalBytes = TopicKey<Int>(
        "index.interval.bytes", .int, .atLeast(0), .bytes, from: [.logIndexIntervalBytes], link: .local,
        meaning: "Bytes of records between two entries of an offset index.")
    public static let segmentIndexBytes = TopicKey<Int>(
        "segment.index.bytes", .int, .atLeast(4), .bytes, from: [.logIndexBytesMax], link: .local,
        meaning: "Size of an offset index at which its segment is closed.")
    public static let batchBytesMax = TopicKey<Int>(
        "max.message.bytes", .int, .between(0, batchByteCountLimit), .bytes, from: [.messageBytesMax], link: .admission,
        meaning: "Largest record batch that is accepted, measured after compression.")
}

private let topicTimeSettings: [TopicSetting] = [
    .segmentMilliseconds, .retentionMilliseconds, .timestampBeforeMillisecondsMax, .timestampAfterMillisecondsMax,
]

extension TopicSetting {
    public static let segmentMilliseconds = TopicKey<Int>(
        "segment.ms", .long, .atLeast(1), .milliseconds, from: [.logRollMilliseconds, .logRollHours], link: .tuning,
        meaning: "Age at which a segment is closed and a new one is started.")
    /// −1: never.
    public static let retentionMilliseconds = TopicKey<Int>(
        "retention.ms", .long, .atLeast(-1), .milliseconds,
        from: [.logRetentionMilliseconds, .logRetentionMinutes, .logRetentionHours], link: .retention,
        meaning: "Age past which segments are removed. -1: never.")
    public static let timestampBeforeMillisecondsMax = TopicKey<Int>(
        "message.timestamp.before.max.ms", .long, .atLeast(0), .milliseconds,
        from: [.logTimestampBeforeMillisecondsMax], link: .admission,
        meaning: "How far a record's timestamp may be behind the broker's clock before the record is refused.")
    public static let timestampAfterMillisecondsMax = TopicKey<Int>(
        "message.timestamp.after.max.ms", .long, .atLeast(0), .milliseconds, from: [.logTimestampAfterMillisecondsMax],
        link: .admission,
        meaning: "How far a record's timestamp may be ahead of the broker's clock before the record is refused.")
}

private let topicContentSettings: [TopicSetting] = [
    .cleanupPolicy, .timestampType, .compressionType, .inSyncReplicasMin, .writeCaching, .uncleanElection,
    .takesDeadLetters, .owner, .leaderThrottledReplicas, .followerThrottledReplicas,
]

extension TopicSetting {
    public static let cleanupPolicy = TopicKey<CleanupPolicy>(
        "cleanup.policy", .list, .someOf(["compact", "delete"]), from: [.logCleanupPolicy], link: .cleanup,
        meaning:
            "What happens to old records: delete removes segments by age and size, compact keeps the last of each key. Empty: nothing."
    )
    public static let timestampType = TopicKey<TimestampChoice>(
        "message.timestamp.type", .string, TimestampChoice.allowedValues, from: [.logTimestampType], link: .behaviour,
        meaning: "Which timestamp a record carries: the producer's (CreateTime) or the broker's (LogAppendTime).")
    public static let compressionType = TopicKey<CompressionChoice>(
        "compression.type", .string, CompressionChoice.allowedValues, from: [.compressionTypeDefault], link: .tuning,
        meaning: "Codec that batches are stored with. producer keeps what the producer chose.")
    public static let inSyncReplicasMin = TopicKey<Int>(
        "min.insync.replicas", .int, .atLeast(1), .count, from: [.inSyncReplicasMinDefault], link: .local,
        meaning: "Minimum number of in-sync replicas for a produce with acks=all, capped at the number of replicas.")
    public static let writeCaching = TopicKey<Bool>(
        "write.caching", .boolean, from: [.writeCachingDefault], link: .local,
        meaning: "Whether acks=all is answered from replicated memory, without waiting for the disk.")
    public static let uncleanElection = TopicKey<Bool>(
        "unclean.leader.election.enable", .boolean, .oneOf(["false"]), from: [.uncleanElectionDefault], link: .local,
        meaning: uncleanElectionMeaning)
    public static let takesDeadLetters = TopicKey<Bool>(
        "errors.deadletterqueue.group.enable", .boolean, default: "false", link: .behaviour,
        meaning: "Whether share groups may name the topic as their dead-letter topic.")
    public static let owner = TopicKey<String>(
        "myelin.owner", .string, default: "", .topicName, link: .tuning,
        meaning: "Tenant (team) that owns the topic. Empty: no owner.")
    public static let leaderThrottledReplicas = TopicKey<ThrottledReplicas>(
        "leader.replication.throttled.replicas", .list, default: "", .throttledReplicas, link: .local,
        meaning: "Replicas to which the leader sends at most leader.replication.throttled.rate.")
    public static let followerThrottledReplicas = TopicKey<ThrottledReplicas>(
        "follower.replication.throttled.replicas", .list, default: "", .throttledReplicas, link: .local,
        meaning: "Replicas that receive at most follower.replication.throttled.rate as followers.")
}

private let topicCompactionSettings: [TopicSetting] = [
    .dirtyRatioMin, .compactionLagMillisecondsMin, .compactionLagMillisecondsMax, .deleteRetentionMilliseconds,
    .fileDeleteDelayMilliseconds,
]

extension TopicSetting {
    public static let dirtyRatioMin = TopicKey<Double>(
        "min.cleanable.dirty.ratio", .double, .fraction, from: [.cleanerDirtyRatioMin], link: .tuning,
        meaning: "Share of uncompacted bytes above which a partition is compacted.")
    public static let compactionLagMillisecondsMin = TopicKey<Int>(
        "min.compaction.lag.ms", .long, .atLeast(0), .milliseconds, from: [.cleanerLagMillisecondsMin],
        link: .compaction,
        meaning: "Minimum age of a record before compaction may remove it.")
    public static let compactionLagMillisecondsMax = TopicKey<Int>(
        "max.compaction.lag.ms", .long, .atLeast(1), .milliseconds, from: [.cleanerLagMillisecondsMax], link: .tuning,
        meaning: "Age past which a record is compacted, however little of the log is uncompacted.")
    public static let deleteRetentionMilliseconds = TopicKey<Int>(
        "delete.retention.ms", .long, .atLeast(0), .milliseconds, from: [.cleanerDeleteRetentionMilliseconds],
        link: .compaction,
        meaning: "How long tombstones and transaction markers stay readable after compaction first reaches them.")
    public static let fileDeleteDelayMilliseconds = TopicKey<Int>(
        "file.delete.delay.ms", .long, .atLeast(0), .milliseconds, from: [.logDeleteDelayMilliseconds], link: .local,
        meaning: "Time between taking a segment out of service and removing its file.")
}

/// Settings that are accepted from Kafka clients but have no effect.
private let topicUnusedSettings: [TopicSetting] = [
    .unused("compression.gzip.level", .int, "-1", .betweenOr(1, 9, special: -1), "Level that gzip compresses with."),
    .unused("compression.lz4.level", .int, "9", .between(1, 17), "Level that lz4 compresses with."),
    .unused("compression.zstd.level", .int, "3", .between(-131_072, 22), "Level that zstd compresses with."),
    .unused(
        "flush.messages", .long, "9223372036854775807", .atLeast(1),
        "Records after which the log is synchronized; every acknowledged record is anyway."),
    .unused(
        "flush.ms", .long, "9223372036854775807", .atLeast(0),
        "Time after which the log is synchronized; every acknowledged record is anyway."),
    .unused(
        "max.decompressed.message.bytes", .int, "2147483639", .between(2_147_483_639, 2_147_483_639),
        "Largest record in a compressed batch; only Kafka's default, which sets no limit, is allowed.",
        needs: [SettingGate(.kafka44Settings)]),
    .unused("preallocate", .boolean, "false", .any, "Whether segments are preallocated; they always are."),
    .unused(
        "remote.copy.lag.bytes", .long, "-1", .atLeast(-1),
        "Newer bytes after which a segment is uploaded; myelin.tier.piece.bytes decides that.",
        needs: [SettingGate(.kafka44Settings)]),
    .unused(
        "remote.copy.lag.ms", .long, "0", .atLeast(-1),
        "Age at which a segment is uploaded; myelin.tier.upload.interval.ms decides that.",
        needs: [SettingGate(.kafka44Settings)]),
    .unused("segment.jitter.ms", .long, "0", .atLeast(0), "Random time taken off the age at which segments close."),
]
