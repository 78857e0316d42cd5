// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Erasing
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// How the erasure orders at one end of a link apply to the other end.
struct MirroredErasures {
    /// How `orderedBy` begins in an order that came from a link.
    private static let ordererPrefix = "link "

    let link: Link
    let image: MetadataImage
    let mirrors: [Mirror]
    /// What the source says of the mirrors' topics, by name. An ordinary mirror can take an order without it.
    var known: [String: Admin.Succession] = [:]

    /// The source's topic, if it still exists.
    func counterpart(of mirror: Mirror) -> Admin.Succession? {
        known[mirror.sourceTopic].flatMap { $0.id == mirror.sourceID ? $0 : nil }
    }

    /// A mirror outlives its source's topic. And once a former source mirrors its successor, its own link compares the
    /// two, and an order that is placed on it stays there like any mirror's.
    func isExchanging(_ mirror: Mirror) -> Bool {
        guard let other = counterpart(of: mirror) else { return false }
        return mirror.state != .writable || other.state != Mirror.State.mirroring.rawValue
    }

    /// The handovers of the source's topic, if it has taken over from the one here.
    private func successorHandovers(of mirror: Mirror) -> [Handover]? {
        guard let other = counterpart(of: mirror), other.state == Mirror.State.writable.rawValue,
            other.predecessor == mirror.topic
        else { return nil }
        return Successor(other).handovers
    }

    /// Whether the topic can take an order now. In the other states its ends, or those of its source, still move.
    func isSettled(_ mirror: Mirror) -> Bool {
        switch mirror.state {
        case .mirroring, .writable: true
        case .superseded: successorHandovers(of: mirror) != nil
        case .takingOver, .savingTail: false
        }
    }

    /// The source's order as one of this cluster; nil if it cannot begin now.
    ///
    /// - Parameter topics: The topics here that it is to reach; nil for all.
    func arriving(_ theirs: ErasureOrder, at topics: Set<TopicID>?) -> ErasureOrder? {
        var order = theirs
        order.scopes = []
        for var scope in theirs.scopes {
            guard let mirror = mirrors.first(where: { $0.sourceID == scope.id }), let topic = image.topic(mirror.topic),
                topics?.contains(topic.id) != false
            else { continue }
            guard isSettled(mirror) else { return nil }
            if mirror.state == .writable {
                let handovers = Successor(Admin.Succession(of: topic, in: image)).handovers
                scope = scope.across(handovers, cutoff: theirs.cutoff)
            } else if mirror.state == .superseded, let handovers = successorHandovers(of: mirror) {
                scope = scope.across(handovers, cutoff: theirs.cutoff, partitionCount: topic.partitions.count)
            }
            (scope.name, scope.id) = (topic.name, topic.id)
            order.scopes.append(scope)
        }
        (order.id, order.origin) = ("\(theirs.id).\(link.name)", .init(link: link.name, id: theirs.id))
        (order.orderedBy, order.rootTime) = (Self.ordererPrefix + link.name, theirs.cutoff)
        return order.scopes.isEmpty ? nil : order
    }

    /// This cluster's order with the source's names and offsets; nil if the source has none of the topics.
    func leaving(_ own: ErasureOrder, for topics: Set<TopicID>) -> ErasureOrder? {
        var order = own
        order.scopes = own.scopes.filter { topics.contains($0.id) }.compactMap { given in
            guard let mirror = mirrors.first(where: { $0.topic == given.id }), counterpart(of: mirror) != nil else {
                return nil
            }
            var scope = given
            (scope.name, scope.id) = (mirror.sourceTopic, mirror.sourceID)
            if mirror.state == .superseded {
                guard let handovers = successorHandovers(of: mirror) else { return nil }
                scope = scope.across(handovers, cutoff: own.cutoff)
            }
            return scope
        }
        return order.scopes.isEmpty ? nil : order
    }
}
