// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Primitives
internal import Synchronization

/// What `Job.health` last found in a cluster, for requests to read without asking the cluster.
final class HealthMonitor: Sendable {
    /// How often the cluster and its schema registry have changed, or may have.
    struct ChangeCounts: Equatable {
        var cluster = 0, registry = 0
    }

    private static let pause = Duration.milliseconds(100)

    private let clock: PortalClock
    private let found: Mutex<(health: ClusterHealth, writeObstacle: String?, counts: ChangeCounts)>

    init(environment: String, clock: PortalClock) {
        self.clock = clock
        found = Mutex((ClusterHealth(environment: environment, since: clock.now), nil, ChangeCounts()))
    }

    var health: ClusterHealth {
        get { found.withLock { $0.health } }
        set {
            found.withLock { found in
                let earlier = exchange(&found.health, with: newValue)
                if !newValue.isKnownToEqual(earlier) { found.counts.cluster += 1 }
                let offset = newValue.info.registryOffset
                if offset == nil || offset != earlier.info.registryOffset { found.counts.registry += 1 }
            }
        }
    }

    var changeCounts: ChangeCounts { found.withLock { $0.counts } }

    /// Why the cluster cannot store the portal's rows; nil if it can.
    var writeObstacle: String? {
        get { found.withLock { $0.writeObstacle } }
        set { found.withLock { $0.writeObstacle = newValue } }
    }

    /// Runs `work`, unless or until the cluster is known to take no writes.
    func untilObstacle(_ work: @escaping @Sendable () async throws -> Void) async throws {
        guard writeObstacle == nil else { return }
        try await firstToEnd(work) { [self] in _ = try await awaitObstacle() }
    }

    /// Runs `write`, but waits only a few seconds for a cluster that is known to take no writes.
    ///
    /// - Throws: `ClusterTrouble.unable` if `write` was not begun, and `.interrupted` if it was given up.
    func whileWritable<Value: Sendable>(_ write: @escaping @Sendable () async throws -> Value) async throws -> Value {
        let (name, deadline) = (health.environment, clock.end(of: .blockedWrite))
        while let obstacle = writeObstacle {
            guard clock.uptime < deadline else {
                throw ClusterTrouble.unable(environment: name, because: obstacle)
            }
            try await clock.sleep(for: Self.pause)
        }
        return try await firstToEnd(write) { [self] in
            try await clock.sleep(for: clock.duration(of: .blockedWrite))
            throw ClusterTrouble.interrupted(environment: name, because: try await awaitObstacle())
        }
    }

    /// What is stamped by a clock that is behind would expire as soon as another process sees it.
    func awaitTime() async throws {
        let deadline = clock.end(of: .blockedWrite)
        while clock.isInDoubt() {
            guard clock.uptime < deadline else {
                throw ClusterTrouble.unable(
                    environment: health.environment,
                    because: writeObstacle ?? "its brokers have not confirmed the portal's clock")
            }
            try await clock.sleep(for: Self.pause)
        }
    }

    private func awaitObstacle() async throws -> String {
        while true {
            if let writeObstacle { return writeObstacle }
            try await clock.sleep(for: Self.pause)
        }
    }
}

extension ClusterHealth {
    /// Whether the health and the metadata are those of an earlier look. Nothing is known of a cluster in which a
    /// broker is silent, or whose release does not tell the offset.
    fileprivate func isKnownToEqual(_ earlier: ClusterHealth) -> Bool {
        guard answers, earlier.answers, info.silence == nil, info.metadataOffset != nil else { return false }
        // One broker may lag behind another, and a restored one may have other records at the same offsets.
        return info.metadataOffset == earlier.info.metadataOffset
            && info.answeringNodeID == earlier.info.answeringNodeID
            && info.brokers.map(\.startedAt) == earlier.info.brokers.map(\.startedAt) && warning == earlier.warning
    }
}
