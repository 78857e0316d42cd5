// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeFiles
internal import LakeRows
internal import LakeTail
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Tenancy

/// What the current state of a table keeps between its rounds.
struct CurrentMemory {
    /// As last loaded or committed.
    var tables: StateTables?
    var pass: StatePass?
    /// No pass begins or continues before this time.
    var restsUntil: Instant?
    /// A version, and when the queries of all earlier ones are taken to be over.
    var sweep: (tables: StateTables, at: Instant)?
    /// The metadata file of the latest version that has been in `sweep`.
    var sweptFile: String?
    var retention = StateRetention.Memory()
}

/// The step that keeps a table's second table, which has one row for each key. Its faults show in the head, and do not
/// keep records from the history.
///
/// - SeeAlso: docs/guides/tables.md; docs/contributing/decisions/0062-current-state.md
struct CurrentState {
    private static let restMax = Duration.seconds(15)
    private static let pauseAfterFault = Duration.seconds(10)
    /// Each version may replace all files, so the delay of the history's files would keep too many copies.
    private static let deleteDelayMax = Duration.seconds(300)

    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    private var memory: TableMemory { round.memory }
    private var isOn: Bool { round.entry.table.current == true }

    /// Nil while there is nothing to do.
    func dueAt(from now: Instant) -> Instant? {
        let state = round.head.current
        guard isOn || state != nil && round.tools.store.mayDelete else { return nil }
        // Retention must not drop rows while a basis still has them.
        guard isOn || state?.basisFile == nil else { return now }
        let hasWork = !isOn || isBehind || state?.trouble != nil
        let sweepAt = memory.current.sweep?.at ?? (memory.current.sweptFile == state?.metadataFile ? nil : now)
        return (hasWork ? now : sweepAt).map { max($0, memory.current.restsUntil ?? $0) }
    }

    /// It waits until the history is complete up to a new time, so that readers rarely see a part of a snapshot.
    private var isBehind: Bool {
        let head = round.head
        guard head.custody.debts.isEmpty, head.completeUntil != nil, head.current?.historyFile != head.metadataFile
        else { return false }
        return memory.current.pass != nil || memory.reading.goal == nil
            || head.current?.completeUntil != head.completeUntil
    }

    func run() async throws {
        do {
            guard isOn else { return try await remove() }
            if isBehind { try await advance() }
            try await sweep()
            try await round.write { $0.current?.trouble = nil }
        } catch {
            guard !(error is RoundEnd), !Task.isCancelled else { throw error }
            round.tools.log.warning(
                "the current state of table \(round.entry.table.fullName) is not updated: \(error)", limitedBy: "lake")
            // A merge and a sweep have taken a file of the history.
            if (error as? ObjectStoreFault)?.kind == .missing { memory.current.pass = nil }
            memory.current.restsUntil = round.now + Self.pauseAfterFault
            var state = round.head.current ?? LakeCurrent()
            if error is LostStateFault { state.discard() }
            state.trouble =
                "The current state is not updated. \(TablePause((error as? LostStateFault)?.cause ?? error).reason)"
            try await round.write { $0.current = state }
        }
    }

    private func advance() async throws {
        let end = round.now + TableRound.sliceDuration
        if memory.current.pass?.base.basis.metadataPath != round.head.current?.basisFile.map(round.tools.lake.url) {
            memory.current.pass = nil
        }
        if memory.current.pass == nil {
            let next = try await nextPass()
            memory.current.pass = next
        }
        guard let pass = memory.current.pass else { return }
        while try await !pass.step(in: round) {
            guard round.now < end else { return }
        }
        memory.current.pass = nil
        rest(afterPassOf: round.now - pass.beganAt)
    }

    /// The next pass begins with a fresh history, so that the table's lag does not add to the time of two long passes.
    private func rest(afterPassOf duration: Duration) {
        let end = round.now + min(duration / 2, Self.restMax)
        memory.current.restsUntil = end
        guard duration > .seconds(round.entry.table.lagSeconds) else { return }
        memory.reading.dueAt = memory.reading.dueAt.map { min($0, end) }
    }

    /// Nil if the history has no new row and no new mark.
    private func nextPass() async throws -> StatePass? {
        if round.head.current?.basisFile == nil { _ = try await TableIdentity(round).completeKeyHashes() }
        guard let history = try await round.table() else { return nil }
        let positions = try await round.positions()
        let engine = try round.stateEngine(for: history)
        if try await round.stateTables().map({ continues($0, by: engine.layout, in: positions.generation) }) != true {
            try await begin(engine.layout, at: StateProgress(engine.layout, generation: positions.generation))
        }
        guard let tables = try await round.stateTables() else { return nil }
        // A migration marks columns without adding a row.
        let marked = [tables.served.metadata.schema, engine.layout.schema].map { $0.markedColumns.map(\.field) }
        guard tables.progress.offsets == positions.nextOffsets, round.head.current?.completeUntil != nil,
            marked[0] == marked[1]
        else {
            return StatePass(from: tables, to: history, at: positions, by: engine, in: round)
        }
        try await round.write { [head = round.head] in
            $0.current?.historyFile = head.metadataFile
            $0.current?.completeUntil = head.completeUntil
        }
        return nil
    }

    private func continues(_ tables: StateTables, by layout: StateLayout, in generation: Int) -> Bool {
        let served = tables.served.metadata
        return tables.progress.continues(served.schema, by: layout, generation: generation)
            && !round.tools.lake.hasMoved(served)
    }

    /// Commits two empty tables. Their versions continue from the head's, which no earlier state has passed. So a sweep
    /// for an earlier state takes none of their files.
    private func begin(_ layout: StateLayout, at start: StateProgress) async throws {
        try await round.write { $0.current?.discard() }
        if round.tools.store.mayDelete { try await round.purgeState() }
        func table(_ part: StateFolder, _ schema: IcebergSchema) -> IcebergTable {
            let head = round.head
            return IcebergTable(
                unpartitioned: schema,
                uuid: "\(fingerprint(of: (head.id + part.rawValue).utf8).prefix(8))\(head.id.dropFirst(8))",
                location: round.tools.lake.url(of: head.folder + part.rawValue), afterVersion: head.version)
        }
        let empty = StateTables(served: table(.current, layout.schema), basis: table(.basis, StateLayout.bookkeeping))
        try await round.commitState(served: TableChange(), basis: TableChange(summary: start.summary), on: empty)
    }

    private func sweep() async throws {
        if let sweep = memory.current.sweep, sweep.at <= round.now {
            // Queries read the basis too, to put the newest changes on top.
            for table in [sweep.tables.served, sweep.tables.basis] { try await self.sweep(state: table) }
            memory.current.sweep = nil
        }
        guard memory.current.sweep == nil, memory.current.sweptFile != round.head.current?.metadataFile else { return }
        if let tables = try await round.stateTables() {
            let delay = min(.milliseconds(round.tools.settings[.lakeDeleteDelayMilliseconds]), Self.deleteDelayMax)
            memory.current.sweep = (tables, round.now + delay)
        }
        memory.current.sweptFile = round.head.current?.metadataFile
    }

    /// What has to stay until the lake is claimed goes with the first sweep afterwards.
    private func sweep(state table: IcebergTable) async throws {
        try await round.tools.lake.sweep(state: table, where: round.tools.store.allowsDeleting)
    }

    private func remove() async throws {
        if round.head.current?.basisFile != nil { try await round.write { $0.current?.discard() } }
        try await round.purgeState()
        try await round.write { $0.current = nil }
    }
}
