// SPDX-License-Identifier: Apache-2.0

extension TopicsView {
    static let examples = [
        TopicsView(
            heading: "Topics", explanation: "What programs tell each other.",
            topics: [
                Row(
                    href: .topic("legacy"), topic: "legacy", about: "Orders as they come in", owner: "payments",
                    tags: ["personal data"])
            ], emptyTitle: "", emptyHint: "", previous: .topics.with("from", 0), following: .topics.with("from", 100)),
        TopicsView(
            heading: "Topics", explanation: "What programs tell each other.", topics: [],
            emptyTitle: "There are no topics yet.", emptyHint: "A topic holds events of one kind."),
    ]
}

extension TopicPage {
    static let examples = [
        TopicPage(
            topic: "payments.orders", about: "Orders as they come in", owner: "payments", ownerHref: .team("payments"),
            contact: "#payments", tags: ["production"], editHref: .editTopic("payments.orders"),
            trouble: "The cluster does not have it like this yet.",
            retirement: RetirementBanner(summary: "It is to be retired.", choices: [.example]),
            facts: [Fact(fact: "Kept", figure: "7 days", meaning: "then events are deleted")],
            usage: TopicUse(
                trust: .init(
                    verdict: "The last 24 hours are incomplete.", auditHref: .completeness(of: "payments.orders"),
                    isIncomplete: true), lineage: Panel(title: "Who writes, who reads", text: "Nobody yet."),
                cost: .example), schemas: .example, isOurs: true,
            readers: [Reader(group: "reports.totals", behind: "10 minutes behind", isLate: true)],
            grants: [
                Grant(
                    application: "reports.daily", operation: "read", requestHref: .request("fJ2b"), until: "1 May 2028")
            ], snippets: [.example(to: .read, password: nil)],
            records: [Record(at: .example, key: "4711", text: #"{"amount": 12}"#)],
            settings: [Setting(setting: "retention.ms", set: "604800000")], actions: [.example]),
        TopicPage(
            topic: "payments.orders", about: "", owner: "payments", ownerHref: nil, contact: nil, tags: [],
            accessHref: .access(to: "payments.orders"),
            schemas: SchemaPanel(withheld: "You see it once a program of yours has access to the topic."),
            isOurs: false, noRecords: "You see them once a program of yours may read the topic."),
    ]
}

extension ArrivalView {
    static let examples = [
        ArrivalView(
            isThere: false, event: "", arrivalHref: .arrival(at: "payments.orders"),
            topicHref: .topic("payments.orders")),
        ArrivalView(
            isThere: true, event: "hello", arrivalHref: .arrival(at: "payments.orders"),
            topicHref: .topic("payments.orders")),
    ]
}
