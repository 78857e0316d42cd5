// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives
package import StorageEngine
internal import Tiering

// The one answer to where a leader epoch ends (KIP-101), over the local log, the tier and the cut of a failback. Only
// replication asks the log itself, because it compares local logs.

extension RecordLookup {
    /// Where an epoch's records end; nil if it is newer than all records.
    ///
    /// It fails if only the object store knows, and does not answer: a guess would let a reader skip the records that
    /// have replaced those it has read.
    package func endOffset(
        of epoch: LeaderEpoch, in partition: Partition, reply: @escaping (Result<EpochEnd?, RecordReadFailure>) -> Void
    ) {
        let bound = endBound(of: epoch, in: partition)
        // The pointer to a tier that a failback has just cut has no last epoch.
        guard let pointer = partition.tier.pointer, let bound, pointer.start < pointer.end,
            epoch < pointer.lastEpoch || pointer.lastEpoch == .none,
            bound.endOffset > partition.startOffset, !knowsLocally(epoch, in: partition)
        else { return reply(.success(bound)) }
        let deadline = shard.now.advanced(byMilliseconds: Self.storeMilliseconds)
        let reply = shard.answering(by: deadline, else: .failure(.storeIsSlow), reply)
        shard.tierReader.indexes.history(of: partition) { manifest in
            guard let manifest else { return reply(.failure(.storeIsSlow)) }
            let tiered = manifest.endOffset(of: epoch) ?? bound
            reply(.success(EpochEnd(epoch: tiered.epoch, endOffset: min(tiered.endOffset, bound.endOffset))))
        }
    }

    /// Like `endOffset(of:in:reply:)` for a caller that cannot wait. An epoch that ends in the tier may end earlier.
    func endBound(of epoch: LeaderEpoch, in partition: Partition) -> EpochEnd? {
        var end = partition.inspectLog { $0.endOffset(of: epoch) }
        func limit(to offset: Offset) {
            end = EpochEnd(epoch: end?.epoch ?? epoch, endOffset: min(end?.endOffset ?? offset, offset))
        }
        if let pointer = partition.tier.pointer, epoch < pointer.lastEpoch { limit(to: pointer.end) }
        if let cut = shard.image.mirrorPartition(partition.id).cut, epoch < cut.epoch {
            limit(to: max(cut.offset, partition.startOffset))
        }
        return end
    }

    /// For a past epoch that is newer than all of a leader's records, the end of the last record's epoch.
    ///
    /// A reader that has records of `epoch` learns from it that the leader has lost them, even if its log is longer.
    package func end(ofAbsent epoch: LeaderEpoch, in partition: Partition) -> EpochEnd? {
        let logEnd = partition.log.logEndOffset
        guard partition.isLeader, epoch < partition.leaderEpoch, logEnd > partition.log.logStartOffset else {
            return nil
        }
        let last = partition.log.epoch(of: Offset(logEnd.rawValue - 1))
        return last == .none ? nil : EpochEnd(epoch: last, endOffset: logEnd)
    }

    /// Whether the local log begins in `epoch` or earlier, and so has its end.
    private func knowsLocally(_ epoch: LeaderEpoch, in partition: Partition) -> Bool {
        let first = partition.log.epoch(of: partition.log.logStartOffset)
        return first != .none && first <= epoch
    }
}
