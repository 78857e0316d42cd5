// SPDX-License-Identifier: Apache-2.0

internal import Logging
package import Tenancy
internal import WireProtocol

// MARK: Topics that were made without the portal

extension TopicService {
    /// Assigns an existing topic to a tenant, and moves the rights to it. Only platform administrators may do this.
    package func adopt(
        _ name: String, of tenant: String, in environment: String? = nil, by account: Account
    ) async throws -> OwnedTopic {
        let environment = try self.environment(environment)
        try await provisioner.lookAgain(at: name, in: environment)
        let topic = try await store.change { draft in
            guard let found = try draft.find(OwnedTopic.self, OwnedTopic.id(environment.name, name)) else {
                throw TenancyRefusal.notFound("topic", name: name)
            }
            return try draft.topics.adopt(
                name, of: tenant.lowercased(), in: environment.name, description: found.description, by: account)
        }
        try await settleOwner(of: topic, in: environment)
        for product in try await store.read({ try $0.products.list(ofTopic: name, in: environment.name) }) {
            try await termsService.review(product, by: account)
        }
        return topic
    }

    /// Gives the rights to a topic to the applications of the tenant that its row names.
    func settleOwner(of topic: OwnedTopic, in environment: ClusterEnvironment) async throws {
        do {
            try await provisioner.reserve(teams: [], topics: [topic.name], in: environment)
            try await provisioner.settleAccess(
                AccessScope(environment: environment.name, topic: topic.name), in: environment)
            try await label(topic, in: environment)
        } catch let error as RPCError {
            throw ClusterTrouble.delayed(environment: environment.name, because: "\(error)")
        }
    }

    /// Sets `myelin.owner`. Only policies read it, so one that forbids the value does not stop the change of owner.
    private func label(_ topic: OwnedTopic, in environment: ClusterEnvironment) async throws(RPCError) {
        do throws(RPCError) {
            try await environment.topics.adjust(topic.name, partitionCount: 0, ["myelin.owner": topic.tenant])
        } catch {
            guard [.invalidRequest, .refused].contains(error.code) else { throw error }
            logger.warning("topic '\(topic.name)' keeps its setting myelin.owner: \(error.message)")
        }
    }

    /// The rules that an edit of a topic would break, and if there are none, the protection that it would take away.
    package func check(
        _ edit: TopicEdit, of name: String, in environment: String? = nil, by account: Account
    ) async throws -> (violations: [TopicViolation], review: EditReview?) {
        let environment = try self.environment(environment)
        do {
            return ([], try await protectionService.review(edit, of: name, in: environment, by: account).review)
        } catch let refusal as TenancyRefusal {
            guard let violation = TopicViolation(refusal) else { throw refusal }
            return ([violation], nil)
        }
    }
}
