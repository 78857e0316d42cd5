// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
internal import Primitives
public import WireProtocol

extension AdminClient {
    /// A summary of each topic, sorted by name.
    ///
    /// - Parameter names: The topics to include; empty includes all. An unknown name yields an item with an error.
    public func topics(
        _ names: [String] = [], includingInternal: Bool = false
    ) async throws(RPCError) -> [Admin.TopicSummary] {
        let request = Admin.TopicListRequest.with { ($0.names, $0.includesInternal) = (names, includingInternal) }
        return try await call(Admin.topicList, request).topics
    }

    /// Like `topics`, but without sizes. It costs the brokers little, and waits for no broker that is down.
    ///
    /// - Parameter prefixes: The names begin with one of these; empty includes all.
    public func topicsWithoutSizes(
        _ names: [String] = [], prefixes: [String] = [], includingInternal: Bool = false
    ) async throws(RPCError) -> [Admin.TopicSummary] {
        let request = Admin.TopicListRequest.with {
            ($0.names, $0.prefixes, $0.includesInternal, $0.skipsReplicas) = (names, prefixes, includingInternal, true)
        }
        return try await call(Admin.topicList, request).topics
    }

    /// A summary of each topic, and the brokers whose figures are missing from the summaries.
    ///
    /// - Parameter prefixes: The names begin with one of these; empty includes all.
    public func topicList(
        prefixes: [String] = [], includingInternal: Bool = false
    ) async throws(RPCError) -> Admin.TopicListResponse {
        try await call(
            Admin.topicList, .with { ($0.prefixes, $0.includesInternal) = (prefixes, includingInternal) })
    }

    /// The details of topics, in the order requested. An unknown name yields an item with an error.
    public func describeTopics(_ names: [String]) async throws(RPCError) -> [Admin.TopicDescription] {
        try await inBatches(names) { batch throws(RPCError) in
            try await call(Admin.topicDescribe, .with { $0.topics = batch }).topics
        }
    }

    /// The details of one topic. Throws `.notFound` if it does not exist.
    public func describeTopic(_ name: String) async throws(RPCError) -> Admin.TopicDescription {
        try await describeTopics([name]).only(for: "topic \(name)")
    }

    /// Creates topics. Each topic succeeds or fails independently.
    ///
    /// - Parameter ignoresPolicies: Skips the policy check, for an approved exception. Reserved for nodes and super
    ///   users.
    public func createTopics(
        _ topics: [Admin.NewTopic], validateOnly: Bool = false, ignoresPolicies: Bool = false
    ) async throws(RPCError) -> [Admin.TopicOutcome] {
        let request = Admin.TopicCreateRequest.with {
            ($0.topics, $0.validateOnly, $0.ignoresPolicies) = (topics, validateOnly, ignoresPolicies)
        }
        return try await call(Admin.topicCreate, request).topics
    }

    /// Creates one topic, and throws if that fails.
    ///
    /// - Parameters:
    ///   - partitions: nil takes the cluster's default.
    ///   - replicationFactor: nil takes the cluster's default.
    ///   - configs: The configs that differ from the defaults.
    public func createTopic(
        _ name: String, partitions: Int32? = nil, replicationFactor: Int16? = nil,
        configs: [Admin.ConfigSetting] = [], validateOnly: Bool = false
    ) async throws(RPCError) -> Admin.TopicOutcome {
        let topic = Admin.NewTopic.with {
            $0.name = name
            $0.partitionCount = partitions ?? 0
            $0.replicationFactor = replicationFactor ?? 0
            $0.configs = configs
        }
        return try await createTopics([topic], validateOnly: validateOnly).only(for: "topic \(name)")
    }

    /// Changes configs or adds partitions. Each topic succeeds or fails independently.
    public func alterTopics(
        _ topics: [Admin.TopicAlteration], validateOnly: Bool = false
    ) async throws(RPCError) -> [Admin.TopicOutcome] {
        try await call(Admin.topicAlter, .with { ($0.topics, $0.validateOnly) = (topics, validateOnly) }).topics
    }

    /// Changes the configs or the partition count of one topic, and throws if that fails.
    public func alterTopic(
        _ name: String, configs: [Admin.ConfigAlteration] = [], partitions: Int32? = nil, validateOnly: Bool = false
    ) async throws(RPCError) -> Admin.TopicOutcome {
        let topic = Admin.TopicAlteration.with {
            $0.name = name
            $0.configs = configs
            $0.partitionCount = partitions
        }
        return try await alterTopics([topic], validateOnly: validateOnly).only(for: "topic \(name)")
    }

    /// Deletes topics with their records. Each topic succeeds or fails independently.
    ///
    /// - Parameter skipsUpload: Deletes a tiered topic although the object store lacks some of its records. Otherwise
    ///   the broker uploads them first, and the topic stays if that does not succeed within seconds.
    public func deleteTopics(
        _ names: [String], validateOnly: Bool = false, skipsUpload: Bool = false
    ) async throws(RPCError) -> [Admin.TopicOutcome] {
        let request = Admin.TopicDeleteRequest.with {
            ($0.topics, $0.validateOnly, $0.skipsUpload) = (names, validateOnly, skipsUpload)
        }
        return try await call(Admin.topicDelete, request).topics
    }

    /// Deletes the oldest records of partitions. Each partition succeeds or fails independently.
    public func trimPartitions(
        _ partitions: [Admin.PartitionTrim], validateOnly: Bool = false
    ) async throws(RPCError) -> [Admin.PartitionTrimOutcome] {
        try await call(
            Admin.topicTrim, .with { ($0.partitions, $0.validateOnly) = (partitions, validateOnly) }
        ).partitions
    }

    /// The state of partitions, ascending by topic and index.
    public func partitions(
        of topics: [String] = [], filter: Admin.PartitionFilter = .unspecified, includingInternal: Bool = false
    ) async throws(RPCError) -> [Admin.PartitionInfo] {
        let request = Admin.PartitionListRequest.with {
            $0.topics = topics
            $0.filter = filter
            $0.includesInternal = includingInternal
        }
        return try await call(Admin.partitionList, request).partitions
    }
}
