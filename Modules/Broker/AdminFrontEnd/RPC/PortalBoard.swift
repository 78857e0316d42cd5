// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Primitives
internal import WireProtocol

/// The portals that one broker has heard from. Portals are not in the metadata, so each one reports to every broker.
/// Lake workers report in the same way.
package struct PortalBoard: Sendable {
    /// A portal reports every two seconds.
    private static let silenceMilliseconds: Int64 = 15_000
    /// Nothing unregisters a portal that was lost, so the broker forgets it after this time.
    private static let memoryMilliseconds: Int64 = 3_600_000
    /// Beyond this, the broker forgets the portal that has been silent longest.
    private static let countMax = 200

    private var entries: [String: (report: Admin.NodeReport, heardAt: ContinuousClock.Instant)] = [:]
    private var lastTables: (report: Admin.TableReport, heardAt: ContinuousClock.Instant)?
    private var jobs: [(job: Admin.FailingJob, heardAt: ContinuousClock.Instant)] = []

    package init() {}

    mutating func note(_ report: Admin.TableReport, at now: ContinuousClock.Instant) { lastTables = (report, now) }

    /// The latest report on the cluster's tables; nil once that is too old to go by.
    func tables(at now: ContinuousClock.Instant) -> Admin.TableReport? {
        lastTables.flatMap { now - $0.heardAt < .milliseconds(4 * Self.silenceMilliseconds) ? $0.report : nil }
    }

    package mutating func note(_ failing: [Admin.FailingJob], at now: ContinuousClock.Instant) {
        for job in failing.prefix(Self.countMax) {
            jobs.removeAll { ($0.job.name, $0.job.environment) == (job.name, job.environment) }
            jobs.append((job, now))
        }
        jobs = jobs.suffix(Self.countMax)
    }

    /// A portal repeats a job's report for as long as the job fails.
    package func failingJobs(at now: ContinuousClock.Instant) -> [Admin.FailingJob] {
        jobs.filter { now - $0.heardAt < .milliseconds(4 * Self.silenceMilliseconds) }.map(\.job)
    }

    package mutating func note(_ report: Admin.NodeReport, at now: ContinuousClock.Instant) {
        // The last report of a process can overtake the one before it.
        if let last = entries[report.name]?.report, last.isLeaving, last.startedAt == report.startedAt { return }
        var report = report
        report.knownMilliseconds =
            entries[report.name].map { $0.report.knownMilliseconds + Int64((now - $0.heardAt) / .milliseconds(1)) } ?? 0
        entries[report.name] = (report, now)
        if entries.count > Self.countMax, let oldest = entries.min(by: { $0.value.heardAt < $1.value.heardAt }) {
            entries[oldest.key] = nil
        }
    }

    /// The last report of each portal, with its age.
    package func reports(at now: ContinuousClock.Instant) -> [Admin.NodeReport] {
        entries.values.compactMap { entry in
            var report = entry.report
            report.ageMilliseconds = Int64((now - entry.heardAt) / .milliseconds(1))
            report.knownMilliseconds += report.ageMilliseconds
            return report.ageMilliseconds < Self.memoryMilliseconds ? report : nil
        }
    }

    /// The portals of the cluster by name, from the `reports` of several brokers. The youngest report of each counts.
    ///
    /// Those that have stopped in order or were replaced are left out.
    package static func merge(_ reports: [Admin.NodeReport]) -> [Admin.NodeReport] {
        let latest = Dictionary(grouping: reports, by: \.name).sorted { $0.key < $1.key }.compactMap {
            _, heard -> Admin.NodeReport? in
            guard var report = heard.min(by: { $0.ageMilliseconds < $1.ageMilliseconds }) else { return nil }
            let startedAt = report.startedAt
            report.isLeaving = heard.contains { $0.isLeaving && $0.startedAt == startedAt }
            report.knownMilliseconds = heard.map(\.knownMilliseconds).max() ?? 0
            if report.ageMilliseconds >= silenceMilliseconds {
                report.error = RPCError(
                    .unavailable, "it has not reported for \(report.ageMilliseconds / 1_000) s",
                    remedy: "Start it, or another in its place. The brokers forget it an hour after its last report.")
            }
            return report
        }
        let replaced = replaced(among: latest)
        return latest.filter { !$0.isLeaving && !replaced.contains($0.name) }
    }

    /// The names of the silent portals that have a successor. Each new name replaces one that fell silent before it.
    private static func replaced(among reports: [Admin.NodeReport]) -> Set<String> {
        var successors = reports.sorted { $0.knownMilliseconds > $1.knownMilliseconds }
        let silent = reports.filter { !$0.isLeaving && $0.ageMilliseconds >= silenceMilliseconds }
        var names: Set<String> = []
        for lost in silent.sorted(by: { $0.ageMilliseconds > $1.ageMilliseconds }) {
            let index = successors.firstIndex {
                $0.isLakeWorker == lost.isLakeWorker && $0.name != lost.name
                    && $0.knownMilliseconds < lost.ageMilliseconds
            }
            guard let index else { continue }
            successors.remove(at: index)
            names.insert(lost.name)
        }
        return names
    }
}
