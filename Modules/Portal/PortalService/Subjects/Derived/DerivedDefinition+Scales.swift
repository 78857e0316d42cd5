// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport

extension DerivedDefinition {
    /// Refuses an edit that changes the scale of a decimal, at every compatibility level.
    ///
    /// DuckDB takes a scale from the digits of a query's constants, so its author has no reason to expect a change.
    func requireScales(of former: DerivedDefinition) async throws {
        let changes = try await WorkLane.run { budget in
            let reader = try ParsedSchema(.avro, SchemaSource(former.schema, isNew: false), budget: budget)
            let writer = try ParsedSchema(.avro, SchemaSource(schema, isNew: false), budget: budget)
            return reader.scaleChanges(readingDataOf: writer, budget: budget)
        }
        guard !changes.isEmpty else { return }
        let remedies = changes.prefix(3).map { change in
            let type =
                former.columns.first { $0.name == change.field }?.type
                ?? "DECIMAL(\(change.readerPrecision),\(change.readerScale))"
            return "'\(change.field)' would go from \(change.readerScale) to \(change.writerScale) digits after the "
                + "point, so write it as CAST(… AS \(type))"
        }
        throw TenancyRefusal.conflict(
            .incompatibleSchema,
            "the edit changes the scale of a decimal, and readers could get amounts that are wrong by a power of ten: "
                + remedies.joined(separator: "; ") + ". For another scale, give the column a new name")
    }
}
