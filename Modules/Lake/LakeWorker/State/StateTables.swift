// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeFiles
internal import LakeTail
internal import ObjectStorage
internal import Primitives
internal import Tenancy

/// One version of a current state: the table that readers get, and the basis from which it is made.
struct StateTables {
    let served, basis: IcebergTable

    var progress: StateProgress { StateProgress(summary: basis.summary) }

    /// The basis's rows that have a value in this column.
    func count(_ tally: StateLayout.Tally) throws -> Int64 {
        let id = tally.id
        return try basis.files.reduce(0) { try $0 + Int64($1.filledCounts(of: [id])[0]) }
    }

    /// Nil if there are none.
    func doubts() throws -> StateDoubts? {
        var doubts = StateDoubts()
        doubts.displacedCount = try count(.displaced)
        doubts.nulledCount = try count(.nulled)
        let id = StateLayout.Tally.time.id
        if let oldest = basis.files.compactMap({ $0.range(ofLong: id)?.lowerBound }).min() {
            let progress = progress
            doubts.hasFormerKeys = progress.keyFields.isAfter(oldest)
            doubts.hasFormerColumns = progress.jsonFields.isAfter(oldest) || progress.rowFields.isAfter(oldest)
            if doubts.hasFormerColumns, !progress.jsonFields.isAfter(oldest) {
                let steady = SteadyColumns(progress.steadyColumns, for: progress.rowFields)
                let others = steady?.others(in: served.metadata.schema)
                doubts.formerColumns = others?.isEmpty == true ? nil : others
            }
        }
        return doubts == StateDoubts() ? nil : doubts
    }
}

/// A file of a state is gone or damaged, so the state has to be computed again.
struct LostStateFault: Error {
    let cause: any Error

    static func guarding<Value>(_ read: () async throws -> Value) async throws -> Value {
        do { return try await read() } catch {
            throw error is DamagedFileFault || (error as? ObjectStoreFault)?.kind == .missing
                ? Self(cause: error) : error
        }
    }
}

extension TableRound {
    /// The version that the head names; nil if there is none.
    func stateTables() async throws -> StateTables? {
        guard let served = head.current?.metadataFile, let basis = head.current?.basisFile else { return nil }
        let lake = tools.lake
        let known = memory.current.tables
        memory.current.tables = try await LostStateFault.guarding {
            try await StateTables(
                served: lake.table(at: lake.url(of: served), reusing: known?.served),
                basis: lake.table(at: lake.url(of: basis), reusing: known?.basis))
        }
        return memory.current.tables
    }

    func stateEngine(for history: IcebergTable) throws -> any StateEngine {
        guard let layout = StateLayout(of: history.metadata.schema) else {
            throw TablePause(cause: "files", reason: "The table has no hashes of its keys yet.")
        }
        return try tools.parquet.stateEngine(layout)
    }

    func download(_ files: [DataFile]) async throws -> [any LocalFile] {
        var copies: [any LocalFile] = []
        for file in files { copies.append(try await download(file)) }
        return copies
    }

    /// Writes the next version of both tables, and moves the head to them in one write. Each keeps one snapshot, since
    /// a snapshot may be a whole copy.
    func commitState(
        served: TableChange, basis: TableChange, on base: StateTables, edit: (inout LakeCurrent) -> Void = { _ in }
    )
        async throws
    {
        func prepare(_ change: TableChange, on table: IcebergTable) async throws -> IcebergTable {
            var change = change
            change.forgetsHistory = true
            return try await uploading { try await $0.prepare(change, on: table, at: wallClock) }
        }
        let next = try await StateTables(
            served: prepare(served, on: base.served), basis: prepare(basis, on: base.basis))
        var state = head.current ?? LakeCurrent()
        state.metadataFile = try tools.lake.name(of: next.served.metadataPath)
        state.basisFile = try tools.lake.name(of: next.basis.metadataPath)
        state.recordCount = Int64(next.served.recordCount)
        state.fileCount = next.served.fileCount
        state.byteCount = Int64(next.served.byteCount)
        state.basisByteCount = Int64(next.basis.byteCount)
        state.incompleteCount = try next.count(.incomplete)
        state.doubts = try next.doubts()
        state.trouble = nil
        edit(&state)
        try await write { $0.current = state }
        memory.current.tables = next
    }

    /// Deletes at once every file of the state that the head does not reach.
    func purgeState() async throws {
        try await FolderCheck(self).require()
        do {
            if let tables = try await stateTables() {
                for table in [tables.served, tables.basis] { try await tools.lake.sweep(state: table, isErasing: true) }
                return
            }
        } catch is LostStateFault {
            try await write { $0.current?.discard() }
        }
        memory.current = CurrentMemory()
        let names = try await tools.lake.stateObjects(inFolder: head.folder)
        guard !names.isEmpty else { return }
        // After this write, no other worker can commit a file of the list.
        try await write { $0.purgeCount += 1 }
        for name in names { try await tools.lake.store.delete(name) }
    }
}

extension [DataFile] {
    /// The first files, as many as one run of DuckDB should get.
    var firstBatch: [DataFile] {
        var byteCount = 0
        let batch = prefix(64).prefix { file in
            defer { byteCount += file.byteCount }
            return byteCount < 32 << 20
        }
        return Array(batch)
    }
}
