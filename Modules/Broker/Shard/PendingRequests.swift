// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Replication
internal import StorageEngine

/// The unanswered requests of a partition: a producer's append is staged, then written, and then waits for the high
/// watermark; a leader's append waits until it is durable.
///
/// A reply may call back into the partition. So no mutating method replies: it hands out the requests that it removes.
struct PendingRequests {
    /// An append that is staged and not yet written.
    struct Staged {
        let batch: ProducedBatch
        let nextOffset: Offset
        /// 0 for a duplicate, of which nothing is written.
        let byteCount: Int
        let recordCount: Int32
        let terms: AppendTerms
        let reply: ProduceReply
    }

    /// A written append whose client waits for the high watermark.
    struct Waiting {
        let batch: ProducedBatch
        let nextOffset: Offset
        let deadline: Instant
        let reply: ProduceReply
    }

    /// A request that waits for the high watermark to reach `end`.
    struct EndWaiter {
        let end: Offset
        let deadline: Instant
        let reply: (Bool) -> Void
    }

    /// Records from the leader that are not yet durable here, and the callback that acknowledges them.
    struct Replicated {
        let nextOffset: Offset
        let reply: (AppendAnswer) -> Void
    }

    private var staged: [Staged] = []
    /// In the order of writing. A duplicate has the offset of its original, so the offsets need not ascend.
    private var waiting: [Waiting] = []
    /// Index of the first entry of `waiting` that is still unanswered.
    private var waitingStart = 0
    private var endWaiters: [EndWaiter] = []
    /// In the order of the log, and none beyond its end.
    private var replicated: [Replicated] = []
    /// Whether the log has records from the leader that are staged but not yet written.
    var hasStagedReplicated = false
    /// Whether a staged append is answered as soon as it is written.
    private(set) var hasEarlyAnswers = false

    var hasStaged: Bool { !staged.isEmpty || hasStagedReplicated }
    /// Whether a producer or the leader waits for the answer to written records.
    var hasUnacknowledged: Bool { waitingStart < waiting.count || !replicated.isEmpty }
    var hasDeadlines: Bool { waitingStart < waiting.count || !endWaiters.isEmpty }
    /// Whether any request waits for records to become durable or committed.
    var hasWaiters: Bool { hasUnacknowledged || !endWaiters.isEmpty }

    func prefetch() {
        Prefetch.elements(of: staged)
        Prefetch.elements(of: waiting)
    }

    mutating func add(_ append: consuming Staged) {
        if append.terms.acks != .all { hasEarlyAnswers = true }
        staged.append(append)
    }

    mutating func add(_ append: consuming Waiting) { waiting.append(append) }
    mutating func add(_ waiter: consuming EndWaiter) { endWaiters.append(waiter) }
    mutating func add(_ append: consuming Replicated) { replicated.append(append) }

    /// Removes the appends of this round. The caller gives their buffer back with `recycle`.
    mutating func takeStaged() -> [Staged] {
        var round: [Staged] = []
        swap(&round, &staged)
        hasEarlyAnswers = false
        return round
    }

    mutating func recycle(_ round: inout [Staged]) {
        round.removeAll(keepingCapacity: true)
        // A reply may have staged the next append.
        if staged.isEmpty { swap(&staged, &round) }
    }

    /// Removes the first waiting append, if its records are below the high watermark.
    @inline(__always)
    mutating func takeCommitted(below highWatermark: Offset) -> Waiting? {
        guard !waiting.isEmpty else { return nil }
        if waitingStart == waiting.count {
            waiting.removeAll(keepingCapacity: true)
            waitingStart = 0
        } else if waiting[waitingStart].nextOffset <= highWatermark {
            waitingStart += 1
            return waiting[waitingStart - 1]
        } else if waitingStart > 1024 {
            waiting.removeFirst(waitingStart)
            waitingStart = 0
        }
        return nil
    }

    mutating func takeOverdue(at now: Instant) -> [Waiting] {
        guard (waitingStart..<waiting.count).contains(where: { waiting[$0].deadline <= now }) else { return [] }
        let overdue = waiting[waitingStart...].filter { $0.deadline <= now }
        waiting = waiting[waitingStart...].filter { $0.deadline > now }
        waitingStart = 0
        return overdue
    }

    mutating func takeEndWaiters(where isDue: (EndWaiter) -> Bool) -> [EndWaiter] {
        guard !endWaiters.isEmpty else { return [] }
        defer { endWaiters.removeAll(where: isDue) }
        return endWaiters.filter(isDue)
    }

    /// Removes the leader's first append, if its records are below `safeOffset`.
    mutating func takeReplicated(below safeOffset: Offset) -> Replicated? {
        !replicated.isEmpty && replicated[0].nextOffset <= safeOffset ? replicated.removeFirst() : nil
    }

    /// Removes the leader's appends whose records are no longer in the log.
    mutating func takeReplicated(beyond logEnd: Offset) -> [Replicated] {
        defer { replicated.removeAll { $0.nextOffset > logEnd } }
        return replicated.filter { $0.nextOffset > logEnd }
    }

    /// Fails every request. The partition must have let go of them.
    func fail(_ failure: ProduceFailure) {
        for append in staged { append.reply(.failure(failure)) }
        for append in waiting[waitingStart...] { append.reply(.failure(failure)) }
        for waiter in endWaiters { waiter.reply(false) }
        for append in replicated { append.reply(.failed) }
    }
}
