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
        let webhook = try await service.webhooks.add(
            NewWebhook(url: visit.values["url"], format: format), of: try visit.part("team"), by: visit.account)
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
        ]
        parts.append(
            FormView(
                heading: "Create webhook",
                intro: "It gets each of the team’s notifications: requests, budget, SLOs, stalled consumer groups, "
                    + "breaking schemas and retirements.", action: WebhookPath.list(of: name), csrf: csrf,
                groups: [FormView.Group(fields: fields)], submit: "Create webhook", isPart: true))
        return .page(PageView(try await TenantPages(self).teamHead(name, visit), at: .teams, parts))
    }

    private func panel(of webhook: Webhook, showsSecret: Bool, csrf: String) -> Panel {
        let facts = Properties([
            ("URL", .init(webhook.url, isCode: true)),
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
        return Panel(
            (webhook.format ?? .standard).label, [facts, showsSecret ? secret : nil, ButtonRow(buttons: buttons)])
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
