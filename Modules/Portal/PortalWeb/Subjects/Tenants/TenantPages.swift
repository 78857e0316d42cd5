// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct TenantPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { teamsPages + teamPages + costCentrePages }

    /// The list of teams, and how a team begins and comes back.
    private var teamsPages: [PageRoute] {
        [
            .get(TenantPath.list, showTeams),
            .get(TenantPath.new) { .page(PageView(try await newTeamForm($0), at: .teams)) },
            .post(TenantPath.new) { visit in
                let form = try await newTeamForm(visit)
                // The user has only taken a suggested name.
                guard !visit.isPreview else { return .page(PageView(form, at: .teams)) }
                return try await submit(form, at: .teams) {
                    let team = try await service.tenants.create(
                        visit.values["name"], costCentre: visit.values["costCentre"], contact: visit.values["contact"],
                        by: visit.account)
                    return .seeOther(visit.next ?? TenantPath.page(team.name))
                }
            },
            .post(TenantPath.revive(":team")) { visit in
                .seeOther(
                    TenantPath.page(try await service.tenants.create(try visit.part("team"), by: visit.account).name))
            },
            .post(TenantPath.freeName(":team")) { visit in
                try await service.tenants.freeName(try visit.part("team"), by: visit.account)
                return .seeOther(TenantPath.list, .saved)
            },
        ]
    }

    @Sendable private func showTeams(_ visit: Visit) async throws -> PageAnswer {
        let own: [[TableView.Cell]] = try await service.home.overview(for: visit.account).memberships.map {
            [.init($0.tenant, href: TenantPath.page($0.tenant)), .init($0.role.name)]
        }
        let mine = Panel(
            "Your teams", TableView(columns: [.text("Team"), .text("Your role")], rows: own),
            empty: "You are in no team yet. Create one, or open your colleagues’ team below and ask to join it.")
        let head = PageHead(heading: "Teams", mainAction: PageLink("Create team", TenantPath.new, icon: .plus))
        let all = try await teamList(visit)
        let showsMine = !own.isEmpty || !visit.account.isPlatformAdmin
        return .page(PageView(head, at: .teams, [showsMine ? mine : nil, all, try await deletedTeams(visit)]))
    }

    private func teamList(_ visit: Visit) async throws -> ListView {
        let query = ListQuery(visit)
        let page = try await service.tenants.profiles(
            matching: visit.values.filled("search"), from: query.start, atMost: query.count, for: visit.account)
        let rows: [[TableView.Cell]] = page.items.map { team in
            [
                .init(team.name, href: TenantPath.page(team.name)), .init(team.contact),
                team.administratorsCell, .init(team.costCentre ?? ""),
            ]
        }
        let costs: [TableView.Column] = visit.account.seesAllCosts ? [.text("Cost centre")] : []
        var list = ListView(
            query, columns: [.text("Team"), .text("Contact"), .text("Administrators")] + costs, rows: rows,
            hasMore: page.next != nil,
            filters: [.text("search", "Name or contact", visit.values)], empty: "No team matches.")
        if visit.values.filled("search") == nil {
            list.emptyState = EmptyState(
                .team, "No teams yet", text: "A team owns topics and applications, whose names begin with its own.",
                action: PageLink("Create team", TenantPath.new, icon: .plus))
        }
        return list
    }

    private func deletedTeams(_ visit: Visit) async throws -> Panel? {
        var actions: [ActionView] = []
        for name in try await service.tenants.deletedTenants(for: visit.account).map(\.id) {
            actions.append(
                ActionView(
                    csrf: visit.session.csrfToken, does: "Restore \(name)",
                    consequence: "It has its quota, plan and bill again, and you are its only member.",
                    button: "Restore \(name)", href: TenantPath.revive(name)))
            guard visit.account.isPlatformAdmin else { continue }
            actions.append(
                ActionView(
                    csrf: visit.session.csrfToken, does: "Release the name \(name)",
                    consequence: "Its groups and schemas are deleted, and anybody can create a team of this name.",
                    button: "Release \(name)", href: TenantPath.freeName(name), isDanger: true))
        }
        return actions.isEmpty ? nil : Panel("Deleted teams", actions)
    }

    private func newTeamForm(_ visit: Visit) async throws -> FormView {
        let fields: [FormField] = [
            .name("name", "Name", visit.values, help: "For example payments. It cannot be changed later."),
            .contact(visit.values["contact"]), try await costCentreField(visit.values["costCentre"]),
        ]
        let purpose = "Topics and applications belong to a team, and their names begin with its name."
        return FormView(
            heading: "Create team",
            intro: visit.next == nil ? purpose : "\(purpose) Create one, and you return here afterwards.",
            action: TenantPath.new.with("next", visit.next), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: "Create team", cancelHref: TenantPath.list)
    }
}

extension Visit {
    /// The page of this portal to which the user returns after a detour.
    package var next: PagePath? { AccountPages.safe(values["next"]).map { PagePath(String($0.dropFirst())) } }
}

extension FormField {
    static func contact(_ value: String) -> FormField {
        FormField(
            name: "contact", label: "Contact", value: value,
            help: "For example #payments. Everybody sees it, also on your topics.", isOptional: true)
    }
}

extension TenantProfile {
    var administratorsCell: TableView.Cell {
        administrators.isEmpty ? .init("none", isWarning: true) : .init(administrators.joined(separator: ", "))
    }
}
