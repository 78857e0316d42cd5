// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows

extension ValuePlaces {
    /// The places that a query reads, according to its lineage.
    init(of stream: TableName, readBy query: ResidentQuery.Definition) throws(DerivedRefusal) {
        self = []
        for field in query.analysis.usedFields.sorted() {
            let column = query.columns(of: field.table).first { $0.name == field.path.first }
            let place: ValuePlaces
            switch column.flatMap({ OwnColumn($0) }) {
            case nil: place = .columns
            case .value?, .valueBytes?: place = .raw
            case .tombstone? where query.analysis.namesTombstone: place = .tombstone
            case .rest? where !field.jsonPath.isEmpty:
                // A field leaves this place once a schema declares it.
                let name = field.jsonPath[0].prefix(200)
                throw .invalid(
                    "a derived topic cannot read '\(name)' from _rest. Read the field's own column, which it has once "
                        + "the topic's schema declares it. Only SQL reads the original of a rounded number or a cut time"
                )
            default: place = []
            }
            if field.table == stream { formUnion(place) }
        }
        // A query that reads only keys, headers or offsets misses no value.
        if isDisjoint(with: [.columns, .raw]) { formUnion([.columns, .raw]) }
    }
}

extension DerivedAnalysis {
    /// A star includes the column too, but its author does not expect a row of nulls for each tombstone.
    fileprivate var namesTombstone: Bool {
        // DuckDB has written this text, so it has no comments.
        tracedText.lowercased().split { !($0.isLetter || $0.isNumber || $0 == "_") }
            .contains { $0 == OwnColumn.tombstone.rawValue }
    }
}
