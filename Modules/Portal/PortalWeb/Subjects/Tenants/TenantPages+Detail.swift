// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

// One team: its members, its settings, and what others see of it.
extension TenantPages {
    var teamPages: [PageRoute] {
        [
            .get(TenantPath.page(":team"), showTeam),
            .get(TenantPath.edit(":team")) { try await showSettings($0) },
            .post(TenantPath.edit(":team")) { visit in
                let team = try await service.tenants.update(
                    visit.part("team"), costCentre: visit.values["costCentre"], contact: visit.values["contact"],
                    by: visit.account)
                return .seeOther(TenantPath.page(team.name), .saved)
            },
            .post(TenantPath.delete(":team")) { visit in
                try visit.requireConfirmation(of: visit.part("team"))
                try await service.tenants.delete(visit.part("team"), by: visit.account)
                return .seeOther(TenantPath.list, .deleted)
            },
            .post(TenantPath.members(of: ":team"), setRole),
            .post(TenantPath.removeMember(of: ":team")) { visit in
                let team = try visit.part("team")
                try await service.tenants.setRole(nil, of: visit.values["member"], in: team, by: visit.account)
                return .seeOther(TenantPath.page(team), .removed)
            },
            .post(TenantPath.join(":team")) { visit in
                let request = try await service.tenants.askToJoin(
                    visit.part("team"), note: visit.values["note"], by: visit.account)
                return .seeOther(TenantPath.page(request.tenant))
            },
            .post(TenantPath.endJoinRequest(to: ":team")) { visit in
                let team = try visit.part("team")
                try await service.tenants.deleteJoinRequest(of: visit.values["member"], to: team, by: visit.account)
                return .seeOther(TenantPath.page(team), .removed)
            },
        ]
    }

    /// The top of each page of a team. Only its administrators have more than one.
    func teamHead(_ team: String, _ visit: Visit) async throws -> PageHead {
        var tabs: [(String, PagePath)] = [
            ("Overview", TenantPath.page(team)), ("Webhooks", WebhookPath.list(of: team)),
            ("Tokens", TeamTokenPath.list(of: team)), ("Identities", IdentityPath.delegations(of: team)),
            ("Settings", TenantPath.edit(team)),
        ]
        if visit.account.isPlatformAdmin { tabs.append(("Handover", TermsPath.handover(from: team))) }
        let current = tabs.last { "\(visit.path)".hasPrefix("\($0.1)") }?.0
        let isAdmin = try await service.tenants.role(of: visit.account, in: team) == .admin
        let added = try await frame.additions(to: .team(team), visit)
        return PageHead(
            heading: team,
            buttons: [PageLink("View topics", TopicPath.list.with("team", team))] + added.buttons
                + [PageLink("View costs", UsagePath.costs(of: team))],
            tabs: isAdmin ? tabs.map { PageLink($0, $1, isCurrent: $0 == current) } : [])
    }

    @Sendable private func setRole(_ visit: Visit) async throws -> PageAnswer {
        let team = try visit.part("team")
        guard let role = TenantRole(rawValue: visit.values["role"]) else {
            throw TenancyRefusal.invalid(field: "role", "has to be one of the list", validValue: "")
        }
        let member = visit.values.filled("member") ?? visit.values["email"]
        try await service.tenants.setRole(role, of: member, in: team, by: visit.account)
        return .seeOther(visit.next ?? TenantPath.page(team), .saved)
    }

    @Sendable private func showTeam(_ visit: Visit) async throws -> PageAnswer {
        let profile = try await service.tenants.profile(ofTenant: visit.part("team"), for: visit.account)
        let team = profile.name
        guard let role = try await service.tenants.role(of: visit.account, in: team) else {
            return try await showToOutsider(profile, visit)
        }
        let applications: [[TableView.Cell]] = try await service.applications.list(of: team, for: visit.account).map {
            let target = href(ApplicationPath.page($0.user), in: $0.environment)
            return [.init($0.user, href: target, tags: environmentTags($0.environment)), .init($0.title)]
        }
        let owned = Panel(
            "Applications", TableView(["Application", "Kind"], rows: applications), empty: "No applications yet.",
            link: role >= .developer ? PageLink("Create application", ApplicationPath.new.with("team", team)) : nil)
        let about = Panel(
            "About",
            link: role == .admin ? PageLink("Edit", TenantPath.edit(team)) : nil,
            [Properties(try await facts(of: profile) + [("Your role", .init(role.name))])])
        let people = [
            role == .admin ? try await joinRequests(to: team, visit) : nil,
            try await members(of: team, isEditable: role == .admin, visit),
        ]
        let products = try await ProductPages(self).productsPanel(ofTeam: team, mayCreate: role >= .developer, visit)
        let parts = Stack([Stack(people + [products]), Stack([about, owned])], as: .two)
        let mailed = visit.values.filled("mailed").map { _ in Callout("The invitation is on its way.", .good) }
        return .page(PageView(try await teamHead(team, visit), at: .teams, [mailed, parts]))
    }

    private func facts(of team: TenantProfile) async throws -> [(String, TableView.Cell)] {
        var facts = [("Contact", TableView.Cell(team.contact.isEmpty ? "not set" : team.contact))]
        if let code = team.costCentre {
            let name = try await service.tenants.costCentre(code)?.name
            facts.append(("Cost centre", code.isEmpty ? .init("not set", isWarning: true) : .init(code, note: name)))
        }
        return facts
    }

    private func members(of team: String, isEditable: Bool, _ visit: Visit) async throws -> Panel {
        let csrf = visit.session.csrfToken
        let people = try await service.tenants.members(of: team, for: visit.account).map { entry in
            var person = MembersView.Person(
                email: entry.name, role: entry.role.name, marks: entry.marks,
                remark: entry.accounts.isEmpty ? nil : entry.accounts.joined(separator: ", "))
            if isEditable { person.roles = entry.role.options }
            guard isEditable, !visit.account.has(entry.name) else { return person }
            func button(_ label: String, _ href: PagePath) -> PostButton {
                PostButton(csrf: csrf, label: label, href: href, subject: entry.name, style: "link")
            }
            if [.invited, .unproved].contains(entry.standing), !entry.isDisabled {
                person.buttons = [
                    button("Create invitation link", AccountPath.invitationLink(team).with("email", entry.name))
                ]
                if service.messenger.sendsMail {
                    person.buttons.insert(
                        button("Email invitation", AccountPath.invitationMail(team).with("email", entry.name)), at: 0
                    )
                }
            }
            person.buttons.append(button("Remove", TenantPath.removeMember(of: team).with("member", entry.name)))
            return person
        }
        var email = FormField.name(
            "email", "Email", FormValues(""),
            help: "Or group:NAME. An address that is not verified is invited.")
        email.autocomplete = "email"
        let roles = FormField.choice(
            "role", "Role", "developer", help: "Developers create topics and keys. Administrators also approve access.",
            TenantRole.allCases.map { ($0.rawValue, $0.name) })
        let form = LineForm(
            csrf: csrf, href: TenantPath.members(of: team), fields: [email, roles], button: "Add member")
        let table = MembersView(csrf: csrf, membersHref: TenantPath.members(of: team), people: people)
        return Panel("Members", [table, isEditable ? form : nil])
    }

    private func joinRequests(to team: String, _ visit: Visit) async throws -> Panel? {
        let csrf = visit.session.csrfToken
        let people = try await service.tenants.joinRequests(to: team, for: visit.account).map { request in
            let decline = PostButton(
                csrf: csrf, label: "Reject", href: TenantPath.endJoinRequest(to: team).with("member", request.account),
                subject: request.account, style: "link")
            return MembersView.Person(
                email: request.account, role: "", marks: request.isProved ? [] : [Tag("email not verified", .warning)],
                remark: "Asked \(TimeText(request.createdAt).ago). \(request.note)",
                roles: TenantRole.developer.options,
                change: "Approve", buttons: [decline])
        }
        guard !people.isEmpty else { return nil }
        return Panel(
            "Join requests", text: "Every member can read the team’s records, so make sure who is asking.",
            [MembersView(csrf: csrf, membersHref: TenantPath.members(of: team), people: people)])
    }

    private func showToOutsider(_ team: TenantProfile, _ visit: Visit) async throws -> PageAnswer {
        let csrf = visit.session.csrfToken
        let joining: Panel
        if let request = team.request {
            let withdrawal = TenantPath.endJoinRequest(to: team.name).with("member", request.account)
            joining = Panel(
                "Join request pending",
                text: "That was \(TimeText(request.createdAt).ago). Its administrators decide.",
                [PostButton(csrf: csrf, label: "Withdraw request", href: withdrawal)])
        } else {
            let note = FormField.text("note", "Message to its administrators", FormValues(""))
            joining = Panel(
                "Join this team",
                text: "To read one of its topics you need not join: request access on the topic’s page.",
                [LineForm(csrf: csrf, href: TenantPath.join(team.name), fields: [note], button: "Request to join")])
        }
        var head = PageHead(
            heading: team.name, buttons: [PageLink("View topics", TopicPath.list.with("team", team.name))])
        if visit.account.seesAllCosts { head.buttons.append(PageLink("View costs", UsagePath.costs(of: team.name))) }
        let about = Properties(try await facts(of: team) + [("Administrators", team.administratorsCell)])
        let products = try await ProductPages(self).productsPanel(ofTeam: team.name, mayCreate: false, visit)
        let columns = Stack([Panel("About", [about]), joining], as: .columns)
        return .page(PageView(head, at: .teams, [products, columns]))
    }

    private func showSettings(_ visit: Visit) async throws -> PageAnswer {
        let team = try await service.tenants.tenant(visit.part("team"), for: visit.account, as: .admin)
        let csrf = visit.session.csrfToken
        let fields = [FormField.contact(team.contact), try await costCentreField(team.costCentre)]
        let form = FormView(
            heading: "", action: TenantPath.edit(team.name), csrf: csrf, groups: [.init(fields: fields)],
            submit: "Save",
            isPart: true)
        let deletion = ActionView(
            csrf: csrf, does: "Delete the team",
            consequence: "It has to be without topics and applications. It keeps its name, and you can bring it back.",
            button: "Delete \(team.name)", href: TenantPath.delete(team.name), isDanger: true,
            fields: [.confirmation(of: team.name)])
        let rare = Panel("Danger zone", [deletion])
        return .page(
            PageView(try await teamHead(team.name, visit), at: .teams, [Stack([form, Stack([rare])], as: .two)]))
    }
}
