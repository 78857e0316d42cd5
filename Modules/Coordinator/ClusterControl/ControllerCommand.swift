// SPDX-License-Identifier: Apache-2.0

public import Metadata
@_exported public import PartitionControl
public import Primitives
public import Settings

/// The state on which a command is decided.
public struct ControllerState: Sendable {
    /// The image with all earlier decisions, durable or not.
    public private(set) var image: MetadataImage
    /// The controller's own settings, with dynamic overrides applied.
    public let settings: BrokerSettings
    /// The settings that the controller was started with.
    let startSettings: BrokerSettings
    /// Offset that the first record of the decision gets.
    public let nextOffset: Offset
    /// The brokers' sessions.
    public let sessions: BrokerSessions
    /// The controller's monotonic clock, which sessions are measured by.
    public let now: Instant
    /// The controller's wall clock. `.none` disables the check for clock skew.
    public let time: Timestamp
    /// Where the majority of the brokers' clocks puts the present; nil if that is unknown.
    public var timeBounds: ClosedRange<Timestamp>?
    /// The cluster's id. nil accepts brokers of any cluster.
    public let cluster: ClusterID?
    public let quorum: QuorumFeatures

    /// - Parameter settings: The static settings. The image's dynamic overrides are applied to them.
    public init(
        image: MetadataImage, settings: BrokerSettings, node: NodeID, nextOffset: Offset,
        sessions: BrokerSessions = BrokerSessions(), now: Instant = Instant(nanoseconds: 0),
        time: Timestamp = .none, cluster: ClusterID? = nil, quorum: QuorumFeatures = QuorumFeatures()
    ) {
        self.image = image
        self.settings = settings.overlaid(by: image, for: node)
        startSettings = settings
        self.nextOffset = nextOffset
        self.sessions = sessions
        self.now = now
        self.time = time
        self.cluster = cluster
        self.quorum = quorum
    }

    var defaultReplicationFactor: Int { image.defaultReplicationFactor(settings) }

    /// This state with a newer image. Dynamic settings are not read again.
    func on(_ image: MetadataImage) -> ControllerState {
        var state = self
        state.image = image
        return state
    }
}

extension Draft {
    init(_ state: ControllerState) { self.init(on: state.image, settings: state.settings) }
}

/// The result of a command: the records to write, in order, and the outcome to return once they are durable.
public struct Decision<Outcome: Sendable>: Sendable {
    public var records: [MetadataRecord]
    /// The image after `records`, if the decision has already built it.
    public private(set) var image: MetadataImage?
    public var outcome: Outcome
    /// To be noted in the sessions when the decision is taken, without waiting for the records.
    public var contact: BrokerContact?

    public init(_ outcome: Outcome, records: [MetadataRecord] = [], contact: BrokerContact? = nil) {
        self.outcome = outcome
        self.records = records
        self.contact = contact
    }

    init(_ outcome: Outcome, _ draft: Draft, contact: BrokerContact? = nil) {
        self.init(outcome, records: draft.records, contact: contact)
        image = draft.image
    }
}

/// A request that the controller decides.
///
/// Deciding changes nothing; the state changes when the records are replayed. Refusals are part of the
/// outcome, one for each requested item. Commands and outcomes are sent between nodes as JSON, so a
/// later version may add optional fields.
public protocol ControllerCommand<Outcome>: Sendable, Codable {
    associatedtype Outcome: Sendable & Codable

    /// Identifies the command between nodes. It must never be changed or reused.
    static var name: String { get }

    func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome>
}
