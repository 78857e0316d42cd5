// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Metadata
public import Primitives
public import Settings

public enum RegisterBrokerRefusal: Error, Hashable, Sendable, Codable {
    case noListener
    /// Two listeners have one name.
    case listenerTwice(String)
    /// A listener name, host or rack is too long to send to clients.
    case tooLong(byteCount: Int, limit: Int)
    /// A finalized feature has a level that the broker does not understand.
    case unsupportedFeature(name: String, level: Int16, supported: FeatureRange?)
    case wrongCluster(found: ClusterID, expected: ClusterID)
    /// Another process with this id has made contact within the session timeout.
    case duplicateID(NodeID)
    /// Another broker registered with the same data folder: one of the two is a copy.
    case copiedDirectory(of: NodeID)
    /// Positive: the broker's clock is ahead of the controller's.
    case clockSkew(milliseconds: Int64, limit: Int64)
    /// The cluster has tiered topics, and the broker has no object store.
    case noStore
    /// The cluster has tiered topics, and this running broker has another object store.
    case otherStore(of: NodeID, store: String)
    /// This running broker is in another region.
    case otherRegion(of: NodeID, region: String)
    /// A topic of the cluster must not be where the broker or its object store is.
    case residency(ResidencyProblem)
    /// The cluster requires these of its brokers.
    case lacksSafeguards([Safeguard])
    /// The broker has seen metadata that the controller lacks, because the controller's folder has gone back in time.
    case olderMetadata
}

/// Registers a broker, for the first time or after a restart.
///
/// The broker is fenced, and none of its replicas is in sync, until a heartbeat shows that it has replayed its own
/// registration (KIP-631).
/// - SeeAlso: docs/contributing/decisions/0013-elections-and-in-sync-sets.md
public struct RegisterBroker: ControllerCommand {
    public static var name: String { "RegisterBroker" }

    public var id: NodeID
    public var incarnation: IncarnationID
    public var listeners: [BrokerListener]
    public var rack: String?
    public var features: [FeatureRange]
    public var rpc: RPCEndpoint?
    /// The cluster that the broker's data folder belongs to; nil for a new folder.
    public var cluster: ClusterID?
    public var directory: IncarnationID?
    /// The broker's previous epoch if it shut down cleanly; nil after a crash.
    public var previousEpoch: BrokerEpoch?
    /// Nil if the broker cannot tell, or has its controller in the same folder.
    public var runs: FolderRuns?
    /// The broker's wall clock. `.none` disables the check for clock skew.
    public var time: Timestamp
    /// The URL of the broker's object store, in one spelling; nil if it has none.
    public var store: String?
    /// The regions of the broker and of its object store; nil where none is set.
    public var region: String?
    public var storeRegion: String?
    /// The newest metadata that the broker has followed as a member, in this process or an earlier one.
    public var seen: HistoryPosition?

    public init(
        id: NodeID, incarnation: IncarnationID, listeners: [BrokerListener], rack: String? = nil,
        features: [FeatureRange] = Features.supported, rpc: RPCEndpoint? = nil, cluster: ClusterID? = nil,
        directory: IncarnationID? = nil, previousEpoch: BrokerEpoch? = nil, time: Timestamp = .none,
        store: String? = nil, region: String? = nil, storeRegion: String? = nil
    ) {
        self.id = id
        self.incarnation = incarnation
        self.listeners = listeners
        self.rack = rack
        self.features = features
        self.rpc = rpc
        self.cluster = cluster
        self.directory = directory
        self.previousEpoch = previousEpoch
        self.time = time
        self.store = store
        self.region = region
        self.storeRegion = storeRegion
    }

    /// The epoch of this registration. Registering one incarnation twice gives the same epoch and writes nothing.
    public typealias Outcome = Result<BrokerEpoch, RegisterBrokerRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        if let refusal = refusal(on: state) { return Decision(.failure(refusal)) }
        if previousEpoch != nil, let seen, seen.token != 0, state.image.history.relation(to: seen) == .unknown {
            // The in-sync sets of recovered metadata may be out of date, so the broker has to ask the other replicas.
            var asIfCrashed = self
            asIfCrashed.previousEpoch = nil
            return asIfCrashed.decide(on: state, using: &entropy)
        }
        let known = state.image.broker(id)
        if let known, known.incarnation == incarnation {
            return Decision(.success(known.epoch), contact: contact(known.epoch))
        }
        let epoch = BrokerEpoch(state.nextOffset.rawValue)
        var draft = Draft(state)
        let departure = known.map { self.departure(of: $0, in: state.sessions) }
        var registered = record(epoch, after: known)
        registered.followsOrderlyStop = departure == .clean
        draft.add(.brokerRegistered(registered))
        if let departure { draft.relieve([id], because: departure) }
        return Decision(.success(epoch), draft, contact: contact(epoch))
    }

    private func record(_ epoch: BrokerEpoch, after known: BrokerRecord?) -> BrokerRecord {
        BrokerRecord(
            id: id, epoch: epoch, incarnation: incarnation, listeners: listeners, rack: rack,
            features: features.sorted { $0.name < $1.name }, isFenced: true, rpc: rpc, directory: directory,
            isDraining: known?.isDraining ?? false, store: store, region: region?.lowercased(),
            storeRegion: store == nil ? nil : storeRegion?.lowercased())
    }

    private func departure(of known: BrokerRecord, in sessions: BrokerSessions) -> Departure {
        if let before = known.directory, let directory, before != directory { return .lostData }
        if previousEpoch == known.epoch { return .clean }
        guard let runs else { return .unclean }
        let isCopy = runs.lacks(known) || runs.isBehind(known, revision: sessions.witnessRevision(of: known))
        return isCopy ? .lostData : .unclean
    }

    private func contact(_ epoch: BrokerEpoch) -> BrokerContact {
        BrokerContact(broker: id, epoch: epoch, metadataOffset: .zero)
    }
}

extension RegisterBroker {
    private func refusal(on state: ControllerState) -> RegisterBrokerRefusal? {
        listenerRefusal ?? identityRefusal(on: state) ?? clockRefusal(on: state) ?? featureRefusal(on: state.image)
            ?? storeRefusal(on: state) ?? regionRefusal(on: state) ?? securityRefusal(on: state.image)
    }

    private func securityRefusal(on image: MetadataImage) -> RegisterBrokerRefusal? {
        let missing = image.security.floor(of: .broker).required.subtracting(ReportedSafeguards.among(features))
        return missing.isEmpty ? nil : .lacksSafeguards(missing.ordered)
    }

    /// A broker without a region may join while no topic has a residency, so that a rolling restart can set one.
    private func regionRefusal(on state: ControllerState) -> RegisterBrokerRefusal? {
        for other in state.image.brokers() where other.id != id && !other.isInControlledShutdown {
            guard let theirs = other.region, theirs != region?.lowercased() ?? theirs else { continue }
            if state.sessions.isLive(other.id, other.epoch, at: state.now) {
                return .otherRegion(of: other.id, region: theirs)
            }
        }
        return state.image.residencyProblem(of: record(BrokerEpoch(0), after: nil)).map { .residency($0) }
    }

    /// Compares with running brokers only, so that a stopped cluster can move to a copy of its store.
    private func storeRefusal(on state: ControllerState) -> RegisterBrokerRefusal? {
        guard state.image.hasTiers || RelaySwitch.isOnForAnyTopic(in: state.image) else { return nil }
        guard store != nil else { return .noStore }
        for other in state.image.brokers() where other.id != id && !other.isInControlledShutdown {
            guard let theirs = other.store, theirs != store else { continue }
            if state.sessions.isLive(other.id, other.epoch, at: state.now) {
                return .otherStore(of: other.id, store: theirs)
            }
        }
        return nil
    }

    private var listenerRefusal: RegisterBrokerRefusal? {
        guard !listeners.isEmpty else { return .noListener }
        let twice = listeners.indices.first { position in
            listeners[..<position].contains { $0.name == listeners[position].name }
        }
        if let twice { return .listenerTwice(listeners[twice].name) }
        let texts = listeners.flatMap { [$0.name, $0.host] } + [rack, rpc?.host].compactMap(\.self)
        let longest = texts.map(\.utf8.count).max() ?? 0
        return longest > Self.textByteCountMax ? .tooLong(byteCount: longest, limit: Self.textByteCountMax) : nil
    }

    /// The limit for listener names, hosts and racks. It exceeds any valid host name.
    private static let textByteCountMax = 1_000

    private func identityRefusal(on state: ControllerState) -> RegisterBrokerRefusal? {
        if let cluster, let expected = state.cluster, cluster != expected {
            return .wrongCluster(found: cluster, expected: expected)
        }
        if let seen, state.image.history.lacks(seen, endingAt: state.nextOffset.rawValue) { return .olderMetadata }
        if let directory, let other = state.image.brokers().first(where: { $0.id != id && $0.directory == directory }) {
            return .copiedDirectory(of: other.id)
        }
        guard let known = state.image.broker(id), known.incarnation != incarnation else { return nil }
        let isTaken = !known.isInControlledShutdown && state.sessions.isLive(id, known.epoch, at: state.now)
        return isTaken ? .duplicateID(id) : nil
    }

    private func clockRefusal(on state: ControllerState) -> RegisterBrokerRefusal? {
        guard time != .none, state.time != .none else { return nil }
        let limit = Int64(state.settings[.clockSkewMillisecondsMax])
        let skew = ClockSkew(of: time, from: state.time, beyond: limit)
        return skew.map { .clockSkew(milliseconds: $0.milliseconds, limit: limit) }
    }

    private func featureRefusal(on image: MetadataImage) -> RegisterBrokerRefusal? {
        for feature in image.features() {
            let supported = features.first { $0.name == feature.name }
            guard let supported, supported.contains(feature.level) else {
                return .unsupportedFeature(name: feature.name, level: feature.level, supported: supported)
            }
        }
        return nil
    }
}
