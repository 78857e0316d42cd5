// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import WireProtocol

/// Compares the generations of a link's topics with what the source says of its own, by name.
enum Generations {
    /// - Returns: The mirrors as they present themselves in a promotion, and the generations that they go above.
    static func promoting(
        _ mirrors: [LinkedTopic], over known: [String: Admin.Succession]
    ) -> (successors: [Admin.Succession], sourceGenerations: [TopicID: Int32]) {
        var generations: [TopicID: Int32] = [:]
        let successors = mirrors.map { linked in
            let own = known[linked.mirror.sourceTopic]
            // An earlier attempt may have closed the source, and so has given it the generation to come.
            let isClosed = own?.state == Mirror.State.superseded.rawValue && own?.predecessor == linked.topic.id
            let generation = max(linked.mirror.generation, max(0, own?.generation ?? 0) - (isClosed ? 1 : 0))
            generations[linked.topic.id] = generation
            return linked.successor(in: generation.successor)
        }
        return (successors, generations)
    }

    /// The topics that have taken over, and whose sources still take writes.
    static func untold(among topics: [LinkedTopic], _ known: [String: Admin.Succession]) -> [Admin.Succession] {
        topics.filter { linked in
            guard let own = known[linked.mirror.sourceTopic], own.id == linked.mirror.sourceID else { return false }
            // A source that is a mirror itself takes no writes anyway.
            let isOpen = own.state.isEmpty || own.state == Mirror.State.writable.rawValue
            return isOpen && own.generation < linked.mirror.generation
        }.map { $0.successor(in: $0.mirror.generation) }
    }

    /// The generations to which mirrors have to rise, because their sources have taken over from others.
    static func learned(by mirrors: [Mirror], from known: [String: Admin.Succession]) -> [TopicID: Int32] {
        var raised: [TopicID: Int32] = [:]
        for mirror in mirrors {
            // A superseded topic has the generation of its successor, which may be this very mirror in a promotion.
            guard let own = known[mirror.sourceTopic], own.id == mirror.sourceID, own.predecessor != mirror.topic,
                own.generation > mirror.generation
            else { continue }
            raised[mirror.topic] = own.generation
        }
        return raised
    }
}

extension Admin.LinkSupersedeRequest {
    /// - Parameter isWhole: Whether all topics of the link take over. Otherwise the link goes on, and the link back
    ///   must not copy what it copies.
    init(
        by successors: [Admin.Succession], in cluster: String, of link: Link, isWhole: Bool, _ wayBack: Admin.WayBack
    ) {
        self.init()
        (self.cluster, self.link, self.successors) = (cluster, link.name, successors)
        (self.wayBack, chosenWayBack) = (wayBack, wayBack)
        if wayBack.config.isEmpty { self.wayBack.config = link.sourceConfig ?? "" }
        let isSymmetric = isWhole && link.prefix.isEmpty
        if isSymmetric { (topics, excluded) = (link.topics, link.excluded) }
        parts = link.parts.filter { isSymmetric || $0 == .settings || $0 == .groups }.map(\.rawValue)
    }

    /// The link that leads back to the cluster that has sent the request. It has the name of that cluster's link,
    /// unless a link to a third cluster has it.
    func linkBack(in image: MetadataImage) -> Link {
        let (suffix, isTaken) = ("-back", image.link(named: link).map { $0.sourceCluster != cluster } ?? false)
        let name = isTaken ? link.prefix(AlterLink.nameByteCountMax - suffix.utf8.count) + suffix : link
        if let known = image.link(named: name), known.sourceCluster == cluster { return known.taking(chosenWayBack) }
        var new = Link(name: name, source: [], topics: topics).taking(wayBack)
        (new.sourceCluster, new.excluded) = (cluster, excluded)
        new.parts = parts.compactMap(Link.Part.init(rawValue:)).sorted()
        return new.taking(chosenWayBack)
    }
}

extension Admin.Succession {
    init(of topic: TopicImage, in image: MetadataImage) {
        self.init()
        (name, id) = (topic.name, topic.id)
        guard let mirror = image.mirror(topic.id) else { return }
        (generation, state) = (mirror.generation, mirror.state.rawValue)
        predecessor = mirror.sourceID
        (tracksSettings, changedSettings) = (mirror.changedSettings != nil, mirror.changedSettings ?? [])
        guard mirror.state == .writable else { return }
        handovers = topic.partitionIDs.map { id in
            // Nothing tells where a diverged mirror began to differ, so a failback may keep no offset of the source.
            let hasDiverged = image.continuity(of: id).divergence != nil
            let handover = (hasDiverged ? nil : image.mirrorPartition(id).handover) ?? Handover(end: .zero)
            let aborted = handover.aborted.map { open in
                Admin.HandoverTransaction.with {
                    ($0.producerID, $0.firstOffset) = (open.producer.rawValue, open.firstOffset)
                }
            }
            return .with { ($0.endOffset, $0.aborted, $0.time) = (handover.end, aborted, handover.time) }
        }
    }
}

extension Link {
    /// The link with the addresses and the properties that `wayBack` names, if it names any.
    func taking(_ wayBack: Admin.WayBack) -> Link {
        var link = self
        if !wayBack.addresses.isEmpty { link.source = wayBack.addresses }
        if !wayBack.config.isEmpty { link.sourceConfig = wayBack.config }
        return link
    }
}

extension Successor {
    /// Offsets come from another cluster, so a negative one is read as 0.
    init(_ succession: Admin.Succession) {
        let handovers = succession.handovers.map { handover in
            var own = Handover(
                end: max(.zero, handover.endOffset),
                aborted: handover.aborted.map {
                    .init(producer: ProducerID($0.producerID), firstOffset: max(.zero, $0.firstOffset))
                })
            own.time = handover.time
            return own
        }
        self.init(
            of: succession.predecessor, name: succession.name, id: succession.id, generation: succession.generation,
            handovers: handovers)
    }
}
