// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import Primitives
package import RecordBatch
package import RecordPrivacy
package import SchemaRegistry

/// Turns records into the rows that the query of a derived topic reads. They have the columns of the topic's table.
///
/// Unlike `RowWriter`, it keeps the order of the records, and masks none: the caller has them as its team may see them.
/// It is not thread-safe.
package final class StreamWriter {
    /// Why the writer did not continue.
    package enum End {
        case complete, limit, missingSchema
    }

    /// When a new query sees the fields of JSON as inferred columns.
    package enum Inference: Sendable {
        case never, withoutSchema, always
    }

    private let plans: TablePlans
    package var valuePlaces = ValuePlaces.all

    /// - Parameters:
    ///   - maskedFields: Nil for a reader that may see everything. Otherwise these fields and those that schemas tag
    ///     get no column, so that no query takes a blank for data.
    ///   - columns: The only ones to write. With nil, schemas and records add columns as they do to a new table.
    package init(
        topic: String, maskedFields: [String]?, home: RowWriter.Home, columns: IcebergSchema?, widens: Bool = false
    ) {
        var table = TableColumns(columns, lastID: 0)
        table.isClosed = columns != nil && !widens
        plans = TablePlans(table, topic: topic, maskedFields: maskedFields ?? [], learnedMasks: [])
        plans.home = home
        if maskedFields == nil { plans.ignoreTags() }
    }

    package var schema: IcebergSchema { plans.columns.schema }

    /// As for `RowWriter`.
    package func declare(_ types: DeclaredTypes) { plans.declare(types) }

    /// Adds the columns of the latest version of the topic's subject.
    package func addLatestColumns(in scope: SchemaScope, _ registry: RegistryImage, inferring inference: Inference)
        throws(MaskedColumns)
    {
        try plans.using(registry, in: scope) { () throws(MaskedColumns) in
            if inference == .always || inference == .withoutSchema && plans.latest == nil { plans.startInferring() }
            try plans.review(addsLatest: true)
        }
    }

    /// Adds the first of `records` to `lines`, until those are full.
    ///
    /// - Parameter isLatest: As for `RowWriter.write`.
    package func write(
        _ records: [Record], of partition: Int32, to lines: StreamLines, in scope: SchemaScope,
        _ registry: RegistryImage, isLatest: Bool
    ) throws(MaskedColumns) -> End {
        let composer = RowComposer(plans, partition: partition, isLatest: isLatest)
        composer.valuePlaces = valuePlaces
        composer.row.reportsDeclaredMisfits = false
        composer.sampler.following = { offset, visit in _ = records.allSatisfy { $0.offset <= offset || visit($0) } }
        var end = End.complete
        try plans.using(registry, in: scope) { () throws(MaskedColumns) in
            for record in records {
                guard !lines.isFull else { return end = .limit }
                guard !record.isRepeat, record.value != nil || valuePlaces.contains(.tombstone) else {
                    lines.skip()
                    continue
                }
                guard !record.isStandIn else {
                    lines.skip(error: "The broker cannot mask this record. Ask the owner of the input.")
                    continue
                }
                guard try composer.maybeCompose(asItIs: record) else { return end = .missingSchema }
                // A query that reads a rounded number stops at its record, so only times need another check.
                let hasNewTime = plans.mark(for: composer.row.inexactValues.lazy.filter { $0.kind == .time })
                lines.append(composer.row, hasNewKind: exchange(&composer.hasNewKind, with: false) || hasNewTime)
            }
        }
        return end
    }
}
