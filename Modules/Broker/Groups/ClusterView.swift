// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a coordinator reads of the cluster's metadata. A view never changes; `Event.clusterChanged` brings the next.
public protocol ClusterView: Sendable {
    /// The names of all topics, sorted.
    var topicNames: [String] { get }
    func topic(named name: String) -> TopicShape?
    func topic(_ id: TopicID) -> TopicShape?
    /// Whether the client with these `Subscription.principals` may describe a topic.
    func mayDescribe(_ topic: String, as principals: [String], from host: String) -> Bool
    /// The settings in effect for a consumer group or share group.
    func settings(of group: GroupID, _ type: GroupType) -> ModernSettings
    /// The `MirrorMark.cutEpoch` of a partition that a cluster link mirrors; nil for any other partition.
    func cutEpoch(ofMirror partition: TopicPartition) -> LeaderEpoch?
}

/// What an assignor needs to know about a topic.
public struct TopicShape: Equatable, Sendable {
    public var name: String
    public var id: TopicID
    public var partitionCount: Int

    public init(name: String, id: TopicID, partitionCount: Int) {
        (self.name, self.id, self.partitionCount) = (name, id, partitionCount)
    }
}

/// The settings of a consumer group or share group. The defaults are Kafka's for consumer groups.
public struct ModernSettings: Sendable {
    public var sessionTimeoutMilliseconds: Int32 = 45_000
    public var heartbeatIntervalMilliseconds: Int32 = 5_000
    /// The least time between two assignments, so that a burst of changes leads to few of them (KIP-1263).
    public var assignmentIntervalMilliseconds: Int32 = 1_000
    /// Kafka has no bound by default; ours is that of classic groups.
    public var memberCountMax = 10_000
    /// The assignors that members may ask for. The first one is the default.
    public var assignors = [Assignor.uniform, .range]
    /// Whether a classic group with members may become a consumer group.
    public var allowsUpgrade = true
    /// Whether a consumer group with members may become a classic group.
    public var allowsDowngrade = true

    public init() {}
}

/// A cluster given as plain values. A coordinator sees an empty one until it is told of another.
package struct FixedCluster: ClusterView {
    package var settings = ModernSettings()
    /// For each principal, the topics that it may not describe.
    package var hiddenTopics: [String: Set<String>] = [:]
    /// The cut epoch of each topic that is a mirror.
    package var mirrors: [String: LeaderEpoch] = [:]
    private var topics: [TopicID: TopicShape] = [:]
    private var ids: [String: TopicID] = [:]

    package init() {}

    /// Creates, replaces or, given nil, deletes a topic.
    package mutating func setTopic(_ name: String, to shape: (id: TopicID, partitionCount: Int)?) {
        if let former = ids.removeValue(forKey: name) { topics[former] = nil }
        guard let shape else { return }
        ids[name] = shape.id
        topics[shape.id] = TopicShape(name: name, id: shape.id, partitionCount: shape.partitionCount)
    }

    package var topicNames: [String] { ids.keys.sorted() }
    package func topic(named name: String) -> TopicShape? { ids[name].flatMap { topics[$0] } }
    package func topic(_ id: TopicID) -> TopicShape? { topics[id] }
    package func settings(of group: GroupID, _ type: GroupType) -> ModernSettings { settings }
    package func cutEpoch(ofMirror partition: TopicPartition) -> LeaderEpoch? { mirrors[partition.topic] }

    package func mayDescribe(_ topic: String, as principals: [String], from host: String) -> Bool {
        !principals.contains { hiddenTopics[$0]?.contains(topic) == true }
    }
}
