// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A request to the transaction coordinator.
public enum TransactionRequest: Equatable, Sendable {
    case initialize(InitializeRequest)
    case addPartitions(AddPartitionsRequest)
    case verifyPartitions(VerifyPartitionsRequest)
    case end(EndRequest)
    /// An operator ends an ongoing transaction by fencing its producer.
    case abort(TransactionalID)
    case describe([TransactionalID])
    case list(TransactionFilter)
}

/// InitProducerId: a producer starts, or recovers from an error (KIP-360).
public struct InitializeRequest: Equatable, Sendable {
    public var transactionalID: TransactionalID
    public var timeoutMilliseconds: Int32
    /// The producer id and epoch that the producer currently has; nil if it has just started.
    public var expected: ProducerIdentity?

    public init(_ id: TransactionalID, timeoutMilliseconds: Int32, expected: ProducerIdentity? = nil) {
        transactionalID = id
        self.timeoutMilliseconds = timeoutMilliseconds
        self.expected = expected
    }
}

/// AddPartitionsToTxn. Adding the first partition begins the transaction.
public struct AddPartitionsRequest: Equatable, Sendable {
    public var transactionalID: TransactionalID
    public var producer: ProducerIdentity
    public var partitions: [TopicPartition]
    public var version: TransactionVersion

    public init(
        _ id: TransactionalID, _ producer: ProducerIdentity, _ partitions: [TopicPartition],
        version: TransactionVersion = .classic
    ) {
        transactionalID = id
        self.producer = producer
        self.partitions = partitions
        self.version = version
    }
}

/// A partition's leader wants to know whether a batch belongs to an ongoing transaction (KIP-890).
public struct VerifyPartitionsRequest: Equatable, Sendable {
    public var transactionalID: TransactionalID
    public var producer: ProducerIdentity
    public var partitions: [TopicPartition]

    public init(_ id: TransactionalID, _ producer: ProducerIdentity, _ partitions: [TopicPartition]) {
        transactionalID = id
        self.producer = producer
        self.partitions = partitions
    }
}

/// EndTxn: a producer commits or aborts its transaction.
public struct EndRequest: Equatable, Sendable {
    public var transactionalID: TransactionalID
    public var producer: ProducerIdentity
    public var isCommit: Bool
    public var version: TransactionVersion

    public init(
        _ id: TransactionalID, _ producer: ProducerIdentity, isCommit: Bool, version: TransactionVersion = .classic
    ) {
        transactionalID = id
        self.producer = producer
        self.isCommit = isCommit
        self.version = version
    }
}

/// Selects the transactions to list. An empty filter matches all.
public struct TransactionFilter: Equatable, Sendable {
    public var states: [TransactionState] = []
    public var producerIDs: Set<ProducerID> = []
    /// Matches only transactions that began more than this long ago.
    public var olderThanMilliseconds: Int64?
    /// Matches only the ids that begin with one of these.
    public var prefixes: [String] = []
    /// Matches only the ids that follow this one.
    public var after: String?

    public init() {}
}

/// The reply to a `TransactionRequest`; each case answers the request of the same name.
public enum TransactionReply: Equatable, Sendable {
    /// The producer's new id and epoch.
    case initialize(Result<ProducerIdentity, TransactionRefusal>)
    /// nil if all partitions were added; otherwise none was.
    case addPartitions(TransactionRefusal?)
    /// One for each partition, in order; nil where it is part of the ongoing transaction.
    case verifyPartitions([TransactionRefusal?])
    /// The id and epoch for the producer's next transaction.
    case end(Result<ProducerIdentity, TransactionRefusal>)
    case abort(TransactionRefusal?)
    /// One for each id, in order.
    case describe([Result<TransactionMetadata, TransactionRefusal>])
    /// Ascending by id.
    case list(Result<[ListedTransaction], TransactionRefusal>)
}

public struct ListedTransaction: Equatable, Sendable {
    public let transactionalID: TransactionalID
    public let metadata: TransactionMetadata
}

extension TransactionRequest {
    /// The reply that refuses every part of the request with `refusal`.
    public func refused(_ refusal: TransactionRefusal) -> TransactionReply {
        switch self {
        case .initialize: .initialize(.failure(refusal))
        case .addPartitions: .addPartitions(refusal)
        case .verifyPartitions(let request): .verifyPartitions(request.partitions.map { _ in refusal })
        case .end: .end(.failure(refusal))
        case .abort: .abort(refusal)
        case .describe(let ids): .describe(ids.map { _ in .failure(refusal) })
        case .list: .list(.failure(refusal))
        }
    }
}
