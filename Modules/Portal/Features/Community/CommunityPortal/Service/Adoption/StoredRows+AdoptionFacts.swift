// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalService
internal import Primitives
internal import RowStore
internal import Tenancy
internal import Usage

extension StoredRows {
    /// Rows that pile up with time are read only up to this count, the latest first.
    private static let latestCountMax = 2_000

    /// - Parameter settings: By the name of the environment, and then of the topic.
    func adoptionFacts(
        _ round: UsageRound, settings: [String: [String: AdoptionFacts.TopicSettings]], at now: Timestamp
    ) throws -> AdoptionFacts {
        let since = round.usage.days.lowerBound.start.rawValue
        var facts = AdoptionFacts(round.usage, reportedAt: round.reportedAt ?? now, now: now)
        let posts = try latest(Post.self, by: "createdAt", where: .number("createdAt", from: since)).filter(
            community.isPublic)
        facts.questions = posts.filter { $0.type == .question }.map {
            .init($0.id, title: $0.title, hasReply: $0.replyCount > 0, hasAcceptedAnswer: $0.accepted != nil)
        }
        facts.teams = try teamFacts(authors: Set(posts.map(\.author)))
        facts.topics = try topicFacts(settings)
        let products = try page(Product.self, atMost: .max).filter { $0.state != .retired }
        facts.products = try products.map { product in
            var facts = AdoptionFacts.Product(product)
            let holding = facts.isPublished ? try self.products.gaps(of: product).holding : Factor.allCases
            facts.missingFactors = Factor.allCases.filter { !holding.contains($0) }.map(\.rawValue)
            return facts
        }
        facts.useCases = try page(UseCase.self, atMost: .max)
        facts.requests = try requestFacts(Dictionary(products.map { ($0.name, $0.topics) }) { $1 })
        facts.goals = try page(Goal.self, atMost: .max)
        facts.leadTimes = try latest(LeadTime.self, by: "endedAt", where: .number("endedAt", from: since))
        facts.leadTimeIDs = Set(try rows.ids(LeadTime.kind))
        facts.months = try page(AdoptionMonth.self, atMost: .max)
        return facts
    }

    private func teamFacts(authors: Set<String>) throws -> [AdoptionFacts.Team] {
        let posting = Set(try authors.flatMap { try all(Member.self, where: "account", is: $0) }.map(\.tenant))
        let made = RowCondition.member("pattern", among: try patterns().map(\.name))
        let patterned = Set(try latest(ClientApplication.self, by: "createdAt", where: made).map(\.tenant))
        return try page(Tenant.self, atMost: .max).map { tenant in
            var team = AdoptionFacts.Team(tenant.name, createdAt: tenant.createdAt)
            (team.hasContact, team.hasCostCentre) = (!tenant.contact.isEmpty, !tenant.costCentre.isEmpty)
            team.hasQuota = tenant.quota != nil
            (team.hasPosted, team.hasUsedPattern) = (posting.contains(tenant.name), patterned.contains(tenant.name))
            return team
        }
    }

    private func topicFacts(
        _ settings: [String: [String: AdoptionFacts.TopicSettings]]
    ) throws -> [AdoptionFacts.Topic] {
        let topics = try page(OwnedTopic.self, atMost: .max).filter { $0.state != .removing }
        let (described, bound) = (Set(try rows.ids(TopicFields.kind)), Set(try rows.ids(TopicObjectives.kind)))
        let administrators = try Set(topics.map(\.createdBy)).filter {
            try find(Account.self, $0)?.isPlatformAdmin == true
        }
        return try topics.map { row in
            var topic = AdoptionFacts.Topic(row.name, of: row.tenant, in: row.environment, createdAt: row.createdAt)
            (topic.isDescribed, topic.hasSchema) = (!row.description.isEmpty, described.contains(row.id))
            topic.hasObjective = try bound.contains(row.id) && objectives.declared(for: row) != nil
            (topic.isMadeByPlatform, topic.hasException) = (
                administrators.contains(row.createdBy), row.exception != nil
            )
            topic.settings = settings[row.environment]?[row.name]
            return topic
        }
    }

    /// - Parameter topics: By the name of their product.
    private func requestFacts(_ topics: [String: [String]]) throws -> [AdoptionFacts.Request] {
        let states = [ApprovalRequest.State.open, .approved, .rejected].map(\.rawValue)
        let rows = try latest(ApprovalRequest.self, by: "createdAt", where: .member("state", among: states))
        // The figures are those of teams.
        return rows.filter { $0.tenant.person == nil }.map { row in
            var request = AdoptionFacts.Request(
                row.id, of: row.tenant, to: row.decider, createdAt: row.createdAt, decidedAt: row.decidedAt)
            if row.state == .approved, let access = row.access, access.operation == .read {
                let names = access.product.map { topics[$0] ?? [] } ?? [access.topic]
                request.grantedReads = (access.application, names.map { OwnedTopic.id(access.environment, $0) })
            }
            return request
        }
    }

    private func latest<R: Row>(_ type: R.Type, by member: String, where condition: RowCondition) throws -> [R] {
        try rows.ids(R.kind, where: condition, in: .descending(member), atMost: Self.latestCountMax)
            .compactMap { try find(type, $0) }
    }
}

extension AdoptionFacts.Product {
    init(_ product: Product) {
        self.init(product.name, of: product.tenant, in: product.environment, topics: product.topics)
        (isPublished, isDraft) = (product.state == .published, product.state == .draft)
    }
}
