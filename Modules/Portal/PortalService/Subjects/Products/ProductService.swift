// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tenancy

/// Topics that a tenant offers to others as a whole.
package struct ProductService: SubjectService {
    package let context: ServiceContext
    @Given var grantService: GrantService
    @Given var ledgerService: LedgerService
    @Given var requestService: RequestService
    @Given var termsService: TermsService
    @Given var usageService: UsageService

    /// The row alone. A draft is not found by accounts outside its tenant.
    package func product(_ name: String, for account: Account) async throws -> Product {
        try await store.read { try $0.products.product(name, for: account) }
    }

    /// Makes a draft.
    package func create(
        _ name: String, of tenant: String, in environment: String?, _ edit: ProductEdit, by account: Account
    ) async throws -> Product {
        let environment = try self.environment(environment)
        try await catalogTopics(of: edit, of: tenant, in: environment)
        let product = try await store.change {
            try $0.products.create(name, of: tenant, in: environment.name, edit, by: account)
        }
        try await review(product)
        return product
    }

    /// Returns once the product's readers have the topics that it has now.
    package func update(_ name: String, _ edit: ProductEdit, by account: Account) async throws -> Product {
        let old = try await store.read { try $0.products.product(name, for: account, as: .developer) }
        if edit.topics != nil || edit.environment != nil {
            try await catalogTopics(of: edit, of: old.tenant, in: try environment(edit.environment ?? old.environment))
        }
        try await termsService.admit(.editProduct(name, edit), in: old.environment, by: account)
        if edit.topics != nil, !ChangeTerms.isResuming {
            try await requireMatchingMasks(for: edit, of: old, by: account)
        }
        let product = try await store.change { try $0.products.update(name, edit, by: account) }
        try await review(product)
        if product.topics != old.topics {
            for request in try await store.read({ try $0.products.liveRequests(for: product) }) {
                try await requestService.bringAbout(request)
            }
        }
        return product
    }

    /// Adding a topic grants it to the product's readers, so its masks are checked as they are at an approval.
    private func requireMatchingMasks(for edit: ProductEdit, of old: Product, by account: Account) async throws {
        let added = try await store.read { rows -> [OwnedTopic] in
            guard try rows.products.liveRequests(for: old).contains(where: { $0.state == .approved }) else { return [] }
            var draft = Draft(rows, at: rows.now)
            let product = try draft.products.update(old.name, edit, by: account)
            return try rows.products.topics(of: product).filter { !old.topics.contains($0.name) }
        }
        for topic in added { try await provisioner.masks(in: environment(old.environment)).requireMatches(in: topic) }
    }

    package func delete(_ name: String, by account: Account) async throws {
        try await store.change { try $0.products.delete(name, by: account) }
    }

    /// Publishes a draft that passes the gate now, or takes a deprecation back.
    package func publish(_ name: String, by account: Account) async throws -> Product {
        let seen = try await store.read { try $0.products.product(name, for: account, as: .developer) }
        let sighting = try await look(at: seen, for: account)
        let facts = seen.state == .draft ? try sighting.facts.get() : nil
        let product = try await store.change { draft in
            let product = try draft.products.publish(seen, lacking: facts?.gaps ?? [], by: account)
            if let facts { try draft.products.note(facts, of: product, observedAt: sighting.at) }
            return product
        }
        try await termsService.review(product, by: account)
        try await reviewPredecessors(of: product)
        return product
    }

    /// Returns once the teams that read the product have their notice.
    package func deprecate(
        _ name: String, until end: Timestamp, successor: String?, by account: Account
    ) async throws -> Product {
        let product = try await store.change {
            try $0.products.deprecate(name, until: end, successor: successor, by: account)
        }
        try await review(product, by: account)
        try await reviewPredecessors(of: product)
        return product
    }

    /// Returns once all access to the product has ended.
    package func retire(_ name: String, by account: Account) async throws -> Product {
        let environment = try await product(name, for: account).environment
        try await termsService.admit(.retire(product: name), in: environment, by: account)
        let product = try await store.change { try $0.products.retire(name, by: account) }
        for request in try await windDown(product) { try await requestService.bringAbout(request) }
        return product
    }

    /// Asks that an application may read all topics of a product; approved at once where the account decides on it.
    package func requestAccess(
        toProduct name: String, for application: String?, isMasked: Bool? = nil, purpose: String,
        expiresAt: Timestamp?,
        by account: Account
    ) async throws -> ApprovalRequest {
        let id = Secret.random(count: 12)
        let request = try await grantService.decide {
            try $0.products.requestAccess(
                id: id, toProduct: name, for: application, isMasked: isMasked, purpose: purpose, expiresAt: expiresAt,
                by: account)
        }
        try await requestService.bringAbout(request)
        return request
    }

    /// Every account may know what publishing takes.
    package func productGate() async throws -> ProductGate { try await store.read { try $0.products.gate() } }

    package func setProductGate(_ factors: [Factor], by account: Account) async throws -> ProductGate {
        try await store.change { try $0.products.setGate(factors, by: account) }
    }

    /// Retires a product whose end has come, and ends all requests for it.
    ///
    /// - Returns: Those requests. The cluster still has the rules of their grants.
    func windDown(_ product: Product) async throws -> [ApprovalRequest] {
        var ended: [ApprovalRequest] = []
        while let more = try await store.change({ try $0.products.windDown(product.name) }) { ended += more }
        try await termsService.review(product)
        try await reviewPredecessors(of: product)
        return ended
    }

    /// The deprecated products whose readers are sent to this one.
    package func predecessors(of product: Product) async throws -> [Product] {
        try await store.read { try $0.all(Product.self, where: "successor", is: product.name) }
            .filter { $0.state == .deprecated }
    }

    /// Corrects the advice that their readers have.
    private func reviewPredecessors(of product: Product) async throws {
        for predecessor in try await predecessors(of: product) { try await review(predecessor) }
    }

    /// A client may have made a topic a moment ago, which the catalogue does not have yet.
    private func catalogTopics(of edit: ProductEdit, of tenant: String, in environment: ClusterEnvironment) async throws
    {
        for name in (edit.topics ?? []).prefix(Product.topicCountMax) where name.hasPrefix("\(tenant).") {
            try await provisioner.catalog(name, in: environment)
        }
    }
}
