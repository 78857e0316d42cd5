// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import KafkaProtocol
internal import KafkaRouting
internal import Primitives
public import RecordBatch

/// The configuration of a `Producer`.
public struct ProducerSettings: Equatable, Sendable {
    /// Which replicas must have a record before it counts as stored (Kafka's `acks`).
    public enum Acknowledgement: Int16, Sendable {
        /// The leader has the record in its page cache.
        case leader = 1
        /// No acknowledgement: a record is sent once, counts as stored when sent, and its offset is not reported.
        case nobody = 0
        /// All in-sync replicas have the record, durably unless the topic is configured otherwise.
        case all = -1
    }

    public var acknowledgement = Acknowledgement.all
    public var codec = Codec.none
    /// The uncompressed size limit of a batch. Only a batch of a single record may exceed it.
    public var batchByteCountMax = 512 << 10
    /// The memory limit for records that are not yet stored. Above it, `send` waits.
    public var bufferByteCountMax = 32 << 20
    /// How long a batch is retried, counted from when it leaves the queue.
    public var deliveryMillisecondsMax: Int64 = 120_000
    /// How long the broker may take for one request.
    public var requestMilliseconds: Int64 = 30_000
    /// If set, the producer writes only in transactions. A newer producer with the same id fences this one (KIP-98).
    public var transactionalID: String?
    /// A transaction that is open for longer is aborted by its coordinator.
    public var transactionMilliseconds: Int32 = 60_000

    public init() {}
}

/// Writes records exactly once, and within a partition in the order of `send`.
///
/// Idempotence (KIP-98) is on unless acknowledgements are turned off. Each partition has one batch in flight while the
/// next ones fill, which preserves order and gives a busy partition large batches. Memory is bounded by
/// `bufferByteCountMax`, above which `send` waits.
public actor Producer {
    /// From version 12 on, a produce request adds its partition to the transaction implicitly (KIP-890).
    static let produceVersion: Int16 = 12
    /// The highest `max.message.bytes` that a topic can have.
    private static let encodedByteCountMax = 14 << 20

    let cluster: Cluster
    let settings: ProducerSettings
    let lane: Lane
    private var partitioner = Partitioner()
    private var accumulator: Accumulator<BatchReceipt>
    let onBatch: (@Sendable (BatchOutcome) -> Void)?
    /// The partitions for which a task is sending batches.
    private var draining: Set<TopicPartition> = []
    private var roomWaiters: Deque<CheckedContinuation<Void, Never>> = []
    private var idleWaiters: [CheckedContinuation<Void, Never>] = []
    private(set) var identity: BatchProducer?
    /// Whether a write under this identity has an unknown outcome, so that the coordinator must issue a new identity.
    var mustInitialize = false
    private var nextSequences: [TopicPartition: Int32] = [:]
    /// The producer identity for each partition's next conditional append. It is absent while an append is using it,
    /// and after an append with an unknown outcome.
    var conditionalProducers: [TopicPartition: BatchProducer] = [:]
    private(set) var isClosed = false
    private(set) var isAbandoned = false
    /// nil without a transactional id.
    var progress: TransactionProgress?

    /// - Precondition: A producer with a transactional id must use acknowledgements.
    /// - Parameters:
    ///   - client: The client whose connections the producer shares.
    ///   - settings: Fixed for the producer's lifetime.
    ///   - onBatch: Called for each batch that is stored or given up, for progress and measurements. Calls are in order
    ///     within a partition and precede the completion of the batch's deliveries. They block the producer.
    public init(
        _ client: MyelinClient, settings: ProducerSettings = ProducerSettings(),
        onBatch: (@Sendable (BatchOutcome) -> Void)? = nil
    ) {
        precondition(
            settings.transactionalID == nil || settings.acknowledgement != .nobody,
            "transactions of \(settings.transactionalID ?? "") without acknowledgements")
        cluster = client.cluster
        self.onBatch = onBatch
        lane = client.cluster.transport.makeLane()
        self.settings = settings
        progress = settings.transactionalID.map { TransactionProgress($0) }
        accumulator = Accumulator(
            batchByteCountMax: settings.batchByteCountMax, codec: settings.codec, isTransactional: progress != nil)
    }

    /// Accepts a record; waits while the buffer is full.
    ///
    /// Records of one partition are stored in the order in which calls return.
    /// - Throws: If the topic or partition does not exist, or the producer is closed or transactional.
    public func send(_ record: ProducerRecord) async throws(ClientError) -> Delivery {
        guard progress == nil else { throw .outsideTransaction }
        return try await accept(record)
    }

    /// Accepts records in order, as if each were sent separately. Records passed together can share batches.
    public func send(_ records: [ProducerRecord]) async throws(ClientError) -> [Delivery] {
        guard progress == nil else { throw .outsideTransaction }
        var deliveries: [Delivery] = []
        deliveries.reserveCapacity(records.count)
        var topic = (name: "", partitionCount: 0)
        for record in records {
            if topic.name != record.topic { topic = (record.topic, try await partitionCount(of: record.topic)) }
            deliveries.append(try await enqueue(record, count: topic.partitionCount))
        }
        return deliveries
    }

    func accept(_ record: ProducerRecord) async throws(ClientError) -> Delivery {
        guard progress?.isOpen ?? true else { throw .outsideTransaction }
        return try await enqueue(record, count: try await partitionCount(of: record.topic))
    }

    private func partitionCount(of topic: String) async throws(ClientError) -> Int {
        let cluster = cluster
        return try await retrying(
            "asking for topic \(topic)", until: Deadline(afterMilliseconds: settings.requestMilliseconds),
            afterFailure: { _ in await cluster.forget(topic) }
        ) { () async throws(ClientError) in
            guard !isClosed else { throw .closed }
            return try await cluster.topic(topic).partitionCount
        }
    }

    /// Suspends only while there is no room.
    private func enqueue(_ record: ProducerRecord, count: Int) async throws(ClientError) -> Delivery {
        if let partition = record.partition, !(0..<count).contains(Int(partition.rawValue)) {
            throw ClientError(
                .invalidArgument, "topic \(record.topic) has \(count) partitions; partition \(partition) does not exist"
            )
        }
        while accumulator.byteCount >= settings.bufferByteCountMax, !isClosed {
            await withCheckedContinuation { roomWaiters.append($0) }
        }
        guard !isClosed else { throw .closed }
        let stored = Record(
            timestamp: record.timestamp ?? cluster.wallClock, key: record.key, value: record.value,
            headers: record.headers)
        let partition = choosePartition(of: record, stored, count: count)
        let (receipt, place) = accumulator.append(stored, to: partition) { BatchReceipt(partition) }
        if draining.insert(partition).inserted { Task { await drain(partition) } }
        return Delivery(batch: receipt, place: place)
    }

    /// Uses the record's partition or else its key. Records with neither stay on one partition while its batch has
    /// room.
    private func choosePartition(of record: ProducerRecord, _ stored: Record, count: Int) -> TopicPartition {
        func chosen() -> TopicPartition {
            TopicPartition(
                topic: record.topic,
                partition: record.partition
                    ?? partitioner.partition(forKey: record.key, of: record.topic, count: count))
        }
        if record.key == nil, record.partition == nil, !accumulator.hasRoom(for: stored, in: chosen()) {
            partitioner.turn(record.topic)
        }
        return chosen()
    }

    /// Accepts a record and waits until it is stored.
    public func produce(_ record: ProducerRecord) async throws(ClientError) -> RecordPosition {
        try await send(record).position()
    }

    /// Waits until everything that was accepted is stored or given up.
    public func flush() async {
        while !draining.isEmpty { await withCheckedContinuation { idleWaiters.append($0) } }
        guard settings.acknowledgement == .nobody else { return }
        await cluster.transport.settle(lane, withinMilliseconds: settings.requestMilliseconds)
    }

    /// Gives up all unstored records and accepts no more. Pending deliveries throw `.closed`, although a batch in
    /// flight may have been stored.
    public func abandon() async {
        isClosed = true
        isAbandoned = true
        wake(&roomWaiters)
        await cluster.transport.close(lane)
    }

    /// Flushes, then accepts no more records.
    public func close() async {
        await flush()
        isClosed = true
        wake(&roomWaiters)
        await cluster.transport.close(lane)
    }

    // MARK: Sending

    private func drain(_ partition: TopicPartition) async {
        while let batch = accumulator.popOldest(of: partition) {
            let outcomes = await deliver(batch, to: partition)
            accumulator.release(batch)
            batch.receipt.complete(outcomes)
            wake(&roomWaiters)
        }
        draining.remove(partition)
        guard draining.isEmpty else { return }
        let waiters = idleWaiters
        idleWaiters = []
        for waiter in waiters { waiter.resume() }
    }

    /// Sends a batch, splitting it if the topic accepts only smaller ones. A record that is too large by itself fails
    /// alone.
    private func deliver(
        _ batch: Accumulator<BatchReceipt>.OpenBatch, to partition: TopicPartition
    ) async -> [BatchOutcome] {
        let deadline = Deadline(afterMilliseconds: settings.deliveryMillisecondsMax)
        var outcomes: [BatchOutcome] = []
        var parts: Deque = [batch.builder]
        while var part = parts.popFirst() {
            let result: Result<Offset?, ClientError>
            var byteCount = 0
            do throws(ClientError) {
                if let failure = progress?.failure { throw failure }
                try await number(&part, for: partition, until: deadline)
                let byteCountMax = accumulator.byteCountMax(of: partition.topic)
                guard part.recordCount == 1 || part.uncompressedByteCount <= byteCountMax else {
                    parts.prepend(contentsOf: await Self.split(part, below: byteCountMax))
                    continue
                }
                result = .success(try await store(part, in: partition, until: deadline, &byteCount))
            } catch {
                if error.isAboutSize, part.recordCount > 1, progress?.failure == nil {
                    accumulator.shrinkBatches(of: partition.topic, below: part.uncompressedByteCount)
                    parts.prepend(part)
                    continue
                }
                giveUp(error)
                for place in parts.indices { parts[place].producer = .none }
                result = .failure(error)
            }
            let outcome = BatchOutcome(
                partition: partition, recordCount: Int(part.recordCount), byteCount: byteCount,
                elapsed: batch.receipt.began.duration(to: .now), result: result)
            onBatch?(outcome)
            outcomes.append(outcome)
        }
        return outcomes
    }

    private func wake(_ waiters: inout Deque<CheckedContinuation<Void, Never>>) {
        while let waiter = waiters.popFirst() { waiter.resume() }
    }

    /// The failed batch may or may not be stored, so later batches cannot continue its sequence numbers.
    private func giveUp(_ error: ClientError) {
        guard progress == nil else {
            progress?.note(error)
            mustInitialize = true
            return
        }
        identity = nil
        nextSequences = [:]
    }

    /// Switches to a new producer id or epoch and restarts the sequences.
    func become(_ identity: BatchProducer) {
        self.identity = identity
        mustInitialize = false
        nextSequences = [:]
        progress?.hasWritten = false
    }

    /// - Parameter byteCount: Set to the size of the encoded batch.
    private func store(
        _ builder: BatchBuilder, in partition: TopicPartition, until deadline: Deadline, _ byteCount: inout Int
    ) async throws(ClientError) -> Offset? {
        let (cluster, lane) = (cluster, lane)
        let bytes = try await Self.encode(builder, for: partition)
        byteCount = bytes.count
        let request = request(bytes, for: partition)
        return try await retrying(
            "writing to \(partition)", until: deadline, afterFailure: { _ in await cluster.forget(partition.topic) }
        ) { () async throws(ClientError) in
            guard !isAbandoned else { throw .closed }
            let session = try await cluster.session(with: .leader(partition), lane)
            guard settings.acknowledgement != .nobody else {
                try await session.post(request, newest: Self.produceVersion)
                return nil
            }
            let response = try await session.call(
                request, newest: Self.produceVersion,
                withinMilliseconds: min(settings.requestMilliseconds + 1_000, deadline.remainingMilliseconds))
            return try Self.answer(response, partition)
        }
    }

    @concurrent private static func split(_ builder: BatchBuilder, below byteCountMax: Int) async -> [BatchBuilder] {
        builder.split(below: byteCountMax)
    }

    /// Builds and compresses off the actor, so that other partitions are not blocked.
    ///
    /// - Throws: MESSAGE_TOO_LARGE if no topic can take the batch. The broker would not get to say so: a request that
    ///   exceeds a frame ends the session, which looks like a failure that is worth retrying.
    @concurrent static func encode(
        _ builder: BatchBuilder, for partition: TopicPartition
    ) async throws(ClientError) -> SharedBytes {
        let bytes = builder.build(using: Compressor()).bytes
        guard bytes.count > encodedByteCountMax else { return bytes }
        let refusal = ClientError(
            code: ErrorCode.messageTooLarge.rawValue, "\(partition)",
            detail: "the batch has \(bytes.count) bytes, and no topic takes more than \(encodedByteCountMax)")
        throw ClientError(refusal.reason, refusal.message, remedy: "Make records smaller, or compress them.")
    }

    func request(_ bytes: SharedBytes, for partition: TopicPartition) -> ProduceRequest {
        ProduceRequest(
            batch: bytes, for: partition, in: settings.transactionalID, acks: settings.acknowledgement.rawValue,
            timeoutMilliseconds: settings.requestMilliseconds)
    }

    static func answer(_ response: ProduceResponse, _ partition: TopicPartition) throws(ClientError) -> Offset? {
        guard let answer = response.responses.first?.partitionResponses.first else {
            throw ClientError(.malformedAnswer, "the response contains no partition")
        }
        switch ErrorCode(rawValue: answer.errorCode) {
        case ErrorCode.none?: return Offset(answer.baseOffset)
        // An earlier attempt was stored, but its response was lost.
        case .duplicateSequenceNumber: return nil
        case .endOffsetChanged:
            throw ClientError(
                code: answer.errorCode, "\(partition)", detail: answer.errorMessage,
                endOffset: Offset(answer.baseOffset))
        default:
            var error = ClientError(code: answer.errorCode, "\(partition)", detail: answer.errorMessage)
            for record in answer.recordErrors {
                error.invalidRecords[Int(record.batchIndex)] = record.batchIndexErrorMessage ?? "the record is invalid"
            }
            throw error
        }
    }

    // MARK: Idempotence

    /// Gives the next batch of a partition its producer id and sequence numbers, unless it has them.
    private func number(
        _ batch: inout BatchBuilder, for partition: TopicPartition, until deadline: Deadline
    ) async throws(ClientError) {
        // No sequences with acks=0: the producer would not notice a lost batch, and the broker would reject all later
        // ones.
        guard settings.acknowledgement != .nobody, batch.producer == .none else { return }
        var producer = try await currentIdentity(until: deadline)
        producer.baseSequence = nextSequences[partition, default: 0]
        nextSequences[partition] = producer.advanced(by: batch.recordCount).baseSequence
        batch.producer = producer
        noteWrite()
    }

    func currentIdentity(until deadline: Deadline) async throws(ClientError) -> BatchProducer {
        if let identity, !mustInitialize { return identity }
        let found: BatchProducer
        do throws(ClientError) { found = try await newIdentity(after: identity, until: deadline) } catch {
            progress?.note(error)
            throw error
        }
        // Another partition may have obtained an identity meanwhile. All partitions must use the same one.
        if let identity, !mustInitialize { return identity }
        become(found)
        return found
    }

    func newIdentity(
        after before: BatchProducer? = nil, until deadline: Deadline
    ) async throws(ClientError) -> BatchProducer {
        let (cluster, lane, settings) = (cluster, lane, settings)
        let response = try await retrying("asking for a producer id", until: deadline) {
            () async throws(ClientError) in
            guard !isAbandoned else { throw .closed }
            let session =
                if let id = settings.transactionalID {
                    try await cluster.session(with: .transactionCoordinator(id), lane)
                } else {
                    try await cluster.session(withBroker: nil, .control)
                }
            let response = try await session.call(
                Self.question(before, settings), newest: 4,
                withinMilliseconds: min(settings.requestMilliseconds, deadline.remainingMilliseconds))
            guard response.errorCode == 0 else { throw ClientError(code: response.errorCode, "a producer id") }
            return response
        }
        return BatchProducer(
            id: ProducerID(response.producerID), epoch: ProducerEpoch(response.producerEpoch), baseSequence: 0)
    }

    private static func question(_ before: BatchProducer?, _ settings: ProducerSettings) -> InitProducerIdRequest {
        var request = InitProducerIdRequest()
        request.transactionalID = settings.transactionalID
        request.transactionTimeoutMs = settings.transactionalID == nil ? Int32.max : settings.transactionMilliseconds
        if let before, settings.transactionalID != nil {
            request.producerID = before.id.rawValue
            request.producerEpoch = before.epoch.rawValue
        }
        return request
    }
}
