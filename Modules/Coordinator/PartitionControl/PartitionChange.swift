// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// How the leader of a partition is chosen.
package enum Election: Equatable {
    /// Keeps the current leader as long as it is in sync and active.
    case ifNeeded
    /// Elects the first replica if it is in sync, active and not faulty.
    case preferred
    /// Elects the in-sync replica whose broker is in the best condition.
    case fittest
    /// Elects any live replica if necessary, even one that may lack acknowledged records, preferring the given ones.
    case unclean(preferring: [NodeID])
}

/// A change of one partition, from which the new leader, in-sync set and eligible replicas are derived (KIP-966).
///
/// The leader is chosen from the in-sync replicas, or else from the eligible ones; only an unclean election picks
/// another. Nothing is acknowledged while fewer than `min.insync.replicas` are in sync, so the replicas that left since
/// then have every acknowledged record and are eligible.
package struct PartitionChange {
    let id: PartitionID
    package let before: PartitionImage
    package var replicas: [NodeID]
    package var inSync: [NodeID]
    package var adding: [NodeID]
    package var removing: [NodeID]
    package var election = Election.ifNeeded
    /// The leader itself proposes this in-sync set.
    package var isConfirmed = false
    /// Replicas that may lack acknowledged records, and so are not eligible.
    private var untrusted: [NodeID] = []
    /// Replicas that have lost all their data.
    private var emptied: [NodeID] = []

    package init(id: PartitionID, before: PartitionImage) {
        self.id = id
        self.before = before
        replicas = before.replicas
        inSync = before.inSyncReplicas
        adding = before.addingReplicas
        removing = before.removingReplicas
    }

    /// Removes a broker from the in-sync set, and from the eligible replicas if it may lack acknowledged records.
    ///
    /// After a crash the last remaining replica stays eligible, because no other replica has more.
    package mutating func remove(_ broker: NodeID, because departure: Departure) {
        inSync.removeAll { $0 == broker }
        let hasOthers = (inSync + before.eligibleLeaderReplicas).contains { $0 != broker && !untrusted.contains($0) }
        switch departure {
        case .clean: break
        case .unclean: if hasOthers { untrusted.append(broker) }
        case .lostData:
            untrusted.append(broker)
            emptied.append(broker)
        }
    }

    /// - Parameters:
    ///   - inSyncMin: `min.insync.replicas`, which is capped at the number of replicas; nil if it is not set.
    ///   - image: Says which brokers may lead.
    /// - Returns: nil when nothing changes.
    func record(inSyncMin: Int?, on image: MetadataImage) -> PartitionChangeRecord? {
        var after = before
        after.replicas = replicas
        after.inSyncReplicas = replicas.filter(inSync.contains)
        after.addingReplicas = adding
        after.removingReplicas = removing
        if isConfirmed || !awaitsLeader { completeReassignment(of: &after, inSyncMin: inSyncMin) }
        after.eligibleLeaderReplicas = eligible(after, inSyncMin: inSyncMin)
        let inSyncBefore = after.inSyncReplicas
        elect(&after, on: image)
        if after.inSyncReplicas != inSyncBefore {
            // After an unclean election only the elected log counts, and no other replica is known to have all of it.
            let isClean = after.eligibleLeaderReplicas.contains(after.leader)
            after.eligibleLeaderReplicas = isClean ? eligible(after, inSyncMin: inSyncMin) : []
        }
        return PartitionChangeRecord(id: id, from: before, to: after)
    }

    /// Whether completing the reassignment must wait for the leader's confirmation, because the leader may still be
    /// copying records from the departing replicas.
    private var awaitsLeader: Bool {
        (before.isReassigning || !removing.isEmpty) && adding.allSatisfy(before.inSyncReplicas.contains)
    }

    /// Drops the departing replicas once all new ones are in sync and enough stay in sync for producers to continue.
    private func completeReassignment(of partition: inout PartitionImage, inSyncMin: Int?) {
        guard partition.isReassigning else { return }
        let staying = partition.replicas.filter { !removing.contains($0) }
        let inSync = partition.inSyncReplicas.filter { !removing.contains($0) }
        let wanted = inSyncMin ?? ReplicaDefaults.inSyncMin(replicaCount: staying.count)
        let needed = min(wanted, staying.count, partition.inSyncReplicas.count)
        guard !inSync.isEmpty, inSync.count >= needed, adding.allSatisfy(inSync.contains) else { return }
        partition.replicas = staying
        partition.inSyncReplicas = inSync
        partition.addingReplicas = []
        partition.removingReplicas = []
    }

    private func eligible(_ partition: PartitionImage, inSyncMin: Int?) -> [NodeID] {
        guard partition.inSyncReplicas.count < partition.inSyncMin(configured: inSyncMin) else { return [] }
        return partition.replicas.filter { replica in
            let hadAll =
                before.inSyncReplicas.contains(replica) || before.eligibleLeaderReplicas.contains(replica)
            return hadAll && !partition.inSyncReplicas.contains(replica) && !untrusted.contains(replica)
        }
    }

    private func elect(_ partition: inout PartitionImage, on image: MetadataImage) {
        let inSync = partition.inSyncReplicas
        func mayLead(_ broker: NodeID) -> Bool { inSync.contains(broker) && image.isActive(broker) }
        if case .preferred = election, let first = partition.replicas.first, mayLead(first), !image.isFaulty(first) {
            partition.leader = first
        } else if election == .fittest || !(mayLead(partition.leader) && partition.replicas.contains(partition.leader))
        {
            partition.leader = image.fittest(of: partition.replicas.filter(mayLead)) ?? .none
        }
        if partition.leader == .none { partition.electOutOfSync(election, on: image) }
        if partition.leader != .none {
            partition.lastKnownLeader = .none
        } else if before.leader != .none {
            partition.lastKnownLeader = before.leader
        }
        if emptied.contains(partition.lastKnownLeader) { partition.lastKnownLeader = .none }
    }
}

extension PartitionImage {
    /// Elects the fittest eligible replica. An unclean election falls back to a preferred candidate, the last known
    /// leader, or the first live replica. The new leader is then the only in-sync replica.
    fileprivate mutating func electOutOfSync(_ election: Election, on image: MetadataImage) {
        var elected = image.fittest(of: replicas.filter { eligibleLeaderReplicas.contains($0) && image.isActive($0) })
        if elected == nil, case .unclean(let preferred) = election {
            elected = (preferred + [lastKnownLeader] + replicas).first { replicas.contains($0) && image.isActive($0) }
        }
        guard let elected else { return }
        leader = elected
        inSyncReplicas = [elected]
    }
}

extension PartitionChangeRecord {
    /// nil when nothing differs.
    fileprivate init?(id: PartitionID, from old: PartitionImage, to new: PartitionImage) {
        guard old != new else { return nil }
        func changed<Value: Equatable>(_ old: Value, _ new: Value) -> Value? { old == new ? nil : new }
        self.init(
            id: id, leader: changed(old.leader, new.leader),
            inSyncReplicas: changed(old.inSyncReplicas, new.inSyncReplicas),
            replicas: changed(old.replicas, new.replicas),
            eligibleLeaderReplicas: changed(old.eligibleLeaderReplicas, new.eligibleLeaderReplicas),
            lastKnownLeader: changed(old.lastKnownLeader, new.lastKnownLeader),
            addingReplicas: changed(old.addingReplicas, new.addingReplicas),
            removingReplicas: changed(old.removingReplicas, new.removingReplicas))
    }
}

extension PartitionChange {
    /// Starts a reassignment, or changes the target of a running one.
    package mutating func reassign(to target: [NodeID]) {
        let present = before.settledReplicas
        adding = target.filter { !present.contains($0) }
        removing = present.filter { !target.contains($0) }
        replicas = target + removing
        inSync = inSync.filter(replicas.contains)
    }

    package mutating func cancelReassignment() {
        replicas = before.settledReplicas
        adding = []
        removing = []
        inSync = inSync.filter(replicas.contains)
    }
}

extension PartitionImage {
    /// Replicas without those that a reassignment brings.
    public var settledReplicas: [NodeID] { replicas.filter { !addingReplicas.contains($0) } }
    /// Replicas as they will be when the reassignment is complete.
    public var targetReplicas: [NodeID] {
        removingReplicas.isEmpty ? replicas : replicas.filter { !removingReplicas.contains($0) }
    }
}
