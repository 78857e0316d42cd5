// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import Tenancy
internal import Text
internal import WireProtocol

/// Rewrites a table's files under masks that have come after their rows, unless that needs an acceptance first.
///
/// - SeeAlso: docs/reference/tables.md
struct Remasking {
    /// Keeps the head small. A file of a forgotten version is only counted more strictly.
    private static let versionRangeCountMax = 64

    let round: TableRound
    let masks: [String]
    let missingLetterMasks: [String: [String]]

    /// If it returns while the table lacks masks, the round continues, and new records are written under those masks.
    func run() async throws {
        round.memory.survey.isUnfinished = false
        guard let table = try await round.table() else { return try await round.write(head: conclude) }
        try await round.askRegistry(round.masking.refresh)
        try await noteWithdrawals(table)
        let masker = try await TableMasker(round, masks: masks, missingLetterMasks: missingLetterMasks, of: table)
        guard masker.hasWork else { return try await finish(masker) }
        try await begin(masker)
        if masker.hasNewMasks { masker.hasher = try await TableIdentity(round).hasherForMasks() }
        // Nothing is known of such a partition's records. The reading reports it, and tries again.
        guard round.topic.partitions.allSatisfy({ $0.error == nil }) else { return }
        if !masks.isEmpty, table.hasUnlistedSchemas,
            table.metadata.schema.fields.contains(where: { OwnColumn($0) == nil })
        {
            try await SchemaSurvey(round: round).run(on: table)
            round.memory.survey.isUnfinished = true
            return
        }
        let changed = try await MaskSurvey(round: round, masker: masker).run(on: table)
        if !round.head.custody.lacksMasks, masker.hasNewMasks || !changed.isEmpty {
            try await round.write { $0.custody[owes: .masks] = true }
            throw RoundEnd.unfinished
        }
        guard !round.memory.survey.isUnfinished,
            try await mayDelete(changed.reduce(into: LossCount()) { $0.add($1.loss) }, masker),
            round.tools.store.mayDelete
        else { return }
        let end = round.now + TableRound.sliceDuration
        // The accepted loss goes first, so that retention does not outgrow it meanwhile.
        for (file, loss) in changed.sorted(by: { $0.loss.rowCount > $1.loss.rowCount }) {
            try await rewrite(file, losing: loss, by: masker)
            guard round.now < end else { throw RoundEnd.unfinished }
        }
        try await finish(masker)
    }

    // MARK: The decision

    /// Forgets what a withdrawn mask has brought along, and has the rows that already obey it read again.
    private func noteWithdrawals(_ table: IcebergTable) async throws {
        var state = round.head.custody.masking
        if let change = state.change {
            let isNarrowed = !Set(change.masks).isSubset(of: masks)
            if isNarrowed {
                let derived = try await round.rowMasker(change.masks, learned: [], table).learnedMasks
                state.pendingLearnedMasks.removeAll(where: derived.contains)
            }
            let obeyed = round.head.custody.letterMasks ?? [:]
            let letters = missingLetterMasks.merging(obeyed, uniquingKeysWith: +)
            if isNarrowed || change.letterMasks.contains(where: { !Set($1).isSubset(of: letters[$0] ?? []) }) {
                state.refill(from: state.maskedFrom)
            }
        } else if state == LakeMasking(), round.head.custody[owes: .masks], masks == round.head.maskedFields {
            // An earlier release has committed its learned masks before it applied them.
            state.pendingLearnedMasks = table.masks(under: IcebergTable.learnedMasksKey)
        }
        try await round.write { $0.custody.masking = state }
    }

    private func begin(_ masker: TableMasker) async throws {
        guard round.head.custody.masking.change?.id != masker.id else { return }
        let positions = try await round.positions()
        let offsets = (0..<positions.count).map { positions[$0].offset.rawValue }
        forgetMemory()
        try await round.write { head in
            head.custody.masking.change = .init(
                id: masker.id, masks: masks, letterMasks: masker.letterMasks, generation: positions.generation,
                offsets: offsets)
            head.custody.masking.maskedFrom = head.custody.masking.maskedFrom ?? offsets
            TableProtection.noteCommit(in: &head, isMasked: true)
        }
    }

    /// Shows the loss in the head, unless it is none or is accepted.
    private func mayDelete(_ count: LossCount, _ masker: TableMasker) async throws -> Bool {
        let shown = round.head.custody.masking.change?.loss
        let accepted = shown?.name == round.entry.table.acceptedLoss ? shown : nil
        let isCovered = count.isCovered(by: accepted)
        let loss = MaskLoss(
            rowCount: count.rowCount, columns: count.columns, learnedMasks: masker.newLearnedMasks, change: masker.id,
            since: shown?.since ?? round.wallClock)
        try await round.write { head in
            head.custody.masking.change?.loss = isCovered ? accepted : loss
            head.custody.masking.change?.isAccepted = isCovered && accepted != nil
        }
        return isCovered
    }

    // MARK: Rewriting

    private func rewrite(_ file: DataFile, losing loss: LossCount, by masker: TableMasker) async throws {
        guard let table = try await round.table() else { return }
        let lines = try await masker.read(file, into: (chunks: LineChunks(in: round), errorCount: 0)) {
            lines, row, masked in
            lines.errorCount += row.hasError ? 1 : 0
            lines.chunks.append(masked?.line ?? row.line)
        }
        var new: [Replacement] = []
        for chunk in try lines.chunks.files() {
            let written = try await round.tools.parquet.write(lines: chunk, schema: masker.rows.remaining)
            new += try await round.replacement(written, day: file.day, in: table)
        }
        let version = table.metadata.version + 1
        var versions = round.head.custody.masking.change?.rewrittenVersions ?? []
        let first = versions.last?.upperBound == version - 1 ? versions.removeLast().lowerBound : version
        versions.append(first...version)
        let files = try await round.replace(file, errorCount: lines.errorCount, with: new, warrant: .masks(loss)) {
            $0.custody.masking.change?.rewrittenVersions = versions.suffix(Self.versionRangeCountMax)
            $0.custody.masking.maskedFrom = []
        }
        for file in files { round.memory.survey.findings[file.path] = MaskSurvey.Finding() }
    }

    private func finish(_ masker: TableMasker) async throws {
        forgetMemory()
        round.memory.schemaSurvey = nil
        guard masker.hasNewMasks else { return try await round.write(head: conclude) }
        // The columns go last, because a key is compared with their values. No file has a value in them any more.
        let summary = [
            IcebergTable.masksKey: masks.joined(separator: "\n"),
            IcebergTable.learnedMasksKey: masker.rows.learnedMasks.joined(separator: "\n"),
            Intake.visibleKeysKey: "\(round.head.custody.masking.visibleKeys == .allowed)",
        ]
        let change = TableChange(schema: masker.rows.remaining, summary: summary, forgetsHistory: true)
        try await round.commit(change, warrant: .masks(LossCount())) { head in
            conclude(&head)
            head.custody.masking.appliedLearnedMasks = masker.rows.learnedMasks
            let letterMasks = masker.letterMasks.merging(head.custody.letterMasks ?? [:]) { new, _ in new }
            head.custody.letterMasks = letterMasks.isEmpty ? nil : letterMasks
            head.custody[owes: .sweep] = true
        }
        try await round.purge()
        // The next round tells the brokers.
        throw RoundEnd.unfinished
    }

    private func conclude(_ head: inout LakeHead) {
        head.maskedFields = masks
        head.custody[owes: .masks] = false
        head.custody[owes: .letters] = false
        head.custody.masking.maskerVersion = RowMasker.version
        head.custody.masking.pendingLearnedMasks = []
        if head.custody.masking.visibleKeys == .ended { head.custody.masking.visibleKeys = nil }
        head.custody.masking.change = nil
        head.custody.masking.maskedFrom = nil
    }

    private func forgetMemory() {
        round.memory.survey = MaskSurvey.Memory()
        round.memory.refill = nil
        round.memory.cache.writer = nil
    }
}
