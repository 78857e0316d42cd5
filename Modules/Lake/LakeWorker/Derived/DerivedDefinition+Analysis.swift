// SPDX-License-Identifier: Apache-2.0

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
        let limits = QueryLimits(
            timeoutMilliseconds: tools.settings[.sqlTimeoutMilliseconds],
            memoryBytes: tools.settings[.derivedMemoryBytes], threadCount: 1, rowCountMax: 10_000,
            byteCountMax: 8 << 20)
        return try await DerivedQuery(parsing: query, by: duckDB, limits: limits)
            .analyze(stream: input.tableName, schemas: schemas, starOmitsMetadata: starOmitsMetadata == true)
    }
}
