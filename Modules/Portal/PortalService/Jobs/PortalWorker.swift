// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import Primitives
internal import RowStore
internal import Tenancy
internal import UsageStore

/// Schedules the portal's jobs. Every portal has a worker, and each can do the work of all others.
package struct PortalWorker: Sendable {
    /// The most rows that a job puts into one change.
    package static let batchCount = 200
    /// The shortest pause after a round that has failed.
    private static let retryInterval = Duration.seconds(1)

    package let service: SelfService
    /// That of the job to whose rounds this worker was passed; nil while a test runs them by hand.
    package let alarm: JobAlarm?

    package var clock: PortalClock { service.clock }
    var messenger: Messenger { service.messenger }
    package var store: TenancyStore { service.store }
    package var provisioner: Provisioner { service.context.provisioner }

    package init(service: SelfService) { (self.service, alarm) = (service, nil) }

    private init(service: SelfService, alarm: JobAlarm) { (self.service, self.alarm) = (service, alarm) }

    /// Works until the task is cancelled. It then saves what queries have read and the clusters' histories, and closes
    /// the files of the usage.
    package func run(_ jobs: [Job]) async {
        await service.usage.sources.start()
        let alarms = (jobs + [service.alarms.job]).flatMap { job in
            environments(of: job).map { JobAlarm(for: job, in: $0) }
        }
        service.alarms.install(alarms)
        await withDiscardingTaskGroup { group in
            for alarm in alarms { group.addTask { await repeatRounds(wokenBy: alarm) } }
            await service.alarms.run(in: service)
        }
        await service.lake.queryMeter.save(in: store)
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

    /// Nil if `body` fails, and the job then gets a further round. For failures that another job reports.
    func orLater<Value>(_ body: () async throws -> Value?) async -> Value? {
        do { return try await body() } catch {
            alarm?.pollAgain()
            return nil
        }
    }

    private func environments(of job: Job) -> [ClusterEnvironment] {
        job.scope == .eachEnvironment ? service.environments : [service.environments[0]]
    }

    /// Logs an error only when it differs from the previous one.
    private func repeatRounds(wokenBy alarm: JobAlarm) async {
        let (job, environment, alarms) = (alarm.job, alarm.environment, service.alarms)
        await withTaskGroup(of: Void.self) { tasks in
            let round = job.begin(PortalWorker(service: service, alarm: alarm), environment)
            var (told, rings) = ("", alarm.rings.makeAsyncIterator())
            while !Task.isCancelled {
                guard alarm.beginRound(at: alarms.moment(in: service)) else {
                    // A job that has failed waits only for its need, as in a standby, and does not count as failing.
                    service.context.jobFailures.forget(job.name, in: environment.name)
                    await rings.next()
                    continue
                }
                var pause = max(job.period, Self.retryInterval)
                do {
                    try await watching(job, in: environment) { pause = job.period + (try await round(&tasks)) }
                    alarms.noteRound(of: job)
                    told = ""
                } catch {
                    guard !Task.isCancelled else { return }
                    alarm.noteUnfinishedRound()
                    if error is StandingBy || error is StillMigrating {
                        // `Job.standby` logs the one, and the next round waits for the other again.
                        pause = Self.retryInterval
                    } else if exchange(&told, with: "\(error)") != "\(error)" {
                        service.logger.warning("\(error)", metadata: ["work": "\(job.name)"])
                    }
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
        guard need == .account, service.metNeed(hasAccount: true) == .account else {
            return need <= service.metNeed(hasAccount: false)
        }
        return try await store.read { try $0.rows.has(Account.kind) }
    }
}
