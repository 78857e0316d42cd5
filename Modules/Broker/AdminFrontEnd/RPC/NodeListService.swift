// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import ControllerNode
internal import KafkaFrontEnd
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import Shard
internal import Synchronization
internal import Transport
internal import WireProtocol

/// Gathers the reports of all processes of the cluster, and receives those of portals and lake workers.
struct NodeListService: RPCSubject {
    let node: NodeHandle
    let process: ProcessFacts

    private var loop: ShardLoop { node.shards.loops[BrokerShard.controllerShard] }

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.nodeList, AccessNeeds { _ in [.nodes(.describe)] }) { request, _ in await nodeList(request) }
        methods.on(Admin.portalAnnounce, .nothing) { try await portalAnnounce($0, from: $1.client) }
    }

    func nodeList(_ request: Admin.NodeListRequest) async -> Admin.NodeListResponse {
        let question = Admin.NodeListRequest.with {
            $0.localOnly = true
            $0.includesHealth = request.includesHealth
        }
        async let controllers = request.localOnly ? [] : self.controllers(question)
        async let others = request.localOnly ? [] : otherBrokers(question)
        var response = Admin.NodeListResponse()
        var own = Admin.NodeReport(
            .broker, node.identity.id, version: process.version, commit: process.commit,
            startedAt: node.identity.startedAt, now: node.runtime.wallClock)
        if request.includesHealth {
            let view = await node.ownView(of: [])
            own.health = health(in: view)
            own.health?.racklessReaders = await racklessReaders()
            own.obstacle = await obstacle()
            response.acknowledgements = view.acknowledgements
            response.failingJobs = node.portals.withLock { $0.failingJobs(at: .now) }
            response.expectsPortal =
                !view.node.isStandalone && view.image.topic(named: InternalTopic.portal.name) != nil
        }
        let heard = node.portals.withLock { $0.reports(at: .now) }
        let reports = [own] + heard + (await others)
        let brokers = reports.filter { $0.role == .broker }.sorted { $0.nodeID < $1.nodeID }
        let portals = request.localOnly ? heard : PortalBoard.merge(reports.filter { $0.role == .portal })
        response.nodes = brokers + (await controllers) + portals.filter { !$0.isLakeWorker }
        response.lakeWorkers = portals.filter(\.isLakeWorker)
        return response
    }

    private func health(in view: NodeView) -> Admin.NodeHealth {
        var health = Admin.NodeHealth(of: .broker, view.node.settings, dataDirectory: view.node.dataDirectory)
        health.missingSandboxLayers = process.missingSandboxLayers
        let loss = ZoneLoss(of: Set(view.image.brokers().filter { $0.rack == health.zone }.map(\.id)))
        health.zoneBoundPartitionCount = Int32(clamping: loss.stoppedPartitionCount(in: view))
        return health
    }

    private func racklessReaders() async -> [String] {
        let ofShards: [[String]] = await node.ask { shard, reply in
            shard.askAll({ $1(KafkaService.of($0).racklessReaders.names(at: $0.now)) }, then: reply)
        }
        return Set(ofShards.joined()).sorted()
    }

    /// The first reason that `/readyz` gives, which can have one for each partition.
    private func obstacle() async -> String {
        let readiness = await node.shards.readiness()
        return readiness.obstacles.first?.text ?? readiness.absence?.description ?? ""
    }

    func portalAnnounce(
        _ request: Admin.PortalAnnounceRequest, from client: ClientIdentity
    ) async throws -> Admin.PortalAnnounceResponse {
        if request.tables != nil || !request.failingJobs.isEmpty, client.node == .portal || client.node == .broker {
            node.portals.withLock { board in
                if let tables = request.tables { board.note(tables, at: .now) }
                board.note(request.failingJobs, at: .now)
            }
            // A broker that misses this report gets the next one.
            let image = await node.image()
            _ = await node.peers.askEach(
                client.node == .portal ? image.peers(of: node.identity.id) : [], in: image, Admin.portalAnnounce,
                withinMilliseconds: PeerBrokers.promptMilliseconds
            ) { _ in request }
            guard request.report != nil else { return Admin.PortalAnnounceResponse() }
        }
        guard client.node == .portal else {
            let refusal = RPCError(.unauthorized, "only a portal of this cluster may report as one")
            await AuditService(node: node).auditRefusal(of: Admin.portalAnnounce.descriptor, client, refusal)
            throw refusal
        }
        guard let report = request.report ?? request.lakeWorker, report.role == .portal, !report.host.isEmpty,
            report.port > 0
        else {
            throw RPCError(.invalidRequest, "the request has no report of a portal with host and port")
        }
        node.portals.withLock { $0.note(report, at: .now) }
        let endpoints = await node.image().brokers().compactMap(\.rpc)
        return .with {
            $0.brokers = endpoints.map { endpoint in
                .with { ($0.host, $0.port) = (endpoint.host, Int32(endpoint.port)) }
            }
        }
    }

    /// Fenced brokers are asked too, because they may run.
    private func otherBrokers(_ question: Admin.NodeListRequest) async -> [Admin.NodeReport] {
        var places: [(id: NodeID, address: NetworkAddress)] = []
        var unplaced: [Admin.NodeReport] = []
        for broker in await node.image().brokers() where broker.id != node.identity.id {
            if let rpc = broker.rpc {
                places.append((broker.id, NetworkAddress(host: rpc.host, port: Int(rpc.port))))
            } else {
                let error = RPCError(.unavailable, "it has registered no RPC endpoint")
                unplaced.append(Admin.NodeReport(missing: .broker, broker.id, because: error))
            }
        }
        return await ask(.broker, question, at: places).flatMap(\.self) + unplaced
    }

    private func controllers(_ question: Admin.NodeListRequest) async -> [Admin.NodeReport] {
        let quorum = await QuorumService(node: node).lastKnownQuorum()
        // The controller of a standalone node has no address.
        let voters = quorum.voters.map(\.endpoint).filter { !$0.host.isEmpty }
        let observers = quorum.observers.map(\.endpoint).filter { observer in
            !observer.host.isEmpty && !voters.contains { $0.nodeID == observer.nodeID }
        }
        let places = (voters + observers).map {
            (id: $0.nodeID, address: NetworkAddress(host: $0.host, port: Int($0.port)))
        }
        var reports = await ask(.controller, question, at: places).flatMap(\.self)
        // A controller that was removed and stopped stays an observer for a while, but is no part of the cluster.
        reports.removeAll { report in
            report.error != nil && !voters.contains { $0.nodeID == report.nodeID }
        }
        if quorum.voters.isEmpty, node.identity.settings[.quorumBootstrapServers] != nil {
            let error = RPCError(.unavailable, "broker \(node.identity.id) has not reached the controllers yet")
            reports.append(Admin.NodeReport(missing: .controller, .none, because: error))
        }
        return reports.sorted { $0.nodeID < $1.nodeID }
    }

    /// Asks by address, because the broker keeps no connections to fenced brokers or to standby controllers.
    private func ask(
        _ role: NodeRole, _ question: Admin.NodeListRequest, at places: [(id: NodeID, address: NetworkAddress)]
    ) async -> [[Admin.NodeReport]] {
        let answers = await loop.askEach(
            places.map(\.address),
            as: .node(node.identity.id, role: .broker, clusterID: node.identity.clusterID, wants: role),
            Admin.nodeList, question, withinMilliseconds: PeerBrokers.promptMilliseconds)
        return zip(places, answers).map { place, result in
            let error: RPCError
            switch result.answer {
            case .success(let response):
                if response.nodes.first?.nodeID == place.id { return response.nodes + response.lakeWorkers }
                error = RPCError(.unavailable, "another node answers at \(place.address)")
            case .failure(let failure):
                error = RPCError(failure.code, "it does not answer: \(failure.message)", remedy: "Start it.")
            }
            return [Admin.NodeReport(missing: role, place.id, because: error)]
        }
    }
}
