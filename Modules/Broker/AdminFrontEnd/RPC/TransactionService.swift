// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import Transactions
internal import WireProtocol

/// Lists, describes and aborts transactions, through their coordinators.
struct TransactionService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.transactionList, .nothing) { request, access in
            var response = try await transactionList(request) {
                access.keepDescribable(&$0, .transactionalID, \.transactionalID)
            }
            access.hideTopics(of: &response.transactions)
            return response
        }
        methods.on(Admin.transactionDescribe) { request, access in
            var response = try await transactionDescribe(request)
            access.hideTopics(of: &response.transactions)
            return response
        }
        methods.on(Admin.transactionAbort, .each(.write, .transactionalID, \.transactionalIDs)) { request, _ in
            try await transactionAbort(request)
        }
    }

    func transactionList(
        _ request: Admin.TransactionListRequest, hide: (inout [Admin.TransactionDescription]) -> Void = { _ in }
    ) async throws -> Admin.TransactionListResponse {
        var filter = TransactionFilter()
        (filter.olderThanMilliseconds, filter.prefixes) = (request.olderThanMilliseconds, request.prefixes)
        try RequestLimits.check(prefixes: request.prefixes)
        try RequestLimits.check(request.states, "state")
        for name in request.states {
            guard let state = TransactionState(named: name) else {
                let known = TransactionState.allCases.map(\.description).joined(separator: ", ")
                throw RPCError(
                    .invalidRequest, "'\(name)' is not a valid transaction state", remedy: "Use \(known).")
            }
            filter.states.append(state)
        }
        return try await Pager.answer(request, hide: hide) { next in
            var forwarded = next
            forwarded.localOnly = true
            filter.after = next.after
            return try await node.pageOfCoordinators(Admin.transactionList, forwarded, localOnly: next.localOnly) {
                room in
                let found = try await transactionsHere(filter).lazy.map {
                    describe($0.transactionalID.rawValue, $0.metadata)
                }
                return .with { $0.fill(from: found, byteCountMax: room) }
            }.page
        }
    }

    /// In the order of the cursor, which is not that of the ids' bytes.
    private func transactionsHere(_ filter: TransactionFilter) async throws -> [ListedTransaction] {
        let result: Result<[ListedTransaction], TransactionRefusal> = await node.ask {
            $0.transactions.list(filter, then: $1)
        }
        do throws(TransactionRefusal) {
            return try result.get().sorted { $0.transactionalID.rawValue < $1.transactionalID.rawValue }
        } catch {
            throw RPCError(
                kafka: error.kafkaCode, "the transactions of broker \(node.identity.id) are still being loaded",
                remedy: "Try again in a moment; 'myelin doctor' tells when a coordinator does not come up.")
        }
    }

    func transactionDescribe(
        _ request: Admin.TransactionDescribeRequest
    ) async throws -> Admin.TransactionDescribeResponse {
        try RequestLimits.requireSome(request.transactionalIDs, "transactional id")
        try RequestLimits.checkRepeats(request.transactionalIDs, "transactional id")
        let transactions = try await node.ofCoordinators(
            request.transactionalIDs, Admin.transactionDescribe, of: transactionCoordinator,
            localOnly: request.localOnly,
            { ids in .with { ($0.transactionalIDs, $0.localOnly) = (ids, true) } }, \.transactions
        ) { ids in
            zip(ids, await describedHere(ids)).map { id, result in
                switch result {
                case .success(let metadata): describe(id, metadata)
                case .failure(let refusal):
                    .with { ($0.transactionalID, $0.error) = (id, RPCError(refusal, transactionalID: id)) }
                }
            }
        } failed: { id, error in
            .with { ($0.transactionalID, $0.error) = (id, error) }
        }
        return .with { $0.transactions = transactions }
    }

    func transactionAbort(_ request: Admin.TransactionAbortRequest) async throws -> Admin.TransactionAbortResponse {
        try RequestLimits.requireSome(request.transactionalIDs, "transactional id")
        let validateOnly = request.validateOnly
        let transactions = try await node.ofCoordinators(
            request.transactionalIDs, Admin.transactionAbort, of: transactionCoordinator,
            localOnly: request.localOnly,
            { ids in .with { ($0.transactionalIDs, $0.validateOnly, $0.localOnly) = (ids, validateOnly, true) } },
            \.transactions
        ) { ids in
            let refusals = validateOnly ? await abortRefusals(ids) : await abort(ids)
            return zip(ids, refusals).map { id, refusal in
                .with { ($0.transactionalID, $0.error) = (id, refusal.map { RPCError($0, transactionalID: id) }) }
            }
        } failed: { id, error in
            .with { ($0.transactionalID, $0.error) = (id, error) }
        }
        return .with { $0.transactions = transactions }
    }

    // MARK: Asking the coordinators

    /// The broker that coordinates an id, or this one while there are no transactions.
    private func transactionCoordinator(of id: String, in image: MetadataImage) throws(RPCError) -> NodeID {
        guard let topic = image.topic(named: TransactionStateTopic.name) else { return node.identity.id }
        let index = TransactionStateTopic.partition(of: TransactionalID(id), count: Int32(topic.partitions.count))
        let leader = topic.partitions[Int(index.rawValue)].leader
        guard leader != .none else { throw .leaderless(TransactionStateTopic.name, index) }
        return leader
    }

    private func describedHere(_ ids: [String]) async -> [Result<TransactionMetadata, TransactionRefusal>] {
        await node.ask { shard, reply in
            guard shard.image.topic(named: TransactionStateTopic.name) != nil else {
                return reply(ids.map { _ in .failure(.transactionalIDNotFound) })
            }
            CoordinatedTransactions(shard: shard).describe(ids.map { TransactionalID($0) }, then: reply)
        }
    }

    private func abort(_ ids: [String]) async -> [TransactionRefusal?] {
        await node.ask { shard, reply in
            let gathering = Gathering<TransactionRefusal?>(count: ids.count, then: reply)
            for (place, id) in ids.enumerated() {
                shard.transactions.ask(TransactionalID(id), .abort(TransactionalID(id))) { answer in
                    guard case .abort(let refusal) = answer else {
                        preconditionFailure("an abort was answered with \(answer)")
                    }
                    gathering.set(refusal, at: place)
                }
            }
        }
    }

    /// What `abort` would answer.
    private func abortRefusals(_ ids: [String]) async -> [TransactionRefusal?] {
        await describedHere(ids).map { result in
            switch result {
            case .failure(let refusal): refusal
            case .success(let metadata): metadata.state == .ongoing ? nil : .invalidState(metadata.state)
            }
        }
    }

    private func describe(_ id: String, _ metadata: TransactionMetadata) -> Admin.TransactionDescription {
        .with {
            $0.transactionalID = id
            $0.state = metadata.state.description
            $0.producerID = metadata.producerID
            $0.producerEpoch = metadata.producerEpoch
            $0.timeoutMilliseconds = metadata.timeoutMilliseconds
            $0.startedAt = metadata.state.isOpen ? metadata.startedAt : nil
            $0.updatedAt = metadata.updatedAt
            $0.partitions = Dictionary(grouping: metadata.partitions, by: \.topic).sorted { $0.key < $1.key }.map {
                topic, partitions in
                .with { ($0.topic, $0.partitions) = (topic, partitions.map(\.partition)) }
            }
            $0.coordinatorID = node.identity.id
        }
    }
}

extension TransactionState {
    fileprivate init?(named name: String) {
        guard let state = Self.allCases.first(where: { $0.description.lowercased() == name.lowercased() }) else {
            return nil
        }
        self = state
    }
}

extension RPCError {
    fileprivate init(_ refusal: TransactionRefusal, transactionalID id: String) {
        let (message, remedy): (String, String) =
            switch refusal {
            case .transactionalIDNotFound:
                ("there is no transactional id '\(id)'", "'myelin txn list' shows them.")
            case .invalidState(let state):
                ("transactional id '\(id)' has no ongoing transaction, it is \(state)", "Nothing is to be done.")
            case .concurrentTransactions:
                (
                    "the transaction of '\(id)' is being ended already",
                    "'myelin txn describe \(id)' shows how far it is."
                )
            case .loadInProgress:
                ("the coordinator of '\(id)' is still loading", "Try again in a moment.")
            case .notCoordinator, .coordinatorNotAvailable:
                ("the coordinator of '\(id)' is not available", "Try again; 'myelin doctor' tells more.")
            default: ("transactional id '\(id)' refused: \(refusal)", "")
            }
        self.init(kafka: refusal.kafkaCode, message, remedy: remedy)
    }
}

extension ClientAccess {
    fileprivate func hideTopics(of transactions: inout [Admin.TransactionDescription]) {
        for place in transactions.indices { keepDescribable(&transactions[place].partitions, .topic, \.topic) }
    }
}
