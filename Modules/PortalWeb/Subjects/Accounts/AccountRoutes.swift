// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Tenancy

extension APIServer {
    var accountRoutes: [Route] {
        [
            Route(.post, "accounts", "Register", .anybody, use: register),
            Route(.get, "accounts", "All accounts", .platformAdmin, query: .paging, use: accounts),
            Route(
                .patch, "accounts/{account}", "Shut an account out, or make it an administrator", .platformAdmin,
                use: editAccount),
            Route(
                .delete, "accounts/{account}", "Delete my account, or as a platform administrator another one",
                .account, use: deleteAccount),
            Route(
                .post, "accounts/{account}/password-link", "Make a link that sets a forgotten password, once",
                .platformAdmin, use: makePasswordLink),
            Route(
                .post, "password-resets", "Set a password with the code of such a link; ends the account's sessions",
                .anybody, use: resetPassword),
            Route(
                .post, "tenants/{tenant}/members/{account}/invitation",
                "Make a link by which a member proves the address to this tenant, once", .admin, use: makeInvitationLink
            ),
            Route(.post, "me/memberships", "Accept an invitation with the code of its link", .account, use: accept),
            Route(.post, "tokens", "Make a token for a program", .anybody, use: makeToken),
            Route(.get, "tokens", "My tokens", .account, query: .paging, use: tokens),
            Route(.delete, "tokens/{token}", "Revoke a token", .account, use: revokeToken),
            Route(.get, "me", "Who I am, and where I belong", .account, use: me),
            Route(
                .put, "me/password", "Change my password; ends my sessions in browsers", .account, use: changePassword),
            Route(.get, "environments", "The clusters that this portal knows", .account, use: environments),
        ]
    }

    // MARK: Accounts

    private func register(_ call: Call, _ new: NewAccount) async throws -> Created<AccountView> {
        let account = try await service.register(
            name: new.name, email: new.email, password: new.password, from: call.host)
        return Created(AccountView(account))
    }

    private func accounts(_ call: Call) async throws -> OK<List<AccountView>> {
        let (start, count) = try call.page()
        return OK(List(try await service.accounts(from: start, atMost: count, for: call.account), AccountView.init))
    }

    private func editAccount(_ call: Call, _ edit: AccountEdit) async throws -> OK<AccountView> {
        let account = try await call.service.editAccount(
            call.path("account"), isDisabled: edit.isDisabled, isPlatformAdmin: edit.isPlatformAdmin,
            isCostViewer: edit.isCostViewer, by: call.account)
        return OK(AccountView(account))
    }

    private func me(_ call: Call) async throws -> OK<Me> {
        let overview = try await service.overview(for: call.account)
        return OK(
            Me(
                email: call.account.email, name: call.account.name, isPlatformAdmin: call.account.isPlatformAdmin,
                isCostViewer: call.account.isCostViewer == true,
                tenants: overview.memberships.map { Membership(tenant: $0.tenant, role: $0.role) }))
    }

    private func changePassword(_ call: Call, _ change: PasswordChange) async throws -> Done {
        let isChanged = try await service.changePassword(
            of: call.account, from: change.oldPassword, to: change.newPassword, keeping: nil, host: call.host)
        guard isChanged else { throw Problem(field: "oldPassword", "is not the account's password", validValue: nil) }
        return Done()
    }

    private func deleteAccount(_ call: Call) async throws -> Done {
        try await service.deleteAccount(call.path("account"), by: call.account)
        return Done()
    }

    // MARK: Links

    private func makePasswordLink(_ call: Call) async throws -> Created<NewLink> {
        let link = try await service.makePasswordLink(for: call.path("account"), by: call.account)
        return Created(NewLink(link, to: .resetPassword, at: call.origin))
    }

    private func resetPassword(_ call: Call, _ reset: PasswordReset) async throws -> Done {
        _ = try await service.resetPassword(code: reset.code, to: reset.newPassword)
        return Done()
    }

    private func makeInvitationLink(_ call: Call) async throws -> Created<NewLink> {
        let link = try await service.makeInvitationLink(
            for: call.path("account"), to: call.path("tenant"), by: call.account)
        return Created(NewLink(link, to: .invitation, at: call.origin))
    }

    private func accept(_ call: Call, _ link: InvitationCode) async throws -> Created<Membership> {
        let invitation = try await call.service.acceptInvitation(code: link.code, by: call.account)
        return Created(Membership(tenant: invitation.tenant, role: invitation.role))
    }

    // MARK: Tokens

    private func makeToken(_ call: Call, _ login: Login) async throws -> Created<NewToken> {
        guard let account = try await service.account(email: login.email, password: login.password, from: call.host)
        else { throw Problem(.unauthorized, "the email is unknown, or the password wrong") }
        let token = try await service.makeToken(
            for: account, label: login.label ?? "", use: .api, expiresAt: login.expires?.timestamp,
            isReadOnly: login.isReadOnly == true)
        return Created(NewToken(token: token))
    }

    private func tokens(_ call: Call) async throws -> OK<List<TokenView>> {
        OK(List(try call.page(of: await service.tokens(of: call.account)), TokenView.init))
    }

    private func revokeToken(_ call: Call) async throws -> Done {
        try await service.revokeToken(call.path("token"), by: call.account)
        return Done()
    }

    private func environments(_ call: Call) -> OK<List<EnvironmentView>> {
        OK(List(items: service.environments.map { EnvironmentView(name: $0.name) }))
    }
}

extension AccountView {
    fileprivate init(_ account: Account) {
        self.init(
            email: account.email, name: account.name, isPlatformAdmin: account.isPlatformAdmin,
            isDisabled: account.isDisabled, isProved: account.provedAt != nil,
            isCostViewer: account.isCostViewer == true)
    }
}

extension NewLink {
    init(_ link: FreshLink, to page: PagePath, at origin: String) {
        self.init(url: "\(origin)\(page.with("code", link.code))", code: link.code, expires: Moment(link.expiresAt))
    }
}

extension TokenView {
    fileprivate init(_ token: AccessToken) {
        self.init(
            id: token.id, label: token.label, createdAt: Moment(token.createdAt),
            expires: token.expiresAt.map(Moment.init), isReadOnly: token.isReadOnly == true,
            lastUsedAt: token.lastUsedAt.map(Moment.init))
    }
}
