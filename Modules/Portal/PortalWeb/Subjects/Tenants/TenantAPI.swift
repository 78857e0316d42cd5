// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct TenantAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] { tenantRoutes + joiningRoutes + costCentreRoutes + ownershipRoutes }

    @RouteList private var tenantRoutes: [Route] {
        Route(TenantEndpoints.createTenant) { call, new in
            if let tenant = try await service.receipts.earlierDecision(Tenant.self) {
                return Created(TenantView(tenant))
            }
            let tenant = try await service.tenants.create(
                new.name, costCentre: new.costCentre ?? "", contact: new.contact ?? "", by: call.account)
            return Created(TenantView(tenant))
        }
        .offered(on: TenantPath.new, TenantPath.revive(":team"), HomePath.start, by: "tenant create")
        Route(TenantEndpoints.tenants) { call in
            OK(List(try call.page(of: await service.tenants.list(of: call.account)), TenantView.init))
        }
        .offered(on: TenantPath.list, by: "tenant list")
        Route(TenantEndpoints.tenant) { call in
            let tenant = try await service.tenants.tenant(call.path("tenant"), for: call.account)
            return OK(TenantView(tenant), version: try tenant.version())
        }
        .offered(on: TenantPath.page(":team"), by: "tenant describe")
        Route(TenantEndpoints.editTenant) { call, edit in
            let name = try call.path("tenant")
            call.requireVersion(of: Tenant.self, name)
            let tenant = try await service.tenants.update(
                name, costCentre: edit.costCentre, contact: edit.contact, by: call.account)
            return OK(TenantView(tenant), version: try tenant.version())
        }
        .offered(on: TenantPath.edit(":team"), by: "tenant alter")
        Route(TenantEndpoints.deleteTenant) { call in
            let name = try call.path("tenant")
            call.requireVersion(of: Tenant.self, name)
            try await service.tenants.delete(name, by: call.account)
            return Done()
        }
        .offered(on: TenantPath.delete(":team"), by: "tenant delete")
        Route(TenantEndpoints.setQuota) { call, quota in
            try await service.tenants.setQuota(TenantQuota(quota), of: call.path("tenant"), by: call.account)
            return Done()
        }
        .offered(on: PlatformPath.quota(of: ":team"), by: "tenant quota")
        Route(TenantEndpoints.defaultQuota) { call in
            OK(Quota(try await service.tenants.defaultQuota() ?? TenantQuota()))
        }
        .offered(on: PlatformPath.quotas, by: "tenant default-quota")
        Route(TenantEndpoints.setDefaultQuota) { call, quota in
            try await service.tenants.setDefaultQuota(TenantQuota(quota), by: call.account)
            return Done()
        }
        .offered(on: PlatformPath.defaultQuota, by: "tenant default-quota")
        Route(TenantEndpoints.members) { call in
            let members = try await service.tenants.members(of: call.path("tenant"), for: call.account)
            return OK(List(try call.page(of: members), MemberView.init))
        }
        .offered(on: TenantPath.page(":team"), by: "tenant members")
        Route(TenantEndpoints.setRole) { call, change in
            try await service.tenants.setRole(
                change.role, of: call.path("account"), in: call.path("tenant"), by: call.account)
            return Done()
        }
        .offered(on: TenantPath.members(of: ":team"), by: "tenant members")
        Route(TenantEndpoints.removeMember) { call in
            try await service.tenants.setRole(nil, of: call.path("account"), in: call.path("tenant"), by: call.account)
            return Done()
        }
        .offered(on: TenantPath.removeMember(of: ":team"), by: "tenant members")
    }
}

extension TenantQuota {
    fileprivate init(_ quota: Quota) {
        self.init(
            produced: quota.producedBytesPerSecond, consumed: quota.consumedBytesPerSecond, stored: quota.storedBytes,
            tiered: quota.tieredBytes, partitions: quota.partitions)
    }
}
