// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import KafkaProtocol
internal import KafkaRouting
internal import MyelinClient
internal import Primitives
internal import Transport

/// Connections that have logged in with the key of a derived topic. They take a thread until they are closed.
struct ApplicationLogin: ApplicationBrokers {
    /// Longer than the worker's other calls, because a team's quota can delay an answer.
    private static let callMilliseconds: Int64 = 20_000

    private let client: MyelinClient
    private let rack: String?

    init(at address: ConnectedCluster.Address, _ cluster: Admin.ClusterInfoResponse, user: String, password: String)
        throws
    {
        rack = address.rack
        // The brokers in the worker's settings may have left the cluster since it started.
        let answering = cluster.rpcAddresses[cluster.answeringNodeID].map { "\($0)," } ?? ""
        client = try MyelinClient(
            bootstrap: answering + address.bootstrap, clientID: "myelin-derived", createsTopics: false,
            credentials: address.credentials.replaced(byUser: user, password: password))
    }

    func close() async { await client.close() }

    func send<Request: ProtocolRequest>(_ request: Request, version: Int16, to target: RequestTarget)
        async throws(ClientError) -> Request.Response
    {
        try await client.send(request, version: version, to: target, withinMilliseconds: Self.callMilliseconds)
    }

    func forget(_ target: RequestTarget) async { await client.forget(target) }

    func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int) async
        -> [TopicPartition: Continuation]
    {
        await client.continuations(
            of: positions, in: topic, byteCountMax: byteCountMax, rack: rack, withinMilliseconds: Self.callMilliseconds)
    }
}
