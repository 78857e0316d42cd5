// SPDX-License-Identifier: Apache-2.0

extension RequestsView {
    static let examples = [
        RequestsView(
            toDecide: [.example], others: [.example], newerHref: RequestPath.list,
            olderHref: RequestPath.list.with("from", 100)),
        RequestsView(
            toDecide: [], others: []),
    ]
}

extension RequestPage {
    static let examples = [
        RequestPage(
            csrf: "CSRF", sentence: "reports.daily asks to read payments.orders", who: "bob@example.com",
            state: "waits", tone: "warn", at: .example,
            lines: [
                Line(line: "Topic", text: "payments.orders", lineHref: TopicPath.page("payments.orders")),
                Line(line: "Purpose", text: "Totals"),
            ],
            cautions: ["payments.orders holds personal data."],
            decision: Decision(
                consequence: "If you approve, it can read within seconds.", approveHref: RequestPath.approve("fJ2b"),
                rejectHref: RequestPath.reject("fJ2b"), fields: [.example]), actions: [.example])
    ]
}

extension RequestRow {
    static let example = RequestRow(
        href: RequestPath.page("fJ2b"), sentence: "reports.daily asks to read payments.orders", who: "bob@example.com",
        at: .example, state: "waits", tone: "warn")
}
