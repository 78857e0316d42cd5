// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import HTTPCalls
internal import KafkaFrontEnd
internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Shard
internal import Synchronization
internal import Tiering
internal import WireProtocol

/// Reports which cluster owns the object store, and claims it.
struct StoreOwnerService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.tierClaim, .cluster(.alter)) { request, _ in try await tierClaim(request) }
        methods.on(Admin.lakeClaim, .cluster(.alter)) { request, _ in await lakeClaim(request) }
    }

    private func lakeClaim(_ request: Admin.LakeClaimRequest) async -> Admin.LakeClaimResponse {
        if !request.validateOnly { node.lakeClaim.withLock { $0 = node.runtime.wallClock } }
        let image = await node.image()
        var response = Admin.LakeClaimResponse()
        response.hasTables = (image.copies() + image.formerCopies()).contains(where: \.isTable)
        response.hasStore = await node.ask { shard, reply in reply(shard.store != nil) }
        return response
    }

    func tierClaim(_ request: Admin.TierClaimRequest) async throws(RPCError) -> Admin.TierClaimResponse {
        var former = try await pursue(.look)
        // Only the watch shows whether a broker that has just started is a copy.
        let watched = try await pursue(.rehearseClaim)
        if former.standing != .owner { former = watched }
        if !request.validateOnly {
            // This needs no lease, so that it also lets a purge make room in a full store.
            if former.standing != .reader, await node.image().storeOwnership != nil {
                _ = try await node.command(ConfirmStoreUse(by: node.identity.id, graceMilliseconds: 0))
            }
            try await pursue(.claim)
        }
        var warnings = Self.warnings(ofClaimingFrom: former, in: await node.image())
        if former.standing == .reader, await !node.image().hasWorkload {
            warnings.append("A claim restores nothing. " + RPCError.wayToRestore)
        }
        // The claim also ends a grace period that a waiting broker is about to begin.
        if former.standing != .reader, former.graceEnd != nil || former.standing == .waiting && former.hasSameID {
            warnings.append("Deletions resume. On a clone, they destroy the original's history.")
        }
        return .with { ($0.former, $0.warnings) = (former, warnings) }
    }

    /// Returns the owner once `intent` is fulfilled. All but `look` may take a few leases, and return at once if this
    /// broker may write.
    ///
    /// - Parameter milliseconds: How long a `look` may be repeated. The lease repeats the other intents.
    @discardableResult
    func pursue(
        _ intent: StoreIntent, withinMilliseconds milliseconds: Int64 = TierObjects.requestMilliseconds
    ) async throws(RPCError) -> Admin.StoreOwner {
        var outcome = await attempt(intent)
        if intent == .look, outcome.transientFault != nil {
            let terms = CallTerms(milliseconds: milliseconds, isIdempotent: true)
            // The retrier throws if the task is cancelled. The first fault is then the answer.
            let repeated: Attempt? = try? await node.runtime.retrier().call(
                ["store"], terms, attempt: { _, _ in await self.attempt(intent) },
                judge: { (result: Result<Attempt, any Error>) in (try? result.get())?.transientFault })
            outcome = repeated ?? outcome
        }
        return try outcome.result.get()
    }

    private struct Attempt: Sendable {
        let result: Result<Admin.StoreOwner, RPCError>
        var transientFault: TransientFault?
    }

    private func attempt(_ intent: StoreIntent) async -> Attempt {
        await node.ask { shard, reply in
            guard let store = shard.store else { return reply(Attempt(result: .failure(.noStore(on: shard.node.id)))) }
            store.pursue(intent) { result in
                switch result {
                case .success: reply(Attempt(result: .success(Admin.StoreOwner(of: store))))
                case .failure(let refusal):
                    var error = RPCError(refusal)
                    if case .owned = refusal, !shard.image.hasWorkload { error.remedy = RPCError.wayToRestore }
                    reply(Attempt(result: .failure(error), transientFault: refusal.transientFault))
                }
            }
        }
    }

    /// What an operator should know before this cluster takes the store from `former`.
    static func warnings(ofClaimingFrom former: Admin.StoreOwner, in image: MetadataImage) -> [String] {
        guard former.standing == .reader else { return [] }
        let owner = former.hasSameID ? "the other copy of this cluster" : "cluster \(former.clusterID)"
        var warnings = [
            former.clusterID.isEmpty
                ? "The store has no owner record, so a cluster of an earlier release may be using it unnoticed."
                : "If \(owner) runs again, it can only read the store."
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

extension StoreRefusal {
    fileprivate var transientFault: TransientFault? {
        if case .store(let fault) = self { fault.transientFault } else { nil }
    }
}

extension Admin.StoreOwner {
    init(of store: ShardStore) {
        self.init()
        clusterID = store.access.sighting?.record?.clusterID ?? ""
        (hasSameID, graceEnd) = (store.owner == .twin, store.graceEnd)
        standing =
            switch store.standing {
            case .unknown: .unknown
            case .waiting: .waiting
            case .owner: .owner
            case .reader: .reader
            }
    }

    /// Why the cluster may only read; nil if that is not so.
    var refusal: RPCError? {
        let owner = StoreRefusal.Owner(id: clusterID.isEmpty ? nil : clusterID, isSame: hasSameID)
        return standing == .reader ? RPCError(.owned(by: owner)) : nil
    }

    /// Why the cluster may not delete objects; nil if it may, or only waits for its lease.
    var deletionRefusal: RPCError? { refusal ?? graceEnd.map { _ in RPCError(.inGracePeriod) } }
}

extension RPCError {
    static let wayToRestore = "If this cluster replaces a lost one, 'myelin cluster restore' brings that one back."

    init(_ refusal: StoreRefusal) {
        switch refusal {
        case .store(let fault): self.init(fault)
        case .noLease:
            self.init(
                .storageFault, "\(refusal)", remedy: "After a restart that takes a little over myelin.store.lease.ms.",
                isRetryable: true)
        case .inGracePeriod:
            self.init(
                .refused, "\(refusal)",
                remedy: "If it is a clone, stop it. If it is the original, run: myelin tier claim")
        case .ownerIsAlive:
            self.init(.refused, "\(refusal)", remedy: "Stop that cluster first, or use a myelin.store.url of your own.")
        case .owned(by: .twin):
            self.init(
                .refused, "\(refusal)",
                remedy: "That is right for a copy. \(Self.wayToRestore) "
                    + "If this is the original, stop the other, and run: myelin tier claim")
        case .owned:
            self.init(
                .refused, "\(refusal)",
                remedy: "That is right for a copy. \(Self.wayToRestore) "
                    + "To take the store without the other cluster's data, stop that cluster and run: myelin tier claim"
            )
        }
    }
}

extension Admin.LakeClaimRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [AuditedPart("cluster", "the lake")] }
}

extension Admin.TierClaimRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [AuditedPart("cluster", "the object store")] }
}
