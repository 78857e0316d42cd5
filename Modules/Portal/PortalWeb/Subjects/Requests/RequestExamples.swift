// SPDX-License-Identifier: Apache-2.0

extension RequestPage {
    static let examples = [
        RequestPage(
            csrf: "CSRF", who: "bob@example.com", at: .example,
            lines: [
                Line(line: "Topic", text: "payments.orders", lineHref: TopicPath.page("payments.orders")),
                Line(line: "Purpose", text: "Totals"),
            ],
            sensitivity: "payments.orders holds personal data.", cautions: ["The email address is not verified."],
            decision: Decision(
                consequence: "If you approve, it can read within seconds.", approveHref: RequestPath.approve("fJ2b"),
                rejectHref: RequestPath.reject("fJ2b"), fields: [.example]), actions: [.example])
    ]
}
