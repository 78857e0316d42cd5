// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import DequeModule
internal import Primitives
internal import RecordBatch
internal import Replication
internal import StorageEngine
package import Transactions

/// Drives the transaction coordinator of one partition of `__transaction_state`. It loads the state from the log,
/// appends the coordinator's records, sends its markers, delivers its replies and runs its timer.
package final class TransactionCoordinatorDriver {
    private let partition: Partition
    private unowned let shard: BrokerShard
    package private(set) var coordinator: TransactionCoordinator
    private var replies: [RequestToken: (TransactionReply) -> Void] = [:]
    private var lastToken: Int64 = 0
    private var effects: [TransactionEffect] = []
    private let timer = DeadlineTimer()
    package private(set) var isLoaded = false
    private var isStopped = false
    /// The event being handled, followed by the events that it caused.
    private var events = Deque<TransactionEvent>()
    private var deliveries: [MarkerTicket: MarkerDelivery] = [:]
    /// The number of records of a type unknown to this version. They stay in the log and are skipped here.
    private(set) var unknownRecordCount: UInt64 = 0

    init(partition: Partition, shard: BrokerShard) {
        self.partition = partition
        self.shard = shard
        coordinator = TransactionCoordinator(limits: shard.limits.transactions)
    }

    /// The number of ended transactions whose markers are still being delivered.
    var deliveryCount: Int { deliveries.count }

    /// Puts a request to the coordinator; `reply` is called once, in this round or a later one.
    func submit(_ request: TransactionRequest, reply: @escaping (TransactionReply) -> Void) {
        lastToken += 1
        let token = RequestToken(lastToken)
        replies[token] = reply
        step(.requested(token, request))
    }

    /// Stops coordinating these transactions. Pending requests are told that this broker is not the coordinator.
    func stop() {
        isStopped = true
        step(.resigned)
        for delivery in deliveries.values { delivery.cancel() }
        deliveries = [:]
        timer.cancel(on: shard)
    }

    // MARK: Effects

    private func step(_ event: TransactionEvent) {
        events.append(event)
        // An effect can cause another event. That event waits until all current effects are performed, so that records
        // are appended in the order in which the coordinator produced them.
        guard events.count == 1 else { return }
        while let event = events.first {
            coordinator.step(event, at: shard.now, wall: shard.wallClock, into: &effects)
            let taken = effects
            effects.removeAll(keepingCapacity: true)
            for effect in taken { perform(effect) }
            events.removeFirst()
        }
        timer.follow(coordinator.nextDeadline, on: shard) { [weak self] in self?.step(.timePassed) }
    }

    private func perform(_ effect: TransactionEffect) {
        switch effect {
        case .reply(let token, let reply):
            guard let waiting = replies.removeValue(forKey: token) else {
                preconditionFailure("request \(token) was answered twice")
            }
            waiting(reply)
        case .append(let records, let ticket):
            shard.appendInternal(records.map { $0.encoded() }, in: partition) { [weak self] failure in
                self?.step(failure.map { .appendFailed(ticket, $0) } ?? .appended(ticket))
            }
        case .allocateProducerID:
            shard.nextProducerID { [weak self] result in
                switch result {
                case .success(let id): self?.step(.producerIDAllocated(id))
                case .failure(.unavailable): self?.step(.producerIDAllocated(nil))
                }
            }
        case .writeMarkers(let markers, let ticket):
            let delivery = MarkerDelivery(markers, shard: shard) { [weak self] in
                self?.deliveries[ticket] = nil
                self?.step(.markersWritten(ticket))
            }
            deliveries[ticket] = delivery
            delivery.begin()
        }
    }

    // MARK: Loading

    /// Replays the partition, and starts serving once all of it is committed. An uncommitted decision could be lost
    /// with this leader.
    func load() {
        shard.replay(
            partition, while: { [weak self] in self?.isStopped == false },
            { [weak self] batch in try self?.replay(batch) }
        ) { [weak self] in
            guard let self else { return }
            isLoaded = true
            step(.loaded(coordinatorEpoch: partition.leaderEpoch))
        }
    }

    private func replay(_ batch: Batch) throws {
        guard !batch.header.isControl else { return }
        for record in try shard.codecs.records(of: batch) {
            guard let key = record.key else { continue }
            switch try TransactionRecord.decode(key: key, value: record.value) {
            case .record(let decoded): coordinator.replay(decoded)
            case .unknown: unknownRecordCount += 1
            }
        }
    }
}
