// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

/// A link that was just made, for its maker to pass on.
struct LinkPage: PageContent {
    static let template = Template("link", PackageResources.link_mustache)

    let heading, url, until: String
    /// What the link lets its holder do.
    let power: String
    let backHref: PagePath

    func answer(at place: PageView.Place) -> PageAnswer { .page(PageView(heading, at: place, self)) }
}

extension LinkPage {
    init(_ heading: String, _ link: FreshLink, to page: PagePath, at origin: String, power: String, back: PagePath) {
        self.init(
            heading: heading, url: NewLink(link, to: page, at: origin).url, until: Words.date(link.expiresAt),
            power: power, backHref: back)
    }
}

extension PortalPages {
    var invitationPages: [PageRoute] {
        [
            .post(.invitationLink(":team")) { visit in
                let team = try visit.part("team")
                let link = try await service.makeInvitationLink(for: visit.values["email"], to: team, by: visit.account)
                return LinkPage(
                    "An invitation to the team \(team)", link, to: .invitation, at: visit.origin,
                    power: "Whoever opens it, signed in as \(link.email), joins the team.", back: .team(team)
                ).answer(at: .teams)
            },
            .get(.invitation) { visit in
                let code = visit.values["code"]
                let invitation = try await service.invitation(code: code, for: visit.account)
                let form = FormView(
                    heading: "Join the team \(invitation.tenant)",
                    intro: "The team invites you as \(invitation.role.name).",
                    action: PagePath.invitation.with("code", code), csrf: visit.session.csrfToken, groups: [],
                    submit: "Join the team", cancelHref: .home)
                return .page(PageView(form, at: .teams))
            },
            .post(.invitation) { visit in
                let invitation = try await service.acceptInvitation(code: visit.values["code"], by: visit.account)
                return .seeOther(.team(invitation.tenant))
            },
        ]
    }
}
