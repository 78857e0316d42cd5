// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeFiles
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import NodeRuntime
internal import Primitives
internal import Tenancy

/// Rewrites all files of a table for columns of other types, in as many rounds as that takes, and commits once.
///
/// Until then, readers get the previous version, and new records wait in the topic. Only an erasure, a mask or another
/// worker commits in between, and the pass then begins anew.
/// - SeeAlso: docs/contributing/decisions/0073-plain-json.md
struct Widening {
    /// What the table's team wants of its columns.
    struct Wish: Equatable {
        let infers: Bool
        let declared: DeclaredTypes
    }

    struct Memory {
        fileprivate var pass: Pass?
        /// What the files were last found to obey.
        var checkedWish: Wish?
        /// The paths of the files whose marks an unfinished `Migration` has committed.
        var surveyedFiles: Set<String> = []
    }

    fileprivate final class Pass {
        let metadataPath: String
        let wish: Wish
        let rows: RowWidener
        /// By the path of a file, what replaces it in the present columns of `rows`.
        var replacements: [String: (files: [Replacement], formerErrorCount: Int)] = [:]

        init(on table: IcebergTable, wish: Wish, rows: RowWidener) {
            (metadataPath, self.wish, self.rows) = (table.metadataPath, wish, rows)
        }
    }

    /// The last version in which each value was in the one column of its field. A commit of 0.6.0 leaves it behind.
    static let versionKey = "myelin.widened-version"
    private static let typesKey = "myelin.declared-types"

    private let round: TableRound
    let wish: Wish

    init(_ round: TableRound) {
        self.round = round
        let table = round.entry.table
        wish = Wish(infers: table.infersColumns == true, declared: DeclaredTypes(table.columnTypes ?? [:]))
    }

    var isDue: Bool { round.memory.widening.pass != nil || round.memory.widening.checkedWish != wish }

    /// For a commit on `base`, after which all files have their values in the right columns.
    func summary(after base: IcebergTable) -> [String: String] {
        var summary = [Self.versionKey: "\(base.metadata.version + 1)"]
        if isRedeclared(base) { summary[Self.typesKey] = wish.declared.text }
        return summary
    }

    /// Ends the round if the writer has widened a column of the table, or has its first columns from a JSON Schema that
    /// earlier rows may fit too. The next round begins the rewrite.
    func require(for writer: RowWriter) async throws {
        guard let table = try await round.table() else { return }
        let getsSchema = !wish.infers && writer.bringsFirstColumns(to: table)
        guard getsSchema || writer.schema.dropsValues(of: table.metadata.schema) else { return }
        let pass = pass(on: table, to: writer.schema)
        if getsSchema { try applySchemas(in: pass) }
        round.memory.widening.pass = pass
        throw RoundEnd.unfinished
    }

    /// - Parameter intake: Notes in the head between the slow steps that records wait.
    func run(pausing intake: Intake) async throws {
        guard var table = try await round.table() else { return }
        let known = round.memory.widening.pass
        if known?.metadataPath != table.metadataPath || known?.wish != wish {
            table = try await Migration(round).prepare(table, pausing: intake)
            let due = try await duePass(on: table, intake)
            round.memory.widening.pass = due
        }
        guard let pass = round.memory.widening.pass else { return round.memory.widening.checkedWish = wish }
        let (files, end) = (table.files, round.now + TableRound.sliceDuration)
        // A file that widens a column again outdates the others. The rest are read first, since they may do so too.
        while pass.replacements.count < files.count {
            for file in files where pass.replacements[file.path] == nil {
                guard round.now < end else { throw RoundEnd.unfinished }
                try await intake.pause()
                try await rewrite(file, of: table, in: pass, pause: intake.pause)
            }
        }
        try await commit(pass, on: table)
    }

    private func isRedeclared(_ table: IcebergTable) -> Bool {
        wish.declared.text != table.summary[Self.typesKey, default: ""]
    }

    /// The pass that the team's wish needs, or what an earlier release has written.
    private func duePass(on table: IcebergTable, _ intake: Intake) async throws -> Pass? {
        let schema = table.metadata.schema
        let startsInferring = wish.infers && !OwnColumn.infersColumns(schema)
        guard startsInferring || isRedeclared(table) || !table.isWidened else { return nil }
        let pass = pass(on: table, to: nil)
        let hasFirstRules = OwnColumn.hasFirstRules(schema)
        if hasFirstRules || !wish.infers && round.head.hasRawValues == true {
            // The writer asks the registry for all schemas of the topic.
            try await round.askRegistry(round.masking.refresh)
            if try await intake.preparedWriter().hasJSONSchema || hasFirstRules {
                try applySchemas(in: pass)
                return pass
            }
        }
        // Version 0.6.0 has left values out, rounded them, and marked no column of mixed kinds.
        if !table.isWidened, OwnColumn.hasInferredColumns(schema) { pass.rows.inferAgain() }
        return wish.infers || pass.rows.schema.dropsValues(of: schema) ? pass : nil
    }

    private func applySchemas(in pass: Pass) throws {
        let view = round.masking.view
        try pass.rows.applySchemas(
            home: round.topic.schemaHome, withdrawnMasks: round.head.custody.masking.withdrawnMasks, in: view.scope,
            view.registry)
    }

    private func pass(on table: IcebergTable, to schema: IcebergSchema?) -> Pass {
        let withdrawn = round.head.custody.masking.withdrawnMasks
        let rows = RowWidener(
            from: table.metadata.schema, to: schema, lastColumnID: table.metadata.lastColumnID,
            topic: round.topic.name, maskedFields: round.head.maskedFields,
            learnedMasks: table.masks(under: IcebergTable.learnedMasksKey).filter { !withdrawn.contains($0) },
            infers: wish.infers, declared: wish.declared)
        rows.originHeaders = DeadLetter.originHeaders
        return Pass(on: table, wish: wish, rows: rows)
    }

    private func rewrite(_ file: DataFile, of table: IcebergTable, in pass: Pass, pause: () async throws -> Void)
        async throws
    {
        let copy = try await round.download(file)
        let (rows, columns) = (pass.rows, try Self.neededColumns(of: file, table.metadata.schema))
        var chunks = LineChunks(in: round)
        var errorCount = 0
        var wideningCount: Int
        repeat {
            (chunks, errorCount, wideningCount) = (LineChunks(in: round), 0, rows.wideningCount)
            defer { if rows.wideningCount != wideningCount { pass.replacements = [:] } }
            try await round.scan(copy, of: table, columns: columns) { row in
                errorCount += row.hasError ? 1 : 0
                chunks.append(lines: rows.line(for: row))
            }
        } while rows.wideningCount != wideningCount
        var files: [Replacement] = []
        for chunk in try chunks.files() {
            try await pause()
            let written = try await round.write(lines: chunk, schema: rows.schema)
            files += try await round.replacement(written, day: file.day, in: table)
        }
        round.keepUploads(files.map(\.file))
        pass.replacements[file.path] = (files, errorCount)
    }

    /// A row with `_value` needs none of its other cells.
    private static func neededColumns(of file: DataFile, _ schema: IcebergSchema) throws -> Set<Int> {
        let layout = RowLayout(schema)
        let counts = try file.filledCounts(of: [OwnColumn.value.field(in: schema)?.id ?? 0])
        return counts == [file.recordCount] ? layout.ids(with: OwnColumn.allCases) : layout.allIDs
    }

    private func commit(_ pass: Pass, on table: IcebergTable) async throws {
        let new = table.files.flatMap { pass.replacements[$0.path]?.files ?? [] }
        let formerErrorCount = pass.replacements.values.reduce(0) { $0 + $1.formerErrorCount }
        var change = TableChange(
            schema: pass.rows.schema, added: new.map(\.file), removed: table.files, summary: summary(after: table))
        // A column's name may be a person's, and an erasure looks for that only in the present schema.
        change.forgetsHistory = !Set(OwnColumn.inferredNames(in: pass.rows.schema))
            .isSuperset(of: OwnColumn.inferredNames(in: table.metadata.schema))
        try await round.commit(change, warrant: .widening) { head in
            head.errorCount = max(0, head.errorCount + Int64(new.reduce(0) { $0 + $1.errorCount } - formerErrorCount))
            // Rows may have gained values in columns that have kept their types.
            head.current?.discard()
        }
        round.memory.widening = Memory(checkedWish: wish)
        round.memory.cache.writer = nil
        round.memory.reading.dueAt = nil
        round.tools.log.info("table \(round.entry.table.fullName) has rewritten \(table.fileCount) files for its types")
    }
}

extension IcebergTable {
    /// Whether each value is known to be in the one column of its field.
    var isWidened: Bool { summary[Widening.versionKey] == "\(metadata.version)" }
}
