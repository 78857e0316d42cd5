// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import StorageEngine

/// What a reader looks for in a tier: the first records from an offset on that may have a time at or after another.
public struct TierQuery: Sendable {
    public let offset: Offset
    public let timestamp: Timestamp

    public init(from offset: Offset, atOrAfter timestamp: Timestamp = Timestamp(.min)) {
        (self.offset, self.timestamp) = (offset, timestamp)
    }

    public func first(of pages: [PageEntry]) -> PageEntry? { pages.first { matches($0.offsets, $0.largestTimestamp) } }

    public func first(of pieces: [PieceEntry]) -> PieceEntry? {
        pieces.first { matches($0.offsets, $0.largestTimestamp) }
    }

    public func first(of blocks: [PieceBlock]) -> PieceBlock? {
        blocks.first { matches($0.offsets, $0.largestTimestamp) }
    }

    private func matches(_ offsets: Range<Offset>, _ largest: Timestamp) -> Bool {
        offsets.upperBound > offset && largest >= timestamp
    }
}

extension Manifest {
    /// Whether all records that this manifest has below `end` are those of a history whose batch before `end` is of
    /// `lastEpoch`. As in replication, the same epoch at the same offset means the same records up to there.
    public func continues(historyEndingAt end: Offset, in lastEpoch: LeaderEpoch) -> Bool {
        start >= end || self.end >= end && epochs.last { $0.startOffset < end }?.epoch == lastEpoch
    }

    /// Where the largest epoch at or before `epoch` ends (KIP-101); nil if no later epoch begins in the tier.
    public func endOffset(of epoch: LeaderEpoch) -> EpochEnd? {
        guard let later = epochs.firstIndex(where: { $0.epoch > epoch }) else { return nil }
        return EpochEnd(epoch: later > 0 ? epochs[later - 1].epoch : epoch, endOffset: epochs[later].startOffset)
    }
}
