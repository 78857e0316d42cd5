// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch
internal import RecordPrivacy
package import SchemaRegistry
internal import ShapeInference
internal import Text

/// The parts of its record that a row has in decoded form. The record alone does not bring those back.
package struct SchemaNeeds: Sendable {
    private let isKeyDecoded, isValueDecoded: Bool

    /// - Parameter row: With all its columns.
    package init(of row: StoredRow) {
        isKeyDecoded = row[.key] != nil && row[.keyBytes] != nil
        isValueDecoded = row[.rest] != nil || row.layout.fields.contains { Line.member($0, of: row.line) != nil }
    }

    /// The schemas that it takes to read the row from its record again.
    ///
    /// - Returns: Nil for Avro or Protobuf without a schema id, since nothing tells which version has decoded it.
    package func tags(in record: Record) -> [SchemaTag]? {
        var tags: [SchemaTag] = []
        if isKeyDecoded, let key = record.key, let found = MaskedTopic.tag(of: .key, key, in: record) {
            tags.append(found.tag)
        }
        guard isValueDecoded, let value = record.value else { return tags }
        if let found = MaskedTopic.tag(of: .value, value, in: record) { return tags + [found.tag] }
        return PlainJSON.document(in: value) == nil ? nil : tags
    }
}
