// SPDX-License-Identifier: Apache-2.0

internal import Settings
internal import Shard

/// The memory of one shard's produce requests to topics that replicate through the object store.
///
/// They wait a hundred times longer than others. Within `queued.max.request.bytes`, one producer's requests would stop
/// the shard from reading any connection.
struct StoreRequests {
    private let byteCountMax: Int
    private var byteCount = 0

    init(of node: BrokerIdentity) { byteCountMax = Int(node.settings[.relayBufferBytes]) / 2 / node.shardCount }

    mutating func maybeHold(_ count: Int) -> Bool {
        guard byteCount + count <= byteCountMax else { return false }
        byteCount += count
        return true
    }

    mutating func release(_ count: Int) { byteCount -= count }
}
