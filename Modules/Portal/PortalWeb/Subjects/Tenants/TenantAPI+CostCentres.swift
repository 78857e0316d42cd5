// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension TenantAPI {
    var costCentreRoutes: [Route] {
        [
            Route(TenantEndpoints.costCentres, use: costCentres)
                .offered(on: TenantPath.costCentres, by: "cost-centre list"),
            Route(TenantEndpoints.setCostCentre, use: setCostCentre)
                .offered(on: TenantPath.costCentres, by: "cost-centre set"),
            Route(TenantEndpoints.deleteCostCentre, use: deleteCostCentre)
                .offered(on: TenantPath.removeCostCentre, by: "cost-centre delete"),
        ]
    }

    private func costCentres(_ call: Call) async throws -> OK<List<CostCentreView>> {
        OK(List(try call.page(of: await service.tenants.costCentres()), CostCentreView.init))
    }

    private func setCostCentre(_ call: Call, _ edit: CostCentreEdit) async throws -> OK<CostCentreView> {
        OK(
            CostCentreView(
                try await service.tenants.setCostCentre(
                    call.path("code"), name: edit.name, state: edit.state, by: call.account)
            ))
    }

    private func deleteCostCentre(_ call: Call) async throws -> Done {
        try await service.tenants.deleteCostCentre(call.path("code"), by: call.account)
        return Done()
    }
}
