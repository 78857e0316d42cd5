// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

extension NoticeType {
    public static let subscriptionFailing = Self(rawValue: "subscription.failing")
}

extension Subscriptions {
    public func health(of subscription: Subscription, at now: Timestamp) throws -> FlowHealth {
        if case .halted(let health) = try standing(of: subscription, at: now) { return health }
        let status = try status(of: subscription)
        if let failure = status.failure {
            let skip = failure.recordName.map {
                "Fix the receiver, or give the record up with: \(subscription.command("skip", $0))"
            }
            return FlowHealth(
                .failing, because: failure.cause, remedy: "It keeps trying. \(skip ?? "Run 'myelin doctor'.")")
        }
        guard try find(SubscriptionCheckpoint.self, subscription.id)?.hasBegun == true else { return .starting }
        return FlowHealth(status.progress ?? .steady, nil, Subscription.remedies)
    }
}

extension Subscriptions<Draft> {
    /// A receiver that is being restarted should raise no notice.
    private static var patienceMilliseconds: Int64 { 60_000 }

    /// Stores how a subscription advances, and tells its team while it is failing.
    ///
    /// - Parameter group: Its consumer group, if the portal has read that.
    package mutating func judge(_ id: String, by group: GroupStatus?) throws {
        guard let subscription = try find(Subscription.self, id) else { return }
        let isRunning = try permit(id, at: now) != nil
        let measured =
            isRunning ? group.flatMap { FlowProgress(of: $0, runningSince: subscription.changedAt) } : .steady
        try changeStatus(of: subscription) { status in
            let progress = (status.progress ?? .steady).followed(by: measured)
            status.progress = progress == .steady ? nil : progress
        }
        if isRunning, let failure = try status(of: subscription).failure,
            now < failure.since.advanced(byMilliseconds: Self.patienceMilliseconds)
        {
            return
        }
        let path = "/teams/\(subscription.tenant)/subscriptions/\(subscription.name)"
        try draft.notices.tell(
            of: health(of: subscription, at: now),
            by: Notice(
                .subscriptionFailing, key: subscription.noticeKey, to: .team(subscription.tenant),
                about: subscription.user, text: "Subscription '\(subscription.user)'",
                path: "\(path)?environment=\(subscription.environment)"))
    }
}

extension Subscription {
    var noticeKey: String { "subscription/\(id)" }

    func command(_ verb: String, _ argument: String) -> String {
        "myelin subscription \(verb) \(user) \(argument) --environment \(environment)"
    }

    fileprivate static var remedies: FlowHealth.Remedies {
        let answering = "Let the receiver answer before it does slow work."
        return FlowHealth.Remedies(
            stall: "Run 'myelin doctor', which finds partitions that cannot be read.", delay: answering,
            failures: answering)
    }
}

extension FlowHealth {
    static let starting = FlowHealth(.unknown, because: "It is starting.")
}
