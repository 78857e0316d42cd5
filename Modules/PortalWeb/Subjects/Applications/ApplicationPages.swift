// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy

struct ApplicationsView: PageContent {
    static let template = Template("applications", PackageResources.applications_mustache)

    struct Team: Sendable {
        let team: String
        let applications: [Row]
    }

    struct Row: Sendable {
        let href: PagePath
        let application: String
        let tags: [String]
        let keyed: TimeText?
        let trouble: String?
    }

    let teams: [Team]
    let newHref = PagePath.newApplication
    let startHref = PagePath.start
}

struct ApplicationPage: PageContent {
    static let template = Template("application", PackageResources.application_mustache)

    struct Grant: Sendable {
        let topic: String
        let topicHref: PagePath
        let operation: String
        let until: String?
    }

    struct Claim: Sendable {
        let things, prefix: String
    }

    struct Key: Sendable {
        let number: Int
        let issued: TimeText
    }

    let application, team, program: String
    /// nil for a plain client, which has no file of settings.
    let settingsHref: PagePath?
    let teamHref: PagePath
    let tags: [String]
    let keys: [Key]
    let trouble: String?
    /// The names that its program needs beyond the team's prefix.
    let claims: [Claim]
    let grants: [Grant]
    var actions: [ActionView]
    let topicsHref = PagePath.topics
}

extension PortalPages {
    var applicationPages: [PageRoute] {
        [
            .get(.applications, showApplications),
            .get(.newApplication) { .page(PageView(try await newApplicationForm($0), at: .applications)) },
            .post(.newApplication) { visit in
                try await submit(try await newApplicationForm(visit), at: .applications) {
                    let settings = try await service.createApplication(
                        visit.values["name"], of: visit.values["team"], in: visit.environment,
                        as: try Program(visit.values), by: visit.account)
                    return try await keyPage(settings, "\(settings.application.user) is ready")
                }
            },
            .get(.application(":application"), showApplication),
            .get(.program(of: ":application")) { visit in
                let application = try await self.application(visit)
                guard let view = ProgramView(try await service.settings(of: application), pageTitle: application.user)
                else { throw TenancyRefusal.notFound("file of settings for", name: application.user) }
                return .page(PageView(application.user, at: .applications, view))
            },
            .post(.program(of: ":application")) { visit in
                let application = try await service.setProgram(
                    try Program(visit.values), of: try visit.part("application"), in: visit.environment,
                    by: visit.account)
                return .seeOther(href(.application(application.user), in: application.environment), .saved)
            },
            .post(.rotateKey(of: ":application")) { visit in
                let settings = try await service.rotateKey(
                    of: try visit.part("application"), in: visit.environment, by: visit.account)
                return try await keyPage(settings, "A new key for \(settings.application.user)")
            },
            .post(.addKey(to: ":application")) { visit in
                let settings = try await service.addKey(
                    to: try visit.part("application"), in: visit.environment, by: visit.account)
                return try await keyPage(settings, "A second key for \(settings.application.user)")
            },
            .post(.endKey(":key", of: ":application")) { visit in
                let application = try await self.application(visit)
                try await service.endKey(
                    try visit.part("key"), of: application.user, in: application.environment, by: visit.account)
                return .seeOther(href(.application(application.user), in: application.environment), .revoked)
            },
            .post(.revokeKey(of: ":application")) { visit in
                let application = try await self.application(visit)
                try await service.revokeKey(of: application.user, in: application.environment, by: visit.account)
                return .seeOther(href(.application(application.user), in: application.environment), .revoked)
            },
            .post(.deleteApplication(":application")) { visit in
                try await service.deleteApplication(
                    try visit.part("application"), in: visit.environment, by: visit.account)
                return .seeOther(.applications, .deleted)
            },
        ]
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
                            href: href(.application($0.user), in: $0.environment), application: $0.user,
                            tags: tags(in: $0.environment), keyed: $0.keyedAt.map { TimeText($0) },
                            trouble: $0.trouble == nil ? nil : "not ready")
                    }))
        }
        return .page(PageView("Applications", at: .applications, ApplicationsView(teams: teams)))
    }

    private func newApplicationForm(_ visit: Visit) async throws -> FormView {
        let teams = try await service.tenants(of: visit.account).map(\.name)
        guard !teams.isEmpty else {
            throw TenancyRefusal.forbidden(needs: "a team: make one, or have a colleague add you")
        }
        var fields = [
            FormField.choice("team", "Team", visit.values.filled("team") ?? teams[0], teams.map { ($0, $0) }),
            .name("name", "Name of the program", visit.values, help: "For example billing."),
            .program(visit.values["program"]),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            fields.append(.choice("environment", "Cluster", visit.environment ?? names[0].0, names))
        }
        return FormView(
            heading: "New application", intro: "It gets a key, and may use all topics of its team.",
            action: .newApplication, csrf: visit.session.csrfToken, groups: [.init(fields: fields)],
            submit: "Create it and show the key", cancelHref: .applications)
    }

    @Sendable private func showApplication(_ visit: Visit) async throws -> PageAnswer {
        let application = try await self.application(visit)
        let role = try await service.role(of: visit.account, in: application.tenant) ?? .viewer
        let granted = try await service.grants(of: application)
        let transferred = try await service.transferredTopics(of: application).map { topic in
            ApplicationPage.Grant(
                topic: topic.name, topicHref: href(topic),
                operation: topic.tenant == application.tenant ? "write and read" : "only as \(topic.tenant) grants it",
                until: nil)
        }
        let view = ApplicationPage(
            application: application.user, team: application.tenant, program: application.program.title,
            settingsHref: application.program == .client
                ? nil : href(.program(of: application.user), in: application.environment),
            teamHref: .team(application.tenant), tags: tags(in: application.environment),
            keys: application.keys.map { ApplicationPage.Key(number: $0.number, issued: TimeText($0.issuedAt)) },
            trouble: application.trouble.map { "The cluster does not know it yet: \($0.reason). It is tried again." },
            claims: application.claims.filter { $0.name != "\(application.tenant)." }.map(ApplicationPage.Claim.init),
            grants: transferred
                + granted.map {
                    ApplicationPage.Grant(
                        topic: $0.topic, topicHref: href(.topic($0.topic), in: $0.environment),
                        operation: $0.operation.rawValue, until: $0.expiresAt.map(Words.date))
                }, actions: actions(on: application, role: role, csrf: visit.session.csrfToken))
        return .page(PageView(application.user, at: .applications, view))
    }

    private func actions(on application: ClientApplication, role: TenantRole, csrf: String) -> [ActionView] {
        guard role >= .developer else { return [] }
        let change = ActionView(
            csrf: csrf, does: "Say what it is",
            consequence: "It gets the names that this program needs, and loses those that only the other one needed.",
            button: "Save", href: href(.program(of: application.user), in: application.environment),
            fields: [.program(application.program.rawValue)])
        let deletion = ActionView(
            csrf: csrf, does: "Delete the application",
            consequence: "Its keys and all its access to other teams’ topics are gone. Topics and events stay.",
            button: "Delete \(application.user)",
            href: href(.deleteApplication(application.user), in: application.environment), isDanger: true)
        return [change] + keyActions(on: application, csrf: csrf) + (role == .admin ? [deletion] : [])
    }

    private func keyActions(on application: ClientApplication, csrf: String) -> [ActionView] {
        func address(_ path: (String) -> PagePath) -> PagePath {
            href(path(application.user), in: application.environment)
        }
        let keys = application.keys
        let replacement = ActionView(
            csrf: csrf, does: "Give it a new key",
            consequence: keys.isEmpty
                ? "It can log in again with the new password."
                : "Every present password stops working at once. Have the new one ready to be put in its place.",
            button: "Make the new key", href: address(PagePath.rotateKey))
        guard !keys.isEmpty else { return [replacement] }
        let addition = ActionView(
            csrf: csrf, does: "Add a second key",
            consequence: "Both keys work. Move the program to the new one, then end the old one here.",
            button: "Make the second key", href: address(PagePath.addKey))
        let endings = keys.map { key in
            ActionView(
                csrf: csrf, does: "End key \(key.number)",
                consequence: "Whatever still logs in with it is cut off at once. The other key goes on working.",
                button: "End key \(key.number) now", href: address { .endKey("\(key.number)", of: $0) }, isDanger: true)
        }
        let revocation = ActionView(
            csrf: csrf, does: keys.count == 1 ? "Take its key away" : "Take both keys away",
            consequence: "It is cut off at once, and cannot log in until it gets a new key.",
            button: keys.count == 1 ? "Take the key away" : "Take the keys away", href: address(PagePath.revokeKey),
            isDanger: true)
        return (keys.count == 1 ? [addition] : endings) + [replacement, revocation]
    }
}

extension ApplicationPage.Claim {
    fileprivate init(_ claim: NameClaim) {
        switch claim.resource {
        case .topic: self.init(things: "Topics", prefix: claim.name)
        case .group: self.init(things: "Groups", prefix: claim.name)
        case .transactionalID: self.init(things: "Transactional ids", prefix: claim.name)
        }
    }
}

extension FormField {
    fileprivate static func program(_ chosen: String) -> FormField {
        .choice(
            "program", "What is it?", chosen, help: "Some programs name topics and groups in ways of their own.",
            Program.allCases.map { ($0.rawValue, $0.title) })
    }
}

extension Program {
    /// A form without the field means a plain client.
    fileprivate init(_ values: FormValues) throws(TenancyRefusal) {
        guard let program = Program(rawValue: values.filled("program") ?? Program.client.rawValue) else {
            throw .invalid(field: "program", "has to be one of the list", validValue: Program.client.rawValue)
        }
        self = program
    }
}
