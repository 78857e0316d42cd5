// SPDX-License-Identifier: Apache-2.0

package import Metadata
public import Primitives

/// A broker that may be given replicas.
public struct PlacementCandidate: Hashable, Sendable {
    public let id: NodeID
    public let rack: String?
    /// How many replicas the broker has. Brokers with fewer are chosen first.
    public package(set) var replicaCount: Int
    /// How many partitions the broker leads. This breaks ties, so that leaders are balanced without later moves.
    public package(set) var leaderCount: Int

    public init(id: NodeID, rack: String?, replicaCount: Int = 0, leaderCount: Int = 0) {
        self.id = id
        self.rack = rack
        self.replicaCount = replicaCount
        self.leaderCount = leaderCount
    }
}

/// Spreads the replicas of partitions over racks, and over the brokers of each rack.
///
/// Racks are used round-robin, and so are the brokers in a rack, starting with those that have the fewest replicas. One
/// topic is thus spread evenly however full the brokers are, and any remainder goes to the emptiest. Leaders rotate
/// separately, and followers shift by one each round, so that one broker's partitions are followed by all the others.
/// Replicas of a partition never share a broker, and share a rack only if there are more replicas than racks.
public struct Placement: Sendable {
    fileprivate struct Rack {
        let brokers: [NodeID]
        /// The index of the broker that gets the next leader.
        var leader = 0
        /// The index of the broker that gets the next follower.
        var follower = 0
    }

    private var racks: [Rack]
    private var firstRack: Int

    /// - Parameters:
    ///   - candidates: At least one. Brokers without a rack count as one rack.
    ///   - entropy: Picks the starting point among equal brokers, so that single-partition topics do not all land on
    ///     the same broker.
    public init(over candidates: [PlacementCandidate], using entropy: inout Entropy) {
        precondition(!candidates.isEmpty, "no broker to place replicas on")
        let ordered = candidates.sorted { $0.id < $1.id }.shuffled(using: &entropy).sorted {
            ($0.replicaCount, $0.leaderCount, $0.rack ?? "") < ($1.replicaCount, $1.leaderCount, $1.rack ?? "")
        }
        // Stable, so that inside a rack the order by replicas stays.
        racks = ordered.sorted { ($0.rack ?? "") < ($1.rack ?? "") }.chunkedByRack().map { Rack(brokers: $0) }
        let emptiest = ordered.prefix {
            ($0.replicaCount, $0.leaderCount) == (ordered[0].replicaCount, ordered[0].leaderCount)
        }
        let first = emptiest[entropy.index(below: emptiest.count)].id
        firstRack = racks.firstIndex { $0.brokers.contains(first) } ?? 0
    }

    /// Brokers of the next partition; the first one is to lead.
    ///
    /// - Precondition: `replicationFactor` is at least 1 and at most the number of candidates.
    public mutating func next(replicationFactor: Int) -> [NodeID] {
        let brokerCount = racks.reduce(0) { $0 + $1.brokers.count }
        precondition((1...brokerCount).contains(replicationFactor), "\(replicationFactor) of \(brokerCount) brokers")
        var replicas = [racks[firstRack].nextLeader()]
        var rack = firstRack
        while replicas.count < replicationFactor {
            rack = (rack + 1) % racks.count
            if let broker = racks[rack].nextFollower(besides: replicas) { replicas.append(broker) }
        }
        firstRack = (firstRack + 1) % racks.count
        return replicas
    }
}

extension Placement.Rack {
    fileprivate mutating func nextLeader() -> NodeID {
        let broker = brokers[leader]
        leader = (leader + 1) % brokers.count
        if leader == 0 { follower = (follower + 1) % brokers.count }
        return broker
    }

    /// nil when all brokers of the rack are taken.
    fileprivate mutating func nextFollower(besides taken: [NodeID]) -> NodeID? {
        for step in brokers.indices {
            let position = (follower + step) % brokers.count
            guard !taken.contains(brokers[position]) else { continue }
            follower = (position + 1) % brokers.count
            return brokers[position]
        }
        return nil
    }
}

extension [PlacementCandidate] {
    /// The broker ids, grouped into runs with the same rack.
    fileprivate func chunkedByRack() -> [[NodeID]] {
        var chunks: [[NodeID]] = []
        for (index, candidate) in enumerated() {
            if index > 0, self[index - 1].rack == candidate.rack {
                chunks[chunks.count - 1].append(candidate.id)
            } else {
                chunks.append([candidate.id])
            }
        }
        return chunks
    }
}

extension MetadataImage {
    /// Whether the broker may lead and be in sync.
    package func isActive(_ broker: NodeID) -> Bool { self.broker(broker)?.isActive ?? false }

    /// The candidates that have no fault, or all of them if those are fewer than `count`.
    package func healthy(_ candidates: [PlacementCandidate], ifAtLeast count: Int) -> [PlacementCandidate] {
        let healthy = candidates.filter { !isFaulty($0.id) }
        return healthy.count >= count ? healthy : candidates
    }

    /// Brokers that may be given replicas, sorted by id.
    package func placementCandidates() -> [PlacementCandidate] { candidates(among: brokers().filter(\.isActive)) }

    /// Brokers that could be given replicas if they were running, sorted by id.
    package func stoppedCandidates() -> [PlacementCandidate] { candidates(among: brokers().filter { !$0.isActive }) }

    private func candidates(among brokers: [BrokerRecord]) -> [PlacementCandidate] {
        brokers.filter { !$0.isDraining }.map {
            PlacementCandidate(
                id: $0.id, rack: $0.rack, replicaCount: replicaCount(on: $0.id), leaderCount: leaderCount(on: $0.id))
        }
    }
}
