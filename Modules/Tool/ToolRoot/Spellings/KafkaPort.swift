// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import KafkaAdminProtocol
import KafkaClient
import KafkaProtocol
import Primitives
import Transport

/// Finds the RPC port of the cluster whose Kafka port a user has named.
enum KafkaPort {
    private static let answerMilliseconds: Int64 = 3_000
    /// Kafka's number for a broker as the owner of settings.
    private static let brokerResource: Int8 = 4

    /// - Returns: Also the cluster's id, because a port that is mapped or tunnelled may lead to another cluster.
    static func findRPCPort(behind addresses: String) async throws -> (address: String, clusterID: String) {
        let group = ShardLoopGroup(count: 1)
        let result: Result<(address: String, clusterID: String), any Error>
        do { result = .success(try await ask(addresses, on: group.loops[0])) } catch { result = .failure(error) }
        await group.shutDown()
        do {
            return try result.get()
        } catch let fault as RemoteFault {
            throw failure(addresses, fault.message)
        }
    }

    private static func ask(_ addresses: String, on loop: ShardLoop) async throws -> (
        address: String, clusterID: String
    ) {
        let cluster = try RemoteCluster(
            bootstrap: addresses.split(separator: ",").map(String.init), properties: ClientProperties(bytes: []),
            clientID: "myelin", loop: loop)
        defer { cluster.close() }
        let metadata = try await cluster.metadata(topics: [], withinMilliseconds: answerMilliseconds)
        guard let broker = metadata.brokers.first, let clusterID = metadata.clusterID, !clusterID.isEmpty else {
            throw failure(addresses, "it names no broker")
        }
        var resource = DescribeConfigsRequest.DescribeConfigsResource()
        (resource.resourceType, resource.resourceName) = (brokerResource, "\(broker.nodeID)")
        resource.configurationKeys = ["myelin.rpc.port"]
        var request = DescribeConfigsRequest()
        request.resources = [resource]
        let answer = try await cluster.send(
            request, to: NodeID(broker.nodeID), versions: 1...4, withinMilliseconds: answerMilliseconds)
        guard let port = answer.results.first?.configs.first?.value.flatMap({ Int($0) }), port > 0 else {
            throw failure(addresses, "the broker does not tell it")
        }
        return ("\(NetworkAddress(host: broker.host, port: port))", clusterID)
    }

    private static func failure(_ addresses: String, _ cause: String) -> Failure {
        Failure(
            "the tool needs the RPC port, and cannot learn it from the Kafka port \(addresses): \(cause)",
            advice: ["Name it yourself: --cluster HOST:\(NetworkAddress.rpcPortDefault)"])
    }
}
