// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import Primitives

/// The policies that topics of one command are checked by.
struct TopicCheck {
    private let policies: [TopicPolicy]
    /// What topics have that set nothing themselves, of the settings that rules are about.
    private let inherited: [String: String]

    init(_ state: ControllerState, _ policies: [TopicPolicy]) {
        self.policies = policies
        let configs = EffectiveConfigs(settings: state.settings)
        var inherited: [String: String] = [:]
        for case .setting(let name) in policies.flatMap(\.rules).map(\.subject) where inherited[name] == nil {
            inherited[name] = configs.topicEntry(name, of: "")?.value
        }
        self.inherited = inherited
    }

    /// What a new topic breaks. Topics of the cluster itself break nothing.
    func violations(
        _ name: String, partitionCount: Int, replicationFactor: Int, _ configs: [(name: String, value: String)],
        changing changed: Set<PolicySubject>? = nil
    ) -> [PolicyViolation] {
        guard !InternalTopic.isInternal(name) else { return [] }
        let topic = PlannedTopic(
            name: name, partitionCount: partitionCount, replicationFactor: replicationFactor,
            settings: Dictionary(configs.map { ($0.name, $0.value) }) { $1 }, inherited: inherited)
        return policies.flatMap { $0.violations(of: topic, changing: changed) }
    }

    /// What a topic breaks that is there.
    ///
    /// - Parameter records: A change of it that is planned: then only what it changes counts.
    func violations(
        _ topic: TopicImage, in image: MetadataImage, after records: [MetadataRecord]? = nil
    ) -> [PolicyViolation] {
        var configs = image.configEntries(of: .topic(topic.name))
        var partitionCount = topic.partitions.count
        var changed: Set<PolicySubject> = []
        for record in records ?? [] {
            switch record {
            case .partitionCreated:
                partitionCount += 1
                changed.insert(.partitions)
            case .configSet(_, let name, let value):
                configs.append((name, value))
                changed.insert(.setting(name))
            case .configRemoved(_, let name):
                configs.removeAll { $0.name == name }
                changed.insert(.setting(name))
            default: break
            }
        }
        return violations(
            topic.name, partitionCount: partitionCount, replicationFactor: topic.partitions[0].targetReplicas.count,
            configs, changing: records == nil ? nil : changed)
    }
}

extension MetadataImage {
    /// Whether topics cannot have this name, whatever else they are like.
    public func policiesForbid(_ name: String) -> Bool {
        guard !InternalTopic.isInternal(name) else { return false }
        let topic = PlannedTopic(name: name, partitionCount: 0, replicationFactor: 0)
        return policies.contains { !$0.violations(of: topic, changing: [.name]).isEmpty }
    }
}

extension ControllerState {
    /// nil where there is nothing to check.
    var topicCheck: TopicCheck? { image.policies.isEmpty ? nil : TopicCheck(self, image.policies) }
}
