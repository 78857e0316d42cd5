// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Primitives
internal import RecordBatch
internal import StorageEngine

/// A request that asks a producer's coordinator whether a partition is part of its open transaction (KIP-890), and the
/// writes that wait for the answer.
///
/// The partition holds it until the answer arrives. A marker removes it earlier, because the answer is then about a
/// transaction that has ended and must not admit any writes.
final class PendingVerification {
    let epoch: ProducerEpoch
    /// The waiting writes, in order of arrival. Each is called with nil if the coordinator confirms the transaction.
    fileprivate var waiting: [(ErrorCode?) -> Void] = []
    /// Whether the coordinator was busy and the request waits to be retried.
    fileprivate(set) var isResting = false
    /// When retries stop.
    fileprivate let retryDeadline: Instant

    fileprivate init(epoch: ProducerEpoch, retryDeadline: Instant) {
        (self.epoch, self.retryDeadline) = (epoch, retryDeadline)
    }
}

/// Which producer's transaction a batch belongs to.
package struct TransactionalProducer: Sendable {
    let transactionalID: String
    let id: ProducerID
    let epoch: ProducerEpoch
    /// Whether the client relies on the leader to add the partition to the transaction (`transaction.version` 2).
    let addsImplicitly: Bool

    package init(transactionalID: String, id: ProducerID, epoch: ProducerEpoch, addsImplicitly: Bool) {
        (self.transactionalID, self.id, self.epoch, self.addsImplicitly) = (transactionalID, id, epoch, addsImplicitly)
    }
}

extension BrokerShard {
    /// How long a batch waits for a coordinator that is busy with the same producer, and the pause between attempts.
    private static let verificationTimeoutMilliseconds: Int64 = 200
    private static let verificationPauseMilliseconds: Int64 = 10

    /// Appends a transactional batch. The first one of a transaction waits until the coordinator has confirmed it.
    func appendTransactional(
        _ valid: ValidatedBatch, _ records: ProducedRecords, in partition: Partition, _ terms: AppendTerms,
        reply: ProduceReply
    ) {
        let header = valid.header
        guard !header.isControl else { return reply(.failure(.controlBatch)) }
        guard let transactionalID = records.terms.transactionalID else { return reply(.failure(.noTransactionalID)) }
        let version = records.terms.version
        let producer = TransactionalProducer(
            transactionalID: transactionalID, id: header.producerID, epoch: header.producerEpoch,
            addsImplicitly: version >= 12)
        admit(producer, to: partition) { [self] refusal in
            if let refusal { return reply(.failure(.coordinator(refusal.inProduce(version: version)))) }
            // Such a client starts each transaction at sequence 0, so any other first batch has arrived out of order.
            guard
                !producer.addsImplicitly || header.baseSequence == 0
                    || partition.log.hasOpenTransaction(of: producer.id, epoch: producer.epoch)
            else {
                let refusal = AppendRefusal.outOfOrderSequence(producer.id, expected: 0, received: header.baseSequence)
                return reply(.failure(.refused(refusal)))
            }
            do throws(BatchRefusal) {
                try stage(valid, in: partition, terms, at: wallClock, reply: reply)
            } catch {
                reply(.failure(.invalid(error)))
            }
        }
    }

    /// Calls `enter` with nil at once where the producer's transaction is open already, else when its coordinator has
    /// answered.
    package func admit(
        _ producer: TransactionalProducer, to partition: Partition, enter: @escaping (ErrorCode?) -> Void
    ) {
        if partition.log.hasOpenTransaction(of: producer.id, epoch: producer.epoch) { return enter(nil) }
        if let pending = partition.leadership?.verifications[producer.id] {
            if pending.epoch == producer.epoch { return pending.waiting.append(enter) }
            if pending.epoch > producer.epoch { return enter(.invalidProducerEpoch) }
        }
        let pending = PendingVerification(
            epoch: producer.epoch, retryDeadline: now.advanced(byMilliseconds: Self.verificationTimeoutMilliseconds))
        pending.waiting.append(enter)
        partition.leadership?.verifications[producer.id] = pending
        verify(producer, pending, in: partition)
    }

    /// Asks the coordinator, and retries while it is busy ending the previous transaction. That takes milliseconds,
    /// whereas a client would back off for 100 ms or more.
    private func verify(_ producer: TransactionalProducer, _ pending: PendingVerification, in partition: Partition) {
        let question = TransactionVerification(
            transactionalID: producer.transactionalID, producerID: producer.id, producerEpoch: producer.epoch,
            partitions: [TopicPartition(topic: partition.topic, partition: partition.id.index)],
            adds: producer.addsImplicitly)
        let epoch = partition.leaderEpoch
        pending.isResting = false
        transactions.verify(question) { [self] answers in
            let isCurrent = partition.leadership?.verifications[producer.id] === pending
            let isSameLeader = partition.isLeader && partition.leaderEpoch == epoch
            if answers.first == .concurrentTransactions, isCurrent, isSameLeader, now < pending.retryDeadline {
                pending.isResting = true
                schedule(afterMilliseconds: Self.verificationPauseMilliseconds) { [self] in
                    guard partition.leadership?.verifications[producer.id] === pending else {
                        return pending.waiting.forEach { $0(.notLeaderOrFollower) }
                    }
                    verify(producer, pending, in: partition)
                }
                return
            }
            if isCurrent { partition.leadership?.verifications[producer.id] = nil }
            // The marker may have been a duplicate of the previous transaction's, so the client must be able to retry.
            let outdated: ErrorCode = isSameLeader ? .concurrentTransactions : .notLeaderOrFollower
            let refusal = (answers.first ?? .coordinatorNotAvailable) ?? (isCurrent ? nil : outdated)
            for enter in pending.waiting { enter(refusal) }
        }
    }
}

extension ErrorCode {
    /// Translates a coordinator's error for a version of Produce. Older clients know fewer codes, but they do retry
    /// `notEnoughReplicas`.
    fileprivate func inProduce(version: Int16) -> ErrorCode {
        switch self {
        case .notCoordinator, .coordinatorNotAvailable, .coordinatorLoadInProgress, .networkException:
            .notEnoughReplicas
        case .concurrentTransactions: version >= 12 ? .concurrentTransactions : .notEnoughReplicas
        case .transactionAbortable: version >= 11 ? .transactionAbortable : .invalidTxnState
        case .producerFenced: .invalidProducerEpoch
        default: self
        }
    }
}
