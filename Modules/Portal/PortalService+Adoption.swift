// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import PortalAPI
internal import Tenancy
internal import WireProtocol

// MARK: Topics that were made without the portal

extension PortalService {
    /// Adds such a topic to the catalogue on first access. Otherwise the worker adds it within half a minute.
    func catalog(_ name: String, in environment: ClusterEnvironment) async throws {
        let known = try await store.read { try $0.find(OwnedTopic.self, OwnedTopic.id(environment.name, name)) }
        guard known == nil, !name.hasPrefix("_"), let topic = try? await environment.admin.describeTopic(name) else {
            return
        }
        let owner = topic.configs.first { $0.name == "myelin.owner" }?.value
        try await store.change { try $0.catalogTopic(name, owner: owner, in: environment.name) }
    }

    /// Assigns an existing topic to a tenant. Only platform administrators may do this.
    func adoptTopic(
        _ name: String, of tenant: String, in environment: String? = nil, by account: Account
    ) async throws -> OwnedTopic {
        let found = try await topic(name, in: environment, for: account).topic
        return try await store.change {
            try $0.adoptTopic(
                name, of: tenant, in: found.environment, description: found.description, by: account)
        }
    }

    /// The rules that an edit of a topic would break.
    func violations(
        of edit: TopicEdit, to name: String, in environment: String? = nil, by account: Account
    ) async throws -> [TopicViolation] {
        let environment = try self.environment(environment)
        do {
            try await store.read {
                var draft = Draft($0, at: .now)
                let topic = try draft.updateTopic(name, in: environment.name, edit, by: account)
                try $0.checkDeadLetterTopic(in: edit.settings, of: topic)
            }
            try await environment.check(edit, of: name)
            return []
        } catch let refusal as TenancyRefusal {
            guard let violation = TopicViolation(refusal) else { throw refusal }
            return [violation]
        }
    }
}
