// SPDX-License-Identifier: Apache-2.0

/// Rules that the platform's operators set for topics.
public struct TopicPolicy: Hashable, Sendable, Codable {
    /// The name shown in error messages.
    public let name: String
    /// The topics covered: a prefix such as `payments.*`, one topic's name, or `*` for all.
    public let topics: String
    /// Sorted by subject.
    public let rules: [PolicyRule]

    public init(name: String, topics: String = "*", rules: [PolicyRule]) {
        self.name = name
        self.topics = topics
        self.rules = rules.sorted { $0.subject.text < $1.subject.text }
    }

    public func covers(_ topic: String) -> Bool {
        topics.last == "*" ? topic.hasPrefix(topics.dropLast()) : topic == topics
    }

    /// The rules that a topic breaks.
    ///
    /// - Parameter changed: Checks only the rules for these subjects; nil checks all, as for a new topic. A topic that
    ///   breaks a newer policy can thus still be changed in other respects.
    public func violations(of topic: PlannedTopic, changing changed: Set<PolicySubject>? = nil) -> [PolicyViolation] {
        guard covers(topic.name) else { return [] }
        return rules.filter { changed?.contains($0.subject) ?? true }.compactMap { rule in
            guard let valid = rule.validValue(for: topic) else { return nil }
            return PolicyViolation(
                topic: topic.name, policy: name, rule: rule, found: topic.value(of: rule.subject), validValue: valid)
        }
    }
}

/// A topic as it would be after a creation or change. Policies are checked against it.
public struct PlannedTopic: Hashable, Sendable {
    public var name: String
    public var partitionCount: Int
    public var replicationFactor: Int
    /// The settings that are set on the topic itself.
    public var settings: [String: String]
    /// The defaults that apply where the topic sets nothing. Must include every setting that a rule constrains.
    public var inherited: [String: String]

    public init(
        name: String, partitionCount: Int, replicationFactor: Int, settings: [String: String] = [:],
        inherited: [String: String] = [:]
    ) {
        self.name = name
        self.partitionCount = partitionCount
        self.replicationFactor = replicationFactor
        self.settings = settings
        self.inherited = inherited
    }

    /// The owning tenant; nil if there is none.
    var owner: String? { settings[PolicySubject.owner.text].flatMap { $0.isEmpty ? nil : $0 } }

    func value(of subject: PolicySubject) -> String? {
        switch subject {
        case .name: name
        case .partitions: String(partitionCount)
        case .replicationFactor: String(replicationFactor)
        case .setting(let setting): settings[setting] ?? inherited[setting]
        }
    }
}

extension PolicyRule {
    /// A value that would satisfy the rule, or nil if the topic already does. Empty if none can be suggested.
    fileprivate func validValue(for topic: PlannedTopic) -> String? {
        let value = topic.value(of: subject)
        switch constraint {
        case .pattern(let pattern):
            guard !pattern.matches(topic.name, tenant: topic.owner) else { return nil }
            return pattern.example(like: topic.name, tenant: topic.owner)
        case .required:
            guard topic.settings[subject.text]?.isEmpty ?? true else { return nil }
            guard subject == .owner else { return topic.inherited[subject.text].map(subject.text(of:)) ?? "" }
            return String(topic.name.lowercased().prefix { $0.isLetter || $0.isNumber })
        case .range(let min, let max):
            let number = value.flatMap(subject.quantity)
            if let number, number >= min ?? .min, number <= max ?? .max { return nil }
            let isAbove = number ?? .min > max ?? .max
            return (isAbove ? max : min ?? max).map(subject.text(of:))
        case .oneOf(let values):
            let allowed = Set(values.map { $0.lowercased() })
            let elements = (value ?? "").lowercased().split(separator: ",").map { String($0) }
            guard elements.isEmpty || !elements.allSatisfy(allowed.contains) else { return nil }
            return subject.text(of: values[0])
        }
    }
}
