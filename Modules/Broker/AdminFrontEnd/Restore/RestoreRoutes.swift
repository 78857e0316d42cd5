// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import ObjectStorage
internal import Restoring
internal import Shard
internal import WireProtocol

/// Snapshots and the restore of a cluster, on a running broker.
struct RestoreRoutes: RPCSubject {
    let adapter: RestoreAdapter
    let keeper: SnapshotKeeper
    let host: RestoreHost

    init(_ broker: BrokerAdapter, keeper: SnapshotKeeper) {
        (adapter, self.keeper) = (RestoreAdapter(node: broker.node), keeper)
        host = broker.restores
    }

    func start() { keeper.start(on: host) }

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.clusterSnapshot, .cluster(.alter)) { request, _ in
            try await Self.explaining { try await keeper.snapshot(request, on: host) }
        }
        // A caller with this right could give itself any ACL anyway.
        methods.on(Admin.clusterRestore, .cluster(.alter)) { request, _ in
            try await Self.explaining { try await ClusterRestoreService(host).restore(request) }.fittingMessage()
        }
        methods.on(Admin.clusterLives, .cluster(.alter)) { request, _ in
            try await Self.explaining { try await StoredLives(host).answer(request) }
        }

        // What the other brokers call.
        methods.on(Admin.stateRead, .cluster(.clusterAction)) { request, _ in try await adapter.readHere(request) }
        methods.on(Admin.stateAppend, .cluster(.clusterAction)) { request, _ in try await adapter.appendHere(request) }
        methods.on(Admin.groupsRead, .cluster(.clusterAction)) { request, _ in try await adapter.readHere(request) }
        methods.on(Admin.groupsPlace, .cluster(.clusterAction)) { request, _ in try await adapter.placeHere(request) }
    }

    /// Words a fault of the store for the caller.
    static func explaining<Value>(_ body: () async throws -> Value) async throws -> Value {
        do { return try await body() } catch let fault as ObjectStoreFault { throw RPCError(fault) }
    }
}

extension Admin.ClusterSnapshotRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [AuditedPart("cluster")] }
}

extension Admin.ClusterLivesRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [AuditedPart("cluster", discarded.isEmpty ? "" : "discarding \(discarded)")] }
}

extension Admin.ClusterRestoreRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        let details = (sourceClusterID.isEmpty ? [] : ["from \(sourceClusterID)"]) + accepted.map { "accepting \($0)" }
        return [AuditedPart("cluster", details.joined(separator: ", "))]
    }
}
