// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import MaskedReading
package import PortalAPI
internal import Primitives
package import Tenancy
internal import Transport
internal import Usage

/// The queries that keep running. The portal stores and prepares them, and the lake workers run them.
///
/// - SeeAlso: docs/guides/derived-topics.md
package struct DerivedService: SubjectService {
    package let context: ServiceContext
    @Given var planner: DerivedPlanner
    @Given var schemaService: SchemaService
    @Given var tenantService: TenantService
    @Given var usageService: UsageService

    package func list(of tenant: String, in environment: String?, for account: Account) async throws
        -> [DerivedTopicView]
    {
        let environment = try await context.environmentName(environment)
        return try await views { rows in
            try rows.tenant(tenant, for: account, as: .viewer)
            return try rows.derived.list(of: tenant, in: environment)
        }
    }

    /// A page of the derived topics of the account's tenants, by name. A platform administrator gets all of them.
    ///
    /// - Parameter search: A part of the name or of an input's name.
    package func list(
        in environment: String?, matching search: String, from start: Int, atMost count: Int, for account: Account
    ) async throws -> [DerivedTopicView] {
        let environment = try await context.environmentName(environment)
        let search = search.lowercased()
        return try await views { rows in
            let all =
                try account.isPlatformAdmin
                ? rows.all(DerivedTopic.self, where: "environment", is: environment)
                : rows.memberships(of: account).flatMap { try rows.derived.list(of: $0.tenant, in: environment) }
            let found = all.filter {
                search.isEmpty
                    || ([$0.topic] + $0.definition.inputs.map(\.topic)).contains { $0.lowercased().contains(search) }
            }
            return Array(found.sorted { $0.topic < $1.topic }.dropFirst(start).prefix(count))
        }
    }

    package func show(_ name: String, of tenant: String, in environment: String?, for account: Account) async throws
        -> DerivedTopicView
    {
        let environment = try await context.environmentName(environment)
        return try await view(
            of: store.read { try $0.derived.named(name, of: tenant, in: environment, for: account, as: .viewer) })
    }

    /// The derived topic that writes a topic; nil if there is none, or the account is not in its team.
    package func writer(of topic: OwnedTopic, for account: Account) async throws -> DerivedTopicView? {
        try await views { rows in
            guard let derived = try rows.derived.writer(of: topic.name, in: topic.environment),
                try rows.role(of: account, in: derived.tenant) != nil
            else { return [] }
            return [derived]
        }.first
    }

    package func setPaused(
        _ isPaused: Bool, _ name: String, of tenant: String, in environment: String?, by account: Account
    ) async throws -> DerivedTopicView {
        let environment = try self.environment(environment).name
        return try await view(
            of: store.change { try $0.derived.setPaused(isPaused, name, of: tenant, in: environment, by: account) })
    }

    package func replay(
        _ name: String, _ replay: DerivedReplay, of tenant: String, in environment: String?, by account: Account
    ) async throws -> DerivedTopicView {
        let cluster = try self.environment(environment)
        let time = try start(of: replay)
        let present = try await store.read { rows in
            let derived = try rows.derived.named(name, of: tenant, in: cluster.name, for: account, as: .developer)
            guard derived.definition.aggregate != nil,
                let obstacle = try rows.derived.obstacle(to: derived, at: rows.now)
            else { return derived }
            // Without a grant, the team must not learn the offsets and erasures of an input.
            throw TenancyRefusal.conflict(.wrongState, "the query cannot read its input again. \(obstacle.dropLast())")
        }
        let start = try await RunStart(of: present.definition, writing: present.topic, from: time, in: cluster)
        let derived = try await store.change {
            try $0.derived.replay(
                name, from: start, accepting: replay.acceptLoss, of: tenant, in: cluster.name, by: account)
        }
        Self.noteAcceptance(of: present.loss(byStartingAt: start, reading: present.definition.inputs))
        return try await view(of: derived)
    }

    package func acceptLoss(
        named loss: String, for name: String, of tenant: String, in environment: String?, by account: Account
    ) async throws -> DerivedTopicView {
        let environment = try self.environment(environment).name
        return try await view(
            of: store.change {
                try $0.derived.acceptLoss(named: loss, for: name, of: tenant, in: environment, by: account)
            })
    }

    package func delete(_ name: String, of tenant: String, in environment: String?, by account: Account) async throws {
        let environment = try await context.environmentName(environment)
        let (application, state) = try await store.change { draft in
            let stateTopic = try draft.derived.named(name, of: tenant, in: environment)?.stateTopic
            let application = try draft.derived.delete(name, of: tenant, in: environment, by: account)
            return (
                application, try stateTopic.flatMap { try draft.find(OwnedTopic.self, OwnedTopic.id(environment, $0)) }
            )
        }
        if let application { try await provisioner.settle(application) }
        if let state { try await provisioner.settle(state) }
    }

    /// As it is stored now, with the lag that the cluster tells.
    func view(of derived: DerivedTopic) async throws -> DerivedTopicView {
        // Without an answer, the view has no lag.
        _ = try? await environment(derived.environment).groups.describe(derived.group)
        var view = try await views { [try $0.find(DerivedTopic.self, derived.id) ?? derived] }[0]
        view.warnings += (try? await encryptionWarnings(of: derived)) ?? []
        return view
    }

    private func encryptionWarnings(of derived: DerivedTopic) async throws -> [String] {
        guard let lineage = try await store.read({ try $0.derivedLineage.current(of: derived) }) else { return [] }
        let cluster = try environment(derived.environment)
        let registry = try await cluster.schemas.askRegistry(within: .pagePart) {
            try await cluster.registryCopy.latest()
        }
        return try await WorkLane.run { try derived.definition.encryptionWarnings(under: lineage, registry, $0) }
    }

    /// Lag and cost come from memory.
    private func views(_ select: @escaping @Sendable (StoredRows) throws -> [DerivedTopic]) async throws
        -> [DerivedTopicView]
    {
        let stored = try await store.read { rows in
            try select(rows).map { try (DerivedTopicView($0, in: rows), rows.derived.status(of: $0)) }
        }
        var views: [DerivedTopicView] = []
        for (var view, status) in stored {
            let cluster = environments.first { $0.name == view.environment }
            // After a replay, the group has the offsets of the former run until a worker begins.
            if !status.begunPartitions.isEmpty, let group = await cluster?.groups.memory.group(view.group),
                !group.isStale, case let inputs = group.topics.filter({ view.inputs.contains($0.name) }),
                inputs.count == view.inputs.count
            {
                view.lag = inputs.clampedSum(\.lag)
                view.lagMilliseconds = inputs.compactMap(\.lagMilliseconds).max()
            }
            if let usage = usageService.recentUsage {
                let storage = view.writtenTopics.map {
                    usage.baseCost(ofTopic: $0, in: view.environment)
                }
                view.cost = (storage + [usage.cost(ofApplication: view.application)]).clampedSum()
                view.currency = usage.currency.description
            }
            views.append(view)
        }
        return views
    }

    private func start(of replay: DerivedReplay) throws -> Timestamp? {
        guard let text = replay.from, !["", "earliest"].contains(text.lowercased()) else { return nil }
        guard let time = try ReplayTime.read(text, field: "from", at: clock.now) else {
            throw TenancyRefusal.invalid(
                field: "from", "has to be earliest, yesterday, an age such as 2h, or a time such as 2027-12-31T18:00",
                validValue: "earliest")
        }
        return time
    }
}
