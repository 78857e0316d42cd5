// SPDX-License-Identifier: Apache-2.0

package import Ledger
internal import Primitives
internal import Synchronization
package import Tenancy
internal import Usage

/// What an account's tenants own and spend. It comes from rows and from memory, so it is there while a cluster is down.
package struct TeamFigures: Sendable {
    package static let topicCountMax = 500

    /// At most `topicCountMax`, the busiest first.
    package var topics: [(topic: OwnedTopic, activity: TopicActivity)] = []
    package var groups: [GroupStatus] = []
    /// The running month of each tenant that has a cost or a budget.
    package var forecasts: [Outlook.Forecast] = []
    /// Nil until the worker has computed the costs once.
    package var currency: Currency?
    /// Whether an application of theirs has access to a topic of another tenant.
    package var usesOthers = false
}

/// The figures of the own teams on the home page, and the first steps of a new user.
package struct HomeService: SubjectService {
    package let context: ServiceContext
    @Given var groupService: GroupService
    @Given var ledgerService: LedgerService

    /// The topics and groups are those of all environments.
    package func teamFigures(of account: Account) async throws -> TeamFigures {
        let (tenants, topics, usesOthers) = try await store.read { rows in
            let tenants = try rows.memberships(of: account).map(\.tenant)
            var topics: [OwnedTopic] = []
            for tenant in tenants {
                topics += try rows.page(
                    OwnedTopic.self, where: ("tenant", tenant), atMost: TeamFigures.topicCountMax - topics.count
                ).filter { try !rows.workers.isStorage($0) }
            }
            let usesOthers = try tenants.contains {
                try rows.first(ApprovalRequest.self, matching: ["tenant": $0, "state": "approved"]) != nil
            }
            return (Set(tenants), topics, usesOthers)
        }
        var figures = TeamFigures(usesOthers: usesOthers)
        figures.topics = topics.map { ($0, rememberedActivity(of: $0) ?? TopicActivity()) }
        figures.topics.sort { $0.activity.recordsPerHour > $1.activity.recordsPerHour }
        for environment in environments {
            let seen = try await groupService.list(ofTenants: tenants, in: environment.name, for: account)
            figures.groups += seen.filter { $0.role != nil }.map(\.status)
        }
        if let outlook = ledgerService.metrics.outlook.withLock({ $0 }) {
            figures.forecasts = outlook.forecasts.filter { tenants.contains($0.tenant) }
            figures.currency = outlook.currency
        }
        return figures
    }

    private func rememberedActivity(of topic: OwnedTopic) -> TopicActivity? {
        let known = try? environment(topic.environment).topics.activity.topics.withLock { $0[topic.id] }
        return known?.id == topic.topicID ? known?.activity : nil
    }

    /// Whether the platform has any tenant.
    package func hasTenants() async throws -> Bool {
        try await store.read { try !$0.page(Tenant.self, atMost: 1).isEmpty }
    }
}
