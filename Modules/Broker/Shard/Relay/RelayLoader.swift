// SPDX-License-Identifier: Apache-2.0

internal import ObjectStorage
internal import Primitives
internal import Replication
internal import Settings
internal import Synchronization
internal import WireProtocol

/// Downloads the relay objects that other brokers announce, into the cache that all shards of this broker share.
final class RelayLoader {
    /// An object's last batch may take it beyond its usual size.
    private static let objectByteCountMax: Int32 = 32 << 20
    /// An object stays for this many timeouts. A reference may wait for one at the broker that uploaded it, for one in
    /// the leader's checks, and for one behind the partition's earlier batches.
    private static let lifetimeTimeoutCount: Int64 = 3

    private unowned let shard: BrokerShard
    private let downloads: HedgedRequests
    private let cacheByteCountMax: Int

    init(shard: BrokerShard) {
        self.shard = shard
        downloads = HedgedRequests(shard: shard)
        cacheByteCountMax = shard.node.settings[.relayBufferBytes]
    }

    func load(_ request: Replicas.LoadRelayObjectRequest, reply: @escaping (_ failure: String?) -> Void) {
        guard let store = shard.store else { return reply("it has no myelin.store.url") }
        guard let name = RelayObjectName(request.path), (1...Self.objectByteCountMax).contains(request.byteCount),
            let secret = RelaySecret(request.secret)
        else {
            return reply("the request names no relay object")
        }
        downloads.send(until: shard.now.advanced(byMilliseconds: shard.relay.timeoutMilliseconds)) { done in
            Self.download(request, with: secret, from: store, reply: done)
        } reply: { [self] (result: Result<SharedBytes, ObjectStoreFault>) in
            switch result {
            case .failure(let fault): reply(fault.reason)
            case .success(let object):
                keep(object, as: name.key)
                reply(nil)
            }
        }
    }

    func keep(_ object: SharedBytes, as key: UInt64) {
        guard let store = shard.node.store else { return }
        store.relayCache.withLock { $0.insert(object, as: key, byteCountMax: cacheByteCountMax) }
        shard.schedule(afterMilliseconds: Self.lifetimeTimeoutCount * shard.relay.timeoutMilliseconds) {
            store.relayCache.withLock { $0.remove(key) }
        }
    }

    private static func download(
        _ request: Replicas.LoadRelayObjectRequest, with secret: RelaySecret, from store: ShardStore,
        reply: @escaping (Result<SharedBytes, ObjectStoreFault>) -> Void
    ) {
        store.get(request.path, 0..<Int(request.byteCount)) { result in
            guard case .success(let object) = result else { return reply(result) }
            store.compute({ secret.decrypt(object) }) { (content: SharedBytes?) in
                guard let content else { return reply(.failure(ObjectStoreFault(.away, "\(request.path) is damaged"))) }
                reply(.success(content))
            }
        }
    }
}
