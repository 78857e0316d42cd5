// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
package import Settings

/// Judges one broker's fitness, by its own symptoms and those of the other brokers.
/// - SeeAlso: docs/contributing/decisions/0053-fitness.md
package struct FitnessJudge {
    package struct Verdict {
        package let unfitness: Unfitness?
        /// Other brokers whose fitness changes together with this one's.
        package let companions: [(BrokerRecord, Unfitness)]
        package let needsFence: Bool
        package let history: FitnessHistory
    }

    /// A disk is slow if it takes this many times as long as the median of the other brokers' disks.
    private static let slownessFactor: Int64 = 5
    /// A broker may rejoin the in-sync sets this long after its fault. Its leaderships wait for the quiet period.
    private static let rejoinMilliseconds: Int64 = 10_000

    private let broker: BrokerRecord
    private let image: MetadataImage
    private let settings: BrokerSettings
    private let now: Instant
    private let before: FitnessHistory?
    private let others: [NodeID: FitnessHistory]

    package init(
        of broker: BrokerRecord, on image: MetadataImage, sessions: BrokerSessions, settings: BrokerSettings,
        at now: Instant
    ) {
        self.broker = broker
        self.image = image
        self.settings = settings
        self.now = now
        before = sessions.fitnessHistory(of: broker, at: now)
        others = sessions.fitnessHistories(besides: broker.id, at: now)
    }

    /// - Parameter wantsFence: Whether the broker itself says that its disk keeps it from serving.
    package func judge(_ symptoms: Symptoms, wantsFence: Bool) -> Verdict {
        var history = FitnessHistory(symptoms: symptoms, suspicions: [:], quietSince: before?.quietSince ?? now)
        var confirmed: [Unfitness.Reason] = []
        for reason in Unfitness.Reason.allCases where suspects(reason, by: symptoms) {
            let since = before?.suspicions[reason] ?? now
            history.suspicions[reason] = since
            let isKnown = image.fault(of: broker.id) == reason
            let hasLasted = now.milliseconds(since: since) >= reason.confirmationMilliseconds
            if isKnown || hasLasted || wantsFence && reason == symptoms.faults.first { confirmed.append(reason) }
        }
        if !confirmed.isEmpty || broker.isFenced { history.quietSince = now }
        history.hadNothingToMove =
            !broker.isFenced && image.leaderCount(on: broker.id) == 0
            && (broker.unfitness == nil || before?.hadNothingToMove == true)
        let reason = confirmed.first { !isCommon($0) } ?? confirmed.first
        let unfitness = reason.map { Unfitness($0, stage(for: $0)) } ?? recovery(after: history)
        // No other broker would do better while all disks stall.
        let isSharedStall = symptoms.faults.contains(.diskFrozen) && !isSlowerThanOthers(symptoms) && !broker.isFenced
        // A broker that gets no metadata would never learn of its demotion.
        let isDeaf = confirmed.contains(.cutOffFromController) && !isCommon(.cutOffFromController)
        return Verdict(
            unfitness: unfitness, companions: companions(in: unfitness),
            needsFence: wantsFence && !isSharedStall || isDeaf, history: history)
    }

    // MARK: Evidence

    private func suspects(_ reason: Unfitness.Reason, by symptoms: Symptoms) -> Bool {
        switch reason {
        case .diskFull, .diskFailed, .outOfDescriptors, .wrongClock, .unresponsive: symptoms.faults.contains(reason)
        // A busy broker misses answers that have arrived.
        case .cutOffFromController:
            symptoms.faults.contains(reason) && (!symptoms.isBusy || image.fault(of: broker.id) == reason)
        case .diskFrozen: symptoms.faults.contains(reason) && isSlowerThanOthers(symptoms)
        case .diskSlow: isSlow(symptoms) && isSlowerThanOthers(symptoms)
        // A thread that waits for the disk answers no probe, although the network works.
        case _ where symptoms.faults.contains(.diskFrozen): false
        // Nor does a busy one answer in time. That is no evidence for a fault, and none for the end of a known one.
        case .cutOffFromBrokers where symptoms.isBusy: image.fault(of: broker.id) == reason
        case .cutOffFromClients where symptoms.isBusy:
            symptoms.faults.contains(reason) || image.fault(of: broker.id) == reason
        case .cutOffFromBrokers:
            mostFail(telling(symptoms).filter { image.isActive($0.broker) }, \.answers)
                || mostFail(testimonies, \.answers) || yieldsToLostPeer(symptoms) || failsToReplicate(symptoms)
        case .cutOffFromClients: symptoms.faults.contains(reason) || mostFail(testimonies, \.acceptsClients)
        }
    }

    /// The results of the other brokers' probes of this one.
    private var testimonies: [Symptoms.Peer] {
        others.values.compactMap { telling($0.symptoms).first { $0.broker == broker.id } }
    }

    /// A broker's probes, without the failed ones that a delay at either end explains.
    private func telling(_ report: Symptoms) -> [Symptoms.Peer] {
        report.peers.filter { probe in
            probe.answers && probe.acceptsClients || !report.isBusy && others[probe.broker]?.symptoms.isBusy != true
        }
    }

    /// One failed probe does not show which of its two ends is at fault.
    private func mostFail(_ probes: [Symptoms.Peer], _ passes: (Symptoms.Peer) -> Bool) -> Bool {
        let failedCount = probes.count { !passes($0) }
        return failedCount >= 2 && 2 * failedCount > probes.count
    }

    /// If both ends of a broken path kept leading, a transaction coordinator on one could never reach the partitions on
    /// the other.
    private func yieldsToLostPeer(_ symptoms: Symptoms) -> Bool {
        guard others.count >= 2 else { return false }
        let reports = reports(with: symptoms).mapValues { telling($0).filter { !$0.answers }.map(\.broker) }
        return BrokenPaths(reports, on: image).blames(broker.id)
    }

    /// Whether this broker has dropped two silent followers, or two leaders have dropped it. That shows a fault which
    /// lets probes pass. A drop does not count if a disk, a delay, or another broker's fault or failed probes
    /// explain it.
    private func failsToReplicate(_ symptoms: Symptoms) -> Bool {
        let reports = reports(with: symptoms)
        guard reports.values.contains(where: { $0.droppedFollowers != nil }) else { return false }
        let probes = Dictionary(grouping: reports.values.flatMap(\.peers), by: \.broker)
        let sound = reports.filter { id, report in
            let isCutOff = mostFail(probes[id] ?? [], \.answers)
            return !isSlow(report) && !report.isBusy && !report.faults.contains(where: \.delaysReplication)
                && (id == broker.id || !isCutOff && image.fault(of: id)?.delaysReplication != true)
        }
        let paths = BrokenPaths(sound.mapValues { ($0.droppedFollowers ?? []).filter { sound[$0] != nil } }, on: image)
        return paths.count(at: broker.id) >= 2 && paths.blames(broker.id)
    }

    /// The latest symptoms of all brokers.
    private func reports(with own: Symptoms) -> [NodeID: Symptoms] {
        others.mapValues(\.symptoms).merging([broker.id: own]) { $1 }
    }

    private func isSlow(_ symptoms: Symptoms) -> Bool { symptoms.diskMilliseconds > settings[.slowDiskMilliseconds] }

    /// A disk that is known to be slow would hide the next one, so it is a measure only if there is no other. Nor does
    /// the next one clear it.
    private func isSlowerThanOthers(_ symptoms: Symptoms) -> Bool {
        let slowness: [Unfitness.Reason] = [.diskSlow, .diskFrozen]
        func isKnownSlow(_ id: NodeID) -> Bool { image.fault(of: id).map(slowness.contains) ?? false }
        let measures = others.filter { id, history in
            !isKnownSlow(id) && !(isKnownSlow(broker.id) && history.suspicions.keys.contains(where: slowness.contains))
        }
        let times = (measures.isEmpty ? others : measures).values.map(\.symptoms.diskMilliseconds).sorted()
        return !times.isEmpty && symptoms.diskMilliseconds / Self.slownessFactor >= times[times.count / 2]
    }

    // MARK: Consequences

    private func stage(for reason: Unfitness.Reason) -> Unfitness.Stage {
        let isWanted = broker.unfitness?.stage == .demoted || !isCommon(reason)
        return isWanted && mayDemote(for: reason) ? .demoted : .tolerated
    }

    /// Whether most brokers have this fault. Its cause is then likely to be elsewhere.
    private func isCommon(_ reason: Unfitness.Reason) -> Bool {
        2 * (others.values.count { $0.suspicions[reason] != nil } + 1) > others.count + 1
    }

    /// At most one rack is demoted at a time, and at most half of the brokers. A broker without a rack is its own.
    /// A fault that delays replication takes the place of one that does not.
    private func mayDemote(for reason: Unfitness.Reason) -> Bool {
        let active = image.brokers().filter { $0.isActive && $0.id != broker.id }
        let demoted = active.filter { other in
            image.demotion(of: other.id).map { $0.delaysReplication || !reason.delaysReplication } ?? false
        }
        return demoted.allSatisfy { $0.rack != nil && $0.rack == broker.rack }
            && 2 * (demoted.count + 1) <= active.count + 1
    }

    /// What remains of an unfitness whose fault has ended.
    private func recovery(after history: FitnessHistory) -> Unfitness? {
        guard let known = broker.unfitness else { return broker.isFenced ? Unfitness(.unresponsive, .recovering) : nil }
        let quietMilliseconds = now.milliseconds(since: history.quietSince)
        guard quietMilliseconds <= settings[.fitnessQuietMilliseconds] else { return nil }
        let staysFaulty = known.stage != .recovering && quietMilliseconds < Self.rejoinMilliseconds
        guard !staysFaulty else { return known }
        return history.hadNothingToMove ? nil : Unfitness(known.reason, .recovering)
    }

    /// A fault that brokers share begins and ends for all of them in one step. Otherwise all leaderships would gather
    /// on the broker whose heartbeat is the last to confirm the fault, or the first to end it.
    private func companions(in unfitness: Unfitness?) -> [(BrokerRecord, Unfitness)] {
        guard unfitness != broker.unfitness else { return [] }
        let fault = unfitness.flatMap { $0.stage == .recovering ? nil : $0.reason }
        return image.brokers().compactMap { other in
            guard let suspicions = others[other.id]?.suspicions else { return nil }
            if let fault {
                let isAffected = suspicions[fault] != nil && !image.isFaulty(other.id) && isCommon(fault)
                return isAffected ? (other, Unfitness(fault, .tolerated)) : nil
            }
            guard let ended = image.fault(of: broker.id), other.unfitness == Unfitness(ended, .tolerated) else {
                return nil
            }
            return suspicions.isEmpty ? (other, Unfitness(ended, .recovering)) : nil
        }
    }
}

extension Unfitness.Reason {
    /// How long the symptoms must last. That is two probes, or ten for slowness, which a burst of writes also causes.
    fileprivate var confirmationMilliseconds: Int64 { self == .diskSlow ? 10_000 : 2_000 }
}
