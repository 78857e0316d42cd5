// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Tenancy

struct AccountAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] { accountRoutes + linkRoutes }

    @RouteList private var accountRoutes: [Route] {
        Route(AccountEndpoints.register) { call, new in
            let account = try await service.accounts.register(
                name: new.name, email: new.email, password: new.password,
                as: Registrant(isLocal: call.context.isLocal, setupCode: new.setupCode), from: call.host)
            return Created(AccountView(account))
        }
        .offered(on: AccountPath.register, by: "portal register")
        Route(AccountEndpoints.accounts) { call in
            let (start, count) = try call.page()
            let page = try await service.accounts.list(
                matching: call.query(.words), from: start, atMost: count, for: call.account)
            return OK(List(page, AccountView.init))
        }
        .offered(on: AccountPath.list, by: "portal accounts")
        Route(AccountEndpoints.holdings, use: holdings)
            .offered(on: AccountPath.person(":account"), by: "portal account")
        Route(AccountEndpoints.editAccount) { call, edit in
            let account = try await service.accounts.edit(
                call.path("account"), isDisabled: edit.isDisabled, isPlatformAdmin: edit.isPlatformAdmin,
                isCostViewer: edit.isCostViewer, isPrivacyOfficer: edit.isPrivacyOfficer, by: call.account)
            return OK(AccountView(account))
        }
        .offered(on: AccountPath.person(":account"), by: "portal accounts")
        Route(AccountEndpoints.deleteAccount) { call in
            try await service.accounts.delete(call.path("account"), by: call.account)
            return Done()
        }
        .offered(on: AccountPath.deleteOwnAccount, AccountPath.delete(":account"), by: "portal delete-account")
        Route(AccountEndpoints.unlinkAccount) { call in
            try await service.accounts.unlink(call.path("account"), by: call.account)
            return Done()
        }
        .offered(on: AccountPath.unlink(":account"), by: "portal accounts")
        Route(AccountEndpoints.makeToken, use: makeToken)
            .offered(on: AccountPath.newToken, AccountPath.signIn, by: "portal token", "portal login")
        Route(AccountEndpoints.tokens) { call in
            OK(List(try call.page(of: await service.accounts.tokens(of: call.account)), TokenView.init))
        }
        .offered(on: AccountPath.page, by: "portal tokens")
        Route(AccountEndpoints.revokeToken) { call in
            try await service.accounts.revokeToken(call.path("token"), by: call.account)
            return Done()
        }
        .offered(
            on: AccountPath.revokeToken(":token"), AccountPath.revokeToken(":token", of: ":account"),
            by: "portal tokens")
        Route(AccountEndpoints.me, use: me)
            .offered(on: AccountPath.page, by: "tenant list")
        Route(AccountEndpoints.changePassword) { call, change in
            let isChanged = try await service.accounts.changePassword(
                of: call.account, from: change.oldPassword, to: change.newPassword, host: call.host)
            guard isChanged else {
                throw Problem(field: "oldPassword", "is not the account's password", validValue: nil)
            }
            return Done()
        }
        .offered(on: AccountPath.changePassword, by: "portal change-password")
        Route(AccountEndpoints.signInMethods) { _ in
            let accounts = service.accounts
            return OK(
                SignInMethods(hasPasswords: try await !accounts.enforcesSSO(), hasSSO: accounts.rules.hasProvider))
        }
        .offered(on: AccountPath.signIn, by: "portal login")
        Route(AccountEndpoints.allowPasswords) { call in
            try await service.accounts.allowPasswords(by: call.account)
            return Done()
        }
        .offered(on: AccountPath.allowPasswords, by: "portal allow-passwords")
        Route(AccountEndpoints.environments) { call in
            OK(
                List(
                    items: service.environments.map { EnvironmentView(name: $0.name, hasObjectStore: $0.tier.hasStore) }
                ))
        }
        .offered(on: ApplicationPath.new, by: "export")
    }

    // MARK: Accounts

    private func holdings(_ call: Call) async throws -> OK<HoldingsView> {
        try call.account.checkIsPlatformAdmin()
        let holdings = try await service.accounts.holdings(of: call.path("account"), for: call.account)
        let keys = holdings.keys.map {
            SeenKeyView(
                application: $0.application.user, environment: $0.application.environment, number: $0.key.number)
        }
        return OK(
            HoldingsView(
                account: AccountView(holdings.account),
                tenants: holdings.seats.map { Membership(tenant: $0.member.tenant, role: $0.member.role) },
                lastAdministratorOf: holdings.orphanedTenants, tokens: holdings.tokens.map(TokenView.init), keys: keys,
                teamTokens: holdings.teamTokens.map(TeamTokenView.init)))
    }

    private func me(_ call: Call) async throws -> OK<Me> {
        let overview = try await service.home.overview(for: call.account)
        return OK(
            Me(
                email: call.account.email, name: call.account.name, isPlatformAdmin: call.account.isPlatformAdmin,
                isCostViewer: call.account.isCostViewer == true,
                isPrivacyOfficer: call.account.isPrivacyOfficer == true,
                tenants: overview.memberships.map { Membership(tenant: $0.tenant, role: $0.role) },
                isTeamToken: call.account.isTeamToken ? true : nil))
    }

    // MARK: Tokens

    private func makeToken(_ call: Call, _ login: Login) async throws -> Created<NewToken> {
        guard
            let account = try await service.accounts.account(
                email: login.email, password: login.password, from: call.host)
        else { throw Problem(.unauthorized, "the email is unknown, or the password wrong") }
        let token = try await service.accounts.makeToken(
            for: account, label: login.label ?? "", use: .api, expiresAt: login.expires?.timestamp,
            isReadOnly: login.isReadOnly == true)
        return Created(NewToken(token: token))
    }
}
