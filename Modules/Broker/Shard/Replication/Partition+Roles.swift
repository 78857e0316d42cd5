// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
public import Primitives
internal import RecordBatch
public import Replication
public import StorageEngine
internal import WireProtocol

extension Partition {
    /// The state of the log as the replication core needs it.
    var status: ReplicaStatus {
        ReplicaStatus(
            logStart: log.logStartOffset, logEnd: log.logEndOffset, durableEnd: safeOffset,
            lastEpoch: inspectLog { $0.latestEpoch })
    }

    /// The metadata's view of the replicas as the leader needs it.
    ///
    /// - Parameter ineligible: Brokers that the controller would not take into the in-sync set.
    func assignment(_ image: PartitionImage, ineligible: [NodeID]) -> Assignment {
        Assignment(
            partitionEpoch: image.partitionEpoch, replicas: image.replicas, inSync: image.inSyncReplicas,
            inSyncCountMin: image.inSyncMin(configured: settings.inSyncReplicasMin), ineligible: ineligible,
            awaitsConfirmation: image.isReassigning
                && image.addingReplicas.allSatisfy(image.inSyncReplicas.contains))
    }

    /// Applies an append from the current leader. `reply` is called when it is durable here, or refused.
    ///
    /// - Parameters:
    ///   - refusal: The answer if the log may not be truncated as decided. The leader then tries again later.
    ///   - mayEmpty: Whether a log that the leader cannot continue, because of compaction, may be emptied.
    /// - Returns: The leader's log start, if the caller has to move this log's start there.
    func replicate(
        _ append: ReceivedAppend, at wall: Timestamp, on disk: any Disk, logger: EventLog,
        refusal: (FollowerDecision) -> AppendAnswer?, mayEmpty: () -> Bool, reply: @escaping (AppendAnswer) -> Void
    ) throws(LogFault) -> Offset? {
        let (header, batches) = (append.header, append.batches)
        let source = sourceBounds(append.compaction, of: batches, highWatermark: header.highWatermark)
            .map { CopyGuard.Source($0, in: header.leaderEpoch) }
        tier.isKnownToLeader = append.compaction?.isTiered ?? false
        recovery.noteComparison(header)
        let decision = try carryOut(
            header, producers: append.producers, from: source, on: disk, logger, refusal, mayEmpty)
        switch decision {
        case .answer(let answer):
            reply(answer)
            return nil
        case .append(let offset):
            recovery.agreed(with: header, safeOffset: safeOffset)
            let start = try follow(logStart: header.logStart, at: wall, on: disk)
            try forgetStranger(before: batches, on: disk)
            if let source {
                try limitNewCopy(to: max(recovery.leadersEnd(header), source.bounds.compactedEnd), on: disk)
                if !batches.isEmpty { try willAppend(from: source, on: disk) }
            }
            if let next = try beginInside(batches, at: offset, at: wall, on: disk) {
                appendReplicated(FollowerReplica.batches(in: batches, from: next), header, at: wall, reply: reply)
            } else {
                reply(.failed)
            }
            return start
        case .cut, .restart: preconditionFailure("\(decision) was carried out")
        }
    }

    /// Resets an empty log that remembers a later epoch than that of the arriving batches. That epoch belonged to
    /// records that are gone and may not have been part of this leader's history.
    private func forgetStranger(before batches: SharedBytes, on disk: any Disk) throws(LogFault) {
        guard log.logStartOffset == log.logEndOffset, let first = BatchRun(batches).first,
            first.partitionLeaderEpoch < inspectLog({ $0.latestEpoch })
        else { return }
        try withLog { log throws(LogFault) in try log.resetDiscarding(to: log.logEndOffset, on: disk) }
    }

    /// Handles a leader whose log starts in the middle of a batch. Batches are copied whole, so an empty log restarts
    /// at the batch's base offset, appends it, and then advances its start to the leader's.
    ///
    /// - Returns: The offset of the first record that is still missing, or nil if the batches cannot be stored.
    func beginInside(
        _ batches: SharedBytes, at offset: Offset, at wall: Timestamp, on disk: any Disk
    ) throws(LogFault) -> Offset? {
        guard log.logStartOffset == log.logEndOffset, let first = BatchRun(batches).first, !first.isFiller,
            first.baseOffset >= .zero, first.baseOffset < offset, first.nextOffset > offset
        else { return offset }
        return try withLog { log throws(LogFault) in
            try log.resetDiscarding(to: first.baseOffset, on: disk)
            guard (try? log.appendReplicated(batches, at: wall)) != nil else { return nil }
            try log.advanceLogStart(to: offset, at: wall, on: disk)
            return log.logEndOffset
        }
    }

    /// Performs the truncations that must precede an append, and returns the decision that follows them.
    private func carryOut(
        _ header: AppendHeader, producers: SharedBytes?, from source: CopyGuard.Source?, on disk: any Disk,
        _ logger: EventLog, _ refusal: (FollowerDecision) -> AppendAnswer?, _ mayEmpty: () -> Bool
    ) throws(LogFault) -> FollowerDecision {
        while true {
            let decision = decide(header)
            switch decision {
            case .answer: return decision
            case .append:
                guard let source, !mayContinue(from: source) else { return decision }
                guard mayEmpty() else { return .answer(.failed) }
                try emptyForNewCopy(of: source, on: disk, logger)
            case .cut(let offset):
                if let answer = refusal(decision) { return .answer(answer) }
                try discard(because: "the leader of epoch \(header.leaderEpoch) lacks them", logger) {
                    log throws(LogFault) in try log.truncateDiscarding(from: offset, on: disk)
                }
            case .restart(let offset):
                if let answer = refusal(decision) { return .answer(answer) }
                let history = producers.map { LogHistory(producers: $0) }
                try discard(because: "the log restarts at the leader's start, \(offset)", logger) {
                    log throws(LogFault) in try log.resetDiscarding(to: offset, after: history, on: disk)
                }
                if let source { copyGuard.beginCopy(of: source) }
            }
        }
    }

    /// Advances the log start to the leader's if no record stays, because the batches of this append have to find the
    /// log empty. Otherwise returns the new start for the `Checkpointer`, which does not block.
    private func follow(logStart: Offset, at wall: Timestamp, on disk: any Disk) throws(LogFault) -> Offset? {
        let start = min(logStart, log.writtenOffset)
        guard start > log.logStartOffset else { return nil }
        guard start == log.writtenOffset else { return start }
        try withLog { log throws(LogFault) in try log.advanceLogStart(to: start, at: wall, on: disk) }
        return nil
    }
}

extension PartitionLog: EpochTable {
    public func lastEpoch(atOrBefore epoch: LeaderEpoch) -> OffsetAndEpoch? {
        guard latestEpoch != .none, let end = endOffset(of: min(epoch, latestEpoch)), end.epoch <= epoch else {
            return nil
        }
        return OffsetAndEpoch(end.endOffset, end.epoch)
    }
}
