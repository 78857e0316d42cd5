// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import NodeRuntime
internal import Primitives
internal import Synchronization
internal import Tenancy

/// Gives one derived topic its rounds through all its revisions, reports how they end, and says when the next is due.
/// Calls must not overlap.
actor DerivedRounds {
    struct Summary: Sendable {
        var dueAt: Instant
        /// If set, a round is due earlier when the inputs have other `SourceCluster.mark`s.
        var marks: [Int?]?
        /// Set for a busy aggregate, whose next round does not wait for a poll.
        var watch: InputWatch?
        /// Whether it keeps DuckDB running.
        var isResident = false
        var residentByteCount = 0
        var state = DerivedState.starting
        var backlog: Int64 = 0
    }

    /// A query without records for this long gives up its DuckDB and its connections.
    private static let residence = Duration.seconds(20)
    /// Until then it has a round this often, which drops the lookups that an erasure has changed.
    private static let reviewInterval = Duration.seconds(5)
    private static let quietInterval = Duration.seconds(300)
    /// A steady trickle of records makes no more transactions than one in this time.
    private static let roundTimeMin = Duration.milliseconds(100)
    /// An aggregate has one transaction for all its partitions.
    private static let aggregateRoundTimeMin = Duration.milliseconds(40)

    private let context: DerivedContext
    private var runner: DerivedRunner?
    private var retries = RetryTimer()
    private var state = DerivedState.starting
    private var isRunning = false

    private var tools: WorkerTools { context.tools }

    init(in context: DerivedContext) { self.context = context }

    func unload() async {
        precondition(!isRunning, "a query is unloaded during its round")
        await runner?.unload()
    }

    func close() async {
        precondition(!isRunning, "a query is closed during its round")
        await runner.take()?.close()
    }

    func run(_ derived: DerivedTopic, among workers: [String], mayStayResident: Bool) async -> Summary {
        precondition(!isRunning, "\(derived.id) has two rounds at once")
        precondition(workers.contains(tools.id), "\(tools.id) runs \(derived.id) among \(workers)")
        isRunning = true
        defer { isRunning = false }
        let runner = await runner(of: derived)
        let isAggregate = derived.definition.aggregate != nil
        let earliest = tools.now + (isAggregate ? Self.aggregateRoundTimeMin : Self.roundTimeMin)
        var summary = Summary(dueAt: earliest)
        do {
            // The report of an earlier process with this worker's id would stay while the groups load.
            if isAggregate, state == .starting, !derived.isPaused { try await report(.starting, of: derived) }
            let outcome = try await runner.round(among: workers)
            // After rows have failed, the next claim begins with steps that write only states. They prove nothing.
            if await !runner.owesRows || retries.failingSince == nil {
                try await report(derived.isPaused ? .paused : runner.hasStarted ? .running : .starting, of: derived)
                retries = RetryTimer()
            }
            let isActive = await runner.activeAt.map { tools.now < $0 + Self.residence } ?? false
            switch outcome {
            case .behind: if isAggregate { summary.watch = InputWatch(earliest: earliest, inputs: []) }
            case .paused: summary.dueAt = tools.now + Self.quietInterval
            case .caughtUp(let ends, let dueAt):
                summary.marks = ends.inputs.map { SourceCluster.mark(of: $0.partitions) }
                let review = tools.now + (isActive ? Self.reviewInterval : Self.quietInterval)
                summary.dueAt = min(review, dueAt ?? review)
                if isAggregate, isActive {
                    summary.watch = InputWatch(earliest: earliest, inputs: ends.inputs)
                }
            }
            summary.isResident = isActive && mayStayResident
            if !isActive { await runner.rest() } else if !mayStayResident { await runner.unload() }
        } catch is RoundEnd {
            await runner.unload()
            summary.dueAt = retries.backOff(at: tools.now, atMost: .seconds(1))
        } catch {
            await runner.close()
            if !Task.isCancelled { summary.dueAt = await note(error, of: derived) }
        }
        summary.state = state
        summary.backlog = await runner.backlog
        summary.residentByteCount = await runner.residentByteCount
        return summary
    }

    private func runner(of derived: DerivedTopic) async -> DerivedRunner {
        if let runner, runner.derived == derived { return runner }
        await runner.take()?.close()
        let new = DerivedRunner(derived, in: context)
        runner = new
        retries = RetryTimer()
        state = .starting
        return new
    }

    /// - Returns: The time of the next attempt.
    private func note(_ error: any Error, of derived: DerivedTopic) async -> Instant {
        let trouble = DerivedTrouble(error)
        let since = retries.failingSince ?? tools.now
        retries.failingSince = since
        if trouble.kind == .fault {
            tools.counters.withLock { $0[derived].failedRoundCount += 1 }
            guard tools.now - since >= tools.lease / 3 else {
                return retries.backOff(at: tools.now, atMost: .seconds(1))
            }
            tools.log.warning("derived topic \(derived.id) cannot continue: \(error)", limitedBy: derived.id)
        }
        // The next attempt reports it again, and the renewal of the lease logs why the rows cannot be changed.
        try? await report(trouble.state, because: trouble.cause, of: derived)
        switch trouble.kind {
        case .hold: return retries.backOff(at: tools.now, atMost: .seconds(2))
        case .fault, .obstacle: return retries.backOff(at: tools.now, atMost: .seconds(10))
        case .query: return tools.now + Self.quietInterval
        }
    }

    private func report(_ state: DerivedState, because cause: String? = nil, of derived: DerivedTopic) async throws {
        self.state = state
        let report = DerivedStatus.Report(revision: derived.revision, state: state, cause: cause)
        let worker = tools.id
        guard try await context.rows.read({ try $0.derived.status(of: derived).reports[worker] }) != report else {
            return
        }
        try await context.rows.changeStatus(of: derived) { $0.reports[worker] = report }
    }
}
