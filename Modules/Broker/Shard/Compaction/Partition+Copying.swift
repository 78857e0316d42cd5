// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
package import Primitives
internal import Replication
internal import StorageEngine
internal import WireProtocol

// Keeps compaction from changing what a log means while it is copied:
// docs/contributing/decisions/0054-deleted-stays-deleted.md.

extension Partition {
    /// Whether any replica may have compacted this partition's log.
    var mayBeCompacted: Bool {
        inspectLog { $0.configuration.compaction != nil || $0.compactionBounds.compactedEnd > $0.logStartOffset }
    }

    /// What goes with the batches that are read from this log now.
    var compactionState: Replicas.CompactionState? {
        guard mayBeCompacted else { return nil }
        var state = Replicas.CompactionState()
        state.compactedEnd = log.compactionBounds.compactedEnd
        state.purgedEnd = log.compactionBounds.purgedEnd
        state.purgeCount = log.compactionBounds.purgeCount
        state.isTiered = isTiered
        return state
    }

    /// The bounds of the replica that has sent `batches`; nil if neither log has anything to do with compaction.
    ///
    /// If it states no usable bounds, any committed record that its batches lack may have been a tombstone.
    func sourceBounds(
        _ state: Replicas.CompactionState?, of batches: SharedBytes, highWatermark: Offset
    ) -> CompactionBounds? {
        if let state {
            let stated = CompactionBounds(
                compactedEnd: state.compactedEnd, purgedEnd: state.purgedEnd, purgeCount: state.purgeCount)
            if stated.isPossible { return stated }
        }
        guard mayBeCompacted else { return nil }
        let lacksRecords = BatchRun(batches).lacksRecords(from: log.logEndOffset, below: highWatermark)
        return CompactionBounds(unknownBelow: lacksRecords ? highWatermark : .zero)
    }

    func mayContinue(from source: CopyGuard.Source) -> Bool { inspectLog { copyGuard.allows(source, toContinue: &$0) } }

    func willAppend(from source: CopyGuard.Source, on disk: any Disk) throws(LogFault) {
        try withLog { log throws(LogFault) in try copyGuard.willAppend(from: source, to: &log, on: disk) }
    }

    /// A tiered log begins again at 0, so that its source answers with its local start and the earlier producers.
    var newCopyStart: Offset { isTiered ? .zero : log.logStartOffset }

    /// The offset that an unfinished copy, or a log that has lost records, must reach before it leads; nil if this
    /// log may lead as it is.
    func neededEnd(toLead image: PartitionImage) -> Offset? {
        let end = log.compactionBounds.compactedEnd
        let mayLead = log.logEndOffset >= end || image.replicas.count == 1 || recovery.isAccepted(in: image.leaderEpoch)
        return mayLead ? missingEnd : max(end, missingEnd ?? end)
    }

    /// Durably marks the log as an unfinished copy. Call this before emptying it, so that a crash cannot leave an empty
    /// log that may lead.
    func markUnfinished(copyOf source: CopyGuard.Source, on disk: any Disk) throws(LogFault) {
        try withLog { log throws(LogFault) in try log.inherit(source.bounds, on: disk) }
    }

    /// Lets an empty log stop waiting for records beyond its source's end, which an unclean election has given up.
    func limitNewCopy(to end: Offset, on disk: any Disk) throws(LogFault) {
        guard log.logStartOffset == log.logEndOffset else { return }
        let limit = max(end, log.logEndOffset)
        try withLog { log throws(LogFault) in try log.lowerCompactionBounds(to: limit, on: disk) }
    }

    func emptyForNewCopy(of source: CopyGuard.Source, on disk: any Disk, _ logger: EventLog) throws(LogFault) {
        try markUnfinished(copyOf: source, on: disk)
        let start = newCopyStart
        try discard(because: "the compacted log is copied again", logger, mayBeAcknowledged: true) {
            log throws(LogFault) in
            try log.resetDiscarding(to: start, after: LogHistory(), on: disk)
        }
    }

    /// The live followers that are catching up with this leader. Each purge would make them begin again, so the leader
    /// keeps its tombstones and markers. A follower that is down, fenced or failing is not among them.
    package var followersHoldingPurges: [NodeID] {
        guard settings.compacts, compactsLocally, let leader = leadership?.replica else { return [] }
        return leader.views.filter { $0.isMatched && !$0.isInSync }.map(\.node)
            .filter { !leader.assignment.ineligible.contains($0) }
    }
}
