// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A broker of an earlier version, which keeps a file open for each replica, would run out of descriptors.
public struct DescriptorShortage: Error, Hashable, Sendable, Codable {
    public var broker: NodeID
    /// Replicas that it would have.
    public var replicaCount: Int
    public var replicaCountMax: Int

    public init(broker: NodeID, replicaCount: Int, replicaCountMax: Int) {
        self.broker = broker
        self.replicaCount = replicaCount
        self.replicaCountMax = replicaCountMax
    }
}

extension DescriptorShortage: CustomStringConvertible {
    public var description: String {
        "broker \(broker) would have \(replicaCount) replicas, and its limit of open files is enough for "
            + "\(replicaCountMax): raise the limit (ulimit -Hn, LimitNOFILE) and restart it"
    }
}

extension BrokerSessions {
    /// The shortage if the broker had `replicaCount` replicas; nil if it has enough file descriptors.
    func shortage(of broker: NodeID, with replicaCount: Int) -> DescriptorShortage? {
        let countMax = replicaCountMax(of: broker)
        guard replicaCount > countMax else { return nil }
        return DescriptorShortage(broker: broker, replicaCount: replicaCount, replicaCountMax: countMax)
    }

    /// The shortage of the first candidate that lacks file descriptors for its share of the new partitions.
    func shortage(of candidates: [PlacementCandidate], for replicas: [[NodeID]]) -> DescriptorShortage? {
        candidates.lazy.compactMap { candidate in
            shortage(of: candidate.id, with: candidate.replicaCount + replicas.count { $0.contains(candidate.id) })
        }.first
    }
}
