// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// Bounds the memory from which the logs of all shards write directly.
///
/// A chunk counts until its last bytes are released, which a response or a write in flight can delay.
package final class ChunkBudget: Sendable {
    package let chunkByteCount: Int
    let blockByteCount: Int
    private let countMax: Int
    private let count = Atomic(0)

    /// The simulator scales chunks and blocks down. A block has at most half the size of a chunk.
    package init(byteCount: Int, chunkByteCount: Int = 512 << 10, blockByteCount: Int = 4096) {
        self.chunkByteCount = chunkByteCount
        self.blockByteCount = blockByteCount
        countMax = byteCount / chunkByteCount
    }

    /// Whether another log may begin to take chunks. The rest is for the logs that have begun, which need three each.
    package var admitsLog: Bool { count.load(ordering: .relaxed) < countMax / 3 }

    func take() -> ReadBuffer? {
        guard count.add(1, ordering: .relaxed).newValue <= countMax else {
            release()
            return nil
        }
        return ReadBuffer(count: chunkByteCount, alignment: blockByteCount, budget: self)
    }

    func release() { count.subtract(1, ordering: .relaxed) }
}
