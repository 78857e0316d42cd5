// SPDX-License-Identifier: Apache-2.0

public import AdminClient
internal import AdminProtocol
internal import FoundationEssentials
internal import Metering
public import MyelinClient
internal import Primitives
internal import Tables
internal import Usage
internal import WireProtocol

/// Usage cannot be told now.
public struct UsageUnavailable: Error, CustomStringConvertible {
    public let reason: String
    public var description: String { "usage is not known yet: \(reason)" }
}

/// Follows the topic `__usage` of one cluster into an SQLite file, and answers from there.
///
/// The file is only a sum of the topic's records. If it is deleted or damaged, it is built again from those that the
/// topic still holds.
/// - SeeAlso: docs/formats/usage.md
public actor UsageFollower {
    private static let partition = InternalTopic.usage.firstPartition
    /// How long a caller waits for the index to catch up.
    private static let waitSeconds = 5
    /// While the index catches up, it stores this often. Summing in memory meanwhile saves most of the writes.
    private static let storeSeconds = 30
    /// How often to check whether the topic was deleted and created again.
    private static let watchSeconds = 10

    private let path: String
    private let client: MyelinClient
    private let admin: AdminClient
    /// Nil until the file has been opened.
    private var index: UsageIndex?
    /// How far the index has read; nil until it has caught up with the topic for the first time.
    private var position: Offset?
    private var obstacle = "the topic __usage is still being read"
    private var isMetering = false

    public init(path: String, client: MyelinClient, admin: AdminClient) {
        self.path = path
        self.client = client
        self.admin = admin
    }

    /// Makes the brokers count, unless they do already.
    public func startMetering() async throws { if !isMetering { _ = try await topicID() } }

    /// Reads a snapshot. Once the index has caught up, it can be read even while the cluster is unreachable.
    ///
    /// - Throws: `UsageUnavailable` while the index is being built.
    public nonisolated func read<Value: Sendable>(
        _ body: @escaping @Sendable (UsageRows) throws -> Value
    ) async throws -> Value {
        let index = try await index(reaching: .zero)
        do {
            return try await index.read(body)
        } catch {
            guard TableIndex.isDamage(error) else { throw error }
            try await discardIndex()
            throw UsageUnavailable(reason: "its index was damaged, and is built again")
        }
    }

    /// Waits until the index has everything that the topic held when this was called.
    public func catchUp() async throws { _ = try await index(reaching: try await offset(at: .latest)) }

    private func index(reaching offset: Offset) async throws -> UsageIndex {
        let deadline = ContinuousClock.now + .seconds(Self.waitSeconds)
        while true {
            if let index, let position, position >= offset { return index }
            guard ContinuousClock.now < deadline else { throw UsageUnavailable(reason: obstacle) }
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    // MARK: Following

    /// Creates the topic if necessary, and follows it until an error occurs or the task is cancelled.
    ///
    /// - Parameter skipped: Called for a record that cannot be decoded.
    public func follow(skipped: @Sendable (String) -> Void) async throws {
        do {
            let topicID = try await topicID()
            let index = try index ?? UsageIndex(path: path)
            self.index = index
            try await follow(topicID, into: index, skipped: skipped)
        } catch {
            obstacle = TableIndex.text(of: error)
            // A `DecodeError` comes from the file, since the topic's records are skipped.
            if TableIndex.isDamage(error) || error is DecodeError { try discardIndex() }
            throw UsageUnavailable(reason: obstacle)
        }
    }

    private func follow(_ topicID: String, into index: UsageIndex, skipped: (String) -> Void) async throws {
        let (start, end) = (try await offset(at: .earliest), try await offset(at: .latest))
        var reader = try await UsageReader(index, of: topicID, holding: min(start, end)..<end)
        position = reader.position >= end ? reader.position : position.flatMap { $0 <= reader.position ? $0 : nil }
        var settings = ConsumerSettings()
        (settings.offsetReset, settings.isolationLevel) = (.none, .readUncommitted)
        let consumer = Consumer(client, settings: settings)
        await consumer.assign([Self.partition: reader.position])
        var (storedAt, watchedAt) = (ContinuousClock.now, ContinuousClock.now)
        do {
            while !Task.isCancelled, self.index === index {
                let records = try await consumer.poll()
                for record in records {
                    do throws(DecodeError) {
                        try reader.add(record.value ?? .empty, at: record.offset, storedAt: record.timestamp)
                    } catch {
                        skipped("offset \(record.offset) of __usage is not a usage report, and is skipped: \(error)")
                    }
                }
                if !records.isEmpty, reader.position >= end || storedAt + .seconds(Self.storeSeconds) < .now {
                    try await reader.store()
                    storedAt = .now
                    if reader.position >= end, self.index === index { position = reader.position }
                }
                guard watchedAt + .seconds(Self.watchSeconds) < .now else { continue }
                watchedAt = .now
                if !FileManager.default.fileExists(atPath: path) { try discardIndex() }
                if try await self.topicID() != topicID { break }
            }
            try await consumer.close()
        } catch {
            try? await consumer.close()
            throw error
        }
    }

    /// The id of `__usage`, which is created if it is missing.
    private func topicID() async throws -> String {
        var topic = try await admin.describeTopics([Self.partition.topic]).first
        if topic?.error?.code == .notFound {
            try await admin.startMetering()
            topic = try await admin.describeTopics([Self.partition.topic]).first
        }
        if let error = topic?.error { throw error }
        isMetering = true
        return "\(topic?.topicID ?? .zero)"
    }

    private func offset(at place: OffsetPlace) async throws -> Offset {
        try await client.offsets(of: [Self.partition], at: place, withinMilliseconds: 10_000)[Self.partition] ?? .zero
    }

    /// Reads in progress finish on the old file.
    private func discardIndex() throws {
        (index, position) = (nil, nil)
        try TableIndex.remove(path)
    }

    /// Call this after `follow` has returned.
    public func close() throws { try index?.close() }
}
