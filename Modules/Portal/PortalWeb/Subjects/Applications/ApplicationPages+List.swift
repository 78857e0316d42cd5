// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

// The list of applications, and the form for a new one.
extension ApplicationPages {
    var applicationsPages: [PageRoute] {
        [
            .get(ApplicationPath.list, showApplications),
            .get(ApplicationPath.new) { .page(PageView(try await newApplicationForm($0), at: .applications)) },
            .post(ApplicationPath.new) { visit in
                try await HomePages(self).carryOut(
                    StartPlan(visit.values, topic: nil), newApplicationForm(visit), visit, at: .applications)
            },
        ]
    }

    @Sendable private func showApplications(_ visit: Visit) async throws -> PageAnswer {
        let (query, words) = (ListQuery(visit), visit.values.filled("search"))
        let page = try await service.applications.list(
            matching: words, from: query.start, atMost: query.count, for: visit.account)
        let lastUses = try await service.applications.lastUses(of: page.items)
        let rows: [[TableView.Cell]] = page.items.map {
            let tags = environmentTags($0.environment) + ($0.trouble == nil ? [] : [Tag("not ready", .warning)])
            return [
                .init(
                    $0.user, note: $0.title, href: href(ApplicationPath.page($0.user), in: $0.environment),
                    tags: tags),
                .init(lastUses[$0.id].map { TimeText($0).ago } ?? "none yet"),
                $0.keyedAt.map { .init(TimeText($0).ago) } ?? .init("no key", isWarning: true),
            ]
        }
        let isFirstVisit = rows.isEmpty && words == nil
        let list = ListView(
            query, columns: [.text("Application"), .figure("Last use"), .figure("Key issued")], rows: rows,
            hasMore: page.next != nil, filters: isFirstVisit ? [] : [.text("search", "Name or team", visit.values)],
            empty: isFirstVisit ? "There is none yet. Create one to get a key." : "No application has such a name.")
        let whose = visit.account.isPlatformAdmin ? "all teams" : "your teams"
        let head = PageHead(
            heading: "Applications", buttons: [PageLink("New HTTP sender", ApplicationPath.newSender)],
            mainAction: PageLink("New application", ApplicationPath.new),
            intro: "The applications of \(whose) write and read records. Each logs in with a key of its own.")
        return .page(PageView(head, at: .applications, [list]))
    }

    /// It makes the team too, for an account that may not make applications in any.
    private func newApplicationForm(_ visit: Visit) async throws -> FormView {
        var teams = try await service.home.overview(for: visit.account).memberships.filter { $0.role >= .developer }
            .map(\.tenant)
        let named = visit.values["team"]
        if visit.account.isPlatformAdmin, !teams.contains(named), try await service.tenants.hasTenant(named) {
            teams.append(named)
        }
        var fields: [FormField] = [
            .name("name", "Name of the application", visit.values, help: "For example billing."),
            .program(visit.values["program"]),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            fields.append(.choice("environment", "Cluster", visit.environment ?? names[0].0, names))
        }
        var groups = [FormView.Group(fields: [.choice("team", "Team", named, teams.map { ($0, $0) })] + fields)]
        if teams.isEmpty {
            groups = [
                .init(
                    title: "Your team", number: 1,
                    explanation:
                        "An application belongs to a team, so this makes one. To join your colleagues instead, find them under Teams.",
                    fields: [
                        .name("team", "Name of the team", visit.values, help: "For example shipping."),
                        try await TenantPages(self).costCentreField(visit.values["costCentre"]),
                    ]),
                .init(title: "Your application", number: 2, fields: fields),
            ]
        }
        let detour = visit.next == nil ? "" : " Afterwards you continue where you left off."
        return FormView(
            heading: "New application", intro: "It gets a key, and may use all topics of its team.\(detour)",
            action: ApplicationPath.new.with("next", visit.next), csrf: visit.session.csrfToken, groups: groups,
            submit: "Create it and show the key", cancelHref: ApplicationPath.list)
    }
}
