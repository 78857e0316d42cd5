// SPDX-License-Identifier: Apache-2.0

public import Governance
internal import Metadata
public import Primitives
internal import Settings

/// Reports policy violations without changing anything.
public struct TestPolicies: ControllerCommand {
    public static var name: String { "TestPolicies" }
    /// The maximum number of violations in one answer.
    public static let violationCountMax = 1_000

    /// A planned topic to test; nil tests all existing topics.
    public var topic: NewTopic?
    /// Policies to test as if they were set. Each replaces any existing policy of the same name.
    public var planned: [TopicPolicy]

    public init(_ topic: NewTopic? = nil, planned: [TopicPolicy] = []) {
        self.topic = topic
        self.planned = planned
    }

    public struct Outcome: Hashable, Sendable, Codable {
        /// The first `violationCountMax` violations, sorted by topic and then by policy.
        public var violations: [PolicyViolation]
        /// The total number of violations.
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
    /// The violations of a planned topic, with the cluster's defaults for the values that it omits.
    fileprivate func violations(_ topic: NewTopic, on state: ControllerState) -> [PolicyViolation] {
        let partitionCount = topic.partitionCount == -1 ? state.settings[.numPartitions] : Int(topic.partitionCount)
        let factor = topic.replicationFactor == -1 ? state.defaultReplicationFactor : Int(topic.replicationFactor)
        return violations(
            topic.name, partitionCount: partitionCount, replicationFactor: factor,
            topic.configs.compactMap { config in
                config.value.map { (config.name, (try? SettingsTable.topic[config.name]?.checked($0)) ?? $0) }
            })
    }
}
