// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DerivedProtection
internal import DuckDBProcess
internal import Iceberg
internal import ServiceSettings
internal import Settings
internal import Tenancy
internal import Text

extension DerivedDefinition {
    /// The columns to which the query is bound.
    var schemas: [TableName: IcebergSchema] {
        get throws {
            var schemas: [TableName: IcebergSchema] = [:]
            for source in sources {
                schemas[source.tableName] = try IcebergSchema(json: JSONValue(parsing: source.schema, depthMax: 256))
            }
            return schemas
        }
    }

    func analysis(by duckDB: DuckDB, _ tools: WorkerTools) async throws -> DerivedAnalysis {
        try await DerivedQuery(parsing: query, by: duckDB, limits: Self.limits(tools))
            .analyze(streams: inputs.map(\.tableName), schemas: schemas, starOmitsMetadata: starOmitsMetadata == true)
    }

    func plan(for analysis: DerivedAnalysis) throws -> DerivationPlan {
        try DerivationPlan(analysis, schemas: schemas, key: key, format: format, present: schema)
    }

    /// Why the portal would refuse the query on its marked columns, with the remedies; nil if it would not.
    func misuse(by duckDB: DuckDB, _ tools: WorkerTools) async throws -> String? {
        let schemas = try schemas
        guard schemas.values.contains(where: { !$0.markedColumns.isEmpty }) else { return nil }
        var tables: [TableName: ColumnRefusals.Table] = [:]
        for source in sources {
            tables[source.tableName] = schemas[source.tableName].map { .init(topic: source.topic, schema: $0) }
        }
        let limits = Self.limits(tools)
        let check = try await DerivedQuery(parsing: query, by: duckDB, limits: limits).columnCheck
        do {
            try await ColumnRefusals(tables: tables, coversCiphertext: false).require(check, limits: limits)
        } catch {
            guard case .refused(let cause) = error else { throw error }
            return cause
        }
        return nil
    }

    private static func limits(_ tools: WorkerTools) -> QueryLimits {
        QueryLimits(
            timeoutMilliseconds: tools.settings[.sqlTimeoutMilliseconds],
            memoryBytes: tools.settings[.derivedMemoryBytes], threadCount: 1, rowCountMax: 10_000,
            byteCountMax: 8 << 20)
    }
}
