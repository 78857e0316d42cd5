// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
import Synchronization
internal import Transport
internal import WireProtocol

/// RPC clients to the other brokers, one for each, made when first needed.
final class PeerBrokers: Sendable {
    /// The timeout for health checks of another node.
    static let promptMilliseconds: Int64 = 2_000
    /// The timeout for another broker's report of its own state. A slower broker counts as unreachable.
    static let answerMilliseconds: Int64 = 3_000
    /// The timeout for a request that is forwarded to another broker.
    static let workMilliseconds: Int64 = 30_000
    private static let connectMilliseconds: Int64 = 1_000

    private struct Peer {
        let endpoint: RPCEndpoint
        let client: RPCClient
    }

    private let identity: BrokerIdentity
    private let loop: ShardLoop
    private let peers = Mutex<[NodeID: Peer]>([:])

    init(identity: BrokerIdentity, loop: ShardLoop) {
        self.identity = identity
        self.loop = loop
    }

    /// The client for a broker's current endpoint. It is replaced if the broker has restarted at another address.
    ///
    /// - Throws: `.notFound` if the broker does not exist, `.unavailable` if it is fenced or has no RPC endpoint.
    func client(of id: NodeID, in image: MetadataImage) throws(RPCError) -> RPCClient {
        let endpoint = try endpoint(of: id, in: image)
        return peers.withLock { peers in
            if let known = peers[id], known.endpoint == endpoint { return known.client }
            let client = RPCClient(
                address: NetworkAddress(host: endpoint.host, port: Int(endpoint.port)),
                hello: .node(identity.id, role: .broker, clusterID: identity.clusterID, wants: .broker),
                connectMilliseconds: Self.connectMilliseconds, loop: loop)
            peers[id] = Peer(endpoint: endpoint, client: client)
            return client
        }
    }

    private func endpoint(of id: NodeID, in image: MetadataImage) throws(RPCError) -> RPCEndpoint {
        guard let broker = image.broker(id) else { throw .unknownBroker(id) }
        guard !broker.isFenced else {
            throw RPCError(
                .unavailable, "broker \(id) is fenced: it is stopped, or cut off from the controllers",
                remedy: "Start it; 'myelin cluster brokers' shows when it is back.")
        }
        guard let endpoint = broker.rpc else {
            throw RPCError(.unavailable, "broker \(id) has registered no RPC endpoint")
        }
        return endpoint
    }

    /// Puts a question to another broker.
    func ask<Request, Response>(
        _ id: NodeID, in image: MetadataImage, _ method: UnaryMethod<Request, Response>, _ request: Request,
        withinMilliseconds milliseconds: Int64 = workMilliseconds
    ) async throws(RPCError) -> Response {
        do throws(RPCError) {
            return try await client(of: id, in: image).call(method, request, deadlineMilliseconds: milliseconds)
        } catch {
            guard error.code.endsConnection || error.code == .deadlineExceeded else { throw error }
            throw RPCError(
                error.code, "broker \(id) did not answer: \(error.message)",
                remedy: error.remedy.isEmpty ? "'myelin doctor' tells more." : error.remedy,
                isRetryable: error.isRetryable)
        }
    }

    /// Asks several brokers concurrently, and returns the answer or error of each.
    func askEach<Request, Response>(
        _ ids: [NodeID], in image: MetadataImage, _ method: UnaryMethod<Request, Response>,
        withinMilliseconds milliseconds: Int64 = answerMilliseconds,
        _ request: @escaping @Sendable (NodeID) -> Request
    ) async -> [NodeID: Result<Response, RPCError>] {
        await answers(of: ids) { [self] id in
            try await ask(id, in: image, method, request(id), withinMilliseconds: milliseconds)
        }
    }

    /// Asks several brokers concurrently for a whole list. The timeout applies to each page.
    func allPages<Request: PagedRequest, Response: PagedResponse>(
        ofEach ids: [NodeID], in image: MetadataImage, _ method: UnaryMethod<Request, Response>, _ request: Request
    ) async -> [NodeID: Result<Response, RPCError>] where Request.Row == Response.Row {
        await answers(of: ids) { [self] id in
            try await Pager.answer(request) {
                try await ask(id, in: image, method, $0, withinMilliseconds: Self.answerMilliseconds)
            }
        }
    }

    private func answers<Response: Sendable>(
        of ids: [NodeID], _ answer: @escaping @Sendable (NodeID) async throws -> Response
    ) async -> [NodeID: Result<Response, RPCError>] {
        await withTaskGroup(of: (NodeID, Result<Response, RPCError>).self) { group in
            for id in ids {
                group.addTask {
                    do { return (id, .success(try await answer(id))) } catch {
                        return (id, .failure(error as? RPCError ?? RPCError(.cancelled, "the call was cancelled")))
                    }
                }
            }
            var answers: [NodeID: Result<Response, RPCError>] = [:]
            for await (id, answer) in group { answers[id] = answer }
            return answers
        }
    }
}
