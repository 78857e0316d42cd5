// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import StorageEngine

/// A partition that could be compacted, as its shard sees it.
package struct CompactionCandidate: Sendable {
    package let partition: PartitionID
    package let topic: String
    package let isInternal: Bool
    package let isTiered: Bool
    package let status: CompactionStatus

    package init(
        partition: PartitionID, topic: String, isInternal: Bool, isTiered: Bool = false, status: CompactionStatus
    ) {
        self.partition = partition
        self.topic = topic
        self.isInternal = isInternal
        self.isTiered = isTiered
        self.status = status
    }
}

/// Why a partition is not compacted although it is due.
package struct UncleanablePartition: Sendable {
    package let partition: PartitionID
    package let topic: String
    package let reason: CompactionTrouble
    package let attemptCount: Int
}

/// How a pass ended.
package enum CompactionOutcome: Sendable {
    case finished(CompactionCounts)
    /// There was nothing to do, or the records were cut off or trimmed meanwhile.
    case nothing
    /// The partition is not here any more.
    case gone
    /// The object store has failed a request, which its port reports.
    case storeFailed
    case failed(CompactionTrouble)
}

package enum CompactionTrouble: Error, Sendable {
    case pass(CompactionFault)
    case log(LogFault)
    /// The worker could not open the data folder.
    case noDisk(DiskFault)
    case tier(TierFault)
}

/// Which partition is compacted next. A partition that fails waits longer each time, and never holds up the others.
package struct CleanerSchedule {
    private struct Failure {
        var topic: String
        var reason: CompactionTrouble
        var attemptCount: Int
        var retry: Instant
    }

    /// The pause before a failed partition is retried. It doubles with each failure, up to the maximum.
    package static let retryBackoff = Backoff(firstMilliseconds: 15_000, atMost: 600_000)

    private var failures: [PartitionID: Failure] = [:]
    /// The partitions whose last attempt found nothing to do, and when to try them again.
    private var resting: [PartitionID: Instant] = [:]
    /// After a fault of the store all tiers rest, so that ten thousand do not each wait for the same fault.
    private var tiersRestUntil: Instant?

    /// The pause after an attempt that found nothing to do (`log.cleaner.backoff.ms`).
    private(set) var restMilliseconds: Int64

    package init(restMilliseconds: Int64 = 15_000) { self.restMilliseconds = restMilliseconds }

    /// Changes the length of a rest, and ends the rests that began with the former length.
    mutating func rest(forMilliseconds milliseconds: Int64) {
        restMilliseconds = milliseconds
        resting = [:]
        tiersRestUntil = nil
    }

    /// Partitions that are due and fail, by name.
    package var uncleanable: [UncleanablePartition] {
        failures.map {
            UncleanablePartition(
                partition: $0.key, topic: $0.value.topic, reason: $0.value.reason, attemptCount: $0.value.attemptCount)
        }.sorted { ($0.topic, $0.partition) < ($1.topic, $1.partition) }
    }

    /// The partition to compact next. Internal topics come first, because coordinators replay them. Then come
    /// partitions past `max.compaction.lag.ms`, then those with the highest dirty ratio.
    package mutating func next(of candidates: [CompactionCandidate], at now: Instant) -> CompactionCandidate? {
        let known = Set(candidates.map(\.partition))
        failures = failures.filter { known.contains($0.key) }
        resting = resting.filter { $0.value > now }
        let tiersRest = tiersRestUntil.map { $0 > now } ?? false
        return candidates.filter { isReady($0.partition, at: now) && !(tiersRest && $0.isTiered) }.min {
            $0.comesBefore($1)
        }
    }

    private func isReady(_ partition: PartitionID, at now: Instant) -> Bool {
        resting[partition] == nil && failures[partition].map { $0.retry <= now } ?? true
    }

    package mutating func ended(_ candidate: CompactionCandidate, _ outcome: CompactionOutcome, at now: Instant) {
        switch outcome {
        case .finished, .gone: failures[candidate.partition] = nil
        case .nothing: resting[candidate.partition] = now.advanced(byMilliseconds: restMilliseconds)
        case .storeFailed:
            tiersRestUntil = now.advanced(byMilliseconds: restMilliseconds)
            // The fault may be one of this partition's objects, so another goes first.
            resting[candidate.partition] = now.advanced(byMilliseconds: 3 * restMilliseconds)
        case .failed(let reason):
            let attemptCount = (failures[candidate.partition]?.attemptCount ?? 0) + 1
            let pause = Self.retryBackoff.milliseconds(afterPauses: attemptCount - 1)
            failures[candidate.partition] = Failure(
                topic: candidate.topic, reason: reason, attemptCount: attemptCount,
                retry: now.advanced(byMilliseconds: pause))
        }
    }
}

extension UncleanablePartition {
    /// The partition's name in messages.
    package var name: String { "\(topic)-\(partition.index)" }
}

extension CompactionCandidate {
    /// The partition's name in messages.
    var name: String { "\(topic)-\(partition.index)" }

    func comesBefore(_ other: CompactionCandidate) -> Bool {
        if isInternal != other.isInternal { return isInternal }
        if status.isOverdue != other.status.isOverdue { return status.isOverdue }
        if status.dirtyRatio != other.status.dirtyRatio { return status.dirtyRatio > other.status.dirtyRatio }
        return partition < other.partition
    }
}
