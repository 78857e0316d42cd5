// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import ServiceSettings
internal import Settings
internal import Tenancy

struct ConnectServices: FeatureServices {
    let connectors: ConnectorService
    let captures: CaptureService

    init(core: SelfService) {
        connectors = ConnectorService(
            context: core.context, applicationService: core.applications, grantService: core.grants,
            requestService: core.requests, sinkService: core.sinks, tenantService: core.tenants,
            namedHosts: core.settings[.portalConnectorHosts])
        captures = CaptureService(context: core.context, connectorService: connectors, lakeService: core.lake)
    }
}

extension SelfService {
    var connectors: ConnectorService { self[ConnectServices.self].connectors }
    var captures: CaptureService { self[ConnectServices.self].captures }
}
