// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Replication
internal import StorageEngine

/// How one attempt at a replica, a tier or a stray has ended.
package struct ErasureOutcome: Sendable {
    /// The records that are gone for good, also if the attempt has failed afterwards.
    package var erasedCount: Int64 = 0
    package var scannedCount: Int64 = 0
    package var unreadCount: Int64 = 0
    /// Why the place needs another attempt, without a full stop; nil if it is done.
    package var obstacle: String?

    package init(obstacle: String? = nil) { self.obstacle = obstacle }
}

/// Takes one replica through its segments. The worker reads and rewrites them, and the shard swaps them in.
final class ReplicaEraser {
    /// The pass over one segment, which is handed back and forth between the shard and the worker.
    private final class Job: CleanerJob, @unchecked Sendable {
        // Proof of @unchecked: only the side that holds the job touches it.
        private(set) var pass: SegmentErasure

        init(_ pass: SegmentErasure) { self.pass = pass }

        var byteCount: Int64 { pass.counts.byteCount }

        func step(on disk: any Disk) -> CompactionStep? {
            do throws(CompactionFault) {
                switch try pass.step(on: disk) {
                case .working: return nil
                case .rewritten(let segment): return .cleaned(segment)
                case .unchanged: return .finished
                }
            } catch {
                abandon(on: disk)
                return .failed(.pass(error))
            }
        }

        func abandon(on disk: any Disk) { pass.abandon(on: disk) }
    }

    /// Files are removed off the shard's thread. These say how often and how long to look whether they are gone.
    private static let removalCheckMilliseconds: Int64 = 10
    private static let removalCheckCountMax = 1_000

    private let partition: Partition
    private unowned let shard: BrokerShard
    private let witness: ErasureWitness
    private let worker: any CompactionWorker
    private let reply: (ErasureOutcome) -> Void
    private var outcome = ErasureOutcome()

    init(
        of partition: Partition, on shard: BrokerShard, _ witness: ErasureWitness, with worker: any CompactionWorker,
        reply: @escaping (ErasureOutcome) -> Void
    ) {
        (self.partition, self.shard, self.worker, self.reply) = (partition, shard, worker, reply)
        self.witness = witness
    }

    private var isHere: Bool { shard.partitions[partition.id] === partition && !shard.isDraining }

    func start(_ rule: ErasureRule) {
        guard isHere else { return end("has changed meanwhile") }
        var rule = rule
        rule.keys.decidedEnd = partition.log.lastStableOffset(below: partition.highWatermark)
        guard
            let erasure = change({ log throws(LogFault) in
                try log.beginErasure(rule, at: shard.wallClock, on: shard.blockingDisk)
            })
        else { return }
        advance(erasure)
    }

    private func advance(_ erasure: LogErasure) {
        guard isHere, partition.log.stillHolds(erasure) else { return end("has changed meanwhile") }
        // The old files go at once, as on a full disk, and not after `file.delete.delay.ms`.
        partition.withLog { $0.purgeRemoved(at: Timestamp(.max), on: shard.disk, nextTicket: { shard.nextTicket() }) }
        let pass: SegmentErasure?
        do throws(CompactionFault) {
            pass = try partition.withLog { log throws(CompactionFault) in try log.nextPass(of: erasure, on: shard.disk)
            }
        } catch { return fail(.pass(error)) }
        guard let job = pass.map(Job.init) else { return awaitRemoval(checksLeft: Self.removalCheckCountMax) }
        let offsets = job.pass.offsets
        precondition(offsets.upperBound > erasure.next, "\(partition.folder) erases \(offsets) after \(erasure.next)")
        let carried = LoopConfined(self, home: shard.index)
        worker.advance(job, for: shard.index) { carried.value(on: $0).report($1, of: job.pass, in: erasure) }
    }

    private func report(_ step: CompactionStep, of pass: SegmentErasure, in erasure: LogErasure) {
        guard case .cleaned(let segment) = step else { return note(step, of: pass, in: erasure) }
        witness.record(pass.counts, on: shard) { [self] isRecorded in
            guard !isRecorded, isHere else { return note(step, of: pass, in: erasure) }
            partition.log.removeCleaned(segment, on: shard.blockingDisk)
            end("cannot be erased, because \(ErasureWitness.obstacle)")
        }
    }

    private func note(_ step: CompactionStep, of pass: SegmentErasure, in erasure: LogErasure) {
        guard isHere else { return end("has changed meanwhile") }
        // Retention may have taken the segment meanwhile, and with it the pass's input.
        let isDropped = partition.log.segmentByteCounts.allSatisfy { $0.baseOffset != pass.offsets.lowerBound }
        switch step {
        case .finished:
            let (read, kept) = (pass.counts.readRecordCount, pass.counts.keptRecordCount)
            precondition(
                kept >= read, "\(partition.folder) leaves \(pass.offsets) with \(read - kept) records to erase")
        case .cleaned(let segment):
            // A compaction that ran meanwhile could put the erased records back.
            precondition(partition.scheduled.isRewriting, "\(partition.folder) swaps \(pass.offsets) without its lock")
            guard
                let isReplaced = change({ log throws(LogFault) in
                    try log.replace(with: segment, at: shard.wallClock, on: shard.blockingDisk)
                })
            else { return }
            guard isReplaced || isDropped else { return end("has changed meanwhile") }
            outcome.erasedCount += pass.counts.removedRecordCount
        case .failed where isDropped || !partition.log.stillHolds(erasure): break
        case .failed(let trouble):
            if case .pass(.damaged(let damage)) = trouble { shard.note(damage, in: partition) }
            return fail(trouble)
        case .stopped: return end("is being closed")
        }
        outcome.scannedCount += pass.counts.readRecordCount
        outcome.unreadCount += pass.counts.unreadRecordCount
        if pass.counts.hasUndecidedRecord {
            outcome.obstacle = "\(partition.folder) has a record to erase that is not committed or aborted yet"
        }
        var erasure = erasure
        erasure.next = pass.offsets.upperBound
        advance(erasure)
    }

    private func awaitRemoval(checksLeft: Int) {
        guard isHere else { return end("has changed meanwhile") }
        let leftovers: [String]
        do throws(DiskFault) { leftovers = try partition.log.leftovers(on: shard.disk) } catch {
            return fail(.log(.disk(error)))
        }
        guard let first = leftovers.first else {
            guard change({ log throws(LogFault) in try log.finishErasure(on: shard.blockingDisk) }) != nil else {
                return
            }
            return reply(outcome)
        }
        guard checksLeft > 0 else { return end("has the file \(first), which is not part of its log") }
        shard.schedule(afterMilliseconds: Self.removalCheckMilliseconds) { [self] in
            awaitRemoval(checksLeft: checksLeft - 1)
        }
    }

    /// Returns nil, and ends the attempt, if the operation fails.
    private func change<Value>(_ operation: (inout PartitionLog) throws(LogFault) -> Value) -> Value? {
        do throws(LogFault) { return try partition.withLog(operation) } catch {
            shard.noteFault(error)
            fail(.log(error))
            return nil
        }
    }

    private func fail(_ trouble: CompactionTrouble) { end("cannot be erased: \(trouble.erasureSentence)") }

    private func end(_ obstacle: String) {
        outcome.obstacle = "\(partition.folder) \(obstacle)"
        reply(outcome)
    }
}

extension CompactionTrouble {
    var erasureSentence: String {
        guard case .pass(.damaged(let damage)) = self else { return sentence }
        return "segment \(damage.segment) is damaged at byte \(damage.position), and must be repaired first"
    }
}
