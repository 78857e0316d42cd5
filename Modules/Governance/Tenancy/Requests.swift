// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// An application's right to read or write a topic of another tenant.
public struct TopicAccess: ProvisionedRow {
    public static let kind = "access"

    public enum Operation: String, Codable, CaseIterable, Sendable { case read, write }

    /// It is stored in place of the operation.
    public enum Right: String, Codable, Sendable {
        case read, write
        case readMasked = "read-masked"
    }

    private enum CodingKeys: String, CodingKey {
        case environment, topic, product, topicID, application, request, expiresAt, asked, wasFull, state, trouble
        case unmaskedFields
        case right = "operation"
    }

    public var environment: String
    /// Empty in a request for a product, which leads to a grant for each of the product's topics.
    public var topic: String
    /// The product that the application has asked for; nil if it has asked for the topic by itself.
    public var product: String?
    /// The grant ends with this topic. Nil until the portal has seen the topic in its cluster.
    public var topicID: TopicID?
    /// The application's user name, `tenant.name`, or an `Account.party`.
    public var application: String
    public var right: Right
    /// The id of the request that asked for this access.
    public var request: String
    /// Nil if the access lasts until revoked.
    public var expiresAt: Timestamp?
    /// What the request has asked for, if its deciders have chosen otherwise.
    public var asked: Right?
    /// True for a masked grant that has replaced a full one.
    public var wasFull: Bool?
    /// The masks that the deciders of a full grant have lifted for it. Any other mask that a topic gains ends the full
    /// access.
    public var unmaskedFields: [String]?
    public var state = ProvisioningState.requested
    public var trouble: ProvisioningTrouble?

    public var operation: Operation { right == .write ? .write : .read }
    /// Whether the brokers replace the topic's masked fields in what the application reads.
    public var isMasked: Bool { right == .readMasked }

    /// An application has a grant for each way by which it may read a topic, so that each can end by itself.
    public var id: String {
        "\(environment)/\(topic)/\(application)/\(operation.rawValue)" + (product.map { "/\($0)" } ?? "")
    }

    /// The name of what was asked for.
    public var target: String { product ?? topic }

    /// Whether it would change the granted access: between masked and full, or to a later end.
    func changes(_ granted: TopicAccess) -> Bool {
        right != granted.right || expiresAt?.rawValue ?? .max > granted.expiresAt?.rawValue ?? .max
    }
}

/// A request that needs the approval of a tenant's or the platform's administrators.
public struct ApprovalRequest: Row {
    public static let kind = "request"

    public enum Subject: Codable, Sendable {
        case access(TopicAccess)
        /// A topic that breaks the cluster's policies, with the list of violations.
        case topic(OwnedTopic, violations: [String])
        /// A mirror of a topic in another environment.
        case copy(RegionCopy)
        case weakening(Weakening)
        case identity(ApplicationIdentity)
    }

    public enum State: String, Codable, CaseIterable, Sendable { case open, approved, rejected, revoked, expired }

    public var id: String
    public var subject: Subject
    /// Copies of the requested access's members, for the indexes. A request for a copy has only `topic`, and one for an
    /// identity only `application`.
    public var topic, product, application: String?
    /// The tenant of the person who asks, or that person's `Account.party` in a request for their own access.
    public var tenant: String
    /// The tenant whose administrators decide; empty if the platform's administrators do.
    public var decider: String
    public var purpose: String
    public var state = State.open
    public var createdBy: String
    public var createdAt: Timestamp
    public var decidedBy: String?
    public var decidedAt: Timestamp?
    public var reason: String?
    /// The `TeamToken.principal` that has asked for a weakening. `createdBy` is then the token's creator, so that no
    /// portal lets that person decide, even after the token has ended.
    public var token: String?

    /// The person or the team's token that has asked.
    public var author: String { token ?? createdBy }
}

/// Requests for approval, and the grants that follow from them.
public struct Requests<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Requests<Draft> {
    /// Requests access to a topic for an application. It is granted at once if the requester may also approve it.
    ///
    /// A request for an access that is granted already replaces it. It has to end later, or to change between masked
    /// and full.
    ///
    /// - Parameters:
    ///   - id: A unique id for the new request.
    ///   - application: Nil asks for the account itself, which reads in the portal and in the topic's table.
    ///   - isMasked: False asks for the masked fields too. See `Grants.asking(_:isMasked:)`.
    public mutating func requestAccess(
        id: String, to topic: String, for application: String?, _ operation: TopicAccess.Operation,
        isMasked: Bool? = nil, in environment: String, purpose: String, expiresAt: Timestamp?, by account: Account
    ) throws -> ApprovalRequest {
        guard let owned = try find(OwnedTopic.self, OwnedTopic.id(environment, topic)) else {
            throw TenancyRefusal.notFound("topic", name: topic)
        }
        try draft.workers.requireNoStorage(owned)
        try draft.derivedLineage.requireNoState(owned)
        let asker = try asker(application, to: operation, topic, of: owned.tenant, in: environment, account)
        guard application != nil || operation == .read else { throw TopicAccess.onlyMaskedReads }
        guard owned.state != .removing else { throw TenancyRefusal.conflict(.busy, "the topic is being deleted") }
        try requireNoRetirement(of: owned)
        if operation == .write { try draft.regions.requireNoMirror(owned, so: "ask to write to that") }
        let access = try rows.grants.asking(
            TopicAccess(
                environment: environment, topic: topic, topicID: owned.topicID, application: asker.user,
                right: operation == .write ? .write : .read, request: id, expiresAt: expiresAt), isMasked: isMasked)
        let asked = try draft.access.openRequests(
            in: AccessScope(environment: environment, user: asker.user, topic: topic))
        return try open(
            access, of: asker.tenant, decidedBy: owned.tenant, extending: try find(TopicAccess.self, access.id),
            beside: asked.first { $0.access?.operation == operation }, purpose: purpose, by: account)
    }

    /// Stores the request for an access to a topic or a product.
    ///
    /// - Parameters:
    ///   - earlier: The same access, if it is granted.
    ///   - waiting: An open request for the same access.
    mutating func open(
        _ access: TopicAccess, of tenant: String, decidedBy decider: String,
        extending earlier: TopicAccess?, beside waiting: ApprovalRequest?, purpose: String, by account: Account
    ) throws -> ApprovalRequest {
        if let end = access.expiresAt, end <= now {
            throw TenancyRefusal.invalid(field: "expires", "is in the past", validValue: "")
        }
        if let earlier, earlier.state != .removing, !access.changes(earlier) {
            throw TenancyRefusal.alreadyExists("access", name: "\(access.application.readerName) to \(access.target)")
        }
        try rows.grants.requireMaskable(access)
        if let waiting { throw TenancyRefusal.alreadyExists("open request", name: waiting.id) }
        let request = ApprovalRequest(
            id: access.request, subject: .access(access), topic: access.topic, product: access.product,
            application: access.application, tenant: tenant, decider: decider,
            purpose: try draft.text(purpose, "purpose", countMax: 1_000, example: "Reports of the day's sales"),
            createdBy: account.email, createdAt: now)
        return try submit(request, by: account)
    }

    /// Stores a new request. It is approved at once if the account decides on it, and otherwise its deciders are told.
    mutating func submit(_ new: ApprovalRequest, by account: Account) throws -> ApprovalRequest {
        var request = new
        put(request)
        if try decides(request, account) {
            // The account is both sides, so its request for the masked fields is also its confirmation.
            request = try rows.grants.choosing(isMasked: request.access?.maskedIfReading, for: request)
            try approve(&request, by: account, reason: nil)
        }
        if request.state == .open { try tellDeciders(of: request) }
        return request
    }

    /// Asks the platform's administrators to approve a topic that breaks the cluster's policies.
    public mutating func requestTopic(
        id: String, _ plan: TopicPlan, violations: [String], of tenant: String, in environment: String,
        by account: Account
    ) throws -> ApprovalRequest {
        var topic = try draft.topics.plannedTopic(plan, of: tenant, in: environment, by: account)
        topic.exception = id
        let reason = try draft.text(plan.reason ?? "", "reason", countMax: 1_000, example: "", isOptional: true)
        let request = ApprovalRequest(
            id: id, subject: .topic(topic, violations: violations), tenant: tenant, decider: "",
            purpose: reason.isEmpty ? topic.description : reason, createdBy: account.email, createdAt: now)
        return try submit(request, by: account)
    }

    /// - Parameter isMasked: False confirms a request for the masked fields. See `Grants.choosing(isMasked:for:)`.
    public mutating func approve(_ id: String, isMasked: Bool? = nil, reason: String?, by account: Account) throws
        -> ApprovalRequest
    {
        var request = try rows.grants.choosing(isMasked: isMasked, for: openRequest(id, for: account))
        try approve(&request, by: account, reason: reason)
        return request
    }

    public mutating func reject(_ id: String, reason: String?, by account: Account) throws -> ApprovalRequest {
        var request = try openRequest(id, for: account)
        try settle(&request, .rejected, by: account, reason: reason)
        return request
    }

    /// Revokes a granted access or copy, or withdraws an open request.
    public mutating func revoke(_ id: String, reason: String?, by account: Account) throws -> ApprovalRequest {
        guard var request = try find(ApprovalRequest.self, id), try sees(request, account) else {
            throw TenancyRefusal.notFound("request", name: id)
        }
        guard try mayEnd(request, account) else {
            let (role, tenant) = request.isGrantedCopy ? ("admin", request.decider) : ("developer", request.tenant)
            throw TenancyRefusal.forbidden(needs: "the role '\(role)' in tenant '\(tenant)'")
        }
        if let identity = request.identity, request.state == .approved {
            throw TenancyRefusal.conflict(
                .wrongState,
                "request '\(id)' is approved: end the identity with 'myelin app identity end \(identity.application)'")
        }
        guard request.state == .open || request.state == .approved && request.access != nil || request.isGrantedCopy
        else {
            throw TenancyRefusal.conflict(
                .wrongState, "request '\(id)' is \(request.state.rawValue): there is nothing to revoke")
        }
        try end(&request, .revoked, by: account, reason: reason)
        return request
    }

    private func openRequest(_ id: String, for account: Account) throws -> ApprovalRequest {
        guard let request = try find(ApprovalRequest.self, id), try sees(request, account) else {
            throw TenancyRefusal.notFound("request", name: id)
        }
        guard try decides(request, account) else {
            if request.weakening != nil {
                let deed = request.token.map { "has created \($0)" } ?? "has asked"
                throw TenancyRefusal.forbidden(needs: "an administrator other than the one who \(deed)")
            }
            throw TenancyRefusal.forbidden(
                needs: request.decider.isEmpty
                    ? "a platform administrator" : "the role 'admin' in tenant '\(request.decider)'")
        }
        guard request.state == .open else {
            throw TenancyRefusal.conflict(.alreadyDone, "request '\(id)' is \(request.state.rawValue) already")
        }
        return request
    }

    private mutating func approve(_ request: inout ApprovalRequest, by account: Account, reason: String?) throws {
        switch request.subject {
        case .access(let access):
            try checkHolderIsIdentified(access)
            guard access.expiresAt.map({ $0 > now }) ?? true else {
                throw TenancyRefusal.conflict(.outdated, "the access would have ended already: request it again")
            }
            try rows.grants.requireMaskable(access)
            if let product = access.product {
                try draft.products.grant(product: product, for: request, by: account)
                break
            }
            guard let topic = try find(OwnedTopic.self, OwnedTopic.id(access.environment, access.topic)),
                request.concerns(topic)
            else {
                throw TenancyRefusal.conflict(
                    .outdated, "topic '\(access.topic)' was deleted since the request was made")
            }
            try requireNoRetirement(of: topic)
            try grant(access, by: account)
        case .topic(let topic, _):
            guard let tenant = try find(Tenant.self, topic.tenant), tenant.createdAt <= request.createdAt else {
                throw TenancyRefusal.conflict(
                    .outdated, "tenant '\(topic.tenant)' was deleted since the request was made")
            }
            guard try find(OwnedTopic.self, topic.id) == nil else {
                throw TenancyRefusal.alreadyExists("topic", name: topic.name)
            }
            try draft.topics.checkNew(topic)
            put(topic)
        case .copy(let copy):
            try draft.regions.check(copy)
            put(copy)
        case .weakening(let weakening): try draft.protections.weaken(weakening, for: request, by: account)
        case .identity(let identity): try draft.identities.approve(identity, by: account)
        }
        try settle(&request, .approved, by: account, reason: reason)
    }

    /// Stores an access. If it extends an earlier one, the request of that one ends, and the application keeps its
    /// rights without a gap.
    private mutating func grant(_ access: TopicAccess, by account: Account) throws {
        var access = access
        if let earlier = try find(TopicAccess.self, access.id), earlier.state != .removing {
            access.replace(earlier)
            if let replaced = try find(ApprovalRequest.self, earlier.request), replaced.state == .approved {
                supersede(replaced, by: access, account)
            }
        }
        put(access)
    }

    /// Ends a request whose grants a later one takes over.
    mutating func supersede(_ request: ApprovalRequest, by access: TopicAccess, _ account: Account?) {
        var request = request
        let (later, isChanged) = (access.request, access.right != request.access?.right)
        (request.state, request.decidedBy, request.decidedAt) = (.expired, account?.email, now)
        request.reason = "request \(later) has \(isChanged ? "replaced" : "extended") the access"
        put(request)
    }

    private func requireNoRetirement(of topic: OwnedTopic) throws {
        guard try draft.retirements.isRetiring(topic) else { return }
        throw TenancyRefusal.conflict(
            .wrongState, "topic '\(topic.name)' is being retired, so nobody gets new access to it")
    }

    /// Ends a request, and the access or the copy that it led to.
    mutating func end(
        _ request: inout ApprovalRequest, _ state: ApprovalRequest.State, by account: Account?, reason: String?
    ) throws {
        for var access in try draft.products.grants(of: request) {
            access.ask(for: .removing)
            put(access)
        }
        try draft.regions.endCopy(of: request)
        try settle(&request, state, by: account, reason: reason)
    }

    private mutating func settle(
        _ request: inout ApprovalRequest, _ state: ApprovalRequest.State, by account: Account?, reason: String?
    ) throws {
        let isTakenAway =
            try request.state == .approved && request.access != nil && account.map { try decides(request, $0) } == true
        request.state = state
        request.decidedBy = account?.email
        request.decidedAt = now
        request.reason = try reason.map { try draft.text($0, "reason", countMax: 1_000, example: "", isOptional: true) }
        put(request)
        try tellOutcome(of: request, isTakenAway: isTakenAway)
    }

    /// Ends an expired access and the request that it came from.
    public mutating func expire(_ id: String) throws {
        guard var access = try find(TopicAccess.self, id), let end = access.expiresAt, end <= now,
            access.state != .removing
        else { return }
        if var request = try find(ApprovalRequest.self, access.request), request.state == .approved {
            try self.end(&request, .expired, by: nil, reason: nil)
        } else {
            access.ask(for: .removing)
            put(access)
        }
    }
}

extension ApprovalRequest {
    /// The requested access; nil if the request is for a topic or a copy.
    public var access: TopicAccess? {
        guard case .access(let access) = subject else { return nil }
        return access
    }

    /// Whether the request is for an access that is open or granted. Its two tenants then exist.
    var isLive: Bool { access != nil && (state == .open || state == .approved) }
    public var isGrantedCopy: Bool { copy != nil && state == .approved }
}

extension Requests {
    public func decides(_ request: ApprovalRequest, _ account: Account) throws -> Bool {
        guard !account.isTeamToken else { return false }
        if request.weakening != nil { return try rows.protections.decides(weakening: request, account) }
        guard !request.decider.isEmpty else { return account.isPlatformAdmin }
        // A granted copy passes on with its topic, also to a tenant that is younger than the decision.
        let time = request.isGrantedCopy ? nil : request.decidedAt
        return try role(of: account, in: request.decider, of: request, at: time) == .admin
    }

    /// The deciders may end a request, and so may the developers of the tenant that has asked. Only the deciders end a
    /// granted copy, because other tenants may read it by then.
    public func mayEnd(_ request: ApprovalRequest, _ account: Account) throws -> Bool {
        try decides(request, account) || request.tenant == account.party
            || !request.isGrantedCopy && rows.role(of: account, in: request.tenant) ?? .viewer >= .developer
    }

    /// A request is visible to its author, the members of the author's tenant, and its deciders.
    public func sees(_ request: ApprovalRequest, _ account: Account) throws -> Bool {
        try decides(request, account) || account.isMeant(by: request.author, at: request.createdAt)
            || role(of: account, in: request.tenant, of: request, at: request.createdAt) != nil
    }

    /// A request that has ended may be of an earlier tenant of the name.
    private func role(
        of account: Account, in tenant: String, of request: ApprovalRequest, at time: Timestamp?
    ) throws -> TenantRole? {
        guard let time, !request.isLive else { return try rows.role(of: account, in: tenant) }
        return try rows.tenants.role(of: account, in: tenant, at: time)
    }

    func openRequests(where member: String, is value: String) throws -> [ApprovalRequest] {
        try all(ApprovalRequest.self, matching: [member: value, "state": "open"], atMost: .max)
    }

    /// The requests made by the account or its tenants, and those that it decides, newest first.
    public func list(for account: Account) throws -> [ApprovalRequest] {
        try list(for: account) { try all(ApprovalRequest.self, where: $0, is: $1) }
    }

    /// The same among the requests that `lookUp` finds for a member and its value.
    public func list(
        for account: Account, _ lookUp: (_ member: String, _ value: String) throws -> [ApprovalRequest]
    ) throws -> [ApprovalRequest] {
        let tenants = try rows.memberships(of: account)
        var found = try lookUp("createdBy", account.email)
        for member in tenants {
            found += try lookUp("tenant", member.tenant)
            if member.role == .admin { found += try lookUp("decider", member.tenant) }
        }
        if account.isPlatformAdmin { found += try lookUp("decider", "") }
        return try newestFirst(found, seenBy: account)
    }

    /// Each of the requests that the account may see, once.
    public func newestFirst(_ requests: [ApprovalRequest], seenBy account: Account) throws -> [ApprovalRequest] {
        var seen: Set<String> = []
        return try requests.filter { try seen.insert($0.id).inserted && sees($0, account) }
            .sorted { ($1.createdAt, $1.id) < ($0.createdAt, $0.id) }
    }
}
