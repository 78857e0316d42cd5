// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
package import Settings
package import Transport

/// The facts about a broker that stay fixed from start to stop. All its shards have the same value.
package struct BrokerIdentity: Sendable {
    package let id: NodeID
    package let clusterID: String
    package let incarnation: IncarnationID
    /// Tells the data folder from its copies; nil in a test that makes none.
    package let folderMark: FolderMark?
    package let rack: String?
    /// The racks of clients that name none.
    package let rackSubnets: RackSubnets
    package let shardCount: Int
    /// The absolute path, for messages and reports.
    package let dataDirectory: String
    /// If false, each client is told the address that it connected to.
    package let hasAdvertisedListeners: Bool
    /// The settings given at start. Dynamic settings override them.
    package let settings: BrokerSettings
    /// When the node began to start.
    package var startedAt = Timestamp.none
    /// Whether the previous process left proof of a clean shutdown. The logs alone cannot show this: a log that has
    /// lost its last records entirely looks cleanly closed. Only the controller knows whether the proof is from the
    /// latest run.
    var stoppedInOrder = true
    /// Files and sockets that the process may have open.
    var descriptorCountMax = Int.max
    /// The usage of the tenants that have quotas. All shards share this table.
    package let tenants = TenantTable()
    /// What the unsent responses of all shards hold.
    package let responses: ResponseBudget
    /// What the broker had. All shards share this table too.
    let witness = WitnessTable()
    /// The schema registry of this process, once it has started.
    package let registry = SchemaRegistrySlot()
    /// Where tiered topics keep their records. Nil in a broker of a cluster that has no `myelin.store.url`.
    package let store: NodeStore?
    /// The time of all shards and services.
    package let clock: SteadyClock
    /// Whether the node runs its own controller, and so has no other clock to compare with.
    package let isStandalone: Bool

    package init(
        id: NodeID, clusterID: String, incarnation: IncarnationID, folderMark: FolderMark? = nil, rack: String?,
        shardCount: Int,
        dataDirectory: String,
        hasAdvertisedListeners: Bool, settings: BrokerSettings, startedAt: Timestamp = .none,
        stoppedInOrder: Bool = true, descriptorCountMax: Int = .max, store: NodeStore? = nil,
        clock: SteadyClock = SteadyClock(), isStandalone: Bool = false
    ) {
        (self.id, self.clusterID, self.incarnation, self.rack) = (id, clusterID, incarnation, rack)
        self.folderMark = folderMark
        rackSubnets = settings[.rackSubnets]
        (self.shardCount, self.dataDirectory) = (shardCount, dataDirectory)
        (self.hasAdvertisedListeners, self.settings, self.startedAt) = (hasAdvertisedListeners, settings, startedAt)
        self.stoppedInOrder = stoppedInOrder
        self.descriptorCountMax = descriptorCountMax
        responses = ResponseBudget(
            byteCountMax: settings[.responseBufferBytes], descriptorCountMax: descriptorCountMax / 8)
        self.store = store
        self.clock = clock
        self.isStandalone = isStandalone
    }
}
