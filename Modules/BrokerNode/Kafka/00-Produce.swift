// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Primitives
internal import RecordBatch
internal import Replication
internal import StorageEngine

extension BrokerShard {
    /// The general path. Most requests name one partition, and after the first they take a `ProduceRoute` instead.
    func produce(_ request: ProduceRequest, _ context: RequestContext) {
        charge(context.byteCount, to: context.rates, of: context.connection)
        let gate = gate(for: context)
        defer { gate?.tell() }
        let refusal = request.transactionalID.flatMap { gate?.refusal(.write, .transactionalID, $0) }
        var items: [(id: PartitionID?, item: ProducedRecords)] = []
        for topic in request.topicData {
            let refusal = refusal ?? gate?.refusal(.write, topic: topic.name, topic.topicID)
            for partition in topic.partitionData {
                let resolved = refusal.map { .refused($0) } ?? resolve(partition.index, of: topic, context)
                let records = records(
                    partition.records, to: resolved,
                    expectedEnd: partition.expectedEndOffset == -1 ? nil : Offset(partition.expectedEndOffset),
                    in: request, version: context.version, rates: context.rates, of: context.connection)
                items.append((records.resolved.id, records))
            }
        }
        if items.count == 1, let id = items[0].id { addRoute(for: request, to: id, context) }
        let (home, rate) = (index, context.rates?.request)
        askPartitions(
            items,
            { shard, _, records, reply in
                shard.charging(shard.index == home ? nil : rate) {
                    shard.appendProduced(records, reply: .callback(reply))
                }
            }
        ) { [self] answers in
            answerProduce(request, answers, context)
        }
    }

    /// Charges the client for what it sent. If it exceeds its quota, the connection is muted now rather than after the
    /// response. Otherwise all requests that arrive meanwhile would be accepted at once and add up to one long wait.
    func charge(_ byteCount: Int, to rates: ClientRates?, of connection: KafkaConnection) {
        let wait = rates?.produce?.use(Double(byteCount), at: now) ?? 0
        if wait > 0 { connection.mute(forNanoseconds: wait) }
    }

    func records(
        _ bytes: SharedBytes?, to resolved: ResolvedPartition, expectedEnd: Offset? = nil, in request: ProduceRequest,
        version: Int16, rates: ClientRates?, of connection: KafkaConnection
    ) -> ProducedRecords {
        ProducedRecords(
            resolved: resolved, bytes: bytes, acks: RequiredAcks(rawValue: request.acks), expectedEnd: expectedEnd,
            timeoutMilliseconds: Int64(max(0, request.timeoutMs)), transactionalID: request.transactionalID,
            version: version, client: authorizer == nil ? nil : connection.client,
            principal: usage == nil ? "" : connection.client.principal.name, requestRate: rates?.request)
    }

    private func resolve(
        _ index: Int32, of topic: ProduceRequest.TopicProduceData, _ context: RequestContext
    ) -> ResolvedPartition {
        context.version >= 13 ? resolve(topic.topicID, index) : resolve(topic.name, index)
    }

    func answerProduce(
        _ request: ProduceRequest, _ answers: [Result<ProducedBatch, ProduceFailure>], _ context: RequestContext
    ) {
        let wait = context.rates?.produce?.waitNanoseconds(at: now) ?? 0
        guard request.acks != 0 else {
            // With acks=0, only closing the connection can report an error. The client then refreshes its metadata.
            let failures = answers.compactMap(\.failure)
            for failure in failures { metrics.rejectedBatch(failure.kafkaCode) }
            if !failures.isEmpty { context.connection.stream?.close() }
            respondNothing(to: context, errorCode: (failures.first?.kafkaCode ?? .none).rawValue)
            if let rates = context.rates {
                mute(context, Throttle(rates, wait, for: .producerByteRate, at: now))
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
                if context.version >= 10, let code = answer.failure?.kafkaCode,
                    let leader = leaders.leader(
                        of: resolve(partition.index, of: topic, context), refused: code, by: self)
                {
                    one.currentLeader = ProduceResponse.LeaderIdAndEpoch(leader)
                }
                topicResponse.partitionResponses.append(one)
                next += 1
            }
            response.responses.append(topicResponse)
        }
        response.nodeEndpoints = leaders.endpoints(reachedBy: context.connection, on: self)
            .map { ProduceResponse.NodeEndpoint($0) }
        respond(response, to: context, waitNanoseconds: wait, for: .producerByteRate)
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
            metrics.rejectedBatch(failure.kafkaCode)
            response.errorCode = failure.kafkaCode.rawValue
            response.baseOffset = -1
            switch failure {
            // The Java producer keeps retrying the batch until it learns the log start offset.
            case .refused(.unknownProducer(_, _, let logStart)): response.logStartOffset = logStart.rawValue
            case .refused(.endOffsetChanged(let end)): response.baseOffset = end.rawValue
            default: break
            }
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

/// The records of one partition of a produce request.
struct ProducedRecords: Sendable {
    let resolved: ResolvedPartition
    let bytes: SharedBytes?
    let acks: RequiredAcks?
    /// The append is refused unless the partition ends at this offset. Nil accepts any end.
    let expectedEnd: Offset?
    /// How long the client waits for acknowledgement by all replicas.
    let timeoutMilliseconds: Int64
    let transactionalID: String?
    /// The version of the Produce request.
    let version: Int16
    /// The producer, whose rights count for dead letters; nil where access is not controlled.
    let client: ClientIdentity?
    /// The name of the producer's user; empty while usage is not counted.
    var principal = ""
    /// The producer's quota of processing time, which schema validation is charged to.
    let requestRate: SharedRate?
}

extension BrokerShard {
    /// Validates what a client sent to a partition of this shard, and stages it.
    func appendProduced(_ records: ProducedRecords, reply: ProduceReply) {
        let id: PartitionID
        switch records.resolved {
        case .known(let known): id = known
        case .unknownPartition: return reply(.failure(.unknownPartition))
        case .unknownTopicID: return reply(.failure(.unknownTopicID))
        case .refused(let code): return reply(.failure(.unauthorized(code)))
        }
        // The partition exists, but this broker no longer has a replica of it.
        guard let partition = partitions[id] else { return reply(.failure(.notLeader)) }
        guard let acks = records.acks else { return reply(.failure(.invalidAcks)) }
        guard !partition.settings.isInternal else { return reply(.failure(.internalTopic)) }
        if let failure = refusal(of: acks, by: partition) { return reply(.failure(failure)) }
        if let excess = storageExcess(of: partition.topic) { return reply(.failure(.tenantIsFull(excess))) }
        let (now, wall) = roundTime
        do throws(BatchRefusal) {
            let rules = partition.settings.batchRules(at: wall)
            let valid = try codecs.validator.validate(records.bytes ?? .empty, rules: rules)
            let terms = AppendTerms(
                acks: acks, deadline: now.advanced(byMilliseconds: records.timeoutMilliseconds),
                expectedEnd: records.expectedEnd, principal: records.principal)
            // Batches may still be waiting after validation was turned off, and later ones must not overtake them.
            if partition.settings.schemas != nil || partition.schemaChecks != nil, let schemaAdmission {
                return schemaAdmission.admit(valid, records, in: partition, terms, reply: reply)
            }
            appendValid(valid, records, in: partition, terms, at: wall, reply: reply)
        } catch {
            reply(.failure(.invalid(error)))
        }
    }

    /// Stages a batch that has passed all checks of its records.
    func appendValid(
        _ valid: ValidatedBatch, _ records: ProducedRecords, in partition: Partition, _ terms: AppendTerms,
        at wall: Timestamp, reply: ProduceReply
    ) {
        // A producer without transactions pays only for this look at the attributes.
        guard valid.header.isOrdinary else {
            return appendTransactional(valid, records, in: partition, terms, reply: reply)
        }
        do throws(BatchRefusal) {
            try stage(valid, in: partition, terms, at: wall, reply: reply)
        } catch {
            reply(.failure(.invalid(error)))
        }
    }

    /// Why a partition of this shard cannot accept records now, or nil if it can.
    func refusal(of acks: RequiredAcks, by partition: Partition) -> ProduceFailure? {
        guard partition.isLeader else { return .notLeader }
        guard directory == .healthy else { return .directory(directory) }
        // Check `acks` first, so that only `acks=all` pays for the copy of the leader state.
        guard acks == .all, let leader = partition.leader, leader.isUnderMinInSync else { return nil }
        return .notEnoughReplicas(
            inSync: leader.assignment.inSync.count, min: partition.settings.inSyncReplicasMin)
    }

    func stage(
        _ valid: ValidatedBatch, in partition: Partition, _ terms: AppendTerms, at wall: Timestamp,
        reply: ProduceReply
    ) throws(BatchRefusal) {
        var batch = valid.batch
        if let codec = partition.settings.storedCodec, codec != batch.header.codec, !batch.header.isEmpty {
            let settings = partition.settings
            guard codec != .none || valid.recordsByteCount <= settings.batchBytesMax else {
                throw .tooLarge(byteCount: valid.recordsByteCount, byteCountMax: settings.batchBytesMax)
            }
            batch = try recompressed(valid, to: codec).batch
            guard batch.bytes.count <= settings.batchBytesMax else {
                throw .tooLarge(byteCount: batch.bytes.count, byteCountMax: settings.batchBytesMax)
            }
        }
        if partition.settings.stampsAppendTime {
            let header = batch.header(stampedAt: wall, .logAppendTime)
            stage(batch, header: header, in: partition, terms, logAppendTime: wall, at: wall, reply: reply)
        } else if !valid.statesMaxTimestamp {
            let header = batch.header(stampedAt: valid.maxTimestamp, .createTime)
            stage(batch, header: header, in: partition, terms, at: wall, reply: reply)
        } else {
            stage(batch, in: partition, terms, at: wall, reply: reply)
        }
    }

    private func recompressed(_ valid: ValidatedBatch, to codec: Codec) throws(BatchRefusal) -> ValidatedBatch {
        do throws(RecordsError) {
            return try valid.recompressed(to: codec, using: codecs.decompressor, codecs.compressor)
        } catch {
            // The batch has just been validated, so only decompression can still fail.
            guard case .undecompressible(let refusal) = error else {
                preconditionFailure("a validated batch cannot be read again: \(error)")
            }
            throw .undecompressible(refusal)
        }
    }

    /// Stages a valid batch, to be written when the round ends.
    func stage(
        _ batch: Batch, header: BatchHeader? = nil, in partition: Partition, _ terms: AppendTerms,
        logAppendTime: Timestamp = .none, at wall: Timestamp, reply: ProduceReply
    ) {
        if !partition.hasStaged { markDirty(partition) }
        partition.append(batch, header: header, terms, logAppendTime: logAppendTime, at: wall, reply: reply)
    }
}

extension BatchHeader {
    /// Neither part of a transaction nor written by a broker.
    fileprivate var isOrdinary: Bool { !isTransactional && !isControl }
}

extension Batch {
    /// A copy of the header with a new timestamp and a matching checksum.
    fileprivate func header(stampedAt maxTimestamp: Timestamp, _ type: TimestampType) -> BatchHeader {
        var changed = header
        changed.maxTimestamp = maxTimestamp
        changed.timestampType = type
        changed.checksum = changed.computedChecksum(payload: payload)
        return changed
    }
}

extension Result {
    fileprivate var failure: Failure? {
        if case .failure(let failure) = self { return failure }
        return nil
    }
}
