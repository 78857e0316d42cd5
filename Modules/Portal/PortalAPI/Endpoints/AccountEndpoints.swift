// SPDX-License-Identifier: Apache-2.0

package enum AccountEndpoints {
    package static let register = Endpoint<NewAccount, AccountView>(
        .post(retry: .unprotected), "accounts", "Register", .anybody)
    package static let accounts = Endpoint<NoContent, List<AccountView>>(
        .get, "accounts", "All accounts", .platformAdmin, query: [.words] + .paging)
    package static let holdings = Endpoint<NoContent, HoldingsView>(
        .get, "accounts/{account}",
        "An account's tenants, tokens and keys, and what it would leave without an administrator", .platformAdmin)
    package static let editAccount = Endpoint<AccountEdit, AccountView>(
        .patch(retry: .resumed), "accounts/{account}",
        "Shut an account out, or make it an administrator, a cost viewer or a privacy officer", .platformAdmin)
    package static let deleteAccount = Endpoint<NoContent, NoContent>(
        .delete, "accounts/{account}", "Delete my account, or as a platform administrator another one", .account)
    package static let unlinkAccount = Endpoint<NoContent, NoContent>(
        .delete, "accounts/{account}/sso-link",
        "Unlink an account from its person at the identity provider; ends its sessions and tokens", .platformAdmin)
    package static let makeToken = Endpoint<Login, NewToken>(
        .post(retry: .unprotected), "tokens", "Create a token for a program", .anybody)
    package static let tokens = Endpoint<NoContent, List<TokenView>>(
        .get, "tokens", "My tokens", .account, query: .paging)
    package static let revokeToken = Endpoint<NoContent, NoContent>(
        .delete, "tokens/{token}", "Revoke a token", .account)
    package static let me = Endpoint<NoContent, Me>(
        .get, "me", "Who I am, and where I belong", .account)
    package static let changePassword = Endpoint<PasswordChange, NoContent>(
        .put, "me/password", "Change my password; ends my other sessions and tokens", .account)
    package static let signInMethods = Endpoint<NoContent, SignInMethods>(
        .get, "sign-in-methods", "How people sign in to this portal", .anybody)
    package static let allowPasswords = Endpoint<NoContent, NoContent>(
        .delete, "sso-enforcement", "Allow passwords again, once no portal's settings forbid them", .platformAdmin)
    package static let environments = Endpoint<NoContent, List<EnvironmentView>>(
        .get, "environments", "The clusters that this portal knows", .account)
    package static let addPerson = Endpoint<NewPerson, NewLink>(
        .post(retry: .atMostOnce), "people", "Create an account for somebody, and a link that sets its password",
        .platformAdmin)
    package static let makePasswordLink = Endpoint<NoContent, NewLink>(
        .post(retry: .atMostOnce), "accounts/{account}/password-link",
        "Create a link that sets a forgotten password, once", .platformAdmin)
    package static let requestPasswordLink = Endpoint<ForgottenPassword, NoContent>(
        .post(retry: .unprotected), "forgotten-passwords", "Have such a link mailed, if the address has an account",
        .anybody)
    package static let resetPassword = Endpoint<PasswordReset, NoContent>(
        .post(retry: .unprotected), "password-resets",
        "Set a password with the code of such a link; ends the account's sessions and tokens", .anybody)
    package static let makeInvitationLink = Endpoint<NoContent, NewLink>(
        .post(retry: .atMostOnce), "tenants/{tenant}/members/{account}/invitation",
        "Create a link by which a member proves the address to this tenant, once", .admin)
    package static let mailInvitation = Endpoint<NoContent, NoContent>(
        .post(retry: .atMostOnce), "tenants/{tenant}/members/{account}/invitation/mail",
        "Mail such a link to the member", .admin)
    package static let accept = Endpoint<InvitationCode, Membership>(
        .post(retry: .resumed), "me/memberships", "Accept an invitation with the code of its link", .account)
    package static let mailProofLink = Endpoint<NoContent, NoContent>(
        .post(retry: .atMostOnce), "me/proof/mail", "Mail me a link that proves my address", .account)
    package static let makeProofLink = Endpoint<NoContent, NewLink>(
        .post(retry: .atMostOnce), "accounts/{account}/proof-link",
        "Create a link by which the holder of an account proves its address, once", .platformAdmin)
    package static let prove = Endpoint<InvitationCode, NoContent>(
        .post(retry: .atMostOnce), "me/proof", "Prove my address with the code of such a link", .account)
}

extension Parameter {
    package static let words = Parameter(name: "search", meaning: "Words that begin the names or addresses")
}
