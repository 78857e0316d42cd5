// SPDX-License-Identifier: Apache-2.0

/// The settings that one group can have for itself. Those that begin with `consumer.` apply to the consumer protocol
/// (KIP-848), `share.` and `errors.` to share groups. The classic protocol takes its timing from the clients.
let singleGroupSettings: [GroupSetting] = inheritedGroupSettings + ownGroupSettings + streamsGroupSettings

private let inheritedGroupSettings: [GroupSetting] = [
    .consumerSessionTimeoutMilliseconds, .consumerHeartbeatIntervalMilliseconds,
    .consumerAssignmentIntervalMilliseconds, .shareSessionTimeoutMilliseconds, .shareHeartbeatIntervalMilliseconds,
    .shareAssignmentIntervalMilliseconds, .shareLockDurationMilliseconds, .shareDeliveryCountMax, .shareLockCountMax,
]

extension GroupSetting {
    public static let consumerSessionTimeoutMilliseconds = GroupKey<Int>(inheriting: "consumer.session.timeout.ms")
    public static let consumerHeartbeatIntervalMilliseconds = GroupKey<Int>(
        inheriting: "consumer.heartbeat.interval.ms")
    public static let consumerAssignmentIntervalMilliseconds = GroupKey<Int>(
        inheriting: "consumer.assignment.interval.ms")
    public static let shareSessionTimeoutMilliseconds = GroupKey<Int>(inheriting: "share.session.timeout.ms")
    public static let shareHeartbeatIntervalMilliseconds = GroupKey<Int>(inheriting: "share.heartbeat.interval.ms")
    public static let shareAssignmentIntervalMilliseconds = GroupKey<Int>(inheriting: "share.assignment.interval.ms")
    public static let shareLockDurationMilliseconds = GroupKey<Int>(inheriting: "share.record.lock.duration.ms")
    public static let shareDeliveryCountMax = GroupKey<Int>(inheriting: "share.delivery.count.limit")
    public static let shareLockCountMax = GroupKey<Int>(inheriting: "share.partition.max.record.locks")
}

private let ownGroupSettings: [GroupSetting] = [
    .shareOffsetReset, .shareIsolation, .shareAllowsRenewal, .deadLetterTopic, .deadLettersCopyRecord,
    unusedOffload(of: "consumer"),
    unusedOffload(of: "share"),
]

extension GroupSetting {
    public static let shareOffsetReset = GroupKey<ShareOffsetReset>(
        "share.auto.offset.reset", .string, default: "latest", .shareOffsetReset,
        meaning: "Where a share group starts in a partition that it has not read before.")
    public static let shareIsolation = GroupKey<IsolationChoice>(
        "share.isolation.level", .string, default: "read_uncommitted",
        .oneOfInAnyCase(IsolationChoice.allCases.map(\.rawValue)),
        meaning: "Whether a share group gets only committed records of transactions, or all records.")
    public static let shareAllowsRenewal = GroupKey<Bool>(
        "share.renew.acknowledge.enable", .boolean, default: "true",
        meaning: "Whether members of a share group may renew the lock of a record.")
    /// Empty when the group has none.
    public static let deadLetterTopic = GroupKey<String>(
        "errors.deadletterqueue.topic.name", .string, default: "", .applicationTopicName,
        meaning: "Topic for the records that a share group rejects or gives up. Empty: they are only skipped.")
    public static let deadLettersCopyRecord = GroupKey<Bool>(
        "errors.deadletterqueue.copy.record.enable", .boolean, default: "false",
        meaning: "Whether a dead letter has the record's key and value. It always has its place and the reason.")
}

/// Myelin has no Streams groups (KIP-1071), but the set-up code of classic Streams applications sets these too.
private let streamsGroupSettings: [GroupSetting] = [
    unusedOfStreams("session.timeout.ms", 45_000, .atLeast(1), .milliseconds, "Session timeout"),
    unusedOfStreams("heartbeat.interval.ms", 5_000, .atLeast(1), .milliseconds, "Heartbeat interval"),
    unusedOfStreams("num.standby.replicas", 0, .atLeast(0), .count, "Standby replicas of each task"),
    unusedOfStreams("initial.rebalance.delay.ms", 3_000, .atLeast(0), .milliseconds, "Delay of the first rebalance"),
    unusedOfStreams("assignment.interval.ms", 1_000, .atLeast(0), .milliseconds, "Time between two assignments"),
    unusedOffload(of: "streams"),
]

private func unusedOfStreams(
    _ name: String, _ standard: Int, _ allowed: AllowedValues, _ unit: SettingUnit, _ subject: String
) -> GroupSetting {
    GroupSetting(
        "streams.\(name)", .int, default: "\(standard)", allowed, unit, scope: .clusterWide, effect: .none,
        meaning: "\(subject) of a Streams group. \(acceptedOnly)")
}

private func unusedOffload(of kind: String) -> GroupSetting {
    GroupSetting(
        "\(kind).assignor.offload.enable", .boolean, default: "true", scope: .clusterWide, effect: .none,
        meaning: "\(offloadMeaning) \(acceptedOnly)")
}

/// Which records of transactions a share group gets.
public enum IsolationChoice: String, SettingChoice {
    case readCommitted = "read_committed"
    case readUncommitted = "read_uncommitted"
}
