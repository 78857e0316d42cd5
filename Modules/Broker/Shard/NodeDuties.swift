// SPDX-License-Identifier: Apache-2.0

package import ControllerNode
package import Metadata
internal import Primitives
internal import StorageEngine

/// What a broker has once and not for each shard. It belongs to `BrokerShard.controllerShard`.
package final class NodeDuties {
    /// Present in a standalone node, which runs its own controller.
    package var controller: MetadataController? {
        didSet {
            mayControllerBeDue = true
            controller?.quorum.scheduleChanged = { [weak self] in self?.mayControllerBeDue = true }
        }
    }
    /// The way to the active controller.
    package var controllerPort: (any ControllerPort)?
    /// Keeps the broker registered with the cluster.
    package var membership: Membership?
    /// Nil in a standalone node.
    package var clientNetwork: (any ClientNetwork)?
    /// Present if `log.cleaner.enable` is true.
    package internal(set) var cleaner: Cleaner?
    /// Called when every shard has applied new metadata. It wakes the keeper of links.
    package var metadataPublished: ((MetadataImage) -> Void)?
    /// Reads and writes for compaction and erasure.
    package internal(set) var cleanerWorker: (any CompactionWorker)?
    /// Called after each publication of metadata that has an open order of erasure.
    package var erasuresAreOpen: (() -> Void)?
    /// What the latest publications have changed.
    package internal(set) var journal = MetadataJournal()
    /// The term of the last record in the published metadata.
    var metadataTerm = Term.zero
    /// The offset of the first record that not all replicas of all shards reflect yet.
    var appliedOffset = Offset.zero
    /// The contents and health of the data folder.
    var logDirectory: LogDirectory?
    /// Present once the data folder has been opened.
    var witness: WitnessKeeper?
    /// Removes the objects of deleted topics. Made when the first of them appears.
    private var tierJanitor: TierJanitor?
    /// Present in a broker with an object store.
    private var relayJanitor: RelayJanitor?
    /// Made when the object store is first needed.
    private var lease: LeaseDriver?
    /// Whether a round of the tenants' quotas is scheduled or under way.
    var runsQuotaRounds = false
    /// The deadline of the timer that is set to wake the controller.
    private var controllerDeadline: Instant?
    /// Spares most rounds the questions to the controller, whose module is not optimized.
    private var mayControllerBeDue = false

    /// Whether any topic has replicated through the object store since this broker started.
    package var hasSeenRelay: Bool { relayJanitor?.hasSeenUse ?? false }

    /// Lets the node's own controller do its pending work, and sets a timer so that a round runs at its next deadline.
    func turnController(on shard: BrokerShard) {
        guard mayControllerBeDue, let controller else { return }
        if controller.hasWork || controller.nextDeadline <= shard.now {
            controller.turn(at: shard.wallClock, now: shard.now)
        }
        let deadline = controller.nextDeadline
        mayControllerBeDue = controller.hasWork || deadline <= shard.now
        guard deadline != controllerDeadline else { return }
        controllerDeadline = deadline
        guard deadline != .distantFuture else { return }
        shard.schedule(at: deadline) { [self] in
            if controllerDeadline == deadline { (controllerDeadline, mayControllerBeDue) = (nil, true) }
        }
    }

    /// Call this after new metadata has been applied.
    func followStore(_ delta: MetadataDelta, on shard: BrokerShard) {
        if shard.image.hasTiers || shard.image.storeOwnership != nil { leaseDriver(on: shard)?.follow(delta) }
        if relayJanitor == nil, shard.node.store != nil { relayJanitor = RelayJanitor(shard: shard) }
        relayJanitor?.follow(delta)
        guard shard.image.hasRetiredTiers else { return }
        tierJanitor = tierJanitor ?? TierJanitor(shard: shard)
        tierJanitor?.wake()
    }

    /// nil in a broker without an object store.
    func leaseDriver(on shard: BrokerShard) -> LeaseDriver? {
        lease = lease ?? shard.node.store.map { LeaseDriver(shard: shard, node: $0) }
        return lease
    }

    /// Releases everything that refers to the shard.
    func abandon() {
        lease.take()?.abandon()
        clientNetwork = nil
        (relayJanitor, witness) = (nil, nil)
        (cleanerWorker, erasuresAreOpen) = (nil, nil)
        (membership, controllerPort, controller, cleaner, tierJanitor) = (nil, nil, nil, nil, nil)
    }
}
