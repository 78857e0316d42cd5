// SPDX-License-Identifier: Apache-2.0

import Metadata
import ObjectStorage
import Primitives
import Shard

/// The object store of a `HandDrivenCluster`. Its requests for relay objects fail when told to.
final class HandDrivenStore {
    enum Fault: CaseIterable { case putHangs, putFails, getHangs, getMisses, getFlipsBit }

    /// The metadata of a cluster that may write to its store.
    static let ownership: [MetadataRecord] = [
        .storeOwnershipSet(StoreOwnership(tokens: [StoreOwnership.Token(1, at: Offset(1_000))]))
    ]

    var fault: Fault?
    /// How many more requests meet the fault.
    var faultCount = Int.max
    private(set) var objects: [String: SharedBytes] = [:]

    var relayObjectCount: Int { objects.keys.count { $0.hasPrefix(StoredObject.relayPrefix) } }

    /// It passes for private, so that no test waits for a lease.
    func nodeStore(of broker: NodeID, in cluster: HandDrivenCluster) -> NodeStore {
        NodeStore(location: "memory", isPrivate: true, worker: Worker(store: self, broker: broker, cluster: cluster))
    }

    /// Nil if the request hangs.
    fileprivate func outcome(of request: StoreRequest) -> StoreOutcome? {
        switch request {
        case .put(let name, let object):
            if strikes(.putHangs, name) { return nil }
            if strikes(.putFails, name) { return .failure(ObjectStoreFault(.away, "the store is down")) }
            objects[name] = SharedBytes(joining: object.parts)
        case .get(let name, let range):
            if strikes(.getHangs, name) { return nil }
            guard var bytes = objects[name]?.array, !strikes(.getMisses, name) else {
                return .failure(ObjectStoreFault(.missing, "there is no \(name)"))
            }
            if strikes(.getFlipsBit, name) { bytes[bytes.count - 1] ^= 1 }
            return .success(StoreAnswer(bytes: SharedBytes(Array(bytes[range ?? bytes.indices]))))
        default: break
        }
        return .success(StoreAnswer())
    }

    private func strikes(_ kind: Fault, _ name: String) -> Bool {
        guard fault == kind, faultCount > 0, name.hasPrefix(StoredObject.relayPrefix) else { return false }
        faultCount -= 1
        return true
    }
}

private struct Worker: StoreWorker, @unchecked Sendable {
    // Proof of @unchecked: a hand-driven cluster runs on one thread.
    let store: HandDrivenStore
    let broker: NodeID
    unowned let cluster: HandDrivenCluster

    func send(_ request: StoreRequest, for shard: Int, then: @escaping @Sendable (BrokerShard, StoreOutcome) -> Void) {
        if let outcome = store.outcome(of: request) { compute({ outcome }, for: shard, then: then) }
    }

    func compute<Value: Sendable>(
        _ work: @escaping @Sendable () -> Value, for shard: Int, then: @escaping @Sendable (BrokerShard, Value) -> Void
    ) {
        let asker: BrokerShard = cluster.broker(broker).shard
        cluster.post(to: broker) { if cluster.broker(broker).shard === asker { then(asker, work()) } }
    }
}
