// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The choice between a masked and a full grant. A grant on a topic with masks is masked, unless its requester asks for
/// the masked fields and its decider confirms that.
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

    /// The masks that the topics of an access have now, sorted.
    private func masks(on access: TopicAccess) throws -> [String] {
        Set(try topics(of: access).flatMap(\.maskedFields)).sorted()
    }

    /// A new request's access, with the right that the requester's choice leads to.
    ///
    /// - Parameter isMasked: Nil asks for masked access if a topic has masks, or if the request extends a masked grant.
    ///   Other readers are spared the cost of masking until a topic gets a mask.
    func asking(_ access: TopicAccess, isMasked: Bool?) throws -> TopicAccess {
        guard access.operation == .read else {
            if isMasked == true { throw TopicAccess.onlyForReading }
            return access
        }
        let isMasked = try isMasked ?? (!masks(on: access).isEmpty || replaced(by: access)?.isMasked == true)
        var asked = access
        asked.right = isMasked || access.person != nil ? .readMasked : .read
        return asked
    }

    /// An open request with the right that its decider's choice leads to.
    ///
    /// - Parameter isMasked: Nil grants masked access if a topic has masks, and otherwise what was asked for.
    func choosing(isMasked: Bool?, for request: ApprovalRequest) throws -> ApprovalRequest {
        guard var access = request.access, access.operation == .read else {
            if isMasked == true { throw TopicAccess.onlyForReading }
            return request
        }
        var chosen = request
        guard isMasked != false else {
            chosen.subject = .access(try unmasking(access, alsoFor: []))
            return chosen
        }
        guard !access.isMasked, try isMasked ?? !masks(on: access).isEmpty else { return request }
        access.choose(.readMasked)
        if let granted = try replaced(by: access), !access.changes(granted) {
            throw TenancyRefusal.conflict(
                .alreadyDone,
                "\(access.application) has masked access already, for at least as long: confirm the unmasked access, "
                    + "or reject the request")
        }
        chosen.subject = .access(access)
        return chosen
    }

    /// A request's access in full, confirmed for the masks that its topics have now and for those in `fields`.
    fileprivate func unmasking(_ access: TopicAccess, alsoFor fields: [String]) throws -> TopicAccess {
        guard access.person == nil else {
            throw TenancyRefusal.invalid(
                field: "masked", "is always true for a person, who reads without the masked fields", validValue: "true")
        }
        guard access.hasAskedForFull else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "\(access.application) has asked for masked access. To get the masked fields, its team has to ask again "
                    + "with --unmasked")
        }
        var full = access
        full.choose(.read)
        let confirmed = Set(try masks(on: access) + fields + (access.unmaskedFields ?? []))
        full.unmaskedFields = confirmed.isEmpty ? nil : confirmed.sorted()
        return full
    }
}

extension Grants<Draft> {
    /// Turns a full grant into a masked one, without a gap.
    public mutating func mask(request id: String, reason: String?, by account: Account) throws -> ApprovalRequest {
        var (request, access) = try approvedRead(id, decidedBy: account)
        guard !access.isMasked else { return request }
        access.choose(.readMasked)
        try requireMaskable(access)
        try decide(&request, as: access, reason: reason, by: account)
        try draft.requests.tellOfMasking(request, by: account)
        return request
    }

    /// Lets an application that has asked for full access read the fields that are masked now.
    ///
    /// - Parameter fields: Masks that its topics are yet to get. Naming them first keeps the access without a gap.
    public mutating func unmask(request id: String, fields: [String], reason: String?, by account: Account) throws
        -> ApprovalRequest
    {
        var (request, access) = try approvedRead(id, decidedBy: account)
        guard fields.count <= 100 else {
            throw TenancyRefusal.invalid(field: "fields", "has to have at most 100 masks", validValue: "email")
        }
        let names = try fields.map { try draft.text($0, "fields", countMax: 200, example: "email") }
        let full = try unmasking(access, alsoFor: names)
        guard full != access else { return request }
        try decide(&request, as: full, reason: reason, by: account)
        if access.isMasked { try draft.requests.tellOfMasking(request, by: account) }
        return request
    }

    /// Masks the full grants among these, unless their deciders have confirmed them for all the new masks. A product's
    /// reader is masked in all its topics, because one request decides on them.
    ///
    /// - Parameter grants: Of the topic, or of requests for a product that has just gained it.
    mutating func mask(_ grants: [TopicAccess], forNew masks: [String], of topic: OwnedTopic) throws {
        var masked: [ApprovalRequest] = []
        for grant in grants where grant.right == .read {
            let new = FieldMask.additions(in: masks, to: grant.unmaskedFields ?? [])
            // The portal masks this header by itself, which must not take away the fields that a decider has granted.
            let header = [QueryLineage.subjectHeader]
            guard !new.isEmpty, try new != header || self.masks(on: grant) == header else { continue }
            guard var request = try find(ApprovalRequest.self, grant.request), var access = request.access else {
                store(grant, as: .readMasked, unmaskedFields: nil)
                continue
            }
            access.choose(.readMasked)
            try store(access, in: &request)
            masked.append(request)
        }
        try draft.requests.tell(ofMasked: masked, byNewMaskOf: topic)
    }

    private mutating func decide(
        _ request: inout ApprovalRequest, as access: TopicAccess, reason: String?, by account: Account
    ) throws {
        request.reason = try reason.map { try draft.text($0, "reason", countMax: 1_000, example: "", isOptional: true) }
        request.decidedBy = account.email
        try store(access, in: &request)
    }

    /// Gives an approved request and its grants the right of `access`.
    private mutating func store(_ access: TopicAccess, in request: inout ApprovalRequest) throws {
        for grant in try rows.products.grants(of: request) where grant.state != .removing {
            store(grant, as: access.right, unmaskedFields: access.unmaskedFields)
        }
        request.subject = .access(access)
        put(request)
    }

    private mutating func store(_ earlier: TopicAccess, as right: TopicAccess.Right, unmaskedFields: [String]?) {
        var grant = earlier
        grant.choose(right)
        grant.unmaskedFields = unmaskedFields
        grant.replace(earlier)
        put(grant)
    }

    private func approvedRead(_ id: String, decidedBy account: Account) throws -> (ApprovalRequest, TopicAccess) {
        guard let request = try find(ApprovalRequest.self, id), try rows.requests.sees(request, account) else {
            throw TenancyRefusal.notFound("request", name: id)
        }
        guard try rows.requests.decides(request, account) else {
            throw TenancyRefusal.forbidden(
                needs: request.decider.isEmpty
                    ? "a platform administrator" : "the role 'admin' in tenant '\(request.decider)'")
        }
        guard let access = request.access, access.operation == .read, request.state == .approved else {
            throw TenancyRefusal.conflict(.wrongState, "request '\(id)' is not an approved request to read")
        }
        return (request, access)
    }
}

extension TopicAccess {
    /// `isMasked`, or nil for a grant to write.
    public var maskedIfReading: Bool? { operation == .read ? isMasked : nil }

    /// Whether its requester has asked to read everything, whatever was granted.
    public var hasAskedForFull: Bool { asked ?? right == .read }

    /// Whether its holder may use it. A full grant that is being masked never lapses in between.
    public var isInEffect: Bool { state == .ready || state == .requested && wasFull == true }

    /// Whether it gives no records yet, because a mask of the topic may hide nothing.
    public func awaitsMasks(of topic: OwnedTopic) -> Bool { isMasked && !topic.unmatchedMasks.isEmpty }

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
        if isMasked { unmaskedFields = nil }
    }

    fileprivate static let onlyForReading = TenancyRefusal.invalid(
        field: "masked", "is only for a request to read", validValue: "false")
}
