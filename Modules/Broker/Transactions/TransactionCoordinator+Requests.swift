// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension TransactionCoordinator {
    mutating func handleRequest(_ request: TransactionRequest, for token: RequestToken) {
        do throws(TransactionRefusal) {
            switch request {
            case .initialize(let content): try initialize(content, request, for: token)
            case .addPartitions(let content): try add(content, for: token)
            case .verifyPartitions(let content): reply(token, .verifyPartitions(try verify(content)))
            case .end(let content): try end(content, request, for: token)
            case .abort(let id): try abort(id, for: token)
            case .describe(let ids): reply(token, .describe(ids.map { describe($0) }))
            case .list(let filter): reply(token, .list(.success(list(filter))))
            }
        } catch {
            guard let id = outdatedID(refusing: request, with: error), let metadata = transactions[id]?.metadata else {
                return reply(token, request.refused(error))
            }
            append(metadata, of: id, then: .refused(token, request, error))
        }
    }

    /// The transactional id, if the refusal is fatal and the producer is ahead of what this coordinator knows. The
    /// producer may then have continued with a successor, of which this coordinator has not heard yet.
    private func outdatedID(refusing request: TransactionRequest, with refusal: TransactionRefusal) -> TransactionalID?
    {
        func epoch(of id: TransactionalID) -> ProducerEpoch { transactions[id]?.metadata.producerEpoch ?? .none }
        switch (request, refusal) {
        case (.addPartitions(let content), .producerFenced):
            return content.producer.producerEpoch > epoch(of: content.transactionalID) ? content.transactionalID : nil
        case (.end(let content), .producerFenced), (.end(let content), .invalidState):
            let isAhead =
                content.version.bumpsEpoch && content.producer.producerEpoch >= epoch(of: content.transactionalID)
            return isAhead ? content.transactionalID : nil
        default: return nil
        }
    }

    // MARK: Beginning

    private mutating func initialize(
        _ content: InitializeRequest, _ request: TransactionRequest, for token: RequestToken
    ) throws(TransactionRefusal) {
        let id = content.transactionalID
        try check(id)
        guard (1...limits.timeoutMillisecondsMax).contains(content.timeoutMilliseconds) else {
            throw .invalidTimeout(max: limits.timeoutMillisecondsMax)
        }
        try checkRoomForAppend()
        guard let transaction = transactions[id] else { return try create(content, request, for: token) }
        guard transaction.pending == nil else { throw .concurrentTransactions }
        let metadata = transaction.metadata
        try metadata.checkExpected(content.expected)
        switch metadata.state {
        case .prepareCommit, .prepareAbort: throw .concurrentTransactions
        case .ongoing:
            // An older producer that comes back must not end its successor's transaction.
            if let expected = content.expected, expected.producerID == metadata.producerID,
                expected.producerEpoch < metadata.producerEpoch
            {
                throw .producerFenced
            }
            append(metadata.fenced(at: wall), of: id, then: .fencedForInitialize(token))
        case .empty, .completeCommit, .completeAbort:
            let freshID = metadata.needsProducerID(for: content) ? try takeFreshID(for: token, request) : nil
            guard !metadata.needsProducerID(for: content) || freshID != nil else { return }
            let next = try metadata.initialized(by: content, freshID: freshID, at: wall)
            append(next, of: id, then: .initialized(token, next.producer))
        }
    }

    /// Initializes a transactional id that the coordinator has not seen before.
    private mutating func create(
        _ content: InitializeRequest, _ request: TransactionRequest, for token: RequestToken
    ) throws(TransactionRefusal) {
        guard transactions.count < limits.transactionCountMax else {
            throw .tooManyTransactions(capacity: limits.transactionCountMax)
        }
        guard let freshID = try takeFreshID(for: token, request) else { return }
        let unborn = TransactionMetadata(
            producerID: freshID, producerEpoch: .none, timeoutMilliseconds: content.timeoutMilliseconds,
            state: .empty, updatedAt: wall)
        transactions[content.transactionalID] = Transaction(metadata: unborn)
        let next = try unborn.initialized(by: content, freshID: nil, at: wall)
        append(next, of: content.transactionalID, then: .initialized(token, next.producer))
    }

    // MARK: Adding and verifying

    private mutating func add(
        _ content: AddPartitionsRequest, for token: RequestToken
    ) throws(TransactionRefusal) {
        let id = content.transactionalID
        try check(id)
        try checkRoomForAppend()
        guard let transaction = transactions[id] else { throw .invalidProducerIDMapping }
        if transaction.metadata.state == .prepareCommit, transaction.metadata.producer == content.producer {
            transactions[id]?.hasSuccessor = true
        }
        // Checked before the producer id, because the pending step may change that id.
        guard transaction.pending == nil else {
            guard content.version.bumpsEpoch, isAddingPartitions(transaction),
                transaction.latecomers.count < limits.partitionCountMax
            else { throw .concurrentTransactions }
            transactions[id]?.latecomers.append((token, content))
            return
        }
        try transaction.metadata.check(content.producer)
        guard let next = try transaction.metadata.adding(content, at: wall) else {
            return reply(token, .addPartitions(nil))
        }
        guard next.partitions.count <= limits.partitionCountMax else {
            throw .tooManyPartitions(capacity: limits.partitionCountMax)
        }
        append(next, of: id, then: .partitionsAdded(token))
    }

    private func isAddingPartitions(_ transaction: Transaction) -> Bool {
        guard case .append(let ticket) = transaction.pending, case .partitionsAdded = appends[ticket]?.continuation
        else {
            return false
        }
        return true
    }

    /// Handles the requests to add partitions that arrived during an append. A producer that starts writing to many
    /// partitions sends one for each. The first request is widened to cover all of them, so one append is enough.
    mutating func admitLatecomers(to id: TransactionalID) {
        guard let late = transactions[id]?.latecomers, let first = late.first else { return }
        transactions[id]?.latecomers = []
        var content = first.content
        for other in late.dropFirst() where other.content.producer == content.producer {
            content.partitions += other.content.partitions
        }
        handleRequest(.addPartitions(content), for: first.token)
        for other in late.dropFirst() { handleRequest(.addPartitions(other.content), for: other.token) }
    }

    /// Refuses the queued requests after the append before them failed, since theirs would fail too.
    mutating func refuseLatecomers(of id: TransactionalID, _ refusal: TransactionRefusal) {
        let late = transactions[id]?.latecomers ?? []
        transactions[id]?.latecomers = []
        for one in late { reply(one.token, .addPartitions(refusal)) }
    }

    /// Ignores appends in flight, because the partition's leader checks again when it appends.
    private func verify(_ content: VerifyPartitionsRequest) throws(TransactionRefusal) -> [TransactionRefusal?] {
        try check(content.transactionalID)
        guard let metadata = transactions[content.transactionalID]?.metadata else { throw .invalidProducerIDMapping }
        try metadata.check(content.producer)
        switch metadata.state {
        case .prepareCommit, .prepareAbort: throw .concurrentTransactions
        case .empty, .ongoing, .completeCommit, .completeAbort:
            return content.partitions.map { metadata.partitions.contains($0) ? nil : .partitionNotAdded }
        }
    }

    // MARK: Ending

    private mutating func end(
        _ content: EndRequest, _ request: TransactionRequest, for token: RequestToken
    ) throws(TransactionRefusal) {
        let id = content.transactionalID
        try check(id)
        try checkRoomForAppend()
        guard let transaction = transactions[id] else { throw .invalidProducerIDMapping }
        guard transaction.pending == nil else { throw .concurrentTransactions }
        let metadata = transaction.metadata
        switch try metadata.judge(content, hasSuccessor: transaction.hasSuccessor) {
        case .alreadyDone where content.version.bumpsEpoch: reply(token, .end(.success(metadata.producer)))
        // This may end a later transaction, if this coordinator was replaced without knowing it. Only an append shows
        // whether it still coordinates (see `adding`).
        case .alreadyDone: append(metadata, of: id, then: .ended(token, metadata.producer))
        case .prepare:
            var nextID: ProducerID?
            if content.version.bumpsEpoch, metadata.producerEpoch.isExhausted {
                nextID = try takeFreshID(for: token, request)
                guard nextID != nil else { return }
            }
            let next = metadata.prepared(
                isCommit: content.isCommit, version: content.version, nextID: nextID, at: wall)
            append(next, of: id, then: .ended(token, next.producerAfterCompletion))
        }
    }

    private mutating func abort(_ id: TransactionalID, for token: RequestToken) throws(TransactionRefusal) {
        try check(id)
        try checkRoomForAppend()
        guard let transaction = transactions[id] else { throw .transactionalIDNotFound }
        guard transaction.pending == nil else { throw .concurrentTransactions }
        guard transaction.metadata.state == .ongoing else { throw .invalidState(transaction.metadata.state) }
        append(transaction.metadata.fenced(at: wall), of: id, then: .aborted(token))
    }

    // MARK: Looking

    private func describe(_ id: TransactionalID) -> Result<TransactionMetadata, TransactionRefusal> {
        guard let metadata = transactions[id]?.metadata, metadata.producerEpoch != .none else {
            return .failure(.transactionalIDNotFound)
        }
        return .success(metadata)
    }

    private func list(_ filter: TransactionFilter) -> [ListedTransaction] {
        transactions.filter { id, transaction in
            if let after = filter.after, id.rawValue <= after { return false }
            let hasPrefix = filter.prefixes.contains { id.rawValue.utf8.starts(with: $0.utf8) }
            guard filter.prefixes.isEmpty || hasPrefix else { return false }
            let metadata = transaction.metadata
            guard metadata.producerEpoch != .none else { return false }
            guard filter.states.isEmpty || filter.states.contains(metadata.state) else { return false }
            guard filter.producerIDs.isEmpty || filter.producerIDs.contains(metadata.producerID) else { return false }
            guard let age = filter.olderThanMilliseconds else { return true }
            return metadata.startedAt != .none && wall.rawValue - metadata.startedAt.rawValue > age
        }
        .map { ListedTransaction(transactionalID: $0.key, metadata: $0.value.metadata) }
        .sorted { $0.transactionalID < $1.transactionalID }
    }

    // MARK: Checks

    private func check(_ id: TransactionalID) throws(TransactionRefusal) {
        guard id.byteCount > 0, id.byteCount <= textByteCountMax else { throw .invalidTransactionalID }
    }

    private func checkRoomForAppend() throws(TransactionRefusal) {
        guard appends.count < limits.appendsInFlightMax else {
            throw .tooManyInFlight(capacity: limits.appendsInFlightMax)
        }
    }

    // MARK: Producer ids

    /// An unused producer id, or nil if the request has been queued until one is allocated.
    private mutating func takeFreshID(
        for token: RequestToken, _ request: TransactionRequest
    ) throws(TransactionRefusal) -> ProducerID? {
        if let id = freshIDs.popLast() { return id }
        guard idWaiters.count < limits.producerIDWaitersMax else {
            throw .tooManyInFlight(capacity: limits.producerIDWaitersMax)
        }
        idWaiters.append((token, request))
        effects.append(.allocateProducerID)
        return nil
    }

    mutating func producerIDCame(_ id: ProducerID?) {
        guard phase == .serving, !idWaiters.isEmpty else { return }
        let (token, request) = idWaiters.removeFirst()
        guard let id else { return reply(token, request.refused(.loadInProgress)) }
        freshIDs.append(id)
        // The state may have changed meanwhile. If the request no longer needs the id, the next one uses it.
        handleRequest(request, for: token)
    }
}

extension TransactionMetadata {
    fileprivate func check(_ producer: ProducerIdentity) throws(TransactionRefusal) {
        guard producer.producerID == producerID else { throw .invalidProducerIDMapping }
        guard producer.producerEpoch == producerEpoch else { throw .producerFenced }
    }
}
