// SPDX-License-Identifier: Apache-2.0

/// Decides about the unknown columns of captured rows, by the rule that `SuspectedRenamings` has for schemas.
///
/// The caller must store `known` and `suspects` in one change, since `known` lets the suspects pass.
package struct ColumnReview: Sendable {
    package private(set) var known: KnownColumns
    /// The columns to mask, because each has come as a masked one went, or the reverse, or has taken its place.
    package private(set) var suspects: [String] = []
    /// The masks that have named no column so far. One that was renamed before any of the rows would look the same.
    package private(set) var unmatchedMasks: [String] = []
    /// The masked columns that have gone without a successor. One that took a dropped neighbour's name looks the same.
    package private(set) var vanished: Set<String> = []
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
            compareLayouts(of: rows, in: table, &masks)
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
        for column in known.latest[table]?.columns ?? [] { known.tables[table, default: [:]][column] = true }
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
                suspect(added, ofBeing: late, &masks)
            }
            previous = version
            unseen.subtract(version)
        }
    }

    /// Judges each change of the layout once for each mask, so that a suspect's mask can be removed.
    private mutating func compareLayouts(of rows: [CapturedRow], in table: String, _ masks: inout ColumnMasks) {
        let layouts = rows.map(ColumnLayout.init)
        let listed = known.latest[table]
        // It stands in for its records until a new layout has followed it.
        var expired = zip(rows, layouts).contains { !$0.isDeleted && $1 == listed } ? nil : listed
        var previous: ColumnLayout?
        for (row, layout) in zip(rows, layouts) {
            let isNew = !known.reviewed.contains(layout.checksum)
            for earlier in [previous, isNew ? expired : nil].compactMap(\.self) {
                let isNewChange =
                    isNew || !known.reviewed.contains(earlier.checksum) || earlier == listed && !row.isDeleted
                let masked = Set(earlier.columns.filter { isNewChange || listedUnmasked.contains($0) }).filter(
                    masks.names)
                let successors = earlier.successors(of: masked, in: layout)
                suspect(successors.filter { !masks.hides($0) }, ofBeing: masked, &masks)
                if isNewChange, !row.isDeleted, successors.isEmpty {
                    vanished.formUnion(masked.subtracting(layout.columns))
                }
            }
            guard !row.isDeleted, !layout.columns.isEmpty else { continue }
            previous = layout
            if isNew { expired = nil }
        }
        known.latest[table] = expired ?? previous
        known.reviewed.formUnion(layouts.map(\.checksum))
    }

    private mutating func suspect(_ columns: [String], ofBeing masked: Set<String>, _ masks: inout ColumnMasks) {
        guard !columns.isEmpty else { return }
        // The spelling of a name without letters and digits would not match that name.
        let new = columns.sorted().map { $0.contains { $0.isLetter || $0.isNumber } ? $0 : "*" }
        suspects += new
        resolved.formUnion(masked.union(columns))
        for mask in new { masks.add(mask) }
    }
}
