// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Replication
internal import WireProtocol

/// The batches that one shard forwards to one leader, in the order of their arrival.
///
/// One call is open at a time, so no batch overtakes another. The leader answers a call at once and reports the
/// outcomes later. An answer to a producer can add its next batch, so the lane updates its state before it answers.
final class ForwardLane {
    private typealias Failed = (batch: PendingForward, failure: ProduceFailure)

    /// How often waiting batches are checked for timeouts and new leaders.
    private static let reviewMilliseconds: Int64 = 100

    private unowned let shard: BrokerShard
    private let leader: NodeID
    private var queue = Deque<PendingForward>()
    /// The batches that were sent and have no outcome yet, by their number.
    private var unreported: [UInt64: PendingForward] = [:]
    private var ticket: ForwardTicket?
    /// Whether a call is scheduled or open, or has failed and could still reach the leader in time.
    private var isBusy = false
    private var isReviewScheduled = false

    init(to leader: NodeID, on shard: BrokerShard) {
        self.leader = leader
        self.shard = shard
    }

    /// - Parameter uploads: False for a batch that is urgent, or only has to stay behind the earlier ones.
    func add(_ batch: PendingForward, uploads: Bool) {
        batch.origin.beginWaiting(for: leader, of: batch.partition)
        shard.metrics.forwarding.waitingByteCount += batch.cost
        // An append on this broker meters the batch itself.
        if leader != shard.node.id { meter(batch, batch.records.terms.crossing) }
        queue.append(batch)
        reviewLater()
        guard uploads else {
            batch.shipped(nil)
            return sendSoon()
        }
        let readers = shard.image.partition(batch.partition)?.inSyncReplicas ?? []
        shard.relay.ship([batch.records.bytes], of: batch.partition.topic, to: readers) { [weak self] receipt in
            guard let self else { return }
            batch.shipped(receipt?.holders.contains(leader) == true ? receipt : nil)
            sendSoon()
        }
    }

    // MARK: Calls

    /// Lets the round end first, so that all batches of one object share a call.
    private func sendSoon() {
        guard !isBusy, queue.first?.stage == .ready else { return }
        isBusy = true
        shard.schedule(afterMilliseconds: 0) { [self] in sendNext() }
    }

    private func sendNext() {
        failHopeless()
        guard queue.first?.stage == .ready else { return isBusy = false }
        guard leader != shard.node.id else { return appendHere() }
        var request = Replicas.ForwardRequest()
        request.broker = shard.node.id
        request.shard = UInt32(shard.index)
        guard let ticket = ticket.take(), shard.now < ticket.usableUntil else { return askForTicket(request) }
        var call = ForwardCall(request, with: ticket)
        while let next = queue.first, next.stage == .ready, call.maybeAdd(next) { queue.removeFirst() }
        for (number, batch) in zip(call.numbers, call.batches) { unreported[number] = batch }
        send(call.request, carrying: call.attachments) { [call] lane, verdict in
            if let verdict { return lane.conclude(call, verdict) }
            // After an error a producer may abort its transaction, and the batch must not land in the next one.
            lane.shard.schedule(at: call.ticket.voidAt) { lane.conclude(call, .invalidTicket) }
        }
    }

    /// This broker leads, so no call can come late, and the partitions answer every batch themselves.
    private func appendHere() {
        if shard.isIsolated { failQueued { _ in .notLeader } }
        while let batch = queue.first, batch.stage == .ready {
            queue.removeFirst()
            batch.admitted()
            shard.relay.expectForwardedBatch(for: batch.partition, receipt: batch.receipt)
            shard.charging(batch.records.terms.requestRate) {
                shard.append([batch.records]) { [self] outcomes in answer(batch, outcomes[0]) }
            }
        }
        isBusy = false
    }

    private func askForTicket(_ request: Replicas.ForwardRequest) {
        send(request, carrying: []) { lane, verdict in
            if verdict == nil { lane.failQueued { _ in .notLeader } }
            lane.sendNext()
        }
    }

    /// Keeps the response's ticket. The verdict is nil if the leader has not answered.
    private func send(
        _ request: Replicas.ForwardRequest, carrying attachments: [SharedBytes],
        then done: @escaping (ForwardLane, Replicas.ForwardVerdict?) -> Void
    ) {
        guard let calls = shard.forwardCalls, let endpoint = shard.image.broker(leader)?.rpc else {
            return done(self, nil)
        }
        calls.forward(
            request, carrying: attachments, to: leader, at: endpoint, withinMilliseconds: Replicas.ticketMilliseconds
        ) { [weak self] result in
            guard let self else { return }
            switch result {
            case .success(let response):
                ticket = ForwardTicket(number: response.ticket, receivedAt: shard.now)
                done(self, response.verdict)
            case .failure(let error):
                shard.logger.warning(
                    "records cannot be forwarded to broker \(leader): \(error.message)", limitedBy: "forward failed")
                // Without new records this broker never lags, so it would stay the entrance behind a broken path.
                shard.tell(BrokerShard.controllerShard) { [leader] in
                    $0.duties?.membership?.fitness.peers.suspect(leader)
                }
                done(self, nil)
            }
        }
    }

    private func conclude(_ call: ForwardCall, _ verdict: Replicas.ForwardVerdict) {
        switch verdict {
        case .admitted:
            for batch in call.batches { admitted(batch) }
        case .lacksBytes:
            for batch in call.batches { batch.receipt = nil }
            queue.prepend(contentsOf: takeUnreported(call.numbers))
        case .overdue: queue.prepend(contentsOf: takeUnreported(call.numbers))
        case .invalidTicket, .malformed, .unspecified:
            // The batches may be in the log, and this is the error with which all clients allow for that.
            failQueued(behind: takeUnreported(call.numbers).map { ($0, .timedOut) }) { _ in nil }
        }
        sendNext()
    }

    private func admitted(_ batch: PendingForward) {
        batch.admitted()
        let byteCount = UInt64(batch.records.bytes.count)
        guard batch.receipt == nil else { return shard.metrics.forwarding.referencedByteCount += byteCount }
        shard.metrics.forwarding.carriedByteCount += byteCount
        meter(batch, .across)
    }

    private func meter(_ batch: PendingForward, _ crossing: RackCrossing) {
        shard.usage?.transfers.received(
            batch.records.bytes.count, for: batch.partition.topic, from: batch.producer.user, crossing)
    }

    // MARK: Outcomes

    /// Ignores outcomes that are repeated, too late, or meant for the leader's other lane.
    func take(_ outcomes: [Replicas.ForwardOutcome]) {
        for outcome in outcomes {
            guard let batch = unreported.removeValue(forKey: outcome.batch) else { continue }
            batch.records.terms.requestRate?.use(Double(outcome.busyNanoseconds), at: shard.now)
            answer(batch, outcome.result)
        }
    }

    private func takeUnreported(_ numbers: [UInt64]) -> [PendingForward] {
        numbers.compactMap { unreported.removeValue(forKey: $0) }
    }

    private func answer(_ batch: PendingForward, _ result: Result<ProducedBatch, ProduceFailure>) {
        shard.metrics.forwarding.waitingByteCount -= batch.cost
        batch.answer(result)
    }

    // MARK: Failures

    private func reviewLater() {
        guard !isReviewScheduled, !queue.isEmpty || !unreported.isEmpty else { return }
        isReviewScheduled = true
        shard.schedule(afterMilliseconds: Self.reviewMilliseconds) { [self] in
            isReviewScheduled = false
            let now = shard.now
            let lost = unreported.filter { $1.stage == .admitted && ($1.deadline <= now || hasOtherLeader($1)) }
            failHopeless(behind: takeUnreported(lost.keys.sorted()).map { ($0, .timedOut) })
            sendSoon()
            reviewLater()
        }
    }

    private func hasOtherLeader(_ batch: PendingForward) -> Bool {
        shard.image.partition(batch.partition)?.leader != leader
    }

    private func failHopeless(behind earlier: [Failed] = []) {
        let now = shard.now
        failQueued(behind: earlier) { batch in
            if batch.deadline <= now || batch.isAbandoned { return .timedOut }
            return hasOtherLeader(batch) ? .notLeader : nil
        }
    }

    /// Fails `earlier`, the queued batches for which `verdict` has a failure, and all that are in line behind those.
    private func failQueued(behind earlier: [Failed] = [], _ verdict: (PendingForward) -> ProduceFailure?) {
        var failed = earlier
        var broken = Set(earlier.map(\.batch.line))
        var kept = Deque<PendingForward>(minimumCapacity: queue.count)
        for batch in queue {
            if let failure = verdict(batch) ?? (broken.contains(batch.line) ? .notLeader : nil) {
                broken.insert(batch.line)
                failed.append((batch, failure))
            } else {
                kept.append(batch)
            }
        }
        queue = kept
        shard.metrics.forwarding.failureCount += UInt64(failed.count)
        for (batch, failure) in failed { answer(batch, .failure(failure)) }
    }
}
