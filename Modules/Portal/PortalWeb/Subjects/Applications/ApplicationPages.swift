// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct ApplicationPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        applicationsPages + SenderPages(self).routes + FlinkPages(self).routes + applicationPages
    }

    private var applicationPages: [PageRoute] {
        [
            .get(ApplicationPath.page(":application"), showApplication),
            .get(ApplicationPath.program(of: ":application")) { visit in
                let application = try await self.application(visit)
                guard
                    let view = ProgramView(
                        try await service.applications.settings(of: application), pageTitle: application.user)
                else { throw TenancyRefusal.notFound("file of settings for", name: application.user) }
                return .page(PageView(application.user, at: .applications, view))
            },
            .post(ApplicationPath.program(of: ":application")) { visit in
                let application = try await service.applications.setProgram(
                    try Program(visit.values), of: try visit.part("application"), in: visit.environment,
                    by: visit.account)
                return .seeOther(href(ApplicationPath.page(application.user), in: application.environment), .saved)
            },
            .post(ApplicationPath.rotateKey(of: ":application")) { visit in
                let settings = try await service.applications.rotateKey(
                    of: try visit.part("application"), in: visit.environment, by: visit.account)
                return try await keyPage(settings, "A new key for \(settings.application.user)", for: visit.account)
            },
            .post(ApplicationPath.addKey(to: ":application")) { visit in
                let settings = try await service.applications.addKey(
                    to: try visit.part("application"), in: visit.environment, by: visit.account)
                return try await keyPage(settings, "A second key for \(settings.application.user)", for: visit.account)
            },
            .post(ApplicationPath.endKey(":key", of: ":application")) { visit in
                let application = try await self.application(visit)
                try await service.applications.endKey(
                    try visit.part("key"), of: application.user, in: application.environment, by: visit.account)
                return .seeOther(href(ApplicationPath.page(application.user), in: application.environment), .revoked)
            },
            .post(ApplicationPath.revokeKey(of: ":application")) { visit in
                let application = try await self.application(visit)
                try await service.applications.revokeKey(
                    of: application.user, in: application.environment, by: visit.account)
                return .seeOther(href(ApplicationPath.page(application.user), in: application.environment), .revoked)
            },
            .post(ApplicationPath.delete(":application")) { visit in
                try visit.requireConfirmation(of: visit.part("application"))
                try await service.applications.delete(
                    try visit.part("application"), in: visit.environment, by: visit.account)
                return .seeOther(ApplicationPath.list, .deleted)
            },
        ]
    }

    func application(_ visit: Visit) async throws -> ClientApplication {
        try await service.applications.application(
            try visit.part("application"), in: visit.environment, for: visit.account)
    }

    @Sendable private func showApplication(_ visit: Visit) async throws -> PageAnswer {
        let application = try await self.application(visit)
        let (user, team, environment) = (application.user, application.tenant, application.environment)
        if application.isDerived, application.state != .removing {
            return .seeOther(href(DerivedPath.page(application.name, of: team), in: environment))
        }
        let role = try await service.tenants.role(of: visit.account, in: team) ?? .viewer
        let periods = PeriodSwitch(
            [.week, .month, .quarter], standard: .week, at: href(visit.path, in: environment), visit.query)
        async let listed = service.clients.list(of: application, for: visit.account)
        let activity = try await service.applications.activity(of: application, dayCount: periods.chosen.dayCount)
        let added = try await frame.additions(to: .application(application), visit)
        let settings = PageLink("Settings file", href(ApplicationPath.program(of: user), in: environment))
        let script = href(FlinkPath.script(of: team), in: environment).with("application", user)
        let head = PageHead(
            heading: user, tags: [Tag(application.title)] + environmentTags(environment),
            note: "Created by \(application.createdBy) on \(Words.date(application.createdAt))",
            buttons: [PageLink("Team \(team)", TenantPath.page(team), icon: .team)] + added.buttons
                + (application.program == .client || added.isManaged ? [] : [settings]),
            mainAction: application.program == .flink ? PageLink("Write a script", script) : nil)
        let trouble = application.trouble.map {
            Callout("The cluster does not know it yet: \($0.reason). It is tried again.", .warning)
        }
        let panels = [
            activity.lastUsedAt == nil ? nil : activity.trafficPanel(with: periods),
            try await groupsPanel(of: application, visit), try await accessPanel(of: application),
        ]
        let use: [(any PageContent)?] = added.panels + panels.compactMap(\.self)
        let identities = try await service.identities.identities(of: application)
        let seen = try await listed
        let clients = ClientPages(self).panel(seen, of: ClientFilter(user: user), in: environment, visit)
        let tiles = Tiles(activity.facts(beside: seen) + [await keysFact(of: application, beside: identities)])
        if added.isManaged { return .page(PageView(head, at: .applications, [trouble, tiles, clients, Stack(use)])) }
        let logins = await IdentityPages(self).loginOptions(in: environment)
        let actions = actions(
            on: application, with: identities, logins: logins, role: role, csrf: visit.session.csrfToken)
        let care = [
            try await connectionPanel(of: application, for: visit.account),
            IdentityPages(self).panel(
                of: identities, of: application, mayAdd: role >= .developer && !logins.identities.isEmpty),
            actions.isEmpty ? nil : Panel("Keys and changes", actions),
        ]
        return .page(
            PageView(head, at: .applications, [trouble, tiles, clients, Stack([Stack(use), Stack(care)], as: .two)]))
    }

    private func actions(
        on application: ClientApplication, with identities: [IdentityView], logins: ClusterLogins, role: TenantRole,
        csrf: String
    ) -> [ActionView] {
        guard role >= .developer else { return [] }
        let change = ActionView(
            csrf: csrf, does: "Change its type",
            consequence: "It gets the names that this kind needs, and loses those that only the former kind needed.",
            button: "Save", href: href(ApplicationPath.program(of: application.user), in: application.environment),
            fields: [.program(application.program.rawValue)])
        let deletion = ActionView(
            csrf: csrf, does: "Delete the application",
            consequence:
                "Its keys, its identities and all its access to other teams’ topics are gone. Topics and records stay.",
            button: "Delete \(application.user)",
            href: href(ApplicationPath.delete(application.user), in: application.environment), isDanger: true,
            fields: [.confirmation(of: application.user)])
        return SenderPages(self).secretActions(on: application, csrf: csrf)
            + IdentityPages(self).endings(of: identities, csrf: csrf)
            + keyActions(on: application, hasIdentities: !identities.isEmpty, logins: logins, csrf: csrf)
            + (application.sender == nil ? [change] : []) + (role == .admin ? [deletion] : [])
    }

    private func keyActions(on application: ClientApplication, hasIdentities: Bool, logins: ClusterLogins, csrf: String)
        -> [ActionView]
    {
        func address(_ path: (String) -> PagePath) -> PagePath {
            href(path(application.user), in: application.environment)
        }
        let keys = application.keys
        let replacement = ActionView(
            csrf: csrf, does: keys.isEmpty && hasIdentities ? "Add a key" : "Replace its key",
            consequence: keys.isEmpty
                ? "It can log in \(hasIdentities ? "also" : "again") with the new key."
                : "Every present key stops working at once, as it should after a leak. To change keys without a pause, add a second key.",
            button: "Create the new key", href: address(ApplicationPath.rotateKey))
        let fullRevocation = ActionView(
            csrf: csrf, does: "Revoke all its logins",
            consequence: "Its keys and its identities end at once, and so do its requests for identities.",
            button: "Revoke all logins", href: address(ApplicationPath.revokeKey), isDanger: true)
        guard logins.passwords || application.sender != nil else {
            return hasIdentities || !keys.isEmpty ? [fullRevocation] : []
        }
        guard !keys.isEmpty else { return [replacement] + (hasIdentities ? [fullRevocation] : []) }
        let addition = ActionView(
            csrf: csrf, does: "Add a second key",
            consequence: "Both keys work. Move the application to the new one, then end the old one here.",
            button: "Create the second key", href: address(ApplicationPath.addKey))
        let endings = keys.map { key in
            ActionView(
                csrf: csrf, does: "End key \(key.number)",
                consequence:
                    "Whatever still logs in with it is cut off at once. \(keys.count > 1 ? "The other key keeps" : "Its identities keep") working.",
                button: "End key \(key.number) now", href: address { ApplicationPath.endKey("\(key.number)", of: $0) },
                isDanger: true)
        }
        let revocation = ActionView(
            csrf: csrf, does: keys.count == 1 ? "Revoke its key" : "Revoke both keys",
            consequence: "It is cut off at once, and cannot log in until it gets a new key.",
            button: keys.count == 1 ? "Revoke the key" : "Revoke the keys",
            href: address(ApplicationPath.revokeKey),
            isDanger: true)
        if hasIdentities { return (keys.count == 1 ? [addition] : []) + endings + [replacement, fullRevocation] }
        return (keys.count == 1 ? [addition] : endings) + [replacement, revocation]
    }
}

extension FormField {
    static func program(_ chosen: String) -> FormField {
        .choice(
            "program", "Type", chosen,
            help: "Some frameworks name topics and consumer groups in ways of their own.",
            Program.allCases.map { ($0.rawValue, $0.title) })
    }
}

extension Program {
    /// A form without the field means a plain client.
    init(_ values: FormValues) throws(TenancyRefusal) {
        guard let program = Program(rawValue: values.filled("program") ?? Program.client.rawValue) else {
            throw .invalid(field: "program", "has to be one of the list", validValue: Program.client.rawValue)
        }
        self = program
    }
}
