// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a failback does to one partition. The controller acts on this value, and the plan shows it.
public struct FailbackCut: Hashable, Sendable {
    public let partition: PartitionID
    /// Where the two histories part. The committed records from here on go to `TOPIC.unmirrored`.
    public let stableEnd: Offset
    /// Whether the partition is emptied and copied again from the successor. That is so if it is compacted and has a
    /// tail, because any replica may have dropped a key's earlier record in favour of one in the tail.
    public let copiesAnew: Bool
    /// The successor's log start; nil if it is not known.
    public let successorStart: Offset?
    /// Whether the records of `history(from:)` go to `TOPIC.unmirrored` too. If not, they are dropped.
    public let savesHistory: Bool

    /// The first offset that every replica drops.
    public var offset: Offset { copiesAnew ? .zero : stableEnd }

    /// The offsets before `stableEnd` that leave the partition, and that the successor may be unable to send again.
    ///
    /// - Parameter start: The partition's log start before the failback.
    public func history(from start: Offset) -> Range<Offset>? {
        let end = min(successorStart ?? stableEnd, stableEnd)
        return copiesAnew && start < end ? start..<end : nil
    }

    /// - Parameters:
    ///   - handovers: The successor's, by partition. A missing one is read as offset 0.
    ///   - end: Where a partition of `topic` ends.
    /// - Returns: A cut for each partition, in order.
    public static func cuts(
        of topic: TopicImage, after handovers: [Handover], in image: MetadataImage, _ configs: EffectiveConfigs,
        end: (PartitionID) -> Offset
    ) -> [FailbackCut] {
        let compacts = image.mirror(topic.id)?.wasCompacted ?? configs.cleanupTerms(of: topic.name).compacts
        return topic.partitionIDs.enumerated().map { place, id in
            let handover = place < handovers.count ? handovers[place] : Handover(end: .zero)
            return FailbackCut(
                partition: id, stableEnd: handover.stableEnd,
                copiesAnew: compacts && end(id) > handover.stableEnd,
                successorStart: handover.start, savesHistory: handover.start != nil)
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
