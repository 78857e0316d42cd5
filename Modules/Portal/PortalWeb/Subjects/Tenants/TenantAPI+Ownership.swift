// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension TenantAPI {
    @RouteList var ownershipRoutes: [Route] {
        Route(TenantEndpoints.checkTenant, use: checkTenant)
            .offered(on: HomePath.start, by: "plan")
        Route(TenantEndpoints.deletedTenants) { call in
            OK(List(try call.page(of: await service.tenants.deletedTenants(for: call.account)), DeletedTenantView.init))
        }
        .offered(on: TenantPath.list, by: "tenant deleted")
        Route(TenantEndpoints.deletedTenant) { call in
            OK(DeletedTenantView(try await service.tenants.deletedTenant(call.path("name"), for: call.account)))
        }
        .offered(on: TenantPath.list, by: "tenant free")
        Route(TenantEndpoints.freeName) { call in
            try await service.tenants.freeName(call.path("name"), by: call.account)
            return Done()
        }
        .offered(on: TenantPath.freeName(":team"), by: "tenant free")
        Route(TenantEndpoints.accessRules) { try await accessRules($0, repairs: false) }.offered(
            on: PlatformPath.accessRules, by: "tenant rules")
        Route(TenantEndpoints.repairAccessRules) { try await accessRules($0, repairs: true) }.offered(
            on: PlatformPath.repairRules(of: ":team"), by: "tenant rules")
    }

    private func checkTenant(_ call: Call, _ new: NewTenant) async throws -> OK<TenantCheck> {
        func refused(_ field: String, _ rule: String, validValue: String = "") -> OK<TenantCheck> {
            OK(
                TenantCheck(violations: [
                    ViolationView(field: field, rule: rule, validValue: validValue, isNegotiable: false)
                ]))
        }
        do {
            let tenant = try await service.tenants.plannedTenant(
                new.name, costCentre: new.costCentre ?? "", contact: new.contact ?? "", by: call.account)
            return OK(TenantCheck(violations: [], quota: tenant.quota.map(Quota.init)))
        } catch TenancyRefusal.invalid(let field, let message, let validValue) {
            return refused(field, message, validValue: validValue)
        } catch TenancyRefusal.alreadyExists(_, let name) {
            return refused("name", "'\(name)' exists already")
        } catch TenancyRefusal.conflict(_, let message) {
            return refused("name", message)
        }
    }

    private func accessRules(_ call: Call, repairs: Bool) async throws -> OK<AccessRulesView> {
        let compared = try await service.tenants.accessRules(
            of: call.path("tenant"), in: call.query(.environment), repairs: repairs, for: call.account)
        return OK(AccessRulesView(applications: compared))
    }
}
