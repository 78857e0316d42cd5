// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a failback does to one partition. The controller acts on this value, and the plan shows it.
public struct FailbackCut: Hashable, Sendable {
    /// Why a partition is emptied and copied again from the successor.
    public enum Reason: Hashable, Sendable {
        /// Any replica may have dropped a key's earlier record in favour of one in the tail.
        case compactedTail
        /// Below metadata level 12 a tier cannot be shortened. The whole topic gets an empty one, and the old one can
        /// be restored like that of a deleted topic.
        case tierIsReplaced
    }

    public let partition: PartitionID
    /// Where the two histories part. The committed records from here on go to `TOPIC.unmirrored`.
    public let stableEnd: Offset
    /// Nil if the partition keeps all that lies before `stableEnd`.
    public let copiesAnew: Reason?
    /// The successor's log start; nil if it is not known.
    public let successorStart: Offset?
    /// Whether the records of `history(from:)` go to `TOPIC.unmirrored` too. If not, they are dropped.
    public let savesHistory: Bool

    /// The first offset that every replica drops.
    public var offset: Offset { copiesAnew == nil ? stableEnd : .zero }

    /// The offsets before `stableEnd` that leave the partition, and that the successor may be unable to send again.
    ///
    /// - Parameter start: The partition's log start before the failback.
    public func history(from start: Offset) -> Range<Offset>? {
        let end = min(successorStart ?? stableEnd, stableEnd)
        return copiesAnew != nil && start < end ? start..<end : nil
    }

    /// - Parameters:
    ///   - handovers: The successor's, by partition. A missing one is read as offset 0.
    ///   - end: Where a partition of `topic` ends.
    /// - Returns: A cut for each partition, in order.
    public static func cuts(
        of topic: TopicImage, after handovers: [Handover], in image: MetadataImage, _ configs: EffectiveConfigs,
        shortensTiers: Bool, end: (PartitionID) -> Offset
    ) -> [FailbackCut] {
        let compacts = image.mirror(topic.id)?.wasCompacted ?? configs.cleanupTerms(of: topic.name).compacts
        let partitions = topic.partitionIDs.enumerated().map { place, id in
            let handover = place < handovers.count ? handovers[place] : Handover(end: .zero)
            return (id: id, handover: handover, hasCompactedTail: compacts && end(id) > handover.stableEnd)
        }
        let replacesTier =
            !shortensTiers
            && partitions.contains { id, handover, hasCompactedTail in
                image.tierPointer(of: id).map { $0.end > handover.stableEnd || hasCompactedTail } ?? false
            }
        return partitions.map { id, handover, hasCompactedTail in
            FailbackCut(
                partition: id, stableEnd: handover.stableEnd,
                copiesAnew: replacesTier ? .tierIsReplaced : hasCompactedTail ? .compactedTail : nil,
                successorStart: handover.start, savesHistory: shortensTiers && handover.start != nil)
        }
    }
}

extension TierPointer {
    /// The pointer to the same manifest, without the offsets from `offset` on. Readers obey it at once, and the
    /// partition's leader makes the manifest match it before it does anything else.
    public func cut(at offset: Offset) -> TierPointer {
        var pointer = self
        (pointer.start, pointer.end, pointer.lastEpoch) = (min(start, offset), offset, .none)
        return pointer
    }
}
