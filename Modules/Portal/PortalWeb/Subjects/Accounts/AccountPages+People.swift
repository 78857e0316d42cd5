// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Text
internal import Transport

// The accounts, for the platform's administrators.
extension AccountPages {
    var peoplePages: [PageRoute] {
        [
            .get(AccountPath.list, showAccounts),
            .post(AccountPath.list) { visit in
                let link = try await service.accounts.add(
                    name: visit.values["name"], email: visit.values["email"], by: visit.account)
                return link.page(
                    "Account created", to: AccountPath.resetPassword, visit, at: .accounts,
                    power: "Anyone with the link can set the password of \(link.email).", back: AccountPath.list)
            },
            .post(AccountPath.allowPasswords) { visit in
                try await service.accounts.allowPasswords(by: visit.account)
                return .seeOther(AccountPath.list, .saved)
            },
            .get(AccountPath.person(":account"), showPerson),
            .post(AccountPath.person(":account")) { visit in
                let account = try await service.accounts.edit(
                    visit.namedAccount(), isDisabled: Bool(visit.values["isDisabled"]),
                    isPlatformAdmin: Bool(visit.values["isPlatformAdmin"]),
                    isCostViewer: Bool(visit.values["isCostViewer"]),
                    isPrivacyOfficer: Bool(visit.values["isPrivacyOfficer"]), by: visit.account)
                return .seeOther(AccountPath.person(account.email.formEncoded), .saved)
            },
            .post(AccountPath.passwordLink(of: ":account")) { visit in
                let link = try await service.accounts.makePasswordLink(for: visit.namedAccount(), by: visit.account)
                return link.page(
                    "Password reset link", to: AccountPath.resetPassword, visit, at: .accounts,
                    power: "Anyone with the link can set the password of \(link.email).",
                    back: AccountPath.person(link.email.formEncoded))
            },
            .post(AccountPath.proofLink(of: ":account")) { visit in
                let link = try await service.accounts.makeProofLink(for: visit.namedAccount(), by: visit.account)
                return link.page(
                    "Verification link", to: AccountPath.proof, visit, at: .accounts,
                    power: "The link gives the account every role that waits for \(link.email).",
                    back: AccountPath.person(link.email.formEncoded))
            },
            .post(AccountPath.revokeToken(":token", of: ":account")) { visit in
                try await service.accounts.revokeToken(try visit.part("token"), by: visit.account)
                return .seeOther(AccountPath.person(try visit.namedAccount().formEncoded), .removed)
            },
            .post(AccountPath.unlink(":account")) { visit in
                try await service.accounts.unlink(visit.namedAccount(), by: visit.account)
                return .seeOther(AccountPath.person(try visit.namedAccount().formEncoded), .saved)
            },
            .post(AccountPath.delete(":account")) { visit in
                try visit.requireConfirmation(of: visit.namedAccount())
                try await service.accounts.delete(visit.namedAccount(), by: visit.account)
                return .seeOther(AccountPath.list, .deleted)
            },
        ]
    }

    @Sendable private func showAccounts(_ visit: Visit) async throws -> PageAnswer {
        let query = ListQuery(visit)
        let page = try await service.accounts.list(
            matching: visit.values.filled("search"), from: query.start, atMost: query.count, for: visit.account)
        let rows: [[TableView.Cell]] = page.items.map {
            [
                .init($0.name, href: AccountPath.person($0.email.formEncoded)), .init($0.email),
                .init("", tags: $0.tags),
                .init(Words.date($0.createdAt)),
            ]
        }
        let list = ListView(
            query, columns: [.text("Name"), .text("Email"), .text("Roles and state"), .figure("Created")], rows: rows,
            hasMore: page.next != nil, filters: [.text("search", "Name or email", visit.values)],
            empty: "No account matches.")
        let fields = [
            FormField(name: "name", label: "Full name"), FormField(name: "email", label: "Email", input: "email"),
        ]
        let addition = Panel(
            "Create account", text: "You get a link with which the person sets a password.",
            [LineForm(csrf: visit.session.csrfToken, href: AccountPath.list, fields: fields, button: "Create account")])
        let last = await enforcesSSO() ? enforcementPanel(csrf: visit.session.csrfToken) : addition
        return .page(Place.accounts.page([list, last]))
    }

    @Sendable private func showPerson(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        let holdings = try await service.accounts.holdings(of: visit.namedAccount(), for: visit.account)
        let (account, csrf) = (holdings.account, visit.session.csrfToken)
        let step = account.email.formEncoded
        let head = PageHead(
            heading: account.name, tags: account.tags, note: "\(account.email), since \(Words.date(account.createdAt))"
        )
        let orphans = holdings.orphanedTenants
        let warning = Callout(
            "Without this account, nobody administers the \(orphans.count == 1 ? "team" : "teams") \(orphans.joined(separator: ", ")).",
            account.isDisabled ? .bad : .warning)
        let successors = orphans.map { successorAction(for: $0, csrf: csrf, back: AccountPath.person(step)) }
        var teams = Panel("Teams", holdings.teamsTable, empty: "It is in no team.")
        teams.inside = successors.map(\.html)
        let tokens = Panel(
            "Tokens", holdings.tokensTable(csrf: csrf) { AccountPath.revokeToken($0, of: step) },
            empty: "It has no token.")
        let keys = Panel(
            "Keys that this person was shown",
            text:
                "They belong to the applications and outlive the account. Replace them when the person leaves.",
            keysTable(holdings), empty: "None that still works.")
        let actions =
            account.has(visit.account.email)
            ? Panel(
                "Manage account",
                [
                    Callout("Another administrator has to change the roles of your own account."),
                    unlinking(account, csrf: csrf),
                ])
            : Panel("Manage account", actions(on: holdings, hasPasswords: await !enforcesSSO(), csrf: csrf))
        let parts = Stack([Stack([teams, tokens, holdings.teamTokensPanel, keys]), actions], as: .two)
        let groups = account.unknownGroupsWarning.map { Callout($0, .warning) }
        var page = PageView(head, at: .accounts, [orphans.isEmpty ? nil : warning, groups, parts])
        page.ancestors = [PageLink("Accounts", AccountPath.list)]
        return .page(page)
    }

    private func keysTable(_ holdings: Holdings) -> TableView? {
        let rows: [[TableView.Cell]] = holdings.keys.map {
            let (user, environment) = ($0.application.user, $0.application.environment)
            return [
                .init(
                    user, href: href(ApplicationPath.page(user), in: environment), tags: environmentTags(environment)),
                .init("\($0.key.number)"), .init(TimeText($0.key.issuedAt).ago),
            ]
        }
        return TableView(["Application", "Key", "Issued"], rows: rows)
    }

    private func successorAction(for team: String, csrf: String, back: PagePath) -> ActionView {
        var email = FormField.name("email", "Email of the successor", FormValues(""), help: "")
        email.idPrefix = "\(team)-"
        return ActionView(
            csrf: csrf, does: "Name a successor for \(team)",
            consequence: "That account becomes an administrator of \(team).",
            button: "Name the successor", href: TenantPath.members(of: team).with("next", back),
            fields: [email, .hidden("role", TenantRole.admin.rawValue)])
    }

    private func unlinking(_ account: Account, csrf: String) -> ActionView? {
        guard account.isLinked else { return nil }
        return ActionView(
            csrf: csrf, does: "Unlink from the identity provider",
            consequence:
                "Its sessions and tokens end. The next person who signs in with this verified address gets the "
                + "account with its roles, so make sure that it is the same person.",
            button: "Unlink account", href: AccountPath.unlink(account.email.formEncoded), isDanger: true)
    }

    private func actions(on holdings: Holdings, hasPasswords: Bool, csrf: String) -> [ActionView?] {
        let account = holdings.account
        let step = account.email.formEncoded
        func edit(_ field: String, to value: Bool, _ does: String, _ consequence: String, _ button: String)
            -> ActionView
        {
            ActionView(
                csrf: csrf, does: does, consequence: consequence, button: button,
                href: AccountPath.person(step).with(field, value))
        }
        let reset = ActionView(
            csrf: csrf, does: "Reset password",
            consequence: "You get a link that sets a new password, once. Make sure who is asking for it.",
            button: "Create link", href: AccountPath.passwordLink(of: step))
        let proof = ActionView(
            csrf: csrf, does: "Verify the address",
            consequence: "You get a link for the owner of the address, who opens it while signed in to this account.",
            button: "Create verification link", href: AccountPath.proofLink(of: step))
        let costs =
            account.isCostViewer == true
            ? edit(
                "isCostViewer", to: false, "Revoke the cost viewer role", "It then sees the costs of its own teams.",
                "Revoke role")
            : edit(
                "isCostViewer", to: true, "Grant the cost viewer role",
                "It reads the usage and the statements of every team. That gives it no access to records.",
                "Grant role")
        let privacy =
            account.isPrivacyOfficer == true
            ? edit(
                "isPrivacyOfficer", to: false, "Revoke the privacy officer role",
                "The requests that it has made continue.", "Revoke role")
            : edit(
                "isPrivacyOfficer", to: true, "Grant the privacy officer role",
                "It finds, exports and erases people’s records in all topics, masked fields included, and reads the "
                    + "audit log.", "Grant role")
        let power =
            account.isPlatformAdmin
            ? edit(
                "isPlatformAdmin", to: false, "Revoke the platform administrator role",
                "The account keeps its roles in teams.", "Revoke role")
            : edit(
                "isPlatformAdmin", to: true, "Grant the platform administrator role",
                "The account can then do everything, in every team.", "Grant role")
        let access =
            account.isDisabled
            ? edit(
                "isDisabled", to: false, "Enable the account", "Its holder can sign in again, and create new tokens.",
                "Enable account")
            : edit(
                "isDisabled", to: true, "Disable the account",
                "Nobody can sign in to it, and its sessions, tokens and team tokens end. It keeps its roles.",
                "Disable account")
        return [
            hasPasswords ? reset : nil, account.provedAt == nil ? proof : nil, costs, privacy, power, access,
            unlinking(account, csrf: csrf), holdings.deletion(csrf: csrf, href: AccountPath.delete(step)),
        ]
    }
}

extension Visit {
    fileprivate func namedAccount() throws -> String { try part("account").percentDecoded ?? "" }
}
