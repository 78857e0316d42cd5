// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct TeamTokenAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(TeamTokenEndpoints.list) { call in
            let tokens = try await service.teamTokens.list(of: call.path("tenant"), for: call.account)
            return OK(List(try call.page(of: tokens)) { TeamTokenView($0) })
        }
        .offered(on: TeamTokenPath.list(of: ":team"), by: "tenant token list")
        Route(TeamTokenEndpoints.create) { call, new in
            let (row, text) = try await service.teamTokens.create(
                new.name, of: call.path("tenant"), as: new.role, forSQL: new.sql == true, days: new.days,
                by: call.account)
            return Created(CreatedTeamToken(row, text: text))
        }
        .offered(on: TeamTokenPath.list(of: ":team"), by: "tenant token create")
        Route(TeamTokenEndpoints.rotate) { call, rotation in
            let (row, text) = try await service.teamTokens.rotate(
                call.path("token"), of: call.path("tenant"), days: rotation.days, by: call.account)
            return Created(CreatedTeamToken(row, text: text))
        }
        .offered(on: TeamTokenPath.rotate(":token", of: ":team"), by: "tenant token rotate")
        Route(TeamTokenEndpoints.revoke) { call in
            try await service.teamTokens.revoke(call.path("token"), of: call.path("tenant"), by: call.account)
            return Done()
        }
        .offered(on: TeamTokenPath.revoke(":token", of: ":team"), by: "tenant token revoke")
    }
}
