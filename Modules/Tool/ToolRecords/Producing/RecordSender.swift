// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives
import Synchronization

/// What became of the records of a command.
package struct ProduceTally: Sendable {
    /// Offsets that the records of one partition got. Others may have written between them.
    package struct Span: Sendable {
        package let partition: PartitionIndex
        package let first: Offset
        package var last: Offset
    }

    package var recordCount: Int64 = 0
    /// Of batches as they travelled.
    package var byteCount: Int64 = 0
    /// Of batches, from their first record's being handed over to their acknowledgement.
    package var latencies = LatencyHistogram()
    /// Ascending by partition; empty with acks 0, which says nothing about offsets.
    package var spans: [Span] = []

    package init() {}

    fileprivate mutating func add(_ batch: BatchOutcome, at offset: Offset?) {
        recordCount += Int64(batch.recordCount)
        byteCount += Int64(batch.byteCount)
        latencies.add(batch.elapsed.nanoseconds)
        guard let offset else { return }
        add(from: offset, to: offset + Int64(batch.recordCount - 1), in: batch.partition.partition)
    }

    /// Extends the span of a partition to the offsets of a later batch.
    package mutating func add(from first: Offset, to last: Offset, in partition: PartitionIndex) {
        if let index = spans.firstIndex(where: { $0.partition == partition }) {
            spans[index].last = last
        } else {
            let place = spans.firstIndex { $0.partition > partition } ?? spans.endIndex
            spans.insert(Span(partition: partition, first: first, last: last), at: place)
        }
    }
}

/// The producer of a command and what became of its batches; the first one that fails ends it.
package final class RecordSender: Sendable {
    private final class Ledger: Sendable {
        let state = Mutex((tally: ProduceTally(), failure: ClientError?.none))

        func note(_ batch: BatchOutcome) {
            state.withLock { state in
                switch batch.result {
                case .success(let offset): state.tally.add(batch, at: offset)
                case .failure(let error): state.failure = state.failure ?? error
                }
            }
        }
    }

    private let producer: Producer
    private let ledger: Ledger

    private init(_ client: MyelinClient, _ settings: ProducerSettings) {
        let ledger = Ledger()
        self.ledger = ledger
        producer = Producer(client, settings: settings) { ledger.note($0) }
    }

    /// Opens a producer for the time of `body` and waits for every acknowledgement after it.
    ///
    /// - Returns: What was stored, also when something failed.
    package static func attempt(
        _ client: MyelinClient, _ settings: ProducerSettings, _ body: (RecordSender) async throws -> Void
    ) async -> (tally: ProduceTally, failure: (any Error)?) {
        let sender = RecordSender(client, settings)
        let producer = sender.producer
        let failure: (any Error)? = await withTaskCancellationHandler {
            do {
                try await body(sender)
                await producer.flush()
                try sender.check()
                return nil
            } catch {
                // A refusal concerns one batch. Where time ran out, all that waits behind it would take as long.
                if let error = error as? ClientError, !error.isRefusal { await producer.abandon() }
                await producer.flush()
                return error
            }
        } onCancel: {
            Task { await producer.abandon() }
        }
        await producer.close()
        return (sender.tally, failure)
    }

    package var tally: ProduceTally { ledger.state.withLock { $0.tally } }

    /// Hands records over, waiting while too many are not acknowledged.
    @discardableResult
    func send(_ records: [ProducerRecord]) async throws -> [Delivery] {
        try check()
        return try await producer.send(records)
    }

    package func append(_ records: [ProducerRecord], to partition: TopicPartition, ifEndsAt end: Offset) async throws {
        _ = try await producer.append(records, to: partition, ifEndsAt: end)
    }

    private func check() throws {
        try Task.checkCancellation()
        if let failure = ledger.state.withLock({ $0.failure }) { throw failure }
    }
}

extension ClientError {
    /// The broker said no: nothing was stored.
    var isRefusal: Bool { if case .refused = reason { true } else { false } }
}
