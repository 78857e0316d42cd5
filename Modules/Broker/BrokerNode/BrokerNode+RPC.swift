// SPDX-License-Identifier: Apache-2.0

public import AdminFrontEnd
internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Shard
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
        var methods = service.rpcService
        shards.registerPeerMethods(in: &methods)
        ProxiedConnection.register(in: &methods, shards: shards)
        var security = security
        security.resolver = { [shards] in shards[$0].identityResolver }
        let server = try await RPCServer.bind(
            host: host, port: port, group: group, hello: .node(nodeID, role: .broker, clusterID: clusterID),
            roles: [.broker, .controller], service: methods, catalogue: Admin.methods, security: security,
            limits: limits, connectionLimits: connectionLimits)
        service.start(listeningAt: server.address)
        for (index, loop) in shards.loops.enumerated() {
            loop.execute { [shards] in
                KafkaService.of(shards[index]).rpcServer = server
                KafkaService.of(shards[index]).carriedMethods = Set(AdminService.methodsOfLinks.map(\.rawValue))
            }
        }
        return server
    }
}
