// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import Ledger
internal import Primitives
package import Tenancy
internal import Usage

/// A planned topic, with the cluster's defaults where the plan leaves something open.
package struct TopicOutlook: Sendable {
    /// With the tenant's prefix.
    package var name: String
    package var partitionCount: Int
    package var replicationFactor: Int
    /// Negative if records are kept for ever; nil if the brokers do not tell their default.
    package var retentionMilliseconds: Int64?
    /// What the partitions cost in this month, in minor units. Traffic and storage come on top.
    package var monthlyAmount: Int64
    package var currency: Currency
}

extension TopicService {
    /// For a plan that the cluster would accept, at least as an exception.
    package func outlook(
        ofTopic plan: TopicPlan, of tenant: String, in environment: String?, by account: Account
    ) async throws -> TopicOutlook {
        let environment = try self.environment(environment)
        let topic = try await store.read {
            try Draft($0, at: $0.now).topics.plannedTopic(plan, of: tenant, in: environment.name, by: account)
        }
        let outcome = try await environment.topics.create(topic, validateOnly: true, ignoresPolicies: true)
        let tariff = try await store.read { try $0.billing.tariff(of: clock.today.month, at: clock.now) }
        let rate = try await store.read { try $0.billing.plan(of: tenant, under: tariff) }.rate(of: .partitions)
        let seconds = Int128(outcome.partitionCount) * Int128(tariff.month.days.count) * 86_400
        var retention = plan.settings["retention.ms"].flatMap { Int64($0) }
        if retention == nil { retention = try await environment.topics.defaultRetentionMilliseconds() }
        return TopicOutlook(
            name: topic.name, partitionCount: Int(outcome.partitionCount),
            replicationFactor: Int(outcome.replicationFactor),
            retentionMilliseconds: retention,
            monthlyAmount: rate?.amount(of: seconds, in: tariff.month, tariff.currency) ?? 0, currency: tariff.currency)
    }
}

extension ClusterTopics {
    /// The settings from which a topic inherits its retention. The first that has a value counts.
    private static let retentionSettings: [(name: String, milliseconds: Int64)] = [
        ("log.retention.ms", 1), ("log.retention.minutes", 60_000), ("log.retention.hours", 3_600_000),
    ]

    fileprivate func defaultRetentionMilliseconds() async throws -> Int64? {
        guard let broker = try await cluster.brokers().first(where: { !$0.isFenced }) else { return nil }
        let entries = try await admin.describeConfigs(
            [.broker(broker.nodeID.rawValue)], names: Self.retentionSettings.map(\.name)
        )
        .flatMap(\.entries)
        return Self.retentionSettings.compactMap { name, milliseconds in
            entries.first { $0.name == name }?.value.flatMap { Int64($0) }.map { $0 * milliseconds }
        }.first
    }
}
