// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// What a replica knows of damage to its log, beyond the ranges that the log itself records.
package struct ReplicaDamage {
    /// Notified when the log has damage.
    unowned(safe) var repairer: Repairer?
    /// Whether the log has damage that other replicas may not have. If so, this replica must not count as in sync.
    package internal(set) var isDoubtful = false
    /// The epoch whose leader has compacted the damaged range differently. Only a fresh copy of that leader's log can
    /// repair this replica.
    var unmendableIn: LeaderEpoch?
    /// The last truncation that this replica has refused.
    var conflict: LogConflict?
    /// Where the next search for missing segments begins.
    var nextSegmentToFind = Offset.zero
    package internal(set) var failedReads: FailedReads?
    /// The batches that the `ServedBatchCheck` verifies next.
    var lastServed: ServedBatches?

    /// Notes that the log has no damage left, because it was repaired or emptied.
    mutating func clear() { (isDoubtful, unmendableIn) = (false, nil) }
}
