// SPDX-License-Identifier: Apache-2.0

internal import RecordBatch
internal import SchemaRegistry
internal import Text

/// Finds the captured rows that may have a masked column under another name: they lack one and have an unknown one,
/// or they have another column in its place.
///
/// The answer depends only on the record and the topic's settings, so it does not matter where a reader has started.
final class ColumnCheck {
    /// Bounds the memory of `passed`.
    private static let byteCountMax = 256 << 10

    let setting: String
    private let fields: [String]
    /// Most topics have no captured rows.
    private lazy var masks = ColumnMasks(fields)
    private let known: KnownColumns
    private lazy var maskedKeyColumns = (known.tables[KnownColumns.keys] ?? [:]).keys.filter { masks.names($0) }
    /// By table, the columns of the rows that have passed.
    private var passed: [String: [[String]]] = [:]
    private var byteCount = 0

    init?(fields: [String], knownColumns setting: String?) {
        guard let setting, !fields.isEmpty else { return nil }
        self.setting = setting
        self.fields = fields
        known = KnownColumns(setting)
    }

    /// - Parameter inspection: It has just walked the record's value.
    func doubts(_ record: Record, _ inspection: Inspection) -> Bool {
        var key: [String] { CapturedRow.columns(inKeyOf: record, &inspection.plans.connectSchemas) }
        guard let row = inspection.capturedRow else {
            return record.value == nil && !maskedKeyColumns.isEmpty && doubts(key: key)
        }
        guard passed[row.table]?.contains(row.columns) != true else { return false }
        if row.isDeleted, Set(key).isSuperset(of: row.columns) { return doubts(key: row.columns) }
        // Without budget, the record is withheld.
        guard inspection.budget.spend(steps: row.columns.count * (1 + fields.count)) else { return false }
        guard !doubts(row), !doubts(ColumnLayout(row)) else { return true }
        byteCount += row.byteCount
        passed[row.table, default: []].append(row.columns)
        if byteCount > Self.byteCountMax {
            passed = [:]
            byteCount = 0
        }
        return false
    }

    private func doubts(_ row: CapturedRow) -> Bool {
        let table = KnownColumns.spelling(row.table)
        let columns = Set(row.columns.map(KnownColumns.spelling))
        guard !known.unknown(among: columns, of: table, masks).isEmpty else { return false }
        // A wildcard can still match one column after another has escaped it.
        return !masks.unmatched(among: columns).isEmpty
            || known.columns(of: table).keys.contains { !columns.contains($0) && masks.names($0) }
    }

    private func doubts(_ layout: ColumnLayout) -> Bool {
        guard let latest = known.latest[layout.table], !known.reviewed.contains(layout.checksum),
            known.columns(of: layout.table)[KnownColumns.wildcard] == nil
        else { return false }
        return !latest.successors(of: Set(latest.columns.filter(masks.names)), in: layout).allSatisfy(masks.hides)
    }

    private func doubts(key: [String]) -> Bool {
        let columns = Set(key.map(KnownColumns.spelling))
        return !columns.isSuperset(of: maskedKeyColumns)
            && !known.unknown(among: columns, of: KnownColumns.keys, masks).isEmpty
    }
}
