// SPDX-License-Identifier: Apache-2.0

package import Settings

extension MetadataImage {
    /// The replicas of a topic that is created without a replication factor.
    ///
    /// Brokers that are down count, so that a restart does not give new topics fewer replicas for good.
    /// - Parameter settings: With the cluster's agreed values and dynamic overrides.
    package func defaultReplicationFactor(_ settings: BrokerSettings) -> Int {
        settings[.defaultReplicationFactor]
            ?? ReplicaDefaults.replicationFactor(brokerCount: brokers().count { !$0.isDraining })
    }

    /// `min.insync.replicas` as set on the topic or cluster-wide; nil if it follows each partition's replicas.
    ///
    /// A node's own settings have no part in it, because the controller and all leaders must agree (KIP-966).
    package func inSyncReplicasMin(of topic: String) -> Int? {
        let name = BrokerSetting.inSyncReplicasMinDefault.name
        return (configValue(name, of: .topic(topic)) ?? configValue(name, of: .brokerDefaults)).flatMap { Int($0) }
    }
}
