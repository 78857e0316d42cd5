// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService

struct PlatformPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { clusterPages + riskPages + quotaPages + policyPages + driftPages + auditPages }

    private var clusterPages: [PageRoute] {
        [.get(PagePath("cluster"), showCluster), .get(PlatformPath.admin, showCluster)]
    }

    @Sendable private func showCluster(_ visit: Visit) async throws -> PageAnswer {
        let cluster = try await service.clusters.describe(visit.environment, for: visit.account)
        let parts = Stack([
            try environmentChoice(visit), cluster.tiles, cluster.findingsPanel, cluster.brokersPanel,
            cluster.controllersPanel,
        ])
        let source = PlatformPath.admin.inEnvironment(of: visit)
        let part = Refreshing(id: "cluster", from: source, everySeconds: cluster.findings == nil ? 3 : 10, parts)
        return .page(PageView(PageHead(heading: "Cluster"), at: .cluster, [part]))
    }
}

extension ClusterView {
    private typealias Cell = TableView.Cell

    fileprivate var tiles: Tiles {
        let upCount = brokers.count { $0.startedAt != nil }
        let isKnown = upCount > 0
        let partitions =
            offlineCount > 0
            ? "\(offlineCount) offline"
            : underReplicatedCount > 0 ? "\(underReplicatedCount) under-replicated" : "all in sync"
        return Tiles([
            Fact(
                fact: "Cluster \(health.environment)", figure: health.state.rawValue,
                meaning:
                    "seen since \(Words.day(health.since.timestamp)), \(health.since.text.dropFirst(11).prefix(5)) UTC",
                isWarning: health.state != .healthy),
            Fact(
                fact: "Brokers", figure: "\(upCount) of \(brokers.count)", meaning: "up and answering",
                isWarning: upCount < brokers.count),
            Fact(
                fact: "Partitions", figure: Words.grouped(Int64(partitionCount)),
                meaning: isKnown ? partitions : "state not known", isWarning: underReplicatedCount > 0),
            Fact(
                fact: "Stored", figure: isKnown ? Words.size(brokers.compactMap(\.storedBytes).reduce(0, +)) : "–",
                meaning: "in \(Words.count(Int64(topicCount), "topic")), with all replicas"),
        ])
    }

    fileprivate var findingsPanel: Panel {
        guard let findings, let examinedAt else { return Panel("Findings", text: "The doctor is still looking.", []) }
        let when = TimeText(examinedAt.timestamp).ago
        return Panel(
            "Findings", text: findings.isEmpty ? "The doctor found nothing \(when)." : "What the doctor found \(when).",
            [findings.isEmpty ? nil : FindingList(findings)])
    }

    fileprivate var brokersPanel: Panel {
        let rows = brokers.map { broker -> [Cell] in
            let place = [broker.address, broker.rack.isEmpty ? "" : "rack \(broker.rack)"].filter { !$0.isEmpty }
            let started = broker.startedAt.map { "started \(TimeText($0.timestamp).ago)" }
            var tags = [broker.state.tag]
            if let reason = broker.unfitReason { tags.append(Tag("unfit: \(reason)", .bad)) }
            return [
                Cell("Broker \(broker.id)", note: place.joined(separator: ", "), tags: tags),
                Cell(broker.version.isEmpty ? "–" : broker.version, note: started), Cell("\(broker.leaderCount)"),
                Cell(
                    "\(broker.inSyncCount) of \(broker.replicaCount)",
                    isWarning: broker.inSyncCount < broker.replicaCount),
                Cell(broker.storedBytes.map(Words.size) ?? "–"), Cell(broker.freeBytes.map(Words.size) ?? "–"),
            ]
        }
        let columns: [TableView.Column] = [
            .text("Broker"), .text("Version"), .figure("Leads"), .figure("Replicas in sync"), .figure("Stored"),
            .figure("Free"),
        ]
        return Panel(
            "Brokers", text: rows.isEmpty ? "None has answered yet." : nil, [TableView(columns: columns, rows: rows)])
    }

    fileprivate var controllersPanel: Panel? {
        let rows = controllers.map { controller -> [Cell] in
            let tone: Tone = controller.state == .active ? .good : controller.state == .following ? .neutral : .warning
            return [
                Cell(
                    "Controller \(controller.id)", note: controller.address,
                    tags: [Tag(controller.state.rawValue, tone)]),
                Cell(controller.lag.map { Words.count($0, "record") } ?? "–"),
            ]
        }
        return TableView(["Controller", "Behind by"], rows: rows).map { Panel("Controllers", [$0]) }
    }
}

extension BrokerView.State {
    fileprivate var tag: Tag {
        switch self {
        case .running: Tag("running", .good)
        case .draining, .stopping: Tag(rawValue, .warning)
        case .fenced: Tag("down", .bad)
        case .silent: Tag("no answer", .bad)
        }
    }
}
