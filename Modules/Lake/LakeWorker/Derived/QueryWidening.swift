// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Derivation
internal import DerivedProtection
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import Primitives
internal import Settings
internal import Tenancy
internal import Text

/// Binds a running query to the wider columns that one of its sources needs, or says which edit that takes.
///
/// The wider definition is stored as a new revision. So all workers use the same types, and the portal shows them.
/// - SeeAlso: docs/contributing/decisions/0067-derived-topics.md
struct QueryWidening {
    let derived: DerivedTopic
    let context: DerivedContext
    let duckDB: DuckDB

    /// - Throws: `RoundEnd.overtaken` once a new revision exists, and `DerivedTrouble` if the query has to stop.
    func follow(_ outgrowth: Outgrowth, ofInput input: Int) async throws -> Never {
        let inputs = derived.definition.inputs
        do {
            guard case .columns(let columns) = outgrowth.need else {
                throw DerivedTrouble(DerivationFault.outgrown(outgrowth))
            }
            try await widen(inputs[input].tableName, to: columns, for: outgrowth.record)
        } catch let trouble as DerivedTrouble {
            let index = InputPartition(outgrowth.partition, ofInput: input).index
            let position = DerivedStatus.Position(partition: index, offset: outgrowth.offset)
            try await context.rows.changeStatus(of: derived) { $0.outgrownAt = position }
            throw inputs.count == 1 ? trouble : DerivedTrouble(trouble.kind, "\(inputs[input].topic): \(trouble.cause)")
        }
    }

    /// Returns only if no column that the lookup still has is of another type, or has further kinds of values.
    func follow(_ lookup: TableName, having columns: IcebergSchema) async throws {
        guard let saved = try derived.definition.schemas[lookup] else { return }
        let wider = ColumnWidening(of: saved, to: columns, adding: .none).schema
        if wider != saved { try await widen(lookup, to: wider, for: "The table \(lookup)") }
    }

    /// - Parameter cause: What needs the columns, as the subject of a sentence.
    private func widen(_ table: TableName, to columns: IcebergSchema, for cause: String) async throws -> Never {
        let former = try derived.definition.schemas[table] ?? IcebergSchema(fields: [])
        let wider = definition(reading: table, as: columns)
        guard Self.changesTypes(from: former, to: columns) else { try await noteKinds(in: wider, for: cause) }
        let change = Self.firstChange(from: former.fields, to: columns.fields)
        let fact = "\(cause) " + (change.map { "widens '\($0.path)' to \($0.new)" } ?? "has the first value of a field")
        guard try await context.source.brokers.clusterInfo().supports(.derivedJSON) else {
            throw DerivedTrouble(.obstacle, "\(fact). That needs 'myelin cluster upgrade --finalize'.")
        }
        let cast = change?.cast.map { ", for example with TRY_CAST(\(change?.path ?? "") AS \($0))" } ?? ""
        do {
            let analysis = try await wider.analysis(by: duckDB, context.tools)
            if change != nil, try await !keepsMeaning(analysis) {
                throw DerivedTrouble(
                    .query,
                    "\(fact), which would change what the query computes, or the text of its key. Edit it to name the "
                        + "type that you mean wherever it computes with such a field\(cast).")
            }
            try await requireNoMisuse(in: wider, because: fact)
            try await store(wider, analysis, because: fact)
        } catch DerivedRefusal.invalid(let reason) {
            throw DerivedTrouble(.query, "\(fact), on which the query fails. Edit it\(cast). The error: \(reason)")
        }
    }

    /// Columns get further kinds of values, and keep their types. That changes neither the plan nor the lineage, and
    /// workers of the earlier release can run the result.
    private func noteKinds(in wider: DerivedDefinition, for cause: String) async throws -> Never {
        let fact = "\(cause) gives a column another kind of value"
        try await requireNoMisuse(in: wider, because: fact)
        var definition = wider
        if wider.hasSchema { try await passMarks(of: wider.analysis(by: duckDB, context.tools), to: &definition) }
        try await store(definition, lineage: nil, because: fact)
    }

    /// Gives the output's schema the marks that the result has now, so that the output's table gets them too.
    private func passMarks(of analysis: DerivedAnalysis, to definition: inout DerivedDefinition) async throws {
        let marks = analysis.columns.map(\.textMarks)
        guard definition.hasSchema, marks.contains(where: { !$0.isEmpty }),
            try await marks != derived.definition.analysis(by: duckDB, context.tools).columns.map(\.textMarks)
        else { return }
        let schemas = try definition.schemas
        let documentation = FieldDocumentation(query: definition.query, analysis, schemas: schemas, tags: [:])
        definition.schema =
            try definition.plan(for: analysis)
            .schema(definition.schema, forTopic: derived.topic, describedAgainBy: documentation) ?? ""
    }

    private func requireNoMisuse(in wider: DerivedDefinition, because fact: String) async throws {
        guard let misuse = try await wider.misuse(by: duckDB, context.tools) else { return }
        let times =
            wider.starOmitsMetadata == nil
            ? " Version 0.6.0 has saved it with all times as text, so a column of times needs nothing more." : ""
        throw DerivedTrouble(
            .query, "\(fact), and the query's result would be wrong: \(misuse). Then save the query again.\(times)")
    }

    /// False if only the marks of columns differ.
    private static func changesTypes(from former: IcebergSchema, to new: IcebergSchema) -> Bool {
        IcebergType.structure(former.fields).sqlName != IcebergType.structure(new.fields).sqlName
            || former.allFields.map(\.isProvisional) != new.allFields.map(\.isProvisional)
    }

    private func definition(reading table: TableName, as columns: IcebergSchema) -> DerivedDefinition {
        func widened(_ source: DerivedSource) -> DerivedSource {
            var source = source
            if source.tableName == table { source.schema = columns.json.text }
            return source
        }
        var definition = derived.definition
        definition.changeSources(widened)
        return definition
    }

    /// Whether a record like the earlier ones still gives the same values and the same key.
    private func keepsMeaning(_ wider: DerivedAnalysis) async throws -> Bool {
        let former = try await derived.definition.analysis(by: duckDB, context.tools)
        let key = former.columns.first { $0.name.lowercased() == derived.definition.key?.lowercased() }
        // A time has one spelling as a key, and text keeps that of each record.
        if let key, key.typeName.hasPrefix("TIMESTAMP"),
            !wider.columns.contains(where: { $0.name == key.name && $0.type == key.type })
        {
            return false
        }
        return wider.operations.meanTheSame(as: former.operations)
    }

    private func store(_ wider: DerivedDefinition, _ analysis: DerivedAnalysis, because fact: String) async throws
        -> Never
    {
        var definition = wider
        definition.columns = analysis.definedColumns
        if definition.hasSchema, case let former = derived.definition.columns, definition.columns != former {
            let column = (former.first { !definition.columns.contains($0) }?.name).map { "'\($0)'" } ?? "the result"
            throw DerivedTrouble(
                .query,
                "\(fact), so \(column) no longer fits the output's schema. Save the query again if the schema can "
                    + "take the new type. Otherwise edit it to give that column a new name, or to cast it.")
        }
        if let former = definition.aggregate?.stateTypes, let types = analysis.aggregate?.stateTypes {
            guard AggregateAnalysis.canRead(former, as: types) else {
                throw DerivedTrouble(
                    .query,
                    "\(fact), which the stored totals cannot follow. Save the query again, so that it reads its input "
                        + "from the start.")
            }
            definition.aggregate?.stateTypes = types
        }
        _ = try definition.plan(for: analysis)
        try await passMarks(of: analysis, to: &definition)
        try await store(definition, lineage: QueryLineage(analysis, of: definition, under: [:]), because: fact)
    }

    private func store(_ definition: DerivedDefinition, lineage: QueryLineage?, because fact: String) async throws
        -> Never
    {
        do {
            try await context.rows.change { [derived] in try $0.derived.widen(derived, to: definition, lineage: lineage)
            }
        } catch TenancyRefusal.conflict(_, let reason), TenancyRefusal.invalid(_, let reason, _) {
            throw DerivedTrouble(.query, "\(fact), which the query cannot take up by itself. Edit it: \(reason).")
        }
        throw RoundEnd.overtaken
    }

    /// The first field that has had values, and whose type differs. A type with fields is not spelled out, because
    /// their names may be data.
    private static func firstChange(from former: [IcebergField], to new: [IcebergField])
        -> (path: String, cast: String?, new: String)?
    {
        func name(of type: IcebergType) -> String? { type.children.isEmpty ? type.sqlName : nil }
        for field in former where !field.isProvisional {
            guard let wider = new.first(where: { $0.name == field.name }), wider.type.sqlName != field.type.sqlName
            else { continue }
            guard case (.structure(let members), .structure(let widerMembers)) = (field.type, wider.type) else {
                // A cast to the former type would round the fractions that have come, or may yet come.
                let own: IcebergType =
                    switch (field.type, wider.type) {
                    case (_, .decimal), (_, .double): .double
                    case (.long, .string): .decimal(precision: 38, scale: 9)
                    default: field.type
                    }
                return (field.name, name(of: own), name(of: wider.type) ?? "another nested type")
            }
            if let inner = firstChange(from: members, to: widerMembers) {
                return ("\(field.name).\(inner.path)", inner.cast, inner.new)
            }
        }
        return nil
    }
}
