// SPDX-License-Identifier: Apache-2.0

package import Ledger
package import Primitives
internal import RowStore
internal import Synchronization
internal import Usage
internal import UsageStore

/// The usage of the last 30 days as one round of `Job.recentUsage` has found it.
package struct UsageRound: Sendable {
    package var usage: RecentUsage
    /// The time of the latest report that `usage` has; nil if there is none.
    package var reportedAt: Timestamp?
    /// Grows with each round.
    package var number: Int
}

final class UsageMemory: Sendable {
    let recent = Mutex<UsageRound?>(nil)
}

extension UsageService {
    /// Nil until the job's first round.
    package var usageRound: UsageRound? { memory.recent.withLock { $0 } }
    /// From memory. The caller checks access.
    var recentUsage: RecentUsage? { usageRound?.usage }

    /// The part of `days` for which there are reports.
    func observedPeriod(in days: ClosedRange<Day>) async throws -> ObservedPeriod {
        ObservedPeriod(try await sources.coverage(), in: days)
    }

    /// Reads the index, for the topics and the applications of one tenant. The caller checks access.
    package func recentUsage(ofTenant tenant: String) async throws -> RecentUsage {
        let now = clock.now
        let days = RecentUsage.days(upTo: Day(now))
        var tally = RecentUsage.Tally()
        tally.add(try await flows(ofTenant: tenant, in: days))
        let period = try await observedPeriod(in: days)
        return try await store.read { [tally] in try RecentUsage(tally, during: period, at: now, pricedBy: $0) }
    }
}

extension Job {
    package static let recentUsage = Job("recent usage", seconds: 1, needs: .account) { worker, _ in
        var watch = RecentUsageWatch(worker: worker)
        return { _ in try await watch.look() }
    }
    .woken(by: [.usage, .rows, .day, .anyCluster])
}

/// Keeps the sums of the days before today, so that most rounds read only one day.
private struct RecentUsageWatch {
    let worker: PortalWorker
    private var past = RecentUsage.Tally()
    /// The day before which `past` ends.
    private var today: Day?
    /// Reading the past again brings in late reports.
    private var pastExpiresAt = Duration.zero
    /// The latest report and the position of the rows, which have the prices and the owners.
    private var seen: [Int64?] = []
    private var quiet = QuietUsage()

    init(worker: PortalWorker) { self.worker = worker }

    private var service: SelfService { worker.service }

    mutating func look() async throws -> Duration {
        if try await quiet.maySkipRound(of: worker) { return QuietUsage.rest }
        // The job that follows the usage logs why it cannot be read.
        guard let coverage = await worker.orLater({ [service] in try await service.usage.sources.coverage() }) else {
            return .zero
        }
        let (now, reportedAt) = (service.clock.now, coverage.span?.upperBound)
        let position = try await service.store.read { try $0.positionBesidesHeartbeats() }
        let isPastDue = today != Day(now) || pastExpiresAt <= service.clock.uptime
        if !isPastDue { worker.alarm?.wake(at: pastExpiresAt) }
        guard isPastDue || seen != [reportedAt?.rawValue, position] else { return .zero }
        if isPastDue { try await readPast(before: Day(now), of: coverage) }
        var tally = past
        tally.add(try await service.usage.summedFlows(in: Day(now)...Day(now)))
        let period = ObservedPeriod(coverage, in: RecentUsage.days(upTo: Day(now)))
        let usage = try await service.store.read { [tally] in
            try RecentUsage(tally, during: period, at: now, pricedBy: $0)
        }
        service.usage.memory.recent.withLock {
            $0 = UsageRound(usage: usage, reportedAt: reportedAt, number: ($0?.number ?? 0) + 1)
        }
        seen = [reportedAt?.rawValue, position]
        quiet.noteRound(of: service)
        return Job.rest(afterHandling: usage.entries.count)
    }

    private mutating func readPast(before day: Day, of coverage: Coverage) async throws {
        let known = Set(coverage.stretches.map(\.day))
        var (tally, count, pass) = (RecentUsage.Tally(), 0, FlowPass())
        for earlier in RecentUsage.days(upTo: day).dropLast() where known.contains(earlier) {
            let flows = try await service.usage.summedFlows(in: earlier...earlier, &pass)
            tally.add(flows)
            count += flows.count
        }
        (past, today) = (tally, day)
        pastExpiresAt = service.clock.uptime + min(.seconds(5) + .milliseconds(10 * count), .seconds(3 * 3_600))
    }
}
