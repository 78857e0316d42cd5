// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy

// The page on which people look after their own account.
extension AccountPages {
    var accountPages: [PageRoute] {
        [
            .get(AccountPath.page) { try await showAccount($0) },
            .post(AccountPath.newToken) { visit in
                try visit.session.checkMayCreateTokens()
                let days = try visit.values.number("days", unit: "", in: 1...3_650, else: "has to be one of the list")
                let token = try await service.accounts.makeToken(
                    for: visit.account, label: visit.values["label"], use: .api,
                    expiresAt: days.map { Timestamp.now.advanced(byMilliseconds: $0 * 86_400_000) },
                    isReadOnly: visit.values["may"] == "read")
                return try await showAccount(visit, freshToken: token)
            },
            .post(AccountPath.revokeToken(":token")) { visit in
                try await service.accounts.revokeToken(try visit.part("token"), by: visit.account)
                return .seeOther(AccountPath.page, .removed)
            },
            .post(AccountPath.deleteOwnAccount) { visit in
                try visit.requireConfirmation(of: visit.account.email)
                try await service.accounts.delete(visit.account.email, by: visit.account)
                return .seeOther(AccountPath.signIn)
            },
            .post(AccountPath.changePassword) { visit in
                let isChanged = try await service.accounts.changePassword(
                    of: visit.account, from: visit.values["password"], to: visit.values["newPassword"],
                    host: visit.host)
                guard isChanged else {
                    throw TenancyRefusal.invalid(field: "password", "the old password is wrong", validValue: "")
                }
                return .seeOther(AccountPath.page, .saved)
            },
        ]
    }

    private func showAccount(_ visit: Visit, freshToken: String? = nil) async throws -> PageAnswer {
        let holdings = try await service.accounts.holdings(of: visit.account.email, for: visit.account)
        let (account, csrf) = (holdings.account, visit.session.csrfToken)
        let isSSOEnforced = await enforcesSSO()
        let teams = Panel(
            "Your teams", holdings.teamsTable, empty: "You are in no team yet.",
            link: PageLink("Find or create a team", TenantPath.list))
        let tokens = Panel(
            "API tokens",
            text: "A script sends a token in place of your password, as Authorization: Bearer TOKEN. It acts as you.",
            [
                freshToken.map { SecretView(lead: "Your new token", secret: $0) },
                holdings.tokensTable(csrf: csrf, revokingAt: AccountPath.revokeToken), newTokenForm(csrf: csrf),
            ])
        let session = Panel(
            "Security",
            [
                account.passwordHash == nil || isSSOEnforced ? nil : passwordAction(visit.session),
                holdings.deletion(csrf: csrf, href: AccountPath.deleteOwnAccount),
            ])
        let head = PageHead(
            heading: account.name, tags: account.tags, note: account.email,
            controls: PostButton(csrf: csrf, label: "Sign out", href: AccountPath.signOut).html,
            buttons: [PageLink("Notifications", NoticePath.list, icon: .bell)])
        let standing = Stack([teams, session], as: .columns)
        // A new token has to be in sight.
        let parts: [any PageContent] = freshToken == nil ? [standing, tokens] : [tokens, standing]
        let groups = account.unknownGroupsWarning.map { Callout($0, .warning) }
        return .page(PageView(head, at: .account, [groups, proofOffer(visit)] + parts))
    }

    private func proofOffer(_ visit: Visit) -> (any PageContent)? {
        guard visit.account.provedAt == nil else { return nil }
        guard service.messenger.sendsMail else {
            let text = "Roles and grants need a verified email address. Ask a platform administrator for a link."
            return visit.account.isIdentified ? nil : Callout(text)
        }
        guard visit.values.filled("mailed") == nil else {
            return Callout("A link is on its way to \(visit.account.email). Open it to confirm the address.", .good)
        }
        return Panel(
            "Your email address is not verified",
            text: "Verify it to get notifications by email, and the roles to which teams have invited it.",
            [PostButton(csrf: visit.session.csrfToken, label: "Send verification link", href: AccountPath.proofMail)])
    }

    private func newTokenForm(csrf: String) -> LineForm {
        let fields: [FormField] = [
            .text("label", "Name", FormValues(""), help: "For example ci.", isOptional: false),
            .choice("may", "Scope", "all", [("all", "Read and write"), ("read", "Read-only")]),
            .tokenLife(daysMax: service.accounts.rules.tokenDaysMax),
        ]
        return LineForm(csrf: csrf, href: AccountPath.newToken, fields: fields, button: "Create token")
    }

    private func passwordAction(_ session: Session) -> ActionView {
        ActionView(
            csrf: session.csrfToken, does: "Change password",
            consequence: "You stay signed in here. Your other sessions and all your API tokens end.",
            button: "Save password",
            href: AccountPath.changePassword,
            fields: [
                .password("password", "Old password", autocomplete: "current-password"),
                .password(
                    "newPassword", "New password", help: "\(AccountService.passwordLengthMin) characters or more.",
                    autocomplete: "new-password"),
            ], username: session.account.email)
    }
}
