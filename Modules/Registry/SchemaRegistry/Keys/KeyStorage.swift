// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The circumstances in which a registry stores keys.
public struct KeyStorage: Sendable {
    /// A version that skips ahead counts the seconds since 2025, which an `Int32` can do until 2093.
    private static let versionEpochSeconds: Int64 = 1_735_689_600

    /// Tells this registry from every other one, including its standbys and a restored copy of it.
    public var registry: String
    public var now: Timestamp
    /// Whether records may go to the object store, so that a new DEK has to be in a snapshot first.
    public var awaitsSnapshots: Bool
    /// Whether the cluster supports `MetadataFeature.keyChanges`.
    public var isUpgraded: Bool

    public init(registry: String, now: Timestamp, awaitsSnapshots: Bool = false, isUpgraded: Bool = true) {
        self.registry = registry
        self.now = now
        self.awaitsSnapshots = awaitsSnapshots
        self.isUpgraded = isUpgraded
    }

    /// A version far beyond those that another registry has reached, because rotations are at least a day apart.
    var distantVersion: Int32 { Int32(clamping: now.rawValue / 1_000 - Self.versionEpochSeconds) }
}
