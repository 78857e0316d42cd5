// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Tenancy

/// Runs its share of the input partitions of all derived topics.
///
/// Leases only divide the work: if two workers disagree, Kafka's fencing decides. A quiet query has no process and no
/// connection, and one call polls the inputs of a hundred queries. Without derived topics, the worker writes no row.
/// - SeeAlso: docs/contributing/decisions/0067-derived-topics.md
package actor DerivedWorker {
    private struct Slot {
        let rounds: DerivedRounds
        var derived: DerivedTopic
        var last: DerivedRounds.Summary
        /// Set if something has changed since its last round began.
        var wokenAt: Instant?
        var task: Task<Void, Never>?
        /// Runs the last round's `InputWatch` until the next round begins.
        var watching: Task<Void, Never>?

        var dueAt: Instant { min(wokenAt ?? last.dueAt, last.dueAt) }
        /// An outage of one environment does not take a team's place in the others.
        var team: String { "\(derived.environment)/\(derived.tenant)" }
    }

    private struct View: Sendable {
        var positions: [String: Int64] = [:]
        /// By id.
        var desiredState: [String: DerivedTopic] = [:]
        var workers = DerivedWorkers()
    }

    /// How often it asks a healthy cluster for its brokers.
    private static let brokerRefresh = Duration.seconds(5)
    /// Most rounds end and free their memory sooner than an unloaded query could load its lookups again.
    private static let memoryPatience = Duration.milliseconds(500)

    private let tools: WorkerTools
    private let rows: WorkerRows
    private let holdings: GroupHoldings
    private let environments: [String]
    private let connect: @Sendable (String) throws -> (any SourceBrokers)?
    private var contexts: [String: DerivedContext] = [:]
    private var view = View()
    /// The workers that divide the partitions, sorted. This worker counts itself even if its own lease has run out, so
    /// a late renewal does not stop its queries. The list is empty until it has written its lease, and in a standby.
    private var workers: [String] = []
    private var slots: [String: Slot] = [:]
    private var running, resident: TeamShares
    private var memory: QueryMemory
    /// When each team last began a round.
    private var servedAt: [String: Instant] = [:]
    private var watching, serving: Task<Void, Never>?
    /// Whether this process has written its lease. A standby's rows may have one with the same id.
    private var hasLease = false
    /// Whether the last renewal may have been written without an answer.
    private var isRenewalInDoubt = false
    private var isStopping = false
    package private(set) var hasHadTopics = false

    /// - Parameters:
    ///   - environments: The cluster of the first has the rows.
    ///   - connect: Gives the brokers of an environment; nil for one that the worker's settings lack.
    package init(
        _ tools: WorkerTools, rows: any PortalRows, environments: [String],
        connect: @escaping @Sendable (String) throws -> (any SourceBrokers)?
    ) {
        self.tools = tools
        self.rows = WorkerRows(port: rows, runtime: tools.runtime)
        holdings = GroupHoldings(of: tools.id, rows: self.rows)
        self.environments = environments
        self.connect = connect
        let tableByteCount = Int64(tools.settings[.lakeMemoryBytes]).clampedTimes(
            Int64(tools.settings[.lakeConcurrency]))
        let memory = QueryMemory(
            limit: tools.queries.memoryByteCount, tableByteCount: Int(tableByteCount),
            queryByteCountMax: tools.settings[.derivedMemoryBytes])
        self.memory = memory
        running = TeamShares(capacity: min(tools.settings[.derivedConcurrency], memory.roundCountMax))
        resident = TeamShares(capacity: tools.settings[.derivedResidentCountMax])
    }

    package func start() { watching = tools.runtime.spawn { await self.keepWatching() } }

    /// Ends the rounds in progress, and leaves the partitions to the other workers at once.
    package func stop() async {
        isStopping = true
        let tasks = [watching].compactMap(\.self) + slots.values.flatMap { [$0.task, $0.watching] }.compactMap(\.self)
        for task in tasks { task.cancel() }
        for task in tasks { await task.value }
        for slot in slots.values { await slot.rounds.close() }
        await tools.runtime.spawn { await self.leave() }.value
        for context in contexts.values { await context.source.brokers.close() }
    }

    // MARK: Following the rows

    private func keepWatching() async {
        while !Task.isCancelled {
            let changeCount = rows.port.changeCount
            let hasRead = tools.runtime.isClockInDoubt ? false : await watch()
            guard await tools.runtime.pause(for: .milliseconds(serving == nil ? 1_000 : 500)) else { return }
            // Without derived topics, only a row can bring work.
            if hasRead, serving == nil, slots.isEmpty { await rows.port.awaitChange(after: changeCount) }
        }
    }

    /// - Returns: Whether it could read the rows.
    private func watch() async -> Bool {
        // The table reports why its rows cannot be read.
        guard let latest = try? await rows.read({ [view] in try Self.update(view, from: $0) }) else { return false }
        let before = exchange(&view, with: latest)
        let live = hasLease ? Set(view.workers.live(at: tools.wallClock) + [tools.id]).sorted() : []
        let haveWorkersChanged = workers != live
        workers = live
        if haveWorkersChanged || before.positions[DerivedTopic.kind] != view.positions[DerivedTopic.kind] {
            for (id, derived) in view.desiredState where haveWorkersChanged || before.desiredState[id] != derived {
                wake(derived)
            }
            for id in slots.keys where view.desiredState[id] == nil { slots[id]?.wokenAt = tools.now }
            for derived in before.desiredState.values { forgetCountersIfDeleted(of: derived) }
        }
        dispatch()
        if view.desiredState.isEmpty {
            await leave()
        } else if serving == nil {
            hasHadTopics = true
            serving = tools.runtime.spawn { await self.serve() }
        }
        // The next turn tries again, and the renewal of the lease logs why the rows cannot be changed.
        if hasLease { try? await holdings.repair(view.workers) }
        return true
    }

    /// Reads only the kinds that have changed.
    private static func update(_ known: View, from rows: IndexedRows) throws -> View {
        var view = known
        func hasChanged(_ kind: String) throws -> Bool {
            let position = try rows.index.position(of: kind)
            return view.positions.updateValue(position, forKey: kind) != position
        }
        if try hasChanged(DerivedTopic.kind) {
            view.desiredState = Dictionary(try rows.all(DerivedTopic.self).map { ($0.id, $0) }) { $1 }
        }
        guard !view.desiredState.isEmpty else { return view }
        if try hasChanged(DerivedWorkers.kind) { view.workers = try rows.derived.workers() }
        return view
    }

    private func wake(_ derived: DerivedTopic) {
        if slots[derived.id] == nil, isWanted(derived.id), let context = context(of: derived.environment) {
            slots[derived.id] = Slot(
                rounds: DerivedRounds(in: context), derived: derived, last: .init(dueAt: tools.now))
        }
        slots[derived.id]?.derived = derived
        slots[derived.id]?.wokenAt = tools.now
    }

    private func wake(_ id: String) {
        guard !Task.isCancelled else { return }
        slots[id]?.wokenAt = tools.now
        dispatch()
    }

    private func forgetCountersIfDeleted(of derived: DerivedTopic) {
        if view.desiredState[derived.id] == nil { tools.counters.withLock { $0.forget(derived) } }
    }

    private func isWanted(_ id: String) -> Bool { view.desiredState[id]?.phase == .ready && workers.contains(tools.id) }

    private func context(of environment: String) -> DerivedContext? {
        if let known = contexts[environment] { return known }
        do {
            guard let brokers = try connect(environment) else {
                throw DerivedTrouble(.obstacle, "myelin.portal.environments lacks it")
            }
            let source = SourceCluster(brokers, of: environment, runtime: tools.runtime)
            contexts[environment] = DerivedContext(source: source, rows: rows, tools: tools, holdings: holdings)
        } catch {
            tools.log.warning("environment \(environment) runs no derived topics: \(error)", limitedBy: "derived")
        }
        return contexts[environment]
    }

    /// A derived topic gets no slot while the worker cannot make its connections, as when it is short of descriptors.
    private func retryConnecting(to environment: String) {
        let waiting = view.desiredState.values.filter {
            $0.environment == environment && slots[$0.id] == nil && isWanted($0.id)
        }
        guard !waiting.isEmpty, context(of: environment) != nil else { return }
        for derived in waiting { wake(derived) }
    }

    // MARK: Rounds

    /// Teams take turns, and within a team the query that has waited longest goes first.
    private func dispatch() {
        guard !isStopping else { return }
        let now = tools.now
        let due = slots.values.filter { $0.task == nil && $0.dueAt <= now }
            .map { (rank: (servedAt[$0.team] ?? Instant(nanoseconds: .min), $0.dueAt), slot: $0) }
        for (_, slot) in due.sorted(by: { $0.rank < $1.rank }) {
            let id = slot.derived.id
            guard running.maybeAdmit(id, of: slot.team) else { continue }
            guard memory.maybeReserve(for: id) else {
                running.release(id)
                if !memory.hasRounds || now >= slot.dueAt + Self.memoryPatience { makeRoom(for: id) }
                return
            }
            servedAt[slot.team] = now
            slots[id]?.wokenAt = nil
            slots[id]?.watching.take()?.cancel()
            slots[id]?.task = tools.runtime.spawn { await self.run(slot) }
        }
    }

    /// Unloads one idle query at a time.
    private func makeRoom(for id: String) {
        guard let largest = memory.largestIdle(besides: id), let slot = slots[largest], slot.task == nil else { return }
        slots[largest]?.task = tools.runtime.spawn { await self.unload(slot) }
    }

    private func unload(_ slot: Slot) async {
        await slot.rounds.unload()
        finish(slot.derived.id, with: nil)
    }

    private func run(_ slot: Slot) async {
        let id = slot.derived.id
        if isWanted(id) {
            let mayStay = resident.maybeAdmit(id, of: slot.team)
            let summary = await slot.rounds.run(slot.derived, among: workers, mayStayResident: mayStay)
            slots[id]?.last = summary
            if let watch = summary.watch, !isStopping, let source = contexts[slot.derived.environment]?.source {
                slots[id]?.watching = tools.runtime.spawn { await watch.run(in: source) { await self.wake(id) } }
            }
            finish(id, with: summary)
        } else {
            await slot.rounds.close()
            if !isWanted(id) { slots[id] = nil }
            // Its last round may have counted after the deletion.
            forgetCountersIfDeleted(of: slot.derived)
            finish(id, with: nil)
        }
    }

    /// - Parameter summary: Nil if the query has freed everything.
    private func finish(_ id: String, with summary: DerivedRounds.Summary?) {
        slots[id]?.task = nil
        if summary?.isResident != true { resident.release(id) }
        memory.release(id, keeping: summary?.residentByteCount ?? 0)
        running.release(id)
        dispatch()
        checkInvariants()
    }

    /// A place that no round holds would never be freed, and would keep other queries waiting for good.
    private func checkInvariants() {
        let admitted = running.ids
        precondition(admitted == memory.running, "\(admitted) have a place, and \(memory.running) have memory")
        for id in admitted { precondition(slots[id]?.task != nil, "\(id) has a place and no round") }
        for id in resident.ids { precondition(slots[id] != nil, "\(id) stays loaded, and has no slot") }
    }

    // MARK: The lease and the quiet inputs

    private func serve() async {
        await withDiscardingTaskGroup { group in
            // One environment's outage does not delay the others.
            for environment in environments { group.addTask { await self.keepPollingInputs(of: environment) } }
            repeat { await renewLease() } while await tools.runtime.pause(for: tools.lease / 3)
        }
    }

    private func renewLease() async {
        guard let home = context(of: environments[0])?.source else { return }
        do {
            try await home.brokers.learnBrokers()
            guard try await HomeCluster(asking: home).tenure != nil else {
                hasLease = false
                return
            }
            let milliseconds = Int64(tools.settings[.lakeLeaseMilliseconds])
            let wasInDoubt = isRenewalInDoubt
            isRenewalInDoubt = true
            let wasLive = try await rows.change { [tools] draft in
                let wasLive = try draft.derived.workers().live(at: tools.wallClock).contains(tools.id)
                try draft.derived.setLease(of: tools.id, milliseconds: milliseconds)
                return wasLive
            }
            // Other workers remove the reports of a worker whose lease has run out, and a round writes them again. The
            // renewal that found the lease expired may be the one whose answer was lost.
            if !wasLive || wasInDoubt { for id in slots.keys { slots[id]?.wokenAt = tools.now } }
            isRenewalInDoubt = false
            hasLease = true
        } catch {
            guard !Task.isCancelled else { return }
            tools.log.warning("the lake worker's lease cannot be renewed: \(error)", limitedBy: "lease")
        }
    }

    private func leave() async {
        guard let serving = serving.take() else { return }
        serving.cancel()
        await serving.value
        guard hasLease else { return }
        hasLease = false
        // The lease runs out by itself if the cluster does not answer.
        try? await rows.change { [tools] in try $0.derived.setLease(of: tools.id, milliseconds: nil) }
    }

    /// Wakes the queries whose inputs have changed. The more queries, the less often it polls, to bound the cost.
    private func keepPollingInputs(of environment: String) async {
        var learnAt = tools.now
        while await tools.runtime.pause(for: .milliseconds(min(max(200, 10 * slots.count), 1_000))) {
            retryConnecting(to: environment)
            let own = slots.values.filter { $0.derived.environment == environment }
            guard !own.isEmpty, let source = contexts[environment]?.source else { continue }
            let quiet = own.filter { $0.last.marks != nil && $0.task == nil && $0.wokenAt == nil }
            let inputs = Set(quiet.flatMap(\.derived.definition.inputs).map(\.topic)).sorted()
            let learns = tools.now >= learnAt || source.outage.withLock { $0 != nil }
            if learns { learnAt = tools.now + Self.brokerRefresh }
            let marks = await learns ? source.look(at: inputs) : source.marks(of: inputs)
            for slot in quiet where slot.last.marks != slot.derived.definition.inputs.map({ marks[$0.topic] }) {
                slots[slot.derived.id]?.wokenAt = tools.now
            }
            dispatch()
        }
    }

    var topicNumbers: [LakeMetrics.Derived] {
        slots.values.map { slot in
            LakeMetrics.Derived(
                environment: slot.derived.environment, topic: slot.derived.topic, state: slot.last.state.rawValue,
                backlog: slot.last.backlog)
        }
    }
}
