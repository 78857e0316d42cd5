// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

// One-time links: for a forgotten password, an invitation, and the proof of an address.
extension AccountAPI {
    @RouteList var linkRoutes: [Route] {
        Route(AccountEndpoints.addPerson) { call, new in
            let link = try await service.accounts.add(name: new.name, email: new.email, by: call.account)
            return Created(NewLink(link, to: AccountPath.resetPassword, at: call.origin))
        }
        .offered(on: AccountPath.list, by: "portal add")
        Route(AccountEndpoints.makePasswordLink) { call in
            let link = try await service.accounts.makePasswordLink(for: call.path("account"), by: call.account)
            return Created(NewLink(link, to: AccountPath.resetPassword, at: call.origin))
        }
        .offered(on: AccountPath.passwordLink(of: ":account"), by: "portal password-link")
        Route(AccountEndpoints.requestPasswordLink) { call, forgotten in
            try await service.accounts.requestPasswordLink(for: forgotten.email, from: call.host)
            return Done()
        }
        .offered(on: AccountPath.forgottenPassword, by: "portal forgot-password")
        Route(AccountEndpoints.resetPassword) { call, reset in
            _ = try await service.accounts.resetPassword(code: reset.code, to: reset.newPassword)
            return Done()
        }
        .offered(on: AccountPath.resetPassword, by: "portal reset-password")
        Route(AccountEndpoints.makeInvitationLink) { call in
            let link = try await service.accounts.makeInvitationLink(
                for: call.path("account"), to: call.path("tenant"), by: call.account)
            var shown = NewLink(link, to: AccountPath.invitation, at: call.origin)
            shown.advice = service.accounts.adviceToInvitees
            return Created(shown)
        }
        .offered(on: AccountPath.invitationLink(":team"), by: "portal invite")
        Route(AccountEndpoints.mailInvitation) { call in
            try await service.accounts.mailInvitation(
                for: call.path("account"), to: call.path("tenant"), by: call.account)
            return Done()
        }
        .offered(on: AccountPath.invitationMail(":team"), by: "portal invite")
        Route(AccountEndpoints.accept) { call, link in
            let invitation = try await service.accounts.acceptInvitation(code: link.code, by: call.account)
            return Created(Membership(tenant: invitation.tenant, role: invitation.role))
        }
        .offered(on: AccountPath.invitation, by: "portal accept")
        Route(AccountEndpoints.mailProofLink) { call in
            try await service.accounts.mailProofLink(to: call.account)
            return Done()
        }
        .offered(on: AccountPath.proofMail, by: "portal prove")
        Route(AccountEndpoints.makeProofLink) { call in
            let link = try await service.accounts.makeProofLink(for: call.path("account"), by: call.account)
            return Created(NewLink(link, to: AccountPath.proof, at: call.origin))
        }
        .offered(on: AccountPath.proofLink(of: ":account"), by: "portal verification-link")
        Route(AccountEndpoints.prove) { call, link in
            _ = try await service.accounts.proveAddress(code: link.code, of: call.account)
            return Done()
        }
        .offered(on: AccountPath.proof, by: "portal prove")
    }
}

extension NewLink {
    init(_ link: FreshLink, to page: PagePath, at origin: String) {
        self.init(url: "\(origin)\(page.with("code", link.code))", code: link.code, expires: Moment(link.expiresAt))
    }
}
