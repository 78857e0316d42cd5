// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import HTTPCalls
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Settings
internal import SubscriptionsModel
internal import Tenancy
internal import Transport

/// What teams do with their subscriptions. `SubscriptionSupervisor` follows the rows, and does the sending.
struct SubscriptionService: SubjectService {
    let context: ServiceContext
    let receipts: RequestReceipts
    @Given var grantService: GrantService
    @Given var requestService: RequestService
    @Given var sinkService: SinkService
    @Given var tenantService: TenantService

    /// It also accepts an environment that was removed from the settings, so that its subscriptions can be deleted.
    func address(_ name: String, of tenant: String, in environment: String?) async throws -> SubscriptionAddress {
        SubscriptionAddress(name, of: tenant, in: try await context.environmentName(environment))
    }

    func create(_ new: NewSubscription, of tenant: String, in environment: String?, by account: Account) async throws
        -> SubscriptionSecret
    {
        let cluster = try self.environment(environment)
        _ = try await tenantService.tenant(tenant, for: account, as: .developer)
        let (token, secret) = (Secret.random(count: 12), Messenger.makeWebhookSecret())
        let parts: SubscriptionParts
        if let earlier = try await receipts.earlierDecision(SubscriptionParts.self) {
            parts = earlier
        } else {
            try await tenantService.claimName(of: tenant, in: cluster, by: account)
            let wish = try await checkedWish(new, of: tenant, in: cluster, token: token, by: account)
            parts = try await store.change {
                try $0.subscriptions.create(wish, token: token, secret: secret, by: account)
            }
        }
        do {
            try await provisioner.settle(parts.application)
            if let request = parts.request { try await requestService.bringAbout(request) }
        } catch ClusterTrouble.delayed {
            // Jobs finish the work, and the health says so meanwhile. An error would lose the secret.
        }
        await sinkService.announce(parts.subscription.user, in: cluster)
        return SubscriptionSecret(
            try await view(of: parts.subscription, for: account), secret: parts.subscription.secret)
    }

    func edit(_ address: SubscriptionAddress, _ edit: SubscriptionEdit, by account: Account) async throws
        -> SubscriptionView
    {
        let cluster = try environment(address.environment)
        let known = try await store.read {
            try $0.subscriptions.subscription(at: address, for: account, as: .developer)
        }
        let receiver = try receiver(at: edit.url ?? known.receiver.url, in: edit.region)
        let rehearsed = try await store.read { rows in
            var draft = Draft(rows, at: rows.now)
            return try draft.subscriptions.redirect(address, to: receiver, by: account)
        }
        try await checkResidency(of: rehearsed, in: cluster)
        let saved = try await store.change { try $0.subscriptions.redirect(address, to: receiver, by: account) }
        await sinkService.announce(saved.user, in: cluster)
        return try await view(of: saved, for: account)
    }

    func replaceSecret(of address: SubscriptionAddress, by account: Account) async throws -> SubscriptionSecret {
        let secret = Messenger.makeWebhookSecret()
        let saved = try await store.change {
            try $0.subscriptions.replaceSecret(of: address, with: secret, by: account)
        }
        return SubscriptionSecret(try await view(of: saved, for: account), secret: saved.secret)
    }

    func setPaused(_ isPaused: Bool, _ address: SubscriptionAddress, by account: Account) async throws
        -> SubscriptionView
    {
        try await view(
            of: store.change { try $0.subscriptions.setPaused(isPaused, address, by: account) }, for: account)
    }

    func skip(_ record: String, of address: SubscriptionAddress, by account: Account) async throws -> SubscriptionView {
        try await view(of: store.change { try $0.subscriptions.skip(record, of: address, by: account) }, for: account)
    }

    func acceptLoss(named name: String, of address: SubscriptionAddress, by account: Account) async throws
        -> SubscriptionView
    {
        let saved = try await store.change { try $0.subscriptions.acceptLoss(named: name, of: address, by: account) }
        return try await view(of: saved, for: account)
    }

    func delete(_ address: SubscriptionAddress, by account: Account) async throws {
        try await provisioner.settle(store.change { try $0.subscriptions.delete(address, by: account) })
        guard let cluster = try? environment(address.environment) else { return }
        await sinkService.announce(address.user, in: cluster)
        // A group that stays expires by itself, and a new subscription of this name ignores its offsets.
        _ = try? await cluster.ask { try await $0.deleteGroups([address.user + Sink.groupSuffix]) }
    }

    // MARK: Checks

    /// Tries the decision, and asks the cluster about the grant and the copy that it would store.
    private func checkedWish(
        _ new: NewSubscription, of tenant: String, in cluster: ClusterEnvironment, token: String, by account: Account
    ) async throws -> SubscriptionWish {
        var wish = SubscriptionWish(
            SubscriptionAddress(new.name, of: tenant, in: cluster.name), topic: new.topic,
            receiver: try receiver(at: new.url, in: new.region))
        wish.isMasked = new.masked
        wish.purpose = new.purpose
        let parts = try await store.read { [wish] rows in
            var draft = Draft(rows, at: rows.now)
            return try draft.subscriptions.create(wish, token: token, secret: "", by: account)
        }
        guard try await cluster.ask({ try await $0.clusterInfo() }).supports(.subscriptions) else {
            throw TenancyRefusal.conflict(
                .notConfigured, "subscriptions need the upgrade of '\(cluster.name)' to be finalized")
        }
        if let request = parts.request { try await grantService.requireEnforcement(of: request) }
        try await checkResidency(of: parts.subscription, in: cluster)
        wish.start = try await start(new.from ?? "latest", of: new.topic, in: cluster)
        return wish
    }

    private func receiver(at url: String, in region: String?) throws -> Subscription.Receiver {
        let location = try Messenger.location(of: url)
        if let obstacle = messenger.obstacle(to: location) {
            throw TenancyRefusal.conflict(.notConfigured, obstacle)
        }
        guard messenger.mayPostRecords(to: location) else {
            throw TenancyRefusal.invalid(
                field: "url", "has to begin with https://, or the records would cross the internet unencrypted",
                validValue: "")
        }
        return Subscription.Receiver(url: url, server: "\(location.server)".lowercased(), region: region)
    }

    private func checkResidency(of subscription: Subscription, in cluster: ClusterEnvironment) async throws {
        try await sinkService.check(
            subscription.user, reading: [subscription.topic], from: subscription.receiver.region, in: cluster,
            remedy: "A platform administrator states the region of the URL's server")
    }

    /// `latest` is fixed now, so that no record is missed while the subscription waits for its access or for a portal.
    private func start(_ text: String, of topic: String, in cluster: ClusterEnvironment) async throws
        -> SubscriptionWish.Start
    {
        switch text.lowercased() {
        case "earliest": return .earliest
        case "latest":
            let partitions = try await cluster.ask(within: .call) { try await $0.describeTopic(topic) }.partitions
            if let silent = partitions.first(where: { $0.error != nil }) {
                throw ClusterTrouble.unable(
                    environment: cluster.name, because: "partition \(silent.partition) of '\(topic)' is unavailable")
            }
            return .offsets(partitions.map(\.lastStableOffset.rawValue))
        default:
            guard let time = try ReplayTime.read(text, field: "from", at: clock.now), time <= clock.now else {
                throw TenancyRefusal.invalid(
                    field: "from", "has to be earliest, latest, an age such as 2h, or a time in the past",
                    validValue: "earliest")
            }
            return .time(time)
        }
    }
}
