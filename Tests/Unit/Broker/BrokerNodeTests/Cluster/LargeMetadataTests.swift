// SPDX-License-Identifier: Apache-2.0

import KafkaFrontEnd
import KafkaProtocol
import Metadata
import Primitives
import Testing

@Suite("metadata of many partitions")
struct LargeMetadataTests {
    @Test("encoded topics give the same bytes as the protocol's own encoder", arguments: MetadataResponse.validVersions)
    func encoding(version: Int16) throws {
        var partition = MetadataResponse.MetadataResponsePartition()
        (partition.errorCode, partition.replicaNodes) = (5, [1, 2])
        var topic = MetadataResponse.MetadataResponseTopic()
        (topic.name, topic.partitions) = ("orders", [partition, partition])
        var response = MetadataResponse()
        (response.throttleTimeMs, response.clusterID, response.controllerID, response.errorCode) = (1, "cluster", 2, 3)
        (response.brokers, response.topics) = ([.init()], [.init(), topic])
        if (8...10).contains(version) { response.clusterAuthorizedOperations = 4 }
        var (plain, spliced) = (ByteWriter(), ByteWriter())
        response.encode(into: &plain, version: version)
        var reader = ByteReader(plain.shared)
        let encoded = try EncodedMetadata(decoding: &reader, version: version)
        encoded.encode(into: &spliced, version: version)
        #expect(spliced.bytes == plain.bytes)
        #expect(encoded.firstErrorCode == 5)
    }

    @Test("waits for a turn of its own, and is current in each version")
    func cached() throws {
        let cluster = HandDrivenCluster(brokerCount: 2)
        cluster.brokers[1].isPaused = true
        cluster.create("wide", partitionCount: 1_000, on: [2])
        var (all, none) = (MetadataRequest(), MetadataRequest())
        (all.topics, none.topics) = (nil, [])
        #expect(cluster.send(all, version: 12, to: 1).output.isEmpty)
        #expect(!cluster.send(none, version: 12, to: 1).output.isEmpty)
        for version: Int16 in [12, 5, 12] {
            #expect(try cluster.ask(all, version: version).topics.map(\.partitions.count) == [1_000])
        }
        cluster.publish([cluster.brokers[1].fencing(true)])
        #expect(try cluster.ask(all, version: 12).topics.first?.partitions.first?.offlineReplicas == [2])
        cluster.create("new")
        #expect(try cluster.ask(all, version: 12).topics.map(\.name) == ["new", "wide"])
    }
}
