// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Derivation
internal import DerivedProtection
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Tenancy

/// The groups of an aggregate, for as long as this worker holds the claim on its partitions.
///
/// Rows are written only when all inputs are read up to ends that they had at one moment. A backlog changes only the
/// states, because sales that are read before their deliveries would give stocks that never were.
///
/// After any error the claim is over, and the next one loads the groups again. Calls must not overlap.
/// - SeeAlso: docs/contributing/decisions/0097-aggregates.md
actor AggregateClaim {
    /// What a step needs to commit its records.
    struct Means: Sendable {
        let ends: DerivedEnds
        let arithmetic: any GroupArithmetic
        let calls: ApplicationCalls
        let stamper: RecordStamper
        let confirm: @Sendable () async throws -> Void
    }

    /// A lookup by key fetches one batch of the output.
    private static let rowBatchByteCount = 64 << 10
    private static let expiryIntervals = Duration.seconds(1)...Duration.seconds(3_600)

    let edition: String
    private let derived: DerivedTopic
    private let context: DerivedContext
    private let partitions: DerivedPartitions
    private let table: GroupTable
    private var checkpoint: GroupCheckpoint
    /// The last one that this claim has committed.
    private var committed: GroupCheckpoint?
    /// The ends at which rows are written next, and beyond which no input is read; nil before the first `aim`.
    private(set) var goal: [Int32: Offset]?
    /// When expired groups are deleted next; nil if they never expire.
    private var expireAt: Instant?
    private var isExpiring = false

    private var tools: WorkerTools { context.tools }

    /// Fences the previous worker, and loads what that has committed.
    ///
    /// - Parameter edition: The present `DerivedGuard.groupEdition`.
    init(
        of derived: DerivedTopic, _ partitions: DerivedPartitions, _ ends: DerivedEnds, edition: String,
        through calls: ApplicationCalls, in context: DerivedContext
    ) async throws {
        guard let state = ends.state else { preconditionFailure("\(derived.id) has no groups") }
        let table = try context.tools.queries.makeGroupTable()
        checkpoint = try await partitions.claimAll(ends.partitions.keys.sorted(), through: calls) { status in
            var stored: SharedBytes?
            try await calls.read(Self.partition(of: state), of: state.topicID) {
                stored = try await table.load(states: $0) ?? stored
            }
            let checkpoint = try await GroupCheckpoint(
                resuming: derived, from: stored, found: table.summary, edition: edition,
                hasBegun: !status.begunPartitions.isEmpty)
            try await calls.read(Self.partition(of: ends.output), of: ends.output.topicID) {
                try await table.load(rows: $0)
            }
            return checkpoint
        }
        self.table = table
        self.derived = derived
        self.context = context
        self.partitions = partitions
        self.edition = edition
        // An edit may have ended the expiry while groups were being deleted.
        if derived.definition.aggregate?.expiry != nil || checkpoint.horizon != nil { expireAt = context.tools.now }
    }

    var counts: DerivedStatus.Groups {
        get async {
            await DerivedStatus.Groups(count: table.summary.count, skippedRowCount: checkpoint.skippedRowCount)
        }
    }

    /// Whether some rows of the output may differ from their groups.
    var isStale: Bool { get async { await table.isStale } }

    /// When it needs a round although no record comes.
    var dueAt: Instant? { expireAt }

    // MARK: The goal

    /// Takes the present ends as the goal, once the output has the rows of the last one. Each round begins with it.
    ///
    /// - Parameter ends: From after the claim, because the previous worker may have read beyond earlier ones.
    func aim(at ends: DerivedEnds) async throws {
        // A partition without an end would count as read.
        for index in await partitions.offsets.keys.sorted() {
            guard ends.partitions[index] == nil || ends.partitions[index]?.error != nil else { continue }
            let (topic, partition) = (ends.input(ofPartition: index).name, InputPartition(index: index).partition)
            throw DerivedTrouble(.fault, "Partition \(partition) of '\(topic)' is unavailable.")
        }
        let isObsolete: Bool
        if await hasReachedGoal() {
            isObsolete = await !table.isStale
        } else {
            // A partition that has been truncated would never reach its former end.
            isObsolete = goal?.contains { $1 > ends.partitions[$0]?.logEndOffset ?? .zero } ?? true
        }
        if isObsolete { goal = ends.stableOffsets }
    }

    /// The partitions to read next. One that is beyond its end may have been truncated, which only a fetch can tell.
    func due(_ ends: DerivedEnds) async -> [Int32] {
        await partitions.offsets
            .filter { $1 < goal?[$0] ?? .zero || $1 > ends.partitions[$0]?.lastStableOffset ?? .zero }.keys.sorted()
    }

    func hasReachedGoal(with outputs: [Int32: PartitionOutput] = [:]) async -> Bool {
        let offsets = await partitions.offsets.merging(outputs.mapValues(\.next.offset)) { $1 }
        return goal?.allSatisfy { offsets[$0, default: .zero] >= $1 } ?? false
    }

    // MARK: Steps without input

    /// Whether `maintain` has to come before further input.
    func needsMaintenance() async -> Bool {
        if checkpoint.isClearing || expireAt.map({ $0 <= tools.now }) == true { return true }
        return await table.isStale ? await hasReachedGoal() : false
    }

    /// Deletes or publishes the next page of groups.
    ///
    /// - Parameter byteCountMax: What one transaction can write in time, also under a quota.
    func maintain(_ means: Means, byteCountMax: Int) async throws {
        var changes: GroupChanges
        if checkpoint.isClearing {
            let page = try await table.drop(before: nil, byteCountMax: byteCountMax)
            changes = page.changes
            if page.isDone {
                checkpoint.isClearing = false
                let initial = [try await means.arithmetic.initialGroups()]
                changes.states += try await table.add(initial, after: nil, publishes: false, by: means.arithmetic)
                    .changes.states
            }
        } else if expireAt.map({ $0 <= tools.now }) == true, await !table.isPublishing {
            changes = try await expire(derived.definition.aggregate?.expiry, byteCountMax)
        } else {
            changes = try await table.publish(by: means.arithmetic, byteCountMax: byteCountMax)
        }
        try await commit(changes, [:], means)
    }

    private func expire(_ expiry: DerivedAggregate.Expiry?, _ byteCountMax: Int) async throws -> GroupChanges {
        if let expiry, !isExpiring {
            let age = expiry.milliseconds.clampedPlus(expiry.bucketMilliseconds)
            let time = tools.runtime.expiryTime.advanced(byMilliseconds: -age)
            checkpoint.horizon = max(checkpoint.horizon ?? time, time)
        }
        guard let horizon else { throw DerivedTrouble(.query, "It expires groups by a column that is not in its key.") }
        let page = try await table.drop(before: horizon, byteCountMax: byteCountMax)
        isExpiring = !page.isDone
        if page.isDone {
            let (shortest, longest) = (Self.expiryIntervals.lowerBound, Self.expiryIntervals.upperBound)
            expireAt = expiry.map { tools.now + min(max(.milliseconds($0.milliseconds / 10), shortest), longest) }
        }
        return page.changes
    }

    private var horizon: GroupHorizon? {
        guard let time = checkpoint.horizon, let place = checkpoint.timePlace else { return nil }
        return GroupHorizon(place: place, time: time)
    }

    // MARK: Slices

    /// Merges a slice into the groups, and commits them with its dead letters and offsets.
    func add(_ slice: DerivedSlice, with outputs: [Int32: PartitionOutput], _ means: Means) async throws {
        let publishes = await table.isStale ? false : await hasReachedGoal(with: outputs)
        let formerCount = await table.summary.count
        let (changes, skippedCount) = try await table.add(
            slice.partialGroups, after: horizon, publishes: publishes, by: means.arithmetic)
        checkpoint.skippedRowCount = checkpoint.skippedRowCount.clampedPlus(skippedCount)
        let (count, countMax) = (await table.summary.count, tools.settings[.derivedGroupCountMax])
        guard count <= max(countMax, formerCount) else {
            throw DerivedTrouble(
                .query,
                "It stopped at its limit of \(countMax) groups. Edit it to expire groups with --keep, group by fewer "
                    + "values in another derived topic, or run it in Flink: myelin flink script \(derived.topic)")
        }
        try await commit(changes, outputs, means)
    }

    // MARK: Committing

    private func commit(_ changes: GroupChanges, _ outputs: [Int32: PartitionOutput], _ means: Means) async throws {
        checkpoint.groups = await table.summary
        checkpoint.positions = await partitions.positions.merging(outputs.mapValues(\.next)) { $1 }
        guard checkpoint != committed || !changes.rows.isEmpty || !changes.states.isEmpty || !outputs.isEmpty,
            let state = means.ends.state
        else { return }
        let (output, now) = (means.ends.output, tools.wallClock)
        let stamper = means.stamper.groupStamper(at: now)
        func headers(of key: SharedBytes) -> [RecordHeader] {
            guard let stamper, key != GroupTable.checkpointKey else { return [] }
            return stamper.headers(ofGroup: key) { GroupKey.part($0, of: key) }
        }
        let states = GroupChanges.batches(
            of: changes.states + [try checkpoint.change], at: now, byteCountMax: SliceRouting.byteCountMax(in: state),
            headers: headers)
        let rows = GroupChanges.batches(
            of: changes.rows, at: now, byteCountMax: min(Self.rowBatchByteCount, SliceRouting.byteCountMax(in: output)),
            headers: headers)
        try await partitions.commitAll(
            outputs, with: [Self.partition(of: state): states, Self.partition(of: output): rows], through: means.calls,
            if: means.confirm)
        tools.counters.withLock { $0[derived].recordCount += Int64(changes.rows.count) }
        // From now on, a state topic without a checkpoint has lost it.
        if exchange(&committed, with: checkpoint) == nil {
            try await context.rows.changeStatus(of: derived) { $0.begunPartitions = [0] }
        }
    }

    /// A key stays in its partition even if somebody adds others, so its records keep their order.
    private static func partition(of topic: Admin.TopicDescription) -> TopicPartition {
        TopicPartition(topic: topic.name, partition: PartitionIndex(0))
    }
}
