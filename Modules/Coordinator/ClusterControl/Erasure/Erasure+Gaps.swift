// SPDX-License-Identifier: Apache-2.0

package import Metadata
internal import Primitives

extension Erasure {
    /// Whether the store has yet to lose a discarded folder of one of the order's topics.
    package func awaitsRemovals(in image: MetadataImage) -> Bool {
        retiredTiers(in: image).contains { $0.retirement.remains == nil }
    }

    /// Whether only the search of the object store is left to do in this cluster. It comes last, because every
    /// deletion before it leaves a version behind.
    package func awaitsStoreSearch(in image: MetadataImage) -> Bool {
        progress.stage == .running && progress.round > 1 && !progress.hasFound && progress.deletedVersionCount == nil
            && image.allowsRecovery && image.brokers().contains { $0.store != nil } && !awaitsRemovals(in: image)
            && debts(in: image).isEmpty
    }

    /// The places that the order has not cleaned, as the cluster is now.
    package func gaps(in image: MetadataImage) -> [ErasureGap] { progress.gaps }
}
