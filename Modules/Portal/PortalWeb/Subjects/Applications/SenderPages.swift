// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import PortalService
internal import Tenancy

/// The forms of applications that can only write one topic.
struct SenderPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ApplicationPath.newSender) { .page(PageView(try await newForm($0), at: .applications)) },
            .post(ApplicationPath.newSender, create),
            .post(ApplicationPath.secret(of: ":application")) { visit in
                let application = try await service.applications.setSecret(
                    visit.values["secret"], of: try visit.part("application"), in: visit.environment,
                    keepsPresent: visit.values.filled("keep") != nil, by: visit.account)
                return .seeOther(href(ApplicationPath.page(application.user), in: application.environment), .saved)
            },
        ]
    }

    private func newForm(_ visit: Visit) async throws -> FormView {
        let values = visit.values
        let teams = try await service.home.overview(for: visit.account).memberships.filter { $0.role >= .developer }
        let schemes = WebhookScheme.allCases.map { ($0.rawValue, "A signature of \($0.title)") }
        var fields: [FormField] = [
            teams.isEmpty
                ? .name("team", "Team", values, help: "You need the role developer in it.")
                : .choice("team", "Team", values["team"], teams.map { ($0.tenant, $0.tenant) }),
            .name("name", "Name of the sender", values, help: "For example github."),
            .name("topic", "Topic", values, help: "Its full name. Another team’s topic also needs a grant."),
            .choice("signature", "Authentication", values["signature"], [("", "A password")] + schemes),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            fields.append(.choice("environment", "Cluster", visit.environment ?? names[0].0, names))
        }
        return FormView(
            heading: "Create HTTP sender",
            intro: "Its key can write one topic and read no records, so it suits a webhook, a partner or a web page.",
            action: ApplicationPath.newSender, csrf: visit.session.csrfToken, groups: [.init(fields: fields)],
            submit: "Create it and show its address", cancelHref: ApplicationPath.list)
    }

    @Sendable private func create(_ visit: Visit) async throws -> PageAnswer {
        try await submit(newForm(visit), at: .applications) {
            let values = visit.values
            let scheme = WebhookScheme(rawValue: values["signature"])
            guard scheme != nil || values["signature"].isEmpty else {
                throw TenancyRefusal.invalid(field: "signature", "has to be one of the list", validValue: "")
            }
            let ready = try await service.applications.create(
                values["name"].lowercased(), of: values["team"].lowercased(), in: visit.environment,
                sender: Sender(topic: values["topic"], signature: scheme), by: visit.account)
            return await keyPage(ready, "The key of \(ready.application.user)", for: visit.account)
        }
    }

    /// The only page that ever shows a sender's key.
    func keyPage(_ ready: ReadySettings, _ heading: String, for account: Account) async -> PageAnswer {
        let application = ready.application
        let home = href(ApplicationPath.page(application.user), in: application.environment)
        let trust = ready.clientConfig["ssl.ca.pem"].map {
            Panel("The cluster’s certificate", text: "Save it as myelin-ca.pem where you run curl.", [CodeBlock($0)])
        }
        let parts: [(any PageContent)?] = [
            SecretView(lead: "Keep this key", secret: ready.clientConfig["sasl.password"] ?? ""),
            await sendingPanel(of: application, ready.clientConfig, for: account),
            try? await accessPanel(of: application), trust,
        ]
        let head = PageHead(heading: heading, mainAction: PageLink("Go to \(application.user)", home))
        return .page(PageView(head, at: .applications, parts))
    }

    /// Empty unless the application takes signed webhooks.
    func secretActions(on application: ClientApplication, csrf: String) -> [ActionView] {
        guard application.sender?.signature != nil else { return [] }
        let keep = FormField.checkbox("keep", "Keep the present key too, until I end it", isOn: false)
        let action = ActionView(
            csrf: csrf, does: "Enter the service’s secret",
            consequence: "It replaces the sender’s keys, and is never shown.", button: "Save the secret",
            href: href(ApplicationPath.secret(of: application.user), in: application.environment),
            fields: [.password("secret", "Signing secret", autocomplete: "off")]
                + (application.keys.count == 1 ? [keep] : []))
        return [action]
    }
}

extension WebhookScheme {
    fileprivate var title: String {
        switch self {
        case .github: "GitHub"
        case .standardWebhooks: "Standard Webhooks"
        case .stripe: "Stripe"
        case .shopify: "Shopify"
        }
    }

    /// How a person sets the service up.
    var instructions: String {
        let entry = "enter its signing secret on the sender’s page."
        return switch self {
        case .github: "Give GitHub this address, the content type application/json, and the key as the secret."
        case .standardWebhooks: "Give the service this address. Give it the key as the secret, or \(entry)"
        case .stripe, .shopify: "Give \(title) this address, and then \(entry)"
        }
    }
}
