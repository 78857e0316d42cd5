// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Why a mirror partition copies nothing. Its leader keeps trying, and drops no record.
package struct MirrorFault: Hashable, Sendable {
    package enum Cause: String, Sendable, CaseIterable {
        case misconfigured
        case unreachable
        case loginRefused = "login-refused"
        /// The link's user may not read the topic, or the topic's residency excludes this cluster.
        case forbidden
        /// The mirror lacks a mask, the classification or the residency of its topic, or the source has yet to hear of
        /// it.
        case unprotected
        /// Another cluster answers at the source's address.
        case otherCluster = "other-cluster"
        /// The source has no such topic or partition.
        case deleted
        /// The source's topic has another id than the one that was mirrored.
        case recreated
        /// The source has other records than the mirror, or fewer.
        case diverged
        /// The source sends batches that are corrupt or of format 0 or 1.
        case unreadable
        /// The source has a batch that is larger than replication can carry.
        case tooLarge = "too-large"
        /// The source may have compacted tombstones or markers away before the mirror saw them.
        case missedDeletes = "missed-deletes"
        /// The source has deleted records before the mirror could copy them, perhaps by its retention.
        case expired
        /// The records may need a wrapped key that the link cannot copy.
        case keysMissing = "keys-missing"
        /// The source withholds encrypted records until the link has copied their schema.
        case schemaPending = "schema-pending"
        /// This cluster cannot store the records, or cannot finish a step of a takeover or failback.
        case notWritable = "not-writable"
    }

    package let cause: Cause
    /// A sentence for the operator.
    package let detail: String

    package init(_ cause: Cause, _ detail: String) { (self.cause, self.detail) = (cause, detail) }
}

/// How far a partition that belongs to a link is, as its leader knows it.
package struct MirrorProgress: Sendable {
    package let partition: PartitionID
    package let topic: String
    package let link: String
    package let logEnd: Offset
    package let highWatermark: Offset
    package let lastStableOffset: Offset
    /// Whether the leader takes records from producers.
    package let isWritable: Bool
    /// The source's high watermark in its last answer; nil before the first.
    package var sourceEnd: Offset?
    /// Whether the source may have gone on since, without this leader hearing of it.
    package var isSourceEndStale = false
    /// How long ago this leader last had all that the source had. It is 0 while the leader keeps up, and counts from
    /// the start of its leadership if it has not caught up since.
    package var lagMilliseconds: Int64 = 0
    /// When this leader sent the last fetch that brought it to the source's end.
    package var completeTime = Timestamp.none
    package var fault: MirrorFault?
    /// Bytes of batches that this leader has copied.
    package var byteCount: UInt64 = 0
    /// Offsets that the source's retention may have removed before the mirror could copy them.
    package var skippedOffsetCount: Int64 = 0
    /// Whether the leader has found its records equal to those of the source's present leader, or has copied from it.
    package var isVerified = false
    /// The leader could not show that the source had the mirror's records below this offset.
    package var unverifiedEnd: Offset?

    /// Nil if it is not known.
    package var lagRecordCount: Int64? {
        isSourceEndStale ? nil : sourceEnd.map { max(0, $0.distance(from: highWatermark)) }
    }
}

/// What the leaders of one shard have done for a link. Unlike their own counts, it stays when a leadership leaves.
package struct MirrorTotals: Sendable {
    package var byteCount: Int64 = 0
    package var skippedOffsetCount: Int64 = 0

    package init() {}
}
