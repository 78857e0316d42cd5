// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ControllerNode
internal import Erasing
internal import Groups
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Restoring
internal import Shard
internal import StorageEngine
internal import Synchronization
internal import Transactions
internal import Transport
internal import WireProtocol

/// What one shard tells the doctor.
struct ShardFacts: Sendable {
    /// `topic-index` of partitions whose log could not be opened.
    let unopened: [String]
    /// Partitions of `__consumer_offsets` that are not loaded.
    let unloadedCoordinators: [PartitionIndex]
    /// Partitions of `__transaction_state` that are not loaded.
    let unloadedTransactionCoordinators: [PartitionIndex]
    /// The transactions that are still open after their timeout, despite attempts to end them.
    let overdueTransactions: [OverdueTransaction]
    /// The partitions that fail to compact, with the reason. Only the cleaner's shard reports them.
    let uncleanable: [(partition: String, reason: String)]
    /// The partitions that keep expired tombstones, once for each follower that they wait for.
    let heldTombstones: [(partition: String, follower: NodeID)]
    /// The partitions whose reads keep failing.
    let failedReads: [(partition: String, reads: FailedReads)]
    /// The replicas that keep committed records which their leader lacks.
    let conflicts: [(partition: PartitionID, conflict: LogConflict)]
    /// The partitions that this broker is elected to lead, and that wait for other replicas first.
    let waiting: [PartitionID]
    /// The size of the removed segments that are still on disk.
    let removedByteCount: Int64
    let syncs: RecentSyncs.Counts
    let producers: ProducerBudget.Numbers
    let maskedStops: [MaskedStop]

    init(_ shard: BrokerShard) {
        unopened = shard.metrics.unopened.values.sorted()
        unloadedCoordinators = shard.groups.drivers.filter { !$0.value.isLoaded }.map(\.key).sorted()
        let transactions = shard.transactions.inOrder
        unloadedTransactionCoordinators = shard.transactions.drivers.filter { !$0.value.isLoaded }.map(\.key).sorted()
        let wall = shard.wallClock
        overdueTransactions = transactions.filter(\.isLoaded).flatMap { $0.coordinator.overdue(at: wall) }
            .map { OverdueTransaction(id: $0.transactionalID.rawValue, state: $0.metadata.state.description) }
        uncleanable = (shard.duties?.cleaner?.schedule.uncleanable ?? []).map { ($0.name, $0.reason.sentence) }
        heldTombstones = shard.partitions.values.flatMap { partition in
            partition.followersHoldingPurges.map {
                (partition: "\(partition.topic)-\(partition.id.index)", follower: $0)
            }
        }
        let now = shard.now
        failedReads = shard.partitions.values.compactMap { partition in
            guard let reads = partition.damage.failedReads, reads.isPersistent(at: now) else { return nil }
            return ("\(partition.topic)-\(partition.id.index)", reads)
        }
        conflicts = shard.partitions.values.compactMap { partition in partition.conflict.map { (partition.id, $0) } }
        waiting = shard.partitions.values.filter { partition in
            shard.image.partition(partition.id).map(partition.waitsToLead) == true && !partition.tier.awaitsStore
        }.map(\.id)
        producers = shard.resources.producers.numbers
        maskedStops = shard.masking.stops
        removedByteCount = shard.maintenance.removedByteCount
        syncs = shard.metrics.syncs.recent.counts(at: now)
    }
}

/// A transaction that should have ended and has not.
struct OverdueTransaction: Sendable {
    let id: String
    let state: String
}

/// A partition whose newest record has a timestamp in the future.
struct FutureRecord: Sendable {
    let partition: String
    let timestamp: Timestamp
}

/// Everything the checks look at, gathered first, so that a check is a plain function of it.
struct DoctorFacts: Sendable {
    var view: NodeView
    var census: TopicCensus
    var shards: [ShardFacts]
    var scrub: ScrubNumbers
    var scrubIntervalMilliseconds: Int64
    /// Nil if the file system does not report it.
    var freeByteCount: Int64?
    /// The size in bytes of each folder that belongs to no partition.
    var strays: [String: Int64]
    /// Nil for a disk that has only one I/O mechanism.
    var diskChoice: DiskChoice?
    /// The fault that put the metadata log out of service, if any.
    var controllerFault: DiskFault?
    /// The limit of open files, if the broker is so near it that it refuses clients.
    var reachedDescriptorLimit: Int?
    /// The size of the file system; 0 if unknown.
    var usableByteCount: Int64 = 0
    var futureRecords: [FutureRecord] = []
    /// The partitions whose last served batches were not verified in time.
    var unverifiedCount = 0
    /// The lag of the groups that this broker coordinates.
    var lag = LagReport()
    /// What keeps the members of those groups from their work.
    var obstacles: [(group: GroupID, obstacle: Admin.GroupObstacle)] = []
    /// The state of the controller quorum, or nil if it was not requested.
    var quorum: Result<Controller.QuorumInfoResponse, SubmitRefusal>?
    /// The voters that this broker found to be silent or missing records.
    var troubledVoters: [NodeID: VoterTrouble] = [:]
    /// When an active controller last answered this broker.
    var acknowledgedAt: Timestamp?
    /// nil if no topic is tiered, or no check needs it.
    var tier: TierFacts?
    /// Why a store that no topic uses yet has not answered.
    var unusedStoreError: RPCError?
    /// nil unless this broker takes the cluster's snapshots.
    var snapshots: SnapshotKeeper.Status?
    var snapshotConcern: SnapshotKeeper.Concern?
    /// The other lives with snapshots in the store; nil if this broker has not listed them.
    var otherLives: [String]?
    /// Empty unless the check for forgotten erasures is overdue.
    var erasureDoubts: [BackupCheck.Doubt] = []
    /// Empty if no check needs them.
    var links: [Admin.LinkStatus] = []
    /// nil if no portal has sent one lately.
    var tables: Admin.TableReport?
    var hasPortal = false
    /// One for each shard. Empty if the check was not asked for.
    var readBacks: [ReadBackOutcome] = []

    /// Without a controller, leaders and in-sync sets are known only as of `acknowledgedAt`.
    var lacksController: Bool { if case .failure? = quorum { true } else { false } }

    /// Why this broker's metadata may be old; nil if it is current, or if only the broker itself is examined.
    var staleness: String? {
        guard quorum != nil else { return nil }
        guard !lacksController else { return "no controller is active" }
        return view.image.broker(view.node.id)?.incarnation == view.node.incarnation
            ? nil : "broker \(view.node.id) has not joined its cluster yet"
    }
}

extension DoctorService {
    /// - Parameters:
    ///   - deep: Also reads records, for their checksums, their newest timestamps and the lag of groups.
    ///   - localOnly: Skips the state of other brokers and of the controllers.
    func doctorFacts(deep: Bool, localOnly: Bool) async -> DoctorFacts {
        // Ask concurrently, so that the timeouts of hung nodes do not add up.
        async let quorum = localOnly ? nil : QuorumService(node: node).quorumInfo()
        async let troubledVoters = localOnly ? [:] : QuorumService(node: node).troubledVoters()
        // Read the records first, so that the view has any damage that this finds.
        async let verification = deep ? verifyServedBatches() : 0
        let futureRecords = deep ? await futureRecords() : []
        let lag = deep ? await observer.lag(for: .diagnosis) : LagReport()
        let unverifiedCount = await verification
        let view =
            localOnly
            ? await node.ownView()
            : await node.view(includingPartitions: false, withinMilliseconds: PeerBrokers.promptMilliseconds)
        let shards: [ShardFacts] = await node.ask { shard, reply in
            shard.askAll({ $1(ShardFacts($0)) }, then: reply)
        }
        let (scrub, interval) = (observer.scrub, observer.scrubIntervalMilliseconds)
        let census = node.census(of: view)
        var facts: DoctorFacts = await node.ask { shard, reply in
            reply(
                DoctorFacts(
                    view: view, census: census, shards: shards, scrub: scrub, scrubIntervalMilliseconds: interval,
                    freeByteCount: NodeView.freeByteCount(on: shard), strays: shard.dataDirectory.strays,
                    diskChoice: (shard.blockingDisk as? FileDisk)?.choice,
                    controllerFault: shard.duties?.controller?.fault,
                    acknowledgedAt: shard.duties?.membership?.acknowledgedAt.map {
                        shard.wallClock.advanced(byMilliseconds: -shard.now.milliseconds(since: $0))
                    }))
        }
        (facts.quorum, facts.troubledVoters) = await (quorum, troubledVoters)
        (facts.futureRecords, facts.lag, facts.unverifiedCount) = (futureRecords, lag, unverifiedCount)
        // A simulated disk has no choice of mechanism, and no file system to ask.
        if facts.diskChoice != nil, let disk = Admin.DiskSpace(at: view.node.dataDirectory) {
            facts.usableByteCount = disk.usableByteCount
        }
        if !DescriptorReserve.whole.isIntact { facts.reachedDescriptorLimit = DescriptorReserve.limit }
        return facts
    }

    func readBacks() async -> [ReadBackOutcome] {
        await node.ask { shard, reply in shard.askAll({ ReadBack.check(on: $0, reply: $1) }, then: reply) }
    }

    /// - Returns: The number of partitions that had no turn.
    private func verifyServedBatches() async -> Int {
        let counts: [Int] = await node.ask { shard, reply in
            shard.askAll({ ServedBatchCheck.run(on: $0, reply: $1) }, then: reply)
        }
        return counts.reduce(0, +)
    }

    private func futureRecords() async -> [FutureRecord] {
        await node.ask { shard, reply in
            shard.askAll({ FutureRecordSearch(shard: $0).run(reply: $1) }) { (found: [[FutureRecord]]) in
                reply(found.flatMap(\.self).sorted { $0.partition < $1.partition })
            }
        }
    }

    /// nil if no topic uses the object store.
    func tierFacts() async -> TierFacts? {
        let image = await node.image()
        guard usesStore(image) else { return nil }
        let detour: RelayDetour? = await node.ask { shard, reply in reply(shard.relay.detour) }
        let hazards = await StoreCheckService(node: node).storeHazards(withinMilliseconds: 5_000)
        let status = await TierStatusService(node: node).ownTierStatus(of: nil)
        return TierFacts(status: status, hazards: hazards, detour: detour)
    }

    /// A check must not pass a store that nothing has asked.
    func unusedStoreError() async -> RPCError? {
        guard !usesStore(await node.image()) else { return nil }
        return await StoreCheckService(node: node).listingError(withinMilliseconds: 5_000)
    }

    private func usesStore(_ image: MetadataImage) -> Bool { image.hasTiers || RelaySwitch.isOnForAnyTopic(in: image) }
}

/// Finds records with a timestamp in the future, checking one partition per turn of the loop.
private struct FutureRecordSearch {
    let shard: BrokerShard

    func run(reply: @escaping ([FutureRecord]) -> Void) {
        lookForFuture(in: shard.partitions.keys.sorted()[...], [], reply: reply)
    }

    private func lookForFuture(
        in rest: ArraySlice<PartitionID>, _ found: [FutureRecord], reply: @escaping ([FutureRecord]) -> Void
    ) {
        guard let id = rest.first else { return reply(found) }
        let goOn = { (found: [FutureRecord]) in
            shard.schedule(afterMilliseconds: 0) { lookForFuture(in: rest.dropFirst(), found, reply: reply) }
            return
        }
        guard let partition = shard.partitions[id] else { return goOn(found) }
        let limit = shard.wallClock.advanced(byMilliseconds: Doctor.clockToleranceMilliseconds)
        let bound = partition.highWatermark
        shard.warming(partition) { disk throws(ReadRefusal) in
            try partition.withLog { log throws(ReadRefusal) in try log.maxTimestamp(below: bound, on: disk) }
        } reply: { youngest in
            guard case .success(let record?) = youngest, record.timestamp > limit else { return goOn(found) }
            goOn(
                found + [
                    FutureRecord(partition: "\(partition.topic)-\(id.index)", timestamp: record.timestamp)
                ])
        }
    }
}
