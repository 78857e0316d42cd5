// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct WebhookPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(WebhookPath.list(of: ":team")) { try await showWebhooks($0) },
            .post(WebhookPath.list(of: ":team"), addWebhook),
            .post(WebhookPath.edit(of: ":team", ":webhook")) { visit in
                let edit = WebhookEdit(notices: Webhook.notices(in: visit.values["notices"]))
                _ = try await service.webhooks.edit(try visit.part("webhook"), edit, by: visit.account)
                return .seeOther(WebhookPath.list(of: try visit.part("team")), .saved)
            },
            .post(WebhookPath.test(of: ":team", ":webhook")) { visit in
                _ = try await service.webhooks.test(try visit.part("webhook"), by: visit.account)
                return .seeOther(WebhookPath.list(of: try visit.part("team")))
            },
            .post(WebhookPath.remove(of: ":team", ":webhook")) { visit in
                try await service.webhooks.remove(try visit.part("webhook"), by: visit.account)
                return .seeOther(WebhookPath.list(of: try visit.part("team")), .removed)
            },
        ]
    }

    @Sendable private func addWebhook(_ visit: Visit) async throws -> PageAnswer {
        let word = visit.values.filled("format")
        let format = word.flatMap(Webhook.Format.init)
        guard word == nil || format != nil else {
            throw TenancyRefusal.invalid(field: "format", "is not one of the formats", validValue: "")
        }
        let new = NewWebhook(
            url: visit.values["url"], format: format, name: visit.values.filled("name")?.lowercased(),
            notices: visit.values.filled("notices").map(Webhook.notices))
        let webhook = try await service.webhooks.add(new, of: try visit.part("team"), by: visit.account)
        // Slack and Teams check no signature.
        guard webhook.format == .standard else { return .seeOther(WebhookPath.list(of: webhook.tenant), .saved) }
        return try await showWebhooks(visit, fresh: webhook)
    }

    /// - Parameter fresh: The webhook that was just added, whose secret the page shows.
    private func showWebhooks(_ visit: Visit, fresh: Webhook? = nil) async throws -> PageAnswer {
        let (name, csrf) = (try visit.part("team"), visit.session.csrfToken)
        let webhooks = try await service.webhooks.list(of: name, for: visit.account, as: .admin).webhooks.sorted {
            $0.createdAt < $1.createdAt
        }
        var parts: [(any PageContent)?] = webhooks.map { panel(of: $0, showsSecret: $0.id == fresh?.id, csrf: csrf) }
        let formats = [("", "Detect from the URL")] + Webhook.Format.allCases.map { ($0.rawValue, $0.label) }
        let fields = [
            FormField(
                name: "url", label: "URL",
                help: "An incoming webhook of Slack, a workflow of Teams, or a server of your own.", isName: true,
                autocomplete: "off"),
            .choice("format", "Format", "", formats),
            FormField(
                name: "name", label: "Name", help: "Alert rules refer to it by this, such as on-call.",
                isOptional: true, isName: true, autocomplete: "off"),
            noticesField([Webhook.allNotices]),
        ]
        parts.append(
            FormView(
                heading: "Create webhook",
                intro: "It gets the team’s notifications that you choose, and those of the alert rules that name it.",
                action: WebhookPath.list(of: name), csrf: csrf,
                groups: [FormView.Group(fields: fields)], submit: "Create webhook", isPart: true))
        return .page(PageView(try await TenantPages(self).teamHead(name, visit), at: .teams, parts))
    }

    private func noticesField(_ notices: [String], idPrefix: String = "") -> FormField {
        FormField(
            name: "notices", label: "Notifications", value: Webhook.text(of: notices),
            help: "“all”, “none”, or a list of categories and types, such as alert, group, request, budget.exceeded.",
            isName: true, autocomplete: "off", idPrefix: idPrefix)
    }

    private func panel(of webhook: Webhook, showsSecret: Bool, csrf: String) -> Panel {
        let facts = Properties([
            ("URL", .init(webhook.url, isCode: true)),
            ("Format", .init((webhook.format ?? .standard).label)),
            ("Notifications", .init(Webhook.text(of: webhook.notices))),
            ("Last delivery", .init(trouble: webhook.trouble, attemptedAt: webhook.attemptedAt)),
        ])
        let secret = Stack([
            Callout("Your server checks the signatures with this secret. It is shown this once.", .warning),
            CodeBlock(webhook.secret),
        ])
        let (team, id) = (webhook.tenant, webhook.id)
        let buttons = [
            PostButton(csrf: csrf, label: "Send test", href: WebhookPath.test(of: team, id), subject: webhook.url),
            PostButton(csrf: csrf, label: "Remove", href: WebhookPath.remove(of: team, id), subject: webhook.url),
        ]
        let choice = ActionView(
            csrf: csrf, does: "Choose its notifications", consequence: "Alert rules that name it reach it in any case.",
            button: "Save", href: WebhookPath.edit(of: team, id),
            fields: [noticesField(webhook.notices, idPrefix: "\(id)-")])
        return Panel(webhook.name, [facts, showsSecret ? secret : nil, ButtonRow(buttons: buttons), choice])
    }
}

extension Webhook.Format {
    fileprivate var label: String {
        switch self {
        case .standard: "Signed JSON"
        case .slack: "Slack"
        case .teams: "Microsoft Teams"
        }
    }
}
