// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MyelinClient
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// What the brokers say of a topic when a query begins.
struct TopicLook: Sendable {
    /// Stays the same while the registry has the same schemas.
    struct RegistryEnd: Equatable {
        static let topic = InternalTopic.schemas.firstPartition.topic

        private let topicID: TopicID
        private let offset: Offset?

        /// Nil if the registry's topic cannot be described.
        init?(_ log: Admin.TopicDescription) {
            guard log.error?.code == .notFound || log.error == nil && log.partitions.first?.error == nil else {
                return nil
            }
            (topicID, offset) = (log.topicID, log.partitions.first?.lastStableOffset)
        }
    }

    /// Stays the same while the registry has the same schemas, and they mean the same in the topic.
    struct RegistryMark: Equatable {
        let end: RegistryEnd
        let hasForeignIDs, awaitsSchemas: Bool
    }

    /// How often, and after what pause, it looks again whether a mirror's replicas have what its leaders had got.
    private static let replicationLookCount = 5, replicationPause = Duration.milliseconds(10)

    let topic: Admin.TopicDescription
    /// By partition, the last stable offset.
    private(set) var ends: [Offset]
    /// Nil if the registry's topic cannot be described.
    let registry: RegistryMark?
    /// Nil unless the topic follows a source.
    let link: LinkProgress?

    var partitions: [Admin.PartitionInfo] { topic.partitions }
    /// Of the leaders' logs.
    var byteCount: Int64 { partitions.reduce(0) { $0 + $1.byteCount } }

    init(at source: TailSource) async throws {
        var (topic, schemas) = try await Self.describe(source)
        var link: LinkProgress?
        if topic.followsSource {
            // The link's time holds only for offsets that are read after it.
            let progress = LinkProgress((try? await source.brokers.progress(ofMirror: topic.name)) ?? [])
            for look in 0..<(progress.completeTime == nil ? 0 : Self.replicationLookCount) {
                if look > 0 { try await Task.sleep(for: Self.replicationPause) }
                (topic, schemas) = try await Self.describe(source)
                if progress.isReached(by: topic.partitions.map(\.highWatermark)) { break }
            }
            link = progress
        }
        (self.topic, self.link) = (topic, link)
        ends = topic.partitions.map(\.lastStableOffset)
        registry = RegistryEnd(schemas).map {
            RegistryMark(end: $0, hasForeignIDs: topic.hasForeignSchemaIDs, awaitsSchemas: topic.awaitsSchemas)
        }
        // A new leader's high watermark can be behind what was committed. ListOffsets waits until it is not (KIP-207).
        let doubtful = partitions.indices.filter {
            partitions[$0].highWatermark < partitions[$0].logEndOffset && partitions[$0].leaderEpoch.rawValue > 0
        }
        guard !doubtful.isEmpty else { return }
        let latest = try await source.brokers.offsets(of: doubtful.map(partition), at: .latest)
        for index in doubtful { ends[index] = max(ends[index], latest[partition(index)] ?? .zero) }
    }

    private static func describe(_ source: TailSource) async throws
        -> (topic: Admin.TopicDescription, schemas: Admin.TopicDescription)
    {
        let described = try await source.brokers.describeTopics([source.topic.name, RegistryEnd.topic])
        guard described.count == 2, described[0].error?.code != .notFound,
            described[0].error != nil || described[0].topicID == source.topic.topicID
        else { throw TailRefusal.unreadable("the topic has been deleted") }
        if let error = described[0].error { throw error }
        if let broken = described[0].partitions.first(where: { $0.error != nil }) {
            throw TailRefusal.unreadable("partition \(broken.partition) cannot be read. 'myelin doctor' says why")
        }
        return (described[0], described[1])
    }

    func partition(_ index: Int) -> TopicPartition { TopicPartition(topic: topic.name, partition: .init(Int32(index))) }

    /// The number of offsets from these on.
    func distance(from starts: [Offset]) -> Int64 {
        zip(starts, ends).reduce(0) { $0 + max(0, $1.1.distance(from: $1.0)) }
    }
}
