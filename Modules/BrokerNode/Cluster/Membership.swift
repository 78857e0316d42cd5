// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
package import Metadata
internal import Primitives
package import Settings
internal import StorageEngine

/// Keeps this broker a member of its cluster: registers it, says regularly that it lives, and takes its leave.
///
/// Runs on the shard that has the way to the controller. A registration lasts as long as the process, unless somebody else
/// takes the broker's id or the cluster forgets the broker: then it registers again, and a process that is refused ends.
/// - SeeAlso: docs/decisions/0013-elections-and-in-sync-sets.md; KIP-631, KIP-841
package final class Membership {
    /// Why the controller will not have this broker, in words that say what to do.
    package struct Refusal: Error, Sendable {
        package let description: String
    }

    /// A broker that leaves and hears of no controller for so long goes without.
    private static let silenceMilliseconds: Int64 = 5_000
    /// Between two attempts to register.
    private static let retryMilliseconds: Int64 = 200
    /// Another process with this id may just have been killed: its session has to end first. One that lives longer than
    /// this is not going to.
    private static let duplicateTimeoutMilliseconds: Int64 = 15_000
    /// An answer that takes longer is not waited for: the next heartbeat is sent.
    private static let answerMilliseconds: Int64 = 1_000

    private unowned let shard: BrokerShard
    private let base: RegisterBroker
    private let health: DiskHealth
    private var rpc: RPCEndpoint?
    package private(set) var epoch: BrokerEpoch?
    private var joining: [(Result<Void, Refusal>) -> Void] = []
    private var leaving: [() -> Void] = []
    /// Called when the cluster refuses this broker after it had joined: the process has nothing left to do.
    package var registrationRefused: (Refusal) -> Void = { _ in }
    /// One registration is under way, or waits to be tried again, however many heartbeats ask for it.
    private var isRegistering = false
    private var duplicateSince: Instant?
    /// A controller has answered since this broker began to leave.
    private var hasHeard = false
    private var isStarted = false
    private var hasLeft = false
    /// When an active controller last answered a heartbeat.
    private(set) var acknowledgedAt: Instant?
    /// Partitions of this broker in whose in-sync set it has not been since its start; nil before the first look.
    var awaited: Set<PartitionID>?
    /// When the heartbeat was sent that has no answer yet.
    private var beatSince: Instant?
    /// Sends a heartbeat before the next one is due, while somebody waits for what it brings.
    private var beatingSoon: TimerID?
    private var loads = LoadReporter()
    private var isMeasuring = false
    /// On all shards, when they were measured last.
    private var closedSegmentCount = 0
    private let pacer: MovePacer

    package init(shard: BrokerShard, registration: RegisterBroker) {
        self.shard = shard
        base = registration
        health = DiskHealth(shard: shard)
        pacer = MovePacer(shard: shard)
    }

    /// Registers the broker; `done` is called when it may lead partitions, or will never be allowed to.
    ///
    /// - Parameter rpc: Where other nodes reach it; nil while it is not known. Called again with an address, it tells the
    ///   cluster.
    package func join(rpc: RPCEndpoint?, done: @escaping (Result<Void, Refusal>) -> Void) {
        joining.append(done)
        guard !isStarted || rpc != self.rpc else { return settle() }
        self.rpc = rpc
        isStarted = true
        register()
    }

    /// Hands everything over; `done` is called when the cluster does without this broker, or has had the time to.
    package func leave(withinMilliseconds milliseconds: Int64, done: @escaping () -> Void) {
        guard isStarted, epoch != nil, !hasLeft else { return done() }
        leaving.append(done)
        shard.schedule(afterMilliseconds: milliseconds) { [weak self] in self?.left() }
        shard.schedule(afterMilliseconds: Self.silenceMilliseconds) { [weak self] in
            guard let self, !hasHeard else { return }
            shard.logger.warning("no controller answers: stopping without being let go")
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
        shard.command(registration) { [weak self] result in
            guard let self, !hasLeft else { return }
            switch result {
            case .success(.success(let epoch)): registered(epoch)
            case .success(.failure(.duplicateID)): waitForTheOther()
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
        (isRegistering, duplicateSince) = (false, nil)
        let isFirst = self.epoch == nil
        self.epoch = epoch
        // A caller that waits has only told the cluster another address.
        if !isFirst, joining.isEmpty {
            shard.logger.notice("registered again, with epoch \(epoch)", limitedBy: "registration")
        }
        if isFirst {
            do throws(DiskFault) {
                try CleanShutdown.withdraw(from: shard.disk)
            } catch {
                return refuse(Refusal(description: "the data folder cannot be used: \(error)"))
            }
            tick()
            measureLoads()
            pacer.begin()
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

    /// Another broker leaves, and goes when all have said that they know it.
    func acknowledgeDeparture() {
        // One that is under way does not say it.
        beatSince = nil
        sendHeartbeat()
    }

    private func sendHeartbeat() {
        guard let epoch, !hasLeft else { return }
        if let beatSince, shard.now < beatSince.advanced(byMilliseconds: Self.answerMilliseconds) { return }
        health.look(every: Int64(shard.node.settings[.brokerHeartbeatIntervalMilliseconds]))
        let sent = shard.now
        beatSince = sent
        let heartbeat = BrokerHeartbeat(
            broker: shard.node.id, epoch: epoch, metadataOffset: shard.imageOffset, wantsFence: !health.isGood,
            wantsShutdown: !leaving.isEmpty, loads: loads.next, isFull: shard.directory == .full ? true : nil,
            replicaCountMax: shard.node.replicaCountMax(besides: closedSegmentCount))
        shard.controllerPort?.submit(heartbeat) { [weak self] result in
            guard let self, !hasLeft else { return }
            let isLatest = beatSince == sent
            if isLatest { beatSince = nil }
            switch result {
            case .success(.success(let status)):
                if let report = heartbeat.loads { loads.acknowledged(report) }
                if status.wantsLoads == true { loads.forgotten() }
                answered(status)
            case .success(.failure(let refusal)):
                guard isLatest else { return }
                // The cluster does without it already.
                guard leaving.isEmpty else { return left() }
                shard.logger.warning("registering again: \(refusal)", limitedBy: "registration")
                register()
            case .failure(let failure):
                shard.logger.warning("no controller takes the heartbeat: \(failure)", limitedBy: "heartbeat")
                guard !leaving.isEmpty else { return }
                // In a cluster of its own nobody can take over. Elsewhere the next active controller lets it go.
                shard.controller == nil ? beatSoon(afterMilliseconds: Self.retryMilliseconds) : left()
            }
        }
    }

    /// Asks the shards three times between two looks of the balancer what the partitions cost that are led here.
    private func measureLoads() {
        let interval = max(100, Int64(shard.configs.settings[.balanceIntervalMilliseconds]) / 3)
        shard.schedule(afterMilliseconds: interval) { [weak self] in
            guard let self, !hasLeft else { return }
            measureLoads()
            guard !isMeasuring else { return }
            isMeasuring = true
            shard.askAll({ shard, reply in reply((shard.measureLoads(), shard.closedSegmentCount)) }) {
                [weak self] (found: [([PartitionLoad], Int)]) in
                self?.isMeasuring = false
                self?.loads.measured(found.flatMap(\.0))
                self?.closedSegmentCount = found.reduce(0) { $0 + $1.1 }
            }
        }
    }

    private func answered(_ status: BrokerStatus) {
        acknowledgedAt = shard.now
        // Also where nobody asks: a replica that is slow later must not look like one that has not come yet.
        _ = shard.absence()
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

    /// Tells who waits for the membership when every shard works on it.
    private func settle() {
        guard shard.isMember, !joining.isEmpty else { return }
        let waiting = joining
        joining = []
        shard.askAll({ shard, reply in reply(shard.prepareProducerIDs()) }) { (_: [Void]) in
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

extension BrokerShard {
    /// Whether the metadata of this shard knows this start of the broker, and lets it lead.
    var isMember: Bool { isRegistered && image.broker(node.id)?.isFenced == false }
}
