// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RowStore
package import Tenancy
internal import WireProtocol

/// Requests for approval, and the access that they grant.
package struct RequestService: SubjectService {
    package let context: ServiceContext
    @Given var grantService: GrantService
    @Given var protectionService: ProtectionService
    @Given var termsService: TermsService
    @Given var topicService: TopicService

    /// Asks for an application's access to a topic; approved at once where the account decides on it itself.
    ///
    /// - Parameter application: `tenant.name`; nil asks for the account itself.
    package func requestAccess(
        to topic: String, for application: String?, _ operation: TopicAccess.Operation, isMasked: Bool? = nil,
        in environment: String?,
        purpose: String, expiresAt: Timestamp? = nil, by account: Account
    ) async throws -> ApprovalRequest {
        let (environment, id) = (try self.environment(environment), Secret.random(count: 12))
        try await provisioner.lookAgain(at: topic, in: environment)
        let request = try await grantService.decide {
            try $0.requests.requestAccess(
                id: id, to: topic, for: application, operation, isMasked: isMasked, in: environment.name,
                purpose: purpose,
                expiresAt: expiresAt, by: account)
        }
        try await bringAbout(request)
        return request
    }

    /// - Parameter isMasked: False confirms a request for the masked fields.
    package func approve(_ id: String, isMasked: Bool? = nil, reason: String? = nil, by account: Account) async throws
        -> ApprovalRequest
    {
        let (asked, isMine) = try await request(id, for: account)
        // The topic's residency, or the link, may have changed since the request was made.
        if isMine, let copy = asked.copy { try await check(copy) }
        if isMine, let identity = asked.identity {
            try await environment(identity.environment).identities.check(identity.external, for: identity.application)
        }
        if isMine, let weakening = asked.weakening {
            try await protectionService.prepareApproval(of: weakening, by: account)
            try await termsService.admit(
                .editTopic(weakening.topic, weakening.edit), in: weakening.environment, mayWait: false, by: account)
        }
        if let access = asked.access,
            let environment = environments.first(where: { $0.name == access.environment })
        {
            let product = try await store.read { rows in try access.product.flatMap { try rows.find(Product.self, $0) }
            }
            for topic in access.product == nil ? [access.topic] : product?.topics ?? [] {
                try await provisioner.lookAgain(at: topic, in: environment)
            }
        }
        let request = try await grantService.decide {
            try $0.requests.approve(id, isMasked: isMasked, reason: reason, by: account)
        }
        try await bringAbout(request)
        return request
    }

    /// Lets an application that has asked for full access read the masked fields, also those in `fields`.
    package func unmask(_ id: String, fields: [String], reason: String?, by account: Account) async throws
        -> ApprovalRequest
    {
        let request = try await store.change {
            try $0.grants.unmask(request: id, fields: fields, reason: reason, by: account)
        }
        try await bringAbout(request)
        // A grant that stays full counts as settled, but the cluster has to know the fields before their masks.
        for grant in try await store.read({ try $0.products.grants(of: request) }) {
            guard let scope = grant.accessScope else { continue }
            do { try await provisioner.settleAccess(scope, in: environment(grant.environment)) } catch let error
                as RPCError
            {
                throw ClusterTrouble.delayed(environment: grant.environment, because: "\(error)")
            }
        }
        return request
    }

    package func reject(_ id: String, reason: String? = nil, by account: Account) async throws -> ApprovalRequest {
        try await store.change { try $0.requests.reject(id, reason: reason, by: account) }
    }

    /// A request, and whether it waits for the account's decision.
    package func request(_ id: String, for account: Account) async throws -> (request: ApprovalRequest, isMine: Bool) {
        try await store.read {
            guard let request = try $0.find(ApprovalRequest.self, id), try $0.requests.sees(request, account) else {
                throw TenancyRefusal.notFound("request", name: id)
            }
            return (request, try $0.awaits(account, request))
        }
    }

    /// The requests that the account or its tenants made and those that it decides on, newest first. `isMine` says
    /// whether a request waits for the account's decision.
    ///
    /// - Parameters:
    ///   - tenant: Limits the list to the requests of this tenant.
    ///   - isOpen: Whether to leave out those that are decided.
    /// - Complexity: Reads the requests up to the end of the page from each index, however long the history is.
    package func requestsToShow(
        of tenant: String? = nil, isOpen: Bool = false, from start: Int = 0, atMost count: Int = 50,
        for account: Account
    ) async throws -> Page<(request: ApprovalRequest, isMine: Bool)> {
        try await store.read { rows in
            func lookUp(_ member: String, _ value: String) throws -> [ApprovalRequest] {
                if isOpen {
                    return try rows.all(ApprovalRequest.self, matching: [member: value, "state": "open"], atMost: .max)
                }
                return try rows.rows.ids(
                    ApprovalRequest.kind, where: member, is: value, descendingBy: "createdAt", atMost: start + count + 1
                ).compactMap { try rows.find(ApprovalRequest.self, $0) }
            }
            if let tenant { try rows.tenant(tenant, for: account, as: .viewer) }
            let requests =
                try tenant.map { try rows.requests.newestFirst(lookUp("tenant", $0), seenBy: account) }
                ?? rows.requests.list(for: account, lookUp)
            return Page(
                items: try requests.dropFirst(start).prefix(count).map { ($0, try rows.awaits(account, $0)) },
                next: requests.count - start > count ? start + count : nil)
        }
    }

    /// The open requests for access to a topic that the account may see, newest first.
    package func openRequests(for topic: OwnedTopic, seenBy account: Account) async throws -> [ApprovalRequest] {
        try await store.read { rows in
            let open = try rows.all(
                ApprovalRequest.self, matching: ["topic": topic.name, "state": "open"], atMost: .max)
            return try rows.requests.newestFirst(
                open.filter { $0.access?.environment == topic.environment }, seenBy: account)
        }
    }

    /// What a decider of an access has to know: its topics, and the access that the request would extend.
    package func background(of access: TopicAccess) async throws -> (topics: [OwnedTopic], extended: TopicAccess?) {
        try await store.read { rows in
            let topics = try rows.grants.topics(of: access)
            return (
                topics.filter { access.product != nil || $0.topicID == access.topicID },
                try rows.grants.replaced(by: access)
            )
        }
    }

    /// Whether the holder of an address has proved that it is theirs.
    package func isProved(_ email: String) async throws -> Bool {
        try await store.read { try $0.find(Account.self, email)?.provedAt != nil }
    }

    /// Whether the account may end the access or the copy that a request has granted.
    package func mayEnd(_ request: ApprovalRequest, _ account: Account) async throws -> Bool {
        try await store.read { try $0.requests.mayEnd(request, account) }
    }

    /// Applies the outcome of the request to the cluster.
    package func bringAbout(_ request: ApprovalRequest) async throws {
        switch request.subject {
        case .access(let asked):
            if asked.operation == .read {
                let word = "access=\(asked.isMasked ? "masked" : "full")"
                RequestTrail.note { if !$0.fields.contains(word) { $0.fields.append(word) } }
            }
            for access in try await store.read({ try $0.products.grants(of: request) }) {
                try await provisioner.settle(access)
            }
        case .topic(let topic, _): if request.state == .approved { _ = try await topicService.settled(topic) }
        case .weakening(let weakening):
            if request.state == .approved { try await bringAbout(weakening) }
        case .copy(let copy):
            let row = try await store.read { try $0.find(RegionCopy.self, copy.id) }
            if let row, row.request == request.id { try await provisioner.settle(row) }
        case .identity(let asked):
            guard request.state == .approved else { return }
            let row = try await store.read { try $0.find(ApplicationIdentity.self, asked.id) }
            if let row { try await provisioner.bind(row) }
        }
    }

    /// Writes an approved weakening to the cluster.
    private func bringAbout(_ weakening: Weakening) async throws {
        RequestTrail.note { $0.fields.insert(weakening.auditText, at: 0) }
        let id = OwnedTopic.id(weakening.environment, weakening.topic)
        guard let topic = try await store.read({ try $0.find(OwnedTopic.self, id) }) else { return }
        _ = try await topicService.settled(topic)
    }
}

extension Rows {
    fileprivate func awaits(_ account: Account, _ request: ApprovalRequest) throws -> Bool {
        try request.state == .open && requests.decides(request, account)
    }
}
