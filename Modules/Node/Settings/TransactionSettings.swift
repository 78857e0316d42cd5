// SPDX-License-Identifier: Apache-2.0

/// Settings of transactions and of the topic their state is kept in.
let transactionSettings: [BrokerSetting] = [
    .transactionTimeoutMillisecondsMax, .transactionalIDExpirationMilliseconds,
    .transactionalIDExpirationCheckIntervalMilliseconds, .transactionTopicPartitions,
    .transactionTopicReplicationFactor, .transactionTopicSegmentBytes, .transactionTopicInSyncMin,
]

extension BrokerSetting {
    public static let transactionTimeoutMillisecondsMax = BrokerKey<Int>(
        "transaction.max.timeout.ms", .int, default: "900000", .atLeast(1), .milliseconds,
        meaning: "Longest time-out that a transactional producer may ask for.")
    public static let transactionalIDExpirationMilliseconds = BrokerKey<Int>(
        "transactional.id.expiration.ms", .int, default: "604800000", .atLeast(1), .milliseconds,
        meaning: "Time after which an unused transactional id is removed.")
    public static let transactionalIDExpirationCheckIntervalMilliseconds = BrokerKey<Int>(
        "transaction.remove.expired.transaction.cleanup.interval.ms", .int, default: "3600000", .atLeast(1),
        .milliseconds,
        meaning: "Interval of the check for expired transactional ids.")
    public static let transactionTopicPartitions = BrokerKey<Int>(
        "transaction.state.log.num.partitions", .int, default: "50", .between(1, 10_000), .count,
        agreement: .brokersFirst,
        meaning: "Partitions of __transaction_state when it is created. Do not change it afterwards: transactional ids "
            + "would be mapped to other partitions.")
    public static let transactionTopicReplicationFactor = BrokerKey<Int>(
        "transaction.state.log.replication.factor", .int, default: "3", .between(1, 32767), .count,
        agreement: .strictest,
        meaning: "Replication factor of __transaction_state. With fewer brokers it starts lower and is raised as "
            + "brokers join.")
    public static let transactionTopicSegmentBytes = BrokerKey<Int>(
        "transaction.state.log.segment.bytes", .int, default: "104857600", .atLeast(1_048_576), .bytes,
        agreement: .brokersFirst,
        meaning: "Segment size of __transaction_state when it is created.")
    public static let transactionTopicInSyncMin = BrokerKey<Int?>(
        "transaction.state.log.min.isr", .int, default: nil, .atLeast(1), .count, agreement: .strictest,
        meaning: "The min.insync.replicas of __transaction_state when it is created, if above that of all topics.")
}
