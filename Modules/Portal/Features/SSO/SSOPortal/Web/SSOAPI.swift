// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

struct SSOAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(SSOEndpoints.beginLogin) { call, wish in
            let (login, deviceCode) = try await service.deviceLogins.begin(wish, from: call.host)
            return Created(
                DeviceLoginView(
                    url: "\(call.origin)\(SSOPath.device)", userCode: login.userCode, deviceCode: deviceCode,
                    intervalSeconds: DeviceLoginService.pollSeconds, lifeSeconds: DeviceLogin.lifeMinutes * 60))
        }
        .offered(on: SSOPath.device, by: "portal login", "portal token")
        Route(SSOEndpoints.pollLogin) { call, poll in
            let result = try await service.deviceLogins.collect(poll.deviceCode, from: call.host)
            return OK(DeviceLoginResult(token: result?.token, email: result?.account.email))
        }
        .offered(on: SSOPath.approve, SSOPath.deny, by: "portal login", "portal token")
        Route(SSOEndpoints.bind) { call, binding in
            Created(TeamTokenView(try await service.jwts.bind(binding, to: call.path("tenant"), by: call.account)))
        }
        .offered(on: SSOPath.bind(to: ":team"), by: "tenant token bind")
    }
}
