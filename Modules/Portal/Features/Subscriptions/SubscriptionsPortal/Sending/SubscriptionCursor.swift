// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MyelinClient
internal import PortalService
internal import Primitives
internal import SubscriptionsModel
internal import Tenancy
internal import WireProtocol

/// Where a subscription is in each partition.
///
/// Invariant: every committed record before a position was delivered, or its team has given it up. The group's offsets
/// and the checkpoint only ever hold earlier positions.
struct SubscriptionCursor {
    private let sending: Sending
    private let client: MyelinClient
    private(set) var positions: [TopicPartition: ReadPosition] = [:]
    private var uncommitted: Set<TopicPartition> = []
    /// The first partitions of a fetch get its bytes, so they take turns.
    private var firstIndex: Int32 = 0
    private(set) var tombstones: TombstoneWatch

    private var subscription: Subscription { sending.subscription }

    /// Continues at the group's offsets, past what the team has given up.
    init(_ sending: Sending, client: MyelinClient) async throws {
        self.sending = sending
        self.client = client
        let (checkpoint, accepted) = try await sending.store.read { [subscription = sending.subscription] rows in
            (
                try rows.find(SubscriptionCheckpoint.self, subscription.id),
                try rows.subscriptions.status(of: subscription).accepted
            )
        }
        let caughtUpAt = checkpoint == nil ? sending.clock.now : checkpoint?.caughtUpAt
        tombstones = TombstoneWatch(caughtUpAt: accepted.contains(where: \.isCompaction) ? nil : caughtUpAt)
        let partitions = try await client.partitions(
            of: subscription.topic, withinMilliseconds: sending.callMilliseconds)
        var doubts: [SubscriptionStatus.Gap] = []
        if let checkpoint {
            if checkpoint.hasBegun {
                positions = try await client.positions(
                    of: partitions, in: subscription.group, withinMilliseconds: sending.callMilliseconds)
            }
            if let known = try await positions(in: checkpoint) {
                for (partition, stored) in zip(partitions, known) where positions[partition] == nil {
                    move(partition, to: stored.offset, after: stored.epoch)
                }
            } else {
                doubts = try await rewind(partitions, from: checkpoint)
            }
        } else {
            for (partition, offset) in try await firstOffsets(of: partitions) { move(partition, to: offset) }
        }
        add(partitions)
        for gap in accepted where !gap.isCompaction {
            let partition = TopicPartition(topic: subscription.topic, partition: PartitionIndex(gap.partition))
            if let end = positions[partition].flatMap({ gap.end(for: $0.offset) }) { move(partition, to: end) }
        }
        if !doubts.allSatisfy(accepted.contains) { try await stop(at: doubts) }
        try await saveCheckpoint()
    }

    /// In the order in which the partitions are served next.
    var inTurn: [(TopicPartition, ReadPosition)] {
        let sorted = positions.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
        let first = Int(firstIndex) % max(1, sorted.count)
        return Array(sorted[first...] + sorted[..<first])
    }

    mutating func pass(_ request: RecordRequest) {
        positions.merge(request.positions) { $1 }
        uncommitted.formUnion(request.positions.keys)
        if let last = request.lastPartition { firstIndex = last.partition.rawValue + 1 }
    }

    /// Has the next request begin with the same record.
    mutating func stay(at partition: TopicPartition) { firstIndex = partition.partition.rawValue }

    mutating func commit() async throws {
        guard !uncommitted.isEmpty else { return }
        try await client.commit(
            positions.filter { uncommitted.contains($0.key) }, in: subscription.group,
            withinMilliseconds: sending.callMilliseconds)
        uncommitted = []
    }

    /// It also commits the offsets that have not moved, so that they do not expire.
    mutating func saveCheckpoint() async throws {
        uncommitted = Set(positions.keys)
        try await commit()
        let sorted = positions.sorted { $0.key < $1.key }.map(\.value)
        let checkpoint = SubscriptionCheckpoint(
            id: subscription.id, topicID: sending.permit.topicID, offsets: sorted.map(\.offset.rawValue),
            epochs: sorted.map(\.epoch.rawValue), hasBegun: true, caughtUpAt: tombstones.caughtUpAt)
        try await sending.store.changeIfNeeded { [permit = sending.permit] in
            try $0.subscriptions.save(checkpoint, under: permit)
        }
    }

    mutating func findNewPartitions() async throws {
        add(try await client.partitions(of: subscription.topic, withinMilliseconds: sending.callMilliseconds))
    }

    mutating func note(_ state: TombstoneWatch.TopicState?) { tombstones.note(state, reading: positions) }

    /// Deals with the answers that have no records.
    ///
    /// - Returns: The partitions that cannot be read at the moment.
    /// - Throws: `Superseded` if records are gone, after it has stopped the subscription.
    mutating func examine(_ answers: TopicWatch.Answers) async throws -> Set<TopicPartition> {
        var (unavailable, outside) = (Set<TopicPartition>(), [TopicPartition]())
        for (partition, position) in positions {
            switch answers[partition] {
            case .batches: break
            case .diverged(let shared):
                // The topic has lost records that were delivered, and new ones take their offsets.
                move(partition, to: min(shared.offset, position.offset), after: shared.epoch)
            case .refused(let error) where error.reason == .refused("OFFSET_OUT_OF_RANGE"):
                outside.append(partition)
                unavailable.insert(partition)
            case .refused(let error) where !error.isRetriable && error.reason != .timedOut: throw error
            case .refused, nil: unavailable.insert(partition)
            }
        }
        guard !outside.isEmpty else { return unavailable }
        let (earliest, latest) = try await bounds(of: outside)
        let gaps = outside.compactMap { partition -> SubscriptionStatus.Gap? in
            guard let from = positions[partition]?.offset, let first = earliest[partition], let end = latest[partition],
                case let to = max(first, min(from, end)), to != from
            else { return nil }
            return SubscriptionStatus.Gap(partition: partition.partition, from: from, to: to)
        }
        if !gaps.isEmpty { try await stop(at: gaps) }
        return unavailable
    }

    /// - Throws: `Superseded` if these records may lack tombstones, after it has stopped the subscription.
    mutating func requireAllTombstones(in fetched: FetchedRecords) async throws {
        guard tombstones.mayBeLost(at: sending.clock.now), let partition = fetched.thinnedPartition,
            let offset = positions[partition]?.offset
        else { return }
        try await stop(at: [SubscriptionStatus.Gap(partition: partition.partition, from: offset, to: offset)])
    }

    private mutating func stop(at gaps: [SubscriptionStatus.Gap]) async throws -> Never {
        try await commit()
        try await sending.store.changeIfNeeded { [permit = sending.permit] in
            try $0.subscriptions.stop(at: gaps, under: permit)
        }
        throw Superseded()
    }

    private mutating func add(_ partitions: [TopicPartition]) {
        for partition in partitions where positions[partition] == nil { move(partition, to: .zero) }
    }

    private mutating func move(_ partition: TopicPartition, to offset: Offset, after epoch: LeaderEpoch = .none) {
        positions[partition] = ReadPosition(offset: offset, epoch: epoch)
        uncommitted.insert(partition)
    }

    /// By partition. A mirror that has taken over has its own leader epochs, and its own records from the handover on.
    /// The checkpoint can lie beyond that, because the rows may have been mirrored further than the topic.
    ///
    /// - Returns: Nil if the brokers no longer know the handovers, because the link was deleted.
    private func positions(in checkpoint: SubscriptionCheckpoint) async throws -> [ReadPosition]? {
        var handovers: [Admin.Handover] = []
        if let earlier = checkpoint.topicID, earlier != sending.permit.topicID {
            let request = Admin.SuccessionListRequest.with { $0.topics = [subscription.topic] }
            let succession = try await sending.cluster.admin.call(Admin.successionList, request).topics.first
            guard succession?.state != "takingOver" else { throw Superseded() }
            handovers = succession?.handovers ?? []
            guard !handovers.isEmpty else { return nil }
        }
        return checkpoint.offsets.enumerated().map { index, offset in
            guard handovers.isEmpty else {
                let end = index < handovers.count ? handovers[index].endOffset : .zero
                return ReadPosition(offset: min(Offset(offset), end), epoch: .none)
            }
            let epoch = index < checkpoint.epochs.count ? LeaderEpoch(checkpoint.epochs[index]) : .none
            return ReadPosition(offset: Offset(offset), epoch: epoch)
        }
    }

    /// Moves the partitions that have no position to their start.
    ///
    /// - Returns: The offsets below the checkpoint, which may hold other records than those that were delivered.
    private mutating func rewind(_ partitions: [TopicPartition], from checkpoint: SubscriptionCheckpoint) async throws
        -> [SubscriptionStatus.Gap]
    {
        let (earliest, latest) = try await bounds(of: partitions)
        return zip(partitions, checkpoint.offsets).compactMap { partition, offset in
            guard positions[partition] == nil, let first = earliest[partition], let end = latest[partition] else {
                return nil
            }
            let (from, to) = (min(first, Offset(offset)), min(end, Offset(offset)))
            move(partition, to: from)
            return from < to ? .init(partition: partition.partition, from: from, to: to, isUnverified: true) : nil
        }
    }

    private func bounds(of partitions: [TopicPartition]) async throws
        -> (earliest: [TopicPartition: Offset], latest: [TopicPartition: Offset])
    {
        (try await offsets(of: partitions, at: .earliest), try await offsets(of: partitions, at: .latest))
    }

    private func firstOffsets(of partitions: [TopicPartition]) async throws -> [TopicPartition: Offset] {
        guard let time = subscription.start else { return try await offsets(of: partitions, at: .earliest) }
        // The ends come first, or a record that arrives between the two requests would be skipped.
        let ends = try await offsets(of: partitions, at: .latest)
        return ends.merging(try await offsets(of: partitions, at: .at(time))) { $1 }
    }

    private func offsets(of partitions: [TopicPartition], at place: OffsetPlace) async throws
        -> [TopicPartition: Offset]
    {
        try await client.offsets(
            of: partitions, at: place, isolationLevel: .readCommitted, withinMilliseconds: sending.callMilliseconds)
    }
}
