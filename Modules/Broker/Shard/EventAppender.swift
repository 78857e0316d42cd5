// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
package import WireProtocol

/// Appends the batches of an HTTP sender as a producer with `acks=all` would, on the leaders of their partitions.
package struct EventAppender {
    package typealias Outcome = Replicas.EventBatchOutcome

    /// With these errors, a call has not reached the leader's handler.
    private static let unsentCodes: [RPCErrorCode] = [.connectionRefused, .unreachable, .overloaded, .unavailable]
    /// Time for the leader's own report of a timeout to arrive.
    private static let graceMilliseconds: Int64 = 1_000

    private let shard: BrokerShard

    package init(shard: BrokerShard) { self.shard = shard }

    /// Makes one attempt for each batch. The outcomes come together, in the order of the batches.
    ///
    /// - Precondition: The request has a batch.
    package func append(_ request: Replicas.AppendEventsRequest, then done: @escaping ([Outcome]) -> Void) {
        guard shard.image.topic(request.topicID) != nil else {
            return done(request.batches.map { _ in Outcome(.unknownTopicID, "the topic was deleted") })
        }
        let leaders = request.batches.map {
            shard.image.partition(PartitionID(topic: request.topicID, index: $0.partitionIndex))?.leader ?? NodeID.none
        }
        if leaders.allSatisfy({ $0 == leaders[0] }) { return send(request, to: leaders[0], then: done) }
        let gathered = Gathering<Outcome>(count: leaders.count, then: done)
        for (leader, places) in Dictionary(grouping: leaders.indices, by: { leaders[$0] }) {
            var part = request
            part.batches = places.map { request.batches[$0] }
            send(part, to: leader) { outcomes in
                for (place, outcome) in zip(places, outcomes) { gathered.set(outcome, at: place) }
            }
        }
    }

    private func send(
        _ request: Replicas.AppendEventsRequest, to leader: NodeID, then reply: @escaping ([Outcome]) -> Void
    ) {
        let done = { (outcomes: [Outcome]) in
            meter(request, outcomes, leader: leader)
            reply(outcomes)
        }
        guard leader != shard.node.id else { return serve(request, reply: done) }
        let count = request.batches.count
        let fail = { (outcome: Outcome) in done(Array(repeating: outcome, count: count)) }
        guard let calls = shard.eventCalls, let endpoint = shard.image.broker(leader)?.rpc else {
            return fail(Outcome(.leaderNotAvailable, "the partition has no leader"))
        }
        let milliseconds = Int64(request.timeoutMilliseconds) + Self.graceMilliseconds
        calls.call(leader, at: endpoint, Replicas.appendEvents, request, withinMilliseconds: milliseconds) { result in
            switch result {
            case .success(let response) where response.outcomes.count == count: done(response.outcomes)
            case .success: fail(Outcome(.unknownServerError, "the leader's answer is incomplete", isUnwritten: false))
            case .failure(let error):
                let message = "broker \(leader), which leads the partition, has not answered (\(error.code))"
                fail(Outcome(.leaderNotAvailable, message, isUnwritten: Self.unsentCodes.contains(error.code)))
            }
        }
    }

    /// Counts both hops of the stored batches: from the sender to this broker, and on to their leader.
    private func meter(_ request: Replicas.AppendEventsRequest, _ outcomes: [Outcome], leader: NodeID) {
        guard let transfers = shard.usage?.transfers, let own = shard.node.rack else { return }
        var byteCount = 0
        for (batch, outcome) in zip(request.batches, outcomes) where outcome.errorCode == 0 {
            byteCount += batch.bytes.count
        }
        let sender = shard.node.rackSubnets.rack(of: request.host).map { BrokerRacks.rack(ofSubnet: $0, on: shard) }
        for rack in [sender, shard.image.broker(leader)?.rack] {
            transfers.received(byteCount, for: request.topicID, from: request.user, RackCrossing(from: rack, to: own))
        }
    }

    /// The leader's end of `Replicas.appendEvents`.
    func serve(_ request: Replicas.AppendEventsRequest, reply: @escaping ([Outcome]) -> Void) {
        var client = ClientIdentity(.user(request.user), host: request.host, listener: "HTTP")
        client.groups = request.groups.map { .group($0) }
        let terms = ProduceTerms(
            acks: .all, timeoutMilliseconds: Int64(request.timeoutMilliseconds),
            client: shard.authorizer == nil ? nil : client, principal: shard.usage == nil ? "" : request.user)
        let items = request.batches.map { batch -> (id: PartitionID?, item: ProducedRecords) in
            let id = PartitionID(topic: request.topicID, index: batch.partitionIndex)
            return (id, ProducedRecords(batch.bytes, to: .known(id), terms))
        }
        shard.askPartitions(
            items,
            { shard, _, records, reply in
                var hasWaited = false
                shard.appendProduced(records, reply: .callback { reply(Outcome($0, hasWaited: hasWaited)) })
                hasWaited = true
            }, then: reply)
    }
}

extension Replicas.EventBatchOutcome {
    package init(_ code: ErrorCode, _ message: String, isUnwritten: Bool = true) {
        self.init()
        errorCode = code.rawValue
        self.message = message
        self.isUnwritten = isUnwritten
    }

    /// - Parameter hasWaited: A leader that steps down gives one failure to new batches and those in its log, so only
    ///   a failure that comes at once shows that nothing was written.
    fileprivate init(_ result: Result<ProducedBatch, ProduceFailure>, hasWaited: Bool) {
        self.init()
        switch result {
        case .success(let batch):
            baseOffset = batch.baseOffset
            if batch.logAppendTime != Timestamp.none { logAppendTime = batch.logAppendTime }
        case .failure(let failure):
            errorCode = failure.kafkaCode.rawValue
            message = failure.message ?? failure.kafkaCode.name
            switch failure {
            case .storage: isUnwritten = false
            case .invalidRecords, .validationUndecided, .unprotectedLetters: isUnwritten = true
            default: isUnwritten = !hasWaited
            }
        }
    }
}
