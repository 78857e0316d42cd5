// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MyelinClient
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// What the brokers say of a topic when a query begins.
struct TopicLook: Sendable {
    /// Stays the same while the registry has the same schemas, and they mean the same in the topic.
    struct RegistryMark: Equatable {
        let topicID: TopicID
        let end: Offset?
        let hasForeignIDs, awaitsSchemas: Bool
    }

    let topic: Admin.TopicDescription
    /// By partition, the last stable offset.
    private(set) var ends: [Offset]
    /// Nil if the registry's topic cannot be described.
    let registry: RegistryMark?
    /// The ids of the erasure orders that reach the topic.
    let orders: Set<String>
    /// Whether the brokers still work on one of them.
    let isErasing: Bool

    var partitions: [Admin.PartitionInfo] { topic.partitions }
    /// Of the leaders' logs.
    var byteCount: Int64 { partitions.reduce(0) { $0 + $1.byteCount } }

    init(at source: TailSource) async throws {
        let name = source.topic.name
        async let listed = source.brokers.erasures([])
        let described = try await source.brokers.describeTopics([name, InternalTopic.schemas.firstPartition.topic])
        let reaching = try await listed.filter { $0.topic == name || $0.topics.contains(name) }
        guard described.count == 2, described[0].error?.code != .notFound,
            described[0].error != nil || described[0].topicID == source.topic.topicID
        else { throw TailRefusal.unreadable("the topic has been deleted") }
        let schemas = described[1]
        topic = described[0]
        if let error = topic.error { throw error }
        if let broken = topic.partitions.first(where: { $0.error != nil }) {
            throw TailRefusal.unreadable("partition \(broken.partition) cannot be read. 'myelin doctor' says why")
        }
        ends = topic.partitions.map(\.lastStableOffset)
        orders = Set(reaching.map(\.id))
        isErasing = reaching.contains { $0.stage == .erasing || $0.stage == .scanning }
        let isKnown = schemas.error?.code == .notFound || schemas.error == nil && schemas.partitions.first?.error == nil
        let mark = RegistryMark(
            topicID: schemas.topicID, end: schemas.partitions.first?.lastStableOffset,
            hasForeignIDs: topic.hasForeignSchemaIDs, awaitsSchemas: topic.awaitsSchemas)
        registry = isKnown ? mark : nil
        // A new leader's high watermark can be behind what was committed. ListOffsets waits until it is not (KIP-207).
        let doubtful = partitions.indices.filter {
            partitions[$0].highWatermark < partitions[$0].logEndOffset && partitions[$0].leaderEpoch.rawValue > 0
        }
        guard !doubtful.isEmpty else { return }
        let latest = try await source.brokers.offsets(of: doubtful.map(partition), at: .latest)
        for index in doubtful { ends[index] = max(ends[index], latest[partition(index)] ?? .zero) }
    }

    func partition(_ index: Int) -> TopicPartition { TopicPartition(topic: topic.name, partition: .init(Int32(index))) }

    /// The number of offsets from these on.
    func distance(from starts: [Offset]) -> Int64 {
        zip(starts, ends).reduce(0) { $0 + max(0, $1.1.distance(from: $1.0)) }
    }
}
