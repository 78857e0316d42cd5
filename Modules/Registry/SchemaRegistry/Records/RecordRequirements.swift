// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// How serializers derive the subject under which they register a schema.
public enum SubjectNameStrategy: Sendable {
    /// `orders-value`
    case topicName
    /// `shop.Order`
    case recordName
    /// `orders-shop.Order`
    case topicRecordName
}

/// What a topic's settings demand of its records. The rules of its subjects bind them too, whatever the settings are.
public struct RecordRequirements: Equatable, Sendable {
    /// Each level includes the ones before it.
    public enum Level: Comparable, Sendable {
        /// The record names a schema that is registered under its subject.
        case id
        /// Its bytes are a value of that schema.
        case payload
    }

    public var topic: String
    public var level: Level
    /// nil: keys are not checked.
    public var keyStrategy: SubjectNameStrategy?
    /// nil: values are not checked.
    public var valueStrategy: SubjectNameStrategy?
    /// The parts to which `level` does not apply. They are checked only as far as rules demand it.
    public var unvalidatedParts: Set<RecordPart> = []
    /// False for records that stand for what a serializer gets, before it encrypts them.
    public var checksEncryption = true
    /// Where subjects and ids are looked up.
    public var context: ContextName

    public init(
        topic: String, level: Level = .id, keyStrategy: SubjectNameStrategy? = nil,
        valueStrategy: SubjectNameStrategy? = .topicName, context: ContextName = .default
    ) {
        self.topic = topic
        self.level = level
        self.keyStrategy = keyStrategy
        self.valueStrategy = valueStrategy
        self.context = context
    }

    public func strategy(for part: RecordPart) -> SubjectNameStrategy? { part == .key ? keyStrategy : valueStrategy }

    /// Whether the topic's settings have brokers check every record.
    public var validates: Bool {
        RecordPart.allCases.contains { strategy(for: $0) != nil && !unvalidatedParts.contains($0) }
    }

    /// False if every record passes.
    public func mayRefuse(by image: RegistryImage) -> Bool {
        validates || RecordPart.allCases.contains { mayHaveRules($0, in: image) }
    }

    package func mayHaveRules(_ part: RecordPart, in image: RegistryImage) -> Bool {
        !subjectsWithRules(for: part, in: image).isEmpty
    }

    /// The subjects that the part may name, and that have rules for brokers. The cluster's own topics have none.
    package func subjectsWithRules(for part: RecordPart, in image: RegistryImage) -> [SubjectName] {
        guard image.hasRules, let strategy = strategy(for: part), InternalTopic(rawValue: topic) == nil else {
            return []
        }
        let starts: [String?] = strategy == .recordName ? [topic, nil] : [topic]
        return ownSubjects(of: part, in: image).filter(image.hasRules)
            + starts.flatMap(image.subjectsWithRules).filter { isNamedAfterType($0, of: part) }
    }

    /// The subjects under the topic name strategy: those of the topic's associations, then the one named after it.
    package func ownSubjects(of part: RecordPart, in image: RegistryImage) -> [SubjectName] {
        image.associations(ofTopic: topic).filter { $0.part == part }.map { image.resolvingAlias($0.subject) }
            + [subject(named: "\(topic)-\(part)", in: image)]
    }

    /// Whether the subject may be that of one type of the topic's records. A name such as `orders-shop.Order` tells
    /// its topic, so it counts whichever strategy the topic has.
    private func isNamedAfterType(_ subject: SubjectName, of part: RecordPart) -> Bool {
        guard subject.context == context else { return false }
        guard let start = subject.nameStart else { return strategy(for: part) == .recordName }
        return start == topic && !RecordPart.allCases.contains { subject.name == "\(topic)-\($0)" }
    }

    /// The subject that a name stands for in the topic's context.
    package func subject(named name: String, in image: RegistryImage) -> SubjectName {
        // The prefix is always there, so that a title such as ":.other:name" cannot choose a context.
        image.resolvingAlias(SubjectName(":\(context):\(name)"))
    }
}
