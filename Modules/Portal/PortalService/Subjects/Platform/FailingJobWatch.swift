// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import PortalAPI
internal import Tenancy
internal import WireProtocol

/// Reports the jobs that keep failing.
///
/// A job may fail in one portal and work in another. So each portal ends only the notices that it has raised, and,
/// once after its start, those that its predecessor may have left. A portal whose job still fails raises them again.
struct FailingJobWatch {
    let worker: PortalWorker
    let home: ClusterEnvironment
    /// The keys of the notices that this portal has raised.
    private var raised: Set<String> = []
    /// The uptime by which a job that has failed before the start counts as failing again; nil afterwards.
    private var inheritsAt: Duration?

    init(worker: PortalWorker, home: ClusterEnvironment) {
        self.worker = worker
        self.home = home
        let inheritsAt = worker.clock.uptime + JobFailures.patience * 2
        self.inheritsAt = inheritsAt
        worker.alarm?.wake(at: inheritsAt)
    }

    mutating func round() async throws {
        let failing = worker.service.context.jobFailures.failing
        // The doctor comes first, because the rows may be what fails.
        if !failing.isEmpty, home.health.answers { try await report(failing) }
        if let inheritsAt, inheritsAt <= worker.clock.uptime {
            raised.formUnion(try await worker.store.read { try $0.notices.conditionKeys(of: .jobFailing, at: $0.now) })
            self.inheritsAt = nil
        }
        let notices = try failing.map { try notice(about: $0) }
        let ended = raised.subtracting(notices.map(\.key))
        guard !notices.isEmpty || !ended.isEmpty else { return }
        try await worker.store.changeIfNeeded { draft in
            for key in ended { try draft.notices.end(key) }
            // The reason may differ in each round and in each portal, so the first one stays.
            let stored = try draft.notices.conditionKeys(of: .jobFailing, at: draft.now)
            for notice in notices where !stored.contains(notice.key) { try draft.notices.raise(notice) }
        }
        raised = Set(notices.map(\.key))
        if !raised.isEmpty { worker.alarm?.pollAgain() }
    }

    private func report(_ failing: [FailingJob]) async throws {
        let jobs = failing.map { job in
            Admin.FailingJob.with {
                ($0.name, $0.environment, $0.reason) = (job.name, job.environment, String(job.reason.prefix(1_000)))
            }
        }
        do throws(RPCError) {
            try await home.admin.reportFailingJobs(jobs)
        } catch {
            // The portal's user may lack the right to report, and the notice must not depend on it.
            guard error.code == .unauthorized else { throw error }
        }
    }

    private func notice(about job: FailingJob) throws -> Notice {
        let context = worker.service.context
        return Notice(
            .jobFailing, key: "job/\(job.environment)/\(job.name)", to: .platform, about: job.name,
            text: "The portal's background job '\(job.name)' keeps failing in \(job.environment): \(job.reason)",
            path: "/cluster" + context.pageQuery(for: try context.environment(job.environment)))
    }
}
