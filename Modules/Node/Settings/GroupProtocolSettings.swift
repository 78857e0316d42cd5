// SPDX-License-Identifier: Apache-2.0

/// Broker settings of consumer groups with the consumer protocol (KIP-848) and of share groups (KIP-932, KIP-1191).
let groupProtocolSettings: [BrokerSetting] =
    membershipSettings(of: "consumer", "consumer-protocol group") + consumerGroupSettings
    + membershipSettings(of: "share", "share group") + shareGroupSettings + unusedGroupSettings

/// The timing of heartbeats and assignments, which both kinds of group have under the same names.
private func membershipSettings(of kind: String, _ group: String) -> [BrokerSetting] {
    bounded(
        kind, "session.timeout.ms", .milliseconds, (45_000, .atLeast(1)), min: (45_000, .atLeast(1)),
        max: (60_000, .atLeast(1)), meaning: "Time without a heartbeat after which a member leaves a \(group).")
        + bounded(
            kind, "heartbeat.interval.ms", .milliseconds, (5_000, .atLeast(1)), min: (5_000, .atLeast(1)),
            max: (15_000, .atLeast(1)), meaning: "Interval of the heartbeats of a \(group)'s members.")
        + bounded(
            kind, "assignment.interval.ms", .milliseconds, (1_000, .atLeast(0)), min: (0, .atLeast(0)),
            max: (15_000, .atLeast(0)), scope: .clusterWide,
            meaning: "Shortest time between two assignments of a \(group).")
}

private let consumerGroupSettings: [BrokerSetting] = [
    .consumerGroupSizeMax, .consumerGroupAssignors, .consumerGroupMigrationPolicy,
]

extension BrokerSetting {
    public static let consumerGroupSizeMax = BrokerKey<Int>(
        "group.consumer.max.size", .int, default: "2147483647", .atLeast(1), .count,
        meaning: "Maximum number of members of a consumer-protocol group.")
    /// `uniform`, `range` or both; the first is the default.
    public static let consumerGroupAssignors = BrokerKey<[String]>(
        "group.consumer.assignors", .list, default: "uniform,range", .oneOrMoreOf(["uniform", "range"]),
        meaning: "Assignors that members may ask for. The first is used when they ask for none.")
    public static let consumerGroupMigrationPolicy = BrokerKey<MigrationPolicyChoice>(
        "group.consumer.migration.policy", .string, default: "bidirectional",
        .oneOfInAnyCase(MigrationPolicyChoice.allCases.map(\.rawValue)),
        meaning: "In which direction a group with members may move between the classic and the consumer protocol.")
}

private let shareGroupSettings: [BrokerSetting] =
    bounded(
        "share", "record.lock.duration.ms", .milliseconds, (30_000, .between(1_000, 3_600_000)),
        min: (15_000, .between(1_000, 30_000)), max: (60_000, .between(30_000, 3_600_000)),
        meaning: "Time a member of a share group has to acknowledge a record before another member may get it.")
    + bounded(
        "share", "delivery.count.limit", .count, (5, .between(2, 10)), min: (2, .between(2, 5)),
        max: (10, .between(5, 25)), meaning: "Deliveries after which a share group gives a record up.")
    + bounded(
        "share", "partition.max.record.locks", .count, (2_000, .between(100, 10_000)),
        min: (100, .between(100, 2_000)), max: (4_000, .between(2_000, 10_000)),
        meaning: "Records of one partition that a share group can have in flight.")
    + [.shareGroupSizeMax, .shareSessionCountMax, .sharePartitionCountMax]

extension BrokerSetting {
    public static let shareGroupSizeMax = BrokerKey<Int>(
        "group.share.max.size", .int, default: "200", .between(1, 1_000), .count,
        meaning: "Maximum number of members of a share group.")
    public static let shareSessionCountMax = BrokerKey<Int>(
        "group.share.max.share.sessions", .int, default: "2000", .atLeast(1), .count,
        meaning: "Maximum number of share sessions on one broker. A member has one on each broker it reads from.")
    public static let sharePartitionCountMax = BrokerKey<Int>(
        "myelin.share.partitions.max", .int, default: "100000", .atLeast(1), .count,
        meaning: "Maximum number of partitions that one broker keeps open for share groups, counted per group.")
}

/// Settings that Kafka's configuration files and test clusters have, for mechanisms that Myelin does not need.
private let unusedGroupSettings: [BrokerSetting] = [
    .unused(
        "group.coordinator.rebalance.protocols", .list, "classic,consumer,share",
        .someOf(["classic", "consumer", "share", "streams"]), "The protocols of groups that brokers serve."),
    .unused("group.share.assignors", .list, "simple", .oneOrMoreOf(["simple"]), "The assignor of share groups."),
    .unused("errors.deadletterqueue.topic.name.prefix", .string, "", .oneOf([""]), "Prefix of dead-letter topics."),
    .unused(
        "errors.deadletterqueue.auto.create.topics.enable", .boolean, "false", .oneOf(["false"]),
        "Whether brokers create dead-letter topics."),
    .unused("group.consumer.assignor.offload.enable", .boolean, "true", .any, offloadMeaning),
    .unused("group.share.assignor.offload.enable", .boolean, "true", .any, offloadMeaning),
    .unused("share.coordinator.state.topic.num.partitions", .int, "50", .atLeast(1), "Partitions of share state."),
    .unused("share.coordinator.state.topic.replication.factor", .int, "3", .atLeast(1), "Replicas of share state."),
    .unused("share.coordinator.state.topic.min.isr", .int, "2", .atLeast(1), "In-sync replicas of share state."),
]

let offloadMeaning = "Whether another thread computes assignments."

/// The default of a group's setting, and the two settings that bound what a group may choose instead.
private func bounded(
    _ kind: String, _ name: String, _ unit: SettingUnit, _ standard: (Int, AllowedValues), min: (Int, AllowedValues),
    max: (Int, AllowedValues), scope: SettingScope = .readOnly, meaning: String
) -> [BrokerSetting] {
    func row(
        _ name: String, _ value: (Int, AllowedValues), _ meaning: String, scope: SettingScope = .readOnly
    ) -> BrokerSetting {
        BrokerSetting(
            "group.\(kind).\(name)", .int, default: String(value.0), value.1, unit, scope: scope, meaning: meaning)
    }
    return [
        row(name, standard, meaning, scope: scope),
        row("min.\(name)", min, "Lowest \(kind).\(name) that a group may set."),
        row("max.\(name)", max, "Highest \(kind).\(name) that a group may set."),
    ]
}

/// In which direction a group with members may change its protocol. An upgrade leads to the consumer protocol.
public enum MigrationPolicyChoice: String, SettingChoice {
    case bidirectional, upgrade, downgrade, disabled
}
