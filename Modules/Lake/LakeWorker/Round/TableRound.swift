// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeFiles
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Tenancy

/// One table during one round: what the round began from, and the commits by which it changes the table.
final class TableRound {
    /// Half of the time after which portals report that the head's worker is gone.
    private static let desertionMilliseconds: Int64 = 30_000

    let tools: WorkerTools
    let rows: WorkerRows
    let source: SourceCluster
    let memory: TableMemory
    /// Its head follows the round's own writes.
    private(set) var entry: LakeEntry
    /// Its `error` says if the topic does not exist.
    let topic: Admin.TopicDescription
    /// A time before the topic was described.
    let began: Timestamp
    let masking: TopicMasking
    /// The data files that no commit has taken yet.
    private var uploads: [DataFile] = []
    /// Set while the worker is entered in `LakeUploads`, and the store has confirmed all that it has sent since.
    private var enteredAt: Instant?
    /// The count of `CommitAttempts` at the latest entry.
    private var attempt = 0

    var head: LakeHead { entry.head }
    var now: Instant { tools.now }
    var wallClock: Timestamp { tools.wallClock }

    init(
        _ entry: LakeEntry, topic: Admin.TopicDescription, began: Timestamp, from source: SourceCluster,
        memory: TableMemory, rows: WorkerRows, tools: WorkerTools
    ) {
        (self.entry, self.topic, self.began) = (entry, topic, began)
        (self.source, self.memory, self.rows, self.tools) = (source, memory, rows, tools)
        masking =
            memory.cache.masking
            ?? TopicMasking(of: entry.table.topic, source.brokers.registry, salt: tools.runtime.randomNumber())
        memory.cache.masking = masking
    }

    /// Leaves nothing behind that no commit has taken: it may hold records that an erasure is waiting for.
    func close() async {
        // A sweep deletes what stays here.
        if !uploads.isEmpty, (try? await FolderCheck(self).mayHaveTwin()) == false {
            for file in uploads { try? await tools.lake.store.delete(tools.lake.name(of: file.path)) }
        }
        guard enteredAt != nil else { return }
        // If this fails, the next heartbeat ends the entry.
        try? await rows.change { [head, tools] in try $0.changeUploads(to: head.id, tools) { $0.leave(tools.id) } }
    }

    // MARK: The committed table

    /// The version that the head names; nil before the first commit.
    func table() async throws -> IcebergTable? {
        guard let url = head.metadataFile.map(tools.lake.url) else { return nil }
        if memory.cache.table?.metadataPath != url {
            memory.cache.table = try await tools.lake.table(at: url, reusing: memory.cache.table)
        }
        return memory.cache.table
    }

    /// The version on which the next commit builds. Before the first one, it is an empty table with this schema.
    func base(orNewWith schema: IcebergSchema) async throws -> IcebergTable {
        try await table()
            ?? IcebergTable(uuid: head.id, location: tools.lake.url(of: String(head.folder.dropLast())), schema: schema)
    }

    func positions() async throws -> TablePositions {
        if let known = memory.cache.positions, known.file == head.metadataFile { return known.value }
        guard let positions = TablePositions(summary: try await table()?.summary ?? [:]) else {
            throw TablePause(cause: "files", reason: "The table's snapshot has no valid offsets. Rebuild the table.")
        }
        // Another worker has committed, or this one has just begun.
        memory.cache.positions = head.metadataFile.map { ($0, positions) }
        memory.cache.writer = nil
        memory.widening.checkedWish = nil
        memory.reading.verifiedEpochs = [:]
        memory.upkeep.sweeps.noteGarbage(at: now)
        return positions
    }

    // MARK: Data files

    func download(_ file: DataFile) async throws -> any LocalFile {
        try await tools.parquet.file(of: tools.lake.read(file))
    }

    /// If DuckDB runs out of memory, later rounds give it fewer lines at a time.
    func write(lines: any LocalFile, schema: IcebergSchema) async throws -> NewFile {
        do { return try await tools.parquet.write(lines: lines, schema: schema) } catch DuckDBFault.outOfMemory {
            memory.reading.sliceByteCount = max(memory.reading.sliceByteCount / 2, 1 << 20)
            throw DuckDBFault.outOfMemory
        }
    }

    /// Copies a local file to the lake. Only a commit on `base` can take it.
    func upload(_ written: NewFile, day: Int, for base: IcebergTable) async throws -> DataFile {
        let file = try await uploading {
            try await $0.put(
                written.content.read(), day: day, recordCount: written.recordCount, columns: written.columns, for: base)
        }
        uploads.append(file)
        return file
    }

    /// Leaves uploads for the commit of a later round. If another commit comes first, the next sweep deletes them.
    func keepUploads(_ files: [DataFile]) { uploads.removeAll(where: files.contains) }

    /// Every write to the table's folder goes through here, so that erasures know what may still arrive.
    func uploading<Value>(_ send: (LakeStore) async throws -> Value) async throws -> Value {
        let known = enteredAt.take()
        let entry = known.flatMap { now - $0 < LakeUploads.permit / 2 ? $0 : nil } ?? now
        if entry != known {
            // After the new count, the commit of another installation would pass for a failed one of this.
            try await FolderCheck(self).require()
            attempt = try await rows.change { [head, tools] draft in
                guard try draft.find(LakeHead.self, head.id)?.version == head.version else { throw RoundEnd.overtaken }
                try draft.changeUploads(to: head.id, tools) {
                    if known != nil { $0.leave(tools.id) }
                    $0.enter(tools.id, at: tools.wallClock)
                }
                return try draft.countAttempt(on: head.id)
            }
        }
        var lake = tools.lake
        lake.mayUpload = { [tools] in tools.now < entry + LakeUploads.permit }
        memory.upkeep.sweeps.noteGarbage(at: now)
        let value = try await send(lake)
        enteredAt = entry
        return value
    }

    func expectsUploads() async throws -> Bool { try await rows.expectUploads(to: head.id, tools) }

    // MARK: Commits

    /// Writes the table's next version, and makes it the head's if the head is still the one that this round knows.
    ///
    /// - Parameters:
    ///   - change: The first one of a table has its schema.
    ///   - warrant: Needed by a change that removes files or columns.
    ///   - positions: Nil to keep the table's.
    ///   - edit: Changes the head in the same write.
    /// - Throws: `RoundEnd.overtaken` if another commit came first.
    func commit(
        _ change: TableChange, warrant: Warrant? = nil, positions: TablePositions? = nil, readByteCount: Int = 0,
        head edit: (inout LakeHead) -> Void = { _ in }
    ) async throws {
        var (change, next) = (change, head)
        let positions = if let positions { positions } else { try await self.positions() }
        change.summary.merge(positions.summary) { $1 }
        change.snapshotPolicy = tools.snapshotPolicy
        if head.metadataFile == nil {
            change.summary.merge(lineage(after: change.summary).summary) { $1 }
            // A fork keeps the record of its source, which may be the later one.
            let key = RetentionRecord.summaryKey
            change.summary[key] = change.summary[key] ?? RetentionSetting(of: entry.table)?.text
        }
        change.summary[TableLineage.topicKey] = "\(entry.table.topicID)"
        change.summary[TableLineage.topicNameKey] = head.topic
        let base = try await base(orNewWith: change.schema ?? IcebergSchema(fields: []))
        if let objection = Warrant.objection(to: change, of: base.metadata.schema, under: warrant, head.custody.masking)
        {
            let reason = "The lake worker has refused a commit that would lose data. Its log says why."
            throw TablePause(cause: "worker", reason: reason, details: objection)
        }
        // A mask that drops columns makes room for the fields that have had none.
        let makesRoom =
            warrant != .widening && head.errorCount > 0 && change.schema?.dropsValues(of: base.metadata.schema) == true
            && OwnColumn.hasInferredColumns(base.metadata.schema)
        if makesRoom { memory.widening.checkedWish = nil }
        if base.isWidened, !makesRoom { change.summary[Widening.versionKey] = "\(base.metadata.version + 1)" }
        let table = try await uploading { lake in
            change.summary[CommitAttempts.summaryKey] = "\(attempt)"
            return try await lake.prepare(change, on: base, at: wallClock)
        }
        let file = try tools.lake.name(of: table.metadataPath)
        (next.metadataFile, next.snapshotID, next.committedAt) = (file, table.metadata.currentSnapshot?.id, wallClock)
        (next.recordCount, next.byteCount) = (Int64(table.recordCount), Int64(table.byteCount))
        next.fileCount = table.fileCount
        next.noteBeginning(of: table)
        if let state = head.current, state.historyFile == head.metadataFile, state.completeUntil != nil {
            // Until this commit, the state was as complete as its history.
            next.current?.completeUntil = [state.completeUntil, head.completeUntil, memory.quiet?.checkedAt]
                .compactMap(\.self).max()
        }
        if change.schema != nil || change.forgetsHistory {
            next.noteCoverage(of: table)
        } else if ColumnCoverage.hasRawValues(change.added, table.metadata.schema) {
            next.hasRawValues = true
        }
        // What an erasure or a mask takes from the history has to leave the current state too.
        if change.forgetsHistory, !change.removed.isEmpty || table.metadata.schema != base.metadata.schema {
            next.current?.discard()
        }
        edit(&next)
        precondition(next.metadataFile == file, "table \(head.id) commits \(file), and its head names another file")
        let taken = Set(change.added.map(\.path))
        do { try await write(next, readByteCount: readByteCount) } catch {
            // The next round reads the head, and so learns the outcome. Until then these files may be the table's.
            if !(error is RoundEnd) { uploads.removeAll { taken.contains($0.path) } }
            throw error
        }
        uploads.removeAll { taken.contains($0.path) }
        if change.schema != nil, change.schema?.fields != memory.cache.writer?.value.schema.fields {
            memory.cache.writer = nil
        }
        memory.cache.table = table
        memory.cache.positions = (file, positions)
        memory.upkeep.mergeAt = memory.upkeep.mergeAt ?? now
        tools.counters.withLock { $0.commitCount += 1 }
    }

    /// Changes the head alone, and writes nothing if that changes nothing.
    ///
    /// A write just to take the table over would end the commit of a worker that also takes itself for the keeper. The
    /// two would do that to each other for as long as they disagree. So it waits until the head's worker is long gone.
    func write(head edit: (inout LakeHead) -> Void) async throws {
        var next = head
        edit(&next)
        let isDeserted =
            head.worker != tools.id
            && entry.lease?.isLive(at: began.advanced(byMilliseconds: -Self.desertionMilliseconds)) != true
        if next != head || isDeserted { try await write(next, readByteCount: 0) }
    }

    private func write(_ next: LakeHead, readByteCount: Int) async throws {
        // With another version, the write could replace a commit that this round has not seen.
        precondition(next.id == head.id, "the round of table \(head.id) writes the head of \(next.id)")
        precondition(
            next.version == head.version, "table \(head.id) writes from version \(next.version) of \(head.version)")
        let endsUploads = enteredAt.take() != nil
        entry.head = try await HeadWriter(rows: rows, tools: tools, memory: memory)
            .write(next, readByteCount: readByteCount, endsUploads: endsUploads)
    }

    /// Deletes the files that the table does not use.
    ///
    /// - Parameter now: Whether to break the queries that are still reading them.
    func sweep(now: Bool) async throws {
        guard let table = try await table() else { return }
        let delay = Int64(tools.settings[.lakeDeleteDelayMilliseconds])
        let since: Timestamp? = now || delay == 0 ? nil : wallClock.advanced(byMilliseconds: -delay)
        try await FolderCheck(self).require()
        if now { try await purgeState() }
        let count = try await tools.lake.sweep(table, unusedSince: since)
        tools.counters.withLock { $0.deletedFileCount += count }
        if count > 0 { tools.log.info("removed \(count) files that table \(entry.table.fullName) no longer uses") }
    }
}

extension TableChange {
    fileprivate static let beginningKey = "myelin.lacks-records-before"

    /// The commit also sets `LakeHead.lacksRecordsBefore`.
    mutating func note(lackOfRecordsBefore time: Timestamp) { summary[Self.beginningKey] = "\(time.rawValue)" }
}

extension LakeHead {
    mutating func noteBeginning(of table: IcebergTable) {
        guard let time = table.summary[TableChange.beginningKey].flatMap({ Int64($0) }) else { return }
        lacksRecordsBefore = Timestamp(rawValue: time)
    }

    mutating func noteCoverage(of table: IcebergTable) {
        let schema = table.metadata.schema
        note(splits: ColumnCoverage.splits(in: schema), hasRawValues: ColumnCoverage.hasRawValues(table.files, schema))
    }
}

/// The one conditional write on which every change of a table depends.
struct HeadWriter {
    let rows: WorkerRows
    let tools: WorkerTools
    let memory: TableMemory

    /// - Parameter head: It has the version that the stored one must have.
    /// - Returns: The head as it is stored.
    func write(_ head: LakeHead, readByteCount: Int = 0, endsUploads: Bool = false) async throws -> LakeHead {
        var next = head
        next.worker = tools.id
        if next.state != .current || next.quietRun != tools.run { next.quietRun = nil }
        if next.quietRun == nil, let checkedAt = memory.quiet?.checkedAt {
            next.completeUntil = max(next.completeUntil ?? checkedAt, checkedAt)
        }
        let stored = try await rows.change { [next, tools] draft -> LakeHead? in
            if endsUploads { try draft.changeUploads(to: next.id, tools) { $0.leave(tools.id) } }
            guard let known = try draft.find(LakeHead.self, next.id), known.version == next.version else { return nil }
            return try draft.lake.store(next, readByteCount: Int64(readByteCount))
        }
        guard let stored else { throw RoundEnd.overtaken }
        precondition(stored.version > next.version, "table \(next.id) stays at version \(stored.version) after a write")
        memory.head = stored
        if stored.quietRun == nil { memory.quiet = nil }
        return stored
    }
}
