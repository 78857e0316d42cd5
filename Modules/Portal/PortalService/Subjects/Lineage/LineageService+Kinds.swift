// SPDX-License-Identifier: Apache-2.0

package import Tenancy
internal import Usage

/// What a topic is, if it is more than a plain topic.
package enum TopicKind: Sendable {
    case product, derived, deadLetters
}

extension LineageService {
    /// The kinds of a lineage's topics, by name. Everybody sees the offered products. What else a topic is, only its
    /// team sees.
    ///
    /// A derived topic's application has the name of its output, so the result also has that name for an application.
    package func kinds(in lineage: TopicLineage, for account: Account) async throws -> [String: TopicKind] {
        let environment = lineage.topic.environment
        let names = Set(lineage.links.flatMap { [$0.edge.topic, $0.edge.principal] } + [lineage.topic.name])
        return try await store.read { rows in
            var kinds: [String: TopicKind] = [:]
            var deadLetterTopics: [String] = []
            for name in names {
                guard let topic = try rows.find(OwnedTopic.self, OwnedTopic.id(environment, name)) else { continue }
                if try rows.products.list(ofTopic: name, in: environment).contains(where: \.isOffered) {
                    kinds[name] = .product
                }
                guard try rows.role(of: account, in: topic.tenant) != nil else { continue }
                if let rejected = topic.settings[OwnedTopic.deadLetterSetting] { deadLetterTopics.append(rejected) }
                if let derived = try rows.find(DerivedTopic.self, topic.id), derived.tenant == topic.tenant {
                    kinds[name] = .derived
                    deadLetterTopics.append(derived.deadLetterTopic)
                }
            }
            for name in deadLetterTopics where kinds[name] == nil { kinds[name] = .deadLetters }
            return kinds
        }
    }
}
