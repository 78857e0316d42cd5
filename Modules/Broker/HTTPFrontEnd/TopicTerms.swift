// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import Shard
internal import Synchronization
internal import Text

/// A topic as one metadata image has it, with the settings that bind its HTTP clients.
final class TopicTerms: Sendable {
    let topic: TopicImage
    let settings: PartitionSettings
    let subjects: RecordRequirements
    let origins: HTTPOrigins
    let keyFormat: KeyFormat
    /// Whether its keys are the percent-encoded groups of an aggregate.
    let isAggregate: Bool
    /// Whether that aggregate has yet to write its first totals.
    let isLoading: Bool
    /// Whether another cluster takes the topic's writes, and so may have keys that this one lacks.
    let isMirror: Bool
    /// How long compaction keeps a tombstone.
    let tombstoneMilliseconds: Int64
    /// If so, anonymous requests are refused, because a forger could otherwise leave out the signature.
    let hasSignedSender: Bool
    /// Where records without a key may go: the partitions that have a leader, or all if none has.
    let openPartitions: [Int]

    fileprivate init(_ topic: TopicImage, _ configs: EffectiveConfigs, in image: MetadataImage) {
        self.topic = topic
        settings = PartitionSettings(configs, topic: topic.name)
        subjects = RecordRequirements(of: topic.name, configs)
        origins = configs[.httpOrigins, of: topic.name]
        keyFormat = KeyFormat(setting: configs[.keyFormat, of: topic.name])
        isAggregate = configs[.isAggregate, of: topic.name]
        isLoading = configs[.isAggregateLoading, of: topic.name]
        isMirror = image.mirror(topic.id).map { $0.state != .writable } ?? false
        tombstoneMilliseconds = Int64(configs[.deleteRetentionMilliseconds, of: topic.name])
        hasSignedSender = SignedSender.exists(for: topic.name, in: image)
        let led = topic.partitions.indices.filter { topic.partitions[$0].leader != NodeID.none }
        openPartitions = led.isEmpty ? Array(topic.partitions.indices) : led
    }
}

/// The terms of recently used topics. Reading a topic's settings takes longer than the rest of a request.
final class RecentTopics: Sendable {
    /// The cache is emptied when it reaches this size.
    private static let countMax = 4_096

    private let entries = Mutex<[TopicID: (terms: TopicTerms, imageOffset: Offset)]>([:])

    /// A topic that does not exist allows no origin, so a client without a login cannot tell the two apart.
    func origins(of name: String, on home: Int, of shards: ShardSet) async -> HTTPOrigins {
        await shards.ask(home) { shard, reply in reply(self.terms(of: name, on: shard)?.origins ?? HTTPOrigins()) }
    }

    /// Nil if the shard's image has no such topic.
    func terms(of name: String, on shard: BrokerShard) -> TopicTerms? {
        guard let topic = shard.image.topic(named: name) else { return nil }
        let offset = shard.imageOffset
        if let entry = entries.withLock({ $0[topic.id] }), entry.imageOffset == offset { return entry.terms }
        let terms = TopicTerms(topic, shard.configs, in: shard.image)
        entries.withLock { entries in
            if entries.count >= Self.countMax { entries.removeAll() }
            entries[topic.id] = (terms, offset)
        }
        return terms
    }
}
