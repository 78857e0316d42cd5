// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import DequeModule
package import Groups
internal import Metadata
internal import Primitives
internal import RecordBatch
internal import Replication
internal import StorageEngine

/// Drives the group coordinator of one partition of `__consumer_offsets`. It loads the state from the log, appends the
/// coordinator's records, delivers its replies and runs its timer.
package final class GroupCoordinatorDriver {
    private let partition: Partition
    private unowned let shard: BrokerShard
    package private(set) var coordinator: GroupCoordinator
    private var replies: [RequestToken: (GroupReply) -> Void] = [:]
    private var lastToken: Int64 = 0
    private var effects: [Effect] = []
    private let timer = DeadlineTimer()
    package private(set) var isLoaded = false
    private var isStopped = false
    /// The event being handled, followed by the events that it caused.
    private var events = Deque<Event>()
    /// The number of records of a type unknown to this version. They stay in the log and are skipped here.
    private(set) var unknownRecordCount: UInt64 = 0

    init(partition: Partition, shard: BrokerShard) {
        self.partition = partition
        self.shard = shard
        coordinator = GroupCoordinator(limits: shard.limits.groups, entropy: shard.entropy.split())
    }

    /// Puts a request to the coordinator; `reply` is called once, in this round or a later one.
    package func submit(_ request: GroupRequest, reply: @escaping (GroupReply) -> Void) {
        lastToken += 1
        let token = RequestToken(lastToken)
        replies[token] = reply
        step(.requested(token, request))
    }

    /// Tells the coordinator that the marker of a producer's transaction is below the high watermark.
    func transactionEnded(_ producerID: ProducerID, committed: Bool) {
        step(.transactionEnded(producerID, committed: committed))
    }

    func topicsDeleted(_ topics: [String]) { step(.topicsDeleted(topics)) }

    /// Removes the offsets of topics that were deleted while these groups had no coordinator, or while the log refused
    /// appends. Consumers of a later topic with the same name must not start from them.
    func forgetDeletedTopics() {
        guard isLoaded, !isStopped else { return }
        let gone = coordinator.committedTopics.filter { shard.image.topic(named: $0) == nil }
        if !gone.isEmpty { topicsDeleted(gone.sorted()) }
    }

    /// Stops coordinating these groups. Pending requests are told that this broker is not the coordinator.
    func stop() {
        isStopped = true
        step(.resigned)
        timer.cancel(on: shard)
    }

    // MARK: Effects

    private func step(_ event: Event) {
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

    private func perform(_ effect: Effect) {
        switch effect {
        case .reply(let token, let reply):
            guard let waiting = replies.removeValue(forKey: token) else {
                preconditionFailure("request \(token) was answered twice")
            }
            waiting(reply)
        case .append(let records, let ticket): append(records, .none, ticket)
        case .appendTransactional(let records, let producerID, let producerEpoch, let ticket):
            append(records, BatchProducer(id: producerID, epoch: producerEpoch, baseSequence: -1), ticket)
        }
    }

    /// - Parameter producer: The producer whose transaction the records belong to, if any.
    private func append(_ records: [GroupRecord], _ producer: BatchProducer, _ ticket: AppendTicket) {
        shard.appendInternal(records.map { $0.encoded() }, of: producer, in: partition) { [weak self] failure in
            self?.step(failure.map { .appendFailed(ticket, $0) } ?? .appended(ticket))
        }
    }

    // MARK: Loading

    /// Replays the partition, and starts serving once all of it is committed, so that members never see offsets go
    /// back.
    func load() {
        shard.replay(
            partition, while: { [weak self] in self?.isStopped == false },
            { [weak self] batch in try self?.replay(batch) }
        ) { [weak self] in
            guard let self else { return }
            isLoaded = true
            step(.loaded)
            forgetDeletedTopics()
            shard.lossReports.becomeDue()
        }
    }

    private func replay(_ batch: Batch) throws {
        let producer = batch.header.isTransactional ? batch.header.producerID : nil
        if batch.header.isControl {
            guard let producer, let marker = EndTransactionMarker(batch) else { return }
            return coordinator.replayEnd(of: producer, committed: marker.outcome == .committed)
        }
        for record in try shard.codecs.records(of: batch) {
            guard let key = record.key else { continue }
            switch try GroupRecord.decode(key: key, value: record.value) {
            case .record(let decoded): coordinator.replay(decoded, in: producer)
            case .unknown: unknownRecordCount += 1
            }
        }
    }
}
