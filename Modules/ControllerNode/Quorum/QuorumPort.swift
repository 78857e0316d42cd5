// SPDX-License-Identifier: Apache-2.0

public import Consensus
public import Metadata
public import Primitives

/// Both clocks, read once for each round of work.
public struct ControllerTime: Sendable {
    /// Monotonic: elections and sessions are measured by it.
    public var now: Instant
    /// For stamps that people read.
    public var wallClock: Timestamp

    public init(now: Instant, wallClock: Timestamp) {
        self.now = now
        self.wallClock = wallClock
    }
}

/// What a `QuorumController` needs of the world besides its disk.
public protocol QuorumPort: AnyObject {
    /// Brings a message to `message.to.id`, or loses it.
    func send(_ message: RaftMessage)

    /// Runs `work` where it holds nobody up, then `done` on the thread of the controller. Where that cannot be, `work` runs
    /// at once.
    func offload(_ work: @escaping @Sendable () -> SharedBytes, _ done: @escaping (SharedBytes) -> Void)

    /// Finds out whether a controller that is to vote, or to move, answers where the others will look for it.
    ///
    /// - Parameter done: Called once, on the thread of the controller: nil when it does, else why nothing is changed.
    func look(for voter: Voter, _ done: @escaping (SubmitRefusal?) -> Void)

    /// Finds out whether the process of a broker has ended, which is so where its machine says that nobody listens.
    ///
    /// - Parameter done: Called if it has, on the thread of the controller. Who hangs or cannot be reached has not.
    func probeListener(at broker: BrokerRecord, ifEnded done: @escaping () -> Void)

    /// An observer with the address at which it says that it answers; nil where it has not said.
    func place(of observer: ReplicaKey) -> Voter?

    /// What each controller that has called understands; empty for a version that does not say.
    var peerFeatures: [NodeID: [FeatureRange]] { get }
}

extension QuorumPort {
    public func offload(_ work: @escaping @Sendable () -> SharedBytes, _ done: @escaping (SharedBytes) -> Void) {
        done(work())
    }

    // Where there are no addresses, nobody is at a wrong one.
    public func look(for voter: Voter, _ done: @escaping (SubmitRefusal?) -> Void) { done(nil) }
    public func probeListener(at broker: BrokerRecord, ifEnded done: @escaping () -> Void) {}
    public func place(of observer: ReplicaKey) -> Voter? { nil }
    public var peerFeatures: [NodeID: [FeatureRange]] { [:] }
}

/// The port of a controller that is its own quorum.
final class NoPeers: QuorumPort {
    func send(_ message: RaftMessage) { preconditionFailure("a quorum of one sends \(message)") }
}

/// Who a controller is.
public struct QuorumMember: Sendable {
    public var id: NodeID
    /// Of its data folder.
    public var directory: IncarnationID
    /// Where it answers RPC; empty and 0 for one that never will.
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

    var voter: Voter { Voter(id: id, directory: directory, host: host, port: port) }
}
