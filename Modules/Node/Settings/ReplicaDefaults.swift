// SPDX-License-Identifier: Apache-2.0

/// The replication of topics in a cluster whose settings say nothing about it.
///
/// - SeeAlso: docs/contributing/decisions/0058-agreed-settings.md
public enum ReplicaDefaults {
    /// Three replicas are the fewest with which one broker can fail, and two disks still confirm each write.
    private static let replicationFactorMax = 3

    public static func replicationFactor(brokerCount: Int) -> Int { min(max(1, brokerCount), replicationFactorMax) }

    /// `min.insync.replicas`: 2 as soon as that leaves room for one broker to fail.
    public static func inSyncMin(replicaCount: Int) -> Int { replicaCount >= replicationFactorMax ? 2 : 1 }

    /// The value of either setting for topics with `replicaCount` replicas; nil for any other setting.
    package static func value(of name: String, replicaCount: @autoclosure () -> Int) -> String? {
        switch name {
        case BrokerSetting.defaultReplicationFactor.name: "\(replicaCount())"
        case BrokerSetting.inSyncReplicasMinDefault.name: "\(inSyncMin(replicaCount: replicaCount()))"
        default: nil
        }
    }
}
