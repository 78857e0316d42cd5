// SPDX-License-Identifier: Apache-2.0

package import HTTPEvents
internal import KafkaProtocol
package import Primitives
internal import Shard
package import WireProtocol

/// Decides which batches of a request go to their leaders next, and remembers how each one has ended.
///
/// A partition has one batch in flight, and its later batches stay back after a failure, so its records keep their
/// order. A batch is sent again only if it is known to be unwritten, so the broker itself never repeats a record.
package struct Delivery: Sendable {
    /// What a batch takes in a message beside its bytes.
    private static let framingByteCount = 16

    private let batches: [PackedBatch]
    /// Nil while the batch is pending.
    private var outcomes: [EventAppender.Outcome?]
    private var inFlight: [Int] = []

    package init(_ batches: [PackedBatch]) {
        self.batches = batches
        outcomes = Array(repeating: nil, count: batches.count)
    }

    /// Whether no record can be in a log.
    package var isUnwritten: Bool { outcomes.allSatisfy { $0?.isUnwritten ?? true } }

    /// The batches to send now, which fit into one message. Empty when nothing more can be sent.
    package mutating func nextRound() -> [Replicas.EventBatch] {
        var seen: Set<PartitionIndex> = []
        var byteCount = 0
        inFlight = []
        for (index, packed) in batches.enumerated() where outcomes[index]?.errorCode != 0 {
            guard seen.insert(packed.batch.partitionIndex).inserted, outcomes[index] == nil else { continue }
            byteCount += packed.batch.bytes.count + Self.framingByteCount
            guard inFlight.isEmpty || byteCount <= EventPacker.batchByteCountMax else { break }
            inFlight.append(index)
        }
        return inFlight.map { batches[$0].batch }
    }

    /// Takes the outcomes of the last round, and returns whether one of its batches will be sent again.
    package mutating func settle(_ round: [Replicas.EventBatchOutcome], mayRetry: Bool) -> Bool {
        precondition(round.count == inFlight.count, "\(round.count) outcomes for \(inFlight.count) batches")
        for (index, outcome) in zip(inFlight, round) {
            let isRetried = mayRetry && outcome.isUnwritten && outcome.status == 503
            outcomes[index] = isRetried ? nil : outcome
        }
        return inFlight.contains { outcomes[$0] == nil }
    }

    /// What has become of each record of the request.
    ///
    /// - Parameter times: The time of each record in the batches, and the refusal of each other record.
    package func results(for times: [Result<Timestamp, EventRefusal>]) -> [Result<StoredEvent, EventRefusal>] {
        let unsent = EventRefusal(
            status: 503, "The record was not written, because the request failed before its turn.")
        var results: [Result<StoredEvent, EventRefusal>] = times.map { $0.flatMap { _ in .failure(unsent) } }
        for case (let packed, let outcome?) in zip(batches, outcomes) {
            let partition = packed.batch.partitionIndex.rawValue
            guard outcome.errorCode == 0 else {
                let fate = outcome.isUnwritten ? "has refused its records" : "may or may not have stored its records"
                let refusal = EventRefusal(
                    status: outcome.status, "Partition \(partition) \(fate): \(outcome.message).")
                for place in packed.places { results[place] = .failure(refusal) }
                continue
            }
            for (offset, place) in zip(outcome.baseOffset.rawValue..., packed.places) {
                results[place] = times[place].map {
                    StoredEvent(partition: partition, offset: offset, timestamp: outcome.logAppendTime ?? $0)
                }
            }
        }
        return results
    }
}

extension Replicas.EventBatchOutcome {
    /// The HTTP status of a failure.
    fileprivate var status: Int {
        guard isUnwritten else { return 503 }
        return switch ErrorCode(rawValue: errorCode) ?? .unknownServerError {
        case .unknownTopicID: 404
        // The topic is a mirror, or its tenant's storage is full.
        case .policyViolation: 409
        case .messageTooLarge, .recordListTooLarge: 413
        case .invalidRecord, .invalidTimestamp: 422
        default: 503
        }
    }
}
