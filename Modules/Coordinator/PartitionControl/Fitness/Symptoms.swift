// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives

/// What a broker observes of itself and of a few other brokers. Each heartbeat carries it.
public struct Symptoms: Hashable, Sendable, Codable {
    /// The result of the latest probe of another broker.
    public struct Peer: Hashable, Sendable, Codable {
        public var broker: NodeID
        /// Whether it has answered on its RPC port.
        public var answers: Bool
        /// False if one of its listeners is unreachable, although another broker's listener of that name is reachable.
        public var acceptsClients: Bool

        public init(_ broker: NodeID, answers: Bool = true, acceptsClients: Bool = true) {
            self.broker = broker
            self.answers = answers
            self.acceptsClients = acceptsClients
        }
    }

    /// The faults that the broker has found by itself.
    public var faults: [Unfitness.Reason]
    /// How long a small durable write takes, in the data folder or in the journal.
    public var diskMilliseconds: Int64
    public var peers: [Peer]
    /// The followers that the broker has dropped from an in-sync set, and that have not answered it since. nil if there
    /// are none.
    public var droppedFollowers: [NodeID]?
    /// The longest that work has lately waited for one of the broker's shards. nil if that is too short to make a probe
    /// fail.
    public var loopDelayMilliseconds: Int64?

    public init(
        faults: [Unfitness.Reason] = [], diskMilliseconds: Int64 = 0, peers: [Peer] = [],
        droppedFollowers: [NodeID]? = nil, loopDelayMilliseconds: Int64? = nil
    ) {
        self.faults = faults
        self.diskMilliseconds = diskMilliseconds
        self.peers = peers
        self.droppedFollowers = droppedFollowers
        self.loopDelayMilliseconds = loopDelayMilliseconds
    }

    /// Whether the broker's own delay explains why it answers late, and why it misses the answers of others.
    var isBusy: Bool { loopDelayMilliseconds != nil }
}

/// What the active controller remembers of a broker's fitness from one heartbeat to the next.
package struct FitnessHistory: Hashable, Sendable {
    var symptoms: Symptoms
    /// Since when the symptoms have pointed to each reason without a break.
    var suspicions: [Unfitness.Reason: Instant]
    /// When the broker was last unfit or fenced, or else when this controller first heard of it.
    var quietSince: Instant
    /// Whether the broker has led nothing since before its fault, as when its load balancer lags behind its start. It
    /// then needs no quiet period.
    var hadNothingToMove = false
}
