// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Tenancy

private struct ApplicationsView: Sendable {
    struct Team: Sendable {
        let team: String
        let applications: [Row]
    }

    struct Row: Sendable {
        let href, application: String
        let tags: [String]
        let keyed: TimeText?
        let trouble: String?
    }

    let teams: [Team]
}

private struct ApplicationView: Sendable {
    struct Grant: Sendable {
        let topic, topicHref, operation: String
        let until: String?
    }

    let application, team, teamHref: String
    let tags: [String]
    let keyed: TimeText?
    let trouble: String?
    let grants: [Grant]
    var actions: [ActionView]
}

extension PortalPages {
    func addApplications(to routes: SignedInRoutes) {
        routes.get("applications", showApplications)
        routes.get("applications/new") { .page(PageView(try await newApplicationForm($0), at: .applications)) }
        routes.post("applications/new") { visit in
            try await submit(try await newApplicationForm(visit), at: .applications) {
                let (application, config) = try await service.createApplication(
                    visit.values["name"], of: visit.values["team"], in: visit.environment, by: visit.account)
                return try await keyPage(for: application, config, "\(application.user) is ready")
            }
        }
        routes.get("applications/:application", showApplication)
        routes.post("applications/:application/key") { visit in
            let application = try await self.application(visit)
            let config = try await service.rotateKey(
                of: application.user, in: application.environment, by: visit.account)
            return try await keyPage(for: application, config, "A new key for \(application.user)")
        }
        routes.post("applications/:application/revoke") { visit in
            let application = try await self.application(visit)
            try await service.revokeKey(of: application.user, in: application.environment, by: visit.account)
            return .seeOther(href("/applications/\(application.user)", in: application.environment), .revoked)
        }
        routes.post("applications/:application/delete") { visit in
            try await service.deleteApplication(
                try visit.part("application"), in: visit.environment, by: visit.account)
            return .seeOther("/applications", .deleted)
        }
    }

    private func application(_ visit: Visit) async throws -> ClientApplication {
        try await service.application(try visit.part("application"), in: visit.environment, for: visit.account)
    }

    @Sendable private func showApplications(_ visit: Visit) async throws -> PageAnswer {
        var teams: [ApplicationsView.Team] = []
        for team in try await service.tenants(of: visit.account) {
            let applications = try await service.applications(of: team.name, for: visit.account)
            teams.append(
                ApplicationsView.Team(
                    team: team.name,
                    applications: applications.map {
                        ApplicationsView.Row(
                            href: href("/applications/\($0.user)", in: $0.environment), application: $0.user,
                            tags: tags(in: $0.environment), keyed: $0.keyedAt.map { TimeText($0) },
                            trouble: $0.trouble == nil ? nil : "not ready")
                    }))
        }
        return .page(PageView("Applications", at: .applications, "applications", ApplicationsView(teams: teams)))
    }

    private func newApplicationForm(_ visit: Visit) async throws -> FormView {
        let teams = try await service.tenants(of: visit.account).map(\.name)
        guard !teams.isEmpty else {
            throw TenancyRefusal.forbidden(needs: "a team: make one, or have a colleague add you")
        }
        var fields = [
            FormField.choice("team", "Team", visit.values.filled("team") ?? teams[0], teams.map { ($0, $0) }),
            .name("name", "Name of the program", visit.values, help: "For example billing."),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            fields.append(.choice("environment", "Cluster", visit.environment ?? names[0].0, names))
        }
        return FormView(
            heading: "New application", intro: "It gets a key, and may use all topics of its team.",
            action: "/applications/new", csrf: visit.session.csrfToken, groups: [.init(fields: fields)],
            submit: "Create it and show the key", cancelHref: "/applications")
    }

    @Sendable private func showApplication(_ visit: Visit) async throws -> PageAnswer {
        let application = try await self.application(visit)
        let (role, granted) = try await service.store.read { rows in
            (
                try rows.role(of: visit.account, in: application.tenant) ?? .viewer,
                try rows.all(TopicAccess.self, where: "application", is: application.user)
                    .filter { $0.environment == application.environment && $0.state != .removing }
            )
        }
        let view = ApplicationView(
            application: application.user, team: application.tenant, teamHref: "/teams/\(application.tenant)",
            tags: tags(in: application.environment), keyed: application.keyedAt.map { TimeText($0) },
            trouble: application.trouble.map { "The cluster does not know it yet: \($0.reason). It is tried again." },
            grants: granted.map {
                ApplicationView.Grant(
                    topic: $0.topic, topicHref: href("/topics/\($0.topic)", in: $0.environment),
                    operation: $0.operation.rawValue, until: $0.expiresAt.map(Words.date))
            }, actions: actions(on: application, role: role, csrf: visit.session.csrfToken))
        return .page(PageView(application.user, at: .applications, "application", view))
    }

    private func actions(on application: ClientApplication, role: TenantRole, csrf: String) -> [ActionView] {
        func address(_ action: String) -> String {
            href("/applications/\(application.user)/\(action)", in: application.environment)
        }
        guard role >= .developer else { return [] }
        let hasKey = application.keyedAt != nil
        var actions = [
            ActionView(
                csrf: csrf, does: "Give it a new key",
                consequence: hasKey
                    ? "The present password stops working at once. Have the new one ready to be put in its place."
                    : "It can log in again with the new password.",
                button: "Make the new key", href: address("key"))
        ]
        if hasKey {
            actions.append(
                ActionView(
                    csrf: csrf, does: "Take its key away",
                    consequence: "It is cut off at once, and cannot log in until it gets a new key.",
                    button: "Take the key away", href: address("revoke"), isDanger: true))
        }
        if role == .admin {
            actions.append(
                ActionView(
                    csrf: csrf, does: "Delete the application",
                    consequence: "Its key and all its access to other teams’ topics are gone. Topics and events stay.",
                    button: "Delete \(application.user)", href: address("delete"), isDanger: true))
        }
        return actions
    }
}
