// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
public import Shard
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

    /// The obstacles in the order of their cases, with partitions sorted by name.
    public let obstacles: [Obstacle]
    public let absence: BrokerAbsence?

    public var isReady: Bool { obstacles.isEmpty && absence == nil }
}

extension NodeReadiness.Obstacle {
    /// One sentence without its full stop.
    package var text: String {
        switch self {
        case .stopping: "the node is stopping"
        case .shardUnanswered(let shard): "shard \(shard) does not answer"
        case .partitionUnavailable(let name): "partition \(name) is not available"
        case .dataFolderTakesNoWrites(let reason): "the data folder takes no writes: \(reason)"
        }
    }
}

extension ShardSet {
    /// Longest that a loop may take to answer.
    static let healthMilliseconds: Int64 = 1_000

    /// Asks every loop for a sign of life, for at most one second.
    package func health() async -> NodeHealth {
        let answers = await values(by: .now + .milliseconds(Self.healthMilliseconds)) { _ in true }
        return NodeHealth(unansweredShards: answers.indices.filter { answers[$0] == nil })
    }

    /// Checks everything that clients need, within one second. This includes a test write to the data folder.
    package func readiness() async -> NodeReadiness {
        let answers = await values(by: .now + .milliseconds(Self.healthMilliseconds)) {
            ShardHealth(of: $0).readiness()
        }
        let shards = answers.compactMap(\.self)
        var obstacles: [NodeReadiness.Obstacle] = shards.contains(where: \.isDraining) ? [.stopping] : []
        obstacles += answers.indices.filter { answers[$0] == nil }.map { .shardUnanswered($0) }
        obstacles += shards.flatMap(\.unavailable).sorted().map { .partitionUnavailable($0) }
        if let reason = shards.lazy.compactMap(\.writeObstacle).first {
            obstacles.append(.dataFolderTakesNoWrites(reason))
        }
        return NodeReadiness(obstacles: obstacles, absence: shards.lazy.compactMap(\.absence).first)
    }

    /// Why the broker cannot stand in for another one now. It answers within one second.
    package func syncObstacles() async -> [String] {
        let home = BrokerShard.controllerShard
        let answer: [String]? = await value(of: home, by: .now + .milliseconds(Self.healthMilliseconds)) {
            $0.duties?.membership?.syncObstacles() ?? []
        }
        return answer ?? ["shard \(home) does not answer"]
    }
}

/// What one shard has to say about readiness.
private struct ShardReadiness: Sendable {
    let isDraining: Bool
    let unavailable: [String]
    let writeObstacle: String?
    let absence: BrokerAbsence?
}

/// Checks whether one shard can do its work.
package struct ShardHealth {
    private let shard: BrokerShard

    package init(of shard: BrokerShard) { self.shard = shard }

    /// Whether the shard has a fault that needs a restart: a failed synchronize, or a log that cannot be opened.
    package var needsRestart: Bool { shard.directory == .failed || !unavailable.isEmpty }

    private var unavailable: [String] {
        let failed = shard.partitions.values.filter { if case .failed = $0.log.state { true } else { false } }
        return Array(shard.metrics.unopened.values) + failed.map { "\($0.topic)-\($0.id.index)" }
    }

    private static let probePath = "write.probe"

    fileprivate func readiness() -> ShardReadiness {
        ShardReadiness(
            isDraining: shard.isDraining, unavailable: unavailable, writeObstacle: writeObstacle(),
            absence: shard.duties?.membership?.absence())
    }

    private func writeObstacle() -> String? {
        guard shard.directory == .healthy else { return shard.directory.label }
        // All shards share the data folder, so only one of them does the test write.
        guard shard.index == BrokerShard.controllerShard else { return nil }
        do throws(DiskFault) {
            let file = try shard.disk.open(Self.probePath, .createOrOpen)
            defer { shard.disk.close(file) }
            try shard.disk.write([SharedBytes([1])], to: file, at: 0)
            try shard.disk.remove(Self.probePath)
            return nil
        } catch {
            shard.dataDirectory.noteIfFull(error)
            return "\(error.operation) of \(error.target) failed with error \(error.errno)"
        }
    }
}
