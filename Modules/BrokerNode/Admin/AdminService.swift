// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import Primitives
import Synchronization
public import Transport
public import WireProtocol

extension BrokerNode {
    /// Answers every method of the admin catalogue (`Admin.methods`), and takes the records of other brokers' leaders, on
    /// `host` and `port` (0: any free one).
    ///
    /// Drain the server before the node is stopped: its calls need the shards.
    ///
    /// - Parameters:
    ///   - group: Its loops carry the connections; give the node's own.
    ///   - security: How callers prove who they are.
    ///   - process: What `ClusterInfo` and `Metrics` tell of the process; give the same as to `metricsText`.
    ///   - onStopRequest: Begins the orderly stop of the process, as SIGTERM does, and returns at once; an operator asks for
    ///     it by `Admin.brokerStop`. nil: such requests are refused.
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
            roles: [.broker, .controller], service: service.rpcService, security: security,
            limits: limits, connectionLimits: connectionLimits)
        service.endpoint.withLock { $0 = server.address }
        return server
    }
}

/// Answers the admin catalogue from the shards of one broker, and for what others store or coordinate by asking them.
///
/// A request with `localOnly` is one that another broker passed on: it is answered from this broker alone.
///
/// A handler runs on the global pool, asks the shards through their mailboxes and waits for the answer. The work itself is
/// that of the Kafka front end: both call the same operations of `BrokerShard`. Records travel by `Clients.session` only.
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

    /// Hands a command to the controller; its records are durable and every shard works on them when this returns.
    func command<Command: ControllerCommand>(_ command: Command) async throws(RPCError) -> Command.Outcome {
        try await decided { $0.command(command, then: $1) }
    }

    /// Waits for what the controller says to commands of its shard.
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
