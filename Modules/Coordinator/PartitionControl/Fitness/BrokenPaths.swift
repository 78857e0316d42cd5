// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives

/// The pairs of active brokers between which something does not get through.
struct BrokenPaths {
    private let image: MetadataImage
    private var lostPeers: [NodeID: Set<NodeID>] = [:]

    /// - Parameter reports: For each broker, the brokers that it does not reach.
    init(_ reports: [NodeID: [NodeID]], on image: MetadataImage) {
        self.image = image
        for (broker, peers) in reports where image.isActive(broker) {
            for peer in peers where image.isActive(peer) {
                lostPeers[broker, default: []].insert(peer)
                lostPeers[peer, default: []].insert(broker)
            }
        }
    }

    func count(at broker: NodeID) -> Int { lostPeers[broker]?.count ?? 0 }

    /// Whether the broker is the end of a broken path that has to give way.
    ///
    /// That end is the one that has lost more peers, or else is faulty already, or else has the higher id.
    func blames(_ broker: NodeID) -> Bool {
        lostPeers[broker, default: []].contains { blame(of: broker) > blame(of: $0) }
    }

    private func blame(of broker: NodeID) -> (Int, Int, NodeID) {
        (count(at: broker), image.isFaulty(broker) ? 1 : 0, broker)
    }
}
