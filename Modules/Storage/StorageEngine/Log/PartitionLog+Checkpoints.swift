// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// A checkpoint that is written without blocking: first its file becomes durable, then its name.
struct PendingCheckpoint: Sendable {
    enum Stage: Equatable, Sendable {
        /// Some of the records that it vouches for may not be durable yet.
        case captured
        case synchronizingFile(DiskTicket)
        case synchronizingName(DiskTicket)
    }

    let checkpoint: LogCheckpoint
    var stage = Stage.captured
}

/// What the owner of a log has to wait for before it calls the log again.
package enum CheckpointProgress: Equatable, Sendable {
    /// `durableOffset` has to advance. Then call `beginCheckpoint` again.
    case awaitsRecords
    /// Pass the completion of the ticket to `continueCheckpoint`.
    case awaitsDisk
    /// The checkpoint is durable, or another one has taken its place.
    case ended
}

// MARK: Without blocking

extension PartitionLog {
    /// Bytes that recovery would have to scan after a crash now.
    public var byteCountBeyondCheckpoint: Int64 { max(0, byteCount - checkpointByteCount) }

    /// From this many bytes beyond the checkpoint on, another one adds only a few percent to what the disk writes.
    package var byteCountWorthCheckpoint: Int64 {
        let indexByteCount = segments[segments.count - 1].index.map { $0.offsetByteCount + $0.timeByteCount } ?? 0
        return max(Self.checkpointDistanceMin, 32 * Int64(indexByteCount))
    }

    package static let checkpointDistanceMin: Int64 = 2 << 20

    /// The index files that become durable with a checkpoint. Without them, recovery would read the whole segment.
    private func indexPaths(of checkpoint: LogCheckpoint) -> [String] {
        guard let last = checkpoint.segments.last, last.byteCount >= Self.checkpointDistanceMin else { return [] }
        return [LogFiles.index, LogFiles.timeIndex].map { path(LogFiles.name(last.baseOffset, $0)) }
    }

    /// Captures indexes, epochs, producers and the recovery point, and submits them once their records are durable.
    ///
    /// - Parameter start: The log start moves here, or to the written end, when the checkpoint is durable.
    /// - Precondition: Nothing is staged, and no ticket of an earlier checkpoint is in flight.
    package mutating func beginCheckpoint(
        startingAt start: Offset, ticket: DiskTicket, on disk: any Disk
    ) throws(LogFault) -> CheckpointProgress {
        try checkInService()
        precondition(!hasStaged, "\(folder) has staged batches, whose producers a checkpoint must not know")
        let start = max(logStartOffset, min(start, writtenOffset))
        let checkpoint =
            if let pending = pendingCheckpoint.take() {
                pending.checkpoint
            } else {
                try capture(isClean: false, startingAt: start, on: disk)
            }
        guard checkpoint.endOffset <= durableOffset else {
            pendingCheckpoint = PendingCheckpoint(checkpoint: checkpoint)
            return .awaitsRecords
        }
        let next = path(LogFiles.nextCheckpoint)
        do throws(DiskFault) {
            try writeEpochs(of: checkpoint, on: disk)
            try LogFiles.overwrite(next, with: checkpoint.encoded, on: disk)
        } catch { throw .disk(error) }
        // The checkpoint may list an empty segment that nothing else has made durable.
        let hasNewNames = !folderIsDurable || segments.contains { !$0.nameIsDurable }
        let paths = [next] + (hasNewNames ? pathsOfNames : []) + indexPaths(of: checkpoint)
        disk.submitSynchronize(paths: paths, then: nil, ticket: ticket)
        pendingCheckpoint = PendingCheckpoint(checkpoint: checkpoint, stage: .synchronizingFile(ticket))
        return .awaitsDisk
    }

    /// Takes the next step after `ticket` has completed. A further submission has the same ticket.
    package mutating func continueCheckpoint(
        after ticket: DiskTicket, fault: DiskFault?, at now: Timestamp, on disk: any Disk
    ) throws(LogFault) -> CheckpointProgress {
        guard case .open = state else { return .ended }
        let pending = pendingCheckpoint.take()
        // The indexes come last, and recovery can rebuild them.
        if let fault, ![LogFiles.index, LogFiles.timeIndex].contains(where: fault.target.hasSuffix) {
            // A second synchronize of the folder would succeed even if names were lost.
            if !fault.isOutOfDescriptors, fault.target != path(LogFiles.nextCheckpoint) { state = .failed(fault) }
            throw self.fault(fault)
        }
        switch (pending?.checkpoint, pending?.stage) {
        case (let checkpoint?, .synchronizingFile(ticket)):
            do throws(DiskFault) {
                try disk.rename(path(LogFiles.nextCheckpoint), to: path(LogFiles.checkpoint))
            } catch { throw .disk(error) }
            folderIsDurable = true
            noteStored(checkpoint)
            disk.submitSynchronize(paths: [folder], then: nil, ticket: ticket)
            pendingCheckpoint = PendingCheckpoint(checkpoint: checkpoint, stage: .synchronizingName(ticket))
            return .awaitsDisk
        case (let checkpoint?, .synchronizingName(ticket)):
            logStartOffset = checkpoint.logStartOffset
            epochs.truncate(before: logStartOffset)
            try dropSegmentsBeforeStart(at: now, on: disk)
            return .ended
        default: return .ended
        }
    }
}

// MARK: Blocking

extension PartitionLog {
    /// - Precondition: nothing is staged and all is durable.
    mutating func writeCheckpointNow(isClean: Bool, on disk: any Disk) throws(LogFault) {
        precondition(!hasStaged && durableOffset == writtenOffset, "\(durableOffset) durable of \(logEndOffset)")
        pendingCheckpoint = nil
        let checkpoint = try capture(isClean: isClean, startingAt: logStartOffset, on: disk)
        if !folderIsDurable { try makeNamesDurable(on: disk) }
        do throws(DiskFault) {
            try writeEpochs(of: checkpoint, on: disk)
            try LogFiles.replace(path(LogFiles.checkpoint), with: checkpoint.encoded, on: disk)
            try synchronizeFolder(on: disk)
        } catch { throw fault(error) }
        noteStored(checkpoint)
    }
}

// MARK: Contents

extension PartitionLog {
    private mutating func capture(
        isClean: Bool, startingAt start: Offset, on disk: any Disk
    ) throws(LogFault) -> LogCheckpoint {
        do throws(DiskFault) { try storeIndex(ofSegment: segments.count - 1, on: disk) } catch { throw .disk(error) }
        var epochs = epochs
        if start > logStartOffset { epochs.truncate(before: start) }
        return LogCheckpoint(
            partition: partition, isClean: isClean, logStartOffset: start,
            segments: segments.filter { $0.nextOffset > start || $0.nextOffset == writtenOffset }.map {
                .init(
                    baseOffset: $0.baseOffset, nextOffset: $0.nextOffset, byteCount: $0.byteCount,
                    largestTimestamp: $0.largestTimestamp, firstAppend: $0.firstAppend,
                    entryCounts: $0.storedEntryCounts ?? .init(offsets: .max, times: .max),
                    aborted: $0.abortedSummary ?? .unknown)
            }, epochs: epochs.entries, damages: damages, producers: ProducerSnapshot.encode(producers),
            cleanedOffset: cleanedOffset, exchangeCount: exchangeCount,
            committedOffset: min(committedOffset, writtenOffset), unlearnedOffset: unlearnedOffset,
            vouchesForBounds: vouchesForBounds)
    }

    /// This file is only for Kafka's tools; recovery takes the epochs from the checkpoint.
    private func writeEpochs(of checkpoint: LogCheckpoint, on disk: any Disk) throws(DiskFault) {
        try LogFiles.overwrite(
            path(LogFiles.leaderEpochs), with: LeaderEpochs.fileText(of: checkpoint.epochs), on: disk)
    }

    private mutating func noteStored(_ checkpoint: LogCheckpoint) {
        (checkpointOffset, checkpointIsClean) = (checkpoint.endOffset, checkpoint.isClean)
        checkpointCommittedOffset = checkpoint.committedOffset
        checkpointByteCount = checkpoint.segments.reduce(0) { $0 + $1.byteCount }
    }
}

extension LogCheckpoint {
    /// The recovery point.
    var endOffset: Offset { segments.last?.nextOffset ?? logStartOffset }
}
