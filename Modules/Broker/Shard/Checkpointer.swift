// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
package import Primitives
internal import StorageEngine

/// Writes the checkpoints of a shard's partitions, and moves their log starts, without blocking the loop.
package final class Checkpointer {
    /// A checkpoint is written once recovery after a crash would have to scan more bytes than this.
    private static let scanByteCountMax: Int64 = 128 << 20
    /// The same limit for all logs of the node together. Each shard has an equal part, or enough for two logs.
    private static let totalScanByteCountMax: Int64 = 2 << 30
    private static let surveyMilliseconds: Int64 = 500
    /// More would delay the names of new segments, which the same few threads make durable.
    private static let inFlightCountMax = 2
    /// How long a job waits for its records before it looks at its log again, which may have been closed.
    private static let recheckMilliseconds: Int64 = 100

    private typealias Candidate = (partition: Partition, byteCount: Int64)

    /// A request to move a log's start.
    private struct Move {
        let start: Offset
        /// The log's revision at the time. After a truncation, other records may have these offsets.
        let revision: Int
        let reply: (Bool) -> Void
    }

    private final class Job {
        let partition: Partition
        var moves: [Move] = []
        var awaitsRecords = false

        init(_ partition: Partition) { self.partition = partition }
    }

    private unowned let shard: BrokerShard
    /// At most one for each partition.
    private var jobs: [ObjectIdentifier: Job] = [:]
    private var ready = Deque<Job>()
    private var inFlightCount = 0
    private var isSurveyDue = false

    init(shard: BrokerShard) { self.shard = shard }

    /// Begins a checkpoint if recovery would have too much to scan. Call this whenever records have become durable.
    func consider(_ partition: Partition) {
        if !jobs.isEmpty, let job = jobs[ObjectIdentifier(partition)] { return resume(job) }
        let byteCount = partition.inspectLog { $0.byteCountBeyondCheckpoint }
        if byteCount > Self.scanByteCountMax { _ = job(for: partition) }
        guard !isSurveyDue, byteCount >= PartitionLog.checkpointDistanceMin else { return }
        isSurveyDue = true
        shard.schedule(afterMilliseconds: Self.surveyMilliseconds) { [self] in survey() }
    }

    /// Begins checkpoints of the logs with the most to scan, until the rest is within the shard's limit.
    private func survey() {
        shard.collect(candidate) { [self] in
            isSurveyDue = false
            beginLargest(of: $0)
        }
    }

    private func candidate(_ partition: Partition) -> Candidate? {
        let byteCount = partition.inspectLog { $0.byteCountBeyondCheckpoint }
        let isWorthwhile = byteCount >= partition.inspectLog { $0.byteCountWorthCheckpoint }
        return isWorthwhile && jobs[ObjectIdentifier(partition)] == nil ? (partition, byteCount) : nil
    }

    private func beginLargest(of found: [Candidate]) {
        let limit = max(2 * Self.scanByteCountMax, Self.totalScanByteCountMax / Int64(shard.node.shardCount))
        var excess = found.reduce(-limit) { $0 + $1.byteCount }
        guard excess > 0 else { return }
        let candidates = found.sorted { ($0.byteCount, $0.partition.id) > ($1.byteCount, $1.partition.id) }
        for candidate in candidates where excess > 0 {
            _ = job(for: candidate.partition)
            excess -= candidate.byteCount
        }
    }

    /// Durably moves the log start to `start`, or to the log's end, and takes the segments before it out of service.
    ///
    /// - Parameter reply: Gets false if the disk failed, or if the log was truncated or closed meanwhile.
    package func advanceStart(of partition: Partition, to start: Offset, reply: @escaping (Bool) -> Void) {
        let move = Move(start: min(start, partition.log.writtenOffset), revision: partition.log.revision, reply: reply)
        job(for: partition).moves.append(move)
    }

    /// Writes a checkpoint, or waits for the one that is under way.
    func write(_ partition: Partition, then done: @escaping () -> Void) {
        advanceStart(of: partition, to: .zero) { _ in done() }
    }

    /// Whether `advanceStart` is already moving the log start to `start` or further.
    func isAdvancingStart(of partition: Partition, to start: Offset) -> Bool {
        jobs[ObjectIdentifier(partition)]?.moves.contains { $0.start >= start } == true
    }

    /// - Precondition: The round has written what it staged.
    func endRound() {
        for _ in 0..<ready.count where inFlightCount < Self.inFlightCountMax {
            if let job = ready.popFirst() { begin(job) }
        }
    }

    /// Lets go of the partitions after the loop has ended.
    func abandon() { (jobs, ready) = ([:], []) }

    private func job(for partition: Partition) -> Job {
        if let job = jobs[ObjectIdentifier(partition)] { return job }
        let job = Job(partition)
        jobs[ObjectIdentifier(partition)] = job
        ready.append(job)
        return job
    }

    private func resume(_ job: Job) {
        guard job.awaitsRecords else { return }
        job.awaitsRecords = false
        ready.append(job)
    }

    private func begin(_ job: Job) {
        let partition = job.partition
        guard case .open = partition.log.state else { return end(job, hasFailed: true) }
        // A reply in this round may have staged more.
        guard !partition.log.hasStaged else { return ready.append(job) }
        let (revision, committed, ticket) = (partition.log.revision, partition.highWatermark, shard.nextTicket())
        let start = job.moves.filter { $0.revision == revision }.map(\.start).max() ?? .zero
        step(job, ticket) { log throws(LogFault) in
            log.committedOffset = committed
            return try log.beginCheckpoint(startingAt: start, ticket: ticket, on: shard.disk)
        }
    }

    private func step(
        _ job: Job, _ ticket: DiskTicket, _ operation: (inout PartitionLog) throws(LogFault) -> CheckpointProgress
    ) {
        let progress: CheckpointProgress
        do throws(LogFault) { progress = try job.partition.withLog(operation) } catch {
            shard.noteFault(error)
            return end(job, hasFailed: true)
        }
        switch progress {
        case .awaitsRecords:
            job.awaitsRecords = true
            shard.synchronizer.hurry(job.partition)
            shard.schedule(afterMilliseconds: Self.recheckMilliseconds) { [self] in resume(job) }
        case .awaitsDisk:
            inFlightCount += 1
            shard.synchronizer.awaitDisk(ticket, isMeasured: false) { [self] fault in
                inFlightCount -= 1
                step(job, ticket) { log throws(LogFault) in
                    try log.continueCheckpoint(after: ticket, fault: fault, at: shard.wallClock, on: shard.disk)
                }
            }
        case .ended: end(job, hasFailed: job.partition.log.state != .open)
        }
    }

    /// Answers the moves that are decided. Those that came after the capture get another checkpoint.
    private func end(_ job: Job, hasFailed: Bool) {
        let partition = job.partition
        jobs[ObjectIdentifier(partition)] = nil
        for move in job.moves {
            if move.start <= partition.log.logStartOffset {
                move.reply(true)
            } else if hasFailed || move.revision != partition.log.revision {
                move.reply(false)
            } else {
                self.job(for: partition).moves.append(move)
            }
        }
    }
}
