// SPDX-License-Identifier: Apache-2.0

package import Tenancy

extension SelfService {
    /// The applications of a tenant in all environments. Only members of the tenant may ask.
    package func applications(of tenant: String, for account: Account) async throws -> [ClientApplication] {
        try await store.read {
            try $0.tenant(tenant, for: account, as: .viewer)
            return try $0.all(ClientApplication.self, where: "tenant", is: tenant)
        }
    }

    /// Creates an application with a key. The portal returns the password once and does not store it.
    ///
    /// - Returns: the application, and what its client needs, by Kafka's names of the settings.
    package func createApplication(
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
    package func rotateKey(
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
    package func revokeKey(of user: String, in environment: String? = nil, by account: Account) async throws {
        let environment = try self.environment(environment)
        let application = try await store.read {
            try $0.application(user, in: environment.name, for: account, as: .developer)
        }
        try await environment.takeKey(from: application)
        try await store.change { try $0.noteKey(of: application, isSet: false) }
    }

    package func deleteApplication(_ user: String, in environment: String? = nil, by account: Account) async throws {
        let environment = try self.environment(environment)
        let application = try await store.change {
            try $0.deleteApplication(user, in: environment.name, by: account)
        }
        try await provisioner.settle(application)
    }

    /// - Parameter user: `tenant.name`.
    package func application(
        _ user: String, in environment: String?, for account: Account
    ) async throws -> ClientApplication {
        let environment = try self.environment(environment)
        return try await store.read { try $0.application(user, in: environment.name, for: account, as: .viewer) }
    }

    /// The applications of all tenants that the account belongs to, except those that are being deleted.
    package func applications(in environment: String, ofTenantsOf account: Account) async throws -> [ClientApplication]
    {
        try await store.read { rows in
            try rows.all(Member.self, where: "account", is: account.email).flatMap { member in
                try rows.all(ClientApplication.self, where: "tenant", is: member.tenant)
            }.filter { $0.environment == environment && $0.state != .removing }
        }
    }

    /// The access that an application has to the topics of other tenants.
    package func grants(of application: ClientApplication) async throws -> [TopicAccess] {
        try await store.read { rows in
            try rows.all(TopicAccess.self, where: "application", is: application.user)
                .filter { $0.environment == application.environment && $0.state != .removing }
        }
    }

    /// The first of the account's applications that may use the topic, and what it may do; nil if none may.
    package func firstUser(
        of topic: OwnedTopic, for account: Account
    ) async throws -> (user: String, operations: [TopicAccess.Operation])? {
        try await store.read { rows in
            for member in try rows.all(Member.self, where: "account", is: account.email) {
                let applications = try rows.all(ClientApplication.self, where: "tenant", is: member.tenant)
                    .filter { $0.environment == topic.environment && $0.state == .ready }
                if member.tenant == topic.tenant, let first = applications.first {
                    return (first.user, [.write, .read])
                }
                for application in applications {
                    let access = try rows.all(TopicAccess.self, where: "application", is: application.user)
                        .filter { $0.topic == topic.name && $0.environment == topic.environment && $0.state == .ready }
                    if !access.isEmpty { return (application.user, access.map(\.operation)) }
                }
            }
            return nil
        }
    }
}
