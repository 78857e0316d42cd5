// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// What people say about a product. A nil field is left unchanged, or has its default in a new product.
public struct ProductEdit: Codable, Hashable, Sendable {
    public var description, domain: String?
    public var tags: [String]?
    /// All its topics, with or without the tenant's prefix.
    public var topics: [String]?
    /// The email of a member of the tenant. The default is the caller.
    public var owner: String?
    /// Moves a draft to the topics of the same names in another cluster.
    public var environment: String?
    public var noticeDays: Int?
    /// Confirms that the product's readers get a confidential or personal topic that this edit adds.
    public var sharesRestricted = false

    public init() {}
}

extension Products<Draft> {
    private static var tagCountMax: Int { 20 }

    /// Makes a draft.
    ///
    /// - Parameter name: With or without the tenant's prefix.
    public mutating func create(
        _ name: String, of tenant: String, in environment: String, _ edit: ProductEdit, by account: Account
    ) throws -> Product {
        try draft.tenant(tenant, for: account, as: .developer)
        let name = String(name.trimmingPrefix("\(tenant)."))
        try Draft.check(name: name, "name", example: "orders", allowsDots: true)
        let product = Product(
            name: "\(tenant).\(name)", tenant: tenant, environment: environment,
            owner: try firstOwner(in: tenant, for: account), ownerSince: now, createdBy: account.email, createdAt: now)
        if let namesake = try find(Product.self, product.id) {
            guard namesake.state == .retired else { throw TenancyRefusal.alreadyExists("product", name: product.name) }
            throw TenancyRefusal.conflict(
                .nameTaken, "product '\(product.name)' is retired, and keeps its name: choose another")
        }
        return try apply(edit, to: product, by: account)
    }

    /// Changes a product. Its readers get the topics that it gains, and lose those that it loses.
    public mutating func update(_ name: String, _ edit: ProductEdit, by account: Account) throws -> Product {
        let old = try product(name, for: account, as: .developer)
        guard old.state != .retired else { throw TenancyRefusal.conflict(.wrongState, "product '\(name)' is retired") }
        let product = try apply(edit, to: old, by: account)
        if product.topics != old.topics {
            try maskReaders(of: product, after: old)
            try alignGrants(of: product)
            try tellReaders(of: product, lost: old.topics.filter { !product.topics.contains($0) })
        }
        return product
    }

    /// Deletes a draft. Others may have relied on any other product, so its page stays to tell what became of it.
    public mutating func delete(_ name: String, by account: Account) throws {
        let product = try product(name, for: account, as: .developer)
        guard product.state == .draft else {
            throw TenancyRefusal.conflict(
                .wrongState, "product '\(name)' is \(product.state.rawValue): only a draft can be deleted")
        }
        try forget(product)
    }

    private mutating func apply(_ edit: ProductEdit, to old: Product, by account: Account) throws -> Product {
        var product = old
        if let description = edit.description {
            let line = description.split(whereSeparator: \.isNewline).joined(separator: " ")
            product.description = try draft.text(line, "description", countMax: 2_000, example: "", isOptional: true)
        }
        if let domain = edit.domain {
            product.domain = try draft.text(domain, "domain", countMax: 60, example: "Sales", isOptional: true)
            product.domainKey = product.domain.lowercased()
        }
        if let tags = edit.tags { product.tags = try checked(tags: tags) }
        if let days = edit.noticeDays, days != old.noticeDays {
            guard (0...Product.noticeDaysMax).contains(days) else {
                throw TenancyRefusal.invalid(
                    field: "noticeDays", "has to be from 0 to \(Product.noticeDaysMax)",
                    validValue: "\(Product.standardNoticeDays)")
            }
            if old.state != .draft { try requireAnswering(for: old, account) }
            product.chosenNoticeDays = days
        }
        if let owner = edit.owner { try handOver(&product, to: Account.id(of: owner), by: account) }
        if let environment = edit.environment, environment != old.environment {
            guard old.state == .draft else {
                throw TenancyRefusal.conflict(
                    .wrongState, "product '\(old.name)' was published in '\(old.environment)'")
            }
            product.environment = environment
        }
        if edit.topics != nil || product.environment != old.environment {
            let topics = try topics(named: edit.topics ?? old.topics, for: product)
            try checkSharing(topics.filter { !old.topics.contains($0.name) }, through: old, edit, by: account)
            product.topics = topics.map(\.name)
        }
        try store(product)
        return product
    }

    private func checked(tags: [String]) throws -> [String] {
        var seen: Set<String> = [""]
        let tags = try tags.map { try draft.text($0, "tags", countMax: 40, example: "orders", isOptional: true) }
            .filter { seen.insert($0.lowercased()).inserted }
        guard tags.count <= Self.tagCountMax else {
            throw TenancyRefusal.invalid(field: "tags", "has more than \(Self.tagCountMax) tags", validValue: "")
        }
        return tags
    }

    private func handOver(_ product: inout Product, to email: String, by account: Account) throws {
        let isMember = try member(email, of: product.tenant) != nil
        // An owner who has left may stay named, so that a form or a file can still change the rest.
        if try email == product.owner && (!isMember || owner(of: product) != nil) { return }
        guard isMember else {
            throw TenancyRefusal.invalid(
                field: "owner", "has to be a member of tenant '\(product.tenant)'", validValue: "")
        }
        if product.state != .draft { try requireAnswering(for: product, account) }
        (product.owner, product.ownerSince) = (email, now)
    }

    /// Sorted by name, and each once.
    private func topics(named names: [String], for product: Product) throws -> [OwnedTopic] {
        func refusal(_ rule: String) -> TenancyRefusal { .invalid(field: "topics", rule, validValue: "") }
        guard names.count <= Product.topicCountMax else {
            throw refusal("has more than \(Product.topicCountMax) topics")
        }
        guard !names.isEmpty || product.state == .draft || product.topics.isEmpty else {
            throw refusal("needs at least one topic")
        }
        var topics: [String: OwnedTopic] = [:]
        for typed in names {
            let name = try draft.text(typed, "topics", countMax: 249, example: "")
            let found = try [name, "\(product.tenant).\(name)"]
                .compactMap { try find(OwnedTopic.self, OwnedTopic.id(product.environment, $0)) }
            guard let topic = found.first(where: { $0.tenant == product.tenant && $0.state != .removing }) else {
                throw refusal("has '\(name)', which is not a topic of '\(product.tenant)' in '\(product.environment)'")
            }
            if try !product.topics.contains(topic.name) && draft.retirements.isRetiring(topic) {
                throw refusal("has '\(name)', which is being retired")
            }
            if !product.topics.contains(topic.name) { try draft.workers.requireNoStorage(topic) }
            try draft.derivedLineage.requireNoState(topic)
            topics[topic.name] = topic
        }
        return topics.values.sorted { $0.name < $1.name }
    }

    /// Adding a topic grants it to the product's readers, so it takes the role that approves requests.
    private func checkSharing(
        _ added: [OwnedTopic], through product: Product, _ edit: ProductEdit, by account: Account
    ) throws {
        let tenants = try added.isEmpty ? [] : Set(liveRequests(for: product).map(\.tenant.readerName)).sorted()
        guard !tenants.isEmpty else { return }
        guard try draft.role(of: account, in: product.tenant) == .admin else {
            throw TenancyRefusal.forbidden(
                needs: "the role 'admin' in tenant '\(product.tenant)', since other teams would get the new topic")
        }
        guard let topic = added.first(where: \.classification.isRestricted) else { return }
        // The confirmation stands for an approval of each reader, which only a person can give.
        try account.checkIsPerson()
        guard !edit.sharesRestricted else { return }
        throw TenancyRefusal.invalid(
            field: "sharesRestricted",
            "has to confirm that \(tenants.listed(atMost: 10)) may read \(topic.name), which holds "
                + "\(topic.classification.rawValue) data", validValue: "")
    }
}

extension [String] {
    /// `a, b and 3 more`.
    func listed(atMost countMax: Int) -> String {
        let words = count > countMax ? prefix(countMax) + ["\(count - countMax) more"] : self[...]
        return [words.dropLast().joined(separator: ", "), words.last ?? ""].filter { !$0.isEmpty }
            .joined(separator: " and ")
    }
}
