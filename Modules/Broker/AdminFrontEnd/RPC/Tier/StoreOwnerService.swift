// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import Shard
internal import Tiering
internal import WireProtocol

/// Reports which cluster owns the object store, and claims it.
struct StoreOwnerService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.tierClaim, .cluster(.alter)) { request, _ in try await tierClaim(request) }
    }

    func tierClaim(_ request: Admin.TierClaimRequest) async throws(RPCError) -> Admin.TierClaimResponse {
        let former = try await pursue(.look)
        try await pursue(request.validateOnly ? .rehearseClaim : .claim)
        let warnings = Self.warnings(ofClaimingFrom: former, in: await node.image())
        return .with { ($0.former, $0.warnings) = (former, warnings) }
    }

    /// Returns the owner once `intent` is fulfilled. All but `look` may take a few leases, and return at once if this
    /// broker may write.
    @discardableResult
    func pursue(_ intent: StoreIntent) async throws(RPCError) -> Admin.StoreOwner {
        let result: Result<Admin.StoreOwner, RPCError> = await node.ask { shard, reply in
            guard let store = shard.store else { return reply(.failure(.noStore(on: shard.node.id))) }
            store.pursue(intent) { reply($0.map { Admin.StoreOwner(of: store) }.mapError { RPCError($0) }) }
        }
        return try result.get()
    }

    /// What an operator should know before this cluster takes the store from `former`.
    static func warnings(ofClaimingFrom former: Admin.StoreOwner, in image: MetadataImage) -> [String] {
        guard former.standing == .reader else { return [] }
        var warnings = [
            former.clusterID.isEmpty
                ? "The store has no owner record, so a cluster of an earlier release may be using it unnoticed."
                : "If cluster \(former.clusterID) runs again, it can only read the store."
        ]
        if image.tiers().contains(where: { $0.topic != nil }) {
            warnings.append(
                "A partition of which the store has newer commits than this cluster stays read-only; "
                    + "'myelin tier status' names it.")
        }
        let retired = Set(image.retiredTiers().map(\.folder.name)).sorted()
        if !retired.isEmpty {
            warnings.append(
                "This cluster has deleted these topics or disabled their tiered storage, and will remove their objects "
                    + "from the store unless those are newer than its metadata: "
                    + "\(retired.map { "'\($0)'" }.joined(separator: ", ")).")
        }
        return warnings
    }
}

extension Admin.StoreOwner {
    init(of store: ShardStore) {
        self.init()
        clusterID = store.access.sighting?.record?.clusterID ?? ""
        standing =
            switch store.standing {
            case .unknown: .unknown
            case .waiting: .waiting
            case .owner: .owner
            case .unguarded: .unguarded
            case .reader: .reader
            }
    }

    /// Why the cluster may only read; nil if that is not so.
    var refusal: RPCError? { standing == .reader ? RPCError(.owned(by: clusterID.isEmpty ? nil : clusterID)) : nil }
}

extension RPCError {
    init(_ refusal: StoreRefusal) {
        switch refusal {
        case .store(let fault): self.init(fault)
        case .noLease:
            self.init(
                .storageFault, "\(refusal)", remedy: "After a restart that takes a little over myelin.store.lease.ms.",
                isRetryable: true)
        case .levelTooLow: self.init(.refused, "\(refusal)", remedy: "Run: myelin cluster upgrade --finalize")
        case .ownerIsAlive:
            self.init(.refused, "\(refusal)", remedy: "Stop that cluster first, or use a myelin.store.url of your own.")
        case .owned:
            self.init(
                .refused, "\(refusal)",
                remedy:
                    "That is right for a copy. If this cluster replaces the other, stop that and run: myelin tier claim"
            )
        }
    }
}

extension Admin.TierClaimRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [AuditedPart("cluster", "the object store")] }
}
