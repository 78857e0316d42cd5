// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Tenancy
internal import Tiering

/// Carries out a worker's `StoreLease` on the lake, with the tokens in the portal's rows.
///
/// - SeeAlso: docs/contributing/internals/store-ownership.md
actor LakeLeaseDriver {
    /// An operator's claim, with the lake as it was at the first look afterwards.
    private struct Claim {
        let askedAt: Timestamp
        let sighting: Sighting
    }

    /// A takeover reads, makes a token, reads again and writes.
    private static let effectCountMax = 8

    let name: String
    private let clusterID: String
    private let rows: WorkerRows
    private let tools: WorkerTools
    private let began: Instant
    private var lease: StoreLease
    private var row: LakeOwner
    private var brokers: [Admin.BrokerInfo] = []
    /// Whether `brokers` have yet to be compared with the row.
    private var hasNews = false
    /// Once it is `same`, it stays so: the worker itself then links the former brokers with the present ones.
    private var origin = LakeOwner.Origin.moved
    /// The tokens from before this run, which a copy may have too.
    private var inherited: [Int64]?
    private var claim: Claim?
    /// Set by a claim. A worker of version 0.6.0 would stop at the former owner's stamp.
    private var mustDeleteStamp = false
    /// Whether the store has failed since it last gave the owner record.
    private var hasFailed = false
    /// Of the latest request to the store that has failed.
    private var fault = ObjectStoreFault(.slow, "the lease of the lake cannot be taken within myelin.lake.lease.ms")

    init(_ name: String, in cluster: Admin.ClusterInfoResponse, rows: WorkerRows, tools: WorkerTools) {
        self.name = name
        clusterID = cluster.clusterID
        self.rows = rows
        self.tools = tools
        began = tools.now
        lease = StoreLease(cluster.clusterID, tools, isOriginal: false)
        row = LakeOwner(id: name)
    }

    /// The object by which version 0.4.0 has claimed the lake, and which later ones up to 0.6.0 obey.
    private var stamp: String { "_claim-\(name)" }

    var deadline: Instant { hasNews ? tools.now + tools.lease / 8 : lease.deadline }

    func note(_ brokers: [Admin.BrokerInfo]) {
        self.brokers = brokers
        hasNews = true
    }

    /// - Throws: If the rows cannot be read or written.
    func advance(isKeeper: Bool) async throws -> LakeOwnership.Standing {
        do {
            if hasNews { try await review() }
            try await drive(isKeeper: isKeeper)
            try await answerClaim()
            if origin != .same, isOwner {
                try await change { [brokers, tools] in $0.takeOver(on: brokers, at: tools.wallClock) }
            }
            if origin != .same, row.origin(of: brokers) == .same {
                try await review()
                try await drive(isKeeper: isKeeper)
            }
            if mustDeleteStamp, publish() == .owner(mayDelete: true) {
                try await tools.store.delete(stamp)
                mustDeleteStamp = false
            }
        } catch let fault as ObjectStoreFault {
            self.fault = fault
            hasFailed = true
        }
        return publish()
    }

    private var isOwner: Bool { !hasOtherHolder && lease.access.standing(at: tools.now) == .owner }
    private var isReader: Bool { hasOtherHolder || lease.access.standing(at: tools.now) == .reader }

    /// The lease may take such a record for a late write. But it is also what a copy of a machine's memory finds.
    private var hasOtherHolder: Bool {
        lease.access.sighting?.record.map { $0.isHeld && !row.knownTokens.contains($0.token) } ?? false
    }

    private func publish() -> LakeOwnership.Standing {
        let grace = Int64(tools.settings[.lakeTakeoverGraceMilliseconds])
        let hasLake = origin == .same && isOwner
        let mayDelete = hasLake && row.mayDelete(at: tools.wallClock, graceMilliseconds: grace)
        // No claim succeeds in less than a lease. A tenth is given up, for clocks that run at different speeds.
        let end = lease.lookedAt + tools.lease * 0.9
        tools.store.permit.withLock { $0 = mayDelete ? .until(end) : .withheld }
        if isReader { return .barred(.rival) }
        if hasLake, tools.now < end || !hasFailed { return .owner(mayDelete: mayDelete) }
        let isOverdue = tools.now > began.advanced(byMilliseconds: 3 * lease.watchMilliseconds)
        return hasFailed || isOverdue ? .barred(TablePause(fault)) : .idle
    }

    /// Compares the brokers' folders with the recorded ones.
    private func review() async throws {
        // The data of version 0.4.0 has no folders recorded, so nothing proves it to be the one that has left a stamp.
        let isStamped = row.origin(of: brokers) == nil ? try await tools.store.content(of: stamp) != nil : false
        let first: LakeOwner.Origin = isStamped ? .moved : .same
        try await change { [brokers, origin] in
            if origin == .same || $0.origin(of: brokers) ?? first == .same { $0.confirm(brokers) }
        }
        inherited = inherited ?? row.tokens
        let found = origin == .same ? .same : row.origin(of: brokers) ?? first
        if found == .same, origin != .same { lease = StoreLease(clusterID, tools, isOriginal: true) }
        origin = found
        hasNews = false
    }

    private func change(_ edit: @escaping @Sendable (inout LakeOwner) -> Void) async throws {
        row = try await rows.change { [name] draft in
            let stored = try draft.find(LakeOwner.self, name) ?? LakeOwner(id: name)
            var row = stored
            edit(&row)
            if row != stored { draft.put(row) }
            return row
        }
    }

    // MARK: The lease

    private func drive(isKeeper: Bool) async throws {
        var effects: [StoreLease.Effect] = []
        lease.step(.ticked, given: facts(isKeeper: isKeeper), at: tools.now, into: &effects)
        // A slow store has another read due after each one. The lease asks again for what is dropped here.
        for _ in 0..<Self.effectCountMax where !effects.isEmpty {
            let effect = effects.removeFirst()
            if case .write(let record) = effect, record.isHeld {
                // A blind renewal would destroy the evidence that another installation has the lake.
                let look = try await perform(.read)
                lease.step(look, given: facts(isKeeper: isKeeper), at: tools.now, into: &effects)
                guard !hasOtherHolder else { continue }
            }
            let event = try await perform(effect)
            lease.step(event, given: facts(isKeeper: isKeeper), at: tools.now, into: &effects)
        }
    }

    private func facts(isKeeper: Bool) -> StoreLease.Facts {
        var facts = StoreLease.Facts()
        facts.mayStandIn = true
        facts.isKeeper = isKeeper
        facts.known = row.knownTokens
        facts.trusted = row.tokens.filter { inherited?.contains($0) == false }
        facts.isCopy = origin == .copied
        return facts
    }

    private func perform(_ effect: StoreLease.Effect) async throws -> StoreLease.Event {
        let sentAt = tools.now
        let object = StoredObject.lakeOwnerPrefix + name
        switch effect {
        case .read:
            let content = try await tools.store.content(of: object)
            hasFailed = false
            guard let bytes = content else { return .read(.vacant, sentAt: sentAt) }
            guard let record = try? OwnerRecord(decoding: bytes) else {
                return .read(.unrecorded(digest: CRC32C.checksum(of: bytes.array), isOwn: false), sentAt: sentAt)
            }
            // Another worker may have stored the token a moment ago.
            if !row.knownTokens.contains(record.token) { try await change { _ in } }
            return .read(.record(record), sentAt: sentAt)
        case .write(let record):
            do throws(ObjectStoreFault) { try await tools.store.put(object, [record.encoded]) } catch {
                fault = error
                return .writeFailed(isFull: error.kind == .full)
            }
            return .written(record, sentAt: sentAt)
        case .rotate(let seen):
            try await change { [token = tools.runtime.randomID()] in $0.add(token, keeping: seen) }
            return .rotated
        }
    }

    // MARK: Claims

    private func answerClaim() async throws {
        guard let sighting = lease.access.sighting else { return }
        if let time = brokers.compactMap(\.lakeClaimedAt).max(), time > claim?.askedAt ?? Timestamp.none {
            claim = Claim(askedAt: time, sighting: sighting)
        }
        guard let claim, claim.askedAt > row.answeredAt else { return }
        if isReader, sighting != claim.sighting {
            try await change { $0.refuseClaim(askedAt: claim.askedAt) }
            tools.log.warning("the claim of the lake is refused, because its owner is running")
        } else if isOwner || lease.hasStoodStill {
            try await change { [brokers] in $0.claim(from: sighting.token, on: brokers, askedAt: claim.askedAt) }
            mustDeleteStamp = true
            tools.log.info("this cluster has claimed the lake \(tools.location)")
        }
    }
}

extension StoreLease {
    /// - Parameter isOriginal: The original does not wait for its own former lease. A clone that takes over at the same
    ///   moment deletes nothing, and the next token stops one of the two.
    fileprivate init(_ clusterID: String, _ tools: WorkerTools, isOriginal: Bool) {
        self.init(
            clusterID: clusterID, broker: NodeID(Int32(tools.run % Int64(Int32.max))),
            leaseMilliseconds: Int64(tools.settings[.lakeLeaseMilliseconds]), isPrivate: isOriginal)
    }
}
