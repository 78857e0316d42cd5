// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy

extension PortalService {
    /// The applications of a tenant in all environments. Only members of the tenant may ask.
    func applications(of tenant: String, for account: Account) async throws -> [ClientApplication] {
        try await store.read {
            try $0.tenant(tenant, for: account, as: .viewer)
            return try $0.all(ClientApplication.self, where: "tenant", is: tenant)
        }
    }

    /// Creates an application with a key. The portal returns the password once and does not store it.
    ///
    /// - Returns: the application, and what its client needs, by Kafka's names of the settings.
    func createApplication(
        _ name: String, of tenant: String, in environment: String? = nil, by account: Account
    ) async throws -> (application: ClientApplication, clientConfig: [String: String]) {
        let environment = try self.environment(environment)
        // Fail before storing anything if the cluster has no SASL listener.
        _ = try await environment.clientEndpoint()
        let application = try await store.change {
            try $0.createApplication(name, of: tenant, in: environment.name, by: account)
        }
        return (application, try await giveKey(to: try await provisioner.settled(application), in: environment))
    }

    /// Replaces the password of an application. The old password stops working.
    func rotateKey(
        of user: String, in environment: String? = nil, by account: Account
    ) async throws -> [String: String] {
        let environment = try self.environment(environment)
        let application = try await store.read {
            try $0.application(user, in: environment.name, for: account, as: .developer)
        }
        return try await giveKey(to: application, in: environment)
    }

    private func giveKey(
        to application: ClientApplication, in environment: ClusterEnvironment
    ) async throws -> [String: String] {
        let config = try await environment.giveKey(to: application, password: Secret.random(count: 32))
        do {
            try await store.change { try $0.noteKey(of: application, isSet: true) }
        } catch let refusal as TenancyRefusal {
            // The application was deleted meanwhile, and the deletion may have run before the password was set.
            try await environment.takeKey(from: application)
            throw refusal
        }
        return config
    }

    /// Takes the password of an application away: it can do nothing until it gets a new one.
    func revokeKey(of user: String, in environment: String? = nil, by account: Account) async throws {
        let environment = try self.environment(environment)
        let application = try await store.read {
            try $0.application(user, in: environment.name, for: account, as: .developer)
        }
        try await environment.takeKey(from: application)
        try await store.change { try $0.noteKey(of: application, isSet: false) }
    }

    func deleteApplication(_ user: String, in environment: String? = nil, by account: Account) async throws {
        let environment = try self.environment(environment)
        let application = try await store.change {
            try $0.deleteApplication(user, in: environment.name, by: account)
        }
        try await provisioner.settle(application)
    }
}
