// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Metadata
package import Primitives

/// The orders that only one end of a link has had. Two orders with the same `rootID` count as one.
package struct ErasureGaps: Equatable, Sendable {
    /// An order, and the topic of this cluster whose two copies differ in it.
    package struct Gap: Hashable, Sendable {
        package let id: String
        package let topic: TopicID
    }

    /// The source's orders that have not reached this cluster.
    package private(set) var here: [Gap] = []
    /// This cluster's orders that have not reached the source.
    package private(set) var there: [Gap] = []

    package init(own: [Erasure], theirs: [Admin.ErasureTrace], mirrors: [Mirror]) {
        let local = Dictionary(mirrors.map { ($0.sourceID, $0.topic) }) { $1 }
        let linked = Set(mirrors.map(\.topic))
        let ours = own.flatMap { erasure in
            erasure.order.scopes.filter { linked.contains($0.id) }.map { Gap(id: erasure.order.id, topic: $0.id) }
        }
        let others = theirs.compactMap { trace in local[trace.topicID].map { Gap(id: trace.id, topic: $0) } }
        (here, there) = (Self.subtract(ours, from: others), Self.subtract(others, from: ours))
    }

    package var isEmpty: Bool { here.isEmpty && there.isEmpty }

    /// Of several orders with one root, the first stands for all.
    private static func subtract(_ had: [Gap], from gaps: [Gap]) -> [Gap] {
        func root(of gap: Gap) -> Gap { Gap(id: ErasureOrder.rootID(of: gap.id), topic: gap.topic) }
        var seen = Set(had.map(root))
        return gaps.filter { seen.insert(root(of: $0)).inserted }
    }
}

/// How far an order reaches in the other copy of its topic. From a takeover on, one offset holds different records in
/// the two. `Offset(.max)` stands for the end that the log has when the order arrives.
package enum ErasureReach {
    /// For the topic that has taken over, from an order of its former source.
    ///
    /// An order from before the takeover concerns what was mirrored, and spares what producers have written since. Any
    /// later one may concern all of it. If the takeover has no time, every order counts as earlier.
    package static func inSuccessor(after handovers: [Handover], orderedAt: Timestamp) -> [Offset] {
        handovers.map { handover in handover.time.map { orderedAt < $0 } == false ? Offset(.max) : handover.end }
    }

    /// For the former source, from an order of its successor.
    ///
    /// An order that reaches the handover was placed after the former source got its tail, however long that is.
    package static func inPredecessor(of partitionCount: Int, _ ends: [Offset], after handovers: [Handover]) -> [Offset]
    {
        (0..<partitionCount).map { index in
            guard index < min(ends.count, handovers.count), ends[index] < handovers[index].stableEnd else {
                return Offset(.max)
            }
            return ends[index]
        }
    }
}
