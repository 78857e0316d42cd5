// SPDX-License-Identifier: Apache-2.0

public import Ledger
public import Primitives
public import Tenancy
internal import Usage

/// All that an `AdoptionReport` depends on. A job collects it from the rows, the usage and the clusters.
public struct AdoptionFacts: Sendable {
    public struct Team: Sendable {
        public var name: String
        public var createdAt: Timestamp
        public var hasContact = false, hasCostCentre = false, hasQuota = false, hasUsedPattern = false
        /// Whether a member has written a post in the last 30 days.
        public var hasPosted = false

        public init(_ name: String, createdAt: Timestamp) { (self.name, self.createdAt) = (name, createdAt) }
    }

    public struct Topic: Sendable {
        public var environment, name: String
        /// Empty if the topic has no owner.
        public var tenant: String
        public var createdAt: Timestamp
        public var isDescribed = false, hasSchema = false, hasObjective = false
        /// Whether a platform administrator has created it, or has exempted it from the policies.
        public var isMadeByPlatform = false, hasException = false
        /// Nil while its cluster has not told them.
        public var settings: TopicSettings?

        public init(_ name: String, of tenant: String, in environment: String, createdAt: Timestamp) {
            (self.name, self.tenant, self.environment, self.createdAt) = (name, tenant, environment, createdAt)
        }

        var id: String { OwnedTopic.id(environment, name) }
    }

    public struct TopicSettings: Hashable, Sendable {
        public var isValidated: Bool
        public var replicaCount, inSyncCountMin: Int

        public init(isValidated: Bool, replicaCount: Int, inSyncCountMin: Int) {
            (self.isValidated, self.replicaCount, self.inSyncCountMin) = (isValidated, replicaCount, inSyncCountMin)
        }
    }

    public struct Product: Hashable, Sendable {
        public var name, tenant, environment: String
        public var topics: [String]
        /// Only a published product counts for stages and checks. Only the members of its tenant learn of a draft.
        public var isPublished = true, isDraft = false
        public var missingFactors: [String] = []

        public init(_ name: String, of tenant: String, in environment: String, topics: [String]) {
            (self.name, self.tenant, self.environment, self.topics) = (name, tenant, environment, topics)
        }
    }

    /// A request that is open, approved or rejected.
    public struct Request: Sendable {
        public var id, tenant: String
        /// Empty if the platform's administrators decide.
        public var decider: String
        public var createdAt: Timestamp
        public var decidedAt: Timestamp?
        /// The application that may read because of it, and the ids of those topics' rows.
        public var grantedReads: (application: String, topics: [String])?

        public init(_ id: String, of tenant: String, to decider: String, createdAt: Timestamp, decidedAt: Timestamp?) {
            (self.id, self.tenant, self.decider) = (id, tenant, decider)
            (self.createdAt, self.decidedAt) = (createdAt, decidedAt)
        }
    }

    /// A question of the last 30 days that every account may see.
    public struct Question: Sendable {
        public var id, title: String
        public var hasReply, hasAcceptedAnswer: Bool

        public init(_ id: String, title: String, hasReply: Bool, hasAcceptedAnswer: Bool) {
            (self.id, self.title, self.hasReply, self.hasAcceptedAnswer) = (id, title, hasReply, hasAcceptedAnswer)
        }
    }

    public var now: Timestamp
    public var usage: RecentUsage
    /// The time of the latest report that `usage` has.
    public var reportedAt: Timestamp
    /// Sorted by name, as are topics, products and use cases.
    public var teams: [Team] = []
    public var topics: [Topic] = []
    public var products: [Product] = []
    public var useCases: [UseCase] = []
    public var requests: [Request] = []
    public var questions: [Question] = []
    public var goals: [Goal] = []
    /// The stored lead times that ended in the last 30 days, and the ids of all stored ones.
    public var leadTimes: [LeadTime] = []
    public var leadTimeIDs: Set<String> = []
    /// The stored months, ascending.
    public var months: [AdoptionMonth] = []

    public init(_ usage: RecentUsage, reportedAt: Timestamp, now: Timestamp) {
        (self.usage, self.reportedAt, self.now) = (usage, reportedAt, now)
    }

    /// How many facts there are, which is what the work of a report grows with.
    public var count: Int {
        [
            usage.entries.count, teams.count, topics.count, products.count, useCases.count, requests.count,
            questions.count,
        ]
        .reduce(0, +)
    }

    /// The first day whose usage any report has seen.
    var watchedSince: Day { months.first?.watchedSince ?? usage.days.lowerBound }

    /// An environment is for production unless a word of its name says otherwise.
    public static func isProduction(_ environment: String) -> Bool {
        !environment.lowercased().split { !$0.isLetter }.contains(where: rehearsalWords.contains)
    }

    private static let rehearsalWords: Set<Substring> = [
        "dev", "development", "int", "integration", "non", "nonprod", "pre", "preprod", "qa", "sandbox", "stage",
        "staging", "test", "testing", "uat",
    ]
}

extension [AdoptionFacts.Product] {
    /// The products that have a topic, by the id of the topic's row.
    var byTopic: [String: [AdoptionFacts.Product]] {
        var products: [String: [AdoptionFacts.Product]] = [:]
        for product in self {
            for topic in product.topics {
                products[OwnedTopic.id(product.environment, topic), default: []].append(product)
            }
        }
        return products
    }
}
