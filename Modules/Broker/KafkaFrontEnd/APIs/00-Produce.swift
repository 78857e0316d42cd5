// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import NodeRuntime
internal import Primitives
internal import Shard

struct ProduceHandler {
    let shard: BrokerShard
    var kafka: KafkaService { .of(shard) }

    /// The general path. After a connection's first request to a topic, requests for one partition take a
    /// `ProduceRoute` instead, and those for many take its `TopicRoutes`.
    func handle(_ request: ProduceRequest, _ context: RequestContext) {
        charge(context.byteCount, to: context.rates, of: context.connection)
        let terms = terms(of: request, context)
        if let parts = routedParts(of: request, terms, context) {
            return append(parts, of: request, context)
        }
        let gate = context.gate(on: shard)
        defer { gate?.tell() }
        let refusal = request.transactionalID.flatMap { gate?.refusal(.write, .transactionalID, $0) }
        var parts: [ProducedRecords] = []
        for topic in request.topicData {
            let refusal = refusal ?? gate?.refusal(.write, topic: topic.name, topic.topicID)
            for partition in topic.partitionData {
                let resolved = refusal.map { .refused($0) } ?? resolve(partition.index, of: topic, context)
                let expectedEnd = partition.expectedEndOffset == -1 ? nil : Offset(partition.expectedEndOffset)
                parts.append(ProducedRecords(partition.records, to: resolved, expectedEnd: expectedEnd, terms))
            }
        }
        if parts.count == 1, let id = parts[0].resolved.id { addRoute(for: request, to: id, terms, context) }
        if parts.count > 1 { addTopicRoutes(for: request, context) }
        append(parts, of: request, context)
    }

    private func append(_ parts: [ProducedRecords], of request: ProduceRequest, _ context: RequestContext) {
        let connection = context.connection
        connection.noteOwners(parts.lazy.compactMap { $0.resolved.id.map(shard.shard(of:)) })
        if kafka.storeRequests.include(parts, on: shard) {
            connection.setAsideLatest()
            if parts.first?.isUrgent == true { warnOfBypass(by: context) }
        }
        let entrances = context.entrances
        if entrances != nil, connection.forwardOrigin == nil { connection.forwardOrigin = ForwardOrigin() }
        guard let origin = connection.forwardOrigin else {
            return shard.append(parts) { answerProduce(request, $0, context) }
        }
        shard.forwarder.append(parts, by: connection.client, from: origin, through: entrances) {
            answerProduce(request, $0, context)
        }
    }

    private func warnOfBypass(by context: RequestContext) {
        let client = context.connection.client
        shard.logger.warning(
            "a producer of \(client.principal.name) at \(client.host) is not idempotent, so it bypasses the store",
            limitedBy: "urgent producer")
    }

    /// Charges the client for what it sent. If it exceeds its quota, the connection is muted now rather than after the
    /// response. Otherwise all requests that arrive meanwhile would be accepted at once and add up to one long wait.
    func charge(_ byteCount: Int, to rates: ClientRates?, of connection: KafkaConnection) {
        let wait = rates?.produce?.use(Double(byteCount), at: shard.now) ?? 0
        if wait > 0 { connection.mute(forNanoseconds: wait) }
    }

    private func terms(of request: ProduceRequest, _ context: RequestContext) -> ProduceTerms {
        let client = context.connection.client
        return ProduceTerms(
            acks: RequiredAcks(rawValue: request.acks), timeoutMilliseconds: Int64(max(0, request.timeoutMs)),
            isImpatient: request.acks != 0 && request.timeoutMs < patientTimeoutMillisecondsMin(of: client),
            transactionalID: request.transactionalID, version: context.version,
            client: shard.authorizer == nil ? nil : client, principal: shard.usage == nil ? "" : client.principal.name,
            requestRate: context.rates?.request, crossing: context.crossing)
    }

    private func patientTimeoutMillisecondsMin(of client: ClientIdentity) -> Int64 {
        QuotaEntity.tenant(of: client.principal.name) == nil
            ? shard.limits.patientTimeoutMillisecondsMin : shard.limits.tenantPatientTimeoutMillisecondsMin
    }

    private func resolve(
        _ index: Int32, of topic: ProduceRequest.TopicProduceData, _ context: RequestContext
    ) -> ResolvedPartition {
        context.version >= 13 ? shard.resolve(topic.topicID, index) : shard.resolve(topic.name, index)
    }

    func answerProduce(_ request: ProduceRequest, _ answers: AppendOutcomes, _ context: RequestContext) {
        let wait = context.rates?.produce?.waitNanoseconds(at: shard.now) ?? 0
        guard request.acks != 0 else {
            // With acks=0, only closing the connection can report an error. The client then refreshes its metadata.
            let failures = answers.failuresInOrder
            for failure in failures { kafka.metrics.rejectedBatch(failure.kafkaCode) }
            if !failures.isEmpty { context.connection.stream?.close() }
            context.respondNothing(errorCode: (failures.first?.kafkaCode ?? .none).rawValue, on: shard)
            if let rates = context.rates {
                context.connection.mute(Throttle(rates, wait, for: .producerByteRate, at: shard.now))
            }
            return
        }
        var response = ProduceResponse()
        var leaders = CurrentLeaders()
        var next = 0
        response.responses.reserveCapacity(request.topicData.count)
        for topic in request.topicData {
            var topicResponse = ProduceResponse.TopicProduceResponse()
            topicResponse.name = topic.name
            topicResponse.topicID = topic.topicID
            topicResponse.partitionResponses.reserveCapacity(topic.partitionData.count)
            for partition in topic.partitionData {
                let answer = answers[next]
                var one = partitionResponse(partition.index, answer, version: context.version)
                if context.version >= 10, case .failure(let failure) = answer,
                    let leader = leaders.leader(
                        of: resolve(partition.index, of: topic, context), refused: failure.kafkaCode, to: context)
                {
                    one.currentLeader = ProduceResponse.LeaderIdAndEpoch(leader)
                }
                topicResponse.partitionResponses.append(one)
                next += 1
            }
            response.responses.append(topicResponse)
        }
        response.nodeEndpoints = leaders.endpoints(reachedBy: context.connection)
            .map { ProduceResponse.NodeEndpoint($0) }
        context.respond(response, waitNanoseconds: wait, for: .producerByteRate)
    }

    private func partitionResponse(
        _ index: Int32, _ answer: Result<ProducedBatch, ProduceFailure>, version: Int16
    ) -> ProduceResponse.PartitionProduceResponse {
        var response = ProduceResponse.PartitionProduceResponse()
        response.index = index
        switch answer {
        case .success(let batch):
            response.baseOffset = batch.baseOffset.rawValue
            response.logAppendTimeMs = batch.logAppendTime.rawValue
            response.logStartOffset = batch.logStartOffset.rawValue
        case .failure(let failure):
            kafka.metrics.rejectedBatch(failure.kafkaCode)
            response.errorCode = failure.kafkaCode.rawValue
            response.baseOffset = failure.offsets.base.rawValue
            response.logStartOffset = failure.offsets.logStart.rawValue
            if version >= 8 {
                response.errorMessage = failure.message
                response.recordErrors = failure.recordErrors.map { index, reason in
                    var record = ProduceResponse.BatchIndexAndErrorMessage()
                    record.batchIndex = Int32(index)
                    record.batchIndexErrorMessage = reason
                    return record
                }
            }
        }
        return response
    }
}
