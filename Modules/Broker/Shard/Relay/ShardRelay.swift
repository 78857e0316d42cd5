// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
package import Primitives
internal import Replication
internal import Settings
internal import Synchronization
package import WireProtocol

/// What one shard counts of replication through the object store.
package struct RelayCounters: Sendable {
    /// Record bytes that followers were sent references to.
    package internal(set) var referencedByteCount: UInt64 = 0
    /// Record bytes that went over the network to followers that should get them through the store.
    package internal(set) var fallbackByteCount: UInt64 = 0
    package internal(set) var objectCount: UInt64 = 0
    package internal(set) var hedgeCount: UInt64 = 0
    /// Appends that were refused here because their object had left the cache.
    package internal(set) var missCount: UInt64 = 0
}

/// A broker sends batches over the network that should go through the object store.
package struct RelayDetour: Equatable, Sendable {
    package let since: Timestamp
    /// The latest one.
    package let reason: String
}

/// Brings batches to other brokers through the object store, which is cheaper than the network between zones.
///
/// A broker is sent a reference only after it has confirmed that the object is in its memory. So only the sender of a
/// batch ever waits for the store, and it can always send the bytes instead.
/// - SeeAlso: docs/contributing/internals/relay.md, docs/contributing/decisions/0070-replication-through-the-store.md
package final class ShardRelay {
    /// How long `acks=1` may wait for the followers. Kafka ignores such a request's timeout, so clients send any.
    static let leaderAcksMilliseconds: Int64 = 30_000
    /// Enough for a leader to check and write a batch.
    private static let uploadPauseMilliseconds: Int64 = 250

    /// How long a batch waits for the store. A follower's lag is measured across two such waits.
    let timeoutMilliseconds: Int64
    package internal(set) var counters = RelayCounters()
    private(set) lazy var loader = RelayLoader(shard: shard)
    private unowned let shard: BrokerShard
    /// Made on the controller's shard when it is first needed.
    private var shipper: RelayShipper?

    init(shard: BrokerShard) {
        self.shard = shard
        let configured = Int64(shard.node.settings[.relayTimeoutMilliseconds])
        timeoutMilliseconds = min(configured, shard.limits.replicaLagMilliseconds / 3)
    }

    /// Only the controller's shard knows it.
    package var detour: RelayDetour? { shipper?.detours.current }

    var isAvailable: Bool { shard.node.store != nil }

    /// Whether a topic replicates through the store while that is healthy.
    package func carries(_ topic: String) -> Bool {
        isAvailable && !InternalTopic.isInternal(topic) && shard.configs[.replicationPath, of: topic] == .store
    }

    /// Asks for the store's lease ahead of the first batch.
    func prepare() {
        shard.tell(BrokerShard.controllerShard) { $0.relay.startedShipper.seekLease() }
    }

    /// Uploads a batch, and has `readers` load its object. They may include this broker.
    ///
    /// - Parameter reply: Called once, within the timeout, and possibly before this returns. A later batch may be
    ///   answered first. A reader that is not among the receipt's holders has to be sent the bytes.
    func ship(
        _ pieces: [SharedBytes], of topic: TopicID, to readers: [NodeID], reply: @escaping (RelayReceipt?) -> Void
    ) {
        // A copy, because a small piece would keep a large receive buffer alive.
        let parcel = RelayShipper.Parcel(
            batch: SharedBytes(joining: pieces), topic: topic, readers: readers, time: shard.roundTime.wall)
        shard.ask(BrokerShard.controllerShard, { $0.relay.startedShipper.ship(parcel, reply: $1) }, then: reply)
    }

    /// Nil if the object is not, or no longer, in this broker's memory.
    func bytes(of reference: RelayReference) -> SharedBytes? {
        shard.node.store?.relayCache.withLock { $0.bytes(of: reference) }
    }

    /// Keeps a partition's leader from uploading a forwarded batch that this shard is about to append.
    ///
    /// - Parameter receipt: Nil if the store has failed the batch, which should not wait a second time. Uploads then
    ///   pause for a fixed time, because the leader may rewrite the batch and could not recognize it.
    func expectForwardedBatch(for partition: PartitionID, receipt: RelayReceipt?) {
        shard.tell(shard.shard(of: partition)) { owner in
            if let receipt {
                let deadline = owner.now.advanced(byMilliseconds: owner.relay.timeoutMilliseconds)
                owner.partitions[partition]?.leadership?.backlog?.offers.add(receipt, until: deadline)
                if let expecting = owner.partitions[partition] { owner.replicator.wake(expecting) }
            } else {
                let end = owner.now.advanced(byMilliseconds: ShardRelay.uploadPauseMilliseconds)
                owner.partitions[partition]?.leadership?.backlog?.uploadsResumeAt = end
            }
        }
    }

    /// The reader's end of `Replicas.loadRelayObject`.
    package func load(
        _ request: Replicas.LoadRelayObjectRequest, reply: @escaping (Replicas.LoadRelayObjectResponse) -> Void
    ) {
        loader.load(request) { failure in reply(.with { $0.failure = failure }) }
    }

    func abandon() { shipper = nil }

    private var startedShipper: RelayShipper {
        let started = shipper ?? RelayShipper(shard: shard)
        shipper = started
        return started
    }
}
