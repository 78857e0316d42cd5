// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

/// The tab Settings.
extension ClusterPages {
    private typealias Cell = TableView.Cell

    @Sendable func showSettings(_ visit: Visit) async throws -> PageAnswer {
        let brokers = try service.clusters.brokers(in: visit.environment, for: visit.account)
        let asked = visit.values.filled("broker")
        let usual = brokers.first { $0.startedAt != nil } ?? brokers.first
        guard let broker = asked == nil ? usual : brokers.first(where: { "\($0.id)" == asked }) else {
            if let asked, !brokers.isEmpty { throw TenancyRefusal.notFound("broker", name: asked) }
            return try await page(at: .clusterSettings, visit, [Callout("No broker has answered yet.", .warning)])
        }
        let facts = Tiles([
            Fact(fact: "Broker \(broker.id)", figure: broker.address.isEmpty ? "–" : broker.address),
            Fact(fact: "Version", figure: broker.version.isEmpty ? "–" : broker.version),
            Fact(fact: "Started", figure: broker.startedAt.map { TimeText($0.timestamp).ago } ?? "–"),
            Fact(fact: "Free on its disk", figure: broker.freeBytes.map(Wording.decimalBytes) ?? "–"),
        ])
        let list = try await PlatformPages(self).survey("broker-settings", visit) {
            let settings =
                broker.startedAt == nil
                ? nil
                : try await service.clusters.settings(ofBroker: broker.id, in: visit.environment, for: visit.account)
            return settingList(settings, of: broker, among: brokers, visit)
        }
        let change = Panel(
            "Change a setting",
            text: "A setting that needs a restart is changed in the broker’s configuration instead.",
            link: PageLink("Open the guide", PagePath.manual(file: "guides/configuration.html")),
            [CodeBlock(try commands(visit).aimed("myelin config alter --broker all --set NAME=VALUE"))])
        return try await page(at: .clusterSettings, visit, [facts, list, change])
    }

    /// - Parameter settings: Nil if the broker does not answer.
    private func settingList(
        _ settings: [BrokerSettingRow]?, of broker: BrokerView, among brokers: [BrokerView], _ visit: Visit
    ) -> ListView {
        let text = visit.values["name"].lowercased()
        let found = (settings ?? []).filter { text.isEmpty || $0.name.contains(text) }
        let query = ListQuery(visit, count: 25)
        let ordered = found.filter { $0.origin != .builtIn } + found.filter { $0.origin == .builtIn }
        let rows = query.page(of: ordered).map { setting -> [Cell] in
            let value = setting.value.flatMap { $0.isEmpty ? nil : Cell($0, isCode: true) }
            return [
                Cell(setting.name, note: setting.meaning), value ?? Cell(setting.isSecret ? "Hidden" : "–"),
                setting.origin.tag.map { Cell("", tags: [$0]) } ?? Cell("Default"),
                Cell(setting.needsRestart ? "Needs a restart" : "At run time"),
            ]
        }
        let filters: [FormField] = [
            .text("name", "Setting", visit.values),
            .choice("broker", "Broker", "\(broker.id)", brokers.map { ("\($0.id)", "\($0.id)") }),
        ]
        return ListView(
            query, columns: [.text("Setting"), .text("Value"), .text("Source"), .text("Change")], rows: rows,
            total: found.count, filters: filters,
            empty: settings == nil ? "Broker \(broker.id) does not answer." : "No setting matches.")
    }
}

extension BrokerSettingRow.Origin {
    fileprivate var tag: Tag? {
        switch self {
        case .builtIn: nil
        case .start: Tag("Configuration")
        case .allBrokers: Tag("Dynamic, all brokers")
        case .thisBroker: Tag("Dynamic, this broker")
        }
    }
}
