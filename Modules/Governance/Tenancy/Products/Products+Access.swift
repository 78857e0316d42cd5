// SPDX-License-Identifier: Apache-2.0

public import Primitives

// One request stands for a whole product. Its grants, one for each topic, follow from the request and the product.
extension Products<Draft> {
    /// Asks that an application may read all topics of a product, now and later. See `requestAccess(id:to:for:_:…)`.
    public mutating func requestAccess(
        id: String, toProduct name: String, for application: String?, isMasked: Bool? = nil, purpose: String,
        expiresAt: Timestamp?,
        by account: Account
    ) throws -> ApprovalRequest {
        let product = try product(name, for: account)
        let asker = try draft.requests.asker(
            application, to: .read, name, of: product.tenant, in: product.environment, account)
        let access = try rows.grants.asking(
            TopicAccess(
                environment: product.environment, topic: "", product: name, application: asker.user, right: .read,
                request: id, expiresAt: expiresAt), isMasked: isMasked)
        let granted = try request(like: access, .approved)?.access
        // A reader of a deprecated product may still extend its access, to have time for the move.
        guard product.state == .published || product.state == .deprecated && granted != nil else {
            let advice = try successor(of: product).map { ": ask for '\($0.name)'" } ?? ""
            throw TenancyRefusal.conflict(
                .wrongState,
                "product '\(name)' is \(product.state == .draft ? "not published" : product.state.rawValue)\(advice)")
        }
        guard !product.topics.isEmpty || granted != nil else {
            throw TenancyRefusal.conflict(.wrongState, "product '\(name)' has no topics, so there is nothing to read")
        }
        return try draft.requests.open(
            access, of: asker.tenant, decidedBy: product.tenant, extending: granted,
            beside: try request(like: access, .open), purpose: purpose, by: account)
    }

    /// Gives each reader of a product a grant for each of its topics, and for no other. Its tables follow too.
    public mutating func alignGrants(of product: Product) throws {
        try draft.lake.alignTables(of: product)
        let topics = try topics(of: product)
        for var request in try liveRequests(for: product) where request.state == .approved {
            // Without a topic there is no grant whose expiry would end the request.
            if let end = request.access?.expiresAt, end <= now {
                try draft.requests.end(&request, .expired, by: nil, reason: nil)
            } else {
                try alignGrants(of: request, with: topics)
            }
        }
    }

    /// Masks the full readers of a product that gains a topic with masks. Call it before `alignGrants(of:)`.
    mutating func maskReaders(of product: Product, after old: Product) throws {
        for topic in try topics(of: product) where !old.topics.contains(topic.name) && !topic.maskedFields.isEmpty {
            let granted = try liveRequests(for: product).filter { $0.state == .approved }.compactMap(\.access)
            try draft.grants.mask(granted, forNew: topic.maskedFields, of: topic)
        }
    }

    /// Grants a product. If that extends an earlier access, the application keeps its rights without a gap.
    mutating func grant(product name: String, for request: ApprovalRequest, by account: Account) throws {
        guard let access = request.access, let product = try find(Product.self, name), product.isOffered else {
            throw TenancyRefusal.conflict(.outdated, "product '\(name)' was retired since the request was made")
        }
        if let earlier = try self.request(like: access, .approved) {
            draft.requests.supersede(earlier, by: access, account)
        }
        try alignGrants(of: request, with: try topics(of: product))
    }

    /// Takes a topic out of its products if their tenant no longer has it. A product follows its topics if one other
    /// tenant has them all. Call it after the topic's row has changed.
    mutating func updateAll(of topic: OwnedTopic) throws {
        for var product in try list(ofTopic: topic.name, in: topic.environment) {
            if let heir = try heir(of: product) { try pass(&product, to: heir) }
            let kept = try topics(of: product).map(\.name)
            let lost = product.topics.filter { !kept.contains($0) }
            if !lost.isEmpty {
                var handedOver: [String] = []
                for name in lost where try keepReaders(of: name, leaving: product) { handedOver.append(name) }
                product.topics = kept
                try store(product)
                try tellOwner(of: product, lost: lost)
                try tellReaders(of: product, lost: lost.filter { !handedOver.contains($0) })
                try tellReaders(of: product, lost: handedOver, isHandedOver: true)
            }
            try alignGrants(of: product)
        }
    }

    mutating func alignGrants(of request: ApprovalRequest, with topics: [OwnedTopic]) throws {
        guard let asked = request.access else { return }
        for var grant in try grants(like: asked) where grant.state != .removing {
            guard !topics.contains(where: { $0.name == grant.topic }) else { continue }
            grant.ask(for: .removing)
            put(grant)
        }
        for topic in topics {
            var grant = asked
            (grant.topic, grant.topicID) = (topic.name, topic.topicID)
            if let earlier = try find(TopicAccess.self, grant.id), earlier.state != .removing {
                grant.replace(earlier)
                if grant != earlier { put(grant) }
            } else if try !draft.retirements.isRetiring(topic) {
                put(grant)
            }
        }
    }
}

extension Products {
    /// The request in this state for the same product and application.
    public func request(like access: TopicAccess, _ state: ApprovalRequest.State) throws -> ApprovalRequest? {
        try first(
            ApprovalRequest.self,
            matching: ["product": access.target, "application": access.application, "state": state.rawValue])
    }

    /// The requests for a product that are open or granted.
    public func liveRequests(for product: Product) throws -> [ApprovalRequest] {
        try ["open", "approved"]
            .flatMap { try all(ApprovalRequest.self, matching: ["product": product.name, "state": $0], atMost: .max) }
            .compactMap { try find(ApprovalRequest.self, $0.id) }.filter(\.isLive)
    }

    /// The grants that a request has led to: one for a topic, and one for each topic of a product.
    public func grants(of request: ApprovalRequest) throws -> [TopicAccess] {
        try request.access.map(grants(like:))?.filter { $0.request == request.id } ?? []
    }

    fileprivate func grants(like asked: TopicAccess) throws -> [TopicAccess] {
        let stored = try asked.product.map {
            try all(TopicAccess.self, matching: ["product": $0, "application": asked.application], atMost: .max)
        }
        return try (stored ?? [asked]).compactMap { try find(TopicAccess.self, $0.id) }
    }
}
