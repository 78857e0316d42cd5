// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Primitives
internal import RowStore
internal import Tenancy
internal import WireProtocol

extension Job {
    /// Keeps each cluster's mirrors and their lag in memory, records them as rows, and tells of those that stop.
    package static let copies = Job("copies", seconds: 2, in: .eachEnvironment, needs: .account) {
        worker, environment in
        var watch = CopyWatch(worker: worker, environment: environment)
        return { _ in try await watch.round() }
    }
    .woken(by: [.cluster, .rows])
}

private struct CopyWatch {
    /// All that the rows of mirrors depend on.
    private struct Inputs: Equatable {
        var mirrors: [TopicMirror]
        var rowsPosition: Int64
    }

    /// A stop that passes sooner, as when a partition changes its leader, is not worth a mail.
    private static let stopPatience = Duration.seconds(10)

    let worker: PortalWorker
    let environment: ClusterEnvironment
    /// The inputs that were last found to agree.
    private var agreed: Inputs?
    /// When this portal first saw each stopped mirror so.
    private var stoppedSince: [String: Duration] = [:]
    /// When this portal began to watch without a gap.
    private var watchedSince: Duration?
    /// The copies that the last round did not find. One broker may lag, so one round proves nothing.
    private var missing: Set<RegionCopy> = []

    init(worker: PortalWorker, environment: ClusterEnvironment) {
        self.worker = worker
        self.environment = environment
    }

    mutating func round() async throws -> Duration {
        guard let sighting = try await look() else {
            watchedSince = nil
            worker.alarm?.pollAgain()
            return .zero
        }
        try await noteMirrors(of: sighting)
        try await releaseCopies(missingIn: sighting)
        try await tellStops(in: sighting)
        // Only the state and the lag of links change without the metadata.
        if !sighting.links.isEmpty || !sighting.mirrors.isEmpty || !missing.isEmpty { worker.alarm?.pollAgain() }
        // The answer lists every table and sink too. Without a link, it has no lag that would grow stale.
        let tableRest = Job.rest(
            afterHandling: (sighting.tableCount + sighting.sinks.count) * (sighting.links.isEmpty ? 4 : 1))
        return Job.rest(afterHandling: sighting.mirrors.count / 5) + min(tableRest, .seconds(30))
    }

    /// Nil if the cluster does not answer, which the job that watches its health reports.
    private func look() async throws -> LinkSighting? {
        let memory = environment.regions.memory
        do throws(RPCError) {
            if environment.health.answers {
                memory.sighting = LinkSighting(try await environment.admin.call(Admin.linkStatus, .init()))
                return memory.sighting
            }
        } catch {
            memory.sighting.isCurrent = false
            guard [.unavailable, .deadlineExceeded].contains(error.code) else { throw error }
        }
        memory.sighting.isCurrent = false
        return nil
    }

    private mutating func noteMirrors(of sighting: LinkSighting) async throws {
        let name = environment.name
        let clusters = Dictionary(sighting.links.map { ($0.name, $0.sourceClusterID) }) { $1 }
        let sources = clusters.compactMapValues { worker.service.regions.environment(ofCluster: $0)?.name }
        let mirrors = sighting.mirrors.sorted { $0.key < $1.key }.map { topic, mirror in
            TopicMirror(
                topic, in: name, region: sighting.region, link: mirror.link, of: mirror.sourceTopic,
                id: mirror.sourceTopicID, inCluster: clusters[mirror.link] ?? "", environment: sources[mirror.link])
        }
        let inputs = Inputs(mirrors: mirrors, rowsPosition: try await worker.store.read { try $0.rows.position() })
        guard inputs != agreed else { return }
        let gone = try await worker.store.read { try $0.all(TopicMirror.self, where: "environment", is: name) }
            .filter { sighting.mirrors[$0.name] == nil }
        for start in stride(from: 0, to: max(mirrors.count, gone.count), by: PortalWorker.batchCount) {
            try await worker.store.changeIfNeeded { draft in
                for mirror in mirrors.dropFirst(start).prefix(PortalWorker.batchCount) {
                    try draft.regions.note(mirror)
                }
                for mirror in gone.dropFirst(start).prefix(PortalWorker.batchCount) { draft.delete(mirror) }
            }
        }
        agreed = inputs
    }

    private mutating func releaseCopies(missingIn sighting: LinkSighting) async throws {
        let copies = try await worker.store.read { [name = environment.name] in
            try $0.all(RegionCopy.self, where: "environment", is: name)
        }
        let earlier = missing
        missing = Set(copies.filter { $0.state == .ready && !sighting.keeps($0) })
        for copy in missing.intersection(earlier) { try await worker.store.change { try $0.regions.release(copy) } }
    }

    private mutating func tellStops(in sighting: LinkSighting) async throws {
        let (now, earlier, name) = (worker.clock.uptime, stoppedSince, environment.name)
        let watchedSince = watchedSince ?? now
        self.watchedSince = watchedSince
        var stopped: [StoppedMirror] = []
        stoppedSince = [:]
        for (topic, mirror) in sighting.mirrors {
            guard let trouble = mirror.trouble else { continue }
            let since = earlier[topic] ?? now
            stoppedSince[topic] = since
            if since + Self.stopPatience <= now {
                stopped.append(StoppedMirror(topic, link: mirror.link, because: trouble))
            }
        }
        // A portal that has just begun to watch must not end the notices that it would raise again in a moment.
        guard stoppedSince.isEmpty || watchedSince + Self.stopPatience * 2 <= now || !stopped.isEmpty else { return }
        let query = worker.service.context.pageQuery(for: environment)
        try await worker.store.changeIfNeeded { [stopped] in
            try $0.regions.tell(stopped: stopped, in: name) { "/topics/\($0)/copies\(query)" }
        }
    }
}
