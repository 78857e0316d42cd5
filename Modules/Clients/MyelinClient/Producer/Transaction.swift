// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
internal import Primitives
internal import RecordBatch

/// An open transaction. It is valid only inside the closure that receives it.
public struct Transaction: Sendable {
    let producer: Producer

    /// Like `Producer.send`, but the record takes effect only when the transaction commits.
    public func send(_ record: ProducerRecord) async throws(ClientError) -> Delivery {
        try await producer.accept(record)
    }
}

/// What a transactional producer knows of its transactions.
struct TransactionProgress {
    let id: String
    var isOpen = false
    /// Whether there are writes in a transaction that the coordinator is not known to have ended.
    var hasWritten = false
    /// The error that forces the current transaction to abort.
    var failure: ClientError?
    /// Set once another producer has taken over the transactional id. This producer can never write again.
    var fenced: ClientError?

    init(_ id: String) { self.id = id }

    mutating func note(_ error: ClientError) {
        failure = failure ?? error
        if error.reason == .refused("PRODUCER_FENCED") { fenced = error }
    }
}

// MARK: What users see

extension Producer {
    /// Takes over the transactional id: fences its previous producer and ends any transaction that was left open.
    ///
    /// Call it before the first `poll` of a consumer whose offsets it will commit. The consumer waits for offsets in an
    /// open transaction, and only the next producer with this id can end that transaction before it times out.
    public func initTransactions() async throws(ClientError) {
        guard progress != nil else {
            throw ClientError(.invalidArgument, "a producer without settings.transactionalID has no transactions")
        }
        try await settle()
    }

    /// Runs `body` as one transaction. Consumers that read committed records see everything it sends, in any
    /// partitions, or nothing. Commits when `body` returns and aborts when it throws.
    ///
    /// ```swift
    /// let orders = try await consumer.poll()
    /// try await producer.transaction(committing: consumer) { transaction in
    ///     for order in orders { _ = try await transaction.send(invoice(for: order)) }
    /// }
    /// ```
    ///
    /// - Parameters:
    ///   - consumer: A consumer whose offsets are committed with the transaction (KIP-447). On abort it goes back to
    ///     its committed offsets. It must have a group and must not commit automatically.
    ///   - body: Sends through the transaction that it is given.
    /// - Throws: The error of `body`, or the reason why the commit failed. After `.timedOut` it may have committed.
    public func transaction<Value: Sendable>(
        committing consumer: Consumer? = nil, _ body: @Sendable (Transaction) async throws -> Value
    ) async throws -> Value {
        do { try await begin() } catch {
            // Otherwise the records polled for this transaction would be committed with the next one.
            await consumer?.rewind()
            throw error
        }
        defer { progress?.isOpen = false }
        do {
            let value = try await body(Transaction(producer: self))
            await flush()
            if let consumer { try await addOffsets(of: consumer) }
            if let failure = progress?.failure { throw failure }
            try await end(committing: true)
            await consumer?.committed()
            return value
        } catch {
            await flush()
            await abort()
            await consumer?.rewind()
            throw error
        }
    }

    private func begin() async throws(ClientError) {
        guard !isClosed else { throw .closed }
        guard let progress else {
            throw ClientError(.invalidArgument, "a transaction needs settings.transactionalID")
        }
        guard !progress.isOpen else {
            throw ClientError(.invalidArgument, "the previous transaction of \(progress.id) has not ended")
        }
        if let fenced = progress.fenced { throw fenced }
        self.progress?.isOpen = true
        do throws(ClientError) {
            try await settle()
            self.progress?.failure = nil
        } catch {
            self.progress?.isOpen = false
            throw error
        }
    }

    /// Aborts a transaction that could not be ended earlier, then makes sure that the producer has a valid identity.
    ///
    /// InitProducerId alone is not enough: a coordinator that finds a transaction open fences the producer that asks
    /// (KIP-360).
    private func settle() async throws(ClientError) {
        if mustInitialize {
            do throws(ClientError) { try await end(committing: false) } catch {
                guard case .refused = error.reason, progress?.fenced == nil else { throw error }
                // The coordinator has nothing to abort, so the commit arrived after all. Do not abort again: an
                // InitProducerId whose response was lost may already have ended this epoch.
                progress?.hasWritten = false
            }
        }
        _ = try await currentIdentity(until: deadline)
    }

    private var deadline: Deadline { Deadline(afterMilliseconds: settings.requestMilliseconds) }
}

// MARK: The coordinator

extension Producer {
    /// Ends the transaction. The version 5 response carries the producer's next epoch, whose sequences start at 0
    /// (KIP-890).
    private func end(committing isCommitted: Bool) async throws(ClientError) {
        guard let progress, progress.hasWritten, let identity else { return }
        let (cluster, lane, settings) = (cluster, lane, settings)
        let ending = EndTxnRequest(ending: progress.id, of: identity, isCommitted: isCommitted)
        do throws(ClientError) {
            let response = try await retrying("ending a transaction of \(progress.id)", until: deadline) {
                () async throws(ClientError) in
                let response = try await cluster.session(with: .transactionCoordinator(progress.id), lane).call(
                    ending, newest: 5, withinMilliseconds: settings.requestMilliseconds)
                guard response.errorCode == 0 else {
                    throw ClientError(code: response.errorCode, "transactional id \(progress.id)")
                }
                return response
            }
            become(
                BatchProducer(
                    id: ProducerID(response.producerID), epoch: ProducerEpoch(response.producerEpoch), baseSequence: 0))
        } catch {
            self.progress?.note(error)
            throw error
        }
    }

    /// If the coordinator cannot be reached now, the abort is repeated before the next transaction.
    private func abort() async {
        guard progress?.fenced == nil else { return }
        do throws(ClientError) { try await end(committing: false) } catch { mustInitialize = true }
    }

    /// Records that the open transaction is about to write.
    func noteWrite() { progress?.hasWritten = true }

    private func addOffsets(of consumer: Consumer) async throws(ClientError) {
        guard let progress, let identity else { return }
        let (member, offsets) = try await consumer.standing()
        guard !offsets.isEmpty else { return }
        noteWrite()
        let cluster = cluster
        try await retrying("committing for group \(member.group)", until: deadline) {
            () async throws(ClientError) in
            try await member.commit(offsets, in: progress.id, of: identity, through: cluster)
        }
    }
}
