// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import Settings
internal import Tiering

/// Carries out a broker's `StoreLease` on the controller's shard, and shows its result to all shards.
///
/// It runs while the cluster has a tier or a token, or a caller waits. Otherwise the store gets no request.
/// - SeeAlso: docs/contributing/internals/store-ownership.md
final class LeaseDriver {
    typealias Reply = (Result<Void, StoreRefusal>) -> Void

    private struct Request {
        let intent: StoreIntent
        let since: Instant
        let reply: Reply
        /// The store at the first look after `since`.
        var first: Sighting?
    }

    /// How the broker's data folder compares with the one from which it has last used the store.
    private enum Folder {
        case same
        /// No broker of the cluster has recorded its folder yet.
        case first
        /// The same files after a boot or on another mount: the owner's volume, or a clone of it.
        case moved
        /// Other files: a copy, a backup, or a new disk.
        case other
    }

    /// A watch, a takeover that is too slow, and both again fit into this many leases.
    private static let requestLeaseCount: Int64 = 4
    /// Time for a store or a controller that is slow compared with a short lease.
    private static let requestMillisecondsMin: Int64 = 20_000
    /// A listing of a store without a record is dear, so a cluster that may only read it repeats that rarely.
    private static let surveyLeaseCount: Int64 = 50

    private unowned let shard: BrokerShard
    private let node: NodeStore
    private let reader: OwnerReader
    private var lease: StoreLease
    private var requests: [Request] = []
    private var timer: TimerID?
    private var reported = StoreStanding.unknown
    /// The offset of the latest metadata that has moved a pointer.
    private var committedAt = Offset.zero
    /// A broker that has claimed keeps the record until the cluster's keeper has a lease too.
    private var standsInUntil = Instant(nanoseconds: .min)
    private var isSubmitting = false
    private var nextConfirmation = Instant(nanoseconds: .min)

    init(shard: BrokerShard, node: NodeStore) {
        (self.shard, self.node, reader) = (shard, node, OwnerReader(shard: shard))
        lease = StoreLease(
            clusterID: shard.node.clusterID, broker: shard.node.id,
            leaseMilliseconds: Int64(shard.node.settings[.storeLeaseMilliseconds]), isPrivate: node.isPrivate)
    }

    private var store: ShardStore { ShardStore(shard: shard, node: node) }
    private var isInUse: Bool { shard.image.hasTiers || shard.image.storeOwnership != nil }

    /// Call this after new metadata has been applied.
    func follow(_ delta: MetadataDelta) {
        if !delta.tiers.isEmpty { committedAt = shard.imageOffset }
        step(.ticked)
    }

    func request(_ intent: StoreIntent, reply: @escaping Reply) {
        guard intent == .look || !store.standing.mayWrite else { return reply(.success(())) }
        requests.append(Request(intent: intent, since: shard.now, reply: reply))
        lease.hurry()
        step(.ticked)
    }

    func abandon() { requests = [] }

    private var folder: Folder {
        guard !node.isPrivate, let mark = shard.node.folderMark else { return .same }
        guard let marks = shard.image.storeOwnership?.folders, !marks.isEmpty else { return .first }
        guard let known = marks[shard.node.id], known.files == mark.files else { return .other }
        return known == mark ? .same : .moved
    }

    private var facts: StoreLease.Facts {
        let image = shard.image
        var facts = StoreLease.Facts()
        let tokens = image.storeOwnership?.tokens ?? []
        facts.known = tokens.map(\.value)
        guard shard.isRegistered else { return facts }
        // A keeper that is cut off from the controller would write its token until the cluster has forgotten it.
        // One whose folder has moved takes over only after `confirmUse` has begun the grace period.
        let folder = folder
        let mayKeep = isInUse && !reader.isInDoubt && (folder != .moved || store.standing.mayWrite)
        // The original has recorded its folder before it wrote a record.
        facts.isCopy = folder == .other || folder == .first
        if folder == .same, image.storeOwnership?.graceEnd == nil {
            facts.original = tokens.filter { $0.offset != .zero }.map(\.value)
        }
        facts.isKeeper = mayKeep && (image.storeKeeper == shard.node.id || shard.now < standsInUntil)
        facts.mayStandIn = mayKeep && shard.isMember
        facts.trusted = tokens.filter { $0.offset.rawValue > shard.brokerEpoch.rawValue }.map(\.value)
        let newest = tokens.last?.offset ?? .zero
        facts.isTokenStale = newest < committedAt || image.brokers().contains { $0.epoch.rawValue > newest.rawValue }
        return facts
    }

    private func step(_ event: StoreLease.Event) {
        if let timer = timer.take() { shard.cancel(timer) }
        guard isInUse || !requests.isEmpty else { return }
        var effects: [StoreLease.Effect] = []
        lease.step(event, given: facts, at: shard.now, into: &effects)
        timer = shard.schedule(at: lease.deadline) { [self] in
            timer = nil
            step(.ticked)
        }
        node.publish(lease.access)
        for effect in effects { perform(effect) }
        report()
        confirmUse()
        answerRequests()
    }

    /// Records the folder of a broker that has a lease, and begins and ends the grace period of a possible clone.
    private func confirmUse() {
        guard shard.isRegistered, nextConfirmation <= shard.now, let ownership = shard.image.storeOwnership else {
            return
        }
        var command = ConfirmStoreUse(by: shard.node.id, in: shard.node.folderMark)
        switch store.standing {
        case .owner where folder != .same: break
        // Before the first lease, or a copy that is made as it begins would pass for the first folder too.
        case .waiting where folder == .first && facts.isKeeper && lease.access.sighting?.record == nil: break
        case .owner where ownership.graceEnd != nil && store.graceEnd == nil && facts.isKeeper:
            command.graceMilliseconds = 0
        case .waiting where folder == .moved && lease.hasStoodStill && !isSubmitting:
            let grace = Int64(shard.node.settings[.storeTakeoverGraceMilliseconds])
            command.graceMilliseconds = grace < 0 ? .max : max(1, grace)
            shard.logger.warning(
                "\(StoreRefusal.inGracePeriod); if it is the original, 'myelin tier claim' ends that",
                limitedBy: "store grace period")
        default: return
        }
        nextConfirmation = shard.now.advanced(byMilliseconds: lease.watchMilliseconds / 2)
        // The new metadata brings on the next step, and a failure is tried again.
        shard.command(command) { _ in }
    }

    private func perform(_ effect: StoreLease.Effect) {
        let sentAt = shard.now
        switch effect {
        case .read:
            reader.read(store, isRecent: isRecent(survey:)) { [self] result in
                if case .failure(.store(let fault)) = result {
                    answer { $0.intent == .look && $0.since <= sentAt ? .failure(.store(fault)) : nil }
                }
                step(.read(try? result.get(), sentAt: sentAt))
            }
        case .write(let record):
            store.putOwnerRecord(record.encoded) { [self] result in
                guard case .failure(let fault) = result else { return step(.written(record, sentAt: sentAt)) }
                step(.writeFailed(isFull: fault.kind == .full))
            }
        case .rotate(let seen):
            shard.command(RotateStoreToken(seen: seen)) { [self] _ in
                shard.schedule(afterMilliseconds: 0) { [self] in step(.rotated) }
            }
        }
    }

    /// A survey ages from its end, because that of a large store takes longer than a lease.
    private func isRecent(survey: ClosedRange<Instant>) -> Bool {
        let waiting = requests.filter { $0.intent != .look }
        let isIdle = waiting.isEmpty && reported == .reader
        let age = isIdle ? Self.surveyLeaseCount * lease.watchMilliseconds : lease.watchMilliseconds / 2
        return shard.now < survey.upperBound.advanced(byMilliseconds: age)
            && waiting.allSatisfy { $0.since <= survey.lowerBound }
    }

    private func report() {
        let (before, standing) = (reported, store.standing)
        guard standing != before, isInUse else { return }
        reported = standing
        for target in 0..<shard.node.shardCount { shard.tell(target) { $0.tierWriter.followStanding() } }
        if standing == .reader, let refusal = store.refusal {
            shard.logger.error(
                "\(refusal): new records stay on the local disk; 'myelin doctor' says whether to restore "
                    + "the cluster or to claim the store", limitedBy: "store is read-only")
        } else if standing == .waiting, before == .owner {
            shard.logger.warning(
                "the lease of the object store \(node.location) has run out, so uploads pause until it is renewed",
                limitedBy: "store lease ran out")
        } else if standing == .owner, !node.isPrivate {
            shard.logger.notice("this cluster owns the object store \(node.location)", limitedBy: "store is owned")
        }
    }
}

// MARK: Requests

extension LeaseDriver {
    private func answerRequests() {
        for place in requests.indices where requests[place].first == nil && requests[place].since <= lease.lookedAt {
            requests[place].first = lease.access.sighting
        }
        answer { request in
            if let result = result(of: request) { return result }
            let patience = Self.requestLeaseCount * lease.watchMilliseconds + Self.requestMillisecondsMin
            guard request.since.advanced(byMilliseconds: patience) <= shard.now else { return nil }
            return .failure(store.outage.map { .store($0.fault) } ?? .noLease)
        }
        // What is left of these has found the store free, or its owner's lease dead.
        let takers = requests.filter { $0.first != nil && ($0.intent == .use || $0.intent == .claim) }
        guard !takers.isEmpty, let sighting = lease.access.sighting else { return }
        let isForeign = store.standing == .reader
        guard !isForeign || lease.hasStoodStill else { return }
        if isForeign || !isInUse || shard.now < standsInUntil {
            standsInUntil = shard.now.advanced(byMilliseconds: lease.watchMilliseconds)
        }
        guard isForeign || !isInUse, !isSubmitting else { return }
        isSubmitting = true
        var rotation = RotateStoreToken(seen: sighting.token, claims: isForeign)
        rotation.hasSameID = store.owner == .twin
        shard.command(rotation) { [self] result in
            guard case .success(true) = result else { return isSubmitting = false }
            // The claim's mark comes first, because a copy takes over as soon as its folder is recorded.
            shard.command(ConfirmStoreUse(by: shard.node.id, in: shard.node.folderMark, graceMilliseconds: 0)) {
                [self] _ in
                isSubmitting = false
                shard.schedule(afterMilliseconds: 0) { [self] in step(.rotated) }
            }
        }
    }

    private func result(of request: Request) -> Result<Void, StoreRefusal>? {
        guard let first = request.first, let sighting = lease.access.sighting else { return nil }
        let (standing, owner) = (store.standing, store.owner)
        guard request.intent != .look, !standing.mayWrite else { return .success(()) }
        guard standing == .reader else {
            // A record of a known token that moves is a copy's original, if its next token is unknown.
            let isFree = sighting == .vacant || lease.hasStoodStill
            return request.intent == .rehearseClaim && isFree ? .success(()) : nil
        }
        guard request.intent != .use else { return .failure(.owned(by: owner)) }
        guard sighting == first else { return .failure(.ownerIsAlive(owner)) }
        return request.intent == .rehearseClaim && lease.hasStoodStill ? .success(()) : nil
    }

    private func answer(with result: (Request) -> Result<Void, StoreRefusal>?) {
        let judged = requests.map { (request: $0, result: result($0)) }
        requests = judged.filter { $0.result == nil }.map(\.request)
        for case (let request, let result?) in judged {
            shard.schedule(afterMilliseconds: 0) { request.reply(result) }
        }
    }
}
