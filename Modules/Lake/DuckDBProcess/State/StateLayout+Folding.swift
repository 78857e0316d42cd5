// SPDX-License-Identifier: Apache-2.0
import Iceberg

// The SQL that turns changes into a current state, for the files of the worker and for a query's overlay alike.
extension StateLayout {
    /// What DuckDB needs in a fold for each key that has changed.
    package static let memoryBytesOfKey = 1_024

    /// The beginning of a query, whose `every` has the changes that no truncate or snapshot has ended.
    ///
    /// Both arguments are tables with a `WHERE` clause.
    static func inputs(_ changes: String, _ basis: String, marks: [String: SourceMarks]) -> String {
        let place = "gen::HUGEINT*\(Int128(1) << 65)+\"off\"::HUGEINT*2"
        return """
            WITH known AS NOT MATERIALIZED (SELECT *,\(place) AS place FROM \(basis)\(floors(of: marks))),
            fresh AS NOT MATERIALIZED (SELECT *,\(place)+1 AS place FROM \(changes)\(floors(of: marks))),
            every AS NOT MATERIALIZED (FROM known UNION ALL FROM fresh),
            touched AS MATERIALIZED (SELECT DISTINCT hash FROM fresh)
            """
    }

    /// Continues a `WHERE` clause, so that it leaves out the changes that a truncate or a snapshot has ended.
    static func floors(of marks: [String: SourceMarks]) -> String {
        marks.sorted { $0.key < $1.key }.map { origin, marks in
            " AND (origin IS DISTINCT FROM \(SQL.literal(origin)) OR stamp::HUGEINT>="
                + "CASE op WHEN 'r' THEN \(marks.floors.ofSnapshots) ELSE \(marks.floors.ofChanges) END)"
        }.joined()
    }

    /// A query with a line for each `KeyReview`; nil unless the topic is a change stream.
    func review(_ inputs: String) -> String? {
        let image = schema.fields.map { "c\($0.id)" }.joined(separator: ",")
        return after == nil ? nil : "\(inputs),\(KeyReview.query(image: image))"
    }

    /// A query of the next basis.
    ///
    /// - Parameter verdicts: A query of those of `KeyReview`; nil if there are none.
    func fold(_ inputs: String, verdicts: String?) -> String {
        let valid = verdicts == nil ? "every" : "every ANTI JOIN (FROM verdicts WHERE is_ignored) USING (part,place)"
        let kept =
            verdicts == nil
            ? "SELECT *,age AS rank,NULL::BOOL AS is_unexplained FROM needed"
            : "SELECT *,coalesce(age,2) AS rank FROM needed FULL JOIN (FROM verdicts WHERE is_kept) USING (part,place)"
        // A delete keeps no value, not even its key, because it outlasts its row in the history.
        let values = schema.fields.map { "CASE WHEN op<>'d' THEN c\($0.id) END AS c\($0.id)" }.joined(
            separator: ",")
        return """
            \(inputs),\(verdicts.map { "verdicts AS MATERIALIZED (\($0))," } ?? "")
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
            found AS (SELECT *,\(unsent.worthKeeping("gift")) AS worth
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
    }

    /// A query of the rows that readers see.
    ///
    /// - Parameter all: A table with a basis.
    func state(of all: String) -> String {
        var rows = "(FROM \(all) WHERE op<>'d' AND gives IS NULL)"
        let (gifts, values) = unsent.filling
        if !gifts.isEmpty {
            rows +=
                " LEFT JOIN (SELECT hash,\(gifts.joined(separator: ",")) FROM (SELECT *,unnest(gives) AS hole FROM \(all) "
                + "WHERE gives IS NOT NULL) WHERE NOT \(UnsentValues.isNull("hole")) GROUP BY hash) USING (hash)"
        }
        let columns = schema.fields.map { "\(values[$0.id] ?? "c\($0.id)") AS \(SQL.name($0.name))" }
        return "SELECT \(columns.joined(separator: ",")) FROM \(rows)"
    }
}
