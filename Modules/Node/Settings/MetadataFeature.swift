// SPDX-License-Identifier: Apache-2.0

/// A capability that a cluster may use only when all its nodes understand it.
///
/// An operator raises the metadata level when every node runs the new release. Ask with `image.supports(.standIns)`.
/// Features of one release share a level, and a released level never changes. The next release raises `levelMin` to
/// that level, and deletes its features with their gates.
/// - SeeAlso: docs/reference/upgrade.md
public struct MetadataFeature: Sendable {
    /// The name under which Kafka's API for features (KIP-584) has the metadata level.
    public static let levelName = "myelin.metadata"
    /// The only other release that this one runs beside.
    public static let previousRelease = "0.6.0"
    /// The level of the previous release, and the lowest at which a node serves. A controller raises older data to it.
    public static let levelMin: Int16 = 14
    /// The highest level of this release.
    public static let levelMax: Int16 = 15

    /// The lowest metadata level that has the feature.
    public let level: Int16

    private init(level: Int16) {
        precondition(
            level > Self.levelMin && level <= Self.levelMax,
            "level \(level) is not above \(Self.levelMin) and at most \(Self.levelMax)")
        self.level = level
    }

    /// Why this release does not work with a cluster at `level`, with the remedy; nil if it does.
    ///
    /// Level 0 is that of a cluster that has yet to begin.
    public static func refusal(ofClusterAt level: some BinaryInteger) -> String? {
        guard level > 0, level < levelMin else { return nil }
        return "the cluster has level \(level) of \(levelName), and this release needs \(levelMin): upgrade it to "
            + "\(previousRelease) and run 'myelin cluster upgrade --finalize' first, or stop all its nodes and start "
            + "them with this release"
    }

    /// An order keeps the keys that it has erased in compacted topics, and its subjects in lower case.
    public static let erasedKeys = Self(level: 15)
    /// A replica that does not lead can leave the in-sync set and the eligible replicas on its own request.
    public static let replicaWithdrawal = Self(level: 15)
    /// A broker that supports this level keeps a witness, whatever the cluster's level is.
    public static let witness = Self(level: 15)
    /// The headers of produced dead letters make their topic a copy, and so do the records that a person copies.
    public static let headerOrigins = Self(level: 15)
    /// Derived topics name people by stamps, which erasures open with the cluster's secret.
    public static let subjectStamps = Self(level: 15)
    /// Derived topics write plain JSON, and the types of their inputs widen.
    public static let derivedJSON = Self(level: 15)
    /// Derived topics have groups and several inputs, which an earlier lake worker would process record by record.
    public static let derivedAggregates = Self(level: 15)
    /// Applications post records to a URL. An earlier portal would hand out their keys.
    public static let subscriptions = Self(level: 15)
    /// Leaders and controllers take an unset `min.insync.replicas` from the number of a partition's replicas.
    public static let replicaDefaults = Self(level: 15)
    /// Masked readers get stand-ins for withheld records, which earlier lake workers would take for data.
    public static let standIns = Self(level: 15)
    /// ACLs that the controller removes at a given time, or masks with their topic's next mask.
    public static let accessExpiry = Self(level: 15)
    /// Mirrors stop at offsets that have expired at their source, until an operator accepts that.
    public static let acceptedSkips = Self(level: 15)
    /// A KEK answers to both spellings of its name, and a DEK can be rewrapped.
    public static let keyChanges = Self(level: 15)
    /// Topics have the settings that Kafka 4.4 has added.
    public static let kafka44Settings = Self(level: 15)
    /// Each active controller marks the metadata's history.
    public static let historyMarks = Self(level: 15)
    /// The patterns that select clients for metrics have groups, counts, anchors and classes such as `\d`.
    public static let fullClientPatterns = Self(level: 15)
}
