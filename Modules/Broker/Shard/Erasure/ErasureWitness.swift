// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import Metadata
internal import Primitives
internal import Settings
internal import StorageEngine

/// Puts into the metadata whose records a pass is about to remove, and their keys in a compacted partition.
/// After a crash nothing else could tell.
package struct ErasureWitness: Sendable {
    static let obstacle = "the controller has not recorded what was found"

    private let order: String
    private let scope: ErasureScope
    /// Nil unless the pass collects the keys of a compacted partition.
    private var partition: PartitionIndex?

    package init(of order: String, in scope: ErasureScope) { (self.order, self.scope) = (order, scope) }

    /// The witness of one partition, and the rule that collects what it has to know there.
    func observing(_ partition: Partition, by rule: ErasureRule, in image: MetadataImage) -> (Self, ErasureRule) {
        guard partition.settings.compacts, image.supports(.erasedKeys), rule.decoder != nil,
            let order = image.erasure(order)?.order, order.mayUncoverValues(in: scope)
        else { return (self, rule) }
        var (witness, rule) = (self, rule)
        witness.partition = partition.id.index
        (rule.keys.areCollected, rule.keys.hasRoom) = (true, order.erasedKeyCount < ErasedKey.countMax)
        rule.keys.erased = witness.recordedKeys(in: image)
        return (witness, rule)
    }

    /// - Parameter reply: Told whether the pass may go on; at once if the metadata knows all that it has found.
    func record(_ counts: CompactionCounts, on shard: BrokerShard, reply: @escaping (Bool) -> Void) {
        let keys = unrecordedKeys(among: counts, in: shard.image)
        guard !keys.isEmpty else { return recordSubjects(counts, on: shard, reply: reply) }
        let fact = ReportErasure.Fact.foundKeys(Array(keys.prefix(ErasedKey.countMax)), in: scope.id)
        shard.command(ReportErasure(order, fact)) { _ in
            // If the order had no room for all keys, the next attempt leaves the records of the others.
            guard unrecordedKeys(among: counts, in: shard.image).isEmpty else { return reply(false) }
            recordSubjects(counts, on: shard, reply: reply)
        }
    }

    private func recordedKeys(in image: MetadataImage) -> [UInt128: Offset] {
        let keys = image.erasure(order)?.order.scopes.first { $0.id == scope.id }?.erasedKeys
        return partition.flatMap { keys?.offsets(in: $0) } ?? [:]
    }

    /// Ascending by offset, so that all replicas fill an order with the same keys.
    private func unrecordedKeys(among counts: CompactionCounts, in image: MetadataImage) -> [ErasedKey] {
        guard let partition, !counts.erasedKeys.isEmpty else { return [] }
        let recorded = recordedKeys(in: image)
        return counts.erasedKeys.filter { hash, offset in recorded[hash].map { $0 < offset } ?? true }
            .map { ErasedKey($0.key, in: partition, at: $0.value) }.sorted { $0.offset < $1.offset }
    }

    private func recordSubjects(_ counts: CompactionCounts, on shard: BrokerShard, reply: @escaping (Bool) -> Void) {
        guard let progress = shard.image.erasure(order)?.progress,
            !counts.found.isSubset(of: progress.found(in: scope.name))
                || counts.hasDecodedMatch && !progress.hasDecodedMatch
        else { return reply(true) }
        let fact = ReportErasure.Fact.found(counts.found, in: scope.id, isDecoded: counts.hasDecodedMatch)
        shard.command(ReportErasure(order, fact)) { reply((try? $0.get()) != nil) }
    }
}
