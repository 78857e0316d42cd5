// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy

extension DerivedTopicView {
    /// Without lag and cost.
    init(_ derived: DerivedTopic, in rows: StoredRows) throws {
        let condition = try rows.derived.condition(of: derived, at: rows.now)
        let columns = try derived.definition.columnViews(
            rows.derivedLineage.current(of: derived), masked: rows.derivedLineage.maskedColumns(of: derived))
        let health = try rows.derived.health(of: derived, in: condition)
        self.init(derived, columns: columns, state: condition.state, cause: condition.cause ?? health.failure)
        self.health = health
        if aggregate != nil, let output = try rows.find(OwnedTopic.self, derived.id) {
            aggregate?.table = try rows.lake.table(of: output)?.fullName ?? LakeName.standardFullName(for: output)
        }
        if aggregate != nil, let groups = try rows.derived.status(of: derived).groups {
            aggregate?.groups = groups.count
            aggregate?.skippedRows = groups.skippedRowCount
        }
        loss = condition.loss.map { RecordLossView(name: $0.name, problem: $0.problem) }
        warnings = try derived.startWarnings + condition.warnings + rows.derivedLineage.warnings(of: derived)
        warnings += try rows.derived.lookupWarnings(of: derived)
        warnings += try InheritedSettings.warnings(of: derived, in: rows)
        warnings += derived.definition.encryption?.warnings ?? []
    }
}

extension DerivedCheck {
    init(_ bound: BoundQuery, notes: [String] = []) {
        let definition = bound.definition
        self.init(
            input: definition.input.topic, lookups: definition.lookups.map(\.table),
            columns: definition.columnViews(bound.protection.lineage, masked: bound.protection.maskedColumns),
            schema: definition.schema)
        aggregate = DerivedAggregateView(definition)
        let all = notes + (definition.encryption?.warnings ?? [])
        warnings = all.isEmpty ? nil : all
    }
}

extension DerivedDefinition {
    fileprivate func columnViews(_ lineage: QueryLineage?, masked: Set<String>) -> [DerivedColumnView] {
        let sources = Dictionary((lineage?.columns ?? []).map { ($0.name, $0.sources) }) { $1 }
        return columns.map { column in
            var view = DerivedColumnView(
                name: column.name, type: column.type,
                sources: sources[column.name, default: []].map { "\($0.topic):\($0.name)" },
                isMasked: masked.contains(column.name))
            view.isEncrypted = encryption?.columns.contains(column.name) == true ? true : nil
            return view
        }
    }
}
