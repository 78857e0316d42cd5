// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct AccountPage: PageContent {
    static let template = Template("account", PackageResources.account_mustache)

    struct Token: Sendable {
        let tokenLabel: String
        let tokenHref: PagePath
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
    let deletion: ActionView
    /// nil unless the account is a platform administrator.
    let accountsHref: PagePath?
    var problem: String?
    let signOutHref = PagePath.signOut
    let newTokenHref = PagePath.newToken
}

extension PortalPages {
    var accountPages: [PageRoute] {
        [
            .get(.account) { try await showAccount($0) },
            .post(.newToken) { visit in
                let token = try await service.makeToken(
                    for: visit.account, label: visit.values["label"], use: .api, expiresAt: nil)
                return try await showAccount(visit, freshToken: token)
            },
            .post(.revokeToken(":token")) { visit in
                try await service.revokeToken(try visit.part("token"), by: visit.account)
                return .seeOther(.account, .removed)
            },
            .post(.deleteOwnAccount) { visit in
                try await service.deleteAccount(visit.account.email, by: visit.account)
                return .seeOther(.signIn)
            },
            .post(.changePassword) { visit in
                do {
                    let isChanged = try await service.changePassword(
                        of: visit.account, from: visit.values["password"], to: visit.values["newPassword"],
                        keeping: visit.session.token, host: visit.host)
                    guard isChanged else { return try await showAccount(visit, problem: "The old password is wrong.") }
                    return .seeOther(.account, .saved)
                } catch TenancyRefusal.invalid(_, let message, _) {
                    return try await showAccount(visit, problem: "The new password \(message).")
                }
            },
        ]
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
                    tokenHref: .revokeToken($0.id), at: TimeText($0.createdAt),
                    until: $0.expiresAt.map(Words.date))
            }, newToken: .text("label", "What is it for?", FormValues(""), help: "For example ci.", isOptional: false),
            password: visit.account.passwordHash == nil ? nil : passwordAction(visit.session),
            deletion: .deletingAccount(csrf: visit.session.csrfToken, href: .deleteOwnAccount),
            accountsHref: visit.account.isPlatformAdmin ? .accounts : nil, problem: problem)
        return .page(PageView(visit.account.name, at: .account, view))
    }

    private func passwordAction(_ session: Session) -> ActionView {
        ActionView(
            csrf: session.csrfToken, does: "Change your password",
            consequence: "You stay signed in here, and are signed out everywhere else.", button: "Change it",
            href: .changePassword,
            fields: [
                .password("password", "Old password", autocomplete: "current-password"),
                .password(
                    "newPassword", "New password", help: "\(SelfService.passwordLengthMin) characters or more.",
                    autocomplete: "new-password"),
            ], username: session.account.email)
    }
}
