// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections
internal import Primitives
internal import Tenancy

/// A product, and what a portal has seen of it at one time.
struct ProductSighting: Sendable {
    let product: Product
    let at: Timestamp
    let topics: [OwnedTopic]
    /// Nil while the usage cannot be read.
    let traffic: TopicTraffic?
    let readers: [ProductReader]
    /// Fails while the product's cluster does not answer.
    let facts: Result<ProductFacts, any Error>
}

extension ProductService {
    /// Asks the rows, the cluster and the usage index about one product. The caller checks access.
    ///
    /// - Parameter account: The facts name fields only of the schemas that it may read. Nil names none.
    func look(at product: Product, for account: Account?) async throws -> ProductSighting {
        let now = clock.now
        let (topics, successorTopics) = try await store.read { rows in
            (
                try rows.products.topics(of: product),
                try rows.products.successor(of: product).map(rows.products.topics) ?? []
            )
        }
        let environment = environments.first { $0.name == product.environment }
        async let reported = environment?.products.traffic(
            of: topics + successorTopics.filter { $0.environment == product.environment }, at: now)
        let inCluster: Result<[String: ProductFacts.Topic], any Error>
        do {
            guard let environment else {
                throw ClusterTrouble.unable(environment: product.environment, because: "the portal no longer has it")
            }
            inCluster = .success(try await environment.products.facts(of: topics))
        } catch {
            inCluster = .failure(error)
        }
        let traffic = await reported
        return try await store.read { rows in
            let readers = try rows.products.readers(of: product, given: traffic?.reads ?? [:])
            var facts = try rows.facts(of: product, readers: readers)
            facts.knowsUsage = traffic != nil
            let known = (try? inCluster.get()) ?? [:]
            facts.topics = try topics.map {
                try rows.completing(known[$0.name] ?? ProductFacts.Topic($0.name), of: $0, traffic, for: account)
            }
            return ProductSighting(
                product: product, at: now, topics: topics, traffic: traffic, readers: readers,
                facts: inCluster.map { _ in facts })
        }
    }

    /// Stores a product's factors and terms, tells its owner and readers what they should know, and repairs grants.
    ///
    /// - Returns: Why its cluster could not be asked, in which case the last assessment stays; otherwise nil.
    @discardableResult
    func review(_ product: Product, by account: Account? = nil) async throws -> (any Error)? {
        let terms = try await termsService.review(product, by: account)
        let sighting = try await look(at: product, for: nil)
        let decide: ChangeTerms.Decision<Bool> = { draft in
            guard try draft.find(Product.self, product.id) == product else { return true }
            try draft.products.alignGrants(of: product)
            if case .success(let facts) = sighting.facts {
                try draft.products.note(facts, of: product, observedAt: sighting.at)
            }
            // The teams with access must not wait for the usage, but only the usage tells who has left.
            return try draft.products.tell(sighting.readers, ofDeprecated: product, areAll: sighting.traffic != nil)
        }
        // Mostly nothing has changed, which a read finds out without waiting for the turn to write.
        var isDone = try await store.read { rows in
            var draft = Draft(rows, at: rows.now)
            return try decide(&draft) && draft.changes.isEmpty
        }
        while !isDone { isDone = try await provisioner.store.change(decide) }
        return if case .failure(let fault) = terms.flatMap({ _ in sighting.facts }) { fault } else { nil }
    }
}

extension StoredRows {
    /// All but the topics.
    fileprivate func facts(of product: Product, readers: [ProductReader]) throws -> ProductFacts {
        var facts = ProductFacts()
        facts.isOwnerMember = try products.owner(of: product) != nil
        facts.hasContact = try find(Tenant.self, product.tenant)?.contact.isEmpty == false
        facts.isDescribed = !product.description.isEmpty
        let reading = readers.filter { $0.readAt != nil }
        facts.isReadByOtherTenant = reading.contains { $0.tenant != product.tenant }
        let own = Set(reading.filter { $0.tenant == product.tenant }.map(\.application))
        facts.isReadInProduction =
            try !own.isEmpty
            && all(UseCase.self, where: "tenant", is: product.tenant)
                .contains { $0.stage.isInProduction && !own.isDisjoint(with: $0.applications) }
        return facts
    }

    /// Adds what the rows and the usage know about a topic to what its cluster knows.
    fileprivate func completing(
        _ known: ProductFacts.Topic, of topic: OwnedTopic, _ traffic: TopicTraffic?, for account: Account?
    ) throws -> ProductFacts.Topic {
        var facts = known
        facts.isDescribed = !topic.description.isEmpty
        facts.showsFields =
            try account.map {
                try role(of: $0, in: topic.tenant) != nil
                    || known.showsFields && showsSchemas(of: topic.name, in: topic.environment, to: $0)
            } ?? false
        let objectives = try objectives.declared(for: topic)
        facts.hasObjective = objectives != nil
        facts.hasUsedUpBudget =
            (objectives?.completeness?.budget.usedUpAt ?? objectives?.freshness?.budget.usedUpAt) != nil
        facts.isWritten = traffic.map { $0.activities[topic.name]?.writtenAt ?? .none >= $0.start } ?? false
        return facts
    }
}
