// SPDX-License-Identifier: Apache-2.0

internal import Governance
public import Metadata
internal import Primitives
internal import Settings

/// Checks the topics of one command against the policies.
struct TopicCheck {
    private let policies: [TopicPolicy]
    /// The default values of the settings that the rules refer to.
    private let inherited: [String: String]
    /// Whether the default of `min.insync.replicas` depends on each topic's replicas.
    private let inSyncMinFollowsReplicas: Bool

    init(_ state: ControllerState, _ policies: [TopicPolicy]) {
        self.policies = policies
        let configs = EffectiveConfigs(settings: state.settings)
        var inherited: [String: String] = [:]
        for name in policies.flatMap(\.settingNames) where inherited[name] == nil {
            inherited[name] = configs.topicEntry(name, of: "")?.value
        }
        self.inherited = inherited
        inSyncMinFollowsReplicas = state.settings[.inSyncReplicasMinDefault] == nil
    }

    /// The violations of a new topic. Internal topics are exempt.
    func violations(
        _ name: String, partitionCount: Int, replicationFactor: Int, _ configs: [(name: String, value: String)],
        changing changed: Set<PolicySubject>? = nil
    ) -> [PolicyViolation] {
        guard !InternalTopic.isInternal(name) else { return [] }
        var inherited = inherited
        if inSyncMinFollowsReplicas {
            inherited[TopicSetting.inSyncReplicasMin.name] =
                "\(ReplicaDefaults.inSyncMin(replicaCount: replicationFactor))"
        }
        let topic = PlannedTopic(
            name: name, partitionCount: partitionCount, replicationFactor: replicationFactor,
            settings: Dictionary(configs.map { ($0.name, $0.value) }) { $1 }, inherited: inherited)
        return policies.flatMap { $0.violations(of: topic, changing: changed) }
    }

    /// The violations of an existing topic.
    ///
    /// - Parameter records: A planned change of the topic. If given, only the changed subjects are checked.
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
    /// Whether a policy forbids this topic name, regardless of the topic's other properties.
    public func policiesForbid(_ name: String) -> Bool {
        guard !InternalTopic.isInternal(name) else { return false }
        let topic = PlannedTopic(name: name, partitionCount: 0, replicationFactor: 0)
        return policies.contains { !$0.violations(of: topic, changing: [.name]).isEmpty }
    }
}

extension ControllerState {
    /// nil if there are no policies.
    var topicCheck: TopicCheck? { image.policies.isEmpty ? nil : TopicCheck(self, image.policies) }
}
