// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct TeamsView: PageContent {
    static let template = Template("teams", PackageResources.teams_mustache)

    let teams: [HomeView.Team]
    let newHref = PagePath.newTeam
    /// What the account can do about deleted teams.
    var actions: [ActionView] = []
    var problem: String?
}

struct TeamView: PageContent {
    static let template = Template("team", PackageResources.team_mustache)

    struct Person: Sendable {
        let email, role: String
        let isRemovable: Bool
        /// Says that the address is invited or not proved, or who is in a group.
        var mark: String?
        /// Where an administrator gets a link that proves the address; nil if none is needed.
        var linkHref: PagePath?
    }

    struct Hook: Sendable {
        let url: String
        let hookHref: PagePath
    }

    struct Webhooks: Sendable {
        /// The signing secret of the webhook that was just created.
        let fresh: String?
        let hooks: [Hook]
        let newHook: FormField
    }

    let csrf, team, about: String
    let topicsHref, costsHref, membersHref, webhooksHref: PagePath
    let members: [Person]
    /// Empty if the account may not add members.
    var invitation: [FormField] = []
    var webhooks: Webhooks?
    var actions: [ActionView] = []
    var problem: String?
}

extension PortalPages {
    var teamPages: [PageRoute] {
        [
            .get(.teams) { try await showTeams($0) },
            .post(.reviveTeam(":team")) { visit in
                .seeOther(.team(try await service.createTenant(try visit.part("team"), by: visit.account).name))
            },
            .post(.freeName(":team")) { visit in
                do {
                    try await service.freeName(try visit.part("team"), by: visit.account)
                    return .seeOther(.teams, .saved)
                } catch TenancyRefusal.conflict(let message) {
                    return try await showTeams(visit, problem: Words.sentence(message))
                }
            },
            .get(.newTeam) { .page(PageView(newTeamForm($0), at: .teams)) },
            .post(.newTeam) { visit in
                try await submit(newTeamForm(visit), at: .teams) {
                    let team = try await service.createTenant(
                        visit.values["name"], costCentre: visit.values["costCentre"], contact: visit.values["contact"],
                        by: visit.account)
                    return .seeOther(.team(team.name))
                }
            },
            .get(.team(":team")) { try await showTeam($0) },
            .post(.editTeam(":team")) { visit in
                try await changeTeam(visit) { team in
                    _ = try await service.updateTenant(
                        team, costCentre: visit.values["costCentre"], contact: visit.values["contact"],
                        by: visit.account)
                    return .seeOther(.team(team), .saved)
                }
            },
            .post(.deleteTeam(":team")) { visit in
                try await changeTeam(visit) { team in
                    try await service.deleteTenant(team, by: visit.account)
                    return .seeOther(.teams, .deleted)
                }
            },
            .post(.members(of: ":team")) { visit in
                try await changeTeam(visit) { team in
                    let role = TenantRole(rawValue: visit.values["role"])
                    try await service.setRole(role, of: visit.values["email"], in: team, by: visit.account)
                    return .seeOther(.team(team), role == nil ? .removed : .saved)
                }
            },
            .post(.webhooks(of: ":team")) { visit in
                try await changeTeam(visit) { team in
                    let webhook = try await service.addWebhook(visit.values["url"], of: team, by: visit.account)
                    return try await showTeam(visit, freshSecret: webhook.secret)
                }
            },
            .post(.removeWebhook(of: ":team", ":webhook")) { visit in
                try await service.removeWebhook(try visit.part("webhook"), by: visit.account)
                return .seeOther(.team(try visit.part("team")), .removed)
            },
        ]
    }

    private func showTeams(_ visit: Visit, problem: String? = nil) async throws -> PageAnswer {
        let members = try await service.overview(for: visit.account).memberships
        var view = TeamsView(teams: members.map { .init(team: $0.tenant, summary: $0.role.summary) }, problem: problem)
        for name in try await service.deletedTenants(for: visit.account).map(\.id) {
            view.actions.append(
                ActionView(
                    csrf: visit.session.csrfToken, does: "Bring \(name) back",
                    consequence: "It has its quota, plan and bill again, and you are its only member.",
                    button: "Bring \(name) back", href: .reviveTeam(name)))
            guard visit.account.isPlatformAdmin else { continue }
            view.actions.append(
                ActionView(
                    csrf: visit.session.csrfToken, does: "Free the name \(name)",
                    consequence: "Its groups and schemas are deleted, and anybody can make a team of this name.",
                    button: "Free \(name)", href: .freeName(name), isDanger: true))
        }
        return .page(PageView("Teams", at: .teams, view))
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
            action: .newTeam, csrf: visit.session.csrfToken,
            groups: [
                .init(fields: [
                    .name("name", "Name", visit.values, help: "For example payments. It cannot be changed later."),
                    Self.contactField(visit.values), Self.costCentreField(visit.values),
                ])
            ], submit: "Make the team", cancelHref: .teams)
    }

    private func showTeam(
        _ visit: Visit, freshSecret: String? = nil, refusal: TenancyRefusal? = nil
    ) async throws -> PageAnswer {
        let team = try await service.tenant(try visit.part("team"), for: visit.account)
        let members = try await service.members(of: team.name, for: visit.account)
        let role = try await service.role(of: visit.account, in: team.name)
        let about = [
            team.contact.isEmpty ? nil : "Others ask in \(team.contact).",
            team.costCentre.isEmpty ? nil : "Cost centre \(team.costCentre).",
        ].compactMap { $0 }.joined(separator: " ")
        var view = TeamView(
            csrf: visit.session.csrfToken, team: team.name, about: about, topicsHref: .topics.with("team", team.name),
            costsHref: .costs(of: team.name), membersHref: .members(of: team.name),
            webhooksHref: .webhooks(of: team.name),
            members: members.map {
                TeamView.Person(
                    email: $0.name, role: $0.role.name,
                    isRemovable: role == .admin && $0.name != visit.account.email, mark: $0.mark,
                    linkHref: role == .admin && [.invited, .unproved].contains($0.standing)
                        && $0.name != visit.account.email ? .invitationLink(team.name) : nil)
            })
        if role == .admin {
            var email = FormField.name(
                "email", "Email of a colleague", visit.values,
                help: "Or group:NAME. An address without an account gets the role once it is proved.")
            email.autocomplete = "email"
            view.invitation = [
                email,
                .choice("role", "Role", "developer", TenantRole.allCases.reversed().map { ($0.rawValue, $0.meaning) }),
            ]
            var url = FormField.text("url", "Address", visit.values, help: "https://…", isOptional: false)
            url.input = "url"
            view.webhooks = TeamView.Webhooks(
                fresh: freshSecret,
                hooks: try await service.webhooks(of: team.name, for: visit.account).map {
                    TeamView.Hook(url: $0.url, hookHref: .removeWebhook(of: team.name, $0.id))
                }, newHook: url)
        }
        if role == .admin { view.actions = actions(on: team, csrf: view.csrf) }
        view.problem = refusal.flatMap { Problem($0) }.map { Words.sentence($0.details.detail) }
        return .page(PageView(team.name, at: .teams, view))
    }

    private func actions(on team: Tenant, csrf: String) -> [ActionView] {
        var (contact, costCentre) = (Self.contactField(FormValues("")), Self.costCentreField(FormValues("")))
        (contact.value, costCentre.value) = (team.contact, team.costCentre)
        return [
            ActionView(
                csrf: csrf, does: "Say where others ask you", consequence: "It stands on the pages of your topics.",
                button: "Save", href: .editTeam(team.name), fields: [contact, costCentre]),
            ActionView(
                csrf: csrf, does: "Delete the team",
                consequence:
                    "It has to be without topics and applications. It keeps its name, and you can bring it back.",
                button: "Delete \(team.name)", href: .deleteTeam(team.name), isDanger: true),
        ]
    }

    private static func contactField(_ values: FormValues) -> FormField {
        .text("contact", "Where do others ask you?", values, help: "For example #payments.")
    }

    private static func costCentreField(_ values: FormValues) -> FormField {
        .text("costCentre", "Cost centre", values)
    }
}

extension RosterEntry {
    fileprivate var mark: String? {
        switch standing {
        case .proved: nil
        case .unproved: "address not proved"
        case .invited: "invited"
        case .group: accounts.isEmpty ? "group" : "group: \(accounts.joined(separator: ", "))"
        }
    }
}

extension TenantRole {
    var name: String { self == .admin ? "administrator" : rawValue }

    fileprivate var meaning: String {
        switch self {
        case .viewer: "Viewer: looks"
        case .developer: "Developer: makes topics and keys"
        case .admin: "Administrator: decides and names members"
        }
    }
}
