// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import StorageEngine

/// Whether the threads of a node are alive.
public struct NodeHealth: Hashable, Sendable {
    /// Shards whose loop did not answer in time, ascending.
    public let unansweredShards: [Int]

    /// A node that is not healthy needs a restart.
    public var isHealthy: Bool { unansweredShards.isEmpty }
}

/// Whether a node can do its work.
public struct NodeReadiness: Hashable, Sendable {
    /// A reason why a node cannot do its work.
    public enum Obstacle: Hashable, Sendable {
        /// The node is stopping and accepts no new connections.
        case stopping
        case shardUnanswered(Int)
        /// `<topic>-<index>` of a partition whose log could not be opened, or went out of service.
        case partitionUnavailable(String)
        /// The data folder is full, is offline, or failed a test write. The text says which.
        case dataFolderTakesNoWrites(String)
    }

    /// Why the cluster cannot rely on this broker yet. A rolling restart must wait for this to clear, or partitions
    /// would lose their leaders. A standalone node is never absent.
    public enum Absence: Hashable, Sendable, CustomStringConvertible {
        /// The broker is not registered, or is fenced.
        case notMember
        /// The broker has not yet joined the in-sync sets of this many of its partitions since it started.
        case notInSync(partitionCount: Int)

        /// One sentence without its full stop.
        public var description: String {
            switch self {
            case .notMember: "the broker is not a member of the cluster yet"
            case .notInSync(let count): "the broker is not in sync yet with the leaders of \(count) partitions"
            }
        }
    }

    /// The obstacles in the order of their cases, with partitions sorted by name.
    public let obstacles: [Obstacle]
    public let absence: Absence?

    public var isReady: Bool { obstacles.isEmpty && absence == nil }
}

extension BrokerNode {
    /// Longest that a loop may take to answer.
    static let healthMilliseconds: Int64 = 1_000

    /// Asks every loop for a sign of life, for at most one second.
    public func health() async -> NodeHealth {
        let answers = await shards.values(by: .now + .milliseconds(Self.healthMilliseconds)) { _ in true }
        return NodeHealth(unansweredShards: answers.indices.filter { answers[$0] == nil })
    }

    /// Checks everything that clients need, within one second. This includes a test write to the data folder.
    public func readiness() async -> NodeReadiness {
        let answers = await shards.values(by: .now + .milliseconds(Self.healthMilliseconds)) { $0.readiness() }
        let shards = answers.compactMap(\.self)
        var obstacles: [NodeReadiness.Obstacle] = shards.contains(where: \.isDraining) ? [.stopping] : []
        obstacles += answers.indices.filter { answers[$0] == nil }.map { .shardUnanswered($0) }
        obstacles += shards.flatMap(\.unavailable).sorted().map { .partitionUnavailable($0) }
        if let reason = shards.lazy.compactMap(\.writeObstacle).first {
            obstacles.append(.dataFolderTakesNoWrites(reason))
        }
        return NodeReadiness(obstacles: obstacles, absence: shards.lazy.compactMap(\.absence).first)
    }
}

/// What one shard has to say about readiness.
private struct ShardReadiness: Sendable {
    let isDraining: Bool
    let unavailable: [String]
    let writeObstacle: String?
    let absence: NodeReadiness.Absence?
}

extension BrokerShard {
    /// Whether the shard has a fault that needs a restart: a failed synchronize, or a log that cannot be opened.
    package var needsRestart: Bool { directory == .failed || !unavailable.isEmpty }

    private var unavailable: [String] {
        let failed = partitions.values.filter { if case .failed = $0.log.state { true } else { false } }
        return Array(metrics.unopened.values) + failed.map { "\($0.topic)-\($0.id.index)" }
    }

    private static let probePath = "write.probe"

    fileprivate func readiness() -> ShardReadiness {
        ShardReadiness(
            isDraining: isDraining, unavailable: unavailable, writeObstacle: writeObstacle(), absence: absence())
    }

    /// Why the cluster cannot rely on this broker yet. Always nil except on the controller's shard.
    package func absence() -> NodeReadiness.Absence? {
        guard let membership, controller == nil else { return nil }
        guard isMember else { return .notMember }
        let awaited = (membership.awaited ?? Set(image.partitions(on: node.id))).filter(isOutOfSync)
        membership.awaited = awaited
        // A partition without a leader has nothing to catch up with.
        let count = awaited.count { image.partition($0)?.leader != NodeID.none }
        return count == 0 ? nil : .notInSync(partitionCount: count)
    }

    /// Whether this broker's replica is missing from the in-sync set. A replica that a move is adding does not count,
    /// because the move may take hours and the partition still has its other replicas.
    private func isOutOfSync(_ id: PartitionID) -> Bool {
        guard let partition = image.partition(id), partition.replicas.contains(node.id) else { return false }
        return !partition.inSyncReplicas.contains(node.id) && !partition.addingReplicas.contains(node.id)
    }

    private func writeObstacle() -> String? {
        guard directory == .healthy else { return directory.label }
        // All shards share the data folder, so only one of them does the test write.
        guard index == Self.controllerShard else { return nil }
        do throws(DiskFault) {
            let file = try disk.open(Self.probePath, .createOrOpen)
            defer { disk.close(file) }
            try disk.write([SharedBytes([1])], to: file, at: 0)
            try disk.remove(Self.probePath)
            return nil
        } catch {
            return "\(error.operation) of \(error.target) failed with error \(error.errno)"
        }
    }
}
