// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import Tenancy

extension PortalService {
    /// The tenants that the account belongs to, sorted by name.
    func tenants(of account: Account) async throws -> [Tenant] {
        try await store.read { rows in
            try rows.all(Member.self, where: "account", is: account.email).compactMap {
                try rows.find(Tenant.self, $0.tenant)
            }
        }
    }

    func tenant(_ name: String, for account: Account) async throws -> Tenant {
        try await store.read { try $0.tenant(name, for: account, as: .viewer) }
    }

    func updateTenant(
        _ name: String, costCentre: String?, contact: String?, by account: Account
    ) async throws -> Tenant {
        try await store.change {
            try $0.updateTenant(name, costCentre: costCentre, contact: contact, by: account)
        }
    }

    func deleteTenant(_ name: String, by account: Account) async throws {
        try await store.change { draft in
            // The ledger must know the tenant before it goes, and then that it has gone, for its last statement.
            try draft.notePayer(name)
            try draft.deleteTenant(name, by: account)
            try draft.notePayer(name)
        }
    }

    /// - Parameter user: `tenant.name`.
    func application(
        _ user: String, in environment: String?, for account: Account
    ) async throws -> ClientApplication {
        let environment = try self.environment(environment)
        return try await store.read { try $0.application(user, in: environment.name, for: account, as: .viewer) }
    }

    /// A request, and whether it waits for the account's decision.
    func request(_ id: String, for account: Account) async throws -> (request: ApprovalRequest, isMine: Bool) {
        try await store.read {
            guard let request = try $0.find(ApprovalRequest.self, id), try $0.sees(request, account) else {
                throw TenancyRefusal.notFound("request", name: id)
            }
            return (request, try $0.awaits(account, request))
        }
    }

    /// The requests that the account or its tenants made and those that it decides on, newest first. `isMine` says
    /// whether a request waits for the account's decision.
    ///
    /// - Parameter tenant: Limits the list to the requests of this tenant.
    func requestsToShow(
        of tenant: String? = nil, for account: Account
    ) async throws -> [(request: ApprovalRequest, isMine: Bool)] {
        try await store.read { rows in
            let requests = try tenant.map { tenant in
                try rows.tenant(tenant, for: account, as: .viewer)
                return try rows.all(ApprovalRequest.self, where: "tenant", is: tenant)
            }
            return try (requests ?? rows.requests(for: account)).map { ($0, try rows.awaits(account, $0)) }
        }
    }
}

extension Rows {
    fileprivate func awaits(_ account: Account, _ request: ApprovalRequest) throws -> Bool {
        try request.state == .open && decides(request, account)
    }
}
