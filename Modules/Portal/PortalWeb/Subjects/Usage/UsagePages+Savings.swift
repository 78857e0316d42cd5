// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

extension UsagePages {
    /// What each setting would save on a topic's traffic between zones; nil if there is nothing to save.
    func savingsPanel(of view: TopicView, for account: Account) async -> Panel? {
        guard view.live != nil else { return nil }
        let estimate = await unlessSlow { try await service.savings.estimate(for: view, by: account) }
        guard let savings = estimate ?? nil else { return nil }
        let currency = savings.currency
        let rows = savings.items.map { item -> [TableView.Cell] in
            let users: String? = item.applications.isEmpty ? nil : item.applications.joined(separator: ", ")
            let added = item.added ?? 0
            let requests: String? = added > 0 ? "with \(currency.words(added)) for the store’s requests" : nil
            return [
                TableView.Cell(item.setting, note: item.summary, isCode: true),
                TableView.Cell(Wording.decimalBytes(item.bytes), note: users),
                TableView.Cell(item.verdict(money: { currency.words($0) }), note: requests),
            ]
        }
        let guide = PagePath.manual(mentionedIn: "docs/guides/cross-zone-traffic.md")
        return Panel(
            title: "Traffic between zones",
            text: "These settings would avoid traffic that the topic’s users pay for (\(savings.observed.text)).",
            table: TableView(columns: [.text("Setting"), .text("Traffic"), .figure("Saves a month")], rows: rows),
            link: guide.map { PageLink("How to apply them", $0) })
    }
}
