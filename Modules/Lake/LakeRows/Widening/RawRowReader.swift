// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// Reads the JSON that a row has in `_key` and `_value` as a new record would be read. Such a row is older than its
/// topic's JSON Schema, or version 0.4.0 has written it.
final class RawRowReader {
    private let plans: TablePlans
    private let composer: RowComposer
    private let scope: SchemaScope
    private let registry: RegistryImage

    init(_ plans: TablePlans, in scope: SchemaScope, _ registry: RegistryImage) {
        self.plans = plans
        self.scope = scope
        self.registry = registry
        composer = RowComposer(plans, partition: 0, isLatest: true)
    }

    /// The row with the payload of a key in Connect's JSON in `_key`, and the whole key in `_key_bytes`.
    func readingKey(of row: StoredRow) -> StoredRow {
        guard row[.keyBytes] == nil, let key = row.key, let payload = plans.connectPayload(ofKey: key),
            let text = row.layout.own[.key], let bytes = row.layout.own[.keyBytes]
        else { return row }
        let shown = payload == .null ? JSONValue.null : .string(payload.stringValue ?? payload.text)
        let line = Cell(row.line).setting("\(text.id)", to: shown)
        return StoredRow(Cell(line).setting("\(bytes.id)", to: .string(Base64.encode(key.array))), in: row.layout)
    }

    /// The line with the row's value in columns; nil if it gets none, or if they would not hold all of it.
    func line(for row: StoredRow) -> JSONValue? {
        guard row.isRaw, let value = row.value else { return nil }
        let record = Record(timestamp: Timestamp(0), value: value)
        var isComposed = false
        try? plans.using(registry, in: scope) { () throws(MaskedColumns) in
            isComposed = try composer.maybeCompose(asItIs: record)
            // Only a mask's own pass may take a value, because it asks for the acceptance of a loss.
            if plans.masks.hasMasks, (try? plans.masks.mask(record, isLatest: true))?.value != value {
                isComposed = false
            }
        }
        guard isComposed, let line = try? JSONValue(parsing: composer.row.line.finished.array, depthMax: 200) else {
            return nil
        }
        let new = StoredRow(line, in: row.layout)
        guard !new.hasError, !new.isAssumed, new.value == nil else { return nil }
        let kept = Set(
            row.layout.own.filter { ![.type, .rest, .value, .valueBytes].contains($0.key) }.map { "\($0.value.id)" })
        return .object(
            Cell(row.line).objectMembers.filter { kept.contains($0.name) }
                + Cell(line).objectMembers.filter { !kept.contains($0.name) })
    }
}
