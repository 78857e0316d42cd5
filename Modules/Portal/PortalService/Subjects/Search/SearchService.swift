// SPDX-License-Identifier: Apache-2.0

internal import RowStore
package import Tenancy

/// One search over all that an account may see.
package struct SearchService: SubjectService {
    package let context: ServiceContext
    let menuPages: @Sendable (Account) -> [SearchHit]
    let featureSources: [SearchSource.Factory]

    /// Nobody reads further; a person adds a word instead.
    private static let hitCountMax = 300
    private static let searchLengthMax = 200

    /// The one search: what the account may see of all that has each word of `text` at the beginning of a word.
    ///
    /// - Parameter mergesProducts: Whether a product's hit stands for its only topic too.
    package func find(
        _ text: String, kind: SearchHit.Kind?, mergesProducts: Bool = false, from start: Int, atMost count: Int,
        for account: Account
    ) async throws -> Page<SearchHit> {
        guard text.unicodeScalars.count <= Self.searchLengthMax else {
            throw TenancyRefusal.invalid(field: "q", "has more than \(Self.searchLengthMax) characters", validValue: "")
        }
        let environments = environments.map(\.name)
        return try await store.read { rows in
            let sources =
                try [.pages(TopicSearch(text), after: menuPages(account))]
                + rows.searchSources(text, in: environments, mergesProducts: mergesProducts, for: account)
                + featureSources.map { try $0(text, account, rows) }
            let hits = try sources.filter { $0.kind == kind ?? $0.kind }
                .hits(atMost: min(start + count + 1, Self.hitCountMax))
            return Page(
                items: Array(hits.dropFirst(start).prefix(count)),
                next: hits.count > start + count ? start + count : nil)
        }
    }
}

extension StoredRows {
    fileprivate func searchSources(
        _ text: String, in environments: [String], mergesProducts: Bool, for account: Account
    ) throws -> [SearchSource] {
        let (name, words) = (text.filter { !$0.isWhitespace }, TopicSearch(text).words)
        let names = [name, name.lowercased()]

        let shown = RowCondition.not(try hidesProducts(from: account))
        let products = source(.product, Product.self, containing: text, where: shown, namedIDs: names) {
            try self.products.sees($0, account) ? hit(of: $0) : nil
        }

        let topicIDs = environments.flatMap { environment in names.map { OwnedTopic.id(environment, $0) } }
        let topics = source(.topic, OwnedTopic.self, containing: text, namedIDs: topicIDs) {
            guard try !workers.isStorage($0) else { return nil }
            if mergesProducts, let product = try self.products.list(ofTopic: $0.name, in: $0.environment).sole {
                return try hit(of: product)
            }
            let label = $0.classification.isRestricted ? $0.classification.tag : nil
            return SearchHit(.topic, $0.name, text: $0.description, label: label, in: $0.environment)
        }

        let readable = RowCondition.not(.namesake(OwnedTopic.kind, try hidesSchemas(from: account)))
        let fields = source(.field, TopicFields.self, containing: text, where: readable) { fields in
            // A subject of the registry need not have a topic.
            guard let topic = try find(OwnedTopic.self, fields.id) else { return nil }
            let matched = fields.names(matching: words).prefix(3)
            let title = "\(matched.isEmpty ? "A field" : matched.joined(separator: ", ")) in \(topic.name)"
            let meaning = matched.first.flatMap { fields.documentation?[$0] }
            return SearchHit(
                .field, topic.name, title: title, text: meaning ?? topic.description, in: topic.environment)
        }

        let own = account.isPlatformAdmin ? RowCondition.always : try belongs(toTenantOf: account)
        let userIDs = environments.flatMap { environment in names.map { ClientApplication.id(environment, $0) } }
        let applications = source(.application, ClientApplication.self, containing: text, where: own, namedIDs: userIDs)
        {
            guard $0.state != .removing, try role(of: account, in: $0.tenant) != nil else { return nil }
            return SearchHit(.application, $0.user, text: "", in: $0.environment)
        }

        let useCases = source(.useCase, UseCase.self, containing: text, namedIDs: names) {
            SearchHit(.useCase, $0.name, text: $0.description, label: $0.stage.rawValue)
        }

        let patterns = source(.pattern, Pattern.self, containing: text) { $0.hit }
        return [products, topics, fields, useCases, applications, patterns, builtInPatterns(TopicSearch(text))]
    }

    /// They are no rows, and few enough to look at each.
    private func builtInPatterns(_ search: TopicSearch) -> SearchSource {
        SearchSource(kind: .pattern) { match, _ in
            guard match != .name else { return [] }
            return BuiltInPatterns.all.map(\.pattern).filter { pattern in
                let others = match == .text ? [pattern.name, pattern.summary] + pattern.tags : []
                return search.matches(([pattern.title] + others).joined(separator: " "))
            }.map(\.name)
        } hit: { name in
            // An administrator may have replaced it.
            try find(Pattern.self, name) == nil ? BuiltInPatterns.named(name)?.pattern.hit : nil
        }
    }

    private func hit(of product: Product) throws -> SearchHit {
        // The hit stands for a single topic too, and so has its label.
        let topic = product.topics.count == 1 ? try products.topics(of: product).first : nil
        let labels = [
            product.state == .published ? nil : product.state.rawValue,
            topic.flatMap { $0.classification.isRestricted ? $0.classification.tag : nil },
        ].compactMap(\.self)
        return SearchHit(
            .product, product.name, text: product.description,
            label: labels.isEmpty ? nil : labels.joined(separator: " · "))
    }
}

extension Pattern {
    fileprivate var hit: SearchHit { SearchHit(.pattern, name, title: title, text: summary) }
}
