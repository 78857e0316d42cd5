// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import Metadata
internal import Primitives
internal import RecordBatch
internal import Replication
internal import StorageEngine

extension BrokerShard {
    /// Has the owner of each partition append its part of one request.
    ///
    /// Each other shard gets its parts in one message, and answers in one when the last of them is acknowledged.
    package func append(_ parts: [ProducedRecords], then continuation: @escaping (AppendOutcomes) -> Void) {
        let outcomes = collectOutcomes(count: parts.count, then: continuation)
        var foreign: [[Int]] = []
        for position in parts.indices {
            guard let id = parts[position].resolved.id, case let owner = shard(of: id), owner != index else {
                appendProduced(parts[position], reply: .part(of: outcomes, position: position))
                continue
            }
            guard parts.count > 1 else { return append(only: parts[0], on: owner, collectingIn: outcomes) }
            if foreign.isEmpty { foreign = Array(repeating: [], count: node.shardCount) }
            if foreign[owner].isEmpty { foreign[owner].reserveCapacity(parts.count / foreign.count + 1) }
            foreign[owner].append(position)
        }
        for (owner, positions) in foreign.enumerated() where !positions.isEmpty {
            ask(owner, { shard, reply in shard.append(positions, of: parts, then: reply) }) { answers in
                for (place, position) in positions.enumerated() { outcomes.set(answers[place], at: position) }
            }
        }
    }

    /// Appends this shard's parts of a request that another shard has received, and charges the client for the time.
    private func append(_ positions: [Int], of parts: [ProducedRecords], then reply: @escaping (AppendOutcomes) -> Void)
    {
        let outcomes = collectOutcomes(count: positions.count, then: reply)
        charging(parts[0].terms.requestRate) {
            for (place, position) in positions.enumerated() {
                appendProduced(parts[position], reply: .part(of: outcomes, position: place))
            }
        }
    }

    private func append(only part: ProducedRecords, on owner: Int, collectingIn outcomes: AppendOutcomes.Collector) {
        let outcomes = LoopConfined(outcomes, home: index)
        tell(owner) { shard in
            shard.charging(part.terms.requestRate) { shard.appendProduced(part, reply: .only(of: outcomes, on: shard)) }
        }
    }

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
        guard let partition = partitions[id] ?? updates.openEarly(id) else { return reply(.failure(.notLeader)) }
        partition.prefetch()
        guard var acks = records.terms.acks else { return reply(.failure(.invalidAcks)) }
        var timeout = records.terms.timeoutMilliseconds
        // Otherwise even a planned change of leader would lose the acknowledged records that wait for the store.
        if acks == .leader, partition.settings.replicatesThroughStore, refusal(of: .all, by: partition) == nil {
            acks = .all
            timeout = max(timeout, ShardRelay.leaderAcksMilliseconds)
        }
        guard !partition.settings.isInternal else { return reply(.failure(.internalTopic)) }
        if let state = partition.mirror.readOnlyState { return reply(.failure(.readOnly(state))) }
        if let failure = refusal(of: acks, by: partition) { return reply(.failure(failure)) }
        if let excess = storageExcess(of: partition.topic) { return reply(.failure(.tenantIsFull(excess))) }
        let (now, wall) = roundTime
        do throws(BatchRefusal) {
            let rules = partition.settings.batchRules(at: wall)
            let valid = try codecs.validator.validate(records.bytes, rules: rules)
            if case let crossing = records.terms.crossing, crossing != .within {
                usage?.transfers.received(records.bytes.count, for: id.topic, from: records.terms.principal, crossing)
            }
            let terms = AppendTerms(
                acks: acks, deadline: now.advanced(byMilliseconds: timeout),
                expectedEnd: records.expectedEnd, principal: records.terms.principal,
                isUrgent: partition.settings.replicatesThroughStore && records.isUrgent)
            if let schemaAdmission, valid.mayHaveDeadLetters || !schemaAdmission.isUnchecked(partition) {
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
        guard acks == .all, let leadership = partition.leadership, leadership.inspect({ $0.isUnderMinInSync }) else {
            return nil
        }
        let assignment = leadership.replica.assignment
        return .notEnoughReplicas(inSync: assignment.inSync.count, min: assignment.inSyncCountMin)
    }

    func stage(
        _ valid: ValidatedBatch, in partition: Partition, _ terms: AppendTerms, at wall: Timestamp,
        reply: ProduceReply
    ) throws(BatchRefusal) {
        // Most batches are stored as they came, and need no copy that could be changed.
        if partition.settings.storedCodec == nil, !partition.settings.stampsAppendTime, valid.statesMaxTimestamp {
            return stage(valid.batch, in: partition, terms, at: wall, reply: reply)
        }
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

    /// Why clients may not write to `topic` now; nil if they may.
    func storageExcess(of topic: String) -> StorageExcess? {
        guard !fullTenants.isEmpty, let excess = TopicNamespace.tenant(of: topic).flatMap({ fullTenants[$0] }) else {
            return nil
        }
        // Writes stop rather than uploads, because records that cannot be uploaded would fill the shared disks.
        guard excess.isInStore else { return excess }
        return image.catalog.topic(named: topic).flatMap { image.tier(of: $0.id) } == nil ? nil : excess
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
