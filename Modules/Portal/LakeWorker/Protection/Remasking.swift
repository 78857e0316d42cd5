// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import MaskedReading
internal import Tenancy
internal import Text

/// Rewrites all of a table's files under its topic's present masks, and drops the columns that those hide.
struct Remasking {
    static let name = "masks"

    private let round: TableRound
    private let masks: [String]

    init(_ round: TableRound, masks: [String]) { (self.round, self.masks) = (round, masks) }

    func run() async throws {
        guard let table = try await round.table() else { return }
        try await round.askRegistry(round.masking.refresh)
        var masker = try await masker(for: table)
        try await round.pass(Self.name, for: "\(masks) \(masker.learnedMasks)") { file, copy, table in
            while true {
                let (chunks, errorCount) = try await lines(of: copy, in: table, by: masker)
                // The masker has taken away the keys whose schema ids no broker had confirmed.
                guard round.masking.hasQuestions else {
                    return try await replace(file, errorCount: errorCount, by: chunks, as: masker.remaining, in: table)
                }
                masker = try await self.masker(for: table)
            }
        }
        // The columns go last, because a key is compared with their values.
        let summary = [
            Intake.masksKey: masks.joined(separator: "\n"),
            Intake.learnedMasksKey: masker.learnedMasks.joined(separator: "\n"),
        ]
        try await round.commit(TableChange(schema: masker.remaining, summary: summary, forgetsHistory: true)) { head in
            (head.maskedFields, head.custody[owes: .masks], head.custody[owes: .sweep]) = (masks, false, true)
        }
        try await round.purge()
        // The next round tells the brokers.
        throw RoundEnd.unfinished
    }

    private func masker(for table: IcebergTable) async throws -> RowMasker {
        let learned = table.summary[Intake.learnedMasksKey]?.split(separator: "\n").map(String.init) ?? []
        while true {
            try await round.askRegistry(round.masking.resolve)
            let view = round.masking.view
            let masker = RowMasker(
                topic: round.topic.name, maskedFields: masks, learnedMasks: learned, schema: table.metadata.schema,
                in: view.scope, view.registry)
            if !round.masking.hasQuestions { return masker }
        }
    }

    /// Writes the masked rows of a file to local files of the size of a slice, and counts its errors before that.
    private func lines(of copy: UnnamedFile, in table: IcebergTable, by masker: RowMasker) async throws -> (
        [UnnamedFile], Int
    ) {
        var (chunks, lines, errorCount, fault) = ([UnnamedFile](), [UInt8](), 0, (any Error)?.none)
        let byteCountMax = round.memory.sliceByteCount
        func flush() {
            do { chunks.append(try UnnamedFile(lines, in: round.tools.scratchFolder)) } catch { fault = error }
            lines.removeAll()
        }
        try await round.scan(copy, of: table, columns: RowLayout(table.metadata.schema).allIDs) { row in
            errorCount += row.hasError ? 1 : 0
            lines.append(contentsOf: (masker.mask(row).text + "\n").utf8)
            if lines.count >= byteCountMax { flush() }
        }
        if !lines.isEmpty { flush() }
        if let fault { throw fault }
        return (chunks, errorCount)
    }

    private func replace(
        _ file: DataFile, errorCount: Int, by chunks: [UnnamedFile], as schema: IcebergSchema, in table: IcebergTable
    ) async throws -> [DataFile] {
        var new: [Replacement] = []
        for chunk in chunks {
            let written = try await round.tools.parquet.write(lines: chunk, schema: schema)
            new += try await round.replacement(written, day: file.day, in: table)
        }
        guard case let count = new.reduce(0, { $0 + $1.file.recordCount }), count != file.recordCount else {
            return try await round.replace(file, errorCount: errorCount, with: new)
        }
        throw DuckDBFault.failed("it has masked \(file.recordCount) rows into \(count)")
    }
}
