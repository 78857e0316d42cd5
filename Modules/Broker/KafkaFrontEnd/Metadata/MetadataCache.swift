// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Shard

/// The encoded topics of one shard's current metadata, for the clients that ask at the same time, as after a failover.
final class MetadataCache {
    /// Nothing is kept for longer, so an idle broker holds no copy of its metadata.
    private static let lifetimeMilliseconds: Int64 = 10_000

    private struct Key: Hashable {
        let topic: TopicID
        let version: Int16
    }

    private unowned let shard: BrokerShard
    private var encoded: [Key: EncodedTopic] = [:]
    private var sorted: [TopicImage]?
    private var expiry: TimerID?

    init(shard: BrokerShard) { self.shard = shard }

    var topicsByName: [TopicImage] {
        if let sorted { return sorted }
        let topics = shard.image.topicsByName()
        sorted = topics
        expireLater()
        return topics
    }

    /// - Parameter encode: Must give the same result for every client.
    func topic(_ id: TopicID, version: Int16, encode: () -> EncodedTopic) -> EncodedTopic {
        let key = Key(topic: id, version: version)
        if let known = encoded[key] { return known }
        let topic = encode()
        encoded[key] = topic
        expireLater()
        return topic
    }

    /// Call this whenever the metadata changes.
    func clear() {
        if let expiry = expiry.take() { shard.cancel(expiry) }
        (encoded, sorted) = ([:], nil)
    }

    private func expireLater() {
        guard expiry == nil else { return }
        expiry = shard.schedule(afterMilliseconds: Self.lifetimeMilliseconds) { [self] in
            expiry = nil
            clear()
        }
    }
}
