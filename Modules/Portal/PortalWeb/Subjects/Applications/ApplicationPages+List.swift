// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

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
        let groups = try await service.groups.lists(ofApplications: page.items, for: visit.account)
        let identities = try await service.identities.identities(of: page.items)
        let rows: [[TableView.Cell]] = page.items.map {
            let tags = environmentTags($0.environment) + ($0.trouble == nil ? [] : [Tag("not ready", .warning)])
            let isBound = identities[$0.id]?.contains { $0.number != nil } == true
            return [
                .init(
                    $0.user, href: href(ApplicationPath.page($0.user), in: $0.environment), tags: tags),
                .init($0.title), .init($0.tenant), lagCell(of: groups[$0.id] ?? []),
                .init(time: lastUses[$0.id]),
                $0.keyedAt.map { .init(time: $0) }
                    ?? .init(isBound ? "has an identity" : "no key", isWarning: !isBound),
            ]
        }
        let isFirstVisit = rows.isEmpty && words == nil
        var list = ListView(
            query,
            columns: [
                .text("Application"), .text("Type"), .text("Team"), .figure("Lag"), .figure("Last use"),
                .figure("Key issued"),
            ], rows: rows,
            hasMore: page.next != nil, filters: isFirstVisit ? [] : [.text("search", "Name or team", visit.values)],
            empty: "No application has such a name.")
        if isFirstVisit {
            list.emptyState = EmptyState(
                .app, "No applications yet",
                text: "An application writes and reads records. It logs in with a key or an identity of its own.")
        }
        let head = PageHead(
            heading: "Applications", note: visit.account.isPlatformAdmin ? "All teams" : "Your teams",
            buttons: [PageLink("Create HTTP sender", ApplicationPath.newSender)],
            mainAction: PageLink("Create application", ApplicationPath.new, icon: .plus))
        return .page(PageView(head, at: .applications, [list]))
    }

    /// The lag of all consumer groups of an application; a dash if it has none, or if that of one is unknown.
    private func lagCell(of groups: [SeenGroup]) -> TableView.Cell {
        let groups = groups.map(\.status)
        guard !groups.isEmpty, !groups.contains(where: { $0.cause == .unknown }) else { return .init("–") }
        return .init(
            Wording.grouped(groups.clampedSum(\.lag)), tags: groups.filter(\.cause.needsAttention).prefix(1).map(\.tag))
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
        let options = await IdentityPages(self).loginOptions(in: nil)
        let login = IdentityPages(self).loginGroup(options, visit.values)
        let detour = visit.next == nil ? "" : " Afterwards you continue where you left off."
        return FormView(
            heading: "Create application",
            intro: "It gets a \(login == nil ? "key" : "login"), and may use all topics of its team.\(detour)",
            action: ApplicationPath.new.with("next", visit.next), csrf: visit.session.csrfToken,
            groups: groups + [login].compactMap(\.self),
            submit: options.passwords ? "Create it and show the key" : "Create it and show its settings",
            cancelHref: ApplicationPath.list)
    }
}
