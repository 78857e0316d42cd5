// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import StorageEngine

/// Runs the compaction passes over a shard's partitions that the `Cleaner` asks for.
package struct LogCompactor {
    let shard: BrokerShard

    /// Starts to compact the partitions of all shards. Call this on `controllerShard`.
    package func startCleaner(with worker: any CompactionWorker) {
        let cleaner = Cleaner(shard: shard, worker: worker)
        shard.duties?.cleaner = cleaner
        shard.duties?.cleanerWorker = worker
        cleaner.start()
    }

    /// Finds this shard's partitions that are due for compaction, including those that failed before, in any order.
    func findCandidates(reply: @escaping ([CompactionCandidate]) -> Void) {
        guard shard.directory != .failed, shard.knowsTime else { return reply([]) }
        let wall = shard.expiryTime
        shard.collect(
            { partition in
                rollIfOverdue(partition, at: wall)
                guard let status = compactionStatus(of: partition, at: wall), status.isDue else { return nil }
                return CompactionCandidate(
                    partition: partition.id, topic: partition.topic, isInternal: partition.settings.isInternal,
                    isTiered: !partition.compactsLocally, status: status)
            }, reply: reply)
    }

    /// Closes the active segment of a quiet partition, so that `max.compaction.lag.ms` holds there too.
    private func rollIfOverdue(_ partition: Partition, at wall: Timestamp) {
        guard partition.inspectLog({ $0.compactionNeedsRoll(at: wall) }), partition.compactsLocally,
            !partition.mirror.awaitsFailback, shard.directory != .full, !shard.isDraining
        else { return }
        let disk = shard.disk(toWrite: partition)
        do throws(LogFault) {
            try partition.withLog { log throws(LogFault) in try log.roll(on: disk) }
        } catch { return shard.noteFault(error) }
        // A pass takes only a segment that is durable in its own file.
        shard.checkpointer.write(partition) {}
    }

    /// Nil when the topic is not compacted, or when another broker compacts its tier.
    func compactionStatus(of partition: Partition, at wall: Timestamp) -> CompactionStatus? {
        partition.compactionStatus(at: wall) ?? shard.tierWriter[partition.id]?.compactionStatus(at: wall)
    }

    /// Runs one compaction pass over a partition of this shard. The worker rewrites segments, and the shard swaps them
    /// in.
    func compact(
        _ id: PartitionID, with worker: any CompactionWorker, _ limits: CompactionLimits,
        reply: @escaping (CompactionOutcome) -> Void
    ) {
        guard let partition = shard.partitions[id], !shard.isDraining else { return reply(.gone) }
        guard !partition.scheduled.isRewriting else { return reply(.nothing) }
        partition.scheduled.isRewriting = true
        let reply = { (outcome: CompactionOutcome) in
            partition.scheduled.isRewriting = false
            reply(outcome)
        }
        guard partition.compactsLocally else {
            guard let leader = shard.tierWriter[id] else { return reply(.gone) }
            return TierCompactor(for: leader, .compaction(limits), reply: reply).start()
        }
        guard partition.log.compactionNeedsCheckpoint else { return compact(partition, with: worker, limits, reply) }
        shard.checkpointer.write(partition) { compact(partition, with: worker, limits, reply) }
    }

    private func compact(
        _ partition: Partition, with worker: any CompactionWorker, _ limits: CompactionLimits,
        _ reply: @escaping (CompactionOutcome) -> Void
    ) {
        aborted(in: partition) { found in
            guard shard.partitions[partition.id] === partition, partition.compactsLocally, !shard.isDraining else {
                return reply(.gone)
            }
            switch found {
            case .success(let aborted): begin(partition, aborted, with: worker, limits, reply: reply)
            case .failure(.disk(let fault)): reply(.failed(.log(.disk(fault))))
            case .failure(.closed): reply(.failed(.log(.closed)))
            // Too many indexes had to be read from the device. The next attempt finds those cached.
            case .failure(.cold): reply(.nothing)
            case .failure(.damaged), .failure(.offsetOutOfRange): reply(.nothing)
            }
        }
    }

    /// The aborted transactions below the last stable offset, which is as far as compaction may go.
    private func aborted(
        in partition: Partition, reply: @escaping (Result<[AbortedTransaction], ReadRefusal>) -> Void
    ) {
        shard.warming(
            partition,
            { (disk: any Disk) throws(ReadRefusal) in
                let bound = partition.lastStableOffset
                return try partition.withLog { log throws(ReadRefusal) in
                    try log.abortedTransactions(from: .zero, to: bound, on: disk)
                }
            }, reply: reply)
    }

    private func begin(
        _ partition: Partition, _ aborted: [AbortedTransaction], with worker: any CompactionWorker,
        _ limits: CompactionLimits,
        reply: @escaping (CompactionOutcome) -> Void
    ) {
        do throws(CompactionTrouble) {
            guard let pass = try plan(partition, aborted, limits) else { return reply(.nothing) }
            advance(CompactionJob(pass), of: partition, with: worker, reply: reply)
        } catch { reply(.failed(error)) }
    }

    private func plan(
        _ partition: Partition, _ aborted: [AbortedTransaction], _ limits: CompactionLimits
    ) throws(CompactionTrouble) -> LogCompaction? {
        var generator = SystemRandomNumberGenerator()
        let secret: (UInt64, UInt64) = (generator.next(), generator.next())
        let bound = partition.lastStableOffset
        // A replica with old metadata must not purge what the tier has yet to get.
        let mayBeTiered = !shard.isRegistered || !partition.isLeader && partition.tier.isKnownToLeader
        let purges = !mayBeTiered && partition.followersHoldingPurges.isEmpty
        do throws(CompactionFault) {
            return try partition.withLog { log throws(CompactionFault) in
                try log.beginCompaction(
                    at: shard.wallClock, below: bound, aborted: aborted, limits: limits, secret: secret, purges: purges,
                    holdMilliseconds: shard.expiryHoldMilliseconds)
            }
        } catch { throw CompactionTrouble.pass(error) }
    }

    private func advance(
        _ job: CompactionJob, of partition: Partition, with worker: any CompactionWorker,
        reply: @escaping (CompactionOutcome) -> Void
    ) {
        let id = partition.id
        let carried = LoopConfined((partition, reply), home: shard.index)
        worker.advance(job, for: shard.index) { shard, step in
            let (partition, reply) = carried.value(on: shard)
            guard shard.partitions[id] === partition, partition.compactsLocally else {
                worker.abandon(job)
                return reply(.gone)
            }
            switch step {
            case .cleaned(let segment):
                if let ended = shard.compactor.exchange(segment, in: partition) {
                    worker.abandon(job)
                    return reply(ended)
                }
                shard.compactor.advance(job, of: partition, with: worker, reply: reply)
            case .finished: reply(shard.compactor.finish(job, in: partition))
            case .failed(let trouble):
                // The pass may have failed only because a trim removed its files.
                guard partition.log.stillHolds(job.pass) else { return reply(.nothing) }
                if case .pass(.damaged(let damage)) = trouble { shard.note(damage, in: partition) }
                reply(.failed(trouble))
            case .stopped: reply(.gone)
            }
        }
    }

    /// - Returns: The outcome of the pass if it cannot continue, otherwise nil.
    private func exchange(_ segment: CleanedSegment, in partition: Partition) -> CompactionOutcome? {
        do throws(LogFault) {
            let isDone = try partition.withLog { log throws(LogFault) in
                try log.replace(with: segment, at: shard.wallClock, on: shard.blockingDisk)
            }
            shard.maintenance.purge(partition)
            return isDone ? nil : .nothing
        } catch {
            shard.noteFault(error)
            return .failed(.log(error))
        }
    }

    private func finish(_ job: CompactionJob, in partition: Partition) -> CompactionOutcome {
        do throws(LogFault) {
            try partition.withLog { log throws(LogFault) in try log.finish(job.pass, on: shard.blockingDisk) }
            return .finished(job.pass.counts)
        } catch {
            shard.noteFault(error)
            return .failed(.log(error))
        }
    }
}

extension Partition {
    /// Of a tiered partition only the tier is compacted, so that no replica drops a tombstone that the tier needs.
    var compactsLocally: Bool { settings.tier == nil && !isTiered }

    /// Nil when the log is not compacted.
    func compactionStatus(at wall: Timestamp) -> CompactionStatus? {
        guard inspectLog({ $0.configuration.compaction != nil }), compactsLocally, !mirror.awaitsFailback else {
            return nil
        }
        return log.compactionStatus(at: wall, below: lastStableOffset)
    }
}
