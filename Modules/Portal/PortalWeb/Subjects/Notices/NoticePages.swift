// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct NoticePages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(NoticePath.list, showNotices),
            .post(NoticePath.mail) { visit in
                guard let isOn = Bool(visit.values["on"]) else {
                    throw TenancyRefusal.invalid(field: "on", "has to be true or false", validValue: "true")
                }
                try await service.notices.setMail(isOn: isOn, for: visit.account)
                return .seeOther(NoticePath.list, .saved)
            },
            .post(NoticePath.testMail) { visit in
                _ = try await service.notices.testMail(for: visit.account)
                return .seeOther(NoticePath.list)
            },
        ]
    }

    @Sendable private func showNotices(_ visit: Visit) async throws -> PageAnswer {
        let notices = try await service.notices.list(for: visit.account)
        let urgent = NoticeList(notices.filter(\.wantsAttention), features: service.featureRules)
        let news = NoticeList(notices.filter { !$0.wantsAttention }, features: service.featureRules)
        let lists = Stack([
            Panel("Needs attention", text: urgent == nil ? "Nothing needs your attention." : nil, [urgent]),
            Panel("Recent activity", text: news == nil ? "Nothing has happened in the last two weeks." : nil, [news]),
        ])
        let ways = Stack([try await mailPanel(visit), try await webhookLinks(visit)])
        let head = PageHead(heading: "Notifications", note: "Each disappears when its cause has ended")
        return .page(PageView(head, at: .home, [Stack([lists, ways], as: .two)]))
    }

    private func mailPanel(_ visit: Visit) async throws -> Panel {
        let status = try await service.notices.mailStatus(of: visit.account)
        let (mailbox, csrf) = (status.mailbox, visit.session.csrfToken)
        guard status.hasServer else {
            return Panel(
                title: "Email",
                text: "This portal sends no email. A platform administrator can set myelin.portal.mail.server.")
        }
        guard status.isProved else {
            return Panel(
                "Email", text: "Notifications go to \(mailbox.id) once you have verified the address.",
                [PostButton(csrf: csrf, label: "Verify email address", href: AccountPath.proofMail)])
        }
        let facts = Properties([
            ("Address", .init(mailbox.id, tags: [mailbox.isOn ? Tag("on", .good) : Tag("off")])),
            ("Last email", .init(trouble: mailbox.trouble, attemptedAt: mailbox.attemptedAt)),
        ])
        let toggle = PostButton(
            csrf: csrf, label: mailbox.isOn ? "Disable email" : "Enable email",
            href: NoticePath.mail.with("on", !mailbox.isOn))
        let test = PostButton(csrf: csrf, label: "Send test", href: NoticePath.testMail)
        return Panel("Email", [facts, ButtonRow(buttons: [test, toggle])])
    }

    /// Nil unless the account is an administrator of a team.
    private func webhookLinks(_ visit: Visit) async throws -> Panel? {
        var rows: [[TableView.Cell]] = []
        for member in try await service.home.overview(for: visit.account).memberships where member.role == .admin {
            let webhooks = try await service.webhooks.list(of: member.tenant, for: visit.account, as: .admin).webhooks
            let failingCount = webhooks.count { $0.trouble != nil }
            rows.append([
                .init(member.tenant, href: WebhookPath.list(of: member.tenant)),
                .init("\(webhooks.count)", tags: failingCount > 0 ? [Tag("\(failingCount) failing", .warning)] : []),
            ])
        }
        return TableView(["Team", "Webhooks"], rows: rows).map {
            Panel(title: "Webhooks", text: "To a channel of Slack or Teams, or to a server of your own.", table: $0)
        }
    }
}
