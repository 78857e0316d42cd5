// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Settings

/// Gathers the symptoms that this broker's heartbeats carry, and sends clients away when the broker cannot tell them
/// which brokers lead. It runs on the controller's shard.
/// - SeeAlso: docs/contributing/decisions/0053-fitness.md
final class FitnessMonitor {
    private static let probeMilliseconds: Int64 = 1_000

    private unowned let shard: BrokerShard
    private let health: DiskHealth
    private let disk: DiskProbe
    let peers: PeerProbes
    private var work = WorkSurvey(combining: [])
    private var delay = LoopDelay()
    private var nextTick = Instant.distantFuture
    private var isSurveying = false
    private var isStarted = false

    init(shard: BrokerShard, health: DiskHealth) {
        self.shard = shard
        self.health = health
        disk = DiskProbe(shard: shard)
        peers = PeerProbes(shard: shard)
    }

    /// Call this when the broker is a member. A standalone node has nobody to hand over to.
    func start() {
        guard !isStarted, shard.duties?.controller == nil else { return }
        isStarted = true
        tick()
    }

    var symptoms: Symptoms? {
        guard isEnabled else { return nil }
        var symptoms = Symptoms(diskMilliseconds: diskMilliseconds, peers: peers.report)
        if !work.droppedFollowers.isEmpty { symptoms.droppedFollowers = work.droppedFollowers.sorted() }
        symptoms.loopDelayMilliseconds = delay.milliseconds(at: shard.now)
        if let fault = health.fault ?? disk.fault { symptoms.faults.append(fault) }
        if health.fault == .diskFrozen {
            symptoms.diskMilliseconds = max(symptoms.diskMilliseconds, DiskHealth.stallMilliseconds)
        }
        if lacksController { symptoms.faults.append(.cutOffFromController) }
        if peers.isCutOffFromClients { symptoms.faults.append(.cutOffFromClients) }
        if shard.hasWrongClock { symptoms.faults.append(.wrongClock) }
        return symptoms
    }

    /// The time of the probe, or that of the journal if it is clearly longer. A lack of CPU time delays both alike.
    private var diskMilliseconds: Int64 {
        let probe = disk.milliseconds
        let journal = max(work.journalMilliseconds ?? 0, shard.synchronizer.pulse.times.milliseconds(at: shard.now))
        return journal > 2 * probe ? journal : probe
    }

    private var isEnabled: Bool {
        isStarted && shard.configs.settings[.fitnessEnabled] && shard.image.brokers().count > 1
    }

    private var lacksController: Bool {
        guard let answeredAt = shard.duties?.membership?.acknowledgedAt else { return false }
        let interval = shard.node.settings[.brokerHeartbeatIntervalMilliseconds]
        let timeout = max(shard.node.settings[.brokerSessionTimeoutMilliseconds], 3 * interval)
        return shard.now.milliseconds(since: answeredAt) > timeout
    }

    private func tick() {
        guard !shard.isDraining else { return }
        nextTick = shard.now.advanced(byMilliseconds: Self.probeMilliseconds)
        shard.schedule(at: nextTick) { [weak self] in self?.tick() }
        guard isEnabled else {
            delay = LoopDelay()
            return setIsolated(false)
        }
        // A busy broker misses answers that have arrived, so silence does not tell it that it is cut off.
        let trustsSilence = shard.isIsolated || delay.milliseconds(at: shard.now) == nil
        setIsolated(lacksController && (peers.sayFenced || trustsSilence && peers.areSilent))
        // The requests that wait for a blocked shard would get no answer, and so no word of the new leaders.
        if health.fault == .diskFrozen, !shard.isMember { shard.duties?.clientNetwork?.disconnectClients() }
        peers.run(silentFollowers: work.silentFollowers)
        disk.run()
        surveyWork()
    }

    private func surveyWork() {
        guard !isSurveying else { return }
        isSurveying = true
        delay.asked(at: shard.now)
        shard.askAll({ shard, reply in reply(WorkSurvey(checking: shard)) }) { [weak self] (shards: [WorkSurvey]) in
            guard let self else { return }
            (isSurveying, work) = (false, WorkSurvey(combining: shards))
            delay.answered(at: shard.now, nextDue: nextTick)
        }
    }

    private func setIsolated(_ isIsolated: Bool) {
        guard isIsolated != shard.isIsolated else { return }
        if isIsolated {
            shard.logger.error("this broker is cut off from its cluster: Kafka clients are refused")
        } else {
            shard.logger.notice("this broker has reached its cluster again: Kafka clients are accepted")
        }
        shard.askAll({ shard, reply in
            shard.isIsolated = isIsolated
            reply(())
        }) { [weak self] (_: [Void]) in
            if isIsolated { self?.shard.duties?.clientNetwork?.disconnectClients() }
        }
    }
}
