// SPDX-License-Identifier: Apache-2.0

internal import PortalService

struct AlertServices: FeatureServices {
    let alerts: AlertService

    init(core: SelfService) { alerts = AlertService(context: core.context, clientService: core.clients) }
}

extension SelfService {
    var alerts: AlertService { self[AlertServices.self].alerts }
}
