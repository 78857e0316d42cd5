// SPDX-License-Identifier: Apache-2.0

internal import Hummingbird
internal import PortalAPI
internal import Tenancy

private struct AccountPage: Sendable {
    struct Token: Sendable {
        let tokenLabel, tokenHref: String
        let at: TimeText
        let until: String?
    }

    let csrf, person, email: String
    /// The token that was just made.
    let fresh: String?
    let tokens: [Token]
    let newToken: FormField
    /// nil for an account that signs in through the identity provider.
    let password: ActionView?
    var problem: String?
}

extension PortalPages {
    func addAccount(to routes: SignedInRoutes) {
        routes.get("account") { try await showAccount($0) }
        routes.post("account/tokens") { visit in
            let token = try await service.makeToken(
                for: visit.account, label: visit.values["label"], use: .api, expiresAt: nil)
            return try await showAccount(visit, freshToken: token)
        }
        routes.post("account/tokens/:token/revoke") { visit in
            try await service.revokeToken(try visit.part("token"), by: visit.account)
            return .seeOther("/account", .removed)
        }
        routes.post("account/password") { visit in
            do {
                let isChanged = try await service.changePassword(
                    of: visit.account, from: visit.values["password"], to: visit.values["newPassword"],
                    keeping: visit.session.token, host: visit.host)
                guard isChanged else { return try await showAccount(visit, problem: "The old password is wrong.") }
                return .seeOther("/account", .saved)
            } catch TenancyRefusal.invalid(_, let message, _) {
                return try await showAccount(visit, problem: "The new password \(message).")
            }
        }
        routes.router.post("sign-out") { request, _ -> Response in
            guard let session = try await identity.signedIn(request) else { return .redirect(to: "/sign-in") }
            guard identity.isGenuine(request, csrfToken: try await request.form()["csrf"], in: session) else {
                throw StaleForm()
            }
            var response = Response.redirect(to: "/sign-in")
            response.setCookie(try await identity.signOut(session))
            return response
        }
    }

    private func showAccount(
        _ visit: Visit, freshToken: String? = nil, problem: String? = nil
    ) async throws -> PageAnswer {
        let tokens = try await service.tokens(of: visit.account)
        let view = AccountPage(
            csrf: visit.session.csrfToken, person: visit.account.name, email: visit.account.email, fresh: freshToken,
            tokens: tokens.map {
                AccountPage.Token(
                    tokenLabel: $0.label.isEmpty ? "without a name" : $0.label,
                    tokenHref: "/account/tokens/\($0.id)/revoke", at: TimeText($0.createdAt),
                    until: $0.expiresAt.map(Words.date))
            }, newToken: .text("label", "What is it for?", FormValues(""), help: "For example ci.", isOptional: false),
            password: visit.account.passwordHash == nil ? nil : passwordAction(visit.session), problem: problem)
        return .page(PageView(visit.account.name, at: .account, "account", view))
    }

    private func passwordAction(_ session: Session) -> ActionView {
        ActionView(
            csrf: session.csrfToken, does: "Change your password",
            consequence: "You stay signed in here, and are signed out everywhere else.", button: "Change it",
            href: "/account/password",
            fields: [
                .password("password", "Old password", autocomplete: "current-password"),
                .password(
                    "newPassword", "New password", help: "\(PortalService.passwordLengthMin) characters or more.",
                    autocomplete: "new-password"),
            ], username: session.account.email)
    }
}
