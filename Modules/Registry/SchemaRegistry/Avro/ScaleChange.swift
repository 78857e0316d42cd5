// SPDX-License-Identifier: Apache-2.0

package import Text

/// An Avro decimal whose scale differs between a reader's schema and a writer's.
///
/// The registry accepts that, as Confluent's does. But a record holds only the digits, and Avro for Java places the
/// point by the reader's schema.
package struct ScaleChange: Hashable, Sendable {
    package static let kind = "DECIMAL_SCALE_CHANGED"

    /// The names of the reader's fields that lead to it, with dots between them.
    package let field: String
    package let readerPrecision, readerScale, writerScale: Int

    package var reason: Incompatibility {
        Incompatibility(
            kind: Self.kind, path: "",
            message: "The decimal \(field.isEmpty ? "" : "'\(field)' ")has the scale \(readerScale), in the data "
                + "\(writerScale). Libraries such as Avro for Java then read amounts that are wrong by a power of "
                + "ten. Keep the scale, or add a new field.")
    }
}

extension ParsedSchema {
    /// The decimals that this schema would read with another scale than `writer` gives them, at any depth.
    package func scaleChanges(readingDataOf writer: ParsedSchema, budget: WorkBudget = WorkBudget()) -> [ScaleChange] {
        guard case .avro(let reader) = self, case .avro(let writer) = writer else { return [] }
        var comparison = AvroComparison(reader: reader.definitions, writer: writer.definitions, budget: budget)
        _ = comparison.compare(reader.type, writer.type, at: "")
        return comparison.scaleChanges
    }
}
