// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
internal import MyelinClient
internal import Primitives
internal import RecordBatch

/// The Kafka requests of a derived topic. Each is idempotent, and is repeated while its error is retriable.
///
/// The versions are those of KIP-890: a write joins its transaction by itself, and each transaction has an epoch of its
/// own. So a request that arrives late cannot become part of the next transaction.
package struct ApplicationCalls: Sendable {
    /// The right to run the next transaction of a transactional id.
    struct Writer: Sendable {
        let transactionalID: String
        let producer: BatchProducer

        fileprivate init(_ transactionalID: String, id: Int64, epoch: Int16) {
            self.transactionalID = transactionalID
            producer = BatchProducer(id: ProducerID(id), epoch: ProducerEpoch(epoch), baseSequence: 0)
        }
    }

    /// Readers of the output wait this long for a dead worker, unless another one takes its partitions over.
    private static let transactionMilliseconds: Int32 = 60_000
    /// Enough for an election.
    private static let patience = Duration.seconds(5)

    let brokers: any ApplicationBrokers
    private let runtime: any WorkerRuntime

    package init(_ brokers: any ApplicationBrokers, runtime: any WorkerRuntime) {
        self.brokers = brokers
        self.runtime = runtime
    }

    /// Fences the previous writer, and has the coordinator end its transaction.
    func takeOver(_ transactionalID: String) async throws -> Writer {
        var request = InitProducerIdRequest()
        request.transactionalID = transactionalID
        request.transactionTimeoutMs = Self.transactionMilliseconds
        let response = try await call(request, version: 4, at: .transactionCoordinator(transactionalID)) {
            $0.errorCode
        }
        return Writer(transactionalID, id: response.producerID, epoch: response.producerEpoch)
    }

    /// Call it once for each partition of a transaction, because it numbers the records from 0.
    func produce(_ batches: [BatchBuilder], to partition: TopicPartition, as writer: Writer) async throws {
        var producer = writer.producer
        for var batch in batches {
            batch.producer = producer
            producer.baseSequence += batch.recordCount
            let request = ProduceRequest(
                batch: batch.build(using: Compressor()).bytes, for: partition, in: writer.transactionalID, acks: -1,
                timeoutMilliseconds: SourceCluster.callMilliseconds)
            try await call(request, version: 12, at: .leader(partition)) {
                $0.responses.first?.partitionResponses.first?.errorCode
            }
        }
    }

    func add(_ offsets: [TopicPartition: RunOffset], in group: String, as writer: Writer) async throws {
        var request = TxnOffsetCommitRequest(
            adding: offsets.mapValues(\.position.offset), of: group, to: writer.transactionalID, by: writer.producer)
        for (place, topic) in request.topics.enumerated() {
            request.topics[place].partitions = topic.partitions.map { partition in
                var partition = partition
                let offset = offsets[TopicPartition(topic: topic.name, partition: .init(partition.partitionIndex))]
                partition.committedLeaderEpoch = (offset?.position.epoch ?? .none).rawValue
                partition.committedMetadata = offset?.metadata
                return partition
            }
        }
        try await call(request, version: 5, at: .groupCoordinator(group)) { response in
            let codes = response.topics.flatMap(\.partitions).map(\.errorCode)
            return codes.count < offsets.count ? nil : codes.first { $0 != 0 } ?? 0
        }
    }

    /// - Returns: The writer of the next transaction.
    func end(as writer: Writer, committing isCommitted: Bool) async throws -> Writer {
        let id = writer.transactionalID
        let request = EndTxnRequest(ending: id, of: writer.producer, isCommitted: isCommitted)
        let response = try await call(request, version: 5, at: .transactionCoordinator(id)) { $0.errorCode }
        return Writer(id, id: response.producerID, epoch: response.producerEpoch)
    }

    /// Waits for a transaction that is about to change the offset (KIP-447).
    func committedOffset(of partition: TopicPartition, in group: String) async throws -> RunOffset? {
        let request = OffsetFetchRequest(stableOffsetsOf: [partition], in: group)
        let found = try await call(request, version: 7, at: .groupCoordinator(group)) {
            $0.errorCode != 0 ? $0.errorCode : $0.topics.first?.partitions.first?.errorCode
        }.topics[0].partitions[0]
        guard found.committedOffset >= 0 else { return nil }
        let position = ReadPosition(
            offset: Offset(found.committedOffset), epoch: LeaderEpoch(found.committedLeaderEpoch))
        return RunOffset(position, metadata: found.metadata ?? "")
    }

    /// The offset of a place for a read_committed reader; the end for a time after the last record.
    func offset(at place: OffsetPlace, of partition: TopicPartition) async throws -> Offset {
        guard case .at = place else { return try await listOffset(at: place, of: partition) }
        // The end comes first, or a record that arrives between the two requests would be skipped.
        let end = try await listOffset(at: .latest, of: partition)
        let found = try await listOffset(at: place, of: partition)
        return found >= .zero ? found : end
    }

    /// Visits all committed batches that a partition has now, after waiting for its open transactions.
    func read(_ partition: TopicPartition, of topic: TopicID, _ visit: ([Batch]) async throws -> Void) async throws {
        let end = try await listOffset(at: .latest, of: partition, readsCommitted: false)
        var position = ReadPosition(offset: try await listOffset(at: .earliest, of: partition), epoch: .none)
        var movedAt = runtime.now
        while position.offset < end {
            try Task.checkCancellation()
            let answers = await brokers.continuations(of: [(partition, position)], in: topic, byteCountMax: 4 << 20)
            switch answers[partition] {
            case .batches(let batches, let next) where next.offset > position.offset:
                try await visit(batches)
                (position, movedAt) = (next, runtime.now)
            case .refused(let error) where !error.isRetriable: throw error
            default:
                guard runtime.now < movedAt + Self.patience else {
                    throw DerivedTrouble(
                        .fault, "The brokers do not deliver offset \(position.offset) of \(partition).")
                }
                try await runtime.sleep(milliseconds: 50)
            }
        }
    }

    private func listOffset(at place: OffsetPlace, of partition: TopicPartition, readsCommitted: Bool = true)
        async throws -> Offset
    {
        let request = ListOffsetsRequest(of: [partition], at: place.timestamp, readsCommitted: readsCommitted)
        let response = try await call(request, version: 7, at: .leader(partition)) {
            $0.topics.first?.partitions.first?.errorCode
        }
        return Offset(response.topics[0].partitions[0].offset)
    }

    /// Its errors lack the broker's message, which may quote a record.
    ///
    /// - Parameter errorCode: Gives nil if the response lacks the entry that was asked for.
    @discardableResult
    private func call<Request: ProtocolRequest>(
        _ request: Request, version: Int16, at target: RequestTarget, errorCode: (Request.Response) -> Int16?
    ) async throws -> Request.Response {
        let deadline = runtime.now + Self.patience
        var backoff = Backoff.kafkaRequests
        while true {
            do throws(ClientError) {
                let response = try await brokers.send(request, version: version, to: target)
                guard let code = errorCode(response) else {
                    throw ClientError(.malformedAnswer, "the answer to \(Request.apiKey.name) is empty")
                }
                guard code == 0 else { throw ClientError(code: code, target.subject) }
                return response
            } catch {
                await brokers.forget(target)
                guard error.isRetriable, runtime.now < deadline else { throw error }
            }
            try await runtime.sleep(milliseconds: backoff.nextMilliseconds(chance: runtime.randomFraction()))
        }
    }
}
