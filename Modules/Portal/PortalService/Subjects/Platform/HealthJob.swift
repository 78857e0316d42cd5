// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Logging
internal import MyelinClient
internal import PortalAPI
internal import Primitives
internal import RowStore
internal import Settings
internal import UsageStore
internal import WireProtocol

extension Job {
    /// Keeps each cluster's health in memory, and tells the portal's clients which brokers there are, so that they can
    /// do without those of the settings.
    package static let health = Job("health", seconds: 0, in: .eachEnvironment, needs: .nothing) {
        worker, environment in
        var watch = HealthWatch(environment)
        return { _ in
            let (start, counts) = (environment.clock.uptime, environment.monitor.changeCounts)
            await watch.look()
            if environment.monitor.changeCounts != counts { worker.service.alarms.ring(in: worker.service) }
            // Requests wait for an unwell cluster to recover, so it is asked more often, unless it is large.
            let rest = min(max((environment.clock.uptime - start) * 10, .milliseconds(500)), .seconds(2))
            return environment.health.state == .healthy ? .seconds(2) : rest
        }
    }
    .paced(.vigilant)

    /// Makes the followers of internal topics find out whether their topic has appeared or was replaced.
    package static let topicLookUps = Job.inEachEnvironment("topic look-ups", seconds: 1, needs: .nothing) {
        worker, environment in
        await environment.usage.noteMetadataChange()
        guard environment === worker.service.environments[0] else { return }
        await worker.store.table.noteMetadataChange()
        await worker.service.usage.sources.noteMetadataChange()
    }
    .woken(by: [.cluster])
    .paced(.vigilant)

    /// Adds what `Job.health` and `Job.groups` have seen to each cluster's history. It asks no broker.
    package static let clusterHistory = Job("cluster history", seconds: 1, in: .eachEnvironment, needs: .nothing) {
        worker, environment in
        var recorder = HistoryRecorder(environment, logger: worker.service.logger)
        let start = environment.clock.uptime
        return { _ in
            await recorder.round()
            // A rate needs two readings, and the first visitor should not wait long for them.
            return environment.clock.uptime - start < .seconds(10) ? .zero : .seconds(4)
        }
    }

    /// Follows the progress of the replicas that are moving.
    package static let reassignments = Job("reassignments", seconds: 5, in: .eachEnvironment, needs: .nothing) {
        worker, environment in
        { _ in
            let (health, memory) = (environment.health, environment.memory)
            var reassignment: Reassignment?
            defer { memory.change { $0.reassignment = reassignment } }
            guard health.answers, health.checkedAt != nil else { return .zero }
            var list = Admin.PartitionMoveListResponse()
            if health.info.brokers.count > 1 {
                list = try await environment.admin.call(Admin.partitionMoveList, .init())
            }
            reassignment = Reassignment(list, after: memory.contents.reassignment, at: environment.clock.uptime)
            if !list.moves.isEmpty || !list.unreachable.isEmpty { worker.alarm?.pollAgain() }
            return min(Job.rest(afterHandling: list.moves.count), .seconds(30))
        }
    }
    .woken(by: [.cluster])

    /// Tells the platform's administrators of a cluster that is not healthy.
    package static let healthNotices = Job.inEachEnvironment("health notices", seconds: 2, needs: .account) {
        try await $0.tellHealth(of: $1)
    }
    .woken(by: [.cluster, .rows])

    /// Tells `myelin doctor` and the platform's administrators of the jobs that keep failing.
    package static let failingJobs = Job("failing jobs", seconds: 5) { worker, home in
        var watch = FailingJobWatch(worker: worker, home: home)
        return { _ in
            try await watch.round()
            return .zero
        }
    }
    .woken(by: [.pending { !$0.context.jobFailures.isEmpty }])
}

private struct HealthWatch {
    /// The checks make every broker list its partitions, so a healthy cluster runs them only this often.
    private static let checkInterval = Duration.seconds(30)

    private let environment: ClusterEnvironment
    private var nextCheck = Duration.zero

    init(_ environment: ClusterEnvironment) { self.environment = environment }

    mutating func look() async {
        let (admin, monitor, clock) = (environment.admin, environment.monitor, environment.clock)
        var health = monitor.health
        guard let info = try? await admin.learnBrokers(withinMilliseconds: clock.milliseconds(of: .health)) else {
            health.noteUnavailable(because: "None of its brokers answers.", at: clock.now)
            (monitor.health, monitor.writeObstacle) = (health, "none of its brokers answers")
            return
        }
        if let refusal = MetadataFeature.refusal(ofClusterAt: info.metadataLevel ?? 0) {
            health.noteUnavailable(because: "The portal cannot use it, because \(refusal).", at: clock.now)
            (monitor.health, monitor.writeObstacle) = (health, refusal)
            return
        }
        await environment.client.use(brokers: info.rpcAddresses, answering: info.answeringNodeID)
        // If one of the further calls fails, the next look finds out why. Until then the broad facts have to do.
        monitor.writeObstacle = try? await writeObstacle(info)
        if info.silence != nil {
            health.note(info, checks: [], at: clock.now)
            monitor.health = health
        }
        let isWhole = info.silence == nil && info.underReplicatedPartitionCount + info.offlinePartitionCount == 0
        health.impairedTopics = isWhole ? [:] : (try? await impairedTopics(info)) ?? health.impairedTopics
        var checks: [Admin.HealthCheck] = []
        if info.silence == nil, health.impairedTopics.isEmpty, health.state != .healthy || nextCheck <= clock.uptime {
            checks = (try? await admin.health().checks) ?? []
            nextCheck = clock.uptime + Self.checkInterval
        }
        health.note(info, checks: checks, at: clock.now)
        monitor.health = health
    }

    /// Why the portal's own topic takes no writes; nil if enough of its replicas answer.
    private func writeObstacle(_ info: Admin.ClusterInfoResponse) async throws -> String? {
        guard let silence = info.silence else { return nil }
        let topic = try await environment.admin.describeTopic(InternalTopic.portal.name)
        let needed = topic.configs.first { $0.name == "min.insync.replicas" }?.value.flatMap { Int($0) } ?? 1
        let replicas = topic.partitions.flatMap(\.replicas)
        let answering = Set(replicas).subtracting(info.silentBrokers)
        return answering.count < min(needed, replicas.count) ? "\(silence), so the portal cannot store changes" : nil
    }

    private func impairedTopics(_ info: Admin.ClusterInfoResponse) async throws -> [String: TopicHealth] {
        async let refusing = environment.admin.partitions(filter: .underMinInSync, includingInternal: true)
        let partitions = try await environment.admin.partitions(includingInternal: true)
        return TopicHealth.impaired(partitions, refusing: try await refusing, silent: info.silentBrokers)
    }
}
