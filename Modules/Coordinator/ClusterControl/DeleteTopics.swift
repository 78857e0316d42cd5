// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// How a request names a topic.
public enum TopicReference: Hashable, Sendable, Codable {
    case name(String)
    case id(TopicID)
}

public enum DeleteTopicRefusal: Error, Hashable, Sendable, Codable {
    case unknown(TopicReference)
    /// The request names the topic more than once.
    case duplicate(TopicReference)
    /// Without the topic, the audit log, bills, offsets, transactions, accounts or schemas would be lost.
    case isInternal
    /// `delete.topic.enable` is false.
    case disabled

    /// Nodes send `isInternal` under the name that it had when only the audit topic was refused.
    private enum CodingKeys: String, CodingKey {
        case unknown, duplicate, disabled
        case isInternal = "isAudit"
    }
}

/// Deletes topics with their partitions and configuration. Each one succeeds or is refused independently.
///
/// A tiered topic leaves its folder behind, from which `RestoreTopic` can bring it back.
public struct DeleteTopics: ControllerCommand {
    public static var name: String { "DeleteTopics" }

    public var topics: [TopicReference]

    public init(_ topics: [TopicReference]) { self.topics = topics }

    /// The results, in request order.
    public typealias Outcome = [Result<DeletedTopic, DeleteTopicRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var deleted: Set<TopicID> = []
        var decision = Decision<Outcome>([])
        var image = state.image
        for reference in topics {
            guard let topic = state.image.topic(reference) else {
                decision.outcome.append(.failure(.unknown(reference)))
                continue
            }
            guard state.mayDelete(topic.name) else {
                decision.outcome.append(.failure(.isInternal))
                continue
            }
            guard state.settings[.deletesTopics] || state.image.isWithdrawnMirror(topic) else {
                decision.outcome.append(.failure(.disabled))
                continue
            }
            guard deleted.insert(topic.id).inserted else {
                decision.outcome.append(.failure(.duplicate(reference)))
                continue
            }
            var records = Inheritance.records(bridging: topic.name, in: image)
            if let tier = image.tier(of: topic.id) {
                records.append(state.retirement(of: tier, from: topic, leaving: image.remains(of: topic)))
            }
            records += Self.copies(outliving: topic, in: image).records(asFormerOf: topic.name)
            records.append(.topicRemoved(topic.id))
            decision.records += records
            image = image.applying(records)
            decision.outcome.append(.success(DeletedTopic(name: topic.name, id: topic.id)))
        }
        return decision
    }

    /// A mirror need not have its topic's subject, so the copies keep the protection that privacy requests ask for.
    private static func copies(outliving topic: TopicImage, in image: MetadataImage) -> [TopicCopy] {
        (image.copies(of: topic.id) + image.formerCopies(of: topic.id)).map {
            var copy = $0
            copy.protection = copy.protection?.joined(with: image.protection(of: topic.name))
            return copy
        }
    }
}

extension ControllerState {
    fileprivate func mayDelete(_ name: String) -> Bool {
        guard let topic = InternalTopic(rawValue: name) else { return true }
        guard topic.writer == .service else { return false }
        if settings[.deletesServiceTopics] { return true }
        // A standby has to drop its own rows before its link can mirror those of the source's portal. After a takeover
        // the link remains, and the rows are the live ones.
        let state = image.topic(named: name).flatMap { image.mirror($0.id) }?.state
        return [.portal, .portalUsage].contains(topic) && state != .takingOver && state != .writable
            && image.links().contains { $0.state != .idle && $0.parts.contains(.portal) }
    }
}

extension MetadataImage {
    /// Whether the topic still replicates although it was taken from its link. Only its deletion ends that, so
    /// `delete.topic.enable` must not keep a revoked copy alive.
    package func isWithdrawnMirror(_ topic: TopicImage) -> Bool {
        guard let mirror = mirror(topic.id), mirror.state == .mirroring, InternalTopic(rawValue: topic.name) == nil
        else { return false }
        return link(named: mirror.link)?.selects(mirror.sourceTopic) == false
    }

    /// What a restore needs of a topic that loses its folder.
    func remains(of topic: TopicImage) -> TopicRemains {
        TopicRemains(
            name: topic.name, id: topic.id, partitionCount: Int32(topic.partitions.count),
            replicationFactor: Int16(topic.partitions[0].targetReplicas.count), configs: ownConfigs(of: topic.name))
    }

    /// - Complexity: O(1).
    public func topic(_ reference: TopicReference) -> TopicImage? {
        switch reference {
        case .name(let name): topic(named: name)
        case .id(let id): topic(id)
        }
    }
}
