// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Primitives
import RecordBatch
import SimulatedCluster
import Transactions

/// An idempotent or transactional producer of one site. After any error it starts anew, and repeats nothing.
final class Writer {
    private let client: SiteClient
    private let model: Model
    private let transactionalID: TransactionalID?
    private var producer: (id: Int64, epoch: Int16)?
    private var sequences: [TopicPartition: Int32] = [:]
    /// The records of the open transaction.
    private(set) var undecided: [Model.Entry] = []
    private let compressor = Compressor()

    init(_ client: SiteClient, _ model: Model, transactionalID: TransactionalID? = nil) {
        (self.client, self.model, self.transactionalID) = (client, model, transactionalID)
    }

    /// Gets a new producer id or epoch, which aborts an open transaction.
    func restart(near partition: TopicPartition) async throws(Stall) {
        abandon()
        var request = InitProducerIdRequest()
        (request.transactionalID, request.transactionTimeoutMs) = (transactionalID?.rawValue, 20_000)
        let target = transactionalID.map(KafkaCaller.Target.transactionCoordinator) ?? .leader(partition)
        let response = try await client.insist(request, version: 5, at: target, code: \.errorCode)
        producer = (response.producerID, response.producerEpoch)
    }

    /// Forgets the producer, whose open transaction is then never committed.
    func abandon() {
        model.set(undecided, .void)
        (producer, sequences, undecided) = (nil, [:], [])
    }

    /// Sends one batch.
    ///
    /// - Returns: Whether it was acknowledged.
    @discardableResult
    func write(_ entries: [Model.Entry], codec: Codec = .none) async throws(Stall) -> Bool {
        let partition = entries[0].partition
        if producer == nil { try await restart(near: partition) }
        guard let producer else { return false }
        var builder = BatchBuilder(
            codec: codec,
            producer: BatchProducer(
                id: ProducerID(producer.id), epoch: ProducerEpoch(producer.epoch),
                baseSequence: sequences[partition] ?? 0), isTransactional: transactionalID != nil)
        for entry in entries {
            entry.isTransactional = transactionalID != nil
            var number = ByteWriter()
            number.writeInt64(Int64(entry.number))
            let key = entry.canary?.key ?? "\(entry.key)"
            let value =
                client.site.world.options.scene == .erasure
                ? MarkedValue.make(entry.number, key: key, person: entry.canary?.name)
                : SharedBytes([UInt8](repeating: 0, count: 300))
            builder.append(
                timestamp: client.wallClock.advanced(byMilliseconds: entry.isOld ? -30 * 86_400_000 : 0),
                key: SharedBytes(key), value: entry.isTombstone ? nil : value,
                headers: [RecordHeader(key: SiteClient.numberHeader, value: number.shared)]
                    + (entry.canary?.headers ?? []))
        }
        var request = ProduceRequest(builder.build(using: compressor), to: partition)
        request.transactionalID = transactionalID?.rawValue
        if transactionalID != nil { undecided += entries }
        let answer = await client.send(request, version: 12, to: .leader(partition))?.responses.first?
            .partitionResponses.first
        guard let answer, answer.errorCode == 0 else {
            client.hangUp()
            if transactionalID != nil { try await restart(near: partition) } else { abandon() }
            return false
        }
        sequences[partition, default: 0] += Int32(entries.count)
        for (place, entry) in entries.enumerated() { entry.offset = Offset(answer.baseOffset + Int64(place)) }
        if transactionalID == nil { model.set(entries, .committed) }
        return true
    }

    /// Ends the open transaction, if there is one.
    func end(committing commits: Bool) async throws(Stall) {
        guard let transactionalID, let producer, let partition = undecided.first?.partition else { return }
        var request = EndTxnRequest()
        (request.transactionalID, request.committed) = (transactionalID.rawValue, commits)
        (request.producerID, request.producerEpoch) = producer
        let response = await client.send(request, version: 5, to: .transactionCoordinator(transactionalID))
        let entries = exchange(&undecided, with: [])
        guard let response, response.errorCode == 0 else {
            model.set(entries, commits ? .uncertain : .void)
            client.hangUp()
            return try await restart(near: partition)
        }
        model.set(entries, commits ? .committed : .void)
        (self.producer, sequences) = ((response.producerID, response.producerEpoch), [:])
    }
}
