// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeRows
internal import LakeTail
internal import NodeRuntime
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Tenancy
internal import WireProtocol

/// Keeps its share of the Iceberg tables that the portal's rows ask for.
///
/// Without tables it writes no row, and only runs a `LakeSurvey`. A quiet table has no rounds: the heartbeats ask the
/// brokers about all quiet topics together, and the worker's lease says up to when those tables are complete.
/// - SeeAlso: docs/guides/lake-workers.md
package actor TableWorker {
    private struct Slot {
        let memory: TableMemory
        /// Nil for a table that is dropped.
        var wish: LakeTable?
        var environment: String
        /// The rows of its topic and of its dead letters' origins, which have the masks and the residency.
        var topicDigest: Int?
        var isKept = true
        var round: (task: Task<Void, Never>, began: Timestamp)?
        // Copies from the memory, which the round may be using.
        var head: LakeHead?
        var quiet: TableMemory.Quiet?
        var outline: Int?
    }

    /// What the worker knows of the rows, with the position of each kind when it was read.
    private struct View: Sendable {
        var positions: [String: Int64] = [:]
        var wishes: [String: LakeTable] = [:]
        /// The environment of each head, also of the dropped ones.
        var heads: [String: String] = [:]
        var hasDerivedTopics = false
        var leases: [LakeLease] = []
        var topicDigests: [String: Int] = [:]
        var demandCounts: [String: Int] = [:]
    }

    /// A new tag in a schema reaches a quiet table within this time.
    private static let inspectionInterval = Duration.seconds(300)

    private let rows: WorkerRows
    private let tools: WorkerTools
    private let environments: [String]
    private var homeEnvironment: String { environments[0] }
    private let connect: @Sendable (String) throws -> (any SourceBrokers)?
    private var sources: [String: SourceCluster] = [:]
    private var view = View()
    private var workers: [String] = []
    private var slots: [String: Slot] = [:]
    /// By table, the topics that its dead letters name.
    private var origins: [String: [String]] = [:]
    private var schedule = Schedule()
    private var roundCount = 0
    private var standing = LakeOwnership.Standing.idle
    /// The shortest lag of its tables.
    private var lagMin = Duration.seconds(3_600)
    /// Until then, it looks at the rows more often, because one change of a table tends to follow another.
    private var alertUntil: Instant
    private var watching, beating: Task<Void, Never>?
    private var refreshAt: Instant
    private var isStopping = false
    private var surveying: Task<Void, Never>?
    package private(set) var hasHadTables = false

    /// - Parameters:
    ///   - environments: The cluster of the first has the rows.
    ///   - connect: Gives the brokers of an environment; nil for one that the worker's settings lack.
    package init(
        _ tools: WorkerTools, rows: any PortalRows, environments: [String],
        connect: @escaping @Sendable (String) throws -> (any SourceBrokers)?
    ) {
        self.tools = tools
        self.rows = WorkerRows(port: rows, runtime: tools.runtime)
        self.environments = environments
        self.connect = connect
        refreshAt = tools.now
        alertUntil = tools.now
    }

    package func start() { watching = tools.runtime.spawn { await self.keepWatching() } }

    /// Gives up the rounds in progress, and leaves the tables to the other workers at once.
    package func stop() async {
        isStopping = true
        let tasks =
            [watching, beating, surveying].compactMap(\.self)
            + slots.keys.sorted().compactMap { slots[$0]?.round?.task }
        for task in tasks { task.cancel() }
        for task in tasks { await task.value }
        // The lease runs out by itself if the cluster does not answer.
        if standing != .idle { await tools.runtime.spawn { _ = try? await self.leave() }.value }
        for environment in sources.keys.sorted() { await sources[environment]?.brokers.close() }
    }

    private func leave() async throws {
        try await rows.abandonUploads(tools, besides: [:], at: Timestamp(.max))
        try await rows.change { [tools] draft in
            guard var lease = try draft.find(LakeLease.self, tools.id) else { return }
            lease.leaseMilliseconds = 0
            draft.put(lease)
        }
    }

    // MARK: Following the rows

    private func keepWatching() async {
        while tools.runtime.isClockInDoubt {
            guard await tools.runtime.pause(for: .milliseconds(100)) else { return }
        }
        while !Task.isCancelled {
            let changeCount = rows.port.changeCount
            let hasRead = await watch()
            guard await tools.runtime.pause(for: watchInterval) else { return }
            // Without tables, only a row can bring work.
            if hasRead, beating == nil, slots.isEmpty { await rows.port.awaitChange(after: changeCount) }
        }
    }

    private var watchInterval: Duration {
        let isAlert = tools.now < alertUntil || schedule.isDue(by: tools.now + .seconds(1))
        return .milliseconds(beating != nil && isAlert ? 200 : 1_000)
    }

    /// - Returns: Whether it could read the rows.
    private func watch() async -> Bool {
        if tools.now >= refreshAt {
            refreshAt = tools.now + .seconds(10)
            await rows.port.refresh()
        }
        // The table reports why its rows cannot be read.
        guard
            let latest = try? await rows.read({ [view, origins] in try Self.update(view, from: $0, origins: origins) }),
            !isStopping
        else {
            return false
        }
        // A standalone node's own lake needs no search, so its erasures wait for a worker only for derived topics.
        let isAwaited = tools.settings[.lakeURL] != nil || latest.hasDerivedTopics
        if surveying == nil, isAwaited { surveying = tools.runtime.spawn { await self.keepSurveying() } }
        let live = latest.leases.filter { $0.leaseMilliseconds > 0 && $0.isLive(at: tools.wallClock) }.map(\.id)
        let before = (exchange(&view, with: latest), exchange(&workers, with: Set(live + [tools.id]).sorted()))
        let kinds = [LakeTable.kind, OwnedTopic.kind]
        if before.1 != workers || before.0.heads.count != view.heads.count
            || kinds.contains(where: { before.0.positions[$0] != view.positions[$0] })
        {
            share()
        }
        let demanded = view.demandCounts.filter { before.0.demandCounts[$0.key] != $0.value && slots[$0.key] != nil }
        for uuid in demanded.keys.sorted() { schedule.wake(uuid, at: tools.now) }
        if view.heads.isEmpty, let beating {
            beating.cancel()
            await beating.value
            self.beating = nil
            standing = .idle
            try? await rows.change { [ids = view.leases.map(\.id) + [tools.id]] draft in
                for id in ids { if let lease = try draft.find(LakeLease.self, id) { draft.delete(lease) } }
            }
        } else if !view.heads.isEmpty, beating == nil {
            hasHadTables = true
            beating = tools.runtime.spawn { await self.keepBeating() }
        }
        dispatch()
        return true
    }

    /// Reads only the kinds that have changed. The heads change all the time, so it decodes only the dropped ones.
    private static func update(_ known: View, from rows: IndexedRows, origins: [String: [String]]) throws -> View {
        var view = known
        func hasChanged(_ kind: String) throws -> Bool {
            let position = try rows.index.position(of: kind)
            return view.positions.updateValue(position, forKey: kind) != position
        }
        view.hasDerivedTopics = try known.hasDerivedTopics || rows.index.count(of: DerivedLineage.kind) > 0
        let hasOtherWishes = try hasChanged(LakeTable.kind)
        if hasOtherWishes { view.wishes = Dictionary(try rows.all(LakeTable.self).map { ($0.uuid, $0) }) { $1 } }
        if try hasChanged(LakeHead.kind) && rows.index.count(of: LakeHead.kind) != view.heads.count || hasOtherWishes {
            view.heads = [:]
            for id in try rows.index.ids(of: LakeHead.kind) {
                view.heads[id] = try view.wishes[id]?.environment ?? rows.find(LakeHead.self, id)?.environment
            }
        }
        guard !view.heads.isEmpty || !known.heads.isEmpty else { return view }
        if try hasChanged(LakeLease.kind) { view.leases = try rows.all(LakeLease.self) }
        if try hasChanged(CommitDemand.kind) {
            view.demandCounts = Dictionary(try rows.all(CommitDemand.self).map { ($0.id, $0.count) }) { $1 }
        }
        if try hasChanged(OwnedTopic.kind) || hasOtherWishes {
            view.topicDigests = try view.wishes.mapValues { wish in
                let topics = [wish.topic] + (origins[wish.uuid] ?? [])
                return try topics.map {
                    try rows.index.digest(of: OwnedTopic.kind, OwnedTopic.id(wish.environment, $0))
                }
                .hashValue
            }
        }
        return view
    }

    /// Takes and gives up tables, and wakes those whose rows have changed.
    private func share() {
        let now = tools.now
        for uuid in Set(view.heads.keys).union(slots.keys).sorted() {
            let isKept = view.heads[uuid] != nil && keeper(of: uuid, among: workers) == tools.id
            guard
                var slot = slots[uuid]
                    ?? (isKept ? Slot(memory: TableMemory(tools), environment: view.heads[uuid] ?? "") : nil)
            else { continue }
            let (wish, digest) = (view.wishes[uuid], view.topicDigests[uuid])
            if slots[uuid] == nil || slot.isKept != isKept || slot.wish != wish || slot.topicDigest != digest {
                schedule.wake(uuid, at: now)
            }
            (slot.isKept, slot.wish, slot.topicDigest) = (isKept, wish, digest)
            slots[uuid] = slot
        }
        lagMin = .seconds(slots.values.lazy.filter(\.isKept).compactMap(\.wish?.lagSeconds).min() ?? 3_600)
        alertUntil = now + .seconds(30)
    }

    private func source(of environment: String) -> SourceCluster? {
        if sources[environment] == nil {
            do {
                sources[environment] = try connect(environment).map {
                    SourceCluster($0, of: environment, runtime: tools.runtime)
                }
            } catch {
                tools.log.warning("environment \(environment) has no tables: \(error)", limitedBy: "lake")
            }
        }
        return sources[environment]
    }

    private func keepSurveying() async {
        await withDiscardingTaskGroup { group in
            // One environment's outage does not delay the others.
            for environment in environments { group.addTask { await self.keepSurveying(environment) } }
        }
    }

    private func keepSurveying(_ environment: String) async {
        repeat {
            guard let home = source(of: homeEnvironment), let cluster = source(of: environment) else { continue }
            return await LakeSurvey(of: cluster, home: home, rows: rows, tools: tools).run()
        } while await tools.runtime.pause(for: tools.lease)
    }

    // MARK: Rounds

    private func dispatch() {
        guard standing != .idle, !isStopping else { return }
        let hindrance: TablePause? = if case .barred(let pause) = standing { pause } else { nil }
        while roundCount < tools.settings[.lakeConcurrency], let uuid = schedule.take(at: tools.now) {
            guard let slot = slots[uuid] else { preconditionFailure("table \(uuid) has a turn and no slot") }
            precondition(slot.round == nil, "table \(uuid) would share its memory between two rounds")
            slot.memory.quiet = slot.quiet
            slot.memory.reading.demandCount = view.demandCounts[uuid] ?? 0
            let work = TableWork(
                uuid: uuid, memory: slot.memory, source: source(of: slot.environment), rows: rows, tools: tools,
                hindrance: hindrance)
            roundCount += 1
            let task = tools.runtime.spawn { [isKept = slot.isKept] in
                await self.finish(uuid, work.run(isKept: isKept), wasKept: isKept)
            }
            slots[uuid]?.round = (task, tools.wallClock)
        }
    }

    private func finish(_ uuid: String, _ next: TableWork.Next, wasKept: Bool) {
        guard var slot = slots[uuid] else { preconditionFailure("table \(uuid) has a round and no slot") }
        precondition(roundCount > 0, "table \(uuid) ends one of \(roundCount) rounds")
        (slot.round, slot.head, slot.quiet) = (nil, slot.memory.head, slot.memory.quiet)
        slot.outline = slot.memory.outline
        (slots[uuid], roundCount) = (slot, roundCount - 1)
        let next = next ?? (slot.isKept && !wasKept ? Schedule.Due(promptly: tools.now) : nil)
        schedule.finish(uuid, at: tools.now, next: next)
        origins[uuid] = next == nil ? nil : slot.head?.custody.origins
        if next == nil { slots[uuid] = nil }
        dispatch()
    }

    // MARK: Heartbeats

    private func keepBeating() async {
        async let claiming: () = keepClaiming()
        async let inspecting: () = keepInspecting()
        async let clearing: () = keepClearing()
        await repeating(every: { beatInterval }, beat)
        await claiming
        await inspecting
        await clearing
    }

    private func repeating(every interval: () -> Duration, _ step: () async -> Void) async {
        while !Task.isCancelled {
            let began = tools.now
            await step()
            // The interval shrinks when somebody asks for a shorter lag.
            while !Task.isCancelled, case let left = began + interval() - tools.now, left > .zero {
                await tools.runtime.pause(for: min(left, .seconds(1)))
            }
        }
    }

    /// A quiet table's first record waits for a heartbeat.
    private var beatInterval: Duration {
        guard view.leases.contains(where: { $0.run == tools.run }) else { return .milliseconds(250) }
        return min(tools.lease / 3, lagMin)
    }

    private func keepClaiming() async {
        let ownership = LakeOwnership(rows: rows, tools: tools)
        var next: Instant
        repeat {
            next = tools.now + .seconds(1)
            guard let home = source(of: homeEnvironment) else { continue }
            let outcome = await ownership.advance(in: home, isKeeper: workers.first == tools.id)
            next = outcome.next
            follow(outcome.0)
        } while await tools.runtime.pause(for: max(next - tools.now, .milliseconds(1)))
    }

    /// Even a quiet table has to say that it waits for a claim, and that the wait is over.
    private func follow(_ new: LakeOwnership.Standing) {
        let old = exchange(&standing, with: new)
        guard old != new else { return }
        if [old, new].contains(where: \.needsClaim) {
            for uuid in slots.keys.sorted() { schedule.wake(uuid, at: tools.now) }
        }
        if new == .owner(mayDelete: false) {
            tools.log.warning("deletions in the lake pause, because this cluster may be a clone of its owner")
        }
        dispatch()
    }

    /// The only work that a standby's worker does.
    private func keepClearing() async {
        let former = FormerTables(rows: rows, tools: tools)
        while await tools.runtime.pause(for: tools.lease / 3) {
            guard tools.store.mayDelete, tools.hasLinkedRows.withLock({ $0 }), let home = source(of: homeEnvironment)
            else { continue }
            for case let cluster? in Set(view.heads.values).sorted().map({ source(of: $0) }) {
                await former.clear(in: cluster, besides: Set(view.wishes.keys), home: home)
            }
        }
    }

    private func beat() async {
        guard standing != .idle else { return }
        let began = tools.wallClock
        await withDiscardingTaskGroup { group in
            for environment in Set(slots.values.map(\.environment)).sorted() {
                group.addTask { await self.look(at: environment, since: began) }
            }
        }
        // A round in progress may declare its table quiet as of the round's beginning.
        let times = slots.values.compactMap { $0.quiet?.checkedAt ?? $0.round?.began }
        var lease = LakeLease(
            id: tools.id, host: tools.host, seenAt: tools.wallClock,
            leaseMilliseconds: Int64(tools.settings[.lakeLeaseMilliseconds]), checkedAt: (times + [began]).min())
        lease.run = tools.run
        // Their heads have other workers long since.
        let forgotten = view.leases.filter {
            $0.id != tools.id && !$0.isLive(at: began.advanced(byMilliseconds: -600_000))
        }
        let rounds = slots.compactMapValues { $0.round?.began }
        do {
            try await rows.change { [lease] draft in
                for old in forgotten where try draft.find(LakeLease.self, old.id) == old { draft.delete(old) }
                draft.put(lease)
            }
            try await rows.abandonUploads(tools, besides: rounds, at: lease.seenAt)
        } catch {
            if !Task.isCancelled {
                tools.log.warning("the lake worker's lease cannot be renewed: \(error)", limitedBy: "lease")
            }
        }
    }

    /// Wakes the quiet tables whose topics have changed, and any table that an erasure concerns.
    private func look(at environment: String, since began: Timestamp) async {
        guard let source = source(of: environment) else { return }
        // With many tables, only some heartbeats ask, but often enough for the shortest lag.
        let rest = Int64(min(.milliseconds(25) * slots.count, (lagMin - beatInterval) / 2) / .milliseconds(1))
        let asked = quietTables(in: environment) { abs(began.rawValue - $0.rawValue) >= rest }
        let marks = await source.look(at: asked.map(\.topic))
        for (uuid, topic) in asked {
            guard let quiet = slots[uuid]?.quiet else { continue }
            if quiet.mark == marks[topic] {
                slots[uuid]?.quiet?.checkedAt = max(quiet.checkedAt, began)
            } else if slots[uuid]?.round == nil {
                schedule.wake(uuid, at: tools.now)
            }
        }
        for uuid in await source.orders.changedTables(in: source).sorted()
        where slots[uuid]?.isKept == true && slots[uuid]?.wish != nil {
            schedule.wake(uuid, at: tools.now)
        }
        dispatch()
    }

    /// Wakes the quiet tables whose topics have other settings, copies or schemas than in their last round.
    private func keepInspecting() async {
        while await tools.runtime.pause(for: Self.inspectionInterval) {
            for environment in sources.keys.sorted() where standing != .idle {
                let asked = quietTables(in: environment)
                // After a failure, the rounds find out what is wrong.
                let outlines = try? await sources[environment]?.outlines(of: asked.map(\.topic))
                for (uuid, topic) in asked where slots[uuid] != nil && slots[uuid]?.outline != outlines?[topic] {
                    schedule.wake(uuid, at: tools.now)
                }
            }
        }
    }

    private func quietTables(in environment: String, checkedAt isDue: (Timestamp) -> Bool = { _ in true })
        -> [(uuid: String, topic: String)]
    {
        slots.compactMap { uuid, slot in
            guard slot.isKept, slot.environment == environment, let quiet = slot.quiet, isDue(quiet.checkedAt) else {
                return nil
            }
            return slot.wish.map { (uuid: uuid, topic: $0.topic) }
        }.sorted { $0.uuid < $1.uuid }
    }

    // MARK: Metrics

    var counters: LakeCounters { tools.counters.withLock { $0 } }

    var tableNumbers: [LakeMetrics.Table] {
        slots.values.compactMap { slot in
            guard slot.isKept, let head = slot.head else { return nil }
            let complete = slot.quiet?.checkedAt ?? head.completeUntil ?? head.createdAt
            let nanoseconds = max(0, tools.wallClock.rawValue - complete.rawValue).clampedTimes(1_000_000)
            return LakeMetrics.Table(
                head: head, lag: slot.wish.map { (nanoseconds, Int64($0.lagSeconds) * 1_000_000_000) })
        }
    }
}
