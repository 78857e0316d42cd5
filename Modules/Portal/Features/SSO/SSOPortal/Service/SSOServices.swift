// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import PortalService
internal import Settings

struct SSOServices: FeatureServices {
    let deviceLogins: DeviceLoginService
    let jwts: JWTService

    var tokenVerifier: (any TokenVerifier)? { jwts }

    static func check(_ settings: BrokerSettings) throws {
        _ = try TrustedIssuer.all(in: settings, runtime: nil, logger: Logger(label: "check"))
    }

    init(core: SelfService) throws {
        deviceLogins = DeviceLoginService(context: core.context, accountService: core.accounts)
        jwts = JWTService(
            context: core.context, accountService: core.accounts,
            issuers: try TrustedIssuer.all(
                in: core.settings, runtime: (core.environments[0].dataDirectory, core.clock), logger: core.logger))
    }
}

extension SelfService {
    var deviceLogins: DeviceLoginService { self[SSOServices.self].deviceLogins }
    var jwts: JWTService { self[SSOServices.self].jwts }
}
