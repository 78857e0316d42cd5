// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import Primitives
public import WireProtocol

extension AdminClient {
    /// Atomically raises or lowers feature levels, and returns all features as they are afterwards.
    public func updateFeatures(
        _ updates: [Admin.FeatureUpdate], allowsDowngrade: Bool = false, validateOnly: Bool = false
    ) async throws(RPCError) -> [Admin.FeatureInfo] {
        let request = Admin.FeatureUpdateRequest.with {
            $0.updates = updates
            $0.allowsDowngrade = allowsDowngrade
            $0.validateOnly = validateOnly
        }
        return try await call(Admin.featureUpdate, request).features
    }

    /// Moves leaderships and replicas away from a broker. Returns when that is decided, not when it is done.
    ///
    /// - Parameter undo: Ends the drain, so that the broker can get partitions again.
    public func drainBroker(
        _ id: NodeID, undo: Bool = false, validateOnly: Bool = false
    ) async throws(RPCError) -> Admin.BrokerDrainResponse {
        try await call(
            Admin.brokerDrain, .with { ($0.brokerID, $0.undo, $0.validateOnly) = (id, undo, validateOnly) })
    }

    /// Asks a broker to hand over its leaderships and stop. Throws `.notSupported` if its process cannot be stopped
    /// this way.
    public func stopBroker(_ id: NodeID, validateOnly: Bool = false) async throws(RPCError) {
        _ = try await call(Admin.brokerStop, .with { ($0.brokerID, $0.validateOnly) = (id, validateOnly) })
    }

    /// Removes the registration of a broker that has no replicas.
    public func unregisterBroker(_ id: NodeID, validateOnly: Bool = false) async throws(RPCError) {
        _ = try await call(Admin.brokerUnregister, .with { ($0.brokerID, $0.validateOnly) = (id, validateOnly) })
    }

    /// Reassigns replicas. Each partition succeeds or fails independently. Returns before the data has been copied.
    public func movePartitions(
        _ moves: [Admin.PartitionMove], validateOnly: Bool = false
    ) async throws(RPCError) -> [Admin.PartitionMoveOutcome] {
        try await call(Admin.partitionMove, .with { ($0.moves, $0.validateOnly) = (moves, validateOnly) }).moves
    }

    /// Runs leader elections. Each partition succeeds or fails independently.
    ///
    /// - Parameter partitions: Empty means all partitions in the cluster.
    public func electLeaders(
        of partitions: [Admin.TopicPartitions], _ type: Admin.LeaderElectionType, validateOnly: Bool = false
    ) async throws(RPCError) -> [Admin.LeaderElectOutcome] {
        let request = Admin.LeaderElectRequest.with {
            $0.partitions = partitions
            $0.type = type
            $0.validateOnly = validateOnly
        }
        return try await call(Admin.leaderElect, request).partitions
    }
}
