// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Synchronization
internal import Text
internal import WireProtocol

/// Follows `_schemas` into an image in memory, and appends to it.
///
/// A change is decided on the image and appended only if the topic still ends where the image does; else it is decided
/// anew. So every broker may write, and no id is given twice.
/// - SeeAlso: docs/decisions/0027-schema-registry.md
actor SchemaLog {
    /// How long a request waits for the topic: enough for a new leader to be elected.
    static let requestMilliseconds: Int64 = 15_000
    /// Changes that may wait for their turn.
    private static let waitingCountMax = 1_000
    private static let partition = TopicPartition(topic: RegistryRecord.topic, partition: PartitionIndex(0))

    private let host: any RegistryHost
    private let client: MyelinClient
    private let admin: AdminClient
    private let producer: Producer
    private let report: @Sendable (String) -> Void

    private let published = Mutex<RegistryImage?>(nil)
    private let publicationCount = Atomic(0)
    /// nil while there is no topic.
    private var follower: (topic: TopicID, task: Task<Void, Never>)?
    /// Woken when an image is published.
    private let readers = Waiters()
    /// One change at a time, so that those of one broker do not get in each other's way.
    private let turns = Turns()
    private var isStarted = false
    private var isClosed = false

    /// - Parameter report: Gets a sentence for the broker's log.
    init(host: any RegistryHost, client: MyelinClient, admin: AdminClient, report: @escaping @Sendable (String) -> Void)
    {
        self.host = host
        self.client = client
        self.admin = admin
        self.report = report
        var settings = ProducerSettings()
        settings.deliveryMillisecondsMax = Self.requestMilliseconds
        settings.requestMilliseconds = Self.requestMilliseconds
        producer = Producer(client, settings: settings)
    }

    /// Until this call requests wait: the broker's metadata may still lack the topic.
    func start() async {
        isStarted = true
        await followTopic()
    }

    func close() async {
        isClosed = true
        let task = follower?.task
        task?.cancel()
        publish(nil)
        await task?.value
        await producer.close()
        await client.close()
        await admin.close()
    }

    // MARK: Reading

    /// What has been read so far; nil until the topic was read to its end once.
    nonisolated var image: RegistryImage? { published.withLock { $0 } }
    nonisolated var generation: Int { publicationCount.load(ordering: .acquiring) }

    /// An image with every change that any broker acknowledged before this call.
    func latestImage(until deadline: ContinuousClock.Instant) async throws(RegistryRefusal) -> RegistryImage {
        while !isStarted { try await awaitPublication(until: deadline, atMost: .seconds(1)) }
        while await !followTopic() {
            // This broker's metadata may lag behind a topic that another one has just created and written to.
            guard try await controllerKnowsTopic() else { return RegistryImage() }
            try await awaitPublication(until: deadline, atMost: .milliseconds(10))
        }
        let end: Offset?
        do {
            end = try await client.offsets(
                of: [Self.partition], at: .latest, isolationLevel: .readCommitted,
                withinMilliseconds: max(1, Int64(ContinuousClock.now.duration(to: deadline) / .milliseconds(1)))
            )[Self.partition]
        } catch {
            throw .timedOut("The registry cannot read the topic \(RegistryRecord.topic): \(error)")
        }
        return try await image(reaching: end ?? .zero, until: deadline)
    }

    private func image(
        reaching end: Offset, until deadline: ContinuousClock.Instant
    ) async throws(RegistryRefusal) -> RegistryImage {
        while true {
            if let image, image.position >= end { return image }
            try await awaitPublication(until: deadline, atMost: .seconds(1))
            if follower == nil { await followTopic() }
        }
    }

    private func awaitPublication(until deadline: ContinuousClock.Instant, atMost pause: Duration)
        async throws(RegistryRefusal)
    {
        guard !isClosed, !Task.isCancelled, ContinuousClock.now < deadline else {
            throw .timedOut("The registry could not read the topic \(RegistryRecord.topic) to its end in time.")
        }
        await readers.wait(until: .now + pause)
    }

    private func publish(_ image: RegistryImage?) {
        // The old image is released outside the lock.
        _ = published.withLock { exchange(&$0, with: image) }
        publicationCount.add(1, ordering: .releasing)
        readers.wakeAll()
    }

    // MARK: Changing

    /// - Parameter decide: Called again when another broker wrote first.
    /// - Returns: Its answer, and whether it changed anything.
    /// - Throws: `timedOut` when the change may have been stored; after any other refusal it was not.
    nonisolated func change<Answer>(
        until deadline: ContinuousClock.Instant,
        _ decide: @Sendable (RegistryImage) throws(RegistryRefusal) -> RegistryChange<Answer>
    ) async throws(RegistryRefusal) -> RegistryChange<Answer> {
        // Most registrations repeat a known schema: these neither wait for a turn nor hold one up.
        var image = try await latestImage(until: deadline)
        var change = try decide(image)
        guard !change.records.isEmpty else { return change }
        try await takeTurn()
        do throws(RegistryRefusal) {
            while !change.records.isEmpty {
                guard let end = try await append(change.records, at: image.position, until: deadline) else { break }
                image = try await self.image(reaching: end, until: deadline)
                change = try decide(image)
            }
        } catch {
            await endTurn()
            throw error
        }
        await endTurn()
        return change
    }

    /// - Returns: nil when the records are stored; else where the topic ends instead.
    private func append(
        _ records: [RegistryRecord], at position: Offset, until deadline: ContinuousClock.Instant
    ) async throws(RegistryRefusal) -> Offset? {
        guard ContinuousClock.now < deadline else {
            throw .timedOut("The change timed out behind other changes to the registry.")
        }
        if follower == nil { try await createTopic(until: deadline) }
        if let image, image.position > position { return image.position }
        let batch = records.map { record in
            ProducerRecord(
                topic: RegistryRecord.topic, partition: Self.partition.partition, key: SharedBytes(record.key.text),
                value: record.value.map { SharedBytes($0.text) })
        }
        do {
            _ = try await producer.append(batch, to: Self.partition, ifEndsAt: position)
        } catch {
            if let end = error.endOffset { return end }
            switch error.reason {
            case .refused("MESSAGE_TOO_LARGE"): throw .tooLarge("the change does not fit one batch of the topic.")
            case .refused: throw .storeFailed("The topic \(RegistryRecord.topic) refused the change: \(error)")
            default: throw .timedOut("The change may or may not be stored: \(error)")
            }
        }
        // The change is stored even if it cannot be read back in time; the next one is decided on it if it can.
        _ = try? await image(reaching: position + Int64(batch.count), until: deadline)
        return nil
    }

    private func takeTurn() async throws(RegistryRefusal) {
        guard turns.waitingCount < Self.waitingCountMax else {
            throw RegistryRefusal(code: 429, "Too many changes are waiting.")
        }
        await turns.begin()
    }

    private func endTurn() { turns.end() }

    // MARK: The topic

    /// A schema of the largest size fits, however many of its characters JSON has to escape.
    private static let topicConfigs = ["max.message.bytes": "\(8 << 20)"]

    private func createTopic(until deadline: ContinuousClock.Instant) async throws(RegistryRefusal) {
        do { try await admin.createStateTopic(RegistryRecord.topic, configs: Self.topicConfigs) } catch {
            throw .storeFailed("The topic \(RegistryRecord.topic) cannot be created: \(error)")
        }
        _ = try await latestImage(until: deadline)
    }

    /// Asks the active controller whether the topic exists, by validating its creation.
    ///
    /// - Throws: `timedOut` if there is no answer, because a registry that looks empty would mislead clients.
    private func controllerKnowsTopic() async throws(RegistryRefusal) -> Bool {
        let topic = Admin.NewTopic.with {
            ($0.name, $0.partitionCount, $0.replicationFactor) = (RegistryRecord.topic, 1, 1)
        }
        do {
            let outcomes = try await admin.createTopics([topic], validateOnly: true, ignoresPolicies: true)
            return outcomes.first?.error?.code == .alreadyExists
        } catch {
            throw .timedOut("The registry cannot find out whether the topic \(RegistryRecord.topic) exists: \(error)")
        }
    }

    /// A mirror or a client may have created the topic with a retention that would drop schemas.
    private func ensureCompaction() async throws {
        guard let topic = try await admin.describeTopics([RegistryRecord.topic]).first else { return }
        if topic.partitions.count > 1 { report("reads only partition 0 of the topic \(RegistryRecord.topic)") }
        guard topic.configs.contains(where: { $0.name == "cleanup.policy" && $0.value != "compact" }) else { return }
        report("sets cleanup.policy=compact on the topic \(RegistryRecord.topic), so that no schema expires")
        _ = try await admin.alterTopic(
            RegistryRecord.topic,
            configs: [.with { ($0.name, $0.operation, $0.value) = ("cleanup.policy", .set, "compact") }])
    }

    // MARK: Following

    /// Follows the topic that has the name now, from its beginning if that is another one than before.
    ///
    /// - Returns: Whether there is such a topic.
    @discardableResult
    private func followTopic() async -> Bool {
        let topic = await host.topicID(named: RegistryRecord.topic)
        guard !isClosed, topic != follower?.topic || topic == nil && image == nil else { return topic != nil }
        follower?.task.cancel()
        follower = topic.map { topic in (topic, Task { await follow(topic) }) }
        publish(topic == nil ? RegistryImage() : nil)
        return topic != nil
    }

    private nonisolated func follow(_ topic: TopicID) async {
        var image = RegistryImage()
        var trouble: String?
        do { try await ensureCompaction() } catch { report("cannot check the topic \(RegistryRecord.topic): \(error)") }
        while !Task.isCancelled {
            do {
                try await read(topic, into: &image)
            } catch {
                guard !Task.isCancelled, await followTopic(), !Task.isCancelled else { return }
                // An unclean election or a trim took records away: what is left is the truth.
                if (error as? ClientError)?.reason == .refused("OFFSET_OUT_OF_RANGE") { image = RegistryImage() }
                if exchange(&trouble, with: "\(error)") != "\(error)" {
                    report("cannot read the topic \(RegistryRecord.topic): \(error)")
                }
                try? await Task.sleep(for: .milliseconds(200))
            }
        }
    }

    /// Reads on until it fails or is cancelled.
    private nonisolated func read(_ topic: TopicID, into image: inout RegistryImage) async throws {
        var settings = ConsumerSettings()
        (settings.offsetReset, settings.requestMilliseconds) = (.none, 3_000)
        settings.fetchWaitMilliseconds = 2_000
        let ends = try await client.offsets(
            of: [Self.partition], at: .latest, isolationLevel: .readCommitted, withinMilliseconds: 3_000)
        let starts = try await client.offsets(of: [Self.partition], at: .earliest, withinMilliseconds: 3_000)
        let end = ends[Self.partition] ?? .zero
        image.position = max(image.position, starts[Self.partition] ?? .zero)
        let consumer = Consumer(client, settings: settings)
        await consumer.assign([Self.partition: image.position])
        // Closing also ends a long poll at once.
        let close: @Sendable () -> Void = { Task { try await consumer.close() } }
        defer { close() }
        while true {
            if image.position >= end { await publish(image, of: topic) }
            let records = try await withTaskCancellationHandler(
                operation: { try await consumer.poll() }, onCancel: close)
            for record in records { replay(record, into: &image) }
            image.position = await consumer.position(of: Self.partition) ?? image.position
        }
    }

    private nonisolated func replay(_ record: ConsumerRecord, into image: inout RegistryImage) {
        do {
            let read = try RegistryRecord.read(
                key: record.key?.array ?? [], value: record.value?.array, writtenAt: record.timestamp)
            if let read { image.replay(read) }
        } catch {
            report("skips offset \(record.offset) of the topic \(RegistryRecord.topic): \(error)")
        }
    }

    private func publish(_ image: RegistryImage, of topic: TopicID) async {
        // The consumer asks by name, so it may have read from a new topic of the same name.
        await followTopic()
        if follower?.topic == topic, !Task.isCancelled, image.position != self.image?.position { publish(image) }
    }
}
