// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// Where subscriptions take part in the decisions of the portal's core.
public struct SubscriptionRules: FeatureRules {
    public let noticeHeadlines: [NoticeType: String] = [.subscriptionFailing: "Subscription failing"]
    public let flowFailureNotices: [NoticeType] = [.subscriptionFailing]
    public let flowRows: [any Row.Type] = [Subscription.self]

    public init() {}

    public func check(_ change: CoreChange, in rows: some Rows) throws {
        switch change {
        case .editApplication(let application, _), .editKeys(let application, _), .handOutKey(let application),
            .handOver(let application):
            guard try rows.find(Subscription.self, application.id) != nil else { return }
            throw TenancyRefusal.conflict(
                .inUse,
                "application '\(application.user)' belongs to a subscription, and only the portal has its key: "
                    + "pause or delete the subscription")
        case .editGroup(let group, let environment) where group.hasSuffix(Sink.groupSuffix):
            let user = String(group.dropLast(Sink.groupSuffix.count))
            guard try rows.find(Subscription.self, ClientApplication.id(environment, user))?.isPaused == false else {
                return
            }
            throw TenancyRefusal.conflict(
                .inUse, "the group '\(group)' belongs to the subscription '\(user)': pause that first")
        default: break
        }
    }

    public func flows(of tenant: String?, in environment: String, rows: some Rows) throws -> [ConnectorFlow] {
        try rows.subscriptions.list(of: tenant, in: environment).map { subscription in
            // A later topic of the same name gets no sink that would never read it.
            let topic = try rows.find(OwnedTopic.self, subscription.topicRowID)
            return ConnectorFlow(
                name: subscription.user, tenant: subscription.tenant, user: subscription.user, isSink: true,
                isManaged: true, topics: topic?.createdAt == subscription.topicCreatedAt ? [subscription.topic] : [],
                topicPrefix: nil, system: subscription.receiver.system, region: subscription.receiver.region)
        }
    }
}
