// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import Tenancy

extension Grouping {
    /// Erasures spell the values of these types as a key does, and brokers recognize them in a key.
    private static let plainTypes: Set = ["VARCHAR", "UUID", "TINYINT", "SMALLINT", "INTEGER", "BIGINT"]

    /// Nil unless the query is an aggregate.
    ///
    /// - Parameter field: Gives a field with the names of its columns.
    init?(_ analysis: DerivedAnalysis, of definition: DerivedDefinition, field: (SourceField) -> LineageField) throws {
        guard let aggregate = analysis.aggregate else { return nil }
        let schemas = try definition.sources.map { try IcebergSchema(text: $0.schema) }
        func fields(_ given: some Sequence<SourceField>) -> [LineageField] {
            given.sorted().map(field).map { own in
                var own = own
                own.path = own.path.map(ColumnName.field)
                return own
            }
        }
        let keys = aggregate.keyColumns.map { place in
            let column = analysis.columns[place]
            let isPlain = Self.plainTypes.contains(column.typeName)
            let isWhole = if case .decimal(_, scale: 0) = column.type { true } else { column.typeName.hasSuffix("INT") }
            let copies = isPlain || isWhole ? column.branchCopies ?? [] : []
            var key = Key(name: column.name, sources: fields(column.revealed), copies: fields(copies))
            key.isListed = copies.map(field).contains { schemas[$0.source].hasList(along: $0.path) }
            key.needsHeader = !isPlain && !["TIME", "DATE"].contains(where: column.typeName.hasPrefix)
            return key
        }
        let picks = aggregate.pickedValues.map { value in
            let isText = ["VARCHAR", "JSON", "BLOB", "UUID"].contains { value.type == .scalar($0) }
            return Pick(function: value.function, sources: fields(value.sources), isText: isText)
        }
        self.init(inputCount: definition.inputs.count, keys: keys, picks: picks)
        isAnonymous = definition.aggregate?.isAnonymous == true
    }
}
