// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import Tenancy

extension ApplicationService {
    /// Creates an application that can only write one topic, with a key.
    package func create(
        _ name: String, of tenant: String, in environment: String?, sender: Sender, by account: Account
    ) async throws -> ReadySettings {
        let environment = try self.environment(environment)
        try await tenantService.claimName(of: tenant, in: environment, by: account)
        _ = try await environment.clientEndpoint()
        try await provisioner.catalog(sender.topic, in: environment)
        let application = try await store.change {
            try $0.applications.create(name, of: tenant, in: environment.name, sender: sender, by: account)
        }
        return try await issueFirstKey(to: application, by: account)
    }

    /// The topic of a sender; nil if it was deleted.
    package func topic(of application: ClientApplication) async throws -> OwnedTopic? {
        guard let name = application.sender?.topic else { return nil }
        return try await store.read { try $0.find(OwnedTopic.self, OwnedTopic.id(application.environment, name)) }
    }

    /// Makes the secret that a service has chosen a key of its sender. The portal neither stores nor returns it.
    ///
    /// - Parameter keepsPresent: Whether the present key goes on working, as it must while a service changes secrets.
    package func setSecret(
        _ secret: String, of user: String, in environment: String?, keepsPresent: Bool, by account: Account
    ) async throws -> ClientApplication {
        let application = try await keyHolder(user, in: environment, for: account)
        guard try application.sender?.webhookSecret(secret) != nil else {
            throw TenancyRefusal.conflict(
                .wrongState, "application '\(user)' takes no signed webhooks: create a sender with a signature")
        }
        let key = keepsPresent ? try application.additionalKey() : application.replacementKey
        return try await issue(key, as: secret, to: application, by: account).application
    }
}

extension ClientApplication {
    /// With it, 32 letters and digits are a valid secret of the application's scheme.
    var keyPrefix: String { sender?.signature == .standardWebhooks ? WebhookSecret.standardPrefix : "" }
}
