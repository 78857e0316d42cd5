// SPDX-License-Identifier: Apache-2.0

public import PersistentCollections
public import Primitives

extension MetadataImage {
    /// Whether the broker has no fault, and has had none during the quiet period.
    @inlinable
    package func isFit(_ broker: NodeID) -> Bool { brokersByID[broker]?.unfitness == nil }

    /// Whether the broker has a fault at this moment.
    @inlinable
    package func isFaulty(_ broker: NodeID) -> Bool { fault(of: broker) != nil }

    /// The fault that the broker has at this moment, whether it is demoted or tolerated.
    @inlinable
    package func fault(of broker: NodeID) -> Unfitness.Reason? {
        brokersByID[broker]?.unfitness.flatMap { $0.stage == .recovering ? nil : $0.reason }
    }

    /// Why the broker is demoted; nil if it is not.
    @inlinable
    package func demotion(of broker: NodeID) -> Unfitness.Reason? {
        brokersByID[broker]?.unfitness.flatMap { $0.stage == .demoted ? $0.reason : nil }
    }

    /// The first of the brokers that are in the best condition.
    @inlinable
    package func fittest(of brokers: [NodeID]) -> NodeID? {
        brokers.first(where: isFit) ?? brokers.first { !isFaulty($0) } ?? brokers.first
    }

    /// Whether a broker stays out of an in-sync set, because it would delay producers and the set does not need it.
    ///
    /// The set keeps two healthy members even if `min.insync.replicas` is 1, so that it survives another failure.
    @inlinable
    package func excludes(_ broker: NodeID, from inSync: [NodeID], inSyncMin: Int) -> Bool {
        demotion(of: broker)?.delaysReplication == true && inSync.count { !isFaulty($0) } >= max(2, inSyncMin)
    }

    /// The brokers that may run a task for the whole cluster, sorted by id. A demoted one does so only if it must.
    func dutyCandidates() -> [BrokerRecord] {
        let active = brokers().filter(\.isActive)
        let able = active.filter { demotion(of: $0.id) == nil }
        return able.isEmpty ? active : able
    }
}
