// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Tenancy

// MARK: Access and requests

extension PortalService {
    /// Asks for an application's access to a topic; approved at once where the account decides on it itself.
    ///
    /// - Parameter application: `tenant.name`.
    func requestAccess(
        to topic: String, for application: String, _ operation: TopicAccess.Operation, in environment: String?,
        purpose: String, expiresAt: Timestamp? = nil, by account: Account
    ) async throws -> ApprovalRequest {
        let (environment, id) = (try self.environment(environment), Secret.random(count: 12))
        let request = try await store.change {
            try $0.requestAccess(
                id: id, to: topic, for: application, operation, in: environment.name, purpose: purpose,
                expiresAt: expiresAt, by: account)
        }
        try await bringAbout(request)
        return request
    }

    func approve(_ id: String, reason: String? = nil, by account: Account) async throws -> ApprovalRequest {
        let request = try await store.change { try $0.approve(id, reason: reason, by: account) }
        try await bringAbout(request)
        return request
    }

    func reject(_ id: String, reason: String? = nil, by account: Account) async throws -> ApprovalRequest {
        try await store.change { try $0.reject(id, reason: reason, by: account) }
    }

    /// Ends an access, or takes an open request back.
    func revoke(_ id: String, reason: String? = nil, by account: Account) async throws -> ApprovalRequest {
        let request = try await store.change { try $0.revoke(id, reason: reason, by: account) }
        try await bringAbout(request)
        return request
    }

    /// Applies the outcome of the request to the cluster.
    private func bringAbout(_ request: ApprovalRequest) async throws {
        switch request.subject {
        case .access(let asked):
            guard let access = try await store.read({ try $0.find(TopicAccess.self, asked.id) }) else { return }
            try await provisioner.settle(access)
        case .topic(let topic, _): if request.state == .approved { try await provisioner.settle(topic) }
        }
    }
}
