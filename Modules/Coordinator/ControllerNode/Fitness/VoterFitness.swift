// SPDX-License-Identifier: Apache-2.0

internal import Consensus
internal import Metadata
internal import Primitives

/// One voter's judgment of its own fitness, and the reports of the other voters.
struct VoterFitness {
    /// An unchanged report is repeated this often, and one of the repeats may get lost.
    private static let reportMilliseconds: Int64 = 1_000
    private static let staleMilliseconds: Int64 = 2_600
    /// How long a disk must be slow, and how many times slower than those of the others, as for brokers.
    private static let slowMilliseconds: Int64 = 10_000
    private static let slowFactor: Int64 = 5
    private static let frozenMilliseconds: Int64 = 3_000
    /// By then the other voters have probed their disks and reported, if they have the same fault.
    private static let confirmMilliseconds: Int64 = 1_500
    /// How long a voter stays unfit after its last symptom. Each hand-over doubles that, so that a fault which follows
    /// the leadership moves it less and less often.
    private static let unfitTime = Backoff(firstMilliseconds: 10_000, atMost: 640_000)

    private(set) var own = VoterReport()
    private var sent: (report: VoterReport, at: Instant)?
    private var received: [NodeID: (report: VoterReport, at: Instant)] = [:]
    private var slowSince: Instant?
    /// nil while there is no symptom.
    private var symptomSince: Instant?
    private var unfitUntil = Instant(nanoseconds: 0)
    private var handOverCount = 0

    // MARK: Reports

    mutating func hear(_ report: VoterReport, from voter: NodeID, at now: Instant) { received[voter] = (report, now) }

    mutating func keep(_ voters: VoterSet) { received = received.filter { voters[$0.key] != nil } }

    /// The recent reports of the other voters, in the order of their ids.
    func peers(at now: Instant) -> [(id: NodeID, report: VoterReport)] {
        received.filter { now.milliseconds(since: $0.value.at) < Self.staleMilliseconds }
            .sorted { $0.key < $1.key }.map { ($0.key, $0.value.report) }
    }

    /// A report of a disk fault stays valid, because the fault may have silenced the voter since.
    func report(of voter: NodeID, at now: Instant) -> VoterReport? {
        guard let last = received[voter] else { return nil }
        return now.milliseconds(since: last.at) < Self.staleMilliseconds || !last.report.canVote ? last.report : nil
    }

    /// The report to send now, if one is due.
    mutating func takeReport(stranded: [NodeID], at now: Instant) -> VoterReport? {
        own.heardVoters = peers(at: now).map(\.id)
        own.strandedBrokers = stranded
        if let sent, sent.report == own, now.milliseconds(since: sent.at) < Self.reportMilliseconds { return nil }
        sent = (own, now)
        return own
    }

    // MARK: Judgment

    /// Compares this voter's disk with the median of the others.
    mutating func diskSymptom(_ latency: WriteLatency, slowAbove limit: Int64, at now: Instant) -> Unfitness.Reason? {
        let pending = latency.pendingMilliseconds(at: now)
        let milliseconds = max(latency.lastMilliseconds, pending)
        own.diskMilliseconds = UInt32(clamping: milliseconds)
        let others = peers(at: now).map { Int64($0.report.diskMilliseconds) }.sorted()
        guard !others.isEmpty, milliseconds > max(limit, Self.slowFactor * others[others.count / 2]) else {
            slowSince = nil
            return nil
        }
        let since = slowSince ?? now
        slowSince = since
        if pending >= Self.frozenMilliseconds { return .diskFrozen }
        return now.milliseconds(since: since) >= Self.slowMilliseconds ? .diskSlow : nil
    }

    /// - Parameter quietMilliseconds: How long a recovered voter remains the last choice as a successor.
    mutating func judge(_ symptom: Unfitness.Reason?, quietMilliseconds: Int64, at now: Instant) {
        symptomSince = symptom == nil ? nil : symptomSince ?? now
        if let symptom {
            own.reason = symptom
            unfitUntil = now.advanced(byMilliseconds: Self.unfitTime.milliseconds(afterPauses: handOverCount))
        } else if now.milliseconds(since: unfitUntil) > quietMilliseconds {
            own.reason = nil
            handOverCount = 0
        }
        own.isRecovering = own.reason != nil && now >= unfitUntil
    }

    // MARK: Hand-over

    func shouldHandOver(at now: Instant) -> Bool {
        guard let symptomSince else { return false }
        // `BrokerReach` has waited already.
        return own.reason == .cutOffFromBrokers || now.milliseconds(since: symptomSince) >= Self.confirmMilliseconds
    }

    mutating func handedOver() { handOverCount += 1 }

    /// The voters that are not unfit and would win an election, the best one first. Without one, an unfit active
    /// controller is better than none.
    func successors(of me: NodeID, majority: Int, at now: Instant) -> [(id: NodeID, report: VoterReport)] {
        let peers = peers(at: now)
        let voting = peers.filter(\.report.canVote).map(\.id) + (own.canVote ? [me] : [])
        let electable = peers.filter { peer in
            let voteCount = 1 + peer.report.heardVoters.count { voting.contains($0) }
            return !peer.report.isUnfit && voteCount >= majority
        }
        return electable.filter { !$0.report.isRecovering } + electable.filter(\.report.isRecovering)
    }
}
