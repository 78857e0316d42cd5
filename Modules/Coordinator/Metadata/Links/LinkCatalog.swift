// SPDX-License-Identifier: Apache-2.0

internal import HashTreeCollections
internal import PersistentCollections
public import Primitives

/// One durable fact about links.
public enum LinkRecord: Hashable, Sendable {
    /// Adds a link, or replaces the one of its name.
    case linkSet(Link)
    case linkRemoved(String)
    /// Adds a mirror, or replaces that of its topic. The states of its partitions stay.
    case mirrorSet(Mirror)
    case mirrorPartitionSet(PartitionID, MirrorPartition)
    case continuitySet(PartitionID, Continuity)
    /// The topic is an ordinary one again.
    case mirrorRemoved(TopicID)
    /// Replaces the copy of its link, unless it is a former one, and any former copy of its name in its cluster.
    case copySet(TopicCopy)
    /// Also removes the link's former copies of the topic.
    case copyRemoved(TopicID, cluster: String, link: String)
    case itemsCopied(CopiedItemsChange)
}

/// The links, mirrors and copies of an image.
struct LinkCatalog: Equatable, Sendable {
    private(set) var links: PersistentDictionary<String, Link> = [:]
    private(set) var mirrors: PersistentDictionary<TopicID, Mirror> = [:]
    /// Only the partitions that have a state.
    private(set) var partitions: PersistentDictionary<TopicID, PersistentDictionary<PartitionIndex, MirrorPartition>> =
        [:]
    /// Only the partitions that have one.
    private(set) var continuities: PersistentDictionary<TopicID, PersistentDictionary<PartitionIndex, Continuity>> = [:]
    /// Sorted by cluster and link, and never empty.
    private(set) var copies: PersistentDictionary<TopicID, [TopicCopy]> = [:]
    /// By the topic's name. Sorted by cluster and name, and never empty.
    private(set) var formerCopies: PersistentDictionary<String, [TopicCopy]> = [:]
    /// What each link has written, by its name. No set and no inner dictionary is empty.
    private(set) var items: PersistentDictionary<String, [Link.Part: TreeSet<CopiedItem>]> = [:]

    /// - Parameter name: That of the record's topic, if it exists.
    mutating func replay(_ record: LinkRecord, ofTopicNamed name: String? = nil) {
        switch record {
        case .linkSet(let link): links[link.name] = link
        case .linkRemoved(let name): (links[name], items[name]) = (nil, nil)
        case .mirrorSet(let mirror): mirrors[mirror.topic] = mirror
        case .mirrorPartitionSet(let id, let state):
            var states = partitions[id.topic] ?? [:]
            states[id.index] = state == MirrorPartition() ? nil : state
            partitions[id.topic] = states.isEmpty ? nil : states
        case .continuitySet(let id, let continuity):
            var all = continuities[id.topic] ?? [:]
            all[id.index] = continuity == Continuity() ? nil : continuity
            continuities[id.topic] = all.isEmpty ? nil : all
        case .mirrorRemoved(let topic): (mirrors[topic], partitions[topic], continuities[topic]) = (nil, nil, nil)
        case .copySet(let copy):
            let isFormer = copy.isFormer == true
            if let name = copy.topicName ?? name {
                replaceFormerCopies(of: name, with: isFormer ? [copy] : []) { $0.isSameTopic(as: copy) }
            }
            if !isFormer { replaceCopy(of: copy.topic, cluster: copy.cluster, link: copy.link, with: [copy]) }
        case .copyRemoved(let topic, let cluster, let link):
            replaceCopy(of: topic, cluster: cluster, link: link, with: [])
            let names = name.map { [$0] } ?? formerCopies.filter { $0.value.contains { $0.topic == topic } }.map(\.key)
            for name in names { replaceFormerCopies(of: name, with: []) { $0.cluster == cluster && $0.link == link } }
        case .itemsCopied(let change):
            var parts = items[change.link] ?? [:]
            let changed = (parts[change.part] ?? []).subtracting(change.removed).union(change.added)
            parts[change.part] = changed.isEmpty ? nil : changed
            items[change.link] = parts.isEmpty ? nil : parts
        }
    }

    private mutating func replaceCopy(of topic: TopicID, cluster: String, link: String, with new: [TopicCopy]) {
        let all = (copies[topic] ?? []).filter { $0.cluster != cluster || $0.link != link } + new
        copies[topic] = all.isEmpty ? nil : all.sorted { ($0.cluster, $0.link) < ($1.cluster, $1.link) }
    }

    private mutating func replaceFormerCopies(
        of topic: String, with new: [TopicCopy], where isOld: (TopicCopy) -> Bool
    ) {
        let all = (formerCopies[topic] ?? []).filter { !isOld($0) } + new
        formerCopies[topic] = all.isEmpty ? nil : all.sorted { ($0.cluster, $0.name) < ($1.cluster, $1.name) }
    }

    mutating func remove(topic: TopicID) {
        replay(.mirrorRemoved(topic))
        copies[topic] = nil
    }

    /// Links by name, what they have written, mirrors by topic id each with its partitions, copies by topic id, and
    /// former copies by their topic's name.
    func records() -> [LinkRecord] {
        var records = links.values.sorted { $0.name < $1.name }.map(LinkRecord.linkSet)
        for (link, parts) in items.sorted(by: { $0.key < $1.key }) {
            for (part, set) in parts.sorted(by: { $0.key < $1.key }) {
                let (all, countMax) = (set.sorted(), CopiedItemsChange.itemCountMax)
                records += stride(from: 0, to: all.count, by: countMax).map {
                    .itemsCopied(CopiedItemsChange(link: link, part, added: Array(all[$0...].prefix(countMax))))
                }
            }
        }
        for mirror in mirrors.values.sorted(by: { $0.topic < $1.topic }) {
            records.append(.mirrorSet(mirror))
            records += (partitions[mirror.topic] ?? [:]).sorted { $0.key < $1.key }.map {
                .mirrorPartitionSet(PartitionID(topic: mirror.topic, index: $0.key), $0.value)
            }
            records += (continuities[mirror.topic] ?? [:]).sorted { $0.key < $1.key }.map {
                .continuitySet(PartitionID(topic: mirror.topic, index: $0.key), $0.value)
            }
        }
        records += copies.sorted { $0.key < $1.key }.flatMap(\.value).map(LinkRecord.copySet)
        return records + formerCopies.sorted { $0.key < $1.key }.flatMap(\.value).map(LinkRecord.copySet)
    }
}

extension TopicCopy {
    /// Whether both are the same topic of the other cluster, by whichever link.
    package func isSameTopic(as other: TopicCopy) -> Bool { (cluster, name) == (other.cluster, other.name) }

    /// This copy as a former one of the topics of a name.
    package func former(ofTopicNamed name: String) -> TopicCopy {
        var copy = self
        (copy.isFormer, copy.topicName) = (true, name)
        return copy
    }
}

extension LinkRecord {
    /// Whether the record may be about a topic that is gone.
    var outlivesTopic: Bool {
        switch self {
        case .copySet(let copy): copy.isFormer == true && copy.topicName != nil
        case .copyRemoved: true
        default: false
        }
    }

    /// The topic that the record is about; nil for a record about a link.
    package var topic: TopicID? {
        switch self {
        case .linkSet, .linkRemoved, .itemsCopied: nil
        case .mirrorSet(let mirror): mirror.topic
        case .mirrorPartitionSet(let id, _), .continuitySet(let id, _): id.topic
        case .copySet(let copy): copy.topic
        case .mirrorRemoved(let topic), .copyRemoved(let topic, _, _): topic
        }
    }
}

extension MetadataImage {
    /// Whether there is any link, mirror or copy.
    public var hasLinks: Bool { linkCatalog != LinkCatalog() }

    /// - Complexity: O(1).
    public func link(named name: String) -> Link? { linkCatalog.links[name] }

    /// Sorted by name.
    public func links() -> [Link] { linkCatalog.links.values.sorted { $0.name < $1.name } }

    /// - Complexity: O(1).
    public func mirror(_ topic: TopicID) -> Mirror? { linkCatalog.mirrors[topic] }

    /// The mirrors of a link in every state, sorted by the name of the source's topic.
    ///
    /// - Complexity: O(mirrors of all links).
    public func mirrors(of link: String) -> [Mirror] {
        linkCatalog.mirrors.values.filter { $0.link == link }
            .sorted { ($0.sourceTopic, $0.topic) < ($1.sourceTopic, $1.topic) }
    }

    /// - Complexity: O(1).
    public func mirrorPartition(_ id: PartitionID) -> MirrorPartition {
        linkCatalog.partitions[id.topic]?[id.index] ?? MirrorPartition()
    }

    /// - Complexity: O(1).
    public func continuity(of id: PartitionID) -> Continuity {
        linkCatalog.continuities[id.topic]?[id.index] ?? Continuity()
    }

    func hasOtherMirror(_ id: TopicID, than other: MetadataImage) -> Bool {
        guard topic(id) != nil else { return false }
        return mirror(id) != other.mirror(id) || linkCatalog.partitions[id] != other.linkCatalog.partitions[id]
            || linkCatalog.continuities[id] != other.linkCatalog.continuities[id]
    }

    /// The topic's generation; 0 if the right to write it has never passed between clusters.
    public func generation(of topic: TopicID) -> Int32 { mirror(topic)?.generation ?? 0 }

    /// The mirrors that other clusters have of a topic, by cluster and link.
    ///
    /// - Complexity: O(1).
    public func copies(of topic: TopicID) -> [TopicCopy] { linkCatalog.copies[topic] ?? [] }

    /// The copies of all topics, by topic id, cluster and link.
    public func copies() -> [TopicCopy] { linkCatalog.copies.sorted { $0.key < $1.key }.flatMap(\.value) }

    /// The mirrors that no link feeds any more, of the topic of this name and of earlier ones, by cluster and name.
    /// They have the present topic's id, if there is one.
    public func formerCopies(ofTopicNamed name: String) -> [TopicCopy] {
        (linkCatalog.formerCopies[name] ?? []).map {
            var copy = $0
            copy.topic = topic(named: name)?.id ?? copy.topic
            return copy
        }
    }

    public func formerCopies(of id: TopicID) -> [TopicCopy] {
        topic(id).map { formerCopies(ofTopicNamed: $0.name) } ?? []
    }

    /// Those of all topics, by the topic's name.
    public func formerCopies() -> [TopicCopy] {
        linkCatalog.formerCopies.keys.sorted().flatMap { formerCopies(ofTopicNamed: $0) }
    }

    /// What a link has written into this cluster for one of its parts.
    public func copiedItems(of link: String, _ part: Link.Part) -> Set<CopiedItem> {
        Set(linkCatalog.items[link]?[part] ?? [])
    }

    /// Whether a mirror's retention is only what its link copies from the source, so that the two change together.
    public func copiesRetention(to topic: String, by name: String) -> Bool {
        guard let link = link(named: name), link.parts.contains(.settings) else { return false }
        return ["cleanup.policy", "retention.bytes", "retention.ms"].allSatisfy { setting in
            guard link.mirrorSettings?[setting] == nil else { return false }
            guard let value = configValue(setting, of: .topic(topic)) else { return true }
            return linkCatalog.items[name]?[.settings]?.contains(CopiedItem(setting: setting, value, of: topic)) == true
        }
    }

    /// The one broker that copies what follows a link besides records; nil while no broker is active.
    public func keeper(of link: String) -> NodeID? {
        let active = dutyCandidates()
        return active.isEmpty ? nil : active[Int(CRC32C.checksum(of: SharedBytes(link))) % active.count].id
    }
}
