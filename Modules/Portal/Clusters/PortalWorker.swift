// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Logging
internal import PortalAPI
internal import Primitives
internal import Tables
internal import Tenancy
internal import WireProtocol

/// Background work: applies rows that a crashed portal or an unreachable cluster left pending, ends expired access,
/// sends webhooks, keeps the catalogue current, and follows usage.
///
/// Every portal has one, and each can do the work of all others.
struct PortalWorker: Sendable {
    /// How long the worker leaves a new row to the portal that wrote it and is probably applying it.
    private static let graceMilliseconds: Int64 = 2_000
    private static let batchCount = 200

    let service: PortalService
    let messenger: WebhookMessenger
    var store: TenancyStore { service.store }
    var provisioner: Provisioner { service.provisioner }

    /// Works until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            for environment in provisioner.environments {
                group.addTask { await self.settleLeftOvers(in: environment) }
                group.addTask {
                    var watch = QuotaWatch(self.provisioner, environment: environment.name)
                    await self.repeating("quotas", seconds: 1) { try await watch.requestOutdated() }
                }
                group.addTask { await self.repeating("catalogue", seconds: 30) { try await self.catalog(environment) } }
                group.addTask { await self.followUsage(of: environment) }
            }
            group.addTask { await self.keepBooks() }
            group.addTask { await self.watchObjectives() }
            group.addTask { await self.advanceRetirements() }
            group.addTask { await self.repeating("expiry", seconds: 1) { try await self.endWhatIsOver() } }
            group.addTask { await self.repeating("webhooks", seconds: 1) { try await self.messenger.sendDue() } }
        }
    }

    /// Runs `body` at an interval, and logs an error only when it differs from the previous one.
    func repeating(_ work: String, seconds: Int, _ body: () async throws -> Void) async {
        var told = ""
        while !Task.isCancelled {
            do {
                try await body()
                told = ""
            } catch {
                guard !Task.isCancelled else { return }
                if told != "\(error)" { service.logger.warning("\(error)", metadata: ["work": "\(work)"]) }
                told = "\(error)"
            }
            try? await Task.sleep(for: .seconds(seconds))
        }
    }

    /// An unused portal must not create topics in the cluster, so work that writes waits for the first account.
    func awaitFirstAccount() async throws {
        while try await store.read({ try $0.page(Account.self, atMost: 1).isEmpty }) {
            try await Task.sleep(for: .seconds(1))
        }
    }

    // MARK: Provisioning

    private func settleLeftOvers(in environment: ClusterEnvironment) async {
        /// When this worker first saw each pending row.
        var waiting: [RowKey: Timestamp] = [:]
        await repeating("provisioning", seconds: 1) {
            let rows = try await store.read { try $0.unsettled(in: environment.name) }
            let now = Timestamp.now
            let earlier = waiting
            waiting = Dictionary(rows.map { ($0.key, earlier[$0.key] ?? now) }) { first, _ in first }
            for row in rows {
                let due =
                    row.trouble?.nextAttemptAt
                    ?? (waiting[row.key] ?? now).advanced(byMilliseconds: Self.graceMilliseconds)
                if due <= now { try await provisioner.settle(row) }
            }
        }
    }

    // MARK: Time

    private func endWhatIsOver() async throws {
        let now = Timestamp.now
        let (accesses, tokens) = try await store.read { rows in
            (
                try rows.all(TopicAccess.self, where: "expiresAt", upTo: now.rawValue, atMost: Self.batchCount),
                try rows.all(AccessToken.self, where: "expiresAt", upTo: now.rawValue, atMost: Self.batchCount)
            )
        }
        if !tokens.isEmpty { try await store.change { draft in for token in tokens { draft.delete(token) } } }
        for access in accesses where access.state != .removing {
            let ended = try await store.change { draft in
                try draft.expire(access.id)
                return try draft.find(TopicAccess.self, access.id)
            }
            if let ended { try await provisioner.settle(ended) }
        }
    }

    // MARK: Catalogue

    /// Adds topics that were created outside the portal to the catalogue, and removes those that are gone.
    private func catalog(_ environment: ClusterEnvironment) async throws {
        try await awaitFirstAccount()
        // The platform's own topics begin with an underscore.
        let names = Set(try await environment.admin.topics().map(\.name).filter { !$0.hasPrefix("_") })
        let known = try await store.read { try $0.topicNames(in: environment.name) }
        let gone = known.subtracting(names).sorted()
        if !gone.isEmpty {
            try await store.change { draft in
                for name in gone { try draft.uncatalogTopic(name, in: environment.name) }
            }
        }
        var new = names.subtracting(known).sorted()[...]
        while !new.isEmpty {
            let batch = Array(new.prefix(Self.batchCount))
            new = new.dropFirst(batch.count)
            let owners = try await environment.owners(of: batch)
            try await store.change { draft in
                for name in batch { try draft.catalogTopic(name, owner: owners[name], in: environment.name) }
            }
        }
    }
}

extension Provisionable {
    fileprivate var key: RowKey { RowKey(kind: Self.kind, id: id) }
}

extension StoredRows {
    /// Rows that have not been applied to the cluster yet.
    func unsettled(in environment: String) throws -> [any Provisionable] {
        try unsettled(ClientApplication.self, in: environment) + unsettled(OwnedTopic.self, in: environment)
            + unsettled(TopicAccess.self, in: environment) + unsettled(ClusterQuota.self, in: environment)
    }

    private func unsettled<R: Provisionable>(_ type: R.Type, in environment: String) throws -> [any Provisionable] {
        try [ProvisioningState.requested, .removing].flatMap { try all(type, where: "state", is: $0.rawValue) }
            .filter { $0.environment == environment }
    }

    fileprivate func topicNames(in environment: String) throws -> Set<String> {
        let prefix = OwnedTopic.id(environment, "")
        return Set(
            try rows.ids(OwnedTopic.kind).filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) })
    }
}

extension ClusterEnvironment {
    /// The `myelin.owner` setting of each topic that has one, by topic name.
    fileprivate func owners(of topics: [String]) async throws -> [String: String] {
        let configs = try await admin.describeConfigs(topics.map { .topic($0) }, names: ["myelin.owner"])
        return Dictionary(
            configs.compactMap { config in
                config.entries.first?.value.map { (config.resource.name, $0) }
            }
        ) { first, _ in first }
    }
}
