// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
public import Primitives
internal import RecordBatch

extension Producer {
    /// Atomically stores the records as one batch, if the partition ends at `end`.
    ///
    /// This lets programs act on what they have read without locks. Of all writers that have read up to `end`, one
    /// succeeds; the others read further and decide again.
    ///
    /// The append always uses acks=all, whatever the settings say. It does not wait for records accepted by `send`.
    /// - Returns: Offset of the first record, which is `end`.
    /// - Throws: `.refused("END_OFFSET_CHANGED")` if the partition ends elsewhere; the error's `endOffset` is the
    ///   actual end, up to which it can be read. `.refused("MESSAGE_TOO_LARGE")` if the records do not fit into one
    ///   batch of the topic. After `.timedOut` or `.closed` the records may have been stored; if so, the first is at
    ///   `end`.
    public func append(
        _ records: [ProducerRecord], to partition: TopicPartition, ifEndsAt end: Offset
    ) async throws(ClientError) -> Offset {
        guard progress == nil else { throw .outsideTransaction }
        guard end >= .zero else { throw ClientError(.invalidArgument, "the expected end offset \(end) is negative") }
        let batch = try batch(of: records, for: partition)
        let began = ContinuousClock.now
        var byteCount = 0
        let result: Result<Offset?, ClientError>
        do throws(ClientError) {
            try await append(batch, to: partition, ifEndsAt: end, &byteCount)
            result = .success(end)
        } catch { result = .failure(error) }
        onBatch?(
            BatchOutcome(
                partition: partition, recordCount: records.count, byteCount: byteCount,
                elapsed: began.duration(to: .now), result: result))
        _ = try result.get()
        return end
    }

    private func append(
        _ batch: BatchBuilder, to partition: TopicPartition, ifEndsAt end: Offset, _ byteCount: inout Int
    ) async throws(ClientError) {
        var batch = batch
        let deadline = Deadline(afterMilliseconds: settings.deliveryMillisecondsMax)
        var senders: [BatchProducer] = []
        while true {
            guard !isClosed else { throw .closed }
            // Each concurrent append uses its own producer id, so that a rejected batch leaves no gap in another's
            // sequence.
            let known = conditionalProducers.removeValue(forKey: partition)
            batch.producer = if let known { known } else { try await newIdentity(until: deadline) }
            do throws(ClientError) {
                try await store(batch, in: partition, ifEndsAt: end, until: deadline, &senders, &byteCount)
                conditionalProducers[partition] = batch.producer.advanced(by: batch.recordCount)
                return
            } catch {
                // A re-created partition does not know this producer. Retrying with a new one is safe: the condition
                // still applies.
                if error.reason == .refused("OUT_OF_ORDER_SEQUENCE_NUMBER"), known != nil { continue }
                guard let realEnd = error.endOffset else { throw error }
                if senders.count == 1 {
                    conditionalProducers[partition] = batch.producer
                } else if realEnd > end, try await isStored(in: partition, at: end, by: senders, until: deadline) {
                    return
                }
                throw error
            }
        }
    }

    private func batch(of records: [ProducerRecord], for partition: TopicPartition) throws(ClientError) -> BatchBuilder
    {
        guard !records.isEmpty else { throw ClientError(.invalidArgument, "no records for \(partition)") }
        var batch = BatchBuilder(codec: settings.codec)
        for record in records {
            guard record.topic == partition.topic, record.partition ?? partition.partition == partition.partition else {
                throw ClientError(.invalidArgument, "a record is for a partition other than \(partition)")
            }
            let stored = Record(
                timestamp: record.timestamp ?? cluster.wallClock, key: record.key, value: record.value,
                headers: record.headers)
            guard batch.hasRoom(for: stored, below: settings.bufferByteCountMax) else {
                throw ClientError(code: ErrorCode.messageTooLarge.rawValue, "\(records.count) records for \(partition)")
            }
            batch.append(stored)
        }
        return batch
    }

    /// - Parameters:
    ///   - senders: The batch's producer is appended each time the batch is sent.
    ///   - byteCount: Set to the size of the encoded batch.
    private func store(
        _ batch: BatchBuilder, in partition: TopicPartition, ifEndsAt end: Offset, until deadline: Deadline,
        _ senders: inout [BatchProducer], _ byteCount: inout Int
    ) async throws(ClientError) {
        let (cluster, lane) = (cluster, lane)
        let bytes = try await Self.encode(batch, for: partition)
        byteCount = bytes.count
        var request = request(bytes, for: partition)
        request.acks = ProducerSettings.Acknowledgement.all.rawValue
        request.topicData[0].partitionData[0].expectedEndOffset = end.rawValue
        let sent = request
        try await retrying(
            "appending to \(partition)", until: deadline, afterFailure: { _ in await cluster.forget(partition.topic) }
        ) { () async throws(ClientError) in
            guard !isAbandoned else { throw .closed }
            let session = try await cluster.session(with: .leader(partition), lane)
            guard try await session.supports(ProduceRequest.conditionFeature) else {
                throw ClientError(
                    .refused("UNSUPPORTED_VERSION"), "the leader of \(partition) does not support conditional appends",
                    remedy: "Upgrade the brokers.")
            }
            senders.append(batch.producer)
            let response = try await session.call(
                sent, newest: Self.produceVersion,
                withinMilliseconds: min(settings.requestMilliseconds + 1_000, deadline.remainingMilliseconds))
            _ = try Self.answer(response, partition)
        }
    }

    /// Whether an earlier attempt was stored although its response was lost and the broker has since forgotten the
    /// producer. In that case the batch at `end` comes from one of `senders`.
    private func isStored(
        in partition: TopicPartition, at end: Offset, by senders: [BatchProducer], until deadline: Deadline
    ) async throws(ClientError) -> Bool {
        do throws(ClientError) {
            let header = try await cluster.batchHeader(at: end, of: partition, lane, until: deadline)
            return senders.contains(
                BatchProducer(id: header.producerID, epoch: header.producerEpoch, baseSequence: header.baseSequence))
        } catch { throw .timedOut("appending to \(partition)", after: error) }
    }
}

extension RoutingClient where Carrier == RPCSessions {
    /// The header of the committed batch that has the record at `offset`.
    fileprivate func batchHeader(
        at offset: Offset, of partition: TopicPartition, _ lane: Lane, until deadline: Deadline
    ) async throws(ClientError) -> BatchHeader {
        let question = FetchRequest(at: [partition: offset], byteCountMax: 1, waitMilliseconds: 0)
        return try await retrying(
            "reading \(partition)", until: deadline, afterFailure: { _ in forget(partition.topic) }
        ) {
            () async throws(ClientError) in
            let response = try await session(with: .leader(partition), lane).call(
                question, newest: 12, withinMilliseconds: deadline.remainingMilliseconds)
            guard let answer = response.responses.first?.partitions.first else {
                throw ClientError(.malformedAnswer, "the response contains no partition")
            }
            guard answer.errorCode == 0 else { throw ClientError(code: answer.errorCode, "\(partition)") }
            // A new leader may not know yet that the batch is committed.
            guard case .inline(let bytes) = answer.records, !bytes.isEmpty else {
                throw ClientError(code: ErrorCode.offsetNotAvailable.rawValue, "\(partition)")
            }
            guard let header = try? BatchHeader(parsing: bytes), header.baseOffset <= offset else {
                throw ClientError(.malformedAnswer, "\(partition) has no record at offset \(offset) any more")
            }
            return header
        }
    }
}
