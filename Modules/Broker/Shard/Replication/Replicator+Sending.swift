// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Replication
internal import StorageEngine
internal import WireProtocol

extension Replicator {
    /// What fits a frame of its own. Only a mirror of an earlier release can have a larger batch.
    private static let carriedByteCountMax = RPCLimits().frameBytesMax - (64 << 10)

    /// Runs at the end of a round: sends the frames that are due and proposes in-sync set changes to the controller.
    func endRound() {
        for broker in brokers.values where !broker.due.isEmpty || !broker.copies.isEmpty { send(to: broker) }
        for partition in fresh { partition.leadership?.written?.removeAll() }
        fresh.removeAll(keepingCapacity: true)
        propose()
    }

    private func send(to broker: FollowingBroker) {
        while broker.isWritable {
            let frame: AppendFrameBuilder
            if !broker.due.isEmpty {
                var turn: [Partition] = []
                swap(&turn, &broker.due)
                frame = nextFrame(for: broker, of: &turn, .awaited, byteCountMax: Replicas.frameByteCountMax)
                broker.due = turn + broker.due
            } else if !broker.copies.isEmpty, broker.copyingByteCount < Self.copyingByteCountMax {
                var turn: [Partition] = []
                swap(&turn, &broker.copies)
                frame = nextFrame(for: broker, of: &turn, .copied, byteCountMax: Self.copyFrameByteCountMax)
                broker.copies = turn + broker.copies
            } else {
                return
            }
            guard !frame.isEmpty, let links else { continue }
            broker.silence.frameSent()
            let takesMore = links.send(frame.payload, to: broker.id)
            if case .open = broker.link { broker.link = .open(isWritable: takesMore) }
        }
    }

    /// Builds a frame from as many partitions of `turn` as fit. A partition with more to send rejoins the queue at the
    /// back.
    private func nextFrame(
        for broker: FollowingBroker, of turn: inout [Partition], _ urgency: FollowingBroker.Urgency, byteCountMax: Int
    ) -> AppendFrameBuilder {
        var frame = AppendFrameBuilder()
        var servedCount = 0
        for partition in turn {
            guard frame.byteCount < byteCountMax, frame.partitionCount < Self.framePartitionCountMax,
                frame.discardCount < Self.frameDiscardCountMax
            else { break }
            servedCount += 1
            guard broker.urgencies[partition.id] == urgency else { continue }
            broker.urgencies[partition.id] = nil
            let room = byteCountMax - frame.byteCount
            guard broker.followed[partition.id] === partition,
                add(partition, for: broker, byteCountMax: room, to: &frame)
            else { continue }
            becomeDue(partition, at: broker)
        }
        turn.removeFirst(servedCount)
        return frame
    }

    /// - Returns: whether there is more to send of this partition now.
    private func add(
        _ partition: Partition, for broker: FollowingBroker, byteCountMax: Int, to frame: inout AppendFrameBuilder
    ) -> Bool {
        let bound = bound(of: partition, for: broker)
        let relayed = RelayedPartition(partition, of: self)
        let route = relayed?.route(to: broker.id) ?? .network(until: nil)
        let room =
            if case .wait = route { 0 } else { min(byteCountMax, allowance(of: partition, for: broker, within: bound)) }
        guard let plan = partition.nextAppend(to: broker.id, byteCountMax: room) else {
            if let header = partition.announcement(to: broker.id) { frame.add(header, of: partition) }
            return false
        }
        guard plan.byteCountMax > 0 else {
            frame.add(plan.header, of: partition)
            if case .restart = plan.header.order, let producers = partition.producersBeforeLog(on: shard) {
                frame.attach(producers: producers)
            }
            return partition.leadership?.hasNext(for: broker.id) == true
        }
        guard case .network(let limit) = route else {
            relayed?.refer(plan, to: broker.id, in: &frame)
            return partition.leadership?.hasNext(for: broker.id) == true
        }
        guard let run = batches(of: partition, for: plan, below: limit ?? Offset(.max), to: broker) else {
            _ = partition.withLeader { $0.notSent(plan, to: broker.id) }
            return false
        }
        let isSent = partition.withLeader {
            $0.sent(plan, to: broker.id, through: run.nextOffset, byteCount: run.byteCount)
        }
        guard isSent == true else { return false }
        frame.add(plan.header, of: partition, run)
        if partition.leadership?.awaits(broker.id) == false { broker.copying[partition.id] = partition }
        spend(run.byteCount, for: broker, within: bound)
        metrics.replicatedByteCount += UInt64(run.byteCount)
        relayed?.countCarried(run.byteCount, to: broker.id)
        return partition.leadership?.hasNext(for: broker.id) == true
    }

    /// The batches for a plan, from this round's writes or from the page cache. If they are in neither, this starts a
    /// read and returns nil, and the partition becomes due again when the read completes.
    private func batches(
        of partition: Partition, for plan: AppendPlan, below limit: Offset, to broker: FollowingBroker
    ) -> WrittenBatches.Run? {
        let start = plan.header.previous.offset
        if let run = partition.leadership?.written?.run(from: start, byteCountMax: plan.byteCountMax),
            run.nextOffset <= limit
        {
            return run
        }
        // After a failed synchronize the file may hold more than the leader state knows of.
        let end = min(partition.log.writtenOffset, partition.leadership?.replica.logEnd ?? .zero, limit)
        let cold = partition.leadership?.coldAppends.removeValue(forKey: broker.id).flatMap {
            $0.continues(plan) ? $0 : nil
        }
        let disk: any Disk = cold?.disk ?? shard.disk
        var slice: LogSlice?
        do throws(ReadRefusal) {
            slice = try partition.withLog { log throws(ReadRefusal) in
                try log.locate(from: start, byteCountMax: plan.byteCountMax, below: end, minOneBatch: true, on: disk)
            }
            if let found = slice, let read = cold?.part(of: found) { slice = read }
            guard let slice else { return nil }
            guard slice.byteCount <= Self.carriedByteCountMax else {
                shard.logger.error(
                    "broker \(broker.id) cannot copy \(partition.folder) from offset \(start) on: the batch there has "
                        + "\(slice.byteCount) bytes, and replication carries at most \(PartitionLog.batchByteCountMax)",
                    limitedBy: "replication of a large batch")
                return nil
            }
            let cached: SharedBytes?
            do throws(DiskFault) {
                cached = try disk.readIfCached(slice.file, at: slice.position, count: slice.byteCount)
            } catch { throw .disk(error) }
            if let cached, cached.count == slice.byteCount {
                let run = WrittenBatches.Run(cached, nextOffset: slice.nextOffset)
                if partition.inspectLog({ $0.isVerified(slice) }) { return run }
                let isIntact = try partition.withLog { log throws(ReadRefusal) in
                    try log.verify(cached, of: slice, on: disk)
                }
                if isIntact { return run }
                // The next lookup returns a slice that ends before the damage.
                shard.schedule(afterMilliseconds: 0) { [unowned self, weak broker] in
                    if let broker { becomeDue(partition, at: broker) }
                }
                return nil
            }
            partition.withLog { $0.doubt(slice) }
            throw .cold(slice.file, position: slice.position, byteCount: slice.byteCount)
        } catch {
            warm(cold ?? ColdAppend(plan, on: shard.disk), slice, of: partition, after: error, for: broker)
            return nil
        }
    }

    /// Reads what an append lacks from the device. After any other refusal, and after a fault, the next tick makes the
    /// partition due again, so that a busy or broken disk is not retried without a pause.
    ///
    /// - Parameter slice: The batches to send, or nil if the lookup itself needs the device.
    private func warm(
        _ cold: ColdAppend, _ slice: LogSlice?, of partition: Partition, after refusal: ReadRefusal,
        for broker: FollowingBroker
    ) {
        guard case .cold(let file, let position, let count) = refusal else {
            shard.noted(refusal, of: partition)
            return shard.logger.error(
                "\(partition.folder) cannot be read for broker \(broker.id): \(refusal)", limitedBy: "replication read")
        }
        if let refusal = cold.disk.refusal(toRead: file, at: position, count: count, in: partition.folder) {
            shard.noted(refusal, of: partition)
            return
        }
        partition.leadership?.coldAppends[broker.id] = cold
        let ticket = shard.nextTicket()
        shard.awaitDisk(ticket) { [unowned self, weak broker] outcome in
            if case .failed(let fault) = outcome { shard.noted(.disk(fault), of: partition) }
            guard case .read = outcome, let broker else { return }
            cold.disk.noteRead(file, at: position, count: count)
            cold.slice = slice ?? cold.slice
            becomeDue(partition, at: broker)
        }
        shard.disk.submitRead(file, at: position, count: count, ticket: ticket)
    }
}

// MARK: In-sync sets

extension Replicator {
    /// Has the ticks check a partition for followers that have fallen behind or whose backoff has ended, until it is
    /// settled again. Call this after everything that can end `PartitionLeadership.isSettled`.
    func wake(_ partition: Partition) {
        guard !partition.scheduled.isAwake else { return }
        partition.scheduled.isAwake = true
        awake.append(partition)
        tickLater()
    }

    private func tickLater() {
        guard !isTicking, !awake.isEmpty else { return }
        isTicking = true
        shard.schedule(afterMilliseconds: Self.tickMilliseconds) { [unowned self] in
            shard.walk(exchange(&awake, with: [])) { [unowned self] in
                look(at: $0)
            } then: { [unowned self] in
                isTicking = false
                tickLater()
            }
        }
    }

    private func look(at partition: Partition) {
        partition.scheduled.isAwake = false
        guard let leadership = partition.leadership, !leadership.isSettled else { return }
        metrics.visitCount += 1
        let now = shard.now
        _ = partition.withLeader { $0.timePassed(at: now) }
        leadership.backlog?.expire(at: now)
        for broker in brokers.values where leadership.hasNext(for: broker.id) { becomeDue(partition, at: broker) }
        consider(partition)
    }

    /// The most proposals in one command, which has to fit into a message.
    private static let proposalCountMax = 1_000

    /// Sends the pending in-sync set proposals in as few commands as possible.
    private func propose() {
        guard !proposing.isEmpty, shard.isRegistered else { return }
        let now = shard.now
        var asked: [(Partition, Replication.InSyncProposal)] = []
        for (_, partition) in proposing.sorted(by: { $0.key < $1.key }) {
            let proposal = partition.withLeader { $0.nextProposal(at: now) }
            guard let proposal = proposal ?? nil else { continue }
            asked.append((partition, proposal))
            for member in partition.leadership?.replica.assignment.inSync ?? [] where !proposal.nodes.contains(member) {
                brokers[member]?.silence.dropped()
            }
            // From now on the high watermark also waits for the proposed replicas.
            becomeDue(partition)
        }
        proposing.removeAll(keepingCapacity: true)
        for start in stride(from: 0, to: asked.count, by: Self.proposalCountMax) {
            propose(asked[start...].prefix(Self.proposalCountMax))
        }
    }

    private func propose(_ asked: ArraySlice<(Partition, Replication.InSyncProposal)>) {
        let command = AlterPartitions(
            broker: shard.node.id, epoch: shard.brokerEpoch,
            proposals: asked.map { ClusterControl.InSyncProposal($0.1, of: $0.0.id) })
        shard.command(command) { [unowned self] result in
            let outcomes = InSyncOutcome.outcomes(of: result, count: asked.count)
            for ((partition, proposal), outcome) in zip(asked, outcomes) {
                report(proposal, outcome, of: partition)
            }
        }
    }

    private func report(
        _ proposal: Replication.InSyncProposal, _ outcome: InSyncOutcome, of partition: Partition
    ) {
        let now = shard.now
        let before = partition.leadership?.replica.assignment.inSync.count
        _ = partition.withLeader { $0.proposalAnswered(proposal, outcome, at: now) }
        wake(partition)
        if case .committed(_, let inSync) = outcome {
            if let before { metrics.inSyncChanged(from: before, to: inSync.count) }
            shard.logger.notice(
                "\(partition.folder): the in-sync replicas are now \(inSync.map(\.description).joined(separator: ", "))",
                limitedBy: "in-sync sets")
        }
    }
}

extension ClusterControl.InSyncProposal {
    fileprivate init(_ proposal: Replication.InSyncProposal, of partition: PartitionID) {
        self.init(
            partition: partition, leaderEpoch: proposal.leaderEpoch, partitionEpoch: proposal.partitionEpoch,
            inSyncReplicas: proposal.members.map {
                Member($0.node, epoch: $0.brokerEpoch < 0 ? nil : BrokerEpoch($0.brokerEpoch))
            })
    }
}

extension InSyncOutcome {
    /// What the controller's answer means for each proposal, in order.
    fileprivate static func outcomes(
        of result: Result<AlterPartitions.Outcome, SubmitRefusal>, count: Int
    ) -> [InSyncOutcome] {
        switch result {
        case .success(.success(let answers)): answers.map(InSyncOutcome.init)
        case .success(.failure): Array(repeating: .stale, count: count)
        case .failure: Array(repeating: .unknown, count: count)
        }
    }

    private init(_ answer: Result<ClusterControl.PartitionState, InSyncRefusal>) {
        self =
            switch answer {
            case .success(let state): .committed(state.partitionEpoch, inSync: state.inSyncReplicas)
            case .failure(.ineligible(let node)): .ineligible(node)
            case .failure(.notController): .unknown
            case .failure: .stale
            }
    }
}
