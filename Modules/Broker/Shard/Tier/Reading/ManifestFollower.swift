// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import ObjectStorage
internal import Primitives
internal import Tiering

/// Gives readers a manifest for a partition whose folder another cluster writes.
///
/// The owner replaces and deletes what this cluster's pointer names. Its newest manifest then stands in, if that
/// continues the same history. `TierReader` serves nothing of it beyond the pointer's end.
final class ManifestFollower {
    typealias Reply = (Result<Manifest, TierFault>) -> Void
    private typealias Candidate = (name: ObjectName, byteCount: Int)

    /// The newest manifest may be a failed attempt that is being deleted.
    private static let candidateCountMax = 3

    private unowned let shard: BrokerShard
    private var searches: [PartitionID: [() -> Void]] = [:]

    init(shard: BrokerShard) { self.shard = shard }

    func abandon() { searches = [:] }

    /// The manifest of `pointer`, or its successor.
    func manifest(_ pointer: TierPointer, of partition: Partition, in folder: PartitionFolder, reply: @escaping Reply) {
        guard hasOtherWriter(partition) else { return shard.manifests.manifest(pointer, in: folder, reply: reply) }
        let load = { [self] (reply: @escaping Reply) in
            shard.manifests.manifest(partition.tier.successor ?? pointer, in: folder, reply: reply)
        }
        guard !partition.tier.mayBeSuperseded else { return search(partition, in: folder) { load(reply) } }
        load { [self] result in
            guard case .failure(.missing) = result else { return reply(result) }
            search(partition, in: folder) { load(reply) }
        }
    }

    private func hasOtherWriter(_ partition: Partition) -> Bool {
        guard shard.store?.standing != .reader else { return true }
        guard shard.image.storeClaim != 0, let tier = shard.image.tier(of: partition.id.topic) else { return false }
        return shard.image.horizon(of: partition.id.index, in: tier).predatesClaim
    }

    /// Looks for a newer successor, and then goes on whatever it has found.
    private func search(_ partition: Partition, in folder: PartitionFolder, then body: @escaping () -> Void) {
        guard let store = shard.store, let own = partition.tier.pointer else { return body() }
        searches[partition.id, default: []].append(body)
        guard searches[partition.id]?.count == 1 else { return }
        let done = { [self] (successor: TierPointer?) in
            if let successor, partition.tier.pointer == own { partition.tier.successor = successor }
            partition.tier.mayBeSuperseded = false
            for body in searches.removeValue(forKey: partition.id) ?? [] { body() }
        }
        // The owner may have written many objects since the pointer, so the listing begins at the last successor.
        let starts = [partition.tier.successor, own].compactMap { $0.map { folder.path(before: $0.manifestName) } }
        list(store, folder, after: starts[0], else: starts.dropFirst().first, []) { [self] candidates in
            choose(among: candidates, for: own, in: folder, done)
        }
    }

    private func list(
        _ store: ShardStore, _ folder: PartitionFolder, after last: String, else earlier: String?, _ found: [Candidate],
        _ reply: @escaping ([Candidate]) -> Void
    ) {
        store.list(folder.prefix, after: last) { [self] page in
            guard case .success(let objects) = page else { return reply([]) }
            guard let last = objects.last?.name else {
                guard found.isEmpty, let earlier else { return reply(found) }
                return list(store, folder, after: earlier, else: nil, [], reply)
            }
            let manifests = objects.filter { $0.name.hasSuffix(".manifest") }.compactMap { object in
                PartitionFolder.parse(object.name).map { Candidate($0.object, object.byteCount) }
            }
            list(store, folder, after: last, else: earlier, (found + manifests).suffix(Self.candidateCountMax), reply)
        }
    }

    private func choose(
        among candidates: [Candidate], for own: TierPointer, in folder: PartitionFolder,
        _ reply: @escaping (TierPointer?) -> Void
    ) {
        guard let (name, byteCount) = candidates.last, name != own.manifestName else { return reply(nil) }
        var successor = own
        (successor.epoch, successor.sequence, successor.manifestByteCount) = (name.epoch, name.sequence, byteCount)
        (successor.manifestNonce, successor.manifestChecksum) = (name.nonce, nil)
        shard.manifests.manifest(successor, in: folder) { [self] result in
            guard case .success(let manifest) = result, manifest.continues(historyEndingAt: own.end, in: own.lastEpoch)
            else { return choose(among: candidates.dropLast(), for: own, in: folder, reply) }
            successor.start = min(max(manifest.start, own.start), own.end)
            reply(successor)
        }
    }
}
