// SPDX-License-Identifier: Apache-2.0

/// Settings of topics. A setting that inherits from a broker setting has no default of its own.
let topicSettings: [SettingDefinition] =
    topicSizeSettings + topicTimeSettings + topicContentSettings + topicCompactionSettings
    + topicTierSettings + schemaValidationSettings + personalDataSettings + topicHTTPSettings + topicRelaySettings
    + topicUnusedSettings

private let topicSizeSettings: [SettingDefinition] = [
    SettingDefinition(
        "segment.bytes", .int, default: nil, .atLeast(1_048_576), .bytes, from: ["log.segment.bytes"],
        meaning: "Size at which a segment is closed and a new one is started."),
    SettingDefinition(
        "retention.bytes", .long, default: nil, .any, .bytes, from: ["log.retention.bytes"],
        meaning: "Size of a partition past which its oldest segments are removed. Negative: no limit."),
    SettingDefinition(
        "index.interval.bytes", .int, default: nil, .atLeast(0), .bytes, from: ["log.index.interval.bytes"],
        meaning: "Bytes of records between two entries of an offset index."),
    SettingDefinition(
        "segment.index.bytes", .int, default: nil, .atLeast(4), .bytes, from: ["log.index.size.max.bytes"],
        meaning: "Size of an offset index at which its segment is closed."),
    SettingDefinition(
        "max.message.bytes", .int, default: nil, .between(0, batchByteCountLimit), .bytes, from: ["message.max.bytes"],
        meaning: "Largest record batch that is accepted, measured after compression."),
]

private let topicTimeSettings: [SettingDefinition] = [
    SettingDefinition(
        "segment.ms", .long, default: nil, .atLeast(1), .milliseconds,
        from: ["log.roll.ms", .hours("log.roll.hours")],
        meaning: "Age at which a segment is closed and a new one is started."),
    SettingDefinition(
        "retention.ms", .long, default: nil, .atLeast(-1), .milliseconds,
        from: ["log.retention.ms", .minutes("log.retention.minutes"), .hours("log.retention.hours")],
        meaning: "Age past which segments are removed. -1: never."),
    SettingDefinition(
        "message.timestamp.before.max.ms", .long, default: nil, .atLeast(0), .milliseconds,
        from: ["log.message.timestamp.before.max.ms"],
        meaning: "How far a record's timestamp may be behind the broker's clock before the record is refused."),
    SettingDefinition(
        "message.timestamp.after.max.ms", .long, default: nil, .atLeast(0), .milliseconds,
        from: ["log.message.timestamp.after.max.ms"],
        meaning: "How far a record's timestamp may be ahead of the broker's clock before the record is refused."),
]

private let topicContentSettings: [SettingDefinition] = [
    SettingDefinition(
        "cleanup.policy", .list, default: nil, .someOf(["compact", "delete"]), from: ["log.cleanup.policy"],
        meaning:
            "What happens to old records: delete removes segments by age and size, compact keeps the last of each key. Empty: nothing."
    ),
    SettingDefinition(
        "message.timestamp.type", .string, default: nil, TimestampChoice.allowedValues,
        from: ["log.message.timestamp.type"],
        meaning: "Which timestamp a record carries: the producer's (CreateTime) or the broker's (LogAppendTime)."),
    SettingDefinition(
        "compression.type", .string, default: nil, CompressionChoice.allowedValues, from: ["compression.type"],
        meaning: "Codec that batches are stored with. producer keeps what the producer chose."),
    SettingDefinition(
        "min.insync.replicas", .int, default: nil, .atLeast(1), .count, from: ["min.insync.replicas"],
        meaning: "Minimum number of in-sync replicas for a produce with acks=all, capped at the number of replicas."),
    SettingDefinition(
        "write.caching", .boolean, default: nil, from: ["write.caching"],
        meaning: "Whether acks=all is answered from replicated memory, without waiting for the disk."),
    SettingDefinition(
        "unclean.leader.election.enable", .boolean, default: nil, .oneOf(["false"]),
        from: ["unclean.leader.election.enable"], meaning: uncleanElectionMeaning),
    SettingDefinition(
        "errors.deadletterqueue.group.enable", .boolean, default: "false",
        meaning: "Whether share groups may name the topic as their dead-letter topic."),
    SettingDefinition(
        "myelin.owner", .string, default: "", .topicName,
        meaning: "Tenant (team) that owns the topic. Empty: no owner."),
    SettingDefinition(
        "leader.replication.throttled.replicas", .list, default: "", .throttledReplicas,
        meaning: "Replicas to which the leader sends at most leader.replication.throttled.rate."),
    SettingDefinition(
        "follower.replication.throttled.replicas", .list, default: "", .throttledReplicas,
        meaning: "Replicas that receive at most follower.replication.throttled.rate as followers."),
]

private let topicCompactionSettings: [SettingDefinition] = [
    SettingDefinition(
        "min.cleanable.dirty.ratio", .double, default: nil, .fraction, from: ["log.cleaner.min.cleanable.ratio"],
        meaning: "Share of uncompacted bytes above which a partition is compacted."),
    SettingDefinition(
        "min.compaction.lag.ms", .long, default: nil, .atLeast(0), .milliseconds,
        from: ["log.cleaner.min.compaction.lag.ms"], meaning: "Minimum age of a record before compaction may remove it."
    ),
    SettingDefinition(
        "max.compaction.lag.ms", .long, default: nil, .atLeast(1), .milliseconds,
        from: ["log.cleaner.max.compaction.lag.ms"],
        meaning: "Age past which a record is compacted, however little of the log is uncompacted."),
    SettingDefinition(
        "delete.retention.ms", .long, default: nil, .atLeast(0), .milliseconds,
        from: ["log.cleaner.delete.retention.ms"],
        meaning: "How long tombstones and transaction markers stay readable after compaction first reaches them."),
    SettingDefinition(
        "file.delete.delay.ms", .long, default: nil, .atLeast(0), .milliseconds,
        from: ["log.segment.delete.delay.ms"],
        meaning: "Time between taking a segment out of service and removing its file."),
]

/// Settings that are accepted from Kafka clients but have no effect.
private let topicUnusedSettings: [SettingDefinition] = [
    unused("compression.gzip.level", .int, "-1", .betweenOr(1, 9, special: -1), "Level that gzip compresses with."),
    unused("compression.lz4.level", .int, "9", .between(1, 17), "Level that lz4 compresses with."),
    unused("compression.zstd.level", .int, "3", .between(-131_072, 22), "Level that zstd compresses with."),
    unused(
        "flush.messages", .long, "9223372036854775807", .atLeast(1),
        "Records after which the log is synchronized; every acknowledged record is anyway."),
    unused(
        "flush.ms", .long, "9223372036854775807", .atLeast(0),
        "Time after which the log is synchronized; every acknowledged record is anyway."),
    unused("preallocate", .boolean, "false", .any, "Whether segments are preallocated; they always are."),
    unused("segment.jitter.ms", .long, "0", .atLeast(0), "Random time taken off the age at which segments close."),
]

func unused(
    _ name: String, _ kind: SettingKind, _ defaultValue: String?, _ allowed: AllowedValues,
    from brokerSettings: [BrokerSynonym] = [], _ documentation: String
) -> SettingDefinition {
    SettingDefinition(
        name, kind, default: defaultValue, allowed, effect: .none, from: brokerSettings,
        meaning: "\(documentation) \(acceptedOnly)")
}
