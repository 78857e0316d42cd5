// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

/// The current leaders to include with errors, so that a client can switch without a metadata request (KIP-951).
struct CurrentLeaders {
    private var leaders: [NodeID] = []

    /// The leader and epoch to report with the error `code`, or nil if the metadata has no better leader.
    mutating func leader(
        of address: ResolvedPartition, refused code: ErrorCode, to context: RequestContext
    ) -> (id: NodeID, epoch: LeaderEpoch)? {
        guard code == .notLeaderOrFollower || code == .fencedLeaderEpoch else { return nil }
        let shard = context.connection.shard
        guard let id = address.id, let partition = shard.image.partition(id), partition.leader != .none else {
            return nil
        }
        let leader = context.entrances?.entrance(of: id) ?? partition.leader
        // If the metadata still names this broker, it is stale and would only send the client back here.
        guard code == .fencedLeaderEpoch || leader != shard.node.id else { return nil }
        if !leaders.contains(leader) { leaders.append(leader) }
        return (leader, partition.leaderEpoch)
    }

    /// The endpoints of the leaders reported so far.
    func endpoints(reachedBy connection: KafkaConnection) -> [BrokerEndpoint] {
        leaders.isEmpty ? [] : connection.liveBrokers().filter { leaders.contains($0.id) }
    }
}

/// A leader as responses of several APIs carry it.
protocol LeaderEntry {
    init()
    var leaderID: Int32 { get set }
    var leaderEpoch: Int32 { get set }
}

extension LeaderEntry {
    init(_ leader: (id: NodeID, epoch: LeaderEpoch)) {
        self.init()
        leaderID = leader.id.rawValue
        leaderEpoch = leader.epoch.rawValue
    }
}

extension ProduceResponse.LeaderIdAndEpoch: LeaderEntry {}
extension FetchResponse.LeaderIdAndEpoch: LeaderEntry {}
extension ProduceResponse.NodeEndpoint: EndpointEntry {}
extension FetchResponse.NodeEndpoint: EndpointEntry {}
