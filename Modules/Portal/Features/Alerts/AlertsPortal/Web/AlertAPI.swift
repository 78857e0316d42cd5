// SPDX-License-Identifier: Apache-2.0

internal import AlertsModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

struct AlertAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(AlertEndpoints.list) { call in
            let rules = try await service.alerts.rules(
                of: call.path("tenant"), in: call.query(.environment), for: call.account)
            let views = try await service.alerts.views(of: rules)
            return OK(List(try call.page(of: views)) { $0 })
        }
        .offered(on: AlertPath.list, by: "alert list")
        Route(AlertEndpoints.show) { call in
            OK(try await service.alerts.show(address(in: call), for: call.account))
        }
        .offered(on: AlertPath.page(":alert", of: ":team"), by: "alert show")
        Route(AlertEndpoints.create) { call, new in
            Created(try await service.alerts.create(address(new.name, in: call), new.edit, by: call.account))
        }
        .offered(on: AlertPath.new, by: "alert create")
        Route(AlertEndpoints.edit) { call, edit in
            OK(try await service.alerts.edit(address(in: call), edit, by: call.account))
        }
        .offered(on: AlertPath.page(":alert", of: ":team"), by: "alert edit")
        Route(AlertEndpoints.delete) { call in
            try await service.alerts.delete(address(in: call), by: call.account)
            return Done()
        }
        .offered(on: AlertPath.delete(":alert", of: ":team"), by: "alert delete")
    }

    private func address(_ name: String? = nil, in call: Call) throws -> AlertAddress {
        try service.alerts.address(name ?? call.path("alert"), of: call.path("tenant"), in: call.query(.environment))
    }
}
