// SPDX-License-Identifier: Apache-2.0

public import Consensus
public import Metadata
public import Primitives

/// Both clocks, read once for each round of work.
public struct ControllerTime: Sendable {
    /// Monotonic: elections and sessions are measured by it.
    public var now: Instant
    /// The system clock, which a controller passes through its `ClusterClock`.
    public var wallClock: Timestamp

    public init(now: Instant, wallClock: Timestamp) {
        self.now = now
        self.wallClock = wallClock
    }
}

/// The environment that a `QuorumController` needs besides its disk.
public protocol QuorumPort: AnyObject {
    /// Sends a message to `message.to.id`. Delivery is not guaranteed.
    func send(_ message: RaftMessage)

    /// Runs `work` in the background, then `done` on the controller's thread. A port without background
    /// threads runs both at once.
    func offload(_ work: @escaping @Sendable () -> SharedBytes, _ done: @escaping (SharedBytes) -> Void)

    /// Checks that a new or moved voter answers at the address where the others will look for it.
    ///
    /// - Parameter done: Called once on the controller's thread, with nil if the voter answers, or else the refusal.
    func look(for voter: Voter, _ done: @escaping (SubmitRefusal?) -> Void)

    /// Checks whether a broker's process has ended, which is the case if its host refuses connections to its port.
    ///
    /// - Parameter done: Called on the controller's thread if so. It is not called for a hung or unreachable broker.
    func probeListener(at broker: BrokerRecord, ifEnded done: @escaping () -> Void)

    /// The observer with the address that it has advertised; nil if it has not advertised one.
    func place(of observer: ReplicaKey) -> Voter?

    /// The feature ranges supported by each controller that has connected; empty if it reports none.
    var peerFeatures: [NodeID: [FeatureRange]] { get }
}

extension QuorumPort {
    public func offload(_ work: @escaping @Sendable () -> SharedBytes, _ done: @escaping (SharedBytes) -> Void) {
        done(work())
    }

    // A port without addresses has nothing to check.
    public func look(for voter: Voter, _ done: @escaping (SubmitRefusal?) -> Void) { done(nil) }
    public func probeListener(at broker: BrokerRecord, ifEnded done: @escaping () -> Void) {}
    public func place(of observer: ReplicaKey) -> Voter? { nil }
    public var peerFeatures: [NodeID: [FeatureRange]] { [:] }
}

/// The port of a controller that is its own quorum.
final class NoPeers: QuorumPort {
    func send(_ message: RaftMessage) { preconditionFailure("a quorum of one sends \(message)") }
}

/// The identity and address of a controller.
public struct QuorumMember: Sendable {
    public var id: NodeID
    /// The id of its data folder.
    public var directory: IncarnationID
    /// Its RPC address; an empty host and port 0 for the controller of a standalone node.
    public var host: String
    public var port: UInt16
    /// Brokers of another cluster are refused.
    public var cluster: ClusterID?

    public init(id: NodeID, directory: IncarnationID, host: String, port: UInt16, cluster: ClusterID?) {
        self.id = id
        self.directory = directory
        self.host = host
        self.port = port
        self.cluster = cluster
    }

    var isStandalone: Bool { host.isEmpty }
    var voter: Voter { Voter(id: id, directory: directory, host: host, port: port) }
}
