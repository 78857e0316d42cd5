// SPDX-License-Identifier: Apache-2.0
import Text

/// Follows the changes of one key that has had an insert while it had a row. The insert *displaces* that row.
///
/// Under a deferrable key, two rows share a key until their transaction deletes one. If that delete names the displaced
/// row, it is *void*, and the inserted row stays. Otherwise the displaced row is *unexplained*: the topic lacks a
/// delete, or its key is not unique. The basis and the history keep the changes that show either case.
struct KeyReview {
    private struct Change {
        /// Its partition and place, as the beginning of a line of CSV.
        let id: String
        let op: String
        /// A hash of the row that it writes or deletes.
        let image: String
        let transaction: String
        /// The commit's time and the position in the database's log, which a repeated event has too.
        let order: (Int64, Int64)
        let isTombstone, isInBasis: Bool
        /// Whether the basis has it only for the sake of another change. A delete is then void.
        let isWitness: Bool

        init(_ json: JSONValue) {
            func text(_ name: String) -> String { json[name]?.stringValue ?? json[name]?.text ?? "" }
            id = text("id")
            op = text("op")
            image = text("image")
            transaction = text("tx")
            order = (Int64(text("committed")) ?? 0, Int64(text("pos")) ?? 0)
            isTombstone = text("tombstone") == "true"
            isInBasis = text("known") == "true"
            isWitness = text("witness") == "true"
        }
    }

    /// A table that is truncated and loaded every day would otherwise keep all its loads.
    private static let unexplainedCountMax = 2
    /// A key with more changes in one pass is not reviewed, since no smaller bucket would make them fit into memory.
    private static let changeCountMax = 10_000

    private var current: Change?
    /// The last change that counts, apart from tombstones.
    private var last: Change?
    private var displaced: [(row: Change, insert: Change)] = []
    private var voids: [(delete: Change, evidence: [Change])] = []
    private var witnesses: [Change] = []
    private var ignoredIDs: Set<String> = []
    private var followsVoid = false

    /// Prints a list of changes for each key to review. It follows the expressions `every` and `touched` of a fold.
    static func query(image: String) -> String {
        """
        reused AS MATERIALIZED (SELECT hash FROM every SEMI JOIN touched USING (hash) GROUP BY hash
          HAVING count(*)<=\(changeCountMax) AND (bool_or(displaced OR op='d' AND gives IS NOT NULL)
            OR max(CASE WHEN op='c' THEN stamp END)>min(CASE WHEN op<>'d' THEN stamp END))),
        steady AS (SELECT hash,part,place,op,displaced OR op='d' AND gives IS NOT NULL AS has_evidence,
            max(stamp) OVER (PARTITION BY hash,part ORDER BY place) AS stamp_so_far,
            {id:concat(part,',',place),op:op,image:hash(\(image))::VARCHAR,tx:tx,committed:committed,
              pos:(stamp::HUGEINT%\(StateLayout.stampFactor))::BIGINT,tombstone:origin IS NULL,known:place%2=0,
              witness:gives IS NOT NULL AND displaced IS NULL} AS facts
          FROM every SEMI JOIN reused USING (hash)),
        linked AS (SELECT *,lag(op) OVER (PARTITION BY hash ORDER BY stamp_so_far,part,place) AS former_op FROM steady)
        SELECT to_json(list(facts ORDER BY stamp_so_far,part,place)) FROM linked GROUP BY hash
        HAVING bool_or(has_evidence OR op='c' AND former_op<>'d')
        """
    }

    /// The columns of `verdicts`, for DuckDB's `read_csv`.
    static let columns = "{part:'INT',place:'HUGEINT',is_ignored:'BOOL',is_kept:'BOOL',is_unexplained:'BOOL'}"

    /// A query of some lines of `verdicts`.
    static func table(of lines: [Substring]) -> String {
        "SELECT part::INT AS part,place::HUGEINT AS place,is_ignored,is_kept,is_unexplained "
            + "FROM (VALUES (\(lines.joined(separator: "),(")))) AS listed(part,place,is_ignored,is_kept,is_unexplained)"
    }

    /// - Parameter line: What `query` has printed for a key.
    init(_ line: JSONValue) {
        guard case .array(let changes) = line else { return }
        for change in changes { follow(Change(change)) }
    }

    /// A line of CSV for each change that the fold has to ignore or to keep.
    var verdicts: String {
        let unexplained = displaced.suffix(Self.unexplainedCountMax)
        // A later change makes a void delete harmless.
        let needed = voids.filter { $0.delete.order > last?.order ?? (0, 0) }
        var kept: [Change] = unexplained.flatMap { [$0.row, $0.insert] }
        for (delete, evidence) in needed { kept += evidence + [delete] }
        let keptIDs = Set(kept.map(\.id))
        return keptIDs.union(ignoredIDs).sorted().map { id in
            "\(id),\(ignoredIDs.contains(id)),\(keptIDs.contains(id)),\(unexplained.contains { $0.row.id == id })\n"
        }.joined()
    }

    private mutating func follow(_ change: Change) {
        followsVoid = change.op == "d" && maybeVoid(change)
        guard !followsVoid else {
            ignoredIDs.insert(change.id)
            return
        }
        if !change.isTombstone { last = change }
        let former = current.take()
        guard change.op != "d" else { return }
        current = change
        if change.isWitness { witnesses.append(change) }
        // After a crash, Debezium goes back in the log. The first repeated insert displaces nothing.
        guard change.op == "c", let former, !former.isWitness, former.order < change.order else { return }
        displaced.removeAll { $0.insert.order == change.order }
        displaced.append((former, change))
    }

    private mutating func maybeVoid(_ delete: Change) -> Bool {
        if delete.isWitness { voids.append((delete, witnesses)) }
        guard !delete.isInBasis else { return delete.isWitness }
        guard !delete.isTombstone else { return followsVoid }
        let named = displaced.firstIndex {
            $0.row.image == delete.image && $0.insert.transaction == delete.transaction
                && $0.insert.order < delete.order
        }
        guard let named else { return voids.contains { $0.delete.order == delete.order } }
        let (row, insert) = displaced.remove(at: named)
        voids.removeAll { $0.delete.order == delete.order }
        voids.append((delete, [row, insert]))
        return true
    }
}
