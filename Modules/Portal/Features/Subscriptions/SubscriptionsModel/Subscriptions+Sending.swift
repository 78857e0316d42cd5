// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// What the rows allow a subscription at one moment. Records that were fetched under another permit must not be sent.
public struct SubscriptionPermit: Equatable, Sendable {
    public let subscription: Subscription
    public let topicID: TopicID
    /// Empty for the team's own topic.
    let rights: [TopicAccess.Right]
    /// Empty for the team's own topic.
    let maskedFields: [String]
}

extension Subscriptions {
    /// A permit, or the reason why there is none.
    enum Standing {
        case permitted(SubscriptionPermit)
        case halted(FlowHealth)
    }

    /// Nil unless the subscription exists and may send.
    public func permit(_ id: String, at now: Timestamp) throws -> SubscriptionPermit? {
        guard let subscription = try find(Subscription.self, id),
            case .permitted(let permit) = try standing(of: subscription, at: now)
        else { return nil }
        return permit
    }

    func standing(of subscription: Subscription, at now: Timestamp) throws -> Standing {
        func stopped(_ cause: String, remedy: String) -> Standing {
            .halted(FlowHealth(.failing, because: cause, remedy: remedy))
        }

        let (user, name) = (subscription.user, subscription.topic)
        guard !subscription.isPaused else { return .halted(FlowHealth(.paused)) }
        guard let topic = try find(OwnedTopic.self, subscription.topicRowID), topic.state != .removing,
            topic.createdAt == subscription.topicCreatedAt
        else {
            return stopped(
                "Topic '\(name)' was deleted.",
                remedy: "Delete the subscription. A new topic of that name needs a new one.")
        }
        let isOwn = topic.tenant == subscription.tenant
        let grants = try isOwn ? [] : rows.grants.reading(topic, by: user).filter { $0.expiresAt ?? .latest > now }
        let rights = grants.filter { $0.isInEffect && !$0.awaitsMasks(of: topic) }.map(\.right)
        guard isOwn || !rights.isEmpty else {
            let asked = try all(ApprovalRequest.self, matching: ["application": user, "state": "open"], atMost: 100)
            guard grants.isEmpty, !asked.contains(where: { $0.access?.environment == topic.environment }) else {
                return .halted(FlowHealth(.unknown, because: "It waits for its access to '\(name)'."))
            }
            return stopped(
                "It has no grant to read '\(name)'.",
                remedy: "Ask for one with: myelin request access \(user) \(name) --purpose TEXT")
        }
        // The cluster has to know of a server before that gets a record, or an erasure's certificate would omit it.
        guard let topicID = topic.topicID, try find(ClientApplication.self, subscription.id)?.state == .ready,
            let sink = try find(Sink.self, subscription.id), sink.demand == subscription.demand(for: topicID)
        else { return .halted(.starting) }
        if let problem = sink.refusals[name] {
            return stopped(
                "The topic's residency forbids it: \(problem).",
                remedy: "A platform administrator can state its server's region with 'myelin subscription edit'.")
        }
        guard sink.reading.contains(name) else {
            return stopped(
                "The cluster does not take it as a copy of '\(name)', which may have too many.",
                remedy: "Remove former sinks with 'myelin sink forget'.")
        }
        if let loss = try status(of: subscription).loss {
            return stopped(
                loss.problem, remedy: "To continue without them: \(subscription.command("accept-loss", loss.name))")
        }
        return .permitted(
            SubscriptionPermit(
                subscription: subscription, topicID: topicID, rights: rights,
                maskedFields: isOwn ? [] : topic.maskedFields))
    }
}

// What the portal that sends stores. A report under an outdated permit changes nothing.
extension Subscriptions<Draft> {
    /// Takes or renews the lease, and returns whether the portal has it.
    public mutating func claimLease(for portal: String) throws -> Bool {
        if let lease = try find(SubscriptionLease.self, SubscriptionLease.onlyID), lease.holder != portal,
            now < lease.endsAt
        {
            return false
        }
        put(SubscriptionLease(holder: portal, endsAt: now.advanced(byMilliseconds: SubscriptionLease.milliseconds)))
        return true
    }

    public mutating func releaseLease(of portal: String) throws {
        if let lease = try find(SubscriptionLease.self, SubscriptionLease.onlyID), lease.holder == portal {
            delete(lease)
        }
    }

    /// Call it only when the group has these offsets, and they are past all that the team has given up.
    public mutating func save(_ checkpoint: SubscriptionCheckpoint, under permit: SubscriptionPermit) throws {
        guard try isCurrent(permit) else { return }
        if try find(SubscriptionCheckpoint.self, checkpoint.id) != checkpoint { put(checkpoint) }
        try changeStatus(of: permit.subscription) { $0.accepted = [] }
    }

    /// - Parameter cause: Nil if the failure has ended.
    public mutating func noteFailure(
        _ cause: String?, at record: SubscriptionStatus.Gap? = nil, under permit: SubscriptionPermit
    ) throws {
        guard try isCurrent(permit) else { return }
        try changeStatus(of: permit.subscription) { [now] status in
            let since = status.failure?.since ?? now
            status.failure = cause.map { SubscriptionStatus.Failure(cause: $0, record: record, since: since) }
        }
    }

    /// Stops the subscription until its team accepts the gaps.
    public mutating func stop(at gaps: [SubscriptionStatus.Gap], under permit: SubscriptionPermit) throws {
        guard try isCurrent(permit) else { return }
        try changeStatus(of: permit.subscription) { status in
            status.gaps = gaps.sorted { $0.partition < $1.partition }
            status.failure = nil
        }
    }

    private func isCurrent(_ permit: SubscriptionPermit) throws -> Bool {
        try find(Subscription.self, permit.subscription.id) == permit.subscription
    }
}

extension Subscription {
    /// What its cluster has to be told.
    fileprivate func demand(for topicID: TopicID) -> Sink.Demand {
        Sink.Demand(
            topics: [topic: topicID], region: receiver.region, system: receiver.system.description, isManaged: true)
    }
}

extension Timestamp {
    fileprivate static let latest = Timestamp(.max)
}
