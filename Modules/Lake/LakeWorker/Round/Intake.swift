// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import MyelinClient
internal import NodeRuntime
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
internal import Synchronization
internal import Tenancy
internal import WireProtocol

/// The part of a round that brings a topic's next records into its table.
struct Intake {
    /// A table is behind when it is this much older than its setting allows.
    private static let slackMilliseconds: Int64 = 10_000
    /// Whether rows may have unchecked keys. A restored head can be older than those rows.
    static let visibleKeysKey = "myelin.visible-keys"

    let round: TableRound
    /// The topic's masked fields.
    let masks: [String]

    private var memory: TableMemory { round.memory }
    private var partitions: [Admin.PartitionInfo] { round.topic.partitions }
    private var lag: Duration { .seconds(round.entry.table.lagSeconds) }

    /// Commits at most once, and sets the time of the next reading.
    func run() async throws {
        try round.tools.parquet.require()
        let committed = try await round.positions()
        var obstacle: (any Error)? = partitions.lazy.compactMap(\.error).first
        if let obstacle, committed.count == 0 { throw obstacle }
        var positions = committed
        var gaps = positions.align(with: partitions, at: round.wallClock)
        let startsLate = committed.count == 0 && positions.offsets.contains { $0 > .zero }
        if memory.reading.goal == nil, obstacle == nil {
            memory.reading.goal = .init(time: round.began, setAt: round.now, ends: partitions.map(\.highWatermark))
        }
        try await round.askRegistry(round.masking.refresh)
        let unread = unread(after: positions)
        if obstacle == nil, !unread.isEmpty { positions.forgetEpochs(settledIn: partitions) }
        let isUnchanged = unread.isEmpty && positions == committed
        if isUnchanged, memory.reading.registryPosition == round.masking.registry?.position {
            return try await conclude(at: positions, isCut: false, obstacle, by: nil)
        }
        let writer = try await preparedWriter()
        var slice = try await read(unread, after: positions, by: writer)
        let custody = try await slice.maskLetters()
        obstacle = slice.obstacle ?? obstacle
        guard slice.positions != committed else {
            return try await conclude(at: committed, isCut: false, obstacle, by: nil)
        }
        gaps += compactedGaps(in: slice, after: positions)
        var change = try await self.change(adding: slice, by: writer)
        if startsLate { change.note(lackOfRecordsBefore: round.wallClock) }
        try await conclude(at: slice.positions, isCut: slice.isCut, obstacle) { [slice, gaps, change] progress in
            try await round.commit(change, positions: slice.positions, readByteCount: slice.readByteCount) { head in
                if !gaps.isEmpty { head.note(gaps) }
                head.errorCount += Int64(slice.errorCount)
                head.outcomes = RecentOutcomes.adding(
                    Int64(slice.recordCount), failed: Int64(slice.errorCount - slice.misfitCount), to: head.outcomes)
                head.custody = custody
                if slice.recordCount > 0 { head.hasUnmappedSchema = slice.refusal != nil ? true : nil }
                TableProtection.noteCommit(in: &head, isMasked: !masks.isEmpty || !writer.learnedMasks.isEmpty)
                progress(&head)
            }
        }
        report(slice, gaps)
    }

    /// Notes in the head that records wait while the table is rewritten.
    func pause() async throws {
        try await conclude(
            at: round.positions(), isCut: true, partitions.lazy.compactMap(\.error).first,
            delay: "Its files are being rewritten, because a column gets another type.", by: nil)
    }

    // MARK: Masks

    /// A new tag may hide no column, and yet a value in the keys, headers, maps or bytes of earlier rows.
    func requireRemasking(for learned: [String]) async throws {
        guard !learned.isEmpty, let table = try await round.table(), !table.obeys(learned, under: round.head) else {
            return
        }
        try await TableProtection(round).owe(learnedMasks: learned, in: table)
        throw RoundEnd.unfinished
    }

    /// The masks that all rows obey once the table has this writer's.
    func maskSummary(of writer: RowWriter, after base: IcebergTable) -> [String: String] {
        var learned = writer.learnedMasks
        if round.head.custody[owes: .masks] {
            learned = base.masks(under: IcebergTable.learnedMasksKey).filter {
                learned.contains($0) || learned == ["*"]
            }
        }
        return [
            IcebergTable.masksKey: round.head.maskedFields.joined(separator: "\n"),
            IcebergTable.learnedMasksKey: learned.joined(separator: "\n"),
            IcebergTable.usedSchemasKey: IcebergTable.text(
                listing: writer.usedSchemas ?? [], isComplete: !base.hasUnlistedSchemas),
            Self.visibleKeysKey: "\(round.head.custody.masking.visibleKeys != nil)",
        ]
    }

    // MARK: Reading

    /// The partitions with new records. Those that keep the table from its goal come first, and all take turns.
    private func unread(after positions: TablePositions) -> [Int] {
        let ends = memory.reading.goal?.ends ?? []
        let unread = partitions.indices.map { ($0 + memory.reading.cursor) % partitions.count }.filter {
            partitions[$0].error == nil && positions[$0].offset < partitions[$0].lastStableOffset
        }
        func isOwed(_ index: Int) -> Bool { index < ends.count && positions[index].offset < ends[index] }
        return unread.filter(isOwed) + unread.filter { !isOwed($0) }
    }

    /// A slice whose lines all fit the writer's columns, as the table's files do.
    private func read(_ unread: [Int], after positions: TablePositions, by writer: RowWriter) async throws -> Slice {
        while true {
            let wideningCount = writer.wideningCount
            var slice = Slice(after: positions, in: round, by: writer)
            try await slice.read(unread)
            try await requireRemasking(for: writer.learnedMasks)
            try await Widening(round).require(for: writer)
            if writer.wideningCount == wideningCount { return slice }
        }
    }

    func preparedWriter() async throws -> RowWriter {
        let identity = try await TableIdentity(round).load()
        if memory.cache.writer?.masks != masks {
            let table = try await round.table()
            // An earlier release may not have noted this, and the topic may get no further record.
            if let table { try await round.write { $0.noteCoverage(of: table) } }
            let writer = RowWriter(of: round.topic.name, continuing: table, round.head, masks: masks)
            memory.cache.writer = (masks, writer)
        }
        guard let writer = memory.cache.writer?.value else { preconditionFailure("a table without a writer") }
        writer.follow(RowRules(of: round.topic, round.entry, identity: identity))
        try await writer.prepare(round.masking) { try await round.askRegistry(round.masking.resolve) }
        memory.reading.registryPosition = round.masking.registry?.position
        return writer
    }

    // MARK: Writing

    private func change(adding slice: Slice, by writer: RowWriter) async throws -> TableChange {
        let (schema, base) = (writer.schema, try await round.base(orNewWith: writer.schema))
        var change = TableChange()
        if round.head.metadataFile == nil || schema.fields != base.metadata.schema.fields { change.schema = schema }
        change.summary = maskSummary(of: writer, after: base).merging(Widening(round).summary(after: base)) { $1 }
        var rowFields = FieldChange(base.summary[FieldChange.summaryKey])
        var steady = SteadyColumns(base.summary[SteadyColumns.summaryKey], for: rowFields, seeing: slice.rowTimes)
        if let names = slice.commonRowNames { steady?.keep(names, of: schema) }
        rowFields.note(slice.rowTimes)
        change.summary[SteadyColumns.summaryKey] = steady?.text(for: rowFields)
        change.summary[FieldChange.summaryKey] = rowFields.text
        for (day, lines) in slice.linesByDay.sorted(by: { $0.key < $1.key }) {
            let written = try await round.write(lines: round.tools.parquet.file(ofLines: lines), schema: schema)
            change.added.append(try await round.upload(written, day: day, for: base))
        }
        let count = change.added.reduce(0) { $0 + $1.recordCount }
        guard count == slice.recordCount else {
            throw DuckDBFault.failed("it has written \(count) rows for \(slice.recordCount) records")
        }
        return change
    }

    /// Notes in the head how complete the table is at these positions.
    ///
    /// - Parameters:
    ///   - delay: Why the table is behind, if it is.
    ///   - commit: Writes the head with the given change; nil if the round has nothing to commit.
    private func conclude(
        at positions: TablePositions, isCut: Bool, _ obstacle: (any Error)?, delay: String? = nil,
        by commit: (((inout LakeHead) -> Void) async throws -> Void)?
    ) async throws {
        let pause = obstacle.map {
            $0 as? TablePause
                ?? TablePause($0, "source", "A partition of the topic cannot be read. 'myelin doctor' says why.")
        }
        let distance = positions.distance(to: partitions.map(\.highWatermark))
        let isComplete = distance == 0 && obstacle == nil
        let reached = memory.reading.goal.flatMap { isComplete || positions.distance(to: $0.ends) == 0 ? $0 : nil }
        let known = [round.head.completeUntil, memory.quiet?.checkedAt, isComplete ? round.began : reached?.time]
        let completeUntil = known.compactMap(\.self).max()
        let allowance = Int64(round.entry.table.lagSeconds) * 1_000 + Self.slackMilliseconds
        let isLate = (completeUntil ?? round.head.createdAt).advanced(byMilliseconds: allowance) < round.wallClock
        let isQuiet = isComplete && commit == nil && !isLate
        func progress(_ head: inout LakeHead) {
            guard !isQuiet || head.quietRun != round.tools.run else { return }
            head.state = completeUntil == nil ? .backfilling : isLate ? .behind : .current
            if isLate, pause != nil { head.state = .stopped }
            (head.completeUntil, head.lagRecords) = (completeUntil, distance)
            head.quietRun = isQuiet ? round.tools.run : nil
            let isHeld = !isCut && reached == nil
            let delay = isHeld ? "A transaction in the topic is still open." : delay
            (head.cause, head.reason) = isLate ? (pause?.cause, pause?.reason ?? delay) : (nil, nil)
        }
        if isQuiet { memory.quiet = .init(checkedAt: round.began, mark: SourceCluster.mark(of: partitions)) }
        if let commit {
            try await commit(progress)
        } else {
            // While a transaction stays open, only the backlog changes, and that is not worth a write.
            try await round.write { head in
                let before = head
                progress(&head)
                if (head.state, head.completeUntil) == (before.state, before.completeUntil) {
                    head.lagRecords = before.lagRecords
                }
            }
        }
        if let pause { round.tools.log.warning("table \(round.entry.table.fullName): \(pause)", limitedBy: "lake") }
        planNextReading(after: reached, isCut: isCut, isQuiet: isQuiet)
    }

    private func planNextReading(after reached: ReadingMemory.Goal?, isCut: Bool, isQuiet: Bool) {
        memory.retries.failingSince = nil
        guard reached != nil || isCut else {
            return memory.reading.dueAt = memory.retries.backOff(at: round.now, atMost: min(lag, .seconds(60)))
        }
        memory.retries = RetryTimer()
        guard let reached else { return memory.reading.dueAt = nil }
        // The next reading probably takes as long as this one, and has to be over within the lag.
        let took = round.now - reached.setAt
        memory.reading.goal = nil
        memory.reading.dueAt = isQuiet ? nil : reached.setAt + lag - took
    }

    private func report(_ slice: Slice, _ gaps: [LakeHead.Gap]) {
        let (tools, name) = (round.tools, round.entry.table.fullName)
        tools.counters.withLock { counters in
            counters.recordCount += slice.recordCount
            counters.readByteCount += slice.readByteCount
        }
        for gap in gaps {
            tools.log.warning(
                "table \(name) \(gap.problem), which were deleted before they were read", limitedBy: "lake gap")
        }
        if let refusal = slice.refusal {
            tools.log.warning("table \(name) has no columns for a schema: \(refusal)", limitedBy: "lake schema")
        }
    }
}
