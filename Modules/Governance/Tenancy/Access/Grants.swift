// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The choice between a masked and a full grant.
///
/// - SeeAlso: docs/guides/data-products.md
public struct Grants<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Grants {
    /// The topics that an access is for: its one topic, or those that its product has now.
    public func topics(of access: TopicAccess) throws -> [OwnedTopic] {
        guard let product = access.product else {
            return [try find(OwnedTopic.self, OwnedTopic.id(access.environment, access.topic))].compactMap(\.self)
        }
        return try find(Product.self, product).map { try rows.products.topics(of: $0) } ?? []
    }

    /// The granted access that an open request would replace.
    public func replaced(by access: TopicAccess) throws -> TopicAccess? {
        let granted =
            access.product == nil
            ? try find(TopicAccess.self, access.id) : try rows.products.request(like: access, .approved)?.access
        return granted?.request != access.request && granted?.state != .removing ? granted : nil
    }

    /// The grants by which an application may read a topic: one for the topic itself, and one for each product.
    public func reading(_ topic: OwnedTopic, by application: String) throws -> [TopicAccess] {
        try rows.access.grants(in: AccessScope(environment: topic.environment, user: application, topic: topic.name))
            .filter { $0.operation == .read && $0.state != .removing }
    }

    /// Why the access cannot be masked in any cluster: ACLs cannot limit a topic under the application's own prefix to
    /// masked reads. Nil if it has no such topic.
    public func obstacle(toMasking access: TopicAccess) throws -> String? {
        guard
            let application = try find(
                ClientApplication.self, ClientApplication.id(access.environment, access.application)),
            let topic = try topics(of: access).first(where: { application.claims.cover(.topic, $0.name) })
        else { return nil }
        return
            "the name '\(topic.name)' is under the prefix of tenant '\(application.tenant)', so its applications can "
            + "read that topic in full or not at all"
    }

    func requireMaskable(_ access: TopicAccess) throws {
        if access.isMasked, let obstacle = try obstacle(toMasking: access) {
            throw TenancyRefusal.conflict(.wrongState, obstacle)
        }
    }

    /// An open request with the right that its decider has chosen.
    func choosing(isMasked: Bool, for request: ApprovalRequest) throws -> ApprovalRequest {
        guard var access = request.access, access.operation == .read else {
            if isMasked { throw TopicAccess.Right.onlyForReading }
            return request
        }
        guard access.isMasked != isMasked else { return request }
        guard access.person == nil else {
            throw TenancyRefusal.invalid(
                field: "masked", "is always true for a person, who reads without the masked fields", validValue: "true")
        }
        access.choose(isMasked ? .readMasked : .read)
        if let granted = try replaced(by: access), !access.changes(granted) {
            throw TenancyRefusal.conflict(
                .alreadyDone,
                "\(access.application) has \(isMasked ? "masked" : "full") access already, for at least as long: "
                    + "reject the request to leave it so")
        }
        var chosen = request
        chosen.subject = .access(access)
        return chosen
    }
}

extension Grants<Draft> {
    /// Turns a full grant into a masked one, without a gap. The way back is a new request.
    public mutating func mask(request id: String, reason: String?, by account: Account) throws -> ApprovalRequest {
        guard var request = try find(ApprovalRequest.self, id), try rows.requests.sees(request, account) else {
            throw TenancyRefusal.notFound("request", name: id)
        }
        guard try rows.requests.decides(request, account) else {
            throw TenancyRefusal.forbidden(
                needs: request.decider.isEmpty
                    ? "a platform administrator" : "the role 'admin' in tenant '\(request.decider)'")
        }
        guard var access = request.access, access.operation == .read, request.state == .approved else {
            throw TenancyRefusal.conflict(.wrongState, "request '\(id)' is not an approved request to read")
        }
        guard !access.isMasked else { return request }
        access.choose(.readMasked)
        try requireMaskable(access)
        for earlier in try rows.products.grants(of: request) where earlier.state != .removing {
            var grant = earlier
            grant.choose(.readMasked)
            grant.replace(earlier)
            put(grant)
        }
        request.subject = .access(access)
        request.reason = try reason.map { try draft.text($0, "reason", countMax: 1_000, example: "", isOptional: true) }
        request.decidedBy = account.email
        put(request)
        try draft.requests.tellOfMasking(request, by: account)
        return request
    }
}

extension TopicAccess {
    /// `isMasked`, or nil for a grant to write.
    public var maskedIfReading: Bool? { operation == .read ? isMasked : nil }

    /// Takes the place of the stored grant of the same id. The cluster's rules have to change only if the right or
    /// the end does.
    mutating func replace(_ earlier: TopicAccess) {
        let isSame = right == earlier.right && expiresAt == earlier.expiresAt
        (state, trouble) = isSame ? (earlier.state, earlier.trouble) : (.requested, nil)
        wasFull = isMasked && (earlier.right == .read || earlier.wasFull == true) ? true : nil
    }

    fileprivate mutating func choose(_ chosen: Right) {
        let original = asked ?? right
        (right, asked) = (chosen, original == chosen ? nil : original)
    }
}

extension TopicAccess.Right {
    fileprivate static let onlyForReading = TenancyRefusal.invalid(
        field: "masked", "is only for a request to read", validValue: "false")

    init(_ operation: TopicAccess.Operation, isMasked: Bool) throws(TenancyRefusal) {
        if operation == .write, isMasked { throw Self.onlyForReading }
        self = operation == .write ? .write : isMasked ? .readMasked : .read
    }
}
