// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
package import Primitives
package import RecordBatch

/// A partition of the source, and its mirror that has reached `end`.
struct PartitionPair: Sendable {
    let source: TopicPartition
    let sourceLeader: NodeID
    /// The source's log start, and its end at the start of the drill.
    let start, end: Offset
    let mirror: TopicPartition
    let own: PartitionEnds

    var commonStart: Offset { max(start, own.logStartOffset) }
    var starts: StartDifference { StartDifference(of: mirror, own: own.logStartOffset, source: start) }
}

/// One place at which a drill compares a mirror's records with the source's.
package struct BatchSample: Sendable {
    package enum Verdict: Equatable, Sendable {
        case equal
        /// The source has no record from the sample's offset on.
        case noRecords
        /// Retention, compaction or erasure has been at the batch in one of the clusters.
        case incomparable
        case different(at: Offset)
    }

    let pair: PartitionPair
    let offset: Offset
    /// Whether compaction or erasure removes records from the topic's batches.
    let isThinned: Bool

    /// The checksum covers all of a batch but its offset, length and leader epoch, and both sides have verified it.
    package static func compare(_ own: BatchHeader, with theirs: BatchHeader, isThinned: Bool) -> Verdict {
        if (own.baseOffset, own.batchLength, own.checksum) == (theirs.baseOffset, theirs.batchLength, theirs.checksum) {
            return .equal
        }
        guard !theirs.isEmpty else { return .incomparable }
        guard isThinned else { return .different(at: theirs.baseOffset) }
        guard !own.isEmpty else { return .incomparable }
        // A cleaner also rewrites a batch that it keeps whole, to note when its tombstones expire.
        let areOriginal = [own, theirs].allSatisfy { $0.recordCount > $0.lastOffsetDelta && $0.deleteHorizon == nil }
        // It changes neither the offsets nor the producer.
        let havePlace =
            (own.baseOffset, own.lastOffsetDelta, own.producerID, own.baseSequence)
            == (theirs.baseOffset, theirs.lastOffsetDelta, theirs.producerID, theirs.baseSequence)
        guard havePlace, !areOriginal else { return .different(at: theirs.baseOffset) }
        return own.maxTimestamp == theirs.maxTimestamp ? .equal : .incomparable
    }
}
