// SPDX-License-Identifier: Apache-2.0

package import Tenancy

extension TopicService {
    package func delete(_ name: String, in environment: String? = nil, by account: Account) async throws {
        let environment = try await context.environmentName(environment)
        try await termsService.admit(.deleteTopic(name), in: environment, by: account)
        let remains = try await self.remains(of: name, in: environment, for: account)
        let topic = try await store.change { draft in
            guard remains.mayBeTiered else { return try draft.topics.delete(name, in: environment, by: account) }
            return try draft.topics.deleteTieredTopic(name, in: environment, schemas: remains.schemas, by: account)
        }
        try await provisioner.settle(topic)
    }

    /// What a restore would need of a topic that is about to be deleted. The cluster uploads its records by itself.
    ///
    /// - Throws: A conflict if the cluster is going to refuse the deletion for good.
    private func remains(
        of name: String, in place: String, for account: Account
    ) async throws -> (mayBeTiered: Bool, schemas: String?) {
        // Without the row or the role, the deletion itself gives the answer.
        let topic = try await store.read { try? $0.topics.ownedTopic(name, in: place, for: account, as: .admin) }
        guard let topic, let environment = environments.first(where: { $0.name == place }) else { return (false, nil) }
        try await environment.topics.requireDeletable(of: name)
        do {
            try environment.requireAnswers()
            let live = try await environment.within(.topicNews) {
                try await environment.topics.describe(name, readers: false)
            }
            guard live.tier != nil else { return (false, nil) }
        } catch {
            // The deletion is noted for later, as for any topic whose cluster is away.
            return (true, nil)
        }
        // A restore finds the row by the topic's id, which the row of a new topic may still lack.
        if topic.topicID == nil { try await provisioner.lookAgain(at: name, in: environment) }
        return (true, try await environment.schemas.schemas(of: name))
    }
}
