// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy

private struct TeamsView: Sendable {
    let teams: [HomeView.Team]
}

private struct TeamView: Sendable {
    struct Person: Sendable {
        let email, role: String
        let isRemovable: Bool
    }

    struct Hook: Sendable {
        let url, hookHref: String
    }

    struct Webhooks: Sendable {
        /// The signing secret of the webhook that was just created.
        let fresh: String?
        let hooks: [Hook]
        let newHook: FormField
    }

    let csrf, team, about, topicsHref, membersHref, webhooksHref: String
    let members: [Person]
    /// Empty if the account may not add members.
    var invitation: [FormField] = []
    var webhooks: Webhooks?
    var actions: [ActionView] = []
    var problem: String?
}

extension PortalPages {
    func addTeams(to routes: SignedInRoutes) {
        routes.get("teams") { visit in
            let members = try await service.overview(for: visit.account).memberships
            let view = TeamsView(teams: members.map { .init(team: $0.tenant, summary: $0.role.summary) })
            return .page(PageView("Teams", at: .teams, "teams", view))
        }
        routes.get("teams/new") { .page(PageView(newTeamForm($0), at: .teams)) }
        routes.post("teams/new") { visit in
            try await submit(newTeamForm(visit), at: .teams) {
                let team = try await service.createTenant(
                    visit.values["name"], costCentre: visit.values["costCentre"], contact: visit.values["contact"],
                    by: visit.account)
                return .seeOther("/teams/\(team.name)")
            }
        }
        routes.get("teams/:team") { try await showTeam($0) }
        routes.post("teams/:team/edit") { visit in
            try await changeTeam(visit) { team in
                _ = try await service.updateTenant(
                    team, costCentre: visit.values["costCentre"], contact: visit.values["contact"], by: visit.account)
                return .seeOther("/teams/\(team)", .saved)
            }
        }
        routes.post("teams/:team/delete") { visit in
            try await changeTeam(visit) { team in
                try await service.deleteTenant(team, by: visit.account)
                return .seeOther("/teams", .deleted)
            }
        }
        routes.post("teams/:team/members") { visit in
            try await changeTeam(visit) { team in
                let role = TenantRole(rawValue: visit.values["role"])
                try await service.setRole(role, of: visit.values["email"], in: team, by: visit.account)
                return .seeOther("/teams/\(team)", role == nil ? .removed : .saved)
            }
        }
        routes.post("teams/:team/webhooks") { visit in
            try await changeTeam(visit) { team in
                let webhook = try await service.addWebhook(visit.values["url"], of: team, by: visit.account)
                return try await showTeam(visit, freshSecret: webhook.secret)
            }
        }
        routes.post("teams/:team/webhooks/:webhook/remove") { visit in
            try await service.removeWebhook(try visit.part("webhook"), by: visit.account)
            return .seeOther("/teams/\(try visit.part("team"))", .removed)
        }
    }

    private func changeTeam(
        _ visit: Visit, _ change: (String) async throws -> PageAnswer
    ) async throws -> PageAnswer {
        do {
            return try await change(try visit.part("team"))
        } catch let refusal as TenancyRefusal {
            return try await showTeam(visit, refusal: refusal)
        }
    }

    private func newTeamForm(_ visit: Visit) -> FormView {
        FormView(
            heading: "New team", intro: "Topics and programs belong to it, and their names begin with its name.",
            action: "/teams/new", csrf: visit.session.csrfToken,
            groups: [
                .init(fields: [
                    .name("name", "Name", visit.values, help: "For example payments. It cannot be changed later."),
                    Self.contactField(visit.values), Self.costCentreField(visit.values),
                ])
            ], submit: "Make the team", cancelHref: "/teams")
    }

    private func showTeam(
        _ visit: Visit, freshSecret: String? = nil, refusal: TenancyRefusal? = nil
    ) async throws -> PageAnswer {
        let team = try await service.tenant(try visit.part("team"), for: visit.account)
        let members = try await service.members(of: team.name, for: visit.account)
        let role = try await service.store.read { try $0.role(of: visit.account, in: team.name) }
        let about = [
            team.contact.isEmpty ? nil : "Others ask in \(team.contact).",
            team.costCentre.isEmpty ? nil : "Cost centre \(team.costCentre).",
        ].compactMap { $0 }.joined(separator: " ")
        var view = TeamView(
            csrf: visit.session.csrfToken, team: team.name, about: about, topicsHref: "/topics?team=\(team.name)",
            membersHref: "/teams/\(team.name)/members", webhooksHref: "/teams/\(team.name)/webhooks",
            members: members.map {
                TeamView.Person(
                    email: $0.account, role: $0.role.name,
                    isRemovable: role == .admin && $0.account != visit.account.email)
            })
        if role == .admin {
            var email = FormField.text("email", "Email of a colleague", visit.values, isOptional: false)
            email.input = "email"
            view.invitation = [
                email,
                .choice("role", "Role", "developer", TenantRole.allCases.reversed().map { ($0.rawValue, $0.meaning) }),
            ]
            var url = FormField.text("url", "Address", visit.values, help: "https://…", isOptional: false)
            url.input = "url"
            view.webhooks = TeamView.Webhooks(
                fresh: freshSecret,
                hooks: try await service.webhooks(of: team.name, for: visit.account).map {
                    TeamView.Hook(url: $0.url, hookHref: "/teams/\(team.name)/webhooks/\($0.id)/remove")
                }, newHook: url)
        }
        if role == .admin { view.actions = actions(on: team, csrf: view.csrf) }
        view.problem = refusal.flatMap { Problem($0) }.map { Words.sentence($0.details.detail) }
        return .page(PageView(team.name, at: .teams, "team", view))
    }

    private func actions(on team: Tenant, csrf: String) -> [ActionView] {
        var (contact, costCentre) = (Self.contactField(FormValues("")), Self.costCentreField(FormValues("")))
        (contact.value, costCentre.value) = (team.contact, team.costCentre)
        return [
            ActionView(
                csrf: csrf, does: "Say where others ask you", consequence: "It stands on the pages of your topics.",
                button: "Save", href: "/teams/\(team.name)/edit", fields: [contact, costCentre]),
            ActionView(
                csrf: csrf, does: "Delete the team", consequence: "It has to be without topics and applications.",
                button: "Delete \(team.name)", href: "/teams/\(team.name)/delete", isDanger: true),
        ]
    }

    private static func contactField(_ values: FormValues) -> FormField {
        .text("contact", "Where do others ask you?", values, help: "For example #payments.")
    }

    private static func costCentreField(_ values: FormValues) -> FormField {
        .text("costCentre", "Cost centre", values)
    }
}

extension TenantRole {
    fileprivate var name: String { self == .admin ? "administrator" : rawValue }

    fileprivate var meaning: String {
        switch self {
        case .viewer: "Viewer: looks"
        case .developer: "Developer: makes topics and keys"
        case .admin: "Administrator: decides and names members"
        }
    }
}
