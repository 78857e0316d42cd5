// SPDX-License-Identifier: Apache-2.0

package import Metadata
internal import Primitives

extension Erasure {
    /// What no cluster can vouch for.
    static let usualLimits = [
        "Backups and snapshots of disks, and the disks of brokers that have left the cluster.",
        "Blocks that a file system has freed, and memory that has not been used again.",
        "Older versions of objects, if the bucket keeps versions or is replicated.",
        "Copies that consumers have made, also in other topics.",
        "Topics in other clusters that mirrored an earlier topic of this name, or whose link was deleted earlier.",
        "Records that were written after the order, or that name a person only in another field.",
    ]

    /// What the certificate cannot vouch for, as the cluster is now. What is particular to this order comes first.
    package func limits(in image: MetadataImage) -> [String] {
        guard progress.finishedAt == nil else { return progress.limits }
        return sourceLimits(in: image) + mirrorLimits(in: image) + tierLimits(in: image) + progress.limits
            + Self.usualLimits
    }

    private func sourceLimits(in image: MetadataImage) -> [String] {
        order.scopes.compactMap { scope in
            guard let mirror = image.mirror(scope.id), mirror.link != order.origin?.link else { return nil }
            let cluster = image.link(named: mirror.link)?.sourceCluster ?? ""
            let other =
                "topic \(mirror.sourceTopic) at the source of link \(mirror.link)"
                + (cluster.isEmpty ? "" : " (cluster \(cluster))")
            switch mirror.state {
            case .mirroring, .takingOver:
                return "The \(other), and its records that \(scope.name) had not fetched at the time of the order."
            case .superseded, .savingTail: return "The \(other), which has taken over from \(scope.name)."
            case .writable:
                let clusters = progress.confirmations.map(\.cluster) + awaitedCopies(in: image).map(\.cluster)
                let isMirror = clusters.contains(cluster)
                return isMirror
                    ? nil : "The \(other), from which \(scope.name) has taken over, and which is not a mirror."
            }
        }
    }

    private func mirrorLimits(in image: MetadataImage) -> [String] {
        let awaited = awaitedCopies(in: image)
        return progress.copies.filter { copy in
            !awaited.contains { ($0.topic, $0.cluster, $0.link) == (copy.topic, copy.cluster, copy.link) }
                && !progress.places.contains { $0.cluster == copy.cluster && $0.topic == copy.name }
        }.map { "The topic \($0.name) in cluster \($0.cluster), which link \($0.link) mirrored and has not erased." }
    }

    private func tierLimits(in image: MetadataImage) -> [String] {
        // A folder with newer commits is left in the store when its topic is deleted, and the metadata forgets it.
        let unknown = "Objects that a former owner has left in the store; 'myelin tier list' shows them."
        let isClaimed = (image.storeOwnership?.claim ?? 0) != 0
        return (isClaimed ? [unknown] : [])
            + retiredTiers(in: image).compactMap { folder, retirement in
                retirement.remains.map {
                    "The objects of a deleted topic \($0.name) in the store (folder \(folder.id)), until they expire or "
                        + "'myelin tier purge \($0.name)' removes them."
                }
            }
    }
}
