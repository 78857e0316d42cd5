// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import ClusterControl
package import Metadata
package import Primitives
internal import Settings
package import WireProtocol

/// Which topics a failback makes mirrors of, at either end of a link, and what it cuts from them.
package struct FailbackPlan {
    package typealias End = (topic: TopicImage, sourceTopic: String)

    /// The other cluster's topics that have taken over from topics here.
    package let successors: [Successor]
    /// The other cluster's topics from which topics here have taken over.
    package let predecessors: [String]
    /// The topics that a failback leaves out, because the other cluster has another topic of that name by now.
    package let leftOut: [Admin.Flaw]

    /// - Parameters:
    ///   - known: What the other cluster says of the topics of `ends`.
    ///   - localOnly: Whether the other cluster has passed the request on.
    /// - Throws: If a superseded topic has no successor to follow, or a takeover has not finished.
    package init(
        _ ends: [End], of link: Link, _ known: [String: Admin.Succession], localOnly: Bool, in image: MetadataImage
    ) throws(RPCError) {
        for (topic, name) in ends where image.mirror(topic.id)?.state == .superseded {
            guard Self.isSucceeded(topic, by: known[name], in: image) else { throw .noSuccessor(of: topic, in: link) }
        }
        let pairs = ends.compactMap { end in known[end.sourceTopic].map { (here: end.topic, there: $0) } }
        if let late = pairs.first(where: { Self.isTakingOver($0.here, $0.there, in: image) }) {
            throw RPCError(
                .refused, "the takeover of topic '\(late.here.name)' has not finished",
                remedy: "Try again when 'myelin link status' in the cluster that takes over shows it as writable.")
        }
        if let tie = pairs.first(where: { Self.isTied($0.here, with: $0.there, in: image) }) {
            throw RPCError(
                .refused, "topic '\(tie.here.name)' has taken over in both clusters, and each copy takes writes",
                remedy: "Move its clients to one cluster. In the other, save the records that you need, and delete it.")
        }
        successors = pairs.filter { Self.isSucceeded($0.here, by: $0.there, in: image) }.map { Successor($0.there) }
        predecessors = pairs.filter { !localOnly && Self.succeeds($0.here, $0.there, in: image) }.map(\.there.name)
        leftOut = pairs.compactMap { here, there in
            guard there.predecessor != here.id else { return nil }
            guard let own = image.mirror(here.id) else {
                guard there.state == Mirror.State.writable.rawValue, there.generation > 0 else { return nil }
                return Admin.Flaw(
                    "topic:\(here.name)",
                    "topic '\(here.name)' is left out, because the other cluster's '\(there.name)' has taken over from "
                        + "an earlier topic of that name. Both may take writes",
                    remedy: "In this cluster, save the records that you need, and delete the topic.")
            }
            guard own.state == .writable, own.sourceID != there.id else { return nil }
            return Admin.Flaw(
                "topic:\(here.name)",
                "topic '\(here.name)' is left out, because the other cluster has recreated '\(there.name)'. "
                    + "Both may take writes",
                remedy: "In the other cluster, save the records that you need, and delete the topic.")
        }
    }

    /// The topics of `leftOut` as losses that an operator has to accept; nil if there are none.
    package func planOfLeftOut(of link: Link, in image: MetadataImage, at now: Timestamp) -> LinkPlan? {
        guard !leftOut.isEmpty else { return nil }
        var round = LinkRound(of: TopicsDuty.name, link, .compare, isOnDemand: true, image: image)
        round.checkedCount = successors.count + predecessors.count + leftOut.count
        for flaw in leftOut { round.lacks(flaw.name, flaw.problem, remedy: flaw.remedy) }
        var inventory = LinkInventory(of: link, [round.report(at: now)])
        inventory.coversParts = false
        return LinkPlan(inventory)
    }

    /// The topics of a link, and those that it would mirror if they did not exist: an operator can create the link back
    /// by hand.
    package static func ends(of link: Link, named names: [String], in image: MetadataImage) throws(RPCError) -> [End] {
        let ends = image.topicsByName().compactMap { topic -> End? in
            if let mirror = image.mirror(topic.id), mirror.link == link.name { return (topic, mirror.sourceTopic) }
            let name = String(topic.name.dropFirst(link.prefix.count))
            return topic.name.hasPrefix(link.prefix) && link.selects(name) ? (topic, name) : nil
        }
        let wanted = Set(names)
        if let stranger = wanted.subtracting(ends.map(\.topic.name)).min() {
            _ = try LinkedTopic.all(of: link, named: [stranger], in: image)
        }
        return ends.filter { wanted.isEmpty || wanted.contains($0.topic.name) }
    }

    /// Whether the other cluster's topic has taken over from this one, and still has the right to write.
    private static func isSucceeded(_ topic: TopicImage, by other: Admin.Succession?, in image: MetadataImage) -> Bool {
        guard let other, other.state == Mirror.State.writable.rawValue, other.predecessor == topic.id else {
            return false
        }
        let own = image.mirror(topic.id)
        return other.generation > own?.generation ?? 0
            || other.generation == own?.generation && own?.hasTakenOver == false
    }

    /// Whether either is taking over from the other.
    private static func isTakingOver(_ topic: TopicImage, _ other: Admin.Succession, in image: MetadataImage) -> Bool {
        other.predecessor == topic.id && other.state == Mirror.State.takingOver.rawValue
            || image.mirror(topic.id).map { $0.sourceID == other.id && $0.state == .takingOver } == true
    }

    /// Whether one has taken over from the other without knowing of the other's own takeover.
    private static func isTied(_ topic: TopicImage, with other: Admin.Succession, in image: MetadataImage) -> Bool {
        guard let own = image.mirror(topic.id), own.sourceID == other.id || other.predecessor == topic.id else {
            return false
        }
        return own.state == .writable && other.state == own.state.rawValue && own.generation == other.generation
    }

    /// Whether this topic has taken over from the other cluster's.
    private static func succeeds(_ topic: TopicImage, _ other: Admin.Succession, in image: MetadataImage) -> Bool {
        guard let own = image.mirror(topic.id), own.state == .writable, own.sourceID == other.id else { return false }
        return own.generation >= other.generation
    }

    /// What a failback would save and cut.
    package static func rehearsal(
        of successors: [Successor], _ partitions: [Admin.MirrorPartition], in image: MetadataImage,
        _ configs: EffectiveConfigs
    ) -> Admin.LinkSwitchResponse {
        let progress = Dictionary(grouping: partitions, by: \.topic)
        var response = Admin.LinkSwitchResponse()
        for successor in successors {
            guard let topic = image.topic(successor.topic) else { continue }
            var result = Admin.SwitchedTopic()
            (result.name, result.generation) = (topic.name, successor.generation)
            result.partitionCount = Int32(topic.partitions.count)
            let rows = image.mirror(topic.id)?.state == .mirroring ? [] : progress[topic.name] ?? []
            if progress[topic.name] == nil {
                response.warnings.append(
                    "topic '\(topic.name)' still takes writes, so its unmirrored records are not counted")
            }
            for (place, row) in rows.enumerated() {
                let cut = place < successor.handovers.count ? successor.handovers[place].stableEnd : .zero
                let count = max(0, row.endOffset?.distance(from: cut) ?? 0)
                result.unmirroredCount = result.unmirroredCount.clampedPlus(count)
            }
            let ends = Dictionary(rows.map { ($0.partition, $0.endOffset ?? .zero) }) { $1 }
            let cuts = FailbackCut.cuts(
                of: topic, after: successor.handovers, in: image, configs
            ) { ends[$0.index] ?? .zero }
            result.isCopiedAnew = !rows.isEmpty && cuts.contains(where: \.copiesAnew)
            if result.unmirroredCount > 0 { result.savedIn = Mirror.unmirroredName(of: topic.name) }
            response.topics.append(result)
        }
        return response
    }

    /// - Throws: If records have to be saved in a topic that a link has made read-only.
    static func checkRoom(for topics: [Admin.SwitchedTopic], in image: MetadataImage) throws(RPCError) {
        for topic in topics {
            guard let saved = image.topic(named: topic.savedIn), let mirror = image.mirror(saved.id),
                mirror.state != .writable
            else { continue }
            throw RPCError(
                .refused, "the former source cannot save records in '\(saved.name)', which \(mirror.state.predicate)",
                remedy: "Delete that topic at the former source, once you have what you need of it.")
        }
    }

    /// The topics here that the failback has yet to cut.
    ///
    /// - Parameter rehearsed: What `rehearsal` says of them.
    func pairs(
        _ known: [String: Admin.Succession], _ rehearsed: [Admin.SwitchedTopic], of link: Link, in image: MetadataImage
    ) -> [HistoryCheck.Pair] {
        let copied = image.copiedItems(of: link.name, .settings)
        let results = Dictionary(rehearsed.map { ($0.name, $0) }) { $1 }
        return successors.compactMap { successor in
            guard let topic = image.topic(successor.topic), let there = known[successor.name],
                ![.mirroring, .savingTail].contains(image.mirror(topic.id)?.state)
            else { return nil }
            var pair = HistoryCheck.Pair(topic.name, successor.name, results[topic.name], after: successor)
            // If the successor cannot tell what was changed, the link takes no setting that keeps less.
            pair.travelling = Set(there.changedSettings)
            // A value that an operator has set on the topic stays.
            pair.imposed = (link.mirrorSettings ?? [:]).filter { name, _ in
                image.configValue(name, of: .topic(topic.name)).map {
                    copied.contains(CopiedItem(setting: name, $0, of: topic.name))
                } ?? true
            }
            return pair
        }
    }

    /// What the last failback of a topic has done.
    static func result(of topic: TopicImage, in image: MetadataImage) -> Admin.SwitchedTopic {
        var result = Admin.SwitchedTopic()
        (result.name, result.generation) = (topic.name, image.generation(of: topic.id))
        result.partitionCount = Int32(topic.partitions.count)
        for id in topic.partitionIDs {
            let cut = image.mirrorPartition(id).cut
            guard let cut, let loss = image.losses(of: id).first(where: { $0.leaderEpoch == cut.epoch }) else {
                continue
            }
            result.unmirroredCount += loss.accounts.map(\.recordCount).reduce(0, +)
            if cut.offset < loss.logEnd ?? .zero { result.isCopiedAnew = true }
        }
        if result.unmirroredCount > 0 { result.savedIn = Mirror.unmirroredName(of: topic.name) }
        return result
    }
}

extension HistoryCheck.Pair {
    fileprivate init(_ name: String, _ otherName: String, _ result: Admin.SwitchedTopic?, after successor: Successor) {
        self.init(name, otherName)
        guard let result else { return }
        isCopiedAnew = result.isCopiedAnew
        guard result.unmirroredCount > 0 else { return }
        cuts = (0..<max(0, Int(result.partitionCount))).map {
            result.isCopiedAnew ? .zero : successor.handovers.dropFirst($0).first?.stableEnd ?? .zero
        }
    }
}

extension RPCError {
    fileprivate static func noSuccessor(of topic: TopicImage, in link: Link) -> RPCError {
        RPCError(
            .refused, "topic '\(topic.name)' is superseded, but its successor is gone or has not finished taking over",
            remedy:
                "Finish the promotion. To write to the former source again, run 'myelin link delete \(link.name)' there."
        )
    }
}
