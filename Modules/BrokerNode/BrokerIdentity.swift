// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Settings

/// What a broker is from start to stop; the same value on all its shards.
package struct BrokerIdentity: Sendable {
    package let id: NodeID
    let clusterID: String
    package let incarnation: IncarnationID
    package let rack: String?
    /// Shards of this broker.
    let shardCount: Int
    /// Absolute path, for people.
    let dataDirectory: String
    /// False: clients are told the address that they used themselves.
    let hasAdvertisedListeners: Bool
    /// As given at start; dynamic settings are laid over them.
    let settings: BrokerSettings
    /// When the node began to start.
    var startedAt = Timestamp.none
    /// Whether a process before this one left a proof that it had written everything. A log whose last records are gone
    /// altogether looks as if it had been closed. Whether it was the last one to run, the cluster knows.
    var stoppedInOrder = true
    /// Files and sockets that the process may have open.
    var descriptorCountMax = Int.max
    /// What clients with quotas have used; one table for all shards.
    let rates = RateTable()
    /// What clients told of themselves; one board for all shards.
    let clientMetrics = ClientMetricsBoard()
    let httpLogins = RecentLogins()
    /// The schema registry of this process, once it has started.
    let registry = SchemaRegistrySlot()

    package init(
        id: NodeID, clusterID: String, incarnation: IncarnationID, rack: String?, shardCount: Int,
        dataDirectory: String,
        hasAdvertisedListeners: Bool, settings: BrokerSettings, startedAt: Timestamp = .none,
        stoppedInOrder: Bool = true, descriptorCountMax: Int = .max
    ) {
        (self.id, self.clusterID, self.incarnation, self.rack) = (id, clusterID, incarnation, rack)
        (self.shardCount, self.dataDirectory) = (shardCount, dataDirectory)
        (self.hasAdvertisedListeners, self.settings, self.startedAt) = (hasAdvertisedListeners, settings, startedAt)
        self.stoppedInOrder = stoppedInOrder
        self.descriptorCountMax = descriptorCountMax
    }

    /// Replicas that the broker takes: each keeps a file open, and a quarter of all descriptors is for connections.
    ///
    /// - Parameter closedSegmentCount: Segments besides those that are written to; they are open while they are read.
    func replicaCountMax(besides closedSegmentCount: Int) -> Int {
        max(0, descriptorCountMax / 4 * 3 - closedSegmentCount)
    }
}
