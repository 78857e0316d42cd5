// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
package import ClusterControl
internal import KafkaClient
package import Metadata
internal import Primitives
internal import Settings

/// The mirrors that a link has to start, and the partitions and settings that it has to give the others.
package struct TopicsPlan {
    private let context: MirrorSettings.Context
    private let followed: [FollowedTopic]
    private let unmirrored: [SourceTopic]

    /// - Parameter found: The source's answer about `namesToAsk`.
    package init(_ found: SourceTopics, defaults: EffectiveConfigs, in round: inout LinkRound) {
        (followed, unmirrored) = (round.followed(among: found), Self.unmirrored(among: found, in: round))
        let inherited = defaults.topicEntries(of: "").compactMap { entry in entry.value.map { (entry.name, $0) } }
        context = MirrorSettings.Context(
            of: round.link, defaults: Dictionary(uniqueKeysWithValues: inherited),
            storeRegions: round.image.brokers().filter { $0.store != nil }.map(\.storeRegion),
            schemaIDs: LinkedSchemaIDs(of: round.link.name, in: round.image),
            hasSchemas: round.hasCopiedSchemas)
        round.checkedCount = followed.count + unmirrored.count
        Self.reportMissing(from: found, in: &round)
        TopicPatterns.report(among: found.topics.keys, in: &round)
    }

    /// The topics whose settings the plan needs.
    var sourceNames: [String] { followed.map(\.source.name) + unmirrored.map(\.name) }

    package var growth: [AlterTopics.Alteration] {
        followed.filter { $0.source.partitionCount > $0.mirror.partitions.count }.map {
            AlterTopics.Alteration(name: $0.mirror.name, changes: [], totalCount: $0.source.partitionCount)
        }
    }

    /// The source's topics that may have taken over from their mirrors.
    func switchedNames(in round: LinkRound) -> [String] {
        followed.filter { round.image.generation(of: $0.mirror.id) > 0 }.map(\.source.name)
    }

    /// The settings of the mirrors that exist.
    ///
    /// - Parameter successions: The source's answer about `switchedNames`. It must be older than `settings`, or a value
    ///   could count as changed before it is.
    func mirrorSettings(
        by settings: SourceSettings, _ successions: [String: Admin.Succession], in round: LinkRound
    ) -> [MirrorSettings] {
        let items = round.copiedItems(.settings)
        return followed.map { topic in
            let (name, id) = (topic.mirror.name, topic.mirror.id)
            var direction = MirrorSettings.Direction.forward
            // A source whose own link was deleted has forgotten its predecessor.
            if round.image.generation(of: id) > 0, case let known = successions[topic.source.name] ?? .init(),
                known.predecessor == id || known.predecessor == .zero
            {
                direction = .back(changed: known.tracksSettings ? known.changedSettings : nil)
            }
            let present = round.image.ownConfigs(of: name)
            let copied = present.filter { items.contains(CopiedItem(setting: $0.key, $0.value, of: name)) }
            return MirrorSettings(
                of: name, direction, source: try? settings[topic.source.name]?.get(), present: present,
                copied: Set(copied.keys), in: context)
        }
    }

    /// The fingerprints to record before the mirrors get their settings, and those that no topic has any more.
    static func ownership(
        of mirrors: [MirrorSettings], in round: LinkRound
    ) -> (gained: [CopiedItem], lost: [CopiedItem]) {
        let copied = round.copiedItems(.settings)
        let wanted = Set(mirrors.flatMap(\.fingerprints))
        guard wanted != copied else { return ([], []) }
        let present = round.image.mirrors(of: round.link.name).compactMap { round.image.topic($0.topic) }
            .flatMap { topic in
                round.image.configEntries(of: .topic(topic.name)).map {
                    CopiedItem(setting: $0.name, $0.value, of: topic.name)
                }
            }
        return (wanted.subtracting(copied).sorted(), copied.subtracting(wanted).subtracting(present).sorted())
    }

    func firstSettings(of topic: SourceTopic, by settings: SourceSettings) -> MirrorSettings {
        MirrorSettings(
            of: context.link.mirrorName(of: topic.name), .new, source: try? settings[topic.name]?.get(), in: context)
    }

    /// The topics without a mirror whose names are legal and free here.
    package func newMirrors(in round: inout LinkRound) -> [SourceTopic] {
        var free: [SourceTopic] = []
        for topic in unmirrored {
            let name = round.link.mirrorName(of: topic.name)
            // The source refuses a whole announcement that has an illegal name.
            if let problem = TopicName.problem(of: name) {
                round.lacks(
                    "topic:\(name)", "topic '\(name)' cannot be created: \(problem)",
                    remedy: "Exclude the topic, or mirror it in a link with a shorter --prefix.")
                continue
            }
            guard round.image.topic(named: name) == nil else {
                round.lacks(
                    "topic:\(name)", "topic '\(name)' exists here and is not a mirror of the source's topic",
                    remedy: "Mirror under another name, in a link with --prefix, or delete the topic here if nobody "
                        + "needs it. If the source has taken over from it, run 'myelin link failback'.")
                continue
            }
            free.append(topic)
        }
        return free
    }

    /// Nil if the link needs all of the source's topics, to match its patterns.
    static func namesToAsk(in round: LinkRound) -> [String]? {
        guard !round.link.topics.contains(where: { $0.contains("*") }) else { return nil }
        return Set(round.link.topics + round.link.internalTopics + round.mirrors.map(\.tie.sourceTopic)).sorted()
    }

    /// The selected topics without a mirror in any state, by name.
    private static func unmirrored(among found: SourceTopics, in round: LinkRound) -> [SourceTopic] {
        let mirrored = round.image.mirrors(of: round.link.name).map(\.sourceTopic)
        // Two clusters that mirror each other's topics under prefixes would otherwise mirror mirrors without end.
        let ownCopies = round.image.copies().filter { $0.cluster == round.link.sourceCluster }.map(\.name)
        let taken = Set(mirrored).union(round.link.prefix.isEmpty ? [] : ownCopies)
        // An earlier version has stored such exclusions, and a copy cannot be taken back.
        var link = round.link
        link.excluded += link.excluded.compactMap(TopicPatterns.respelled)
        return found.topics.values.filter { !taken.contains($0.name) && link.mirrors($0.name) }
            .sorted { $0.name < $1.name }
    }

    /// Reports the link's topics that are written at the source and have not become its mirrors yet.
    package static func reportUnfollowed(in round: inout LinkRound) {
        for tie in round.image.mirrors(of: round.link.name) where tie.state == .superseded || tie.state == .savingTail {
            guard let name = round.image.topic(tie.topic)?.name else { continue }
            let problem = "topic '\(name)' \(tie.state.predicate), and copies none of the source's records"
            if tie.state == .savingTail {
                round.lags("topic:\(name)", problem)
            } else {
                round.lacks("topic:\(name)", problem, remedy: "Run 'myelin link failback \(round.link.name)'.")
            }
        }
    }

    private static func reportMissing(from found: SourceTopics, in round: inout LinkRound) {
        let mirrored = Set(round.image.mirrors(of: round.link.name).map(\.sourceTopic))
        for (name, fault) in found.faults.sorted(by: { $0.key < $1.key })
        where mirrored.contains(name) || round.link.mirrors(name) {
            round.fails(
                "topic:\(name)", fault.message, remedy: fault.remedy(allowing: "Describe and Read on the topic"))
        }
        for name in round.link.topics where !name.contains("*") && !mirrored.contains(name) && round.link.selects(name)
        {
            if InternalTopic(rawValue: name) != nil, !round.link.mirrors(name) {
                round.notes("topic:\(name)", "topic '\(name)' is internal, so the link does not mirror it")
            } else if found.topics[name] == nil, found.faults[name] == nil {
                round.lacks(
                    "topic:\(name)", "the source shows the link no topic '\(name)'",
                    remedy:
                        "Check the name, and that the link's user may describe it. The mirror starts when it is there.")
            }
        }
        for (tie, topic) in round.mirrors where found.topic(of: tie) == nil && found.faults[tie.sourceTopic] == nil {
            guard found.topics[tie.sourceTopic] != nil else {
                round.notes(
                    "topic:\(topic.name)",
                    "the source no longer shows topic '\(tie.sourceTopic)'; mirror '\(topic.name)' keeps its records")
                continue
            }
            round.lacks(
                "topic:\(topic.name)",
                "the source has recreated topic '\(tie.sourceTopic)'; mirror '\(topic.name)' has the old records",
                remedy: "Delete the mirror when you no longer need them. The link then mirrors the new topic.")
        }
    }

    func reportWithheld(_ settings: SourceSettings, in round: inout LinkRound) {
        for name in sourceNames {
            let (resource, answer) = ("topic:\(round.link.mirrorName(of: name))", settings[name])
            if case .success = answer { continue }
            var (problem, remedy) = ("the source does not tell the settings of topic '\(name)'", "")
            if case .failure(let fault) = answer {
                (problem, remedy) = (fault.message, fault.remedy(allowing: "DescribeConfigs on the topic"))
            }
            if round.link.parts.contains(.settings) {
                round.fails(resource, problem, remedy: remedy)
            } else {
                round.notes(resource, "the mirror's settings are not compared: \(problem)", remedy: remedy)
            }
        }
    }
}

extension MirrorSettings {
    var alteration: AlterTopics.Alteration {
        AlterTopics.Alteration(
            name: name, changes: changes.map { .init($1 == nil ? .delete : .set, name: $0, value: $1) }, totalCount: nil
        )
    }

    var fingerprints: [CopiedItem] {
        given.compactMap { setting in wanted[setting].map { CopiedItem(setting: setting, $0, of: name) } }.sorted()
    }
}

extension AlterTopics.Alteration {
    /// Such as `12 partitions` or `retention.ms=1000, the default of segment.ms`.
    var told: String {
        let settings = changes.map { change in
            change.value.map { "\(change.name)=\($0)" } ?? "the default of \(change.name)"
        }
        return (settings + (totalCount.map { ["\($0) partitions"] } ?? [])).joined(separator: ", ")
    }
}
