// SPDX-License-Identifier: Apache-2.0

/// Settings of consumer groups and of the topic their offsets are kept in.
let groupSettings: [BrokerSetting] = [
    .groupSessionTimeoutMillisecondsMin, .groupSessionTimeoutMillisecondsMax, .groupInitialRebalanceDelayMilliseconds,
    .groupSizeMax, .offsetMetadataBytesMax, .offsetsRetentionMinutes, .offsetsRetentionCheckIntervalMilliseconds,
    .offsetsTopicPartitions, .offsetsTopicReplicationFactor, .offsetsTopicSegmentBytes,
]

extension BrokerSetting {
    public static let groupSessionTimeoutMillisecondsMin = BrokerKey<Int>(
        "group.min.session.timeout.ms", .int, default: "6000", .atLeast(0), .milliseconds,
        meaning: "Shortest session time-out that a member may ask for.")
    public static let groupSessionTimeoutMillisecondsMax = BrokerKey<Int>(
        "group.max.session.timeout.ms", .int, default: "1800000", .atLeast(1), .milliseconds,
        meaning: "Longest session time-out that a member may ask for.")
    public static let groupInitialRebalanceDelayMilliseconds = BrokerKey<Int>(
        "group.initial.rebalance.delay.ms", .int, default: "3000", .atLeast(0), .milliseconds,
        meaning: "Time a new group waits for more members before the first assignment.")
    public static let groupSizeMax = BrokerKey<Int>(
        "group.max.size", .int, default: "2147483647", .atLeast(1), .count,
        meaning: "Maximum number of members of one group.")
    public static let offsetMetadataBytesMax = BrokerKey<Int>(
        "offset.metadata.max.bytes", .int, default: "4096", .atLeast(0), .bytes,
        meaning: "Maximum size of the metadata that a client may store with a committed offset.")
    public static let offsetsRetentionMinutes = BrokerKey<Int>(
        "offsets.retention.minutes", .int, default: "10080", .atLeast(1), .minutes,
        meaning: "Time after which the offsets of an empty group, or of a topic it no longer reads, are forgotten.")
    public static let offsetsRetentionCheckIntervalMilliseconds = BrokerKey<Int>(
        "offsets.retention.check.interval.ms", .long, default: "600000", .atLeast(1), .milliseconds,
        meaning: "Interval of the check for offsets that are past their retention.")
    public static let offsetsTopicPartitions = BrokerKey<Int>(
        "offsets.topic.num.partitions", .int, default: "50", .between(1, 10_000), .count, agreement: .brokersFirst,
        meaning: "Partitions of __consumer_offsets when it is created. Do not change it afterwards: groups would be "
            + "mapped to other partitions.")
    public static let offsetsTopicReplicationFactor = BrokerKey<Int>(
        "offsets.topic.replication.factor", .int, default: "3", .between(1, 32767), .count, agreement: .strictest,
        meaning: "Replication factor of __consumer_offsets. With fewer brokers it starts lower and is raised as "
            + "brokers join.")
    public static let offsetsTopicSegmentBytes = BrokerKey<Int>(
        "offsets.topic.segment.bytes", .int, default: "104857600", .atLeast(1_048_576), .bytes,
        agreement: .brokersFirst,
        meaning: "Segment size of __consumer_offsets when it is created.")
}
