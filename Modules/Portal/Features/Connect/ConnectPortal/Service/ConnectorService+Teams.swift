// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalService
internal import RowStore
internal import Tenancy

/// A tenant's worker and connectors in one environment.
struct TeamConnectors: Sendable {
    let tenant, environment: String
    let role: TenantRole
    let worker: WorkerEntry?
    let entries: [ConnectorEntry]

    fileprivate init(_ tenant: String, in environment: String, for account: Account, _ rows: StoredRows) throws {
        try rows.tenant(tenant, for: account, as: .viewer)
        self.tenant = tenant
        self.environment = environment
        role = try rows.role(of: account, in: tenant) ?? .viewer
        worker = try rows.connectors.worker(of: tenant, in: environment).map { try rows.connectors.entry(of: $0) }
        entries = try rows.connectors.entries(of: tenant, in: environment)
    }
}

extension ConnectorService {
    func team(_ tenant: String, in environment: String?, for account: Account) async throws -> TeamConnectors {
        let environment = try await context.environmentName(environment)
        return try await store.read { try TeamConnectors(tenant, in: environment, for: account, $0) }
    }

    /// The account's tenants whose names contain `word`. A platform administrator gets all, first those with a worker.
    func teams(
        matching word: String, in environment: String?, from start: Int, atMost count: Int, for account: Account
    ) async throws -> Page<TeamConnectors> {
        let environment = try await context.environmentName(environment)
        return try await store.read { rows in
            var names = try rows.tenantNames(of: account).sorted()
            if account.isPlatformAdmin {
                let workers = Set(try rows.rows.ids(ConnectWorker.kind))
                let groups = Dictionary(grouping: try rows.rows.ids(Tenant.kind)) {
                    workers.contains(ConnectWorker.id(environment, $0))
                }
                names = groups[true, default: []] + groups[false, default: []]
            }
            let rest = names.filter { word.isEmpty || $0.contains(word) }.dropFirst(start)
            return Page(
                items: try rest.prefix(count).map { try TeamConnectors($0, in: environment, for: account, rows) },
                next: rest.count > count ? start + count : nil)
        }
    }
}
