// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import Groups
internal import KafkaClient
internal import KafkaFrontEnd
internal import Linking
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import RegistryClient
internal import Restoring
internal import SchemaRegistry
internal import Settings
internal import Shard
internal import Transport
internal import WireProtocol

/// A running broker, behind the ports of links and erasure.
struct BrokerAdapter: LocalCluster {
    let node: NodeHandle
    let broker: LocalBroker
    private let sources = LinkSources()
    private let snapshotKeeper: SnapshotKeeper

    init(_ node: NodeHandle, snapshotKeeper: SnapshotKeeper) {
        let identity = node.identity
        (self.node, self.snapshotKeeper) = (node, snapshotKeeper)
        broker = LocalBroker(
            id: identity.id, clusterID: identity.clusterID, incarnation: identity.incarnation,
            settings: identity.settings, isAudited: identity.settings.isAudited)
    }

    var restores: RestoreHost {
        RestoreHost(in: self, RestoreAdapter(node: node), node.runtime, keeper: snapshotKeeper)
    }

    func forEachArchivedErasure(_ body: (String, Timestamp) -> Void) async throws {
        try await restores.forEachArchivedErasure(body)
    }

    func metadata() async -> LocalMetadata {
        await node.ask { $1(LocalMetadata(image: $0.image, configs: $0.configs, offset: $0.imageOffset)) }
    }

    func command<Command: ControllerCommand>(_ command: Command) async throws(RPCError) -> Command.Outcome {
        try await node.command(command)
    }

    func ends(of partitions: [TopicPartition]) async -> [Result<PartitionEnds, RPCError>] {
        await LookupService(node: node).look(
            up: partitions.map { PartitionQuestion(topic: $0.topic, partition: $0.partition) }
        ).map {
            $0.map {
                PartitionEnds(
                    start: $0.logStartOffset, lastStable: $0.lastStableOffset, highWatermark: $0.highWatermark,
                    end: $0.logEndOffset)
            }
        }
    }

    func audit(_ events: [AuditEvent]) async { await node.ask { shard, reply in shard.audit(events) { reply(()) } } }
}

extension BrokerAdapter: LinkProcess {
    var registry: (any LocalRegistry)? { node.identity.registry.port.map { Registry(port: $0, node: node) } }

    func source(of link: Link) throws(RemoteFault) -> any SourceCluster {
        let loop = node.shards.loops[BrokerShard.controllerShard]
        let client = try sources.client(of: link, region: broker.settings[.region], on: loop) {
            [shards = node.shards, name = link.name] fault in
            loop.execute {
                shards[BrokerShard.controllerShard].logger.warning(
                    "link '\(name)' cannot renew its token: \(fault)", limitedBy: "link token")
            }
        }
        return KafkaSource(cluster: client)
    }

    var acceptedLogins: Admin.AcceptedLogins { Admin.AcceptedLogins(broker.settings) }

    func nodeReports() async -> [Admin.NodeReport] {
        let list = await NodeListService(node: node, process: ProcessFacts()).nodeList(Admin.NodeListRequest())
        return list.nodes + list.lakeWorkers
    }

    func mechanisms(of listener: BrokerListener) -> [String] {
        guard listener.securityProtocol.demandsLogin else { return [] }
        return broker.settings.mechanisms(of: listener.securityProtocol).map(\.rawValue)
    }

    func probe(_ listener: BrokerListener, as name: String, like link: Link) async throws(RemoteFault) -> [String] {
        let probe = try ListenerProbe(
            of: NetworkAddress(host: listener.host, port: Int(listener.port)), as: name,
            securityProtocol: listener.securityProtocol.name, ClientProperties(contentsOf: link.sourceConfig ?? ""))
        return try await probe.mechanisms(on: node.shards.loops[BrokerShard.controllerShard])
    }

    func watchMetadata(_ published: @escaping @Sendable (MetadataImage) -> Void) async {
        await node.ask { shard, reply in
            shard.duties?.metadataPublished = published
            reply(published(shard.image))
        }
    }

    func log(_ message: String, isWarning: Bool) async {
        await node.ask { $1(isWarning ? $0.logger.warning(message) : $0.logger.notice(message)) }
    }
}

private struct Registry: LocalRegistry {
    let port: any SchemaRegistryPort
    let node: NodeHandle

    var generation: Int { port.generation }
    var image: RegistryImage? { port.image }

    func latestImage() async throws -> RegistryImage { try await port.latestImage() }

    func client(actingAs identity: ClientIdentity) -> RegistryClient {
        RegistryClient { try await RegistryService(node: node).registry($0, from: identity) }
    }
}

extension BrokerAdapter: LinkPeers {
    func askKeeper(
        _ keeper: NodeID, in image: MetadataImage, _ request: Admin.LinkDutiesRequest, withinMilliseconds limit: Int64
    ) async throws(RPCError) -> Admin.LinkDutiesResponse {
        try await node.peers.ask(keeper, in: image, Admin.linkDuties, request, withinMilliseconds: limit)
    }

    func askCoordinators(
        of groups: [String], _ request: @escaping @Sendable ([String]) -> Admin.LinkOffsetsRequest,
        here: (Admin.LinkOffsetsRequest) async -> Admin.LinkOffsetsResponse
    ) async throws -> [Admin.MirroredGroupOutcome] {
        try await node.ofCoordinators(groups, Admin.linkOffsets, localOnly: false, request, \.groups) {
            await here(request($0)).groups
        } failed: { _, error in
            .with { $0.error = error }
        }
    }

    func pass(_ report: Admin.PortalReportRequest, to brokers: [NodeID], in image: MetadataImage) async {
        _ = await node.peers.askEach(brokers, in: image, Admin.portalReport) { _ in report }
    }
}

extension BrokerAdapter: LinkGroups {
    func ensureOffsetsTopic() async throws(RPCError) { try await GroupService(node: node).ensureOffsetsTopic() }

    func types() async -> [GroupID: GroupType] {
        let groups = (try? await GroupService(node: node).groupList(Admin.GroupListRequest()))?.groups ?? []
        return Dictionary(groups.map { (GroupID($0.groupID), GroupType(rawValue: $0.groupType) ?? .classic) }) { $1 }
    }

    func positions(in topics: [String]) async throws -> [Admin.GroupLag] {
        // A listing of lag passes over the brokers that do not answer.
        let listing = try await GroupService(node: node).groupList(Admin.GroupListRequest())
        guard listing.unreachable.isEmpty else {
            throw RPCError(.unavailable, "a broker does not answer, so some groups cannot be listed")
        }
        guard !listing.groups.isEmpty else { return [] }
        let groups = try await LagService(node: node).groupLag(.with { $0.topics = topics }).groups
        if let error = groups.compactMap(\.error).first(where: { $0.code != .notFound }) { throw error }
        return groups.filter { $0.partitions.contains { $0.committedOffset != nil } }
    }

    func revise(
        _ groups: [GroupID], by decide: @escaping @Sendable (Int, GroupStanding, MetadataImage) -> GroupRevision
    ) async -> [Admin.MirroredGroupOutcome] {
        guard !groups.isEmpty else { return [] }
        return await node.ask { shard, reply in
            let gathering = Gathering<Admin.MirroredGroupOutcome>(count: groups.count) { reply($0) }
            for (place, group) in groups.enumerated() {
                GroupReviser(group: group) { decide(place, $0, $1) }.revise(on: shard) { gathering.set($0, at: place) }
            }
        }
    }
}

extension ClientAccess: Caller {
    func may(_ operation: AccessOperation, topic: String) -> Bool { allows(AccessNeed(operation, .topic, topic)) }

    func require(_ operation: AccessOperation, topics: [String]) throws(RPCError) {
        try check(topics.map { AccessNeed(operation, .topic, $0) })
    }
}
