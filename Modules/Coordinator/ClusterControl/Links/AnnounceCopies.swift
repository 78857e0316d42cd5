// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
public import Settings

/// Replaces what this cluster knows of the mirrors that one link of another cluster has of its topics.
///
/// A copy that a topic's residency forbids is refused, and the others are recorded. A copy that the link no longer has
/// stays as a former one, so that certificates of erasure can name it.
public struct AnnounceCopies: ControllerCommand {
    public static var name: String { "AnnounceCopies" }

    /// One mirror in the other cluster.
    public struct Copy: Hashable, Sendable, Codable {
        /// The topic in this cluster.
        public var topic: TopicID
        /// The mirror's name.
        public var name: String
        /// See `TopicCopy.storeRegions`. They refuse no copy, because the link tiers none outside its residency.
        public var storeRegions: [String]?
        /// See `TopicCopy`.
        public var protection: Protection?
        public var places: [ReportedPlace]?
        /// True for the mirror of an earlier topic of this one's name, from which it may have been restored.
        public var isFormer: Bool?

        public init(of topic: TopicID, named name: String, storeRegions: [String] = []) {
            (self.topic, self.name, self.storeRegions) = (topic, name, storeRegions.isEmpty ? nil : storeRegions)
        }
    }

    /// What the command has changed, and what it has refused.
    public struct Changes: Hashable, Sendable, Codable {
        public var added: [TopicCopy] = []
        public var removed: [TopicCopy] = []
        public var refused: [ResidencyProblem] = []
    }

    public var cluster: String
    public var link: String
    public var region: String?
    /// All mirrors of the link. Those of topics that do not exist are left out.
    public var copies: [Copy]
    /// The topics whose copies stay as they are, because the caller has no right to speak of them.
    public var kept: [TopicID]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool
    /// True if an operator vouches that the link's other copies, former ones too, no longer exist.
    public var areDeleted: Bool?

    public init(
        cluster: String, link: String, region: String?, _ copies: [Copy], keeping kept: [TopicID] = [],
        validateOnly: Bool = false
    ) {
        (self.cluster, self.link, self.region, self.copies) = (cluster, link, region, copies)
        (self.kept, self.validateOnly) = (kept, validateOnly)
    }

    public typealias Outcome = Result<Changes, LinkRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        state.decideWhole(validateOnly: validateOnly) { draft throws(LinkRefusal) in
            var changes = Changes()
            let staying = Set(copies.filter { $0.isFormer != true }.map(\.topic) + kept)
            for old in state.image.copies() + (areDeleted == true ? state.image.formerCopies() : [])
            where old.cluster == cluster && old.link == link && !staying.contains(old.topic) {
                let earlier = draft.image.formerCopies(of: old.topic).filter {
                    ($0.cluster, $0.link) == (cluster, link)
                }
                draft.add(.link(.copyRemoved(old.topic, cluster: cluster, link: link)))
                for copy in areDeleted == true ? [] : earlier + [old] { Self.remember(copy, in: &draft) }
                changes.removed.append(old)
            }
            for copy in copies {
                guard let topic = state.image.topic(copy.topic) else { continue }
                var new = TopicCopy(topic: copy.topic, cluster: cluster, link: link, region: region, name: copy.name)
                guard copy.isFormer != true else {
                    if Self.count(ofCopiesOf: topic.id, in: draft) < AlterLink.linkCountMax {
                        Self.remember(new, in: &draft)
                    }
                    continue
                }
                let residency = state.image.residency(of: topic.name)
                guard residency.allows(region) else {
                    let place = ResidencyProblem.Place.copy(cluster: cluster, link: link, region: region)
                    changes.refused.append(ResidencyProblem(topic: topic.name, residency, place))
                    continue
                }
                (new.storeRegions, new.protection, new.places) = (copy.storeRegions, copy.protection, copy.places)
                guard !draft.image.copies(of: copy.topic).contains(new) else { continue }
                let replaced = draft.image.copies(of: copy.topic).first { ($0.cluster, $0.link) == (cluster, link) }
                draft.add(.link(.copySet(new)))
                if let replaced { Self.remember(replaced, in: &draft) }
                guard Self.count(ofCopiesOf: copy.topic, in: draft) <= AlterLink.linkCountMax else {
                    throw .tooMany(countMax: AlterLink.linkCountMax)
                }
                let isKnown = state.image.copies(of: copy.topic).contains {
                    ($0.cluster, $0.link, $0.region, $0.name) == (cluster, link, region, copy.name)
                }
                if !isKnown { changes.added.append(new) }
            }
            return changes
        }
    }

    /// Keeps a copy as a former one, unless that topic is known already.
    private static func remember(_ copy: TopicCopy, in draft: inout Draft) {
        let known = draft.image.copies(of: copy.topic) + draft.image.formerCopies(of: copy.topic)
        guard !known.contains(where: copy.isSameTopic),
            let name = draft.image.topic(copy.topic)?.name
        else { return }
        draft.add(.link(.copySet(copy.former(ofTopicNamed: name))))
    }

    private static func count(ofCopiesOf topic: TopicID, in draft: Draft) -> Int {
        draft.image.copies(of: topic).count + draft.image.formerCopies(of: topic).count
    }
}

extension [TopicCopy] {
    /// The records that keep these copies as former ones of the topics of a name.
    func records(asFormerOf name: String) -> [MetadataRecord] {
        map { .link(.copySet($0.former(ofTopicNamed: name))) }
    }
}
