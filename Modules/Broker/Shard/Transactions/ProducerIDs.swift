// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import Primitives

/// Hands out producer ids from the blocks that the controller gives to one shard.
package final class ProducerIDs {
    private unowned let shard: BrokerShard
    private var unused: Range<Int64> = 0..<0
    private var waiting: [(Result<ProducerID, ProducerIDRefusal>) -> Void] = []

    init(shard: BrokerShard) { self.shard = shard }

    func abandon() { waiting = [] }

    /// Drops the rest of the block, because producers of a restored cluster may still have those ids.
    func discardUnused() { unused = 0..<0 }

    /// Fetches a block of producer ids in advance, so that producers can start while no controller is active.
    func prepare() {
        guard unused.isEmpty, waiting.isEmpty else { return }
        next { [self] result in
            // Put the id back, since no client has seen it.
            if case .success(let id) = result { unused = id.rawValue..<unused.upperBound }
        }
    }

    /// Allocates a unique producer id from this shard's block, and fetches a new block when that is used up.
    package func next(_ reply: @escaping (Result<ProducerID, ProducerIDRefusal>) -> Void) {
        if let id = unused.popFirst() { return reply(.success(ProducerID(id))) }
        waiting.append(reply)
        guard waiting.count == 1 else { return }
        shard.command(AllocateProducerIDs(broker: shard.node.id, epoch: shard.brokerEpoch)) { [self] result in
            let waiters = waiting
            waiting = []
            guard case .success(.success(let block)) = result else {
                for waiter in waiters { waiter(.failure(.unavailable)) }
                return
            }
            unused = block.first.rawValue..<block.end.rawValue
            for waiter in waiters { next(waiter) }
        }
    }
}

/// Why there is no producer id now; the client tries again.
package enum ProducerIDRefusal: Error {
    case unavailable
}
