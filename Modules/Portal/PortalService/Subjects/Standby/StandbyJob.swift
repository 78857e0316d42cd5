// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Logging
internal import Primitives
internal import Tenancy
internal import WireProtocol

extension Job {
    /// The only job that works on the rows while the portal stands by. It reports to the link, and ends the wait.
    package static let standby = Job("standby", seconds: 1, needs: .nothing) { worker, _ in
        var watch = StandbyWatch(service: worker.service)
        return { _ in
            try await watch.look()
            return .zero
        }
    }
    .woken(by: [.pending { $0.store.standing.hold != nil }])
}

private struct StandbyWatch {
    private static let reportInterval = Duration.seconds(5)
    /// So many mirrors are enough to find the name that the rows have for the source.
    private static let sampleCount = 20

    let service: SelfService
    private var nextReport = Duration.zero
    private var wasHeld = false

    init(service: SelfService) { self.service = service }

    private var home: ClusterEnvironment { service.environments[0] }

    mutating func look() async throws {
        let store = service.store
        guard let hold = store.standing.hold else { return }
        if !wasHeld { service.logger.notice("\(hold)") }
        wasHeld = true
        if try await store.resumeIfWritable() {
            wasHeld = false
            return service.logger.notice("this cluster has taken over: the portal serves its rows")
        }
        guard hold.mirror.state == .mirroring, nextReport <= service.clock.uptime else { return }
        nextReport = service.clock.uptime + Self.reportInterval
        var report = Admin.PortalReportRequest.with { $0.link = hold.mirror.link }
        do {
            let mirrors = try await home.admin.topicsWithoutSizes().compactMap(\.mirror).filter {
                $0.link == hold.mirror.link
            }
            let fates = TableFates(
                environment: home.name, mirrored: Set(mirrors.map(\.sourceTopic)),
                lakeURL: service.lake.access.map { "\($0.location)" })
            let tables = try await store.readWhileStandingBy { try fates.list(in: $0) }
            report.tables = tables.fates
            report.tableCount = Int32(clamping: tables.count)
            if let name = try await sourceEnvironment(of: mirrors), name != home.name {
                report.problem = "the source's portal calls its cluster '\(name)', and this one '\(home.name)'"
                report.remedy = "Set myelin.portal.environment=\(name) for the standby's portal, and restart it."
            }
        } catch {
            report.problem = "the standby's portal cannot read the mirrored rows: \(error)"
        }
        try await home.admin.call(Admin.portalReport, report)
    }

    /// The environment under which the rows have the link's topics; nil if they have none of them.
    private func sourceEnvironment(of mirrors: [Admin.MirrorStatus]) async throws -> String? {
        let sample = mirrors.filter { !$0.topic.hasPrefix("_") }.prefix(Self.sampleCount)
        let ids = Set(sample.map(\.sourceTopicID))
        return try await service.store.readWhileStandingBy { [name = home.name] rows in
            let known = try sample.compactMap { try rows.find(OwnedTopic.self, OwnedTopic.id(name, $0.sourceTopic)) }
            if known.contains(where: { $0.topicID.map(ids.contains) ?? false }) { return name }
            return try sample.lazy.flatMap { try rows.all(OwnedTopic.self, where: "name", is: $0.sourceTopic) }
                .first { $0.topicID.map(ids.contains) ?? false }?.environment
        }
    }
}
