// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Text
internal import Transport

/// What a platform administrator can do with one account.
struct PersonPage: PageContent {
    static let template = Template("person", PackageResources.person_mustache)

    let person, email, standing: String
    let actions: [ActionView]
    let accountsHref = PagePath.accounts
}

// The accounts, for the platform's administrators.
extension PortalPages {
    private static let accountCountPerPage = 100

    var peoplePages: [PageRoute] {
        [
            .get(.accounts, showAccounts),
            .get(.person(":account")) { visit in
                let account = try await service.account(visit.namedAccount(), for: visit.account)
                let page = PersonPage(
                    person: account.name, email: account.email, standing: account.standing,
                    actions: actions(on: account, csrf: visit.session.csrfToken))
                return .page(PageView(account.name, at: .account, page))
            },
            .post(.person(":account")) { visit in
                let account = try await service.editAccount(
                    visit.namedAccount(), isDisabled: Bool(visit.values["isDisabled"]),
                    isPlatformAdmin: Bool(visit.values["isPlatformAdmin"]), by: visit.account)
                return .seeOther(.person(account.email.formEncoded), .saved)
            },
            .post(.passwordLink(of: ":account")) { visit in
                let link = try await service.makePasswordLink(for: visit.namedAccount(), by: visit.account)
                return LinkPage(
                    "A link for a new password", link, to: .resetPassword, at: visit.origin,
                    power: "Whoever opens it can set the password of \(link.email).",
                    back: .person(link.email.formEncoded)
                ).answer(at: .account)
            },
            .post(.deleteAccount(":account")) { visit in
                try await service.deleteAccount(visit.namedAccount(), by: visit.account)
                return .seeOther(.accounts, .deleted)
            },
        ]
    }

    @Sendable private func showAccounts(_ visit: Visit) async throws -> PageAnswer {
        let start = Int(UInt32(visit.values["from"]) ?? 0)
        let page = try await service.accounts(from: start, atMost: Self.accountCountPerPage, for: visit.account)
        let rows: [[TableView.Cell]] = page.items.map {
            [.init($0.email, note: $0.name, href: .person($0.email.formEncoded)), .init($0.standing)]
        }
        let panel = Panel(
            title: "By address", table: TableView(["Account", "Standing"], rows: rows),
            link: page.next.map { PageLink("Further accounts", PagePath.accounts.with("from", $0)) })
        let intro = "Open an account to help with a forgotten password, to appoint it, to shut it out or to delete it."
        return .page(PageView(ReportView(heading: "Accounts", intro: intro, panels: [panel]), at: .account))
    }

    private func actions(on account: Account, csrf: String) -> [ActionView] {
        let step = account.email.formEncoded
        func edit(_ field: String, to value: Bool, _ does: String, _ consequence: String) -> ActionView {
            ActionView(
                csrf: csrf, does: does, consequence: consequence, button: does,
                href: PagePath.person(step).with(field, value))
        }
        return [
            ActionView(
                csrf: csrf, does: "Help with a forgotten password",
                consequence: "You get a link that sets a new password, once. Make sure who is asking for it.",
                button: "Make the link", href: .passwordLink(of: step)),
            account.isPlatformAdmin
                ? edit("isPlatformAdmin", to: false, "End the appointment", "The account keeps its roles in teams.")
                : edit(
                    "isPlatformAdmin", to: true, "Appoint as platform administrator",
                    "The account can then do everything, in every team."),
            account.isDisabled
                ? edit("isDisabled", to: false, "Let in again", "Its password and its tokens work again.")
                : edit("isDisabled", to: true, "Shut out", "Its sessions and tokens stop working. It keeps its roles."),
            .deletingAccount(csrf: csrf, href: .deleteAccount(step)),
        ]
    }
}

extension ActionView {
    static func deletingAccount(csrf: String, href: PagePath) -> ActionView {
        ActionView(
            csrf: csrf, does: "Delete the account",
            consequence: "Its tokens, roles and invitations end for good. What it made stays with its teams.",
            button: "Delete it", href: href, isDanger: true)
    }
}

extension Visit {
    fileprivate func namedAccount() throws -> String { try part("account").percentDecoded ?? "" }
}

extension Account {
    fileprivate var standing: String {
        let traits = [
            isDisabled ? "shut out" : nil, isPlatformAdmin ? "platform administrator" : nil,
            provedAt == nil ? "address not proved" : "address proved",
        ]
        return traits.compactMap(\.self).joined(separator: ", ")
    }
}
