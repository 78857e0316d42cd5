// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives

/// Finds the followers that stand in for leaders in other racks, for a client that names its zone.
///
/// Only the metadata decides, so all brokers name the same follower. Clients cope badly with a leader that changes back
/// and forth within one epoch.
package struct Entrances {
    private let shard: BrokerShard
    private let zone: String

    package init(to zone: String, on shard: BrokerShard) {
        self.shard = shard
        self.zone = zone
    }

    /// Whether the partitions of a topic can have entrances.
    package func serve(_ topic: String) -> Bool { shard.relay.carries(topic) }

    /// The entrance of a partition whose topic is served. Nil if the client must use the leader.
    package func entrance(of partition: PartitionImage) -> NodeID? {
        guard let leader = shard.image.broker(partition.leader), leader.rack != zone else { return nil }
        return partition.replicas.first { id in
            guard let broker = shard.image.broker(id), broker.rack == zone else { return false }
            return broker.isActive && !shard.image.isFaulty(id) && partition.inSyncReplicas.contains(id)
        }
    }

    package func entrance(of id: PartitionID) -> NodeID? {
        guard let topic = shard.image.topic(id.topic), serve(topic.name) else { return nil }
        return shard.image.partition(id).flatMap { entrance(of: $0) }
    }

    /// The partition's leader if this broker is its entrance, and otherwise nil.
    package func leader(behind id: PartitionID) -> NodeID? {
        entrance(of: id) == shard.node.id ? shard.image.partition(id)?.leader : nil
    }

    /// The leader for which this broker uploads the client's batches before they are appended, if there is one.
    ///
    /// That can be this broker. If it appended its own zone's batches first, those from other zones would wait behind
    /// them for the store a second time.
    func destination(of id: PartitionID) -> NodeID? {
        let own = shard.node.id
        guard let partition = shard.image.partition(id), partition.leader == own else { return leader(behind: id) }
        guard let topic = shard.image.topic(id.topic), serve(topic.name) else { return nil }
        let spansRacks = partition.replicas.contains { shard.image.broker($0)?.rack != zone }
        return spansRacks && shard.image.broker(own)?.rack == zone ? own : nil
    }
}
