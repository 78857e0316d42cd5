// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ControllerNode
internal import Primitives
import Synchronization
public import Transport
public import WireProtocol

extension BrokerNode {
    /// Starts the RPC server on `host` and `port`, where port 0 picks a free one. It serves every admin method
    /// (`Admin.methods`) and receives records from the leaders on other brokers.
    ///
    /// Drain the server before stopping the node, because its calls need the shards.
    ///
    /// - Parameters:
    ///   - group: The loops that run the connections. Pass the node's own group.
    ///   - security: How callers authenticate.
    ///   - process: The facts that `ClusterInfo` and `Metrics` report. Pass the same value as to `metricsText`.
    ///   - onStopRequest: Called for `Admin.brokerStop`. It must begin an orderly stop of the process, as SIGTERM does,
    ///     and return at once. If it is nil, such requests are refused.
    public func startAdminServer(
        host: String, port: Int, on group: ShardLoopGroup, security: RPCServerSecurity = RPCServerSecurity(),
        process: ProcessFacts = ProcessFacts(),
        limits: RPCLimits = RPCLimits(), connectionLimits: ConnectionLimits = ConnectionLimits(),
        onStopRequest: (@Sendable () -> Void)? = nil
    ) async throws(ListenerFault) -> RPCServer {
        let service = AdminService(
            shards: shards, identity: identity, process: process, observer: observer, onStopRequest: onStopRequest)
        let server = try await RPCServer.bind(
            host: host, port: port, group: group, hello: .node(nodeID, role: .broker, clusterID: clusterID),
            roles: [.broker, .controller], service: service.rpcService, catalogue: Admin.methods, security: security,
            limits: limits, connectionLimits: connectionLimits)
        service.endpoint.withLock { $0 = server.address }
        return server
    }
}

/// Serves the admin methods from this broker's shards, and asks other brokers about what they store or coordinate.
///
/// A request with `localOnly` was forwarded by another broker and is answered from this broker alone.
///
/// Handlers run on the global executor and reach the shards through their mailboxes. They call the same `BrokerShard`
/// operations as the Kafka front end. Records are produced and fetched only through `Clients.session`.
/// - SeeAlso: docs/decisions/0010-admin-service.md
final class AdminService: Sendable {
    let shards: ShardSet
    let identity: BrokerIdentity
    let process: ProcessFacts
    let observer: NodeObserver
    let peers: PeerBrokers
    let onStopRequest: (@Sendable () -> Void)?
    /// Where this service answers, known once it listens.
    let endpoint = Mutex<NetworkAddress?>(nil)

    init(
        shards: ShardSet, identity: BrokerIdentity, process: ProcessFacts, observer: NodeObserver,
        onStopRequest: (@Sendable () -> Void)? = nil
    ) {
        self.shards = shards
        self.identity = identity
        self.process = process
        self.observer = observer
        self.onStopRequest = onStopRequest
        peers = observer.peers
    }
}

// MARK: Asking the shards

extension AdminService {
    /// Puts a question to one shard, by default the controller's, and waits for the answer.
    func ask<Answer: Sendable>(
        _ index: Int = BrokerShard.controllerShard,
        _ question: @escaping @Sendable (BrokerShard, @escaping (Answer) -> Void) -> Void
    ) async -> Answer {
        await withCheckedContinuation { done in
            shards.loops[index].execute { [shards] in
                question(shards[index]) { answer in done.resume(returning: answer) }
            }
        }
    }

    /// Submits a command to the controller. On return, its records are durable and every shard has applied them.
    func command<Command: ControllerCommand>(_ command: Command) async throws(RPCError) -> Command.Outcome {
        try await decided { $0.command(command, then: $1) }
    }

    /// Runs `question` on the controller's shard, and turns a failure of the controller into an `RPCError`.
    func decided<Answer: Sendable>(
        _ question: @escaping @Sendable (BrokerShard, @escaping (Result<Answer, ControllerFailure>) -> Void) -> Void
    ) async throws(RPCError) -> Answer {
        let result = await ask(BrokerShard.controllerShard, question)
        do throws(ControllerFailure) {
            return try result.get()
        } catch {
            throw RPCError(kafka: error.kafkaCode, error.description)
        }
    }
}
