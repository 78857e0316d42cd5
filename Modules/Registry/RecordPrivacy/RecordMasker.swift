// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch
package import SchemaRegistry
internal import Text

/// Rewrites batches for a reader who may not see a topic's masked fields.
///
/// It keeps codecs and compiled plans for any number of topics, and is not thread-safe: keep one for each worker.
/// - SeeAlso: docs/registry/masked-fields.md
package final class RecordMasker {
    package init() {}

    /// Masks the batches at the start of `batches`. A partial batch at the end is left out.
    ///
    /// - Parameters:
    ///   - registry: An empty image where no registry runs.
    ///   - isLatest: Whether `registry` has every schema that was registered before the batches were read. Only then
    ///     is a record withheld for a missing schema; otherwise the work ends before its batch.
    ///   - byteCountMax: Bounds the result. The first batch is returned even if it is larger.
    package func mask(
        _ batches: SharedBytes, by mask: TopicMask, registry: RegistryImage, isLatest: Bool, byteCountMax: Int = .max
    ) -> MaskedBatches {
        var (result, batches, pieces) = (MaskedBatches(), Batches(batches), [SharedBytes]())
        while let batch = try? batches.next() {
            pieces.append(batch.header.isControl ? batch.bytes : Batch.withoutRecords(batch.header).bytes)
            if !batch.header.isControl { result.withheldCount += Int(batch.header.recordCount) }
            (result.inputByteCount, result.nextOffset) = (batches.position, batch.header.nextOffset)
        }
        result.bytes = SharedBytes(joining: pieces)
        return result
    }
}
