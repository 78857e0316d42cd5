// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// The subscriptions of teams, and what those decide about them.
public struct Subscriptions<Base: Rows>: TenancySubject {
    /// Of one team in one environment.
    public static var teamCountMax: Int { 50 }
    /// Of one environment. A subscription that runs has a thread in the portal, and a connection to each broker.
    public static var countMax: Int { 500 }

    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Rows {
    public var subscriptions: Subscriptions<Self> {
        get { Subscriptions(rows: self) }
        _modify { yield &self[movedInto: Subscriptions.self] }
    }
}

/// A subscription that a team asks for.
public struct SubscriptionWish: Sendable {
    public enum Start: Sendable {
        case earliest
        case time(Timestamp)
        /// By partition.
        case offsets([Int64])
    }

    public let address: SubscriptionAddress
    public let topic: String
    public let receiver: Subscription.Receiver
    public var start = Start.earliest
    /// For another team's topic. Nil asks for masked access if the topic has masks.
    public var isMasked: Bool?
    public var purpose: String?

    public init(_ address: SubscriptionAddress, topic: String, receiver: Subscription.Receiver) {
        self.address = address
        self.topic = topic
        self.receiver = receiver
    }
}

/// How a request names a subscription.
public struct SubscriptionAddress: Sendable {
    public let name, tenant, environment: String

    public init(_ name: String, of tenant: String, in environment: String) {
        self.name = name
        self.tenant = tenant
        self.environment = environment
    }

    public var user: String { "\(tenant).\(name)" }
}

/// A new subscription, with the rows that have to be applied to its cluster.
public struct SubscriptionParts: Codable, Sendable {
    public let subscription: Subscription
    public let application: ClientApplication
    /// For another team's topic.
    public let request: ApprovalRequest?
}

extension Subscriptions {
    /// Sorted by name.
    ///
    /// - Parameter tenant: Nil for all tenants.
    public func list(of tenant: String?, in environment: String) throws -> [Subscription] {
        try rows.sinks.list(Subscription.self, of: tenant, in: environment)
    }

    /// The subscription, if the account has at least the `needed` role.
    public func subscription(at address: SubscriptionAddress, for account: Account, as needed: TenantRole) throws
        -> Subscription
    {
        try rows.tenant(address.tenant, for: account, as: needed)
        guard let found = try find(Subscription.self, ClientApplication.id(address.environment, address.user)) else {
            throw TenancyRefusal.notFound("subscription", name: address.name)
        }
        return found
    }

    public func status(of subscription: Subscription) throws -> SubscriptionStatus {
        try find(SubscriptionStatus.self, subscription.id) ?? SubscriptionStatus(id: subscription.id)
    }

    /// The topic that a new subscription may name.
    fileprivate func topic(for wish: SubscriptionWish) throws -> OwnedTopic {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(wish.address.environment, wish.topic)),
            topic.state != .removing
        else {
            let advice = wish.topic.contains(".") ? "create it first" : "give its full name, with its team"
            throw TenancyRefusal.invalid(
                field: "topic", "names '\(wish.topic)', which does not exist: \(advice)", validValue: "")
        }
        try rows.workers.requireNoStorage(topic)
        return topic
    }
}

extension Subscriptions<Draft> {
    /// Stores a subscription with its application, and asks for its topic if that is another team's.
    ///
    /// - Parameter token: Random. It also begins the id of the request.
    public mutating func create(_ wish: SubscriptionWish, token: String, secret: String, by account: Account) throws
        -> SubscriptionParts
    {
        let (address, tenant, environment) = (wish.address, wish.address.tenant, wish.address.environment)
        try draft.tenant(tenant, for: account, as: .developer)
        try requireRoom(for: address)
        let topic = try topic(for: wish)
        let receiver = try checked(wish.receiver, after: nil, by: account)
        let application = try draft.applications.create(address.name, of: tenant, in: environment, by: account)
        // The owner approves the server too, so the team's own words only follow it.
        let destination = "The subscription \(address.name) posts it to \(receiver.server)."
        let asked = ProjectWish(isMasked: wish.isMasked, purpose: destination + (wish.purpose.map { " \($0)" } ?? ""))
        let access = try draft.requests.requestMissing(
            topic.tenant == tenant ? [] : [(topic, .read)], for: address.user, asked, by: account
        ) { token }
        var time: Timestamp?
        switch wish.start {
        case .earliest: break
        case .time(let start): time = start
        case .offsets(let offsets):
            put(
                SubscriptionCheckpoint(
                    id: application.id, topicID: topic.topicID, offsets: offsets, hasBegun: false, caughtUpAt: now))
        }
        let subscription = Subscription(
            environment: environment, tenant: tenant, name: address.name, topic: topic.name,
            topicCreatedAt: topic.createdAt, token: token, receiver: receiver, secret: secret, start: time,
            createdBy: account.email, createdAt: now, changedBy: account.email, changedAt: now)
        put(subscription)
        return SubscriptionParts(subscription: subscription, application: application, request: access.first?.request)
    }

    /// Sends the next record elsewhere. The region stays only with its server.
    public mutating func redirect(
        _ address: SubscriptionAddress, to receiver: Subscription.Receiver, by account: Account
    ) throws -> Subscription {
        var subscription = try subscription(at: address, for: account, as: .developer)
        if receiver.server != subscription.receiver.server { try requireSayOverServer(of: subscription, account) }
        subscription.receiver = try checked(receiver, after: subscription.receiver, by: account)
        try changeStatus(of: subscription) { $0.failure = nil }
        return revise(subscription, by: account)
    }

    public mutating func replaceSecret(of address: SubscriptionAddress, with secret: String, by account: Account) throws
        -> Subscription
    {
        var subscription = try subscription(at: address, for: account, as: .developer)
        subscription.secret = secret
        return revise(subscription, by: account)
    }

    /// Resuming one that is not paused ends its wait for the next attempt.
    public mutating func setPaused(_ isPaused: Bool, _ address: SubscriptionAddress, by account: Account) throws
        -> Subscription
    {
        var subscription = try subscription(at: address, for: account, as: .developer)
        subscription.isPaused = isPaused
        return revise(subscription, by: account)
    }

    /// Gives up the record that the receiver does not take.
    public mutating func skip(_ name: String, of address: SubscriptionAddress, by account: Account) throws
        -> Subscription
    {
        let subscription = try subscription(at: address, for: account, as: .developer)
        let failure = try status(of: subscription).failure
        guard let record = failure?.record, let failing = failure?.recordName else {
            throw TenancyRefusal.conflict(.wrongState, "subscription '\(subscription.user)' fails on no record")
        }
        guard name == failing else {
            throw TenancyRefusal.conflict(.wrongState, "only the record that fails can be skipped, which is \(failing)")
        }
        try changeStatus(of: subscription) { $0.accept([record], as: "\(account.email) has skipped record \(name).") }
        return revise(subscription, by: account)
    }

    /// Lets it continue after records that are gone. It stops again if more have been deleted by then.
    public mutating func acceptLoss(named name: String, of address: SubscriptionAddress, by account: Account) throws
        -> Subscription
    {
        let subscription = try subscription(at: address, for: account, as: .admin)
        guard let loss = try status(of: subscription).loss else {
            throw TenancyRefusal.conflict(.wrongState, "subscription '\(subscription.user)' has no loss to accept")
        }
        guard loss.name == name else {
            throw TenancyRefusal.conflict(
                .wrongState, "the subscription waits for another loss. \(loss.problem) Its name is \(loss.name)")
        }
        try changeStatus(of: subscription) { status in
            status.accept(exchange(&status.gaps, with: []), as: "\(account.email) has accepted a loss. \(loss.problem)")
        }
        return revise(subscription, by: account)
    }

    /// Deletes a subscription, and starts deleting its application. Its sink stays, as the delivered records do.
    public mutating func delete(_ address: SubscriptionAddress, by account: Account) throws -> ClientApplication {
        let subscription = try subscription(at: address, for: account, as: .admin)
        let application = try draft.applications.application(
            subscription.user, in: subscription.environment, for: account, as: .admin)
        delete(subscription)
        if let status = try find(SubscriptionStatus.self, subscription.id) { delete(status) }
        if let checkpoint = try find(SubscriptionCheckpoint.self, subscription.id) { delete(checkpoint) }
        try draft.notices.end(subscription.noticeKey)
        return try draft.applications.remove(application, by: account)
    }

    mutating func changeStatus(of subscription: Subscription, _ change: (inout SubscriptionStatus) -> Void) throws {
        let before = try status(of: subscription)
        var status = before
        change(&status)
        if status != before { put(status) }
    }

    private mutating func revise(_ changed: Subscription, by account: Account) -> Subscription {
        var subscription = changed
        subscription.revision += 1
        subscription.changedBy = account.email
        subscription.changedAt = now
        put(subscription)
        return subscription
    }

    private func requireRoom(for address: SubscriptionAddress) throws {
        let id = ClientApplication.id(address.environment, address.user)
        guard try find(Subscription.self, id) == nil else {
            throw TenancyRefusal.alreadyExists("subscription", name: address.user)
        }
        guard try find(ClientApplication.self, id) == nil else {
            throw TenancyRefusal.conflict(
                .nameTaken,
                "there is application '\(address.user)' already, and a subscription needs its own: choose another name")
        }
        let all = try list(of: nil, in: address.environment)
        guard all.count(where: { $0.tenant == address.tenant }) < Self.teamCountMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "a team can have \(Self.teamCountMax) subscriptions: delete one first")
        }
        guard all.count < Self.countMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "a cluster can have \(Self.countMax) subscriptions: delete one, or use a sink connector")
        }
    }

    /// The owner of another team's topic decides on access for one server. Its administrators may choose another.
    private func requireSayOverServer(of subscription: Subscription, _ account: Account) throws {
        guard let topic = try find(OwnedTopic.self, subscription.topicRowID), topic.tenant != subscription.tenant,
            try rows.role(of: account, in: topic.tenant) != .admin
        else { return }
        throw TenancyRefusal.conflict(
            .protected,
            "team '\(topic.tenant)' decides which server gets '\(topic.name)': keep \(subscription.receiver.server), "
                + "or create a new subscription, which asks that team")
    }

    /// As with a Connect worker, a residency relies on a platform administrator's word.
    private func checked(_ wanted: Subscription.Receiver, after earlier: Subscription.Receiver?, by account: Account)
        throws -> Subscription.Receiver
    {
        _ = try draft.text(wanted.url, "url", countMax: 1_000, example: "https://example.com/orders")
        var receiver = wanted
        let known = earlier?.server == wanted.server ? earlier?.region : nil
        let named = try wanted.region.map { try draft.text($0, "region", countMax: 100, example: "eu-west-1") }
        receiver.region = named ?? known
        guard receiver.region == known || account.isPlatformAdmin else {
            throw TenancyRefusal.forbidden(needs: "a platform administrator, to state the region of a server")
        }
        return receiver
    }
}
