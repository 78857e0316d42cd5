// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Metadata
internal import PartitionControl
public import Primitives
internal import Settings

/// The controller's answer to a heartbeat.
public struct BrokerStatus: Hashable, Sendable, Codable {
    /// Whether the broker has replayed its own registration.
    public var isCaughtUp: Bool
    /// Whether the broker is fenced: it leads nothing and is hidden from clients.
    public var isFenced: Bool
    /// Whether the broker may stop, because its partitions have new leaders and the other brokers know it.
    public var shouldShutDown: Bool
    /// Whether the controller needs a full load report. nil means false.
    public var wantsLoads: Bool?
    /// Where the majority of the brokers' clocks puts the present; nil if that is unknown.
    public var timeBounds: ClosedRange<Timestamp>?

    public init(
        isCaughtUp: Bool, isFenced: Bool, shouldShutDown: Bool, wantsLoads: Bool? = nil,
        timeBounds: ClosedRange<Timestamp>? = nil
    ) {
        self.timeBounds = timeBounds
        self.wantsLoads = wantsLoads
        self.isCaughtUp = isCaughtUp
        self.isFenced = isFenced
        self.shouldShutDown = shouldShutDown
    }
}

public enum BrokerHeartbeatRefusal: Error, Hashable, Sendable, Codable {
    /// The broker never registered, or has been unregistered.
    case unknownBroker(NodeID)
    /// Another process registered with this id since.
    case staleEpoch(current: BrokerEpoch)
}

/// A broker's heartbeat (KIP-631). It writes records only when the broker's state changes.
public struct BrokerHeartbeat: ControllerCommand {
    public static var name: String { "BrokerHeartbeat" }

    public var broker: NodeID
    public var epoch: BrokerEpoch
    /// Offset of the first metadata record that the broker has not replayed.
    public var metadataOffset: Offset
    /// The broker cannot serve now.
    public var wantsFence: Bool
    /// The broker is stopping and asks for a controlled shutdown.
    public var wantsShutdown: Bool
    /// The broker's system clock. nil means unknown.
    public var systemTime: Timestamp?
    /// The changes in the load of the partitions that the broker leads; nil if there are none.
    public var loads: LoadReport?
    /// Whether the broker's disk is full. It then takes no new replicas. nil means unknown.
    public var isFull: Bool?
    /// nil until the broker has joined, and while its fitness is not monitored.
    public var symptoms: Symptoms?
    /// The broker's `BrokerSettings.proposals`. nil from a standalone node.
    public var proposals: [String: String]?
    /// The broker's `GroupProviders.changes`; nil if there are none.
    public var groupProviders: [GroupProvider.Change]?
    /// The `FolderRuns.revision` that is durable for this epoch; nil if there is none.
    public var witnessRevision: Int64?

    public init(
        broker: NodeID, epoch: BrokerEpoch, metadataOffset: Offset, wantsFence: Bool = false,
        wantsShutdown: Bool = false, loads: LoadReport? = nil, isFull: Bool? = nil
    ) {
        self.isFull = isFull
        self.loads = loads
        self.broker = broker
        self.epoch = epoch
        self.metadataOffset = metadataOffset
        self.wantsFence = wantsFence
        self.wantsShutdown = wantsShutdown
    }

    public typealias Outcome = Result<BrokerStatus, BrokerHeartbeatRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        // A broker of an older release was cut off when the level was raised. It registers again, and is refused then.
        guard let known = state.image.broker(broker), !Features.isTooOld(known.features) else {
            return Decision(.failure(.unknownBroker(broker)))
        }
        guard known.epoch == epoch else { return Decision(.failure(.staleEpoch(current: known.epoch))) }
        if wantsShutdown { return depart(known, state) }
        var draft = Draft(state)
        for record in ReportedSafeguards.changes(on: state, hearing: known) { draft.add(record) }
        if let proposals { AgreedSettings.hear(proposals, of: broker, on: state, in: &draft) }
        for change in groupProviders ?? [] where change.applies(to: state.image.security) {
            draft.add(.security(.groupProviderSet(change.provider, prefix: change.prefix)))
        }
        let verdict = verdict(on: known, state)
        draft.setUnfitness(verdict?.unfitness, of: known, with: verdict?.companions ?? [])
        let needsFence = verdict?.needsFence ?? wantsFence
        let mayServe = isCaughtUp && !needsFence && !known.isInControlledShutdown
        if known.isFenced, mayServe {
            draft.add(.brokerFencingChanged(broker, epoch: epoch, isFenced: false))
            draft.revive(broker)
        } else if !known.isFenced, needsFence {
            draft.add(.brokerFencingChanged(broker, epoch: epoch, isFenced: true))
            draft.relieve([broker], because: .clean)
        }
        let isFenced = draft.image.broker(broker)?.isFenced ?? true
        var decision = status(on: state, isFenced: isFenced, shouldShutDown: false, draft)
        decision.contact?.fitness = verdict?.history
        return decision
    }

    private func verdict(on known: BrokerRecord, _ state: ControllerState) -> FitnessJudge.Verdict? {
        guard let symptoms else { return nil }
        let judge = FitnessJudge(
            of: known, on: state.image, sessions: state.sessions, settings: state.settings, at: state.now)
        return judge.judge(symptoms, wantsFence: wantsFence)
    }

    /// The offset of a registration is its epoch.
    private var isCaughtUp: Bool { metadataOffset.rawValue > epoch.rawValue }

    /// Moves the broker's leaderships away, and lets it stop once every other broker has replayed that.
    private func depart(_ known: BrokerRecord, _ state: ControllerState) -> Decision<Outcome> {
        guard !known.isFenced else { return status(on: state, isFenced: true, shouldShutDown: true) }
        var draft = Draft(state)
        if !known.isInControlledShutdown {
            draft.add(.brokerShutdownStarted(broker, epoch: epoch))
            draft.relieve([broker], because: .clean)
        }
        let departure =
            state.sessions.departureOffset(of: broker, epoch) ?? state.nextOffset + Int64(draft.records.count)
        let mayGo = state.sessions.haveReplayed(departure, on: state.image, besides: broker)
        if mayGo { draft.add(.brokerFencingChanged(broker, epoch: epoch, isFenced: true)) }
        return status(
            on: state, isFenced: mayGo, shouldShutDown: mayGo, draft, departure: departure)
    }

    private func status(
        on state: ControllerState, isFenced: Bool, shouldShutDown: Bool, _ draft: Draft? = nil,
        departure: Offset? = nil
    ) -> Decision<Outcome> {
        let wantsLoads = !state.sessions.knowsLoads(of: broker, epoch) && loads?.beginsAnew != true
        let outcome = Outcome.success(
            BrokerStatus(
                isCaughtUp: isCaughtUp, isFenced: isFenced, shouldShutDown: shouldShutDown,
                wantsLoads: wantsLoads ? true : nil, timeBounds: state.timeBounds))
        var contact = BrokerContact(
            broker: broker, epoch: epoch, metadataOffset: metadataOffset, departureOffset: departure, loads: loads,
            isFull: isFull ?? false)
        contact.witnessRevision = witnessRevision ?? 0
        return draft.map { Decision(outcome, $0, contact: contact) } ?? Decision(outcome, contact: contact)
    }
}

/// Fences brokers whose session has expired, and elects new leaders for their partitions.
///
/// The controller submits this itself for `BrokerSessions.expired`. A broker that has made contact since is skipped.
public struct FenceBrokers: ControllerCommand {
    public static var name: String { "FenceBrokers" }

    public var brokers: [NodeID]

    /// The partitions that one step of fencing may change. The controller answers no heartbeat during a step, and the
    /// step's records must fit into one log entry.
    public static let partitionCountMax = 10_000

    public init(_ brokers: [NodeID]) { self.brokers = brokers }

    /// Fences as many of `brokers`, from the first on, as have at most `partitionCountMax` partitions together.
    ///
    /// A broker is fenced together with all its partitions, so the first one is taken however many it has. A broker
    /// that adds no partition is taken too: replicas that leave in one step all stay eligible.
    public init(firstOf brokers: [NodeID], on image: MetadataImage, partitionCountMax: Int = partitionCountMax) {
        self.brokers = FencingStep.first(of: brokers, on: image, withAtMost: partitionCountMax)
    }

    /// The brokers that were fenced, in request order.
    public typealias Outcome = [NodeID]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        var fenced: [NodeID] = []
        for id in brokers {
            guard let broker = draft.image.broker(id), !broker.isFenced else { continue }
            guard !state.sessions.isLive(id, broker.epoch, at: state.now) else { continue }
            draft.add(.brokerFencingChanged(id, epoch: broker.epoch, isFenced: true))
            fenced.append(id)
        }
        draft.relieve(fenced, because: .clean)
        return Decision(fenced, draft)
    }
}
