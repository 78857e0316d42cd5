// SPDX-License-Identifier: Apache-2.0

/// Decides about the unknown columns of captured rows, by the rule that `SuspectedRenamings` has for schemas.
///
/// The caller must store `known` and `suspects` in one change, since `known` lets the suspects pass.
package struct ColumnReview: Sendable {
    package private(set) var known: KnownColumns
    /// The columns to mask, because each has come as a masked one went, or the reverse.
    package private(set) var suspects: [String] = []
    /// The masks that have named no column so far. One that was renamed before any of the rows would look the same.
    package private(set) var unmatchedMasks: [String] = []
    /// The columns that were listed without a mask. If one has a mask by now, its other names are listed too.
    private let listedUnmasked: Set<String>
    /// Those of them whose other names this review has found.
    private var resolved: Set<String> = []

    /// - Parameter rows: From the oldest on.
    package init(_ rows: [CapturedRow], fields: [String], known: KnownColumns) {
        self.known = known
        listedUnmasked = known.names.subtracting(known.tables[KnownColumns.followed, default: [:]].keys)
        var masks = ColumnMasks(fields)
        let tables = Dictionary(grouping: rows) { KnownColumns.spelling($0.table) }
        for (table, rows) in tables.sorted(by: { $0.key < $1.key })
        where known.columns(of: table)[KnownColumns.wildcard] == nil {
            review(rows, of: table, &masks)
        }
        let followed = self.known.names.subtracting(listedUnmasked).union(resolved).filter(masks.names)
        self.known.tables[KnownColumns.followed] =
            followed.isEmpty ? nil : Dictionary(uniqueKeysWithValues: followed.map { ($0, true) })
        guard self.known != known else { return }
        unmatchedMasks = masks.unmatched(among: self.known.names)
    }

    private mutating func review(_ rows: [CapturedRow], of table: String, _ masks: inout ColumnMasks) {
        func columns(_ row: CapturedRow) -> Set<String> { Set(row.columns.map(KnownColumns.spelling)) }
        let whole = rows.filter { !$0.isDeleted }.map(columns)
        let versions = rows.filter { !$0.isDeleted || !whole.contains(where: columns($0).isSubset) }.map(columns)
        follow(versions, of: table, after: Set(known.columns(of: table).filter(\.value).keys), &masks)
        follow(versions.reversed(), of: table, after: [], &masks)
        let dropped = Set(whole.joined()).subtracting(whole.last ?? [])
        for column in Set(versions.joined()) { known.tables[table, default: [:]][column] = !dropped.contains(column) }
        for column in rows.flatMap(\.keyColumns) {
            known.tables[KnownColumns.keys, default: [:]][KnownColumns.spelling(column)] = true
        }
    }

    /// - Parameter listed: The table's columns at the last review, which any of the versions may have followed.
    private mutating func follow(
        _ versions: [Set<String>], of table: String, after listed: Set<String>, _ masks: inout ColumnMasks
    ) {
        var previous: Set<String> = []
        var unseen = listed
        for version in versions {
            let late = previous.subtracting(version).intersection(listedUnmasked).filter(masks.names)
            let added =
                late.isEmpty
                ? known.unknown(among: version.subtracting(previous), of: table, masks)
                : Array(version.subtracting(previous).filter { !masks.hides($0) })
            if !added.isEmpty, previous.union(unseen).subtracting(version).contains(where: masks.names) {
                // The spelling of a name without letters and digits would not match that name.
                let new = added.sorted().map { $0.contains { $0.isLetter || $0.isNumber } ? $0 : "*" }
                suspects += new
                resolved.formUnion(late.union(added))
                for mask in new { masks.add(mask) }
            }
            previous = version
            unseen.subtract(version)
        }
    }
}
