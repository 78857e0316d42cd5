// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Testing

@Suite("min.insync.replicas")
struct InSyncMinimumTests {
    @Test("a minimum that is raised as a member leaves counts at once: nothing is acknowledged that one broker has")
    func raisedWithDeparture() throws {
        let cluster = HandDrivenCluster(brokerCount: 2)
        let topic = cluster.create("payments", on: [1, 2])
        try cluster.produce(1, to: "payments")
        cluster.broker(NodeID(2)).isPaused = true
        let client = cluster.send(cluster.record("waits", for: "payments"), version: 11, to: 1)
        cluster.run(milliseconds: 50)
        #expect(client.output.isEmpty)
        // As one publication: both were committed before this broker heard of either.
        cluster.publish([
            .configSet(.topic("payments"), name: "min.insync.replicas", value: "2"),
            .partitionChanged(
                PartitionChangeRecord(
                    id: PartitionID(topic: topic, index: PartitionIndex(0)), inSyncReplicas: [NodeID(1)],
                    eligibleLeaderReplicas: [NodeID(2)])),
        ])
        cluster.run(milliseconds: 50)
        #expect(client.output.isEmpty)
    }

    @Test("unless it is set, a lone leader acknowledges for two replicas, and not for three", arguments: [2, 3])
    func unset(replicaCount: Int) throws {
        let cluster = HandDrivenCluster(brokerCount: 3)
        let topic = cluster.create("payments", on: replicaCount == 2 ? [1, 2] : [1, 2, 3])
        try cluster.produce(1, to: "payments")
        for id: Int32 in [2, 3] { cluster.broker(NodeID(id)).isPaused = true }
        let client = cluster.send(cluster.record("waits", for: "payments"), version: 11, to: 1)
        cluster.run(milliseconds: 50)
        let partition = PartitionID(topic: topic, index: PartitionIndex(0))
        cluster.publish([.partitionChanged(PartitionChangeRecord(id: partition, inSyncReplicas: [NodeID(1)]))])
        cluster.run(milliseconds: 50)
        #expect(client.output.isEmpty == (replicaCount == 3))
    }

    @Test("a replica that a move still copies to stops no producer")
    func moving() throws {
        let cluster = HandDrivenCluster(brokerCount: 2)
        let topic = cluster.create("payments", on: [1])
        cluster.broker(NodeID(2)).isPaused = true
        cluster.publish([
            .configSet(.topic("payments"), name: "min.insync.replicas", value: "2"),
            .partitionChanged(
                PartitionChangeRecord(
                    id: PartitionID(topic: topic, index: PartitionIndex(0)), replicas: [NodeID(1), NodeID(2)],
                    addingReplicas: [NodeID(2)])),
        ])
        try cluster.produce(1, to: "payments")
    }
}
