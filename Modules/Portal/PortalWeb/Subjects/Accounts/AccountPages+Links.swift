// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension FreshLink {
    /// Shows the link to its maker, who passes it on.
    ///
    /// - Parameter power: What the link lets its holder do.
    func page(
        _ heading: String, to target: PagePath, _ visit: Visit, at place: PageView.Place, power: String, back: PagePath
    ) -> PageAnswer {
        let panel = Panel(
            "Share this link only with that person", text: power, link: PageLink("Back", back),
            [
                SecretView(lead: "The link", secret: NewLink(self, to: target, at: visit.origin).url),
                Callout("It works once, until \(Words.date(expiresAt)). A new link ends this one."),
            ])
        return .page(PageView(PageHead(heading: heading), at: place, [panel]))
    }
}

extension AccountPages {
    var invitationPages: [PageRoute] {
        [
            .post(AccountPath.invitationLink(":team")) { visit in
                let team = try visit.part("team")
                let link = try await service.accounts.makeInvitationLink(
                    for: visit.values["email"], to: team, by: visit.account)
                let advice = service.accounts.adviceToInvitees.map { " \($0)" } ?? ""
                return link.page(
                    "Invitation to \(team)", to: AccountPath.invitation, visit, at: .teams,
                    power: "The link adds \(link.email) to the team, after a sign-in.\(advice)",
                    back: TenantPath.page(team))
            },
            .post(AccountPath.invitationMail(":team")) { visit in
                let team = try visit.part("team")
                try await service.accounts.mailInvitation(for: visit.values["email"], to: team, by: visit.account)
                return .seeOther(TenantPath.page(team).with("mailed", 1))
            },
            .get(AccountPath.invitation) { visit in
                let code = visit.values["code"]
                let invitation = try await service.accounts.invitation(code: code, for: visit.account)
                let form = FormView(
                    heading: "Join the team \(invitation.tenant)",
                    intro: "The team invites you as \(invitation.role.name).",
                    action: AccountPath.invitation.with("code", code), csrf: visit.session.csrfToken, groups: [],
                    submit: "Join the team", cancelHref: .home)
                return .page(PageView(form, at: .teams))
            },
            .post(AccountPath.invitation) { visit in
                let invitation = try await service.accounts.acceptInvitation(
                    code: visit.values["code"], by: visit.account)
                return .seeOther(TenantPath.page(invitation.tenant))
            },
        ]
    }

    var proofPages: [PageRoute] {
        [
            .post(AccountPath.proofMail) { visit in
                try await service.accounts.mailProofLink(to: visit.account)
                return .seeOther(AccountPath.page.with("mailed", 1))
            },
            // Mail scanners open links, so opening it changes nothing.
            .get(AccountPath.proof) { visit in
                let form = FormView(
                    heading: "Confirm your address",
                    intro: "You then get mail, and the roles that wait for \(visit.account.email).",
                    action: AccountPath.proof.with("code", visit.values["code"]), csrf: visit.session.csrfToken,
                    groups: [],
                    submit: "Confirm address", cancelHref: AccountPath.page)
                return .page(PageView(form, at: .account))
            },
            .post(AccountPath.proof) { visit in
                _ = try await service.accounts.proveAddress(code: visit.values["code"], of: visit.account)
                return .seeOther(AccountPath.page, .saved)
            },
        ]
    }
}
