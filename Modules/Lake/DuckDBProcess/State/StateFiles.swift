// SPDX-License-Identifier: Apache-2.0
import Iceberg
public import Primitives
import Text

/// Computes the files of a current state. A *basis* has the changes on which the state rests: the last one of each key,
/// also if that is a delete, those that supply the values which it lacks, and the evidence of `KeyReview`.
///
/// Rows are streamed, and only their bookkeeping is held in memory.
/// - SeeAlso: docs/contributing/decisions/0062-current-state.md
public struct StateFiles: Sendable {
    private let parquet: ParquetFiles
    public let layout: StateLayout

    public init(_ parquet: ParquetFiles, _ layout: StateLayout) {
        self.parquet = parquet
        self.layout = layout
    }

    public func file(of bytes: SharedBytes) throws(DuckDBFault) -> UnnamedFile {
        try UnnamedFile(bytes, in: parquet.folder)
    }

    /// The changes in some files of the history.
    public func changes(in files: [UnnamedFile], from start: (generation: Int, offsets: [Int64])?)
        async throws(DuckDBFault) -> WrittenFile
    {
        let rows = SQL.rows(of: files.map(\.path), as: layout.history.fields)
        return try await parquet.copy(
            layout.changes(in: rows, from: start), reading: files, schema: layout.changeSchema,
            inputSchema: layout.history)
    }

    public func survey(_ changes: [UnnamedFile], after marks: [String: SourceMarks]) async throws(DuckDBFault)
        -> ChangeSurvey
    {
        var survey = ChangeSurvey(marks: marks)
        guard !changes.isEmpty else { return survey }
        let statements = ChangeSurvey.statements(about: bookkeeping(in: changes))
        for line in try await parquet.values(of: statements, reading: changes) { survey.add(line) }
        return survey
    }

    /// Copies the changes of some slots, so that their buckets need not each read all changes.
    public func narrow(_ changes: [UnnamedFile], to slots: Range<Int>) async throws(DuckDBFault) -> WrittenFile {
        try await parquet.copy(
            "SELECT * FROM \(rows(in: changes, slots))", reading: changes, schema: layout.changeSchema)
    }

    /// The next basis of some slots. Partitions may supply their changes in any order, and a repetition does no harm.
    public func fold(
        _ changes: [UnnamedFile], into basis: [UnnamedFile], slots: Range<Int>, marks: [String: SourceMarks]
    )
        async throws(DuckDBFault) -> WrittenFile
    {
        let inputs = StateLayout.inputs(rows(in: changes, slots), rows(in: basis, slots), marks: marks)
        let verdicts = try await review(inputs, reading: basis + changes)
        let judged = verdicts.map {
            "FROM read_csv(\(SQL.literal($0.path)),auto_detect=false,hive_partitioning=false,columns=\(KeyReview.columns))"
        }
        let query = layout.fold(inputs, verdicts: judged)
        return try await parquet.copy(
            SQL.oneLine(query), reading: basis + changes + (verdicts.map { [$0] } ?? []), schema: layout.changeSchema)
    }

    /// The verdicts of `KeyReview`; nil if there are none.
    private func review(_ inputs: String, reading files: [UnnamedFile]) async throws(DuckDBFault) -> UnnamedFile? {
        guard let query = layout.review(inputs) else { return nil }
        let keys = try await parquet.values(of: [SQL.oneLine(query)], reading: files)
        let verdicts = keys.flatMap { KeyReview($0).verdicts.utf8 }
        guard !verdicts.isEmpty else { return nil }
        return try UnnamedFile(verdicts, in: parquet.folder)
    }

    /// The rows that readers see.
    public func state(of basis: UnnamedFile) async throws(DuckDBFault) -> WrittenFile {
        let all = SQL.rows(of: [basis.path], as: layout.changeSchema.fields)
        return try await parquet.copy(layout.state(of: all), reading: [basis], schema: layout.schema)
    }

    // MARK: Retention

    /// The places of the history's rows before a day from which the same state follows. A delete is among them only if
    /// it is void, or has overruled a row of a later day.
    public func needs(of basis: [UnnamedFile], before day: Int) async throws(DuckDBFault) -> WrittenFile {
        let fields = StateLayout.bookkeeping.fields.filter { ["part", "gen", "off", "epoch_day"].contains($0.name) }
        let query =
            "SELECT part,gen,\"off\",epoch_day FROM \(bookkeeping(in: basis)) WHERE epoch_day<\(day) AND "
            + "(op<>'d' OR gives IS NOT NULL OR stamp::HUGEINT>=(epoch_day+1)::HUGEINT*86400000000*\(StateLayout.stampFactor))"
        return try await parquet.copy(query, reading: basis, schema: IcebergSchema(fields: fields))
    }

    public func countsByDay(of needs: [UnnamedFile]) async throws(DuckDBFault) -> [Int: Int] {
        let query = "SELECT to_json({d:epoch_day,n:count(*)}) FROM \(bookkeeping(in: needs)) GROUP BY epoch_day"
        var counts: [Int: Int] = [:]
        for line in try await parquet.values(of: [query], reading: needs) {
            guard let day = line["d"].flatMap({ Int($0.text) }), let count = line["n"].flatMap({ Int($0.text) }) else {
                throw .failed("unreadable output")
            }
            counts[day] = count
        }
        return counts
    }

    /// The needed rows of some files of one day of the history. A bit stands for each, since a day may have all keys.
    public func keep(_ needs: [UnnamedFile], of files: [UnnamedFile], day: Int) async throws(DuckDBFault) -> WrittenFile
    {
        let query = """
            SELECT history.* FROM \(SQL.rows(of: files.map(\.path), as: layout.history.fields)) AS history JOIN (
              SELECT part,gen,"off">>5 AS word,bit_or(1::BIGINT<<("off"&31)) AS bits FROM \(bookkeeping(in: needs))
              WHERE epoch_day=\(day) GROUP BY ALL) AS needed
            ON needed.part=_partition AND needed.gen=\(layout.generation) AND needed.word=(_offset>>5)
            WHERE ((needed.bits>>(_offset&31))&1)=1
            """
        return try await parquet.copy(SQL.oneLine(query), reading: files + needs, schema: layout.history)
    }

    private func bookkeeping(in files: [UnnamedFile]) -> String {
        SQL.rows(of: files.map(\.path), as: StateLayout.bookkeeping.fields)
    }

    private func rows(in files: [UnnamedFile], _ slots: Range<Int>) -> String {
        "\(SQL.rows(of: files.map(\.path), as: layout.changeSchema.fields)) "
            + "WHERE op IS NOT NULL AND slot>=\(slots.lowerBound) AND slot<\(slots.upperBound)"
    }
}
