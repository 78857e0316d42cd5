// SPDX-License-Identifier: Apache-2.0

package import ClusterControl
package import Metadata
package import Primitives

/// What a broker knows of one round of one order beyond the metadata, and what follows from each attempt.
package struct ErasureRound: Sendable {
    package struct Place: Hashable, Sendable {
        let kind: ErasedPlace.Kind
        let partition: PartitionID

        package init(_ kind: ErasedPlace.Kind, _ partition: PartitionID) {
            (self.kind, self.partition) = (kind, partition)
        }
    }

    /// A long round is reported in parts, so that a restart repeats little.
    private static let reportMilliseconds: Int64 = 5_000
    private static let visitCountMax = 1_000
    /// The pause after an obstacle grows with its age, up to this.
    private static let pauseMillisecondsMax: Int64 = 30_000
    private static let warningMilliseconds: Int64 = 60_000

    /// Has yet to reach the controller.
    package var work: ErasureWork
    /// The replicas that were erased before they had caught up, the tiers that only wait for deletions, and the strays
    /// that are done.
    var passed: Set<Place> = []
    /// By the attempts at the store that have not been reported.
    var deletedVersionCount: Int64 = 0
    /// When this broker learned of the round. From the second round on, every record of the order is older.
    let begin: Instant
    package private(set) var retryAt: Instant
    private var reportedAt: Instant
    private var heldUpSince: Instant?
    /// What earlier attempts have done at the places that are not finished.
    private(set) var unfinished: [Place: ErasureAttempt] = [:]

    package init(_ number: Int32, of broker: NodeID, at now: Instant) {
        (work, retryAt, reportedAt) = (ErasureWork(by: broker, round: number), now, now)
        begin = now
    }

    /// The places of a debt that have no visit to report. A leader's log comes first, because uploads copy from it.
    func openPlaces(of debt: ErasureDebt) -> [Place] {
        let visited = Set(work.visits.map { Place($0.kind, $0.partition) })
        return (debt.replicas.map { Place(.replicas, $0) } + debt.tiers.map { Place(.tier, $0) }).filter {
            !visited.contains($0)
        }
    }

    /// Turns an attempt into a visit, or keeps its count for the next attempt and returns its obstacle.
    package mutating func note(_ attempt: ErasureAttempt, at place: Place) -> String? {
        var outcome = attempt
        outcome.erasedCount += unfinished.removeValue(forKey: place)?.erasedCount ?? 0
        guard outcome.obstacle == nil else {
            unfinished[place] = outcome
            return outcome.obstacle
        }
        var visit = ErasureWork.Visit(
            place.kind, place.partition, erasedCount: outcome.erasedCount, scannedCount: outcome.scannedCount)
        visit.unreadCount = outcome.unreadCount > 0 ? outcome.unreadCount : nil
        work.visits.append(visit)
        work.isSwept = false
        return nil
    }

    /// A tier that waits is no reason to leave records in the journal, but it needs only one sweep meanwhile.
    func isSweepDue(for debt: ErasureDebt, heldUpAt places: some Collection<Place>) -> Bool {
        !work.isSwept && (places.isEmpty || debt.owesSweep && !places.contains { $0.kind == .replicas })
    }

    package func isReportDue(at now: Instant) -> Bool {
        work.visits.count >= Self.visitCountMax
            || !work.visits.isEmpty && now.milliseconds(since: reportedAt) >= Self.reportMilliseconds
    }

    package mutating func reported(at now: Instant) { (work.visits, work.isSwept, reportedAt) = ([], false, now) }

    func isHeldUpForLong(at now: Instant) -> Bool {
        heldUpSince.map { now.milliseconds(since: $0) >= Self.warningMilliseconds } ?? false
    }

    /// Sets the time of the next attempt.
    ///
    /// - Returns: Whether the round has been held up for so long that an operator should know.
    package mutating func pause(isHeldUp: Bool, at now: Instant) -> Bool {
        heldUpSince = isHeldUp ? heldUpSince ?? now : nil
        guard let age = heldUpSince.map(now.milliseconds(since:)) else { return false }
        retryAt = now.advanced(byMilliseconds: min(age / 4, Self.pauseMillisecondsMax))
        return age >= Self.warningMilliseconds
    }
}
