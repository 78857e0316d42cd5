// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Tenancy

/// The facts, with the selections and indexes that stages, figures and checks share.
struct Analysis {
    let facts: AdoptionFacts
    let portfolio: Portfolio
    /// By the id of the topic's row.
    let topics: [String: AdoptionFacts.Topic]
    /// The published products of a topic, by the same.
    let published: [String: [AdoptionFacts.Product]]
    /// The entries with records, but for those of deleted tenants' applications.
    let traffic: [RecentUsage.Entry]
    /// The entries in which an application has read a topic of another tenant that still exists.
    let crossReads: [RecentUsage.Entry]
    /// The tenants whose applications have written or read.
    let activeNames: Set<String>
    let activeTeams: [AdoptionFacts.Team]
    /// The topics that other tenants read.
    let sharedTopics: [AdoptionFacts.Topic]

    init(_ facts: AdoptionFacts) {
        let names = Set(facts.teams.map(\.name))
        self.facts = facts
        portfolio = Portfolio(facts.useCases, usage: facts.usage, products: facts.products)
        topics = Dictionary(facts.topics.map { ($0.id, $0) }) { $1 }
        published = facts.products.filter(\.isPublished).byTopic
        traffic = facts.usage.entries.filter { $0.hasTraffic && ($0.user.isEmpty || names.contains($0.user)) }
        crossReads = traffic.filter { $0.isReadAcrossTenants && names.contains($0.owner) }
        let (active, shared) = (names.intersection(traffic.map(\.user)), Set(crossReads.map(\.topicRowID)))
        activeNames = active
        activeTeams = facts.teams.filter { active.contains($0.name) }
        sharedTopics = facts.topics.filter { shared.contains($0.id) }
    }

    /// One fact for each tenant with traffic.
    func teams(isPrivate: Bool = false, _ holds: (AdoptionFacts.Team) -> Bool) -> [Evidence] {
        activeTeams.map {
            Evidence(kind: .tenant, name: $0.name, holds: holds($0), parties: isPrivate ? [$0.name] : nil)
        }
    }
}
