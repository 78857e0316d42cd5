// SPDX-License-Identifier: Apache-2.0

public import AdminClient
internal import AdminProtocol
internal import FoundationEssentials
public import MyelinClient
internal import Primitives
internal import RecordBatch
internal import WireProtocol

/// Rows that several processes read, search and change: the newest record of each key in a compacted topic.
///
/// A record's key is `kind/id` and its value is a JSON object. Each process copies the topic into its own SQLite file
/// and reads from there. A change is decided on a snapshot of the rows and written as one batch, but only if the topic
/// still ends at that snapshot's offset; otherwise it is decided again. Changes are therefore serialized without locks,
/// even if a process dies.
/// - SeeAlso: docs/formats/tables.md
public actor Table {
    /// The name of the record header that holds the id of the record's change.
    private static let changeHeader = "change"
    /// How long to wait before retrying when the topic does not exist or cannot be read.
    private static let retryMilliseconds = 500

    private let settings: TableSettings
    private let client: MyelinClient
    private let admin: AdminClient
    private let producer: Producer
    private let index: TableIndex
    private let report: @Sendable (String) -> Void
    private let partition: TopicPartition

    private var following: Task<Void, Never>?
    /// How far the topic has been read; nil until the index has caught up with it.
    private var position: Offset?
    private var hasTopic = false
    /// Why the topic cannot be read; nil while it can.
    private var trouble: String?
    private var isIndexDamaged = false
    private var isClosed = false
    /// Woken when `position` advances.
    private let readers = Waiters()
    /// Serializes this process's changes, so that they do not conflict with each other in the topic.
    private let turns = Turns()

    /// Opens the index; `start` begins to follow the topic.
    ///
    /// - Parameters:
    ///   - admin: Creates the topic when the first row is written.
    ///   - report: Receives the reason why the topic cannot be read, once for each outage or new reason.
    public init(
        _ settings: TableSettings, client: MyelinClient, admin: AdminClient,
        report: @escaping @Sendable (String) -> Void
    ) throws {
        self.settings = settings
        self.client = client
        self.admin = admin
        self.report = report
        partition = TopicPartition(topic: settings.topic, partition: PartitionIndex(0))
        var producing = ProducerSettings()
        producing.deliveryMillisecondsMax = settings.changeMilliseconds
        producing.requestMilliseconds = settings.changeMilliseconds
        producer = Producer(client, settings: producing)
        index = try TableIndex(settings)
    }

    public func start() {
        precondition(following == nil, "the table \(settings.topic) is followed already")
        following = Task { await follow() }
    }

    public func close() async {
        isClosed = true
        following?.cancel()
        await following?.value
        await producer.close()
        readers.wakeAll()
        do { try index.close() } catch { report("the index \(settings.indexPath) could not be closed: \(error)") }
    }

    // MARK: Reading

    /// Reads a snapshot of the rows. It includes this process's changes; those of others appear within milliseconds.
    ///
    /// Waits while the index is being built. A complete index is readable even while the topic is not.
    public nonisolated func read<Value: Sendable>(
        _ body: @escaping @Sendable (TableRows) throws -> Value
    ) async throws -> Value {
        let deadline = ContinuousClock.now + .milliseconds(settings.changeMilliseconds)
        while true {
            do {
                if let value = try await index.read(body) { return value }
            } catch {
                guard TableIndex.isDamage(error), ContinuousClock.now < deadline else { throw error }
                await replaceIndex()
            }
            try await reach(.zero, until: deadline)
        }
    }

    /// Waits until the index has everything that the topic held when this was called.
    public func catchUp() async throws {
        let deadline = ContinuousClock.now + .milliseconds(settings.changeMilliseconds)
        try await reach(try await end(), until: deadline)
    }

    // MARK: Changing

    /// Runs `decide` on a snapshot of the rows and writes its change atomically.
    ///
    /// - Parameter decide: Returns the change to write and the caller's result. It is called again if another process
    ///   wrote first. An error that it throws is rethrown once the snapshot is known to have been current.
    /// - Throws: `TableError.unknownOutcome` when the change may have been written; after any other error it was not.
    public func change<Answer: Sendable>(
        _ decide: @escaping @Sendable (TableRows) throws -> (TableChange, Answer)
    ) async throws -> Answer {
        let deadline = ContinuousClock.now + .milliseconds(settings.changeMilliseconds)
        await turns.begin()
        defer { turns.end() }
        var lost: [LostWrite<Answer>] = []
        do {
            return try await change(decide, until: deadline, &lost)
        } catch {
            guard lost.isEmpty else { throw TableError.unknownOutcome(topic: settings.topic) }
            throw error
        }
    }

    /// A write whose response was lost. If it is stored at all, possibly later, it is stored at `position`.
    private struct LostWrite<Answer: Sendable> {
        let change: String
        let position: Offset
        let answer: Answer
    }

    private func change<Answer: Sendable>(
        _ decide: @escaping @Sendable (TableRows) throws -> (TableChange, Answer),
        until deadline: ContinuousClock.Instant,
        _ lost: inout [LostWrite<Answer>]
    ) async throws -> Answer {
        while true {
            try await reach(.zero, until: deadline)
            guard ContinuousClock.now < deadline else { throw timedOut("other processes kept changing the table") }
            guard let snapshot = try await self.snapshot(for: lost.map(\.change), decide) else { continue }
            if let stored = lost.first(where: { snapshot.known.contains($0.change) }) {
                lost = []
                return stored.answer
            }
            // Other records have taken these positions, so these writes can no longer succeed.
            lost.removeAll { $0.position < snapshot.position }
            guard case .success(let (change, answer)) = snapshot.value, !change.rows.isEmpty else {
                let end = try await end()
                if end > snapshot.position {
                    try await reach(end, until: deadline)
                } else if lost.isEmpty {
                    return try snapshot.value.get().1
                } else {
                    await pause()
                }
                continue
            }
            if !hasTopic { try await createTopic() }
            let id = UUID().uuidString
            switch try await append(records(of: change, id), at: snapshot.position) {
            case .stored(let end):
                lost = []
                // The change is stored, so it succeeds even if it cannot be read back in time.
                try? await reach(end, until: deadline)
                return answer
            case .moved(let end): try await reach(end, until: deadline)
            case .unknown: lost.append(LostWrite(change: id, position: snapshot.position, answer: answer))
            }
        }
    }

    /// Runs `decide` on a snapshot of the rows; nil if the index must be built first.
    private func snapshot<Decision: Sendable>(
        for changes: [String], _ decide: @escaping @Sendable (TableRows) throws -> Decision
    ) async throws -> TableIndex.Snapshot<Result<Decision, any Error>>? {
        do {
            return try await index.snapshot(for: changes) { rows -> Result<Decision, any Error> in
                let decision = Result { try decide(rows) }
                if case .failure(let error) = decision, TableIndex.isDamage(error) { throw error }
                return decision
            }
        } catch {
            guard TableIndex.isDamage(error) else { throw error }
            replaceIndex()
            return nil
        }
    }

    /// The outcome of a conditional append.
    private enum Appending {
        case stored(end: Offset)
        /// Another process has written meanwhile.
        case moved(end: Offset)
        /// The answer was lost.
        case unknown
    }

    private func append(_ records: [ProducerRecord], at position: Offset) async throws(ClientError) -> Appending {
        do throws(ClientError) {
            let first = try await producer.append(records, to: partition, ifEndsAt: position)
            return .stored(end: first + Int64(records.count))
        } catch {
            if let end = error.endOffset { return .moved(end: end) }
            switch error.reason {
            case .refused, .invalidArgument: throw error
            default: return .unknown
            }
        }
    }

    private func records(of change: TableChange, _ id: String) -> [ProducerRecord] {
        change.rows.map { row in
            ProducerRecord(
                topic: settings.topic, partition: partition.partition, key: SharedBytes("\(row.kind)/\(row.id)"),
                value: row.document.map { SharedBytes($0) },
                headers: [RecordHeader(key: SharedBytes(Self.changeHeader), value: SharedBytes(id))])
        }
    }

    /// The topic's end offset; 0 if the topic does not exist yet.
    private func end() async throws -> Offset {
        if !hasTopic, try await findTopic() == nil { return .zero }
        return try await client.offsets(
            of: [partition], at: .latest, withinMilliseconds: settings.changeMilliseconds)[partition] ?? .zero
    }

    private func findTopic() async throws -> TopicID? {
        guard let topic = try await admin.describeTopics([settings.topic]).first else { return nil }
        guard let error = topic.error else { return topic.topicID }
        guard error.code == .notFound else { throw error }
        return nil
    }

    /// Creates the topic. It is not an error if another process creates it first.
    private func createTopic() async throws {
        try await admin.createStateTopic(settings.topic, configs: ["delete.retention.ms": "86400000"])
        hasTopic = true
    }

    // MARK: Following

    private func follow() async {
        while !Task.isCancelled {
            do {
                if isIndexDamaged || index.isMissing { try index.replace() }
                isIndexDamaged = false
                if let topic = try await findTopic() {
                    hasTopic = true
                    try await follow("\(topic)")
                } else {
                    // Nothing was written yet.
                    _ = try await index.begin(with: "", endingAt: .zero, at: now)
                    advance(to: .zero)
                }
            } catch {
                (position, hasTopic) = (nil, false)
                guard !Task.isCancelled else { return }
                if TableIndex.isDamage(error) { isIndexDamaged = true }
                let reason = TableIndex.text(of: error)
                if trouble != reason { report("topic \(settings.topic) cannot be read: \(reason)") }
                trouble = reason
            }
            await pause()
        }
    }

    private func pause() async { try? await Task.sleep(for: .milliseconds(Self.retryMilliseconds)) }

    /// Follows the topic until an error occurs or the task is cancelled.
    private func follow(_ topicID: String) async throws {
        position = nil
        let end = try await end()
        let next = try await index.begin(with: topicID, endingAt: end, at: now)
        if next == end { advance(to: next) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.consume(from: next, completeAt: end) }
            group.addTask { try await self.watch(topicID) }
            // Both tasks run until they fail or are cancelled.
            _ = try await group.next()
        }
    }

    private func consume(from start: Offset, completeAt end: Offset) async throws {
        var reading = ConsumerSettings()
        reading.offsetReset = .none
        reading.isolationLevel = .readUncommitted
        reading.requestMilliseconds = settings.changeMilliseconds
        let consumer = Consumer(client, settings: reading)
        await consumer.assign([partition: start])
        var next = start
        do {
            while !Task.isCancelled {
                let records = try await consumer.poll()
                guard !isIndexDamaged, !index.isMissing else { throw TableInterruption.indexLost }
                guard let position = await consumer.position(of: partition), position != next else { continue }
                next = position
                try await index.apply(records.compactMap(Self.row), upTo: next, isComplete: next >= end, at: now)
                if next >= end { advance(to: next) }
            }
            try await consumer.close()
        } catch {
            try? await consumer.close()
            position = nil
            if (error as? ClientError)?.reason == .refused("OFFSET_OUT_OF_RANGE") { try await index.clear() }
            throw error
        }
    }

    /// Throws if the topic was deleted or re-created. Offsets cannot reveal that, since a new topic may be just as
    /// long.
    private func watch(_ topicID: String) async throws {
        while true {
            try await Task.sleep(for: .milliseconds(settings.watchMilliseconds))
            do {
                guard try await findTopic().map({ "\($0)" }) == topicID else { throw TableInterruption.topicReplaced }
                if position != nil { try await index.markUpToDate(at: now) }
            } catch let error as RPCError {
                // This node is unreachable, but the topic may still be readable from others.
                guard error.code != .cancelled else { throw error }
            }
        }
    }

    /// Makes the task that follows the topic start over with an empty index.
    private func replaceIndex() { (isIndexDamaged, position) = (true, nil) }

    private var now: Timestamp { Timestamp(Int64(Date().timeIntervalSince1970 * 1000)) }

    /// Returns nil for a record whose key is not of the form `kind/id`.
    private static func row(_ record: ConsumerRecord) -> FollowedRow? {
        guard let key = record.keyText, let slash = key.firstIndex(of: "/") else { return nil }
        let change = record.headers.first { $0.key == SharedBytes(changeHeader) }?.value
        return FollowedRow(
            kind: String(key[..<slash]), id: String(key[key.index(after: slash)...]), document: record.valueText,
            change: change.map { unsafe $0.withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) } },
            offset: record.offset)
    }

    private func advance(to offset: Offset) {
        guard !isIndexDamaged else { return }
        (position, trouble) = (offset, nil)
        readers.wakeAll()
    }

    private func reach(_ offset: Offset, until deadline: ContinuousClock.Instant) async throws {
        while !isClosed {
            if let position, position >= offset { return }
            guard ContinuousClock.now < deadline else { throw timedOut("it could not be read up to offset \(offset)") }
            await readers.wait(until: deadline)
        }
        throw TableError.closed
    }

    private func timedOut(_ reason: String) -> TableError {
        .timedOut(topic: settings.topic, because: trouble ?? reason)
    }
}

/// Why following the topic must start over.
private enum TableInterruption: Error, CustomStringConvertible {
    case indexLost
    case topicReplaced

    var description: String {
        switch self {
        case .indexLost: "its index was deleted or is damaged, and is built again"
        case .topicReplaced: "it was deleted; a new topic of this name will be read from the start"
        }
    }
}
