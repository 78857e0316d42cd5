// SPDX-License-Identifier: Apache-2.0

internal import AlertsModel
internal import PortalService
internal import Tenancy

/// The alert rules of teams.
struct AlertService: SubjectService {
    let context: ServiceContext
    @Given var clientService: ClientService

    func address(_ name: String, of tenant: String, in environment: String?) throws -> AlertAddress {
        AlertAddress(name, of: tenant, in: try self.environment(environment).name)
    }

    /// Sorted by name.
    ///
    /// - Parameter tenant: Nil for all that the account may see.
    func rules(of tenant: String?, in environment: String?, for account: Account) async throws -> [AlertRule] {
        let environment = try self.environment(environment).name
        return try await store.read { rows in
            if let tenant { try rows.tenant(tenant, for: account, as: .viewer) }
            let teams: [String?] =
                tenant != nil || account.isPlatformAdmin ? [tenant] : try rows.tenantNames(of: account).sorted()
            return try teams.flatMap { try rows.alerts.list(of: $0, in: environment) }
        }
    }

    /// - Parameter rules: Of one environment. The caller checks access.
    func views(of rules: [AlertRule]) async throws -> [AlertView] {
        guard let first = rules.first else { return [] }
        let readings = try await readings(of: rules, in: environment(first.environment))
        return try await store.read { rows in
            try zip(rules, readings).map { rule, reading in
                let webhook = try rule.terms.webhook.flatMap { try rows.deliveries.webhook(named: $0, of: rule.tenant) }
                return AlertView(rule, reading, hasWebhook: webhook != nil)
            }
        }
    }

    func show(_ address: AlertAddress, for account: Account) async throws -> AlertView {
        try await views(of: [store.read { try $0.alerts.rule(at: address, for: account, as: .viewer) }])[0]
    }

    func create(_ address: AlertAddress, _ terms: AlertEdit, by account: Account) async throws -> AlertView {
        try await views(of: [store.change { try $0.alerts.create(address, terms, by: account) }])[0]
    }

    func edit(_ address: AlertAddress, _ edit: AlertEdit, by account: Account) async throws -> AlertView {
        try await views(of: [store.change { try $0.alerts.edit(address, edit, by: account) }])[0]
    }

    func delete(_ address: AlertAddress, by account: Account) async throws {
        try await store.change { try $0.alerts.delete(address, by: account) }
    }
}
