// SPDX-License-Identifier: Apache-2.0

public import Governance
internal import Metadata
public import Primitives
public import Settings

public enum AlterPolicyRefusal: Error, Hashable, Sendable, Codable {
    /// A policy name must follow the rules for topic names.
    case invalidName(String)
    /// The pattern is not a valid topic name, with or without a trailing `*`.
    case invalidTopics(policy: String, String)
    /// A policy is set without a rule.
    case noRule(policy: String)
    /// A policy has two rules for the same subject.
    case duplicateRule(policy: String, subject: String)
    /// A rule names an unknown topic setting, or a value that the setting cannot have.
    case setting(policy: String, SettingError)
    /// The request names the policy more than once.
    case duplicate(String)
    case unknown(String)
    case tooMany(countMax: Int)
}

/// Sets and removes topic policies atomically.
public struct AlterPolicies: ControllerCommand {
    public static var name: String { "AlterPolicies" }
    /// The maximum number of policies. Each is checked whenever a topic is created or changed.
    public static let countMax = 100

    /// Policies to add. Each replaces any existing policy of the same name.
    public var set: [TopicPolicy]
    /// The names of the policies to remove.
    public var removed: [String]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(setting set: [TopicPolicy] = [], removing removed: [String] = [], validateOnly: Bool = false) {
        self.set = set
        self.removed = removed
        self.validateOnly = validateOnly
    }

    public typealias Outcome = Result<Done, AlterPolicyRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        do throws(AlterPolicyRefusal) {
            let records = try records(on: state.image)
            return Decision(.success(Done()), records: validateOnly ? [] : records)
        } catch {
            return Decision(.failure(error))
        }
    }

    private func records(on image: MetadataImage) throws(AlterPolicyRefusal) -> [MetadataRecord] {
        var names: Set<String> = []
        for name in set.map(\.name) + removed where !names.insert(name).inserted { throw .duplicate(name) }
        for policy in set { try policy.check() }
        let present = Set(image.policies.map(\.name))
        if let unknown = removed.first(where: { !present.contains($0) }) { throw .unknown(unknown) }
        guard present.union(set.map(\.name)).count - removed.count <= Self.countMax else {
            throw .tooMany(countMax: Self.countMax)
        }
        return removed.map { .policyRemoved($0) }
            + set.filter { !image.policies.contains($0) }.map { .policySet($0) }
    }
}

extension TopicPolicy {
    /// Validates the policy's name, topic pattern and rules, checking settings against the topic settings table.
    fileprivate func check() throws(AlterPolicyRefusal) {
        guard TopicName.problem(of: name) == nil else { throw .invalidName(name) }
        let beginning = topics.last == "*" ? String(topics.dropLast()) : topics
        guard topics == "*" || TopicName.problem(of: beginning + "a") == nil, !topics.isEmpty else {
            throw .invalidTopics(policy: name, topics)
        }
        guard !rules.isEmpty else { throw .noRule(policy: name) }
        for (rule, next) in zip(rules, rules.dropFirst()) where rule.subject == next.subject {
            throw .duplicateRule(policy: name, subject: rule.subject.text)
        }
        for rule in rules {
            guard case .setting(let setting) = rule.subject else { continue }
            do throws(SettingError) {
                let definition = try SettingsTable.topic.definition(of: setting)
                guard !rule.isRange || definition.kind == .int || definition.kind == .long else {
                    throw .malformed(
                        name: setting, value: rule.constraintText, kind: definition.kind, unit: definition.unit)
                }
                for value in rule.values { _ = try definition.checked(value) }
            } catch {
                throw .setting(policy: name, error)
            }
        }
    }
}
