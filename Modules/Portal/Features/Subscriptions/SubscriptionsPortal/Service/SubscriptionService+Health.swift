// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import SubscriptionsModel
internal import Tenancy

// The health of subscriptions, which the portal shows to callers and sends to their teams as notices.
extension SubscriptionService {
    /// Its period limits the rate of the notices.
    static let healthJob = Job("subscription health", seconds: 10, in: .eachEnvironment) { worker, cluster in
        { _ in
            let all = try await worker.store.read { try $0.subscriptions.list(of: nil, in: cluster.name) }
            for subscription in all {
                let group = await cluster.groups.lastSeen(subscription.group)
                try await worker.store.changeIfNeeded { try $0.subscriptions.judge(subscription.id, by: group) }
            }
            // Each takes about twenty rows to judge.
            return Job.rest(afterHandling: 50 * all.count)
        }
    }
    .woken(by: [.any(Subscription.self)])

    /// Sorted by name. The lags come from memory.
    func list(of tenant: String, in environment: String?, for account: Account) async throws -> [SubscriptionView] {
        let environment = try await context.environmentName(environment)
        return try await views(for: account) { rows in
            try rows.tenant(tenant, for: account, as: .viewer)
            return try rows.subscriptions.list(of: tenant, in: environment)
        }
    }

    /// Those of all teams that the account may see, whose name or topic contains `search`.
    func list(in environment: String, matching search: String, from start: Int, atMost count: Int, for account: Account)
        async throws -> [SubscriptionView]
    {
        try await views(for: account) { rows in
            let teams: [String?] = account.isPlatformAdmin ? [nil] : try rows.tenantNames(of: account).sorted()
            let found = try teams.flatMap { try rows.subscriptions.list(of: $0, in: environment) }
                .filter { search.isEmpty || "\($0.user) \($0.topic)".lowercased().contains(search.lowercased()) }
            return Array(found.dropFirst(start).prefix(count))
        }
    }

    func show(_ address: SubscriptionAddress, for account: Account) async throws -> SubscriptionView {
        let found = try await store.read { try $0.subscriptions.subscription(at: address, for: account, as: .viewer) }
        // Without an answer, the lag is left out.
        _ = try? await environment(found.environment).groups.describe(found.group)
        return try await view(of: found, for: account)
    }

    func owns(_ application: ClientApplication) async throws -> Bool {
        try await store.read { try $0.find(Subscription.self, application.id) != nil }
    }

    func view(of subscription: Subscription, for account: Account) async throws -> SubscriptionView {
        try await views(for: account) { [try $0.find(Subscription.self, subscription.id) ?? subscription] }[0]
    }

    private func views(for account: Account, _ select: @escaping @Sendable (StoredRows) throws -> [Subscription])
        async throws -> [SubscriptionView]
    {
        let stored = try await store.read { rows in
            try select(rows).map { subscription in
                let view = try SubscriptionView(
                    subscription, rows.subscriptions.status(of: subscription),
                    health: rows.subscriptions.health(of: subscription, at: rows.now),
                    showsURL: rows.role(of: account, in: subscription.tenant) ?? .viewer >= .developer)
                return (view, hasBegun: try rows.find(SubscriptionCheckpoint.self, subscription.id)?.hasBegun == true)
            }
        }
        var views: [SubscriptionView] = []
        for (var view, hasBegun) in stored {
            if hasBegun, let group = try? await environment(view.environment).groups.lastSeen(view.group),
                !group.isStale,
                let topic = group.topics.first(where: { $0.name == view.topic }),
                topic.partitions.allSatisfy({ $0.lag != nil })
            {
                view.lag = topic.lag
                view.lagMilliseconds = topic.lagMilliseconds
            }
            views.append(view)
        }
        return views
    }
}
