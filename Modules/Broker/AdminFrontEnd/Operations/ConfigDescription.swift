// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

extension ConfigTarget {
    /// The settings of a resource, as every interface shows them.
    ///
    /// - Parameter names: Nil for all settings.
    func entries(named names: Set<String>?, on shard: BrokerShard) throws(DescribeConfigRefusal) -> [ConfigEntry] {
        // Deriving all settings of a topic takes long, and the portal asks thousands of topics for one.
        if kind == .topic, let names, shard.image.topic(named: name) != nil {
            let wanted = SettingsTable.topic.definitions.lazy.map(\.name).filter(names.contains)
            return wanted.compactMap { shard.configs.topicEntry($0, of: name) }
        }
        return try entries(on: shard).filter { names?.contains($0.name) ?? true }
    }

    private func entries(on shard: BrokerShard) throws(DescribeConfigRefusal) -> [ConfigEntry] {
        switch kind {
        case .topic:
            if let problem = TopicName.problem(of: name) { throw .illegalTopicName(problem) }
            guard shard.image.topic(named: name) != nil else { throw .unknownTopic(name) }
            return shard.configs.topicEntries(of: name)
        case .broker where name.isEmpty: return shard.configs.brokerDefaultEntries()
        case .broker, .brokerLogger:
            // Accept only the canonical spelling of an id, so that a request cannot list one broker many times.
            guard let id = Int32(name), String(id) == name else { throw .invalidBrokerID(name) }
            guard NodeID(id) == shard.node.id else { throw .otherBroker(NodeID(id)) }
            guard kind == .broker else { return [shard.configs.rootLoggerEntry] }
            return shard.configs.brokerEntries() + shard.configs.storedEntries(of: shard.node.id)
        case .clientMetrics: return shard.configs.clientMetricsEntries(of: name)
        case .group:
            guard !name.isEmpty else { throw .emptyGroupID }
            return shard.configs.groupEntries(of: name)
        case .unknown: throw .unsupportedResource(kind)
        }
    }
}

/// Why the settings of a resource are not shown.
enum DescribeConfigRefusal: Error {
    case unsupportedResource(ConfigTarget.Kind)
    case illegalTopicName(TopicNameProblem)
    case unknownTopic(String)
    case invalidBrokerID(String)
    case emptyGroupID
    /// Each broker knows its own static settings only.
    case otherBroker(NodeID)
    case tooManyResources
}
