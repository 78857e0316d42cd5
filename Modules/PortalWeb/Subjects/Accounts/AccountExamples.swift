// SPDX-License-Identifier: Apache-2.0

extension Door {
    static let examples = [
        Door(
            form: .example, next: "/topics", hasProvider: true, question: "New here?", other: "Make an account",
            otherHref: .register)
    ]
}

extension AccountPage {
    static let examples = [
        AccountPage(
            csrf: "CSRF", person: "Ann Lee", email: "ann@example.com", fresh: "myelin_fJ2b_x7Kq",
            tokens: [Token(tokenLabel: "ci", tokenHref: .revokeToken("fJ2b"), at: .example, until: "1 May 2028")],
            newToken: .example,
            password: ActionView(
                csrf: "CSRF", does: "Change your password", consequence: "You stay signed in here.",
                button: "Change it", href: .changePassword, username: "ann@example.com"),
            deletion: .deletingAccount(csrf: "CSRF", href: .deleteOwnAccount), accountsHref: .accounts,
            problem: "The old password is wrong.")
    ]
}

extension PersonPage {
    static let examples = [
        PersonPage(
            person: "Ann Lee", email: "ann@example.com", standing: "address proved",
            actions: [.deletingAccount(csrf: "CSRF", href: .deleteAccount("ann%40example.com"))])
    ]
}

extension LinkPage {
    static let examples = [
        LinkPage(
            heading: "An invitation to the team payments", url: "https://portal.example.com/invitation?code=x7Kq",
            until: "1 May 2028", power: "Whoever opens it, signed in as bob@example.com, joins the team.",
            backHref: .team("payments"))
    ]
}
