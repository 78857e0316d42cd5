// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives
internal import StorageEngine

/// The partitions whose files lag behind a shard's journal, and the order in which they catch up.
final class JournalBacklog {
    /// How many files, and how many steps' worth of bytes, catch up at once. More would hold up the journal's writes.
    private static let fileCountMax = 8
    private static let stepCountMax: Int64 = 2

    var pace: CatchUpPace
    private let stepByteCount: Int64
    /// One entry for each step of each log, oldest position first. An entry is stale once its log has moved on.
    private var steps = Deque<(partition: Partition, position: Int64)>()
    /// The partitions that should catch up even if the ring needs no room.
    private var listed = Deque<Partition>()
    /// The partitions that catch up last, because they are idle.
    private var idle = Deque<Partition>()
    /// Where the logs that relied on the journal ended at the latest `listIdle`.
    private var knownEnds: [PartitionID: Offset] = [:]
    /// The bytes of each catch-up in flight.
    private var inFlight: [DiskTicket: Int64] = [:]

    init(_ limits: JournalLimits) {
        pace = CatchUpPace(limits)
        stepByteCount = limits.stepByteCount
    }

    var isCatchingUp: Bool { !inFlight.isEmpty }

    /// The partitions that may rely on the journal, some of them several times.
    var partitions: [Partition] { steps.map(\.partition) }

    private var hasRoom: Bool {
        inFlight.count < Self.fileCountMax && inFlight.values.reduce(0, +) < Self.stepCountMax * stepByteCount
    }

    func noteStep(of partition: Partition, at position: Int64) { steps.append((partition, position)) }

    func list(_ partition: Partition) {
        guard !partition.scheduled.isListedForCatchUp, !partition.scheduled.isCatchingUp else { return }
        partition.scheduled.isListedForCatchUp = true
        listed.append(partition)
    }

    /// Lists the partitions that have written nothing since the previous call.
    func listIdle() {
        let before = exchange(&knownEnds, with: [:])
        idle = []
        for (partition, position) in steps where partition.journalPosition == position {
            let end = partition.inspectLog { $0.writtenOffset }
            knownEnds[partition.id] = end
            if before[partition.id] == end { idle.append(partition) }
        }
    }

    func began(_ ticket: DiskTicket, of partition: Partition) {
        partition.scheduled.isCatchingUp = true
        let byteCount = min(stepByteCount, partition.inspectLog { $0.unsynchronizedByteCount })
        inFlight[ticket] = byteCount
        pace.noteCatchUp(of: byteCount)
    }

    func ended(_ ticket: DiskTicket, of partition: Partition) {
        partition.scheduled.isCatchingUp = false
        inFlight[ticket] = nil
    }

    /// The oldest position that a log relies on; nil if none does.
    func oldestPosition() -> Int64? {
        while let first = steps.first, first.partition.journalPosition != first.position { steps.removeFirst() }
        return steps.first?.position
    }

    /// About how many catch-ups the ring waits for.
    func behindCount(in ring: JournalRing) -> Int {
        var candidates = steps.indices
        while !candidates.isEmpty {
            let middle = candidates.lowerBound + candidates.count / 2
            candidates = ring.isBehind(steps[middle].position) ? candidates[(middle + 1)...] : candidates[..<middle]
        }
        return candidates.lowerBound
    }

    /// Calls `catchUp` while there is room: first for the oldest steps that are due, and then for listed partitions.
    func offer(where isDue: (_ position: Int64) -> Bool, to catchUp: (Partition) -> Void) {
        for (partition, position) in steps {
            guard isDue(position), hasRoom else { break }
            if partition.journalPosition == position { catchUp(partition) }
        }
        while !listed.isEmpty, hasRoom {
            let partition = listed.removeFirst()
            partition.scheduled.isListedForCatchUp = false
            if partition.inspectLog({ $0.unsynchronizedByteCount }) >= stepByteCount { catchUp(partition) }
        }
        while !idle.isEmpty, hasRoom { catchUp(idle.removeFirst()) }
    }

    /// Lets go of the partitions after the loop has ended.
    func abandon() {
        steps = []
        listed = []
        idle = []
    }
}
