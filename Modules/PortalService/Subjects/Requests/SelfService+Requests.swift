// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tenancy

extension SelfService {
    /// Asks for an application's access to a topic; approved at once where the account decides on it itself.
    ///
    /// - Parameter application: `tenant.name`.
    package func requestAccess(
        to topic: String, for application: String, _ operation: TopicAccess.Operation, in environment: String?,
        purpose: String, expiresAt: Timestamp? = nil, by account: Account
    ) async throws -> ApprovalRequest {
        let (environment, id) = (try self.environment(environment), Secret.random(count: 12))
        try await lookAgain(at: topic, in: environment)
        let request = try await store.change {
            try $0.requestAccess(
                id: id, to: topic, for: application, operation, in: environment.name, purpose: purpose,
                expiresAt: expiresAt, by: account)
        }
        try await bringAbout(request)
        return request
    }

    package func approve(_ id: String, reason: String? = nil, by account: Account) async throws -> ApprovalRequest {
        if let access = try await request(id, for: account).request.access,
            let environment = environments.first(where: { $0.name == access.environment })
        {
            try await lookAgain(at: access.topic, in: environment)
        }
        let request = try await store.change { try $0.approve(id, reason: reason, by: account) }
        try await bringAbout(request)
        return request
    }

    package func reject(_ id: String, reason: String? = nil, by account: Account) async throws -> ApprovalRequest {
        try await store.change { try $0.reject(id, reason: reason, by: account) }
    }

    /// Ends an access, or takes an open request back.
    package func revoke(_ id: String, reason: String? = nil, by account: Account) async throws -> ApprovalRequest {
        let request = try await store.change { try $0.revoke(id, reason: reason, by: account) }
        try await bringAbout(request)
        return request
    }

    /// A request, and whether it waits for the account's decision.
    package func request(_ id: String, for account: Account) async throws -> (request: ApprovalRequest, isMine: Bool) {
        try await store.read {
            guard let request = try $0.find(ApprovalRequest.self, id), try $0.sees(request, account) else {
                throw TenancyRefusal.notFound("request", name: id)
            }
            return (request, try $0.awaits(account, request))
        }
    }

    /// The requests that the account or its tenants made and those that it decides on, newest first. `isMine` says
    /// whether a request waits for the account's decision.
    ///
    /// - Parameter tenant: Limits the list to the requests of this tenant.
    package func requestsToShow(
        of tenant: String? = nil, for account: Account
    ) async throws -> [(request: ApprovalRequest, isMine: Bool)] {
        try await store.read { rows in
            let requests = try tenant.map { tenant in
                try rows.tenant(tenant, for: account, as: .viewer)
                return try rows.all(ApprovalRequest.self, where: "tenant", is: tenant).filter {
                    try rows.sees($0, account)
                }
            }
            return try (requests ?? rows.requests(for: account)).map { ($0, try rows.awaits(account, $0)) }
        }
    }

    /// Whether the account may end the access that a request has granted.
    package func mayEnd(_ request: ApprovalRequest, _ account: Account) async throws -> Bool {
        try await store.read {
            try $0.decides(request, account) || $0.role(of: account, in: request.tenant) ?? .viewer >= .developer
        }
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

extension Rows {
    fileprivate func awaits(_ account: Account, _ request: ApprovalRequest) throws -> Bool {
        try request.state == .open && decides(request, account)
    }
}
