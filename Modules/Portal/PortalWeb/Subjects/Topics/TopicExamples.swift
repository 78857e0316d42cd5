// SPDX-License-Identifier: Apache-2.0

extension TopicAlerts {
    static let examples = [
        TopicAlerts(
            warnings: ["The cluster does not have it like this yet."],
            retirement: RetirementBanner(summary: "It is to be retired.", choices: [.example]))
    ]
}

extension AboutCard {
    static let examples = [
        AboutCard(
            descriptions: ["Every paid order"], team: PageLink("payments", TenantPath.page("payments")),
            ownerName: "Ann Lee", contact: "https://chat.example.com/payments",
            contactHref: "https://chat.example.com/payments",
            labels: [PageLink("Sales", ProductPath.list.with("domain", "Sales"))],
            further: [.init(property: "Mirror of", cell: .init("payments.orders in production"))]),
        AboutCard(),
    ]
}

extension LatestRecords {
    static let examples = [
        LatestRecords(
            table: TableView(["Time", "amount"], rows: [[.init("just now"), .init("12")]]), noRecords: "",
            recordsHref: TopicTab.records.path(of: "payments.orders")),
        LatestRecords(noRecords: "There are none yet."),
    ]
}

extension TopicPrograms {
    static let examples = [TopicPrograms(programs: [.example(to: .read, password: nil)], isFolded: true)]
}

extension ArrivalView {
    static let examples = [
        ArrivalView(
            isThere: false, event: "", arrivalHref: TopicPath.arrival(at: "payments.orders"),
            topicHref: TopicPath.page("payments.orders")),
        ArrivalView(
            isThere: true, event: "hello", arrivalHref: TopicPath.arrival(at: "payments.orders"),
            topicHref: TopicPath.page("payments.orders")),
    ]
}
