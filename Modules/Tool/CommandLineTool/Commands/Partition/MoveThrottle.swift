// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import WireProtocol

/// Limits how fast replicas are copied, using Kafka's settings (KIP-73): a rate for each broker, and for each topic a
/// list of the throttled replicas.
///
/// This state is kept only in the cluster, so any command that sees a move finish can remove its throttle.
struct MoveThrottle {
    private static let rates = ["leader.replication.throttled.rate", "follower.replication.throttled.rate"]
    private static let leaderReplicas = "leader.replication.throttled.replicas"
    private static let followerReplicas = "follower.replication.throttled.replicas"

    let node: NodeSession

    /// - Parameter bytesPerSecond: The limit for each broker, in each direction.
    func set(bytesPerSecond: Int, for moves: [Admin.PartitionMoveOutcome]) async throws {
        let replicas = moves.filter { !$0.addedReplicas.isEmpty }.flatMap { move -> [ThrottledReplica] in
            let sources = ThrottledReplica.List(topic: move.topic, setting: Self.leaderReplicas)
            let targets = ThrottledReplica.List(topic: move.topic, setting: Self.followerReplicas)
            return move.previousReplicas.map { ThrottledReplica(list: sources, partition: move.partition, broker: $0) }
                + move.addedReplicas.map { ThrottledReplica(list: targets, partition: move.partition, broker: $0) }
        }
        try await alter(
            rates(of: Set(replicas.map(\.broker)), .set, "\(bytesPerSecond)") + lists(of: replicas) { _ in .append })
    }

    /// Removes the throttle from partitions, and the rates from brokers that have no other throttled replica.
    ///
    /// - Parameter places: Partitions such as `orders-0`; nil means all.
    func remove(from places: Set<String>? = nil) async throws {
        let throttled = try await throttledReplicas()
        let done = throttled.filter { places?.contains($0.place) ?? true }
        guard !done.isEmpty else { return }
        let others = Set(throttled).subtracting(done)
        let remaining = Set(others.map(\.list))
        try await alter(
            rates(of: Set(done.map(\.broker)).subtracting(others.map(\.broker)), .delete, "")
                // Delete a list that would become empty, so that no setting is left behind.
                + lists(of: done) { remaining.contains($0) ? .subtract : .delete })
    }

    /// The replicas in the topics' throttle lists. The wildcard `*` is ignored, because a move never sets it.
    private func throttledReplicas() async throws -> [ThrottledReplica] {
        let topics = try await node.client.topicsWithoutSizes(includingInternal: true).map {
            Admin.ConfigResource.topic($0.name)
        }
        guard !topics.isEmpty else { return [] }
        let lists = try await node.client.describeConfigs(topics, names: [Self.leaderReplicas, Self.followerReplicas])
        return lists.flatMap { topic in
            topic.entries.flatMap { entry -> [ThrottledReplica] in
                let list = ThrottledReplica.List(topic: topic.resource.name, setting: entry.name)
                return (entry.value ?? "").split(separator: ",").compactMap { ThrottledReplica($0, of: list) }
            }
        }
    }

    // MARK: Changes

    private func rates(
        of brokers: Set<NodeID>, _ operation: Admin.ConfigOperation, _ value: String
    ) -> [Admin.ConfigResourceAlteration] {
        brokers.sorted().map { broker in
            resource(.broker(broker.rawValue), Self.rates.map { ($0, operation, value) })
        }
    }

    private func lists(
        of replicas: [ThrottledReplica], _ operation: (ThrottledReplica.List) -> Admin.ConfigOperation
    ) -> [Admin.ConfigResourceAlteration] {
        Dictionary(grouping: replicas, by: \.list.topic).sorted { $0.key < $1.key }.map { topic, replicas in
            let lists = Dictionary(grouping: replicas, by: \.list).sorted { $0.key.setting < $1.key.setting }
            let changes = lists.map { list, replicas in
                let operation = operation(list)
                let elements = operation == .delete ? [] : replicas.map(\.element)
                return (list.setting, operation, elements.joined(separator: ","))
            }
            return resource(.topic(topic), changes)
        }
    }

    private func resource(
        _ resource: Admin.ConfigResource, _ changes: [(String, Admin.ConfigOperation, String)]
    ) -> Admin.ConfigResourceAlteration {
        .with {
            $0.resource = resource
            $0.alterations = changes.map { name, operation, value in
                .with { ($0.name, $0.operation, $0.value) = (name, operation, value) }
            }
        }
    }

    private func alter(_ resources: [Admin.ConfigResourceAlteration]) async throws {
        guard !resources.isEmpty else { return }
        let outcomes = try await node.client.alterConfigs(resources)
        guard let failed = outcomes.failed.first, let error = failed.error else { return }
        throw Failure(error, name: failed.resource.name, subject: "throttle of \(failed.resource.name)")
    }
}

/// An element of a topic's list of throttled replicas, written `PARTITION:BROKER`.
private struct ThrottledReplica: Hashable {
    struct List: Hashable {
        let topic: String
        let setting: String
    }

    let list: List
    let partition: PartitionIndex
    let broker: NodeID

    var element: String { "\(partition):\(broker)" }
    var place: String { "\(list.topic)-\(partition)" }
}

extension ThrottledReplica {
    init?(_ element: Substring, of list: List) {
        let numbers = element.split(separator: ":").compactMap { Int32($0) }
        guard numbers.count == 2 else { return nil }
        self.init(list: list, partition: PartitionIndex(numbers[0]), broker: NodeID(numbers[1]))
    }
}
