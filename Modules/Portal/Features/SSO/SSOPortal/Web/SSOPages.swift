// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

struct SSOPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(SSOPath.device) { .page(PageView(codeForm($0), at: .account)) },
            .post(SSOPath.device) { visit in
                // The form only looks the login up.
                RequestTrail.note { $0.isDryRun = true }
                try visit.session.checkMayCreateTokens()
                return try await submit(codeForm(visit), at: .account) {
                    try await question(service.deviceLogins.waiting(visit.values["code"], for: visit.account), visit)
                }
            },
            .post(SSOPath.approve) { visit in
                try visit.session.checkMayCreateTokens()
                try await service.deviceLogins.decide(visit.values["code"], isApproved: true, by: visit.account)
                return .seeOther(AccountPath.page, .loginApproved)
            },
            .post(SSOPath.deny) { visit in
                try await service.deviceLogins.decide(visit.values["code"], isApproved: false, by: visit.account)
                return .seeOther(AccountPath.page, .loginDenied)
            },
            .post(SSOPath.bind(to: ":team"), bind),
        ]
    }

    // MARK: The tool's login

    /// No link fills the code in, so that a click on a stranger's link approves nothing (RFC 8628).
    private func codeForm(_ visit: Visit) -> FormView {
        let code = FormField.name("code", "Code", FormValues(""), help: "Eight letters, such as WDJB-MJHT.")
        return FormView(
            heading: "Log in from the command line",
            intro: "Type the code that the myelin tool shows in your terminal.",
            action: SSOPath.device, csrf: visit.session.csrfToken, groups: [.init(fields: [code])], submit: "Continue",
            cancelHref: .home)
    }

    private func question(_ login: DeviceLogin, _ visit: Visit) throws -> PageAnswer {
        let csrf = visit.session.csrfToken
        let end = try service.accounts.rules.tokenExpiry(for: login.tokenExpiresAt, at: service.clock.now)
        let facts = Properties([
            ("Code", .init(login.userCode)), ("Requested from", .init(login.host)),
            ("Token", .init(login.label.isEmpty ? "without a name" : login.label)),
            ("Scope", .init(login.isReadOnly ? "Read-only" : "Read and write")),
            ("Expires", .init(end.map(Words.date) ?? "never")),
        ])
        let warning = Callout(
            "Approve only if you have started this login yourself. The program can then act as \(visit.account.email).",
            .warning)
        let buttons = [
            PostButton(csrf: csrf, label: "Approve", href: SSOPath.approve.with("code", login.id), style: "primary"),
            PostButton(csrf: csrf, label: "Deny", href: SSOPath.deny.with("code", login.id)),
        ]
        // The buttons come last, so that the person has passed the warning and the code.
        let panel = Panel("A program asks for a token", [facts, ButtonRow(buttons: buttons)])
        return .page(PageView(PageHead(heading: "Approve the login?"), at: .account, [warning, panel]))
    }

    // MARK: Pipelines

    func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions {
        let issuers = service.jwts.issuers.map(\.name)
        guard case .teamTokens(let team) = page, let lastIssuer = issuers.last else { return PageAdditions() }
        var fields: [FormField] = [
            .name("name", "Name", FormValues(""), help: "For example deploy."),
            .choice("issuer", "Issuer", lastIssuer, issuers.map { ($0, $0) }),
            .name("subject", "Subject", FormValues(""), help: "The claim sub."),
            .choice("role", "Role", TenantRole.developer.rawValue, TenantRole.allCases.map { ($0.rawValue, $0.name) }),
        ]
        for index in fields.indices { fields[index].idPrefix = "binding-" }
        let form = LineForm(csrf: visit.session.csrfToken, href: SSOPath.bind(to: team), fields: fields, button: "Bind")
        let panel = Panel(
            "Pipelines without a secret",
            text: "A pipeline can present the JWT of its own platform in place of a stored token. A platform "
                + "administrator binds the JWT’s issuer and subject to this team.",
            [visit.account.isPlatformAdmin ? form : nil])
        return PageAdditions(panels: [panel])
    }

    @Sendable private func bind(_ visit: Visit) async throws -> PageAnswer {
        let (team, values) = (try visit.part("team"), visit.values)
        guard let role = TenantRole(rawValue: values["role"]) else {
            throw TenancyRefusal.invalid(field: "role", "has to be one of the list", validValue: "")
        }
        let binding = NewTokenBinding(
            name: values["name"], issuer: values["issuer"], subject: values["subject"], role: role)
        _ = try await service.jwts.bind(binding, to: team, by: visit.account)
        return .seeOther(TeamTokenPath.list(of: team), .saved)
    }
}
