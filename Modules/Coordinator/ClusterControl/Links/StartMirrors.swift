// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Metadata
public import Primitives
internal import Settings

/// A rule by which a link closes a topic to guests.
public struct LinkReservation: Hashable, Sendable, Codable {
    let topic: String
    /// The fingerprint of `entry`, which makes it the link's to remove.
    let item: CopiedItem

    var entry: AccessControlEntry { .reserving(ResourcePattern(.topic, topic)) }

    public init(of topic: String, fingerprint: (AccessControlEntry) -> CopiedItem) {
        (self.topic, item) = (topic, fingerprint(.reserving(ResourcePattern(.topic, topic))))
    }
}

/// A mirror to create.
public struct NewMirror: Hashable, Sendable, Codable {
    /// The topic in this cluster, with as many partitions as the source's.
    public var topic: NewTopic
    public var sourceTopic: String
    /// `.zero` if the source has no topic ids.
    public var sourceID: TopicID
    /// The source's, so that a takeover goes above it even if the source is never reached again. Nil is read as 0.
    public var generation: Int32?
    /// Orders of an earlier topic of the name that the source has not had, each with one scope. They are placed
    /// together with the mirror, so no consumer gets their records.
    public var erasures: [ErasureOrder]?
    /// They are added together with the mirror, so no guest gets its records.
    public var reservations: [LinkReservation]?

    public init(_ topic: NewTopic, of sourceTopic: String, id sourceID: TopicID) {
        (self.topic, self.sourceTopic, self.sourceID) = (topic, sourceTopic, sourceID)
    }
}

/// Creates topics that are mirrors from their first moment. Each one succeeds or is refused independently.
///
/// A mirror that exists already succeeds, so a lost answer does no harm.
public struct StartMirrors: ControllerCommand {
    public static var name: String { "StartMirrors" }

    public var link: String
    public var mirrors: [NewMirror]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(link: String, _ mirrors: [NewMirror], validateOnly: Bool = false) {
        (self.link, self.mirrors, self.validateOnly) = (link, mirrors, validateOnly)
    }

    /// The ids of the topics, in request order.
    public typealias Outcome = [Result<TopicID, LinkRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var plan = TopicPlan(state)
        var started: [String: Mirror] = [:]
        var orders: [MetadataRecord] = []
        var reservations: Set<LinkReservation> = []
        let outcome = mirrors.map { new in
            Result { () throws(LinkRefusal) in
                if let existing = try existing(new, on: state) { return existing }
                guard started[new.topic.name] == nil else { throw .topic(new.topic.name, .duplicate) }
                do throws(CreateTopicRefusal) {
                    // A source with few replicas must not make its mirror less safe than other topics here.
                    var topic = new.topic
                    let isBelowUsual = Int(topic.replicationFactor) < state.defaultReplicationFactor
                    if isBelowUsual { topic.replicationFactor = -1 }
                    let id = try plan.add(topic, using: &entropy).id
                    started[new.topic.name] = Mirror(
                        topic: id, link: link, sourceTopic: new.sourceTopic, sourceID: new.sourceID,
                        generation: max(0, new.generation ?? 0), state: .mirroring)
                    orders += (new.erasures ?? []).records(
                        placedOn: id, named: new.topic.name, as: started[new.topic.name], in: state.image)
                    reservations.formUnion(new.reservations ?? [])
                    return id
                } catch {
                    throw .topic(new.topic.name, error)
                }
            }
        }
        let records = started.sorted { $0.key < $1.key }.map { MetadataRecord.link(.mirrorSet($0.value)) }
        let rules = self.records(adding: reservations, to: state.image.security)
        return Decision(outcome, records: validateOnly ? [] : rules + plan.records + records + orders)
    }

    /// A rule that the cluster has already does not become the link's.
    private func records(adding reservations: Set<LinkReservation>, to security: SecurityImage) -> [MetadataRecord] {
        let missing = reservations.filter { !security.contains($0.entry) }.sorted { $0.topic < $1.topic }
        guard !missing.isEmpty else { return [] }
        let change = CopiedItemsChange(link: link, .acls, added: missing.map(\.item))
        return [.link(.itemsCopied(change))] + missing.map { .security(.entryAdded($0.entry)) }
    }

    private func existing(_ new: NewMirror, on state: ControllerState) throws(LinkRefusal) -> TopicID? {
        // A dry run of the link's creation has no link.
        if !validateOnly, case let state = try state.link(named: link).state, state != .active {
            throw .isNotActive(link, state)
        }
        guard !InternalTopic.isInternal(new.topic.name) else { throw .topicIsTaken(new.topic.name) }
        guard let topic = state.image.topic(named: new.topic.name) else { return nil }
        guard let mirror = state.image.mirror(topic.id), mirror.link == link, mirror.sourceTopic == new.sourceTopic
        else { throw .topicIsTaken(topic.name) }
        return topic.id
    }
}
