// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives

/// The tab Overview, and the header that all tabs share.
struct ClusterPages: SubjectPages {
    private static let statePart = "cluster-state"

    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ClusterPath.overview, showOverview),
            .get(PlatformPath.admin) { .seeOther(ClusterPath.overview.inEnvironment(of: $0)) },
            .get(ClusterPath.partitions, showPartitions),
            .get(ClusterPath.reassignments, showReassignments),
            .post(ClusterPath.drain, drain),
            .get(ClusterPath.links, showLinks),
            .get(ClusterPath.settings, showSettings),
        ]
    }

    /// A tab below the cluster's name, its state and the choice of another cluster.
    func page(at place: Place, _ visit: Visit, periods: PeriodSwitch? = nil, _ parts: [(any PageContent)?]) async throws
        -> PageAnswer
    {
        let name = try service.environment(visit.environment).name
        let clusters = service.platform.health.map { health in
            PageLink(
                health.state == .healthy ? health.environment : "\(health.environment) (\(health.state))",
                href(visit.path, in: health.environment).with("period", visit.query.filled("period")),
                isCurrent: health.environment == name)
        }
        let head = PageHead(
            heading: name, beside: try await state(visit).html,
            choice: clusters.count > 1 ? Switch("Cluster", clusters) : nil,
            controls: periods?.html ?? "")
        var page = PageView(head, at: place, parts)
        page.title = "Cluster \(name)"
        page.tab = place == .cluster ? nil : place.link?.label
        return .page(page)
    }

    func commands(_ visit: Visit) throws -> ClusterCommands {
        let addresses = try service.environment(visit.environment).rpcAddresses
        return ClusterCommands(
            environment: visit.environment, addresses: service.environments.count > 1 ? addresses : nil)
    }

    private func state(_ visit: Visit) async throws -> Refreshing {
        let findings = try await service.clusters.recentFindings(in: visit.environment, for: visit.account)
        let name = try service.environment(visit.environment).name
        let health = service.platform.health.filter { $0.environment == name }
        return Refreshing(
            id: Self.statePart, from: ClusterPath.overview.inEnvironment(of: visit), everySeconds: 5,
            StateTag(health[0], findings: findings?.value))
    }

    @Sendable private func showOverview(_ visit: Visit) async throws -> PageAnswer {
        guard visit.refreshedPart != Self.statePart else { return .part(try await state(visit)) }
        let (clusters, name, account) = (service.clusters, visit.environment, visit.account)
        let path = ClusterPath.overview.inEnvironment(of: visit)
        let periods = PeriodSwitch([.hour, .day, .week, .month], standard: .hour, at: path, visit.query)
        let asked = HistoryPeriod(rawValue: periods.chosen.rawValue) ?? .hour
        let period = try clusters.finestPeriod(showingAllOf: asked, in: name, for: account)
        let cluster = try await clusters.describe(name, for: account)
        let background = try clusters.background(in: name, over: period, for: account)
        let charts = HistoryCharts(
            try clusters.figures(in: name, over: period, for: account), over: period, background.events)
        let brokers = BrokerTable(cluster, traffic: background.traffic, over: periods.chosen, in: name)
        let findings = FindingList(cluster, commands: try commands(visit))
        var reassignment = ReassignmentProgress.panel(try clusters.reassignment(in: name, for: account))
        reassignment.link = PageLink("Details", ClusterPath.reassignments.inEnvironment(of: visit))
        let parts = Stack([
            Stack([charts.throughput, charts.latency], as: .columns),
            brokers,
            Stack(
                [findings, Stack([reassignment, ControllerList(cluster.controllers)])], as: .two),
        ])
        let live = Refreshing(
            id: "cluster", from: path.with("period", asked.rawValue), everySeconds: cluster.findings == nil ? 3 : 10,
            parts)
        return try await page(at: .cluster, visit, periods: periods, [live])
    }
}
