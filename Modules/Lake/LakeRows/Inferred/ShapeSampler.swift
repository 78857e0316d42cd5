// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import ShapeInference
internal import Text

/// Adds and widens columns when a record needs that. It looks at the following records too, so that a column mostly
/// begins with the type that it keeps. It lives for one call of a writer.
final class ShapeSampler {
    /// These bound the work of one call.
    private static let recordCountMax = 2_000, byteCountMax = 4 << 20, fieldCountMax = 2_000

    /// Visits the records after an offset as the table may have them, until the visitor returns false. It is used once.
    var following: ((Offset, _ visit: (Record) -> Bool) -> Void)?
    /// The JSON of the record at hand, if that lacks columns.
    var lacking: SharedBytes?
    private let plans: TablePlans
    /// Whether the record at hand has had its columns added.
    private var hasAdded = false

    init(_ plans: TablePlans) { self.plans = plans }

    var lack: InferredRow.Lack { plans.columns.isClosed ? .ignore : hasAdded ? .count : .report }

    /// Call it before each record.
    func begin() { hasAdded = false }

    /// - Returns: Whether the caller has to write the record at this offset again.
    func maybeAddColumns(after offset: Offset) -> Bool {
        guard let document = lacking.take() else { return false }
        var shape = InferredShape(capacity: ColumnInference.shapeCapacity)
        shape.add(document)
        var (recordCount, byteCount) = (0, 0)
        following.take()?(offset) { record in
            guard shape.fieldCount < Self.fieldCountMax else { return false }
            if let json = json(in: record) { shape.add(json) }
            recordCount += 1
            byteCount += record.value?.count ?? 0
            return recordCount < Self.recordCountMax && byteCount < Self.byteCountMax
        }
        plans.addColumns(for: shape)
        hasAdded = true
        return true
    }

    private func json(in record: Record) -> SharedBytes? {
        guard let value = record.value, !ConnectorSettings.areIn(key: record.key, value: value) else { return nil }
        guard let (tag, header) = MaskedTopic.tag(of: .value, value, in: record) else {
            return plans.isPlain(value, plans.frame(untagged: value)) ? value : nil
        }
        guard (try? plans.source(tagged: tag, of: .value))?.format == .json else { return nil }
        return header == nil ? value.slice(tag.byteCount..<value.count) : value
    }
}
