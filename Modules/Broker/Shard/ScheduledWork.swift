// SPDX-License-Identifier: Apache-2.0

/// What the shard has scheduled or begun for a partition. Each job sets its entry when it is scheduled and clears it
/// itself, so that it is never pending twice.
struct ScheduledWork {
    /// Whether retention is moving the log start, and whether it was asked for again meanwhile.
    enum Retention { case idle, moving, movingAndDue }

    /// A check for requests that have timed out.
    var isWatchedForDeadlines = false
    /// The next tick of the `Replicator`. Set for every leader with followers that is not settled.
    var isAwake = false
    /// A count of the log's producers.
    var isCountDue = false
    /// A flush of the log's write buffer.
    var isFlushDue = false
    /// A lazy synchronize.
    var isSweepDue = false
    /// The next write of the shard's journal. Set exactly while the `Synchronizer` has the partition in its queue.
    var isQueuedForJournal = false
    /// A synchronize of the file that frees the journal.
    var isCatchingUp = false
    /// A turn for that in the `JournalBacklog`.
    var isListedForCatchUp = false
    /// The deletion of removed segments.
    var isPurgeDue = false
    /// An entry of the committed end into the witness.
    var isWitnessDue = false
    var retention = Retention.idle
    /// Compaction or an erasure, of the log or the tier. Only one of them may rewrite the partition at a time.
    var isRewriting = false
}
