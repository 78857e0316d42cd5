// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct TenantAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] { tenantRoutes + joiningRoutes + costCentreRoutes + ownershipRoutes }

    private var tenantRoutes: [Route] {
        [
            Route(TenantEndpoints.createTenant, use: createTenant)
                .offered(on: TenantPath.new, TenantPath.revive(":team"), HomePath.start, by: "tenant create"),
            Route(TenantEndpoints.tenants, use: tenants)
                .offered(on: TenantPath.list, by: "tenant list"),
            Route(TenantEndpoints.tenant, use: tenant)
                .offered(on: TenantPath.page(":team"), by: "tenant describe"),
            Route(TenantEndpoints.editTenant, use: editTenant)
                .offered(on: TenantPath.edit(":team"), by: "tenant alter"),
            Route(TenantEndpoints.deleteTenant, use: deleteTenant)
                .offered(on: TenantPath.delete(":team"), by: "tenant delete"),
            Route(TenantEndpoints.setQuota, use: setQuota)
                .offered(on: PlatformPath.quota(of: ":team"), by: "tenant quota"),
            Route(TenantEndpoints.defaultQuota, use: defaultQuota)
                .offered(on: AdminTab.teams.path, by: "tenant default-quota"),
            Route(TenantEndpoints.setDefaultQuota, use: setDefaultQuota)
                .offered(on: PlatformPath.defaultQuota, by: "tenant default-quota"),
            Route(TenantEndpoints.members, use: members)
                .offered(on: TenantPath.page(":team"), by: "tenant members"),
            Route(TenantEndpoints.setRole, use: setRole)
                .offered(on: TenantPath.members(of: ":team"), by: "tenant members"),
            Route(TenantEndpoints.removeMember, use: removeMember)
                .offered(on: TenantPath.removeMember(of: ":team"), by: "tenant members"),
        ]
    }

    // MARK: Tenants

    private func createTenant(_ call: Call, _ new: NewTenant) async throws -> Created<TenantView> {
        if let tenant = try await service.receipts.earlierDecision(Tenant.self) { return Created(TenantView(tenant)) }
        let tenant = try await service.tenants.create(
            new.name, costCentre: new.costCentre ?? "", contact: new.contact ?? "", by: call.account)
        return Created(TenantView(tenant))
    }

    private func tenants(_ call: Call) async throws -> OK<List<TenantView>> {
        OK(List(try call.page(of: await service.tenants.list(of: call.account)), TenantView.init))
    }

    private func tenant(_ call: Call) async throws -> OK<TenantView> {
        let tenant = try await service.tenants.tenant(call.path("tenant"), for: call.account)
        return OK(TenantView(tenant), version: try tenant.version())
    }

    private func editTenant(_ call: Call, _ edit: TenantEdit) async throws -> OK<TenantView> {
        let name = try call.path("tenant")
        call.requireVersion(of: Tenant.self, name)
        let tenant = try await service.tenants.update(
            name, costCentre: edit.costCentre, contact: edit.contact, by: call.account)
        return OK(TenantView(tenant), version: try tenant.version())
    }

    private func deleteTenant(_ call: Call) async throws -> Done {
        let name = try call.path("tenant")
        call.requireVersion(of: Tenant.self, name)
        try await service.tenants.delete(name, by: call.account)
        return Done()
    }

    private func setQuota(_ call: Call, _ quota: Quota) async throws -> Done {
        try await service.tenants.setQuota(TenantQuota(quota), of: call.path("tenant"), by: call.account)
        return Done()
    }

    private func defaultQuota(_ call: Call) async throws -> OK<Quota> {
        OK(Quota(try await service.tenants.defaultQuota() ?? TenantQuota()))
    }

    private func setDefaultQuota(_ call: Call, _ quota: Quota) async throws -> Done {
        try await service.tenants.setDefaultQuota(TenantQuota(quota), by: call.account)
        return Done()
    }

    // MARK: Members

    private func members(_ call: Call) async throws -> OK<List<MemberView>> {
        let members = try await service.tenants.members(of: call.path("tenant"), for: call.account)
        return OK(List(try call.page(of: members), MemberView.init))
    }

    private func setRole(_ call: Call, _ change: RoleChange) async throws -> Done {
        try await service.tenants.setRole(
            change.role, of: call.path("account"), in: call.path("tenant"), by: call.account)
        return Done()
    }

    private func removeMember(_ call: Call) async throws -> Done {
        try await service.tenants.setRole(nil, of: call.path("account"), in: call.path("tenant"), by: call.account)
        return Done()
    }
}

extension TenantQuota {
    fileprivate init(_ quota: Quota) {
        self.init(
            produced: quota.producedBytesPerSecond, consumed: quota.consumedBytesPerSecond, stored: quota.storedBytes,
            tiered: quota.tieredBytes, partitions: quota.partitions)
    }
}
