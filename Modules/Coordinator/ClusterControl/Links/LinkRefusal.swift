// SPDX-License-Identifier: Apache-2.0

public import Metadata
internal import Primitives
internal import Settings

/// Why the controller has not changed a link or a mirror.
public enum LinkRefusal: Error, Hashable, Sendable, Codable {
    case invalidName(String)
    case exists(String)
    case unknown(String)
    case tooMany(countMax: Int)
    case invalidSource([String])
    case invalidTopics(String)
    case tooManyPatterns(countMax: Int)
    case invalidPrefix(String)
    /// The link cannot be deleted while these topics still depend on it.
    case hasMirrors([String])
    case isNotActive(String, Link.State)
    case unknownTopic(String)
    /// A topic of the mirror's name exists, and is no mirror of that source topic.
    case topicIsTaken(String)
    /// The topic's state does not allow the step.
    case wrongState(topic: String, Mirror.State?)
    /// The topic's generation is not below that of the topic that is to succeed it.
    case staleGeneration(topic: String, own: Int32, other: Int32)
    case topic(String, CreateTopicRefusal)
    /// A failback would move records out of the reach of this order.
    case erasureRuns(topic: String, id: String)
}

extension LinkRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .invalidName(let name):
            "'\(name)' is not a valid link name: use at most \(AlterLink.nameByteCountMax) letters, digits, '.', '_' "
                + "and '-'"
        case .exists(let name): "there is a link '\(name)' already"
        case .unknown(let name): "there is no link '\(name)'"
        case .tooMany(let countMax): "there can be at most \(countMax) links"
        case .invalidSource(let source): "'\(source.joined(separator: ","))' is not a list of HOST:PORT"
        case .invalidTopics(let text): "'\(text)' is neither a topic name nor a pattern such as 'payments.*'"
        case .tooManyPatterns(let countMax): "a link can list at most \(countMax) topics: use patterns with '*'"
        case .invalidPrefix(let prefix):
            "'\(prefix)' is not a valid prefix: use letters, digits, '.', '_' and '-', and do not begin with '_'"
        case .hasMirrors(let topics): "the link still has mirrors: \(topics.joined(separator: ", "))"
        case .isNotActive(let name, let state): "link '\(name)' is \(state.rawValue)"
        case .unknownTopic(let name): "there is no topic '\(name)'"
        case .topicIsTaken(let name): "topic '\(name)' exists and is not a mirror of the source's topic"
        case .wrongState(let topic, let state): "topic '\(topic)' \(state?.predicate ?? "is no mirror")"
        case .staleGeneration(let topic, let own, let other):
            "topic '\(topic)' has generation \(own), so a topic of generation \(other) cannot succeed it"
        case .topic(let name, let refusal): "topic '\(name)' cannot be created: \(refusal)"
        case .erasureRuns(let topic, let id): "erasure \(id) of topic '\(topic)' has not finished"
        }
    }
}

extension Mirror.State {
    /// What a sentence says of a topic in this state.
    public var predicate: String {
        switch self {
        case .mirroring: "is a mirror"
        case .takingOver: "is taking over from its source"
        case .writable: "has taken over from its source"
        case .superseded: "is superseded by its mirror in another cluster"
        case .savingTail: "is in the middle of a failback"
        }
    }
}

extension ControllerState {
    func link(named name: String) throws(LinkRefusal) -> Link {
        guard let link = image.link(named: name) else { throw .unknown(name) }
        return link
    }

    func topic(_ id: TopicID) throws(LinkRefusal) -> TopicImage {
        guard let topic = image.topic(id) else { throw .unknownTopic(id.description) }
        return topic
    }

    /// A decision that writes all records of `body` or, if that throws or only validates, none.
    func decideWhole<Value>(
        validateOnly: Bool = false, _ body: (inout Draft) throws(LinkRefusal) -> Value
    ) -> Decision<Result<Value, LinkRefusal>> {
        var draft = Draft(self)
        do throws(LinkRefusal) {
            let value = try body(&draft)
            return validateOnly ? Decision(.success(value)) : Decision(.success(value), draft)
        } catch {
            return Decision(.failure(error))
        }
    }
}
