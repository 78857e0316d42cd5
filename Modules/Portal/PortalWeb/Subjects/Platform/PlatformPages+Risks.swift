// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Text
internal import Usage

extension PlatformPages {
    private typealias Cell = TableView.Cell
    private static let importantCount = 10

    var riskPages: [PageRoute] {
        [.get(PlatformPath.risks, showRisks), .get(PlatformPath.replicas(of: ":topic"), showReplicas)]
    }

    @Sendable private func showRisks(_ visit: Visit) async throws -> PageAnswer {
        let order = ImportantTopic.Order(rawValue: visit.values["by"]) ?? .readers
        async let important = survey("important", visit) {
            try await service.platform.importantTopics(in: visit.environment, by: order, for: visit.account)
                .map { ranking($0.value, by: order, visit) }
        }
        let risks = try await survey("risks", visit) {
            try await service.platform.risks(in: visit.environment, for: visit.account).map {
                overview($0.value, visit)
            }
        }
        return try await ClusterPages(self).page(at: .risks, visit, [risks, try await important])
    }

    private func overview(_ report: RiskReport, _ visit: Visit) -> Stack {
        let facts = RiskView.Kind.allCases.map { kind in
            let count = report.risks(of: kind).count
            return Fact(
                fact: kind.title, figure: Wording.grouped(count),
                isWarning: count > 0,
                detailsHref: count > 0 ? PlatformPath.risks.inEnvironment(of: visit).with("kind", kind.rawValue) : nil,
                unit: count == 1 ? "topic" : "topics")
        }
        let kind = RiskView.Kind(rawValue: visit.values["kind"])
        let risks = report.risks(of: kind)
        let query = ListQuery(visit, count: 15)
        let rows = query.page(of: risks).map { risk -> [Cell] in
            let remedy = risk.remedy
            return [
                Cell(
                    risk.topic, note: risk.tenant.isEmpty ? nil : "team \(risk.tenant)",
                    href: TopicPath.page(risk.topic).inEnvironment(of: visit)),
                Cell(risk.kind.title, note: Words.sentence(risk.text)),
                Cell(remedy.label, href: remedy.href.inEnvironment(of: visit)),
            ]
        }
        let kinds = [("", "All")] + RiskView.Kind.allCases.map { ($0.rawValue, $0.title) }
        let list = ListView(
            query, columns: [.text("Topic"), .text("Risk"), .text("Remedy")], rows: rows, total: risks.count,
            filters: [.choice("kind", "Risk", visit.values["kind"], kinds)], empty: "No topic runs such a risk.")
        let gaps: [any PageContent] = report.gaps.map { Callout($0, .warning) }
        return Stack(gaps + [Tiles(facts), list])
    }

    private func ranking(_ topics: [ImportantTopic], by order: ImportantTopic.Order, _ visit: Visit) -> Panel {
        let rows = topics.prefix(Self.importantCount).map { topic -> [Cell] in
            let others = topic.readingTenantCount > 0 ? Wording.count(topic.readingTenantCount, "other team") : nil
            return [
                Cell(topic.topic, href: TopicPath.page(topic.topic).inEnvironment(of: visit)),
                Cell("\(topic.readerCount)", note: others),
                Cell(
                    Wording.decimalBytes(topic.writtenBytes.clampedPlus(topic.readBytes)),
                    note: "\(Wording.decimalBytes(topic.writtenBytes)) written"),
                Cell(topic.costText),
            ]
        }
        let columns = zip(["Readers", "Traffic", "Cost"], ImportantTopic.Order.allCases).map { caption, key in
            var column = TableView.Column.figure(caption, sortKey: key.rawValue)
            column.sortHref = PlatformPath.risks.inEnvironment(of: visit).with("by", key.rawValue).at("important")
            column.order = key == order ? "descending" : nil
            return column
        }
        return Panel(
            "Most important topics",
            text: rows.isEmpty ? "No topic has been used this month." : "This month, by \(order.rawValue).",
            link: PageLink("Idle resources", RetirementPath.idle),
            [TableView(columns: [.text("Topic")] + columns, rows: rows)])
    }

    @Sendable private func showReplicas(_ visit: Visit) async throws -> PageAnswer {
        let topic = try visit.part("topic")
        let partitions = try await service.platform.replicas(of: topic, in: visit.environment, for: visit.account)
        let query = ListQuery(visit)
        let rows = query.page(of: partitions).map { partition -> [Cell] in
            [
                Cell("Partition \(partition.index)"), Cell(Self.list(partition.brokers)),
                Cell(Self.list(partition.inSync), isWarning: partition.inSync.count < partition.brokers.count),
                Cell(partition.byteCount.map(Wording.decimalBytes) ?? "–"),
            ]
        }
        let head = PageHead(
            heading: "Replicas of \(topic)",
            buttons: [PageLink("Open the topic", TopicPath.page(topic).inEnvironment(of: visit))])
        let list = ListView(
            query, columns: [.text("Partition"), .text("On brokers"), .text("In sync"), .figure("Stored")], rows: rows,
            total: partitions.count, empty: "It has no further partitions.")
        let running = try service.environment(visit.environment).health.answeringBrokers
        return .page(
            PageView(
                head, at: .risks,
                [Self.moreReplicas(of: topic, partitions, on: running), Self.skewAdvice(partitions), list]))
    }

    /// nil if every partition has several replicas.
    private static func moreReplicas(of topic: String, _ partitions: [PartitionReplicas], on running: [Int]) -> Panel? {
        let single = Dictionary(grouping: partitions.filter { $0.brokers.count == 1 }) { $0.brokers[0] }
        guard !single.isEmpty else { return nil }
        guard running.count > 1 else {
            return Panel(
                "Add replicas", text: "Each replica needs a broker of its own, so add brokers to the cluster first.", []
            )
        }
        // Each partition keeps its leader and gets the next two brokers.
        let commands = single.sorted { $0.key < $1.key }.map { leader, partitions in
            let others = running.filter { $0 > leader } + running.filter { $0 < leader }
            let (indices, brokers) = (partitions.map(\.index), [leader] + others.prefix(2))
            return "myelin partition move \(topic):\(list(indices, ",")) --replicas \(list(brokers, ","))"
        }
        return Panel(
            "Add replicas", text: "The brokers copy the records without interrupting clients.",
            [CodeBlock(commands.joined(separator: "\n"))])
    }

    private static func skewAdvice(_ partitions: [PartitionReplicas]) -> Callout? {
        guard partitions.count > 1 else { return nil }
        return Callout(
            "A record’s key chooses its partition. If one partition holds most records, its team needs a key with more values; more partitions do not help."
        )
    }

    private static func list(_ numbers: [Int], _ separator: String = ", ") -> String {
        numbers.isEmpty ? "none" : numbers.map { "\($0)" }.joined(separator: separator)
    }
}

extension RiskView.Kind {
    fileprivate var title: String {
        switch self {
        case .underReplicated: "Under-replicated"
        case .oneReplica: "One replica"
        case .noOwner: "No owner"
        case .breaksPolicy: "Breaks a policy"
        case .skewed: "Skewed"
        case .noSchema: "No schema"
        }
    }
}

extension RiskView {
    fileprivate var remedy: PageLink {
        switch kind {
        case .underReplicated: PageLink("See the brokers", ClusterPath.overview)
        case .oneReplica: PageLink("Add replicas", PlatformPath.replicas(of: topic))
        case .noOwner: PageLink("Give it a team", TopicPath.edit(topic))
        case .breaksPolicy: PageLink("Change its settings", TopicPath.edit(topic))
        case .skewed: PageLink("See its partitions", PlatformPath.replicas(of: topic))
        case .noSchema: PageLink("Add a schema", SchemaPath.change(of: topic, "value"))
        }
    }
}
