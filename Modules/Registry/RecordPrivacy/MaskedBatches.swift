// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import SchemaRegistry

/// The masked fields of one topic.
package struct TopicMask: Hashable, Sendable {
    /// The entries of `myelin.masked.fields`. Without any, only records whose schemas tag fields are masked.
    package var fields: [String]
    package var scope: SchemaScope
    /// Whether a key loses only its masked fields, whatever the record's value holds.
    package var showsKeys = false
    /// Whether the reader gets a stand-in for a withheld record. Otherwise the caller has to account for it.
    package var hasStandIns = false
    /// Whether the work ends before a tombstone that would lose its key.
    package var keepsDeletions = false
    /// The same for the delete events and tombstones of a captured table, whose readers build a table from any topic.
    package var keepsRowDeletions = false
    /// Whether Protobuf without an id, if it cannot be read, ends the work like a missing schema, with the id 0.
    package var awaitsSubject = false
    /// The value of `myelin.masked.columns`; nil if renamed columns are not looked for.
    package var knownColumns: String?

    package init(fields: [String], scope: SchemaScope) { (self.fields, self.scope) = (fields, scope) }
}

/// What a masked reader gets of the first batches of a read.
package struct MaskedBatches: Sendable {
    /// Why the masker did not continue with the next batch.
    package enum End: Equatable, Sendable {
        /// No whole batch is left.
        case complete
        /// The limit of bytes, or of work for one call, is reached. At least one batch is done.
        case limit
        /// The next batch names a schema that the image lacks. The caller may read the registry to its end, and ask
        /// again.
        case missingSchema(SchemaTag)
        /// The next batch has a wrong checksum or length.
        case corruptBatch
        /// The next batch has a tombstone or a delete event whose key may be a masked value.
        case lostDeletion(Offset)
        /// The next batch has a captured row in which a masked column may have another name.
        case unknownColumn(Offset)
    }

    /// Whole batches, with the offsets, producers, sequences and transactions of their originals.
    package var bytes = SharedBytes.empty
    /// How many bytes of the input these batches stand for.
    package var inputByteCount = 0
    /// The offset after the last of these batches; nil if there is none.
    package var nextOffset: Offset?
    /// The records in `bytes`, without transaction markers and stand-ins.
    package var recordCount = 0
    /// The records that could not be decoded, and are left out or have stand-ins.
    package var withheldCount = 0
    /// Their offsets, ascending. For a batch that cannot be read at all, this is its whole range.
    package var withheldOffsets: [Range<Offset>] = []
    package var end = End.complete

    package init() {}
}
