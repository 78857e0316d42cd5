// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import Metadata
internal import Primitives
internal import StorageEngine

/// Puts into the metadata whose records a pass is about to remove. After a crash nothing else could tell.
package struct ErasureWitness: Sendable {
    static let obstacle = "no controller answers"

    private let order: String
    private let scope: ErasureScope

    package init(of order: String, in scope: ErasureScope) { (self.order, self.scope) = (order, scope) }

    /// - Parameter reply: Told whether the pass may go on; at once if the metadata knows all that it has found.
    func record(_ counts: CompactionCounts, on shard: BrokerShard, reply: @escaping (Bool) -> Void) {
        guard let progress = shard.image.erasure(order)?.progress,
            !counts.found.isSubset(of: progress.found(in: scope.name))
                || counts.hasDecodedMatch && !progress.hasDecodedMatch
        else { return reply(true) }
        let fact = ReportErasure.Fact.found(counts.found, in: scope.id, isDecoded: counts.hasDecodedMatch)
        shard.command(ReportErasure(order, fact)) { reply((try? $0.get()) != nil) }
    }
}
