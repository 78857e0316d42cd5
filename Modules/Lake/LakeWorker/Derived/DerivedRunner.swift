// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Derivation
internal import DerivedProtection
internal import LakeTail
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Settings
internal import Synchronization
internal import Tenancy

/// What the derived topics of one environment share.
package struct DerivedContext: Sendable {
    let source: SourceCluster
    let rows: WorkerRows
    let tools: WorkerTools
    let holdings: GroupHoldings
}

/// Runs one revision of a derived topic on this worker's partitions, a slice in each round. Calls must not overlap.
actor DerivedRunner {
    enum Outcome {
        /// More records are waiting, perhaps for a lookup.
        case behind
        /// Nothing is left to do before `dueAt` while the inputs stay as they are.
        case caughtUp(DerivedEnds, dueAt: Instant?)
        case paused
    }

    /// Far below `offsets.retention.minutes`, which is a week by default.
    private static let offsetRenewal = Duration.seconds(3_600)
    /// The same for an aggregate without new records, whose next claim loads all its groups.
    private static let idleClaimRenewal = Duration.seconds(86_400)
    private static let sliceByteCounts = (64 << 10)...(16 << 20)
    /// Of the groups that an aggregate publishes or deletes in one transaction.
    private static let pageByteCounts = (64 << 10)...(4 << 20)
    /// A slower fetch or commit, as under a quota, makes slices and pages smaller, so that no transaction times out.
    private static let transferTimeMax = Duration.seconds(4)
    /// Limits the writes of a query that has dead letters. A query has further rounds for longer after its last record.
    private static let outcomeInterval = Duration.seconds(10)

    let derived: DerivedTopic
    private let context: DerivedContext
    private let facts: SliceFacts
    private let knownRights = RowMemo<DerivedRights>()
    private let knownLoss = RowMemo<DerivedLoss?>()
    private let partitions: DerivedPartitions
    private let query: any SliceQuery
    private let protection: DerivedGuard
    private let lookupWait: LookupWait
    /// Nil unless this worker has the claim of an aggregate.
    private var aggregate: AggregateClaim?
    private var session: (login: any ApplicationBrokers, rights: DerivedRights)?
    /// From before the fetch of all batches that `partitions` has.
    private var mark: DerivedGuard.Mark?
    /// Whether the last round has read all that the input had. The worker then begins one for any new record.
    private var wasCaughtUp = false
    private var renewAt: Instant
    private var sliceByteCount = 1 << 20, pageByteCount = 1 << 20
    /// Of a slice. It falls if the states of an aggregate are large, because even one batch may have too many groups.
    private var recordCountMax = Int.max
    /// The committed records with an outcome that the status does not count yet, and the dead letters among them.
    private var unreported: (total: Int64, failed: Int64) = (0, 0)
    private var reportAt: Instant
    /// As of the last round.
    private(set) var backlog: Int64 = 0
    /// When it last read its input.
    private(set) var activeAt: Instant?
    /// Set from an aggregate's first attempt to publish its groups until all their rows are written.
    private(set) var owesRows = false
    /// False until an aggregate has written the rows of its first backlog.
    private(set) var hasStarted = false

    private var tools: WorkerTools { context.tools }

    init(_ derived: DerivedTopic, in context: DerivedContext) {
        self.derived = derived
        self.context = context
        partitions = DerivedPartitions(of: derived, rows: context.rows.port, runtime: context.tools.runtime)
        facts = SliceFacts(writing: derived.writtenTopics, in: context.source)
        query = context.tools.queries.query(of: derived, in: context, registry: facts)
        protection = DerivedGuard(derived, source: context.source, facts: facts, rows: context.rows)
        lookupWait = LookupWait(for: derived, in: context)
        renewAt = context.tools.now
        reportAt = context.tools.now
    }

    /// - Parameter workers: The ids of all live workers.
    func round(among workers: [String]) async throws -> Outcome {
        let isPrompt = exchange(&wasCaughtUp, with: false)
        if let outage = context.source.outage.withLock({ $0 }) { throw outage }
        _ = await partitions.takeFailure()
        let rights = try await rights()
        var ends = try await DerivedEnds(of: derived, renewing: facts)
        var own = ends.partitions.filter {
            keeper(of: "\(derived.id) \(derived.claim(ofPartition: $0.key))", among: workers) == tools.id
        }
        let isAggregate = derived.definition.aggregate != nil
        let tombstones = isAggregate ? nil : TombstoneWatch(of: derived, reading: ends.input, in: context)
        if isAggregate {
            if try await maybeClaimGroups(if: !own.isEmpty && !derived.isPaused, ends, rights) {
                ends = try await DerivedEnds(of: derived, renewing: facts)
                own = ends.partitions
            }
        } else {
            // A paused one claims its partitions too, which fences other workers and keeps its offsets from expiring.
            try await claim(own.keys.sorted(), with: rights)
        }
        var due = await measureBacklog(of: own)
        var retries: [OpenRetry] = []
        if !derived.isPaused {
            let loss = try await knownLoss.read(from: context.rows) { [derived] in
                try $0.derived.status(of: derived).openLoss
            }
            if let loss, loss.hasTruncation { throw DerivedTrouble(.obstacle, loss.problem) }
            let latest = try await lookups()
            await query.review(latest)
            if !isAggregate { retries = try await OpenRetry.next(of: derived, at: partitions.committed, context.rows) }
            if let aggregate {
                try await aggregate.aim(at: ends)
                due = await aggregate.due(ends)
                if await aggregate.needsMaintenance() {
                    if await aggregate.hasReachedGoal() { owesRows = true }
                    try await maintain(aggregate, latest, ends, rights)
                    if await !aggregate.needsMaintenance() { owesRows = false }
                    due = []
                }
            }
            do {
                if !due.isEmpty || !retries.isEmpty, try await lookupWait.versions(ifSufficient: latest) != nil {
                    try await process(due, after: retries, ends, rights, checkedBy: isPrompt ? nil : tombstones)
                }
            } catch {
                // Each attempt fetches again, and the team pays for those bytes.
                resize(to: Self.sliceByteCounts.lowerBound)
                throw error
            }
        }
        if let failure = await partitions.takeFailure() { throw failure }
        try await tombstones?.note(partitions.offsets)
        let hasAllRows = await aggregate?.isStale == false
        // The worker stores the number of groups before it reports that the query runs.
        if hasAllRows, !hasStarted { reportAt = tools.now }
        try await reportOutcomes()
        guard !derived.isPaused else { return .paused }
        if hasAllRows, try await !maybeEndLoading(of: ends.output) { return .behind }
        if hasAllRows || !isAggregate || own.isEmpty { hasStarted = true }
        let needsMaintenance = await aggregate?.needsMaintenance() == true
        wasCaughtUp = await measureBacklog(of: own).isEmpty && retries.isEmpty && !needsMaintenance
        return wasCaughtUp ? .caughtUp(ends, dueAt: await aggregate?.dueAt) : .behind
    }

    /// What `unload` would free.
    var residentByteCount: Int { get async { await query.residentByteCount + partitions.unreadByteCount } }

    /// Frees DuckDB, the lookups and all fetched records. The claims stay.
    func unload() async {
        await query.rest()
        await facts.expire()
        await dropUnread()
    }

    /// Also closes the connections.
    func rest() async {
        await unload()
        await session.take()?.login.close()
    }

    /// Also drops groups that are about people, because the next round may be too late for an erasure.
    func close() async {
        await rest()
        guard context.holdings.contains(derived) else { return }
        aggregate = nil
        context.holdings.remove(derived)
    }

    private func claim(_ indices: [Int32], with rights: DerivedRights) async throws {
        if tools.now >= renewAt {
            renewAt = tools.now + Self.offsetRenewal
            await partitions.release()
        }
        guard await partitions.offsets.keys.sorted() != indices else { return }
        try await partitions.claim(indices, through: calls(with: rights))
    }

    /// Keeps the groups that it has loaded, unless its claim has ended or an erasure has reached them.
    ///
    /// - Returns: Whether it has made a new claim.
    private func maybeClaimGroups(if isWanted: Bool, _ ends: DerivedEnds, _ rights: DerivedRights) async throws -> Bool
    {
        guard isWanted else {
            aggregate = nil
            if context.holdings.contains(derived) { await close() }
            owesRows = false
            await partitions.release()
            return false
        }
        if let compacted = ends.inputs.first(where: \.isCompacted) {
            throw DerivedTrouble(
                .obstacle, "Topic '\(compacted.name)' is compacted now, so a total would count each version of a row.")
        }
        let edition = try await protection.groupEdition()
        if aggregate?.edition == edition, await Set(partitions.offsets.keys).isSuperset(of: ends.partitions.keys),
            tools.now < max(renewAt, (activeAt ?? renewAt) + Self.idleClaimRenewal)
        {
            return false
        }
        aggregate = nil
        if try await protection.hasPersonalGroups() { try await context.holdings.add(derived) }
        do {
            aggregate = try await AggregateClaim(
                of: derived, partitions, ends, edition: edition, through: calls(with: rights), in: context)
        } catch let trouble as DerivedTrouble where trouble.kind == .query {
            // An erasure that has begun during the load explains why groups are missing.
            throw try await protection.groupEdition() == edition ? trouble : RoundEnd.overtaken
        }
        guard try await protection.groupEdition() == edition else { throw RoundEnd.overtaken }
        renewAt = tools.now + Self.idleClaimRenewal
        mark = nil
        return true
    }

    /// - Returns: The partitions that are not known to be at their end.
    private func measureBacklog(of own: [Int32: Admin.PartitionInfo]) async -> [Int32] {
        let offsets = await partitions.offsets
        backlog = own.reduce(0) { sum, partition in
            let end = partition.value.lastStableOffset
            return sum + max(0, end.rawValue - (offsets[partition.key] ?? end).rawValue)
        }
        return own.filter { $1.error != nil || offsets[$0] != $1.lastStableOffset }.keys.sorted()
    }

    // MARK: A slice

    /// - Parameter retries: If there are any, the slice has only their records.
    private func process(
        _ indices: [Int32], after retries: [OpenRetry], _ ends: DerivedEnds, _ rights: DerivedRights,
        checkedBy tombstones: TombstoneWatch?
    ) async throws {
        let calls = try await calls(with: rights)
        let mark = if let mark { mark } else { try await protection.mark() }
        self.mark = mark
        let stable = ends.stableOffsets
        let isNewFetch = await partitions.unreadByteCount == 0
        var fetched: [PartitionSlice] = []
        for retry in retries {
            fetched.append(
                try await retry.slice(of: ends.input, byteCountMax: sliceByteCount / retries.count, through: calls))
        }
        if retries.isEmpty {
            let goal = await aggregate?.goal ?? stable
            fetched = try await pacing {
                try await partitions.read(indices, until: goal, byteCountMax: sliceByteCount, through: calls)
            }
        }
        activeAt = tools.now
        guard !fetched.isEmpty else { return }
        // An aggregate reads nothing beyond the ends that this round has begun with.
        if aggregate == nil { await facts.renew() }
        var slices = await lookupWait.cover(fetched, before: stable)
        for index in slices.indices { slices[index].recordCountMax = max(1, recordCountMax / slices.count) }
        guard let stamper = try await protection.clear(since: mark) else { throw RoundEnd.overtaken }
        guard let versions = try await lookupWait.versions(ifSufficient: lookups()) else { return }
        let result = try await query.run(on: slices, joining: versions, ends, rights)
        // Batches beyond what the query takes at once would only wait in memory.
        if !result.isCut, isNewFetch, slices.flatMap(\.batches).reduce(0, { $0 + $1.bytes.count }) > sliceByteCount / 4
        {
            resize(to: 2 * sliceByteCount)
        }
        guard await lookupWait.maybeAccept(result) else { return }
        if result.passesDeletions { try await tombstones?.requireAllDeletions(in: slices, at: partitions.offsets) }
        guard try await protection.maybeAdmit(result) else { throw RoundEnd.overtaken }
        var outputs = try await SliceRouting(ends, isKeyed: derived.definition.key != nil)
            .outputs(of: result, from: slices, stampedBy: stamper)
        let masked = slices.filter { rights.maskedInputs.contains(InputPartition(index: $0.index).input) }
        try await WithheldRecords(ends: ends, source: context.source).addDeadLetters(for: masked, to: &outputs)
        for (retry, slice) in zip(retries, fetched) { retry.conclude(slice, in: &outputs, ends, at: tools.wallClock) }
        if let aggregate {
            do {
                try await change(aggregate, stamper, versions, mark, ends, rights) { [outputs] means in
                    try await aggregate.add(result, with: outputs, means)
                }
            } catch is GroupTable.SliceTooLarge where recordCountMax > 1 {
                recordCountMax = max(1, min(recordCountMax, result.inputCount) / 4)
                self.aggregate = aggregate
                return
            }
            count(outputs, of: slices)
        } else if !outputs.isEmpty {
            let committed = try await pacing {
                try await partitions.commit(outputs, through: calls) { try await self.confirm(rights, versions, mark) }
            }
            count(outputs, of: slices.filter { committed.contains($0.index) })
        }
        guard !result.awaitingSchemas.isEmpty else { return }
        // The other partitions get no new fetch while this one has unread batches.
        await dropUnread()
        if outputs.isEmpty { throw DerivedTrouble(.hold, "It waits for a cluster link to copy a schema of its input.") }
    }

    private func maintain(
        _ aggregate: AggregateClaim, _ versions: [LookupVersion], _ ends: DerivedEnds, _ rights: DerivedRights
    ) async throws {
        let mark = try await protection.mark()
        guard let stamper = try await protection.clear(since: mark) else { throw RoundEnd.overtaken }
        let (began, byteCount) = (tools.now, pageByteCount)
        defer {
            let next = tools.now - began > Self.transferTimeMax ? byteCount / 8 : 2 * byteCount
            pageByteCount = min(max(next, Self.pageByteCounts.lowerBound), Self.pageByteCounts.upperBound)
        }
        try await change(aggregate, stamper, versions, mark, ends, rights) {
            try await aggregate.maintain($0, byteCountMax: byteCount)
        }
        activeAt = tools.now
    }

    /// Lets the brokers answer that a key is missing.
    ///
    /// - Returns: False while the marker of the last commit has yet to reach the output.
    private func maybeEndLoading(of output: Admin.TopicDescription) async throws -> Bool {
        let name = TopicSetting.isAggregateLoading.name
        guard output.setting(name)?.lowercased() == "true" else { return true }
        let partitions = try await context.source.brokers.partitions(of: [output.name])
        guard partitions.allSatisfy({ $0.error == nil && $0.lastStableOffset >= $0.logEndOffset }) else { return false }
        try await context.source.brokers.removeSetting(name, of: output.name)
        await facts.expire()
        return true
    }

    /// Takes a step that changes the groups. They are of no further use if it fails.
    private func change(
        _ claim: AggregateClaim, _ stamper: RecordStamper, _ versions: [LookupVersion], _ mark: DerivedGuard.Mark,
        _ ends: DerivedEnds, _ rights: DerivedRights, by step: (AggregateClaim.Means) async throws -> Void
    ) async throws {
        guard mark.groupEdition == claim.edition else { throw RoundEnd.overtaken }
        let means = AggregateClaim.Means(
            ends: ends, arithmetic: try await query.arithmetic(ends, rights), calls: try await calls(with: rights),
            stamper: stamper, confirm: { try await self.confirm(rights, versions, mark) })
        aggregate = nil
        try await pacing { try await step(means) }
        aggregate = claim
    }

    private func count(_ outputs: [Int32: PartitionOutput], of slices: [PartitionSlice]) {
        for slice in slices {
            guard let output = outputs[slice.index] else { continue }
            let deadLetterCount = output.recordCount(in: derived.deadLetterTopic)
            let rowCount = output.recordCount(in: derived.topic)
            tools.counters.withLock { counters in
                counters[derived].recordCount += rowCount
                counters[derived].deadLetterCount += deadLetterCount
            }
            // A record that the query filters out is no success, and one that gives many rows is only one.
            let otherCount = max(slice.recordCount(before: output.next.offset) - deadLetterCount, 0)
            unreported.total += deadLetterCount + (aggregate == nil ? min(rowCount, otherCount) : otherCount)
            unreported.failed += deadLetterCount
        }
    }

    private func reportOutcomes() async throws {
        let groups = await aggregate?.counts
        guard unreported.total > 0 || groups != nil, tools.now >= reportAt else { return }
        let (total, failed) = unreported
        let update: @Sendable (inout DerivedStatus) -> Void = { status in
            if total > 0 { status.outcomes = RecentOutcomes.adding(total, failed: failed, to: status.outcomes) }
            status.groups = groups ?? status.groups
        }
        let stored = try await context.rows.read { [derived] in try $0.derived.status(of: derived) }
        var updated = stored
        update(&updated)
        if updated != stored { try await context.rows.changeStatus(of: derived, update) }
        unreported = (0, 0)
        reportAt = tools.now + Self.outcomeInterval
    }

    /// Throws if an edit, a grant, a mask or an erasure has come between the reading of a slice and now.
    private func confirm(_ granted: DerivedRights, _ versions: [LookupVersion], _ mark: DerivedGuard.Mark) async throws
    {
        guard try await rights() == granted, try await lookups().map(\.edition) == versions.map(\.edition),
            try await protection.mark() == mark
        else { throw RoundEnd.overtaken }
    }

    private func pacing<Value>(_ transfer: () async throws -> Value) async rethrows -> Value {
        let began = tools.now
        defer { if tools.now - began > Self.transferTimeMax { resize(to: sliceByteCount / 8) } }
        return try await transfer()
    }

    private func resize(to byteCount: Int) {
        sliceByteCount = min(max(byteCount, Self.sliceByteCounts.lowerBound), Self.sliceByteCounts.upperBound)
    }

    private func dropUnread() async {
        await partitions.dropUnread()
        mark = nil
    }

    // MARK: Rows and connections

    private func rights() async throws -> DerivedRights {
        try await knownRights.read(from: context.rows) { [derived, tools] in
            try DerivedRights(of: derived, $0, at: tools.wallClock)
        }
    }

    private func lookups() async throws -> [LookupVersion] {
        guard !derived.definition.lookups.isEmpty else { return [] }
        return try await context.rows.read { [derived, tools] rows in
            try derived.definition.lookups.map { try LookupVersion(of: $0, in: derived.environment, rows, tools) }
        }
    }

    private func calls(with rights: DerivedRights) async throws -> ApplicationCalls {
        if let session, session.rights == rights { return ApplicationCalls(session.login, runtime: tools.runtime) }
        // The brokers have masked the unread batches for other rights.
        await rest()
        let login = try await context.source.brokers.logIn(as: derived.user, password: rights.password)
        session = (login, rights)
        return ApplicationCalls(login, runtime: tools.runtime)
    }
}
