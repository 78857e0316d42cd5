// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Shard
internal import StorageEngine
internal import WireProtocol

/// Reports on, stops and unregisters single brokers.
struct BrokerService: RPCSubject {
    let node: NodeHandle
    let process: ProcessFacts
    let onStopRequest: (@Sendable () -> Void)?

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.brokerState, .cluster(.clusterAction)) { request, _ in await brokerState(request) }
        methods.on(Admin.brokerStop, .cluster(.alter)) { request, _ in try await brokerStop(request) }
        methods.on(Admin.brokerUnregister) { request, _ in try await brokerUnregister(request) }
    }

    /// Reports this broker's local state to another broker.
    func brokerState(_ request: Admin.BrokerStateRequest) async -> Admin.BrokerStateResponse {
        let topics = request.topics.isEmpty ? nil : Set(request.topics)
        let view = await node.ownView(of: request.includesPartitions ? topics : [])
        let (totals, freeByteCount) = await node.totals(of: process)
        let changes: Admin.MetadataChanges? = await node.ask { shard, reply in
            guard let offset = request.changesSince, let journal = shard.duties?.journal else { return reply(nil) }
            reply(Admin.MetadataChanges(in: journal, since: offset))
        }
        return .with {
            $0.changes = changes
            $0.version = process.version
            $0.startedAt = node.identity.startedAt
            $0.folder = node.folder
            $0.lakeClaimedAt = node.lakeClaimedAt
            $0.wallClock = view.systemTime
            $0.byteCount = totals.byteCount
            $0.counters = totals.counters
            $0.freeByteCount = freeByteCount
            $0.logDirectory = node.identity.dataDirectory
            $0.imageOffset = view.imageOffset
            $0.partitions = view.partitions.values.sorted { $0.id < $1.id }.map { Admin.ReplicaState($0) }
        }
    }

    func brokerUnregister(_ request: Admin.BrokerUnregisterRequest) async throws -> Admin.BrokerUnregisterResponse {
        let unregister = UnregisterBroker(request.brokerID)
        let outcome = request.validateOnly ? await node.validate(unregister) : try await node.command(unregister)
        if let refusal = outcome.refusal { throw RPCError(refusal) }
        return Admin.BrokerUnregisterResponse()
    }

    func brokerStop(_ request: Admin.BrokerStopRequest) async throws -> Admin.BrokerStopResponse {
        guard request.brokerID == node.identity.id else {
            return try await node.peers.ask(request.brokerID, in: await node.image(), Admin.brokerStop, request)
        }
        guard let onStopRequest else {
            throw RPCError(
                .notSupported, "broker \(node.identity.id) runs inside a process that cannot be stopped over RPC",
                remedy: "Stop the process with SIGTERM.")
        }
        if !request.validateOnly { onStopRequest() }
        return Admin.BrokerStopResponse()
    }
}

extension Admin.MetadataChanges {
    fileprivate init(in journal: MetadataJournal, since offset: Offset) {
        self.init()
        nextOffset = journal.nextOffset
        guard let changes = journal.changes(since: offset) else { return }
        isComplete = true
        topics = changes.topics.sorted()
        principals = changes.principals.sorted().map(\.description)
    }
}

extension Admin.ReplicaState {
    fileprivate init(_ state: ReplicaFigures) {
        self.init()
        topicID = state.id.topic
        partition = state.id.index
        isLeader = state.isLeader
        logStartOffset = state.logStartOffset
        highWatermark = state.highWatermark
        lastStableOffset = state.lastStableOffset
        logEndOffset = state.logEndOffset
        byteCount = state.byteCount
        isFailed = state.isFailed
        bytesInPerSecond = state.bytesInPerSecond
        bytesOutPerSecond = state.bytesOutPerSecond
    }
}

extension NodeView {
    /// The free space on the disk, or nil if the file system does not report it.
    static func freeByteCount(on shard: BrokerShard) -> Int64? {
        do throws(DiskFault) {
            return try shard.disk.freeByteCount()
        } catch {
            shard.logger.error("free space cannot be measured: error \(error.errno)", limitedBy: "free space")
            return nil
        }
    }
}
