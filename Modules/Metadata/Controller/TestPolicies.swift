// SPDX-License-Identifier: Apache-2.0

public import Governance
public import Primitives
internal import Settings

/// Tells what breaks the policies, and changes nothing.
public struct TestPolicies: ControllerCommand {
    public static var name: String { "TestPolicies" }
    /// Violations that one answer tells.
    public static let violationCountMax = 1_000

    /// nil: the topics that there are.
    public var topic: NewTopic?
    /// Policies that are planned, each in place of the one of its name.
    public var planned: [TopicPolicy]

    public init(_ topic: NewTopic? = nil, planned: [TopicPolicy] = []) {
        self.topic = topic
        self.planned = planned
    }

    public struct Outcome: Hashable, Sendable, Codable {
        /// By topic, then policy; the first `violationCountMax`.
        public var violations: [PolicyViolation]
        /// How many there are in all.
        public var count: Int
    }

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let names = Set(planned.map(\.name))
        let policies = state.image.policies.filter { !names.contains($0.name) } + planned
        let check = TopicCheck(state, policies.sorted { $0.name < $1.name })
        let violations =
            topic.map { check.violations($0, on: state) }
            ?? state.image.topicsByName().flatMap { check.violations($0, in: state.image) }
        return Decision(
            Outcome(violations: Array(violations.prefix(Self.violationCountMax)), count: violations.count))
    }
}

extension TopicCheck {
    /// What a topic would break, with the cluster's defaults in place of what it does not say.
    fileprivate func violations(_ topic: NewTopic, on state: ControllerState) -> [PolicyViolation] {
        let partitionCount = topic.partitionCount == -1 ? state.settings[.numPartitions] : Int(topic.partitionCount)
        let factor =
            topic.replicationFactor == -1 ? state.settings[.defaultReplicationFactor] : Int(topic.replicationFactor)
        return violations(
            topic.name, partitionCount: partitionCount, replicationFactor: factor,
            topic.configs.compactMap { config in
                config.value.map { (config.name, (try? SettingsTable.topic[config.name]?.checked($0)) ?? $0) }
            })
    }
}
