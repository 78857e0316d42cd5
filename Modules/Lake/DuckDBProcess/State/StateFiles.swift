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
    ///
    /// - Parameter start: Takes only the rows of this generation from these offsets on, which are by partition.
    public func changes(in files: [UnnamedFile], from start: (generation: Int, offsets: [Int64])?)
        async throws(DuckDBFault) -> WrittenFile
    {
        var rows = SQL.rows(of: files.map(\.path), as: layout.history.fields)
        if let start {
            rows +=
                " WHERE \(layout.generation)=\(start.generation) AND _offset>=coalesce((\(start.offsets)::BIGINT[])[_partition+1],0)"
        }
        return try await parquet.copy(
            layout.changes(in: rows), reading: files, schema: layout.changeSchema, inputSchema: layout.history)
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
        let inputs = inputs(changes, basis, slots: slots, marks: marks)
        let verdicts = try await review(inputs, reading: basis + changes)
        let judged = verdicts.map {
            "FROM read_csv(\(SQL.literal($0.path)),auto_detect=false,hive_partitioning=false,columns=\(KeyReview.columns))"
        }
        let valid = judged == nil ? "every" : "every ANTI JOIN (FROM verdicts WHERE is_ignored) USING (part,place)"
        let kept =
            judged == nil
            ? "SELECT *,age AS rank,NULL::BOOL AS is_unexplained FROM needed"
            : "SELECT *,coalesce(age,2) AS rank FROM needed FULL JOIN (FROM verdicts WHERE is_kept) USING (part,place)"
        // A delete keeps no value, not even its key, because it outlasts its row in the history.
        let values = layout.schema.fields.map { "CASE WHEN op<>'d' THEN c\($0.id) END AS c\($0.id)" }.joined(
            separator: ",")
        let query = """
            \(inputs),\(judged.map { "verdicts AS MATERIALIZED (\($0))," } ?? "")
            runs AS (SELECT hash,part,op,to_json(lacks)::VARCHAR AS holes,max(place) AS place,max(stamp) AS stamp
              FROM \(valid) SEMI JOIN touched USING (hash) GROUP BY ALL),
            steady AS (SELECT * REPLACE (max(stamp) OVER (PARTITION BY hash,part ORDER BY place) AS stamp) FROM runs),
            ranked AS MATERIALIZED (
              SELECT *,row_number() OVER (PARTITION BY hash ORDER BY stamp DESC,part DESC,place DESC) AS age FROM steady),
            wanted AS (SELECT hash,unnest(holes::JSON::VARCHAR[]) AS hole FROM ranked WHERE age=1 AND holes IS NOT NULL),
            offers AS (SELECT hash,hole,age,op,op<>'d' AND list_contains(holes::JSON::VARCHAR[],hole) IS NOT TRUE AS fills
              FROM ranked JOIN wanted USING (hash)),
            donors AS (SELECT hash,hole,CASE WHEN arg_min(fills,age) FILTER (fills OR op<>'u')
              THEN min(age) FILTER (fills) ELSE 1 END AS age FROM offers GROUP BY hash,hole),
            gifts AS (SELECT hash,age,list(hole) AS gift FROM donors GROUP BY hash,age),
            needed AS (SELECT part,place,stamp AS settled,age,gift FROM ranked LEFT JOIN gifts USING (hash,age)
              WHERE age=1 OR gift IS NOT NULL),
            kept AS (\(kept)),
            found AS (SELECT *,\(layout.unsent.worthKeeping("gift")) AS worth
              FROM every LEFT JOIN kept USING (part,place) WHERE rank IS NOT NULL OR hash NOT IN (FROM touched)),
            next AS (SELECT * REPLACE (
                CASE WHEN rank IS NULL THEN incomplete WHEN rank=1 AND worth IS NOT NULL THEN true END AS incomplete,
                coalesce(settled,stamp) AS stamp,
                CASE WHEN rank IS NULL THEN gives WHEN rank>1 THEN coalesce(worth,[]) END AS gives,
                CASE WHEN rank IS NULL THEN nulled
                  WHEN list_bool_or(list_transform(worth,lambda hole:\(UnsentValues.isNull("hole")))) THEN true END AS nulled,
                CASE WHEN rank IS NULL THEN displaced WHEN is_unexplained THEN true END AS displaced)
              FROM found WHERE rank IS NULL OR rank=1 OR worth IS NOT NULL OR is_unexplained IS NOT NULL)
            SELECT incomplete,hash,slot,part,gen,"off",epoch_day,stamp,op,origin,mark,lacks,gives,nulled,displaced,
              CASE WHEN op<>'d' AND gives IS NULL THEN "time" END AS "time",tx,committed,
              NULL::VARCHAR AS key_names,NULL::VARCHAR AS row_names,\(values) FROM next
            """
        return try await parquet.copy(
            Self.oneLine(query), reading: basis + changes + (verdicts.map { [$0] } ?? []), schema: layout.changeSchema)
    }

    /// The beginning of a query, whose `every` has the changes that no truncate or snapshot has ended.
    private func inputs(
        _ changes: [UnnamedFile], _ basis: [UnnamedFile], slots: Range<Int>, marks: [String: SourceMarks]
    ) -> String {
        let floors = marks.sorted { $0.key < $1.key }.map { origin, marks in
            " AND (origin IS DISTINCT FROM \(SQL.literal(origin)) OR stamp::HUGEINT>="
                + "CASE op WHEN 'r' THEN \(marks.floors.ofSnapshots) ELSE \(marks.floors.ofChanges) END)"
        }.joined()
        let place = "gen::HUGEINT*\(Int128(1) << 65)+\"off\"::HUGEINT*2"
        return """
            WITH known AS NOT MATERIALIZED (SELECT *,\(place) AS place FROM \(rows(in: basis, slots))\(floors)),
            fresh AS NOT MATERIALIZED (SELECT *,\(place)+1 AS place FROM \(rows(in: changes, slots))\(floors)),
            every AS NOT MATERIALIZED (FROM known UNION ALL FROM fresh),
            touched AS MATERIALIZED (SELECT DISTINCT hash FROM fresh)
            """
    }

    /// The verdicts of `KeyReview`; nil if there are none.
    private func review(_ inputs: String, reading files: [UnnamedFile]) async throws(DuckDBFault) -> UnnamedFile? {
        guard layout.after != nil else { return nil }
        let query = KeyReview.query(image: layout.schema.fields.map { "c\($0.id)" }.joined(separator: ","))
        let keys = try await parquet.values(of: [Self.oneLine("\(inputs),\(query)")], reading: files)
        let verdicts = keys.flatMap { KeyReview($0).verdicts.utf8 }
        guard !verdicts.isEmpty else { return nil }
        return try UnnamedFile(verdicts, in: parquet.folder)
    }

    /// The rows that readers see.
    public func state(of basis: UnnamedFile) async throws(DuckDBFault) -> WrittenFile {
        let all = SQL.rows(of: [basis.path], as: layout.changeSchema.fields)
        var rows = "(FROM \(all) WHERE op<>'d' AND gives IS NULL)"
        let (gifts, values) = layout.unsent.filling
        if !gifts.isEmpty {
            rows +=
                " LEFT JOIN (SELECT hash,\(gifts.joined(separator: ",")) FROM (SELECT *,unnest(gives) AS hole FROM \(all) "
                + "WHERE gives IS NOT NULL) WHERE NOT \(UnsentValues.isNull("hole")) GROUP BY hash) USING (hash)"
        }
        let columns = layout.schema.fields.map { "\(values[$0.id] ?? "c\($0.id)") AS \(SQL.name($0.name))" }
        return try await parquet.copy(
            "SELECT \(columns.joined(separator: ",")) FROM \(rows)", reading: [basis], schema: layout.schema)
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
        return try await parquet.copy(Self.oneLine(query), reading: files + needs, schema: layout.history)
    }

    private func bookkeeping(in files: [UnnamedFile]) -> String {
        SQL.rows(of: files.map(\.path), as: StateLayout.bookkeeping.fields)
    }

    private func rows(in files: [UnnamedFile], _ slots: Range<Int>) -> String {
        "\(SQL.rows(of: files.map(\.path), as: layout.changeSchema.fields)) "
            + "WHERE op IS NOT NULL AND slot>=\(slots.lowerBound) AND slot<\(slots.upperBound)"
    }

    private static func oneLine(_ query: String) -> String { query.split(separator: "\n").joined(separator: " ") }
}
