// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Synchronization
internal import WireProtocol

/// The cluster of one environment, from which a worker reads topics.
final class SourceCluster: Sendable {
    static let callMilliseconds: Int64 = 10_000
    /// One question about more topics would keep a broker's shards from their clients for too long.
    private static let topicCountMax = 100

    let environment: String
    let brokers: any SourceBrokers
    let runtime: any WorkerRuntime
    let orders = OrderWatch()
    /// Why the last `look` failed. Rounds fail with it at once, so that other clusters' tables do not wait for them.
    let outage = Mutex<RPCError?>(nil)

    init(_ brokers: any SourceBrokers, of environment: String, runtime: any WorkerRuntime) {
        self.brokers = brokers
        self.environment = environment
        self.runtime = runtime
    }

    /// The `mark` of each of these topics that can be found.
    func look(at topics: [String]) async -> [String: Int] {
        do {
            try await brokers.learnBrokers()
            outage.withLock { $0 = nil }
        } catch {
            outage.withLock { $0 = error }
            return [:]
        }
        return await marks(of: topics)
    }

    /// Like `look`, but it asks the brokers that are known already, and does not update `outage`.
    func marks(of topics: [String]) async -> [String: Int] {
        var marks: [String: Int] = [:]
        for first in stride(from: 0, to: topics.count, by: Self.topicCountMax) {
            do {
                let partitions = try await brokers.partitions(of: Array(topics[first...].prefix(Self.topicCountMax)))
                for (topic, own) in Dictionary(grouping: partitions, by: \.topic) { marks[topic] = Self.mark(of: own) }
            } catch {
                // The rounds of the topics without a mark find out which one is missing, or what else is wrong.
                guard error.code == .notFound else { break }
            }
        }
        return marks
    }

    private func describe(_ names: [String]) async throws -> [Admin.TopicDescription] {
        var topics: [Admin.TopicDescription] = []
        for first in stride(from: 0, to: names.count, by: Self.topicCountMax) {
            topics += try await brokers.describeTopics(Array(names[first...].prefix(Self.topicCountMax)))
        }
        return topics
    }

    func existingTopics(_ names: [String]) async throws -> [Admin.TopicDescription] {
        let topics = try await describe(names)
        if let error = topics.compactMap(\.error).first(where: { $0.code != .notFound }) { throw error }
        return topics.filter { $0.error == nil }
    }

    /// The names of all tables and links that have present or former copies.
    func copyNames() async throws -> Set<String> {
        let status = try await brokers.linkStatus(.with { $0.skipsProgress = true })
        return Set((status.copies + status.formerCopies.map(\.copy)).map(\.link))
    }

    /// When the links that bring a topic's schemas had last copied all of them; nil if there is no such link.
    func timeOfCopiedSchemas(for topic: Admin.TopicDescription) async throws -> Timestamp? {
        // A topic that is no mirror itself holds copies of one, such as dead letters.
        var request = Admin.LinkStatusRequest()
        request.names = topic.mirror.map { [$0.link] } ?? []
        request.topics = [topic.name]
        return try await brokers.linkStatus(request).links
            .filter { $0.state != .idle && $0.parts.contains("schemas") }
            .map { link in link.duties.first { $0.duty == "schemas" }?.successTime ?? Timestamp.none }
            .min()
    }

    /// The `outline` of each of these topics.
    func outlines(of topics: [String]) async throws -> [String: Int] {
        guard !topics.isEmpty else { return [:] }
        let position = try await brokers.registry.latest().position
        var outlines: [String: Int] = [:]
        for topic in try await describe(topics) {
            outlines[topic.name] = Self.outline(of: topic, registryPosition: position)
        }
        return outlines
    }

    /// A number that stays the same while a topic has the same settings and copies, and the registry the same schemas.
    static func outline(of topic: Admin.TopicDescription, registryPosition: Offset?) -> Int {
        var hasher = Hasher()
        hasher.combine(topic.configs.map(\.value))
        hasher.combine(topic.copies.map(\.link))
        hasher.combine(registryPosition)
        return hasher.finalize()
    }

    /// Visits the records of one fetch with their leader epochs, and returns the offset of the next.
    func read(
        _ topic: Admin.TopicDescription, partition index: Int, at offset: Offset, _ visit: (Record, LeaderEpoch) -> Void
    )
        async throws -> Offset
    {
        let (batches, next) = try await fetch(topic, partition: index, at: offset, byteCountMax: 4 << 20)
        let decompressor = Decompressor()
        for batch in batches where !batch.header.isEmpty {
            var records = try? Records(batch, using: decompressor)
            while let record = try? records?.next() { visit(record, batch.header.partitionLeaderEpoch) }
        }
        return next
    }

    /// Reads at least one batch, and returns the committed ones.
    func fetch(_ topic: Admin.TopicDescription, partition index: Int, at offset: Offset, byteCountMax: Int) async throws
        -> (batches: [Batch], next: Offset)
    {
        let partition = TopicPartition(topic: topic.name, partition: .init(Int32(index)))
        let deadline = runtime.now + .milliseconds(Self.callMilliseconds)
        // Tiered storage takes a moment.
        while runtime.now <= deadline {
            let answer = await brokers.continuations(
                of: [(partition, ReadPosition(offset: offset, epoch: .none))], in: topic.topicID,
                byteCountMax: byteCountMax)[
                    partition]
            if case .refused(let error)? = answer { throw error }
            guard case .batches(let batches, let next)? = answer, next.offset > offset else { continue }
            return (batches, next.offset)
        }
        throw ClientError(.timedOut, "\(partition) supplies no records at offset \(offset)")
    }

    /// A number that stays the same while a topic has no new record, partition, leader or id.
    static func mark(of partitions: [Admin.PartitionInfo]) -> Int {
        var hasher = Hasher()
        for partition in partitions {
            hasher.combine([partition.highWatermark.rawValue, Int64(partition.leaderEpoch.rawValue)])
            hasher.combine(partition.error == nil ? partition.topicID : nil)
        }
        return hasher.finalize()
    }
}
