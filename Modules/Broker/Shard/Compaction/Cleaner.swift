// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import ControllerNode
internal import NodeRuntime
internal import Primitives
package import Settings
internal import StorageEngine

/// Schedules compaction for the whole broker. It runs one pass at a time and keeps retrying partitions that fail.
///
/// It runs on the controller's shard. Each pass belongs to its partition's shard, and the worker does the I/O.
package final class Cleaner {
    private unowned(safe) let shard: BrokerShard
    private let worker: any CompactionWorker
    package private(set) var schedule: CleanerSchedule
    package private(set) var counts = CleanerCounts()
    /// The end of the pause; nil during a search or a pass.
    private var pause: TimerID?

    init(shard: BrokerShard, worker: any CompactionWorker) {
        self.shard = shard
        self.worker = worker
        schedule = CleanerSchedule()
        follow(shard.configs.settings)
    }

    /// Takes a new `log.cleaner.backoff.ms`, which also replaces the current pause.
    package func follow(_ settings: BrokerSettings) {
        // The schedule multiplies the pause, which must not overflow.
        let backoff = min(max(1, Int64(settings[.cleanerBackoffMilliseconds])), Int64(Int32.max))
        guard backoff != schedule.restMilliseconds else { return }
        schedule.rest(forMilliseconds: backoff)
        guard let pause else { return }
        shard.cancel(pause)
        start()
    }

    /// Looks for work after the usual pause.
    func start() {
        pause = shard.schedule(afterMilliseconds: schedule.restMilliseconds) { [self] in look() }
    }

    private var limits: CompactionLimits {
        let settings = shard.configs.settings
        return CompactionLimits(
            mapByteCountMax: settings[.cleanerMapBytesMax],
            mapLoadFactor: min(0.95, max(0.05, settings[.cleanerMapLoadFactor])))
    }

    private func look() {
        pause = nil
        guard !shard.isDraining else { return }
        shard.askAll({ $0.compactor.findCandidates(reply: $1) }) { [self] (found: [[CompactionCandidate]]) in
            guard let next = schedule.next(of: found.flatMap(\.self), at: shard.now) else { return start() }
            compact(next)
        }
    }

    private func compact(_ candidate: CompactionCandidate) {
        let (worker, limits) = (worker, limits)
        let begin = shard.now
        shard.ask(
            shard.shard(of: candidate.partition),
            { shard, reply in shard.compactor.compact(candidate.partition, with: worker, limits, reply: reply) },
            then: { [self] (outcome: CompactionOutcome) in
                schedule.ended(candidate, outcome, at: shard.now)
                counts.note(outcome, nanoseconds: shard.now.nanoseconds - begin.nanoseconds)
                report(outcome, of: candidate)
                shard.schedule(afterMilliseconds: 1) { [self] in look() }
            })
    }

    private func report(_ outcome: CompactionOutcome, of candidate: CompactionCandidate) {
        switch outcome {
        case .finished(let counts):
            shard.logger.info(
                "\(candidate.name): compacted, \(counts.keptRecordCount) of \(counts.readRecordCount) records kept")
        case .failed(let reason):
            shard.logger.error(
                "\(candidate.name) cannot be compacted, and is tried again later: \(reason.sentence)",
                limitedBy: "compaction of \(candidate.name)")
        case .nothing, .gone, .storeFailed: break
        }
    }
}

/// What compaction has done since the start.
package struct CleanerCounts: Sendable {
    package private(set) var passCount: UInt64 = 0
    package private(set) var failureCount: UInt64 = 0
    package private(set) var readByteCount: UInt64 = 0
    package private(set) var writtenByteCount: UInt64 = 0
    package private(set) var removedRecordCount: UInt64 = 0
    package private(set) var busyNanoseconds: UInt64 = 0
    /// The size of the largest offset map that a pass has used.
    package private(set) var mapByteCountMax = 0

    mutating func note(_ outcome: CompactionOutcome, nanoseconds: Int64) {
        busyNanoseconds += UInt64(max(0, nanoseconds))
        switch outcome {
        case .finished(let counts):
            passCount += 1
            readByteCount += UInt64(counts.readByteCount)
            writtenByteCount += UInt64(counts.writtenByteCount)
            removedRecordCount += UInt64(counts.readRecordCount - counts.keptRecordCount)
            mapByteCountMax = max(mapByteCountMax, counts.mapByteCount)
        case .failed, .storeFailed: failureCount += 1
        case .nothing, .gone: break
        }
    }
}

extension CompactionTrouble {
    /// A description for log messages, without a full stop.
    package var sentence: String {
        switch self {
        case .pass(.damaged(let damage)):
            "segment \(damage.segment) is damaged at byte \(damage.position), and compacting over damage would hide it"
        case .pass(.disk(let fault)), .log(.disk(let fault)), .log(.failed(let fault)), .noDisk(let fault):
            "\(fault.operation) of \(fault.target) failed with error \(fault.errno)"
        case .pass(.unreadable(let offset)): "the records of the batch at offset \(offset) cannot be read"
        case .pass(.schemasUnavailable): "the schema registry is not ready"
        case .pass(.tooLarge(let segment)): "what replaces segment \(segment) would be larger than 2 GiB"
        case .log(.closed): "its log is closed"
        case .tier(let fault): fault.description
        }
    }
}
