// SPDX-License-Identifier: Apache-2.0

/// Broker settings of the cluster's snapshots in the object store.
let snapshotSettings: [BrokerSetting] = [
    .snapshotIntervalMilliseconds, .snapshotKeyFile, .servesUncheckedTopics, .lakeClusterIDs, .stampSecret,
]

extension BrokerSetting {
    public static let snapshotIntervalMilliseconds = BrokerKey<Int>(
        "myelin.snapshot.interval.ms", .long, default: "60000", .atLeast(100), .milliseconds, scope: .clusterWide,
        meaning: "Interval of the snapshots of topics, schemas, ACLs, users, groups and the portal in the object "
            + "store. A restore can lack that much.")
    public static let snapshotKeyFile = BrokerKey<String?>(
        "myelin.snapshot.key.file", .string, default: nil, .nonEmpty,
        meaning: "File with at least 32 random characters, the same on every broker, that encrypts the secrets in "
            + "snapshots. Not set: passwords, the portal's rows and the keys of erasures are left out.")
    public static let servesUncheckedTopics = BrokerKey<Bool>(
        "myelin.erasure.serve.unchecked", .boolean, default: "false", scope: .clusterWide,
        meaning: "Serve topics with personal data although the broker cannot tell whether the cluster has started from "
            + "a backup that lacks later erasures. If it has, consumers get erased records.")
    public static let lakeClusterIDs = BrokerKey<[String]>(
        "myelin.erasure.lake.cluster.ids", .list, default: "", scope: .clusterWide,
        meaning: "The ids under which this cluster has had a lake, also before a restore. Lake workers set it for the "
            + "whole cluster, and no other value counts. Every erasure then waits until a worker has searched the "
            + "lake. Delete the setting only when the lake no longer exists.")
    public static let stampSecret = BrokerKey<String?>(
        "myelin.erasure.stamp.secret", .password, default: nil, scope: .clusterWide,
        needs: [SettingGate(.subjectStamps)],
        meaning: "The secret with which erasures read the header myelin.subject of derived topics. The portal sets it.")
}
