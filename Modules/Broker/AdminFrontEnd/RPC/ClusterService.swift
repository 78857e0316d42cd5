// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import Shard
import Synchronization
internal import Transport
internal import WireProtocol

/// Describes the brokers, controllers and features of the cluster.
struct ClusterService: RPCSubject {
    let node: NodeHandle
    let process: ProcessFacts

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.clusterInfo) { _, _ in await clusterInfo() }
    }

    func clusterInfo() async -> Admin.ClusterInfoResponse {
        let view = await node.view(of: [], includingPartitions: false)
        let quorum = await QuorumService(node: node).lastKnownQuorum()
        let (own, census) = (await node.totals(of: process), node.census(of: view))
        return .with {
            $0.clusterID = node.identity.clusterID
            $0.brokers = view.image.brokers().map { broker($0, census, view, own) }
            $0.controllerID = quorum.leader
            $0.controllers = QuorumService(node: node).controllers(quorum)
            $0.features = Features.supported.map { Admin.FeatureInfo($0, in: view.image) }
            ($0.topicCount, $0.internalTopicCount) = (census.topicCount, census.internalTopicCount)
            $0.partitionCount = Int32(view.image.partitionCount)
            $0.underReplicatedPartitionCount = census.impaired.reduce(0) { $0 + $1.underReplicatedPartitionCount }
            $0.offlinePartitionCount = census.leaders[NodeID.none] ?? 0
            $0.answeringNodeID = node.identity.id
            $0.canTier = view.image.canTier
            $0.life = view.image.life.name(in: node.identity.clusterID)
            $0.isRestored = !view.image.life.restoredFrom.isEmpty
            $0.metadataOffset = view.imageOffset
            $0.registryOffset = node.identity.registry.port?.image?.position
        }
    }

    private func broker(
        _ broker: BrokerRecord, _ counts: TopicCensus, _ view: NodeView,
        _ own: (totals: BrokerTotals, freeByteCount: Int64?)
    ) -> Admin.BrokerInfo {
        .with {
            $0.nodeID = broker.id
            $0.endpoints = broker.listeners.map { Admin.Endpoint($0) }
            $0.rack = broker.rack ?? ""
            $0.isFenced = broker.isFenced
            $0.isInControlledShutdown = broker.isInControlledShutdown
            $0.isDraining = broker.isDraining
            if view.image.isFaulty(broker.id) { $0.unfitReason = broker.unfitness?.reason.rawValue }
            $0.leaderCount = counts.leaders[broker.id] ?? 0
            $0.replicaCount = counts.replicas[broker.id] ?? 0
            $0.inSyncCount = counts.inSync[broker.id] ?? 0
            if let rpc = broker.rpc { $0.endpoints.append(.rpc(rpc.host, Int32(rpc.port))) }
            guard broker.id != node.identity.id else {
                $0.version = process.version
                $0.startedAt = node.identity.startedAt
                $0.folder = node.folder
                $0.lakeClaimedAt = node.lakeClaimedAt
                $0.byteCount = own.totals.byteCount
                $0.counters = own.totals.counters
                $0.freeByteCount = own.freeByteCount
                if broker.rpc == nil { $0.endpoints += node.rpcEndpoints }
                return
            }
            switch view.others[broker.id] {
            case .success(let other):
                $0.version = other.state.version
                $0.startedAt = other.state.startedAt
                $0.folder = other.state.folder
                $0.lakeClaimedAt = other.state.lakeClaimedAt
                $0.byteCount = other.state.byteCount
                $0.counters = other.state.counters
                $0.freeByteCount = other.state.freeByteCount
            case .failure(let error): $0.error = error
            case nil: $0.error = RPCError(.unavailable, "it is fenced, or has no RPC endpoint")
            }
        }
    }
}

extension Admin.Endpoint {
    fileprivate static func rpc(_ host: String, _ port: Int32) -> Self {
        .with { ($0.listenerName, $0.host, $0.port, $0.securityProtocol) = ("RPC", host, port, "PLAINTEXT") }
    }

    fileprivate init(_ listener: BrokerListener) {
        self.init()
        listenerName = listener.name
        host = listener.host
        port = Int32(listener.port)
        securityProtocol = listener.securityProtocol.name
    }
}

extension NodeHandle {
    /// Where the RPC server answers.
    var rpcEndpoints: [Admin.Endpoint] {
        guard let address = address.withLock({ $0 }) else { return [] }
        return [.rpc(address.host, Int32(address.port))]
    }
}
