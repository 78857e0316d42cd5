// SPDX-License-Identifier: Apache-2.0

internal import Metadata
public import Primitives
internal import Settings

/// The requested replicas of one partition.
public struct Reassignment: Hashable, Sendable, Codable {
    public var partition: PartitionReference
    /// The target replicas in order of preference; nil cancels a running reassignment.
    public var replicas: [NodeID]?

    public init(_ partition: PartitionReference, to replicas: [NodeID]?) {
        self.partition = partition
        self.replicas = replicas
    }
}

public enum ReassignmentRefusal: Error, Hashable, Sendable, Codable {
    case unknownPartition
    /// The request names the partition more than once.
    case duplicate
    case invalidAssignment(AssignmentProblem)
    /// The request does not allow changing the replication factor.
    case replicationFactor(current: Int, asked: Int)
    /// There is no reassignment to cancel.
    case notUnderWay
    /// Every replica with all acknowledged records would leave.
    case losesInSyncReplicas
}

/// Starts, replaces or cancels partition reassignments (KIP-455). Each one succeeds or is refused independently.
///
/// The new replicas are added first. Once they are in sync, the departing replicas are removed.
public struct AlterPartitionReassignments: ControllerCommand {
    public static var name: String { "AlterPartitionReassignments" }

    public var reassignments: [Reassignment]
    /// Whether a partition may get more or fewer replicas than it has (KIP-860).
    public var allowsReplicationFactorChange: Bool

    public init(_ reassignments: [Reassignment], allowsReplicationFactorChange: Bool = true) {
        self.reassignments = reassignments
        self.allowsReplicationFactorChange = allowsReplicationFactorChange
    }

    /// The results, in request order.
    public typealias Outcome = [Result<Done, ReassignmentRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let counts = Dictionary(reassignments.map { ($0.partition, 1) }, uniquingKeysWith: +)
        let outcome = reassignments.map { reassignment in
            Result { () throws(ReassignmentRefusal) in
                guard counts[reassignment.partition] == 1 else { throw .duplicate }
                return try begin(reassignment, in: &draft)
            }
        }
        return Decision(outcome, draft)
    }

    private func begin(_ reassignment: Reassignment, in draft: inout Draft) throws(ReassignmentRefusal) -> Done {
        guard let id = draft.image.partitionID(reassignment.partition), let before = draft.image.partition(id) else {
            throw .unknownPartition
        }
        var wanted = PartitionChange(id: id, before: before)
        if let replicas = reassignment.replicas {
            try check(replicas, for: id.index, before, draft.image)
            wanted.reassign(to: replicas)
        } else {
            guard before.isReassigning else { throw .notUnderWay }
            wanted.cancelReassignment()
        }
        guard keepsWholeReplica(wanted, draft.image) else { throw .losesInSyncReplicas }
        draft.change(id) { $0 = wanted }
        return Done()
    }

    /// Whether a replica with all acknowledged records stays. If any such replica is live, a live one must stay.
    private func keepsWholeReplica(_ wanted: PartitionChange, _ image: MetadataImage) -> Bool {
        let whole = wanted.before.inSyncReplicas + wanted.before.eligibleLeaderReplicas
        let living = whole.filter(image.isActive)
        return whole.isEmpty || (living.isEmpty ? whole : living).contains(where: wanted.replicas.contains)
    }

    private func check(
        _ replicas: [NodeID], for index: PartitionIndex, _ before: PartitionImage, _ image: MetadataImage
    ) throws(ReassignmentRefusal) {
        do throws(AssignmentProblem) {
            try image.check(
                ReplicaAssignment(partition: index, brokers: replicas), replicationFactor: replicas.count)
        } catch {
            throw .invalidAssignment(error)
        }
        let current = before.replicas.count - before.addingReplicas.count
        guard allowsReplicationFactorChange || replicas.count == current else {
            throw .replicationFactor(current: current, asked: replicas.count)
        }
    }
}

public enum DrainBrokerRefusal: Error, Hashable, Sendable, Codable {
    case unknownBroker(NodeID)
    /// Too few other brokers remain for one of this broker's partitions.
    case tooFewBrokers(replicationFactor: Int, brokerCount: Int)
}

/// Starts or stops draining a broker. A draining broker gets no new replicas, and `BalanceStep` moves
/// its replicas away.
public struct DrainBroker: ControllerCommand {
    public static var name: String { "DrainBroker" }

    public var id: NodeID
    public var isDraining: Bool

    public init(_ id: NodeID, isDraining: Bool = true) {
        self.id = id
        self.isDraining = isDraining
    }

    public typealias Outcome = Result<Done, DrainBrokerRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let image = state.image
        guard let broker = image.broker(id) else { return Decision(.failure(.unknownBroker(id))) }
        guard broker.isDraining != isDraining else { return Decision(.success(Done())) }
        if isDraining {
            let others = image.placementCandidates().filter { $0.id != id }.count
            let needed = image.partitions(on: id).compactMap { image.partition($0)?.targetReplicas.count }.max() ?? 0
            guard needed <= others else {
                return Decision(.failure(.tooFewBrokers(replicationFactor: needed, brokerCount: others)))
            }
        }
        return Decision(
            .success(Done()), records: [.brokerDrainingChanged(id, epoch: broker.epoch, isDraining: isDraining)])
    }
}
