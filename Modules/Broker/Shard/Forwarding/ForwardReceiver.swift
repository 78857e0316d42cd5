// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import Primitives
internal import Replication
package import WireProtocol

/// The leader's end of `Replicas.forward`. It never waits: a call goes to its partitions at once or not at all.
package final class ForwardReceiver {
    /// A `ForwardLane` of another broker.
    struct Caller: Hashable, Sendable {
        let broker: NodeID
        let shard: UInt32
    }

    private struct Arrival: Sendable {
        let partition: PartitionID
        let records: ProducedRecords
        let receipt: RelayReceipt?
        let isTimed: Bool
    }

    private unowned let shard: BrokerShard
    /// When each unused ticket was issued.
    private var tickets: [UInt64: Instant] = [:]
    private var reporters: [Caller: ForwardReporter] = [:]

    init(shard: BrokerShard) { self.shard = shard }

    /// One shard serves all calls of a lane, on whichever connection they come. Its mailboxes then keep their order.
    package func serve(
        _ request: Replicas.ForwardRequest, carrying attachment: SharedBytes,
        reply: @escaping (Replicas.ForwardResponse) -> Void
    ) {
        let home = (Int(request.broker.rawValue.magnitude) + Int(request.shard)) % shard.node.shardCount
        shard.ask(home, { shard, reply in reply(shard.forwardReceiver.answer(request, attachment)) }, then: reply)
    }

    func abandon() { reporters = [:] }

    private func answer(_ request: Replicas.ForwardRequest, _ attachment: SharedBytes) -> Replicas.ForwardResponse {
        let oldest = shard.now.advanced(byMilliseconds: -Replicas.ticketMilliseconds)
        tickets = tickets.filter { $0.value > oldest }
        var response = Replicas.ForwardResponse()
        response.verdict = admit(request, attachment)
        // Tickets are random, so that those of an earlier process are not valid.
        response.ticket = shard.entropy.next()
        tickets[response.ticket] = shard.now
        return response
    }

    private func admit(_ request: Replicas.ForwardRequest, _ attachment: SharedBytes) -> Replicas.ForwardVerdict {
        guard let ticket = request.ticket, let issue = tickets.removeValue(forKey: ticket) else {
            return .invalidTicket
        }
        let ageMilliseconds = (shard.now.nanoseconds - issue.nanoseconds) / 1_000_000
        var carried = ByteReader(attachment)
        var arrivals: [Arrival] = []
        for batch in request.batches {
            guard batch.producer < request.producers.count else { return .malformed }
            let milliseconds = Int64(batch.timeoutMilliseconds) - ageMilliseconds
            guard milliseconds > 0 else { return .overdue }
            let receipt = batch.receipt
            let bytes: SharedBytes? =
                if let receipt { shard.relay.bytes(of: receipt.reference) } else {
                    try? carried.readBytes(count: Int(batch.byteCount))
                }
            guard let bytes else { return receipt == nil ? .malformed : .lacksBytes }
            let id = PartitionID(topic: batch.topicID, index: batch.partitionIndex)
            let producer = request.producers[Int(batch.producer)]
            // A call carries the bytes if the batch is urgent, or if the store has already failed it.
            let terms = producer.terms(timeoutMilliseconds: milliseconds, isImpatient: receipt == nil, on: shard)
            let records = ProducedRecords(bytes, to: .known(id), expectedEnd: batch.expectedEnd, terms)
            arrivals.append(Arrival(partition: id, records: records, receipt: receipt, isTimed: producer.hasTimeQuota))
        }
        distribute(arrivals, numberedFrom: ticket, for: Caller(broker: request.broker, shard: request.shard))
        return .admitted
    }

    private func distribute(_ arrivals: [Arrival], numberedFrom first: UInt64, for caller: Caller) {
        let reporter = reporters[caller] ?? ForwardReporter(to: caller, on: shard)
        reporters[caller] = reporter
        for (position, arrival) in arrivals.enumerated() {
            shard.ask(shard.shard(of: arrival.partition), { $0.forwardReceiver.append(arrival, reply: $1) }) {
                (outcome: Replicas.ForwardOutcome) in
                var outcome = outcome
                outcome.batch = first &+ UInt64(position)
                reporter.add(outcome)
            }
        }
    }

    private func append(_ arrival: Arrival, reply: @escaping (Replicas.ForwardOutcome) -> Void) {
        // The listeners of such a broker refuse producers too.
        guard !shard.isIsolated else { return reply(Replicas.ForwardOutcome(.failure(.notLeader))) }
        shard.relay.expectForwardedBatch(for: arrival.partition, receipt: arrival.receipt)
        let start = shard.now
        var end: Instant?
        let report = ProduceReply.callback {
            [unowned shard, terms = arrival.records.terms, isTimed = arrival.isTimed] in
            var outcome = Replicas.ForwardOutcome($0)
            if isTimed {
                let onShard = (end ?? shard.now).nanoseconds - start.nanoseconds
                outcome.busyNanoseconds = onShard + terms.validationNanoseconds
            }
            reply(outcome)
        }
        shard.appendProduced(arrival.records, reply: report)
        end = shard.now
    }
}

extension Replicas.ForwardedBatch {
    fileprivate var receipt: RelayReceipt? {
        guard let object else { return nil }
        let reference = RelayReference(object: object, position: Int(position), byteCount: Int(byteCount))
        return RelayReceipt(reference: reference, holders: holders)
    }
}
