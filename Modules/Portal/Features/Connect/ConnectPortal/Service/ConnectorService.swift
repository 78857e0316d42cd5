// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import HTTPCalls
internal import PortalAPI
internal import PortalService
internal import Settings
internal import Tenancy

/// The Kafka Connect workers of tenants, and their connectors.
struct ConnectorService: SubjectService {
    let context: ServiceContext
    @Given var applicationService: ApplicationService
    @Given var grantService: GrantService
    @Given var requestService: RequestService
    @Given var sinkService: SinkService
    @Given var tenantService: TenantService
    /// Those that the platform lets connectors reach.
    let namedHosts: [String]

    // MARK: Workers

    func worker(of tenant: String, in environment: String?, for account: Account) async throws -> WorkerEntry? {
        let environment = try await context.environmentName(environment)
        return try await store.read { rows in
            try rows.tenant(tenant, for: account, as: .viewer)
            return try rows.connectors.worker(of: tenant, in: environment).map { try rows.connectors.entry(of: $0) }
        }
    }

    /// Does not call the worker, which a deployment may start later.
    func register(
        _ asked: WorkerRegistration, for tenant: String, in environment: String?, by account: Account
    ) async throws -> WorkerEntry {
        try account.checkIsPlatformAdmin()
        let environment = try self.environment(environment)
        let worker = try asked.worker(of: tenant, in: environment.name)
        guard (try? ConnectClient(worker, clock: clock)) != nil else {
            throw TenancyRefusal.invalid(field: "ca", "has to have certificates in PEM", validValue: "")
        }
        let leftBehind = try await store.read { rows in
            // A registration that would be refused must end no key.
            var draft = Draft(rows, at: rows.now)
            _ = try draft.connectors.register(worker, password: filled(asked.password), by: account)
            return try rows.connectors.keysLeftBehind(by: worker, at: rows.now)
        }
        if !leftBehind.isEmpty { try ConnectorLoss.keys.require(among: asked.accept ?? []) }
        for application in leftBehind {
            try await applicationService.revokeKey(of: application.user, in: environment.name, by: account)
        }
        return try await store.change {
            guard try $0.connectors.keysLeftBehind(by: worker, at: $0.now).isEmpty else {
                throw TenancyRefusal.conflict(.outdated, "the former worker has got a new key meanwhile: try again")
            }
            let stored = try $0.connectors.register(worker, password: filled(asked.password), by: account)
            return try $0.connectors.entry(of: stored)
        }
    }

    func unregisterWorker(of tenant: String, in environment: String?, by account: Account) async throws {
        let environment = try await context.environmentName(environment)
        try await store.change { try $0.connectors.unregisterWorker(of: tenant, in: environment, by: account) }
    }

    /// Asks the worker for the plug-ins that the team may use.
    func plugins(of tenant: String, in environment: String?, for account: Account) async throws
        -> [ConnectorPlugin]
    {
        let environment = try self.environment(environment).name
        let worker = try await store.read {
            try $0.connectors.worker(of: tenant, in: environment, for: account, as: .developer)
        }
        return try await ConnectClient(worker, clock: clock, within: .question).plugins()
            .filter { ConnectorPolicy.allows(class: $0.className) }
    }

    // MARK: Connectors, as the rows have them

    func list(of tenant: String, in environment: String?, for account: Account) async throws -> [ConnectorEntry] {
        let environment = try await context.environmentName(environment)
        return try await store.read {
            try $0.tenant(tenant, for: account, as: .viewer)
            return try $0.connectors.entries(of: tenant, in: environment)
        }
    }

    func entry(_ name: String, of tenant: String, in environment: String?, for account: Account) async throws
        -> ConnectorEntry
    {
        // Another worker of the team may have a connector of the same name.
        let named = try await list(of: tenant, in: environment, for: account).filter { $0.name == name }
        guard let entry = named.first(where: { $0.connector != nil }) ?? named.first else {
            throw TenancyRefusal.notFound("connector", name: name)
        }
        return entry
    }

    func connector(of application: ClientApplication) async throws -> Connector? {
        try await store.read { try $0.connectors.connector(of: application) }
    }
}

private func filled(_ text: String?) -> String? { text?.isEmpty == false ? text : nil }

extension WorkerRegistration {
    fileprivate func worker(of tenant: String, in environment: String) throws -> ConnectWorker {
        var worker = ConnectWorker(of: tenant, in: environment, url: try Self.base(of: url, "url"))
        worker.user = filled(user)
        worker.ca = filled(ca)
        worker.application = filled(application)
        worker.region = filled(region)
        worker.bootstrapServers = filled(bootstrapServers)
        worker.registryURL = try filled(registryUrl).map { try Self.base(of: $0, "registryUrl") }
        guard worker.ca?.contains("PRIVATE KEY") != true else {
            throw TenancyRefusal.invalid(field: "ca", "has a private key: give only certificates", validValue: "")
        }
        return worker
    }

    private static func base(of url: String, _ field: String) throws -> String {
        guard HTTPLocation(url) != nil, url.utf8.count <= 1_000, !url.contains(where: "?#".contains) else {
            throw TenancyRefusal.invalid(
                field: field, "has to be an http or https URL without a login or a query",
                validValue: "https://connect.example.com:8083")
        }
        return String(url.reversed().drop { $0 == "/" }.reversed())
    }
}
