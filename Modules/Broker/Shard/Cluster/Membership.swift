// SPDX-License-Identifier: Apache-2.0

package import ClusterControl
internal import ControllerNode
package import Metadata
internal import NodeRuntime
package import Primitives
package import Settings
internal import StorageEngine

/// Keeps this broker a member of its cluster: registers it, sends heartbeats, and performs the controlled shutdown.
///
/// It runs on the controller's shard. A registration lasts as long as the process, unless another process takes the
/// broker's id or the cluster forgets the broker. The broker then registers again, and stops if it is refused.
/// - SeeAlso: docs/contributing/decisions/0013-elections-and-in-sync-sets.md; KIP-631, KIP-841
package final class Membership {
    /// Why the controller refuses this broker, in words that say what to do.
    package struct Refusal: Error, Sendable {
        package let description: String
    }

    /// A broker that is shutting down stops without permission if no controller answers for this long.
    private static let silenceMilliseconds: Int64 = 5_000
    /// The pause between attempts to register.
    private static let retryMilliseconds: Int64 = 200
    /// How long to wait for the session of another process with this id, which may just have been killed. A session
    /// that lasts longer belongs to a live process.
    private static let duplicateTimeoutMilliseconds: Int64 = 15_000
    /// If a heartbeat gets no answer within this time, the next one is sent anyway.
    private static let answerMilliseconds: Int64 = 1_000

    unowned let shard: BrokerShard
    private let base: RegisterBroker
    private let proposals: [String: String]?
    private var groupProviders: GroupProviders
    private let health: DiskHealth
    let fitness: FitnessMonitor
    private var rpc: RPCEndpoint?
    package private(set) var epoch: BrokerEpoch?
    private var joining: [(Result<Void, Refusal>) -> Void] = []
    private var leaving: [() -> Void] = []
    /// Called if the cluster refuses this broker after it has joined. The process should then stop.
    package var registrationRefused: (Refusal) -> Void = { _ in }
    /// Called whenever a heartbeat is due, with the latest one, so that another thread notices when this one is late.
    package var heartbeatSent: (BrokerHeartbeat) -> Void = { _ in }
    private var latestHeartbeat: BrokerHeartbeat?
    /// Whether a registration is in flight or waiting for a retry. There is never more than one.
    private var isRegistering = false
    private var duplicateSince: Instant?
    /// How far this broker has seen the metadata, while the controllers refuse it because they lack some of that.
    private(set) var unmatchedPosition: HistoryPosition?
    /// Whether a controller has answered since this broker began to shut down.
    private var hasHeard = false
    private var isStarted = false
    private var hasLeft = false
    /// When an active controller last answered a heartbeat.
    package private(set) var acknowledgedAt: Instant?
    /// The partitions whose in-sync set this broker has not joined since it started. Nil before the first check.
    var awaited: Set<PartitionID>?
    /// When the unanswered heartbeat was sent.
    private var beatSince: Instant?
    /// The timer for an early heartbeat, used while the broker is joining or leaving.
    private var beatingSoon: TimerID?
    private var loads = LoadReporter()
    private var isMeasuring = false
    private let rateSharing: RateSharing
    private var timekeeper: Timekeeper

    package init(shard: BrokerShard, registration: RegisterBroker) {
        self.shard = shard
        base = registration
        proposals = shard.duties?.controller == nil ? shard.node.settings.proposals : nil
        groupProviders = GroupProviders(shard.node.settings)
        health = DiskHealth(shard: shard)
        fitness = FitnessMonitor(shard: shard, health: health)
        rateSharing = RateSharing(shard: shard)
        timekeeper = Timekeeper(shard: shard)
    }

    /// Registers the broker. `done` is called when it may lead partitions, or has been refused for good.
    ///
    /// - Parameter rpc: The address at which other nodes reach the broker, or nil if it is not known yet. Calling again
    ///   with a new address updates the registration.
    package func join(rpc: RPCEndpoint?, done: @escaping (Result<Void, Refusal>) -> Void) {
        joining.append(done)
        guard !isStarted || rpc != self.rpc else { return settle() }
        self.rpc = rpc
        isStarted = true
        register()
    }

    /// Starts a controlled shutdown. `done` is called when the controller lets the broker go, or the time is up.
    package func leave(withinMilliseconds milliseconds: Int64, done: @escaping () -> Void) {
        guard isStarted, epoch != nil, !hasLeft else { return done() }
        leaving.append(done)
        shard.schedule(afterMilliseconds: milliseconds) { [weak self] in self?.left() }
        shard.schedule(afterMilliseconds: Self.silenceMilliseconds) { [weak self] in
            guard let self, !hasHeard else { return }
            shard.logger.warning("no controller answers: stopping without a controlled shutdown")
            left()
        }
        sendHeartbeat()
    }

    // MARK: Registration

    private func register() {
        guard !isRegistering else { return }
        isRegistering = true
        tryToRegister()
    }

    private func tryToRegister() {
        guard !hasLeft else { return }
        var registration = base
        registration.rpc = rpc
        registration.time = shard.wallClock
        shard.duties?.witness?.complete(&registration)
        shard.command(registration) { [weak self] result in
            guard let self, !hasLeft else { return }
            switch result {
            case .success(.success(let epoch)): registered(epoch)
            case .success(.failure(.duplicateID)): waitForTheOther()
            case .success(.failure(.olderMetadata)): waitForNewerMetadata(than: registration.seen ?? HistoryPosition())
            case .success(.failure(let refusal)): refuse(Refusal(description: "\(refusal)"))
            case .failure(let failure):
                shard.logger.warning("the broker is not registered yet: \(failure)", limitedBy: "registration")
                registerLater()
            }
        }
    }

    private func registerLater() {
        shard.schedule(afterMilliseconds: Self.retryMilliseconds) { [weak self] in self?.tryToRegister() }
    }

    private func registered(_ epoch: BrokerEpoch) {
        (isRegistering, duplicateSince, unmatchedPosition) = (false, nil, nil)
        let isFirst = self.epoch == nil
        if epoch != self.epoch { shard.duties?.witness?.registered(epoch) }
        self.epoch = epoch
        // If a caller is waiting, this registration only changed the address and is not worth logging.
        if !isFirst, joining.isEmpty {
            shard.logger.notice("registered again, with epoch \(epoch)", limitedBy: "registration")
        }
        if isFirst {
            do throws(DiskFault) {
                try CleanShutdown.withdraw(from: shard.blockingDisk)
            } catch {
                return refuse(Refusal(description: "the data folder cannot be used: \(error)"))
            }
            tick()
            measureLoads()
            rateSharing.begin()
        }
        sendHeartbeat()
    }

    private func waitForTheOther() {
        let since = duplicateSince ?? shard.now
        duplicateSince = since
        // The session of the process before this one has to end first.
        let session = Int64(shard.node.settings[.brokerSessionTimeoutMilliseconds])
        let timeout = max(Self.duplicateTimeoutMilliseconds, 2 * session)
        guard shard.now < since.advanced(byMilliseconds: timeout) else {
            return refuse(
                Refusal(
                    description:
                        "another process is broker \(shard.node.id) and alive: stop it, or give this one another node.id"
                ))
        }
        shard.logger.warning(
            "another process was broker \(shard.node.id) a moment ago: waiting for its session to end",
            limitedBy: "registration")
        registerLater()
    }

    /// A broker of a cluster stays up, so that a recovery of the quorum can ask what it has seen.
    private func waitForNewerMetadata(than seen: HistoryPosition) {
        guard shard.duties?.controller == nil else {
            let description =
                "the folder \(TopicName.clusterMetadata)-0 is older than the rest of the data folder: put its newest "
                + "copy back. If that is lost, start with myelin.journal.accept.loss=\(MetadataLoss(upTo: seen).name), "
                + "which gives up the later changes of topics, settings, users and ACLs"
            return refuse(Refusal(description: description))
        }
        unmatchedPosition = seen
        shard.logger.error("the broker waits: \(RegisterBrokerRefusal.olderMetadata)", limitedBy: "older metadata")
        registerLater()
    }

    private func refuse(_ refusal: Refusal) {
        shard.logger.critical("the cluster refuses this broker: \(refusal.description)")
        left()
        guard !joining.isEmpty else { return registrationRefused(refusal) }
        let waiting = joining
        joining = []
        for done in waiting { done(.failure(refusal)) }
    }

    // MARK: Heartbeats

    private func tick() {
        let interval = Int64(shard.node.settings[.brokerHeartbeatIntervalMilliseconds])
        shard.schedule(afterMilliseconds: interval) { [weak self] in
            guard let self, !hasLeft else { return }
            sendHeartbeat()
            tick()
        }
    }

    /// Sends a heartbeat at once, because a broker that is shutting down waits until all others have seen that.
    func acknowledgeDeparture() {
        // A heartbeat already in flight carries an older metadata offset.
        beatSince = nil
        sendHeartbeat()
    }

    private func sendHeartbeat() {
        guard let epoch, !hasLeft else { return }
        if let beatSince, shard.now < beatSince.advanced(byMilliseconds: Self.answerMilliseconds) {
            if let latestHeartbeat { heartbeatSent(latestHeartbeat) }
            return
        }
        health.look(every: Int64(shard.node.settings[.brokerHeartbeatIntervalMilliseconds]))
        let sent = shard.now
        beatSince = sent
        var heartbeat = BrokerHeartbeat(
            broker: shard.node.id, epoch: epoch, metadataOffset: shard.duties?.appliedOffset ?? .zero,
            wantsFence: !health.isGood, wantsShutdown: !leaving.isEmpty, loads: loads.next,
            isFull: shard.directory == .full ? true : nil)
        heartbeat.systemTime = shard.systemTime
        heartbeat.symptoms = fitness.symptoms
        heartbeat.proposals = proposals
        heartbeat.witnessRevision = shard.duties?.witness?.durableRevision(in: epoch)
        let changes = groupProviders.changes(to: shard.image.security)
        heartbeat.groupProviders = changes.isEmpty ? nil : changes
        latestHeartbeat = heartbeat
        heartbeatSent(heartbeat)
        shard.duties?.controllerPort?.submit(heartbeat) { [weak self] result in
            guard let self, !hasLeft else { return }
            let isLatest = beatSince == sent
            if isLatest { beatSince = nil }
            switch result {
            case .success(.success(let status)):
                if let report = heartbeat.loads { loads.acknowledged(report) }
                if status.wantsLoads == true { loads.forgotten() }
                timekeeper.heard(status.timeBounds, askedAt: sent)
                answered(status)
            case .success(.failure(let refusal)):
                guard isLatest else { return }
                // The controller has already dropped this broker, so the shutdown is complete.
                guard leaving.isEmpty else { return left() }
                shard.logger.warning("registering again: \(refusal)", limitedBy: "registration")
                register()
            case .failure(let failure):
                shard.logger.warning("no controller accepts the heartbeat: \(failure)", limitedBy: "heartbeat")
                guard !leaving.isEmpty else { return }
                // A standalone node has no other controller to wait for. In a cluster, retry with the next one.
                shard.duties?.controller == nil ? beatSoon(afterMilliseconds: Self.retryMilliseconds) : left()
            }
        }
    }

    /// Measures the load of the partitions led here, three times per balancer interval.
    private func measureLoads() {
        let interval = max(100, Int64(shard.configs.settings[.balanceIntervalMilliseconds]) / 3)
        shard.schedule(afterMilliseconds: interval) { [weak self] in
            guard let self, !hasLeft else { return }
            measureLoads()
            guard !isMeasuring else { return }
            isMeasuring = true
            shard.askAll({ LoadReporter.measure(on: $0, reply: $1) }) { [weak self] (found: [[PartitionLoad]]) in
                self?.isMeasuring = false
                self?.loads.measured(found.flatMap { $0 })
            }
        }
    }

    private func answered(_ status: BrokerStatus) {
        acknowledgedAt = shard.now
        // Keep this up to date even without health checks, so that a replica that falls behind later is not mistaken
        // for one that has never caught up.
        _ = absence()
        hasHeard = !leaving.isEmpty
        if status.shouldShutDown, !leaving.isEmpty { return left() }
        settle()
        // The image that lifts the fence may come a moment later than the answer.
        guard status.isFenced || !joining.isEmpty || !leaving.isEmpty else { return }
        beatSoon(afterMilliseconds: 20)
    }

    private func beatSoon(afterMilliseconds milliseconds: Int64) {
        if let beatingSoon { shard.cancel(beatingSoon) }
        beatingSoon = shard.schedule(afterMilliseconds: milliseconds) { [weak self] in
            guard let self else { return }
            beatingSoon = nil
            if !joining.isEmpty || !leaving.isEmpty { sendHeartbeat() }
        }
    }

    /// Completes the pending `join` calls once every shard has seen the membership.
    private func settle() {
        guard shard.isMember, !joining.isEmpty else { return }
        fitness.start()
        let waiting = joining
        joining = []
        shard.askAll({ shard, reply in shard.updates.whenApplied { reply(shard.producerIDs.prepare()) } }) {
            (_: [Void]) in
            for done in waiting { done(.success(())) }
        }
    }

    private func left() {
        guard !hasLeft else { return }
        hasLeft = true
        let waiting = leaving
        leaving = []
        for done in waiting { done() }
    }
}
