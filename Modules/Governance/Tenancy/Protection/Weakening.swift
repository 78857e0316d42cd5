// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings

/// An edit that takes protection away from a topic, and that a second person therefore decides.
public struct Weakening: Codable, Hashable, Sendable {
    /// One value that the edit changes.
    public struct Difference: Codable, Hashable, Sendable {
        /// `classification`, `maskedFields`, `description`, `partitions` or the name of a setting.
        public var field: String
        /// Empty where there is no value.
        public var from, to: String
    }

    public var environment, topic: String
    public var topicID: TopicID?
    /// Only what differs from the topic, so that an approval undoes no other change that was made meanwhile.
    public var edit: TopicEdit
    /// What the topic loses, as sentences.
    public var losses: [String]
    public var differences: [Difference] = []

    fileprivate init(from old: OwnedTopic, to new: OwnedTopic, losses: [String]) {
        (environment, topic, topicID, edit, self.losses) = (old.environment, old.name, old.topicID, TopicEdit(), losses)
        edit.classification = changed("classification", old.classification, new.classification, \.rawValue)
        edit.maskedFields = changed("maskedFields", old.maskedFields, new.maskedFields) { $0.joined(separator: ", ") }
        var settings: [String: String] = [:]
        for (name, value) in new.settings.sorted(by: <) {
            settings[name] = changed(name, old.settings[name] ?? old.inCluster?[name] ?? "", value) { $0 }
        }
        edit.settings = settings
        edit.partitionCount = changed("partitions", old.partitionCount, new.partitionCount) { $0 == 0 ? "" : "\($0)" }
        edit.description = changed("description", old.description, new.description) { $0 }
    }

    private mutating func changed<Value: Equatable>(
        _ field: String, _ old: Value, _ new: Value, _ text: (Value) -> String
    ) -> Value? {
        guard old != new else { return nil }
        differences.append(Difference(field: field, from: text(old), to: text(new)))
        return new
    }
}

/// What an edit would do, as the rows are now.
public struct EditReview: Sendable {
    /// The row after the edit.
    public var topic: OwnedTopic
    /// Nil if the topic loses no protection.
    public var weakening: Weakening?
    /// Whether the edit has to wait for a second person.
    public var needsApproval = false
    /// The open request for the very same edit.
    public var request: ApprovalRequest?
}

extension ApprovalRequest {
    /// Nil if the request is for something else.
    public var weakening: Weakening? {
        guard case .weakening(let weakening) = subject else { return nil }
        return weakening
    }
}

extension Protections {
    /// The open requests to weaken a topic. There is at most one.
    public func openRequests(toWeaken topic: OwnedTopic) throws -> [ApprovalRequest] {
        try rows.requests.openRequests(where: "topic", is: topic.name)
            .filter { $0.weakening?.environment == topic.environment }
    }

    /// An administrator of the team decides, or one of the platform, but never the requester or its creator.
    func decides(weakening request: ApprovalRequest, _ account: Account) throws -> Bool {
        guard !account.isMeant(by: request.createdBy, at: request.createdAt) else { return false }
        guard request.state == .open else {
            return try rows.tenants.role(of: account, in: request.tenant, at: request.createdAt) == .admin
        }
        return try rows.role(of: account, in: request.tenant) == .admin
    }

    fileprivate func hasAdmin(_ tenant: String, besides account: Account) throws -> Bool {
        try all(Member.self, where: "tenant", is: tenant).contains {
            try $0.role == .admin && !$0.account.utf8.elementsEqual(account.responsiblePerson.utf8)
                && find(Account.self, $0.account)?.isDisabled == false
        }
    }
}

extension Protections<Draft> {
    /// Checks an edit, and changes nothing.
    ///
    /// - Parameters:
    ///   - live: See `Topics.update`.
    ///   - isSoleAdmin: Whether the account is the platform's only administrator. If the team has no other either,
    ///     nobody else could decide, so the account does.
    public func review(
        _ edit: TopicEdit, of name: String, in environment: String, over live: [String: String]? = nil,
        by account: Account, isSoleAdmin: Bool = false
    ) throws -> EditReview {
        let (old, new) = try draft.topics.edited(name, in: environment, edit, over: live, by: account)
        let losses = try losses(from: old, to: new)
        guard !losses.isEmpty else { return EditReview(topic: new) }
        let weakening = Weakening(from: old, to: new, losses: losses)
        return EditReview(
            topic: new, weakening: weakening,
            needsApproval: try !(account.isPlatformAdmin && isSoleAdmin) || hasAdmin(old.tenant, besides: account),
            request: try openRequests(toWeaken: old).first { $0.weakening == weakening })
    }

    /// Makes an edit, or asks for it if it weakens the topic. The request replaces an open one for another edit.
    ///
    /// - Parameter id: A unique id for a new request.
    /// - Returns: The request, if the edit weakens the topic. While it is open, the topic has gained the new masks,
    ///   and nothing else has changed.
    public mutating func update(
        _ name: String, in environment: String, _ edit: TopicEdit, over live: [String: String]? = nil,
        orRequest id: String, reason: String?, by account: Account, isSoleAdmin: Bool = false
    ) throws -> (topic: OwnedTopic, request: ApprovalRequest?) {
        var review = try review(edit, of: name, in: environment, over: live, by: account, isSoleAdmin: isSoleAdmin)
        var topic = try draft.topics.ownedTopic(name, in: environment, for: account, as: .developer)
        let masks = Protection(classification: nil, maskedFields: review.topic.maskedFields)
        if review.needsApproval, let raise = topic.edit(raisingTo: masks) {
            let masked = try self.review(raise, of: name, in: environment, over: live, by: account).topic
            try put(masked, after: topic)
            topic = masked
            review = try self.review(edit, of: name, in: environment, over: live, by: account, isSoleAdmin: isSoleAdmin)
        }
        guard let weakening = review.weakening else {
            try put(review.topic, after: topic)
            return (review.topic, nil)
        }
        if review.needsApproval, let request = review.request { return (topic, request) }
        try endRequests(toWeaken: topic, because: "request \(id) has replaced it", by: account)
        let reason = try draft.text(reason ?? "", "reason", countMax: 1_000, example: "", isOptional: true)
        var request = ApprovalRequest(
            id: id, subject: .weakening(weakening), topic: name, tenant: topic.tenant,
            decider: try hasAdmin(topic.tenant, besides: account) ? topic.tenant : "",
            purpose: reason.isEmpty ? "No reason was given." : reason, createdBy: account.responsiblePerson,
            createdAt: now, token: account.isTeamToken ? account.email : nil)
        guard !review.needsApproval else { return (topic, try draft.requests.submit(request, by: account)) }
        (request.state, request.decidedBy, request.decidedAt) = (.approved, account.email, now)
        request.reason = "nobody else could decide"
        put(request)
        try put(review.topic, after: topic)
        try tellPlatform(of: request, weakening, approvedBy: account)
        return (review.topic, request)
    }

    /// Makes the edit of a request that `account` approves, if the topic would lose no more than the request says.
    mutating func weaken(_ weakening: Weakening, for request: ApprovalRequest, by account: Account) throws {
        let (old, new) = try draft.topics.edited(
            weakening.topic, in: weakening.environment, weakening.edit, by: account)
        guard old.tenant == request.tenant, old.createdAt <= request.createdAt,
            try Set(losses(from: old, to: new)).isSubset(of: weakening.losses)
        else {
            throw TenancyRefusal.conflict(
                .outdated,
                "topic '\(old.name)' has changed since the request was made, and would lose more than that says: "
                    + "reject the request, and ask again")
        }
        try put(new, after: old)
        try tellPlatform(of: request, weakening, approvedBy: account)
    }

    mutating func endRequests(toWeaken topic: OwnedTopic, because reason: String, by account: Account?) throws {
        for var request in try openRequests(toWeaken: topic) {
            try draft.requests.end(&request, .revoked, by: account, reason: reason)
        }
    }

    private mutating func tellPlatform(
        of request: ApprovalRequest, _ weakening: Weakening, approvedBy account: Account
    ) throws {
        let text =
            "\(request.author) has weakened the protection of \(weakening.topic), approved by \(account.email)."
        try draft.notices.announce(
            Notice(
                .protectionChanged, key: "protection/\(request.id)", to: .platform, about: weakening.topic,
                text: ([text] + weakening.losses).joined(separator: " "), path: "/requests/\(request.id)"))
    }
}
