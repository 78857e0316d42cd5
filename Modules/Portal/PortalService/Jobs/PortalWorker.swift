// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import Tenancy
internal import UsageStore

/// Schedules the portal's jobs. Every portal has a worker, and each can do the work of all others.
package struct PortalWorker: Sendable {
    /// The most rows that a job puts into one change.
    package static let batchCount = 200
    /// How soon a job that lacks what it needs is tried again.
    private static let retryInterval = Duration.seconds(1)

    package let service: SelfService

    package var clock: PortalClock { service.clock }
    var messenger: Messenger { service.messenger }
    package var store: TenancyStore { service.store }
    package var provisioner: Provisioner { service.context.provisioner }

    package init(service: SelfService) { self.service = service }

    /// Works until the task is cancelled, and then saves the clusters' histories and closes the files of the usage.
    package func run(_ jobs: [Job]) async {
        await service.usage.sources.start()
        await withDiscardingTaskGroup { group in
            for job in jobs + [service.alarms.job] {
                for environment in environments(of: job) {
                    let alarm = service.alarms.alarm(for: job.pace)
                    group.addTask { await repeatRounds(of: job, in: environment, wokenBy: alarm) }
                }
            }
        }
        for environment in service.environments {
            environment.memory.saveHistory(logger: service.logger)
            try? await environment.usage.close()
        }
        try? await service.usage.sources.close()
    }

    /// A job for a test to run by hand. Each call of the result runs one round in each environment, and waits for
    /// its tasks.
    package func rounds(of job: Job) -> () async throws -> Void {
        let rounds = environments(of: job).map { ($0, job.begin(self, $0)) }
        return {
            guard try await has(job.need) else { return }
            for (environment, round) in rounds {
                let outcome = await withTaskGroup(of: Void.self, returning: Result<Duration, any Error>.self) { tasks in
                    do { return .success(try await round(&tasks)) } catch { return .failure(error) }
                }
                try await watching(job, in: environment) { _ = try outcome.get() }
            }
        }
    }

    private func environments(of job: Job) -> [ClusterEnvironment] {
        job.scope == .eachEnvironment ? service.environments : [service.environments[0]]
    }

    /// Logs an error only when it differs from the previous one.
    private func repeatRounds(of job: Job, in environment: ClusterEnvironment, wokenBy alarm: AsyncStream<Void>) async {
        await withTaskGroup(of: Void.self) { tasks in
            let round = job.begin(self, environment)
            var (told, need, alarm) = ("", job.need, alarm.makeAsyncIterator())
            while !Task.isCancelled {
                // A job that has failed runs again without its alarm, so that its recovery is noticed.
                if told.isEmpty, service.alarms.holdsBack(job.pace), await alarm.next() == nil { return }
                var pause = Self.retryInterval
                do {
                    try await watching(job, in: environment) {
                        guard try await has(need) else { return }
                        // A portal that has had an account is in use.
                        if need == .account { need = .rows }
                        pause = job.period + (try await round(&tasks))
                    }
                    told = ""
                } catch is StandingBy {
                    // The standby began during the round, and `Job.standby` logs it.
                } catch is StillMigrating {
                    // The next round waits for the migrations again.
                } catch {
                    guard !Task.isCancelled else { return }
                    if told != "\(error)" { service.logger.warning("\(error)", metadata: ["work": "\(job.name)"]) }
                    (told, pause) = ("\(error)", max(pause, job.period))
                }
                try? await clock.sleep(for: pause)
            }
        }
    }

    /// Notes whether a round fails. While its cluster or the rows are unavailable, the cluster's health says so.
    private func watching(_ job: Job, in environment: ClusterEnvironment, _ round: () async throws -> Void) async throws
    {
        let failures = service.context.jobFailures
        do {
            try await round()
            failures.forget(job.name, in: environment.name)
        } catch {
            if error is StandingBy || error is StillMigrating || !environment.health.answers
                || service.environments[0].monitor.writeObstacle != nil
            {
                failures.forget(job.name, in: environment.name)
            } else {
                failures.noteFailure(
                    of: job.name, in: environment.name, reason: "\(error)", isContinuous: job.isContinuous)
            }
            throw error
        }
    }

    private func has(_ need: Job.Need) async throws -> Bool {
        guard need != .nothing else { return true }
        guard store.standing.hold == nil, !clock.isInDoubt() else { return false }
        guard need == .account else { return true }
        return try await store.read { try !$0.page(Account.self, atMost: 1).isEmpty }
    }
}
