// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport

extension DerivedDefinition {
    /// Refuses an edit that changes the scale of a decimal, at every compatibility level.
    ///
    /// DuckDB takes a scale from the digits of a query's constants, so its author has no reason to expect a change.
    func requireScales(of present: DerivedTopic, in cluster: ClusterEnvironment) async throws {
        let former = present.definition
        try Self.refuse(await scaleChanges(after: former.schema), of: former.columns)
        // The output can still have records with a column that an earlier edit has dropped.
        let registry = try await cluster.registryCopy.latest()
        for version in registry.versions(of: RecordPart.value.subject(of: present.topic)).reversed() {
            let earlier = version.definition
            guard earlier.format == .avro, earlier.references.isEmpty else { continue }
            let changes = try await scaleChanges(after: earlier.text)
            guard !changes.isEmpty else { continue }
            // An earlier release has allowed such changes, and an edit may keep their result.
            let kept = try await former.scaleChanges(after: earlier.text)
            try Self.refuse(changes.filter { !kept.contains($0) }, of: [])
        }
    }

    private func scaleChanges(after earlierSchema: String) async throws -> [ScaleChange] {
        try await WorkLane.run { budget in
            let reader = try ParsedSchema(.avro, SchemaSource(earlierSchema, isNew: false), budget: budget)
            let writer = try ParsedSchema(.avro, SchemaSource(schema, isNew: false), budget: budget)
            return reader.scaleChanges(readingDataOf: writer, budget: budget)
        }
    }

    /// - Parameter columns: Those of the earlier schema, if they are known.
    private static func refuse(_ changes: [ScaleChange], of columns: [Column]) throws {
        guard !changes.isEmpty else { return }
        let remedies = changes.prefix(3).map { change in
            let type =
                columns.first { $0.name == change.field }?.type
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
