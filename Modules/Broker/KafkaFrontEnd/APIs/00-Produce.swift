// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Shard

/// Serves one produce request at a time, from its arrival to its answer.
///
/// A shard reuses its handlers with their arrays, and a request is decoded straight into them. So a request to topics
/// that its connection has written to before allocates nothing.
final class ProduceHandler {
    /// The most handlers that a shard keeps for reuse, and the largest request after which it keeps one.
    private static let spareMax = (count: 256, topicCount: 4, partitionCount: 64)

    /// Nil while the handler is spare.
    private var context: RequestContext?
    private var acks: Int16 = 0
    /// Empty once the shards have got the records.
    private var parts: [ProducedRecords] = []
    /// Names the topics and partitions of the request while it waits for their outcomes.
    private var response = ProduceResponse()

    static func handle(
        _ reader: inout ByteReader, _ context: RequestContext, on shard: BrokerShard
    ) throws(DecodeError) {
        let (connection, kafka) = (context.connection, KafkaService.of(shard))
        let head = try ProduceRoute.Head(decoding: &reader, context)
        let route: ProduceRoute
        if let known = connection.produceRoute, known.generation == kafka.routeGeneration, known.head == head {
            route = known
        } else {
            route = ProduceRoute(head, after: connection.produceRoute, context)
            connection.produceRoute = route
        }
        let handler = kafka.spareProduceHandlers.popLast() ?? ProduceHandler()
        let usesStore = try handler.readTopics(from: &reader, by: route, context)
        (handler.context, handler.acks) = (context, head.acks)
        handler.append(by: route, usingStore: usesStore, context, on: shard)
    }

    /// Reads the rest of a `ProduceRequest` into `parts` and `response`.
    ///
    /// - Returns: Whether a part waits for the object store.
    private func readTopics(
        from reader: inout ByteReader, by route: ProduceRoute, _ context: RequestContext
    ) throws(DecodeError) -> Bool {
        let (version, flexible) = (context.version, APIKey.produce.isFlexible(context.version))
        var gate = route.deniedID == nil ? nil : context.gate(on: context.connection.shard)
        let refusal = route.deniedID.flatMap { gate?.refusal(.write, .transactionalID, $0) }
        var usesStore = false
        let topicCount = try reader.readCount(flexible: flexible, elementByteCountMin: flexible ? 3 : 6)
        if response.responses.count > topicCount { response.responses.removeSubrange(topicCount...) }
        for place in 0..<topicCount {
            let topic = try route.readTopic(from: &reader, flexible: flexible, refusal: refusal, &gate, context)
            if let id = topic.foundID { context.connection.row?.note(written: id) }
            if place == response.responses.count { response.responses.append(ProduceResponse.TopicProduceResponse()) }
            (response.responses[place].name, response.responses[place].topicID) = (topic.name, topic.id)
            response.responses[place].partitionResponses.removeAll(keepingCapacity: true)
            let count = try reader.readCount(flexible: flexible, elementByteCountMin: flexible ? 6 : 8)
            response.responses[place].partitionResponses.reserveCapacity(count)
            if place == 0 { parts.reserveCapacity(count) }
            for _ in 0..<count {
                let data = try ProduceRequest.PartitionProduceData(decoding: &reader, version: version)
                let resolved = topic.resolve(data.index, version: version)
                let expectedEnd = data.expectedEndOffset == -1 ? nil : Offset(data.expectedEndOffset)
                parts.append(ProducedRecords(data.records, to: resolved, expectedEnd: expectedEnd, route.terms))
                var answer = ProduceResponse.PartitionProduceResponse()
                answer.index = data.index
                response.responses[place].partitionResponses.append(answer)
                if topic.usesStore, resolved.id != nil { usesStore = true }
            }
            if flexible { try reader.skipTaggedFields() }
        }
        if flexible { try reader.skipTaggedFields() }
        gate?.tell()
        return usesStore
    }

    private func append(by route: ProduceRoute, usingStore: Bool, _ context: RequestContext, on shard: BrokerShard) {
        let connection = context.connection
        connection.noteOwners(parts.lazy.compactMap { $0.resolved.id.map(shard.shard(of:)) })
        // A client that exceeds its quota is muted now rather than after the response. Otherwise all requests that
        // arrive meanwhile would be accepted at once and add up to one long wait.
        let wait = context.rates?.produce?.use(Double(context.byteCount), at: shard.now) ?? 0
        if wait > 0 { connection.mute(forNanoseconds: wait, by: .producerByteRate) }
        if usingStore {
            connection.setAsideLatest()
            if parts[0].isUrgent { warnOfBypass(by: connection.client, on: shard) }
            if route.entrances != nil, connection.forwardOrigin == nil { connection.forwardOrigin = ForwardOrigin() }
        }
        // A batch must not overtake those that wait to be forwarded.
        if let origin = connection.forwardOrigin, usingStore || !origin.isIdle {
            shard.forwarder.append(parts, by: connection.client, from: origin, through: route.entrances, then: answer)
        } else {
            shard.append(parts, then: answer)
        }
        parts.removeAll(keepingCapacity: true)
    }

    private func warnOfBypass(by client: ClientIdentity, on shard: BrokerShard) {
        shard.logger.warning(
            "a producer of \(client.principal.name) at \(client.host) is not idempotent, so it bypasses the store",
            limitedBy: "urgent producer")
    }

    // MARK: The answer

    private func answer(_ answers: AppendOutcomes) {
        guard let context = context.take() else { preconditionFailure("a produce request is answered twice") }
        let shard = context.connection.shard
        let kafka = KafkaService.of(shard)
        let wait = context.rates?.produce?.waitNanoseconds(at: shard.now) ?? 0
        let failures = answers.failuresInOrder
        for failure in failures { kafka.metrics.rejectedBatch(failure.kafkaCode) }
        if failures.count < answers.count { context.connection.row?.count(writtenBytes: context.byteCount) }
        if !failures.isEmpty { noteRefusal(among: answers, context, on: shard) }
        if acks == 0 {
            // With acks=0, only closing the connection can report an error. The client then refreshes its metadata.
            if !failures.isEmpty { context.connection.stream?.close() }
            context.respondNothing(errorCode: (failures.first?.kafkaCode ?? .none).rawValue, on: shard)
            if let rates = context.rates {
                context.connection.mute(Throttle(rates, wait, for: .producerByteRate, at: shard.now))
            }
        } else {
            fillResponse(with: answers, context)
            context.respond(response, waitNanoseconds: wait, for: .producerByteRate)
        }
        guard failures.isEmpty, kafka.spareProduceHandlers.count < Self.spareMax.count,
            response.responses.count <= Self.spareMax.topicCount, answers.count <= Self.spareMax.partitionCount
        else { return }
        kafka.spareProduceHandlers.append(self)
    }

    private func noteRefusal(among answers: AppendOutcomes, _ context: RequestContext, on shard: BrokerShard) {
        var position = 0
        for topic in response.responses {
            defer { position += topic.partitionResponses.count }
            for place in topic.partitionResponses.indices {
                guard case .failure(let failure) = answers[position + place], let cause = failure.lastingCause else {
                    continue
                }
                return shard.clients.noteRefusal(
                    of: context.api.name, on: shard.image.topic(topic.topicID)?.name ?? topic.name,
                    by: context.connection.client, context.label, because: cause)
            }
        }
    }

    private func fillResponse(with answers: AppendOutcomes, _ context: RequestContext) {
        var (leaders, position) = (CurrentLeaders(), 0)
        for topic in response.responses.indices {
            for place in response.responses[topic].partitionResponses.indices {
                defer { position += 1 }
                switch answers[position] {
                case .success(let batch): response.responses[topic].partitionResponses[place].acknowledge(batch)
                case .failure(let failure):
                    response.responses[topic].refuse(at: place, failure, &leaders, context)
                }
            }
        }
        response.nodeEndpoints = leaders.endpoints(reachedBy: context.connection)
            .map { ProduceResponse.NodeEndpoint($0) }
    }
}

extension ProduceResponse.PartitionProduceResponse {
    fileprivate mutating func acknowledge(_ batch: ProducedBatch) {
        baseOffset = batch.baseOffset.rawValue
        logAppendTimeMs = batch.logAppendTime.rawValue
        logStartOffset = batch.logStartOffset.rawValue
    }
}

extension ProduceResponse.TopicProduceResponse {
    fileprivate mutating func refuse(
        at place: Int, _ failure: ProduceFailure, _ leaders: inout CurrentLeaders, _ context: RequestContext
    ) {
        var answer = partitionResponses[place]
        defer { partitionResponses[place] = answer }
        answer.errorCode = failure.kafkaCode.rawValue
        answer.baseOffset = failure.offsets.base.rawValue
        answer.logStartOffset = failure.offsets.logStart.rawValue
        guard context.version >= 8 else { return }
        answer.errorMessage = failure.message
        answer.recordErrors = failure.recordErrors.map { index, reason in
            var record = ProduceResponse.BatchIndexAndErrorMessage()
            record.batchIndex = Int32(index)
            record.batchIndexErrorMessage = reason
            return record
        }
        guard context.version >= 10 else { return }
        let shard = context.connection.shard
        let address = context.version >= 13 ? shard.resolve(topicID, answer.index) : shard.resolve(name, answer.index)
        if let leader = leaders.leader(of: address, refused: failure.kafkaCode, to: context) {
            answer.currentLeader = ProduceResponse.LeaderIdAndEpoch(leader)
        }
    }
}

extension ProduceFailure {
    /// Why the client has to change something, without a value of a record; nil if a retry can succeed.
    fileprivate var lastingCause: String? {
        switch self {
        case .invalidRecords: "its records break the topic's schema or rules"
        case .invalid, .tenantIsFull, .readOnly, .internalTopic, .unprotectedLetters, .noTransactionalID: message
        default: nil
        }
    }
}
