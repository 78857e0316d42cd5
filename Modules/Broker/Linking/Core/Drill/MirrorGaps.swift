// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// What the metadata says that a link's mirrors have missed. It needs no source, so a failover can name it too.
enum MirrorGaps {
    /// - Parameter progress: A leader knows of a skip a moment before the metadata does.
    static func check(_ topics: [TopicImage], _ progress: [Admin.MirrorPartition], in round: inout LinkRound) {
        let skipping = Dictionary(grouping: progress.filter { $0.skippedOffsetCount > 0 }, by: \.topic)
        for topic in topics {
            let known = topic.partitionIDs.map {
                (name: "\(topic.name)-\($0.index)", continuity: round.image.continuity(of: $0))
            }
            // Until it is accepted, the mirror's trouble says this.
            if let (name, continuity) = known.first(where: { $0.continuity.acceptsMissedDeletes }) {
                round.lacks(
                    "records:\(topic.name)",
                    "\(name) may have missed tombstones or transaction markers from offset "
                        + "\(continuity.missedDeletesStart ?? .zero) on, and may serve keys that the source has deleted",
                    remedy: RecordsVerdict.copyingAgain)
            }
            if let (name, continuity) = known.first(where: { $0.continuity.unverifiedEnd != nil }) {
                round.lacks(
                    "history:\(topic.name)",
                    "the source deleted or compacted the records of \(name) before offset "
                        + "\(continuity.unverifiedEnd ?? .zero) while the link was disconnected, and nothing shows "
                        + "that the mirror has the same ones",
                    remedy: "If the source has lost no data, run 'myelin link resume \(round.link.name) --accept "
                        + "history:\(topic.name)'. Otherwise delete the mirror, and the link copies the topic again.")
            }
            let skips = known.flatMap { name, continuity in continuity.skips.map { (name: name, skip: $0) } }
            let counted = skipping[topic.name]?.first.map { "\($0.skippedOffsetCount) offsets of \($0.name)" }
            if let missed = phrase(skips.filter { !$0.skip.isTrim }) ?? counted {
                round.lacks(
                    "history:\(topic.name)", "the source deleted \(missed) before they were copied",
                    remedy: "Raise the source's retention. Once the mirror's consumers know, run "
                        + "'myelin link resume \(round.link.name) --accept history:\(topic.name)'.")
            } else if let trimmed = phrase(skips) {
                round.notes("history:\(topic.name)", "the source trimmed \(trimmed) before they were copied")
            }
        }
    }

    /// Names the mirrors that begin later than their source last did. A drill compares the starts instead.
    static func checkStarts(of topics: [TopicImage], in round: inout LinkRound) {
        let unseen = topics.filter { $0.partitionIDs.contains { round.image.continuity(of: $0).sourceStart == nil } }
        if let first = unseen.first {
            let others = unseen.count > 1 ? " and \(unseen.count - 1) more" : ""
            round.fails(
                "",
                "'\(first.name)'\(others) may lack the oldest records, because no leader has seen where the source begins"
            )
        }
        for topic in topics {
            for id in topic.partitionIDs {
                let known = round.image.continuity(of: id)
                guard known.lacksHistory, let start = known.sourceStart else { continue }
                round.lacks(
                    "history:\(topic.name)",
                    "\(topic.name)-\(id.index) lacks the oldest records of the source, which begins at offset \(start)")
                break
            }
        }
    }

    /// Names the mirrors that have not followed their source's start. A drill compares the starts instead.
    static func noteKeptHistory(in round: inout LinkRound) {
        for topic in round.mirrors.map(\.topic) {
            let ends = topic.partitionIDs.map { ($0.index, round.image.continuity(of: $0).historyEnd ?? .zero) }
            guard let (index, end) = ends.first(where: { $0.1 > .zero }) else { continue }
            let place = TopicPartition(topic: topic.name, partition: index)
            round.notes(
                "history:\(topic.name)", "\(place) keeps records before offset \(end) that the source has deleted",
                remedy: StartDifference.trimming(place, before: end))
        }
    }

    /// What a failback says of the records that expired at the new primary before they were copied.
    static func warnings(aboutSkipsOf topics: [TopicImage], in image: MetadataImage) -> [String] {
        topics.compactMap { topic in
            let skips = topic.partitionIDs.flatMap { id in
                image.continuity(of: id).skips.filter { !$0.isTrim }.map {
                    (name: "\(topic.name)-\(id.index)", skip: $0)
                }
            }
            return phrase(skips).map { "history:\(topic.name): the new primary deleted \($0) before they were copied" }
        }
    }

    /// The mirrors whose source has trimmed records before they were copied.
    static func trimmedTopics(in round: LinkRound) -> [String] {
        round.mirrors.map(\.topic).filter { topic in
            topic.partitionIDs.contains { round.image.continuity(of: $0).skips.contains(where: \.isTrim) }
        }.map(\.name)
    }

    /// Finds the groups here that had yet to read such records.
    static func needs(of groups: [Admin.GroupLag], in image: MetadataImage) -> [(topic: String, String)] {
        groups.flatMap { group in
            var topics: Set<String> = []
            return group.partitions.compactMap { position -> (topic: String, String)? in
                guard let offset = position.committedOffset, let topic = image.topic(named: position.topic),
                    let skip = image.continuity(of: PartitionID(topic: topic.id, index: position.partition)).skips
                        .first(where: { $0.isTrim && offset < $0.offsets.upperBound }),
                    topics.insert(topic.name).inserted,
                    let missed = phrase([("\(topic.name)-\(position.partition)", skip)])
                else { return nil }
                return (topic.name, "group '\(group.groupID)' misses \(missed), which the source trimmed first")
            }
        }
    }

    private static func phrase(_ skips: [(name: String, skip: Continuity.Skip)]) -> String? {
        skips.first.map { name, skip in
            "the offsets \(skip.offsets.lowerBound) to \(skip.offsets.upperBound - 1) of \(name)"
                + (skips.count > 1 ? " (and \(skips.count - 1) more ranges)" : "")
        }
    }
}

extension AcceptMirrorGaps {
    /// - Parameter names: `records:TOPIC` or `history:TOPIC`.
    /// - Throws: If a name is not that of something which a mirror of the link has missed.
    init(_ names: [String], of link: Link, in image: MetadataImage) throws(RPCError) {
        self.init(missedDeletes: [], skips: [])
        for name in names {
            let parts = name.split(separator: ":", maxSplits: 1).map(String.init)
            let topic = image.topic(named: parts.last ?? "").flatMap {
                image.mirror($0.id)?.link == link.name ? $0 : nil
            }
            let known = topic?.partitionIDs.map(image.continuity) ?? []
            if let topic, parts == ["records", topic.name], known.contains(where: { $0.missedDeletesStart != nil }) {
                missedDeletes.append(topic.id)
            } else if let topic, parts == ["history", topic.name],
                known.contains(where: { !$0.skips.isEmpty || $0.unverifiedEnd != nil })
            {
                skips.append(topic.id)
            } else {
                throw RPCError(
                    .invalidRequest, "link '\(link.name)' has no loss '\(name)' that it could continue with",
                    remedy: "'myelin link status \(link.name)' names the missed deletes and the skipped offsets.")
            }
        }
    }
}
