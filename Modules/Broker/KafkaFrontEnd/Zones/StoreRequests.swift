// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

/// The memory of one shard's produce requests to topics that replicate through the object store.
///
/// They wait a hundred times longer than others. Within `queued.max.request.bytes`, one producer's requests would stop
/// the shard from reading any connection.
struct StoreRequests {
    private let byteCountMax: Int
    private var byteCount = 0
    /// Whether each topic that was written since the metadata last changed uses the store.
    private var usesStore: [TopicID: Bool] = [:]

    init(of node: BrokerIdentity) { byteCountMax = Int(node.settings[.relayBufferBytes]) / 2 / node.shardCount }

    /// Whether a request with these parts waits for the store.
    mutating func include(_ parts: [ProducedRecords], on shard: BrokerShard) -> Bool {
        var previous: TopicID?
        for position in parts.indices {
            guard let topic = parts[position].resolved.id?.topic, topic != previous else { continue }
            if include(topic, on: shard) { return true }
            previous = topic
        }
        return false
    }

    mutating func include(_ topic: TopicID, on shard: BrokerShard) -> Bool {
        if let known = usesStore[topic] { return known }
        let found = shard.image.topic(topic).map { shard.relay.carries($0.name) } ?? false
        usesStore[topic] = found
        return found
    }

    mutating func forgetTopics() { usesStore = [:] }

    mutating func maybeHold(_ count: Int) -> Bool {
        guard byteCount + count <= byteCountMax else { return false }
        byteCount += count
        return true
    }

    mutating func release(_ count: Int) { byteCount -= count }
}
