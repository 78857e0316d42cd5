// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Says which methods and fields a process knows. Each release has a level of its own, and a connection uses the lower
/// level of its two ends.
/// - SeeAlso: docs/contributing/formats/rpc.md, "Feature levels"
public struct FeatureLevel: Number {
    public let rawValue: Int32
    @inlinable public init(rawValue: Int32) { self.rawValue = rawValue }
    /// The level of release 0.6.0.
    public static let first = FeatureLevel(1)
    /// The level of this build.
    public static let current = FeatureLevel(2)
    /// The feature of Kafka's ApiVersions under which a broker announces its level, for carried calls.
    package static let featureName = "myelin.rpc"
}

/// The feature level that added a field. A request that sets the field is not sent to a peer below that level.
public struct Since: Sendable {
    public let level: FeatureLevel
    /// Whether such a request is sent all the same, because a peer that skips the field still does what was asked.
    public let isIgnorable: Bool

    @inlinable public init(_ level: Int32, isIgnorable: Bool = false) {
        self.level = FeatureLevel(level)
        self.isIgnorable = isIgnorable
    }

    @inlinable public static var first: Since { Since(1) }
}

extension MethodDescriptor {
    /// Refuses a request or a client's item that a peer at `level` would not understand in full. Every call passes here
    /// before it is sent, whichever connection carries it.
    ///
    /// - Parameter peer: The peer's name, such as `broker 2`.
    /// - Throws: `.notSupported`.
    package func check(_ payload: Payload, for peer: @autoclosure () -> String, at level: FeatureLevel)
        throws(RPCError)
    {
        guard level < max(since, payload.levelNeeded) else { return }
        let lack = level < since ? "does not know the method \(name)" : "would ignore a part of this \(name) request"
        throw RPCError(.notSupported, "\(peer()) runs an older release, which \(lack)", remedy: "Upgrade it first.")
    }
}
