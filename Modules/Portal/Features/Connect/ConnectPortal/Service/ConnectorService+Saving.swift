// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import Settings
internal import Tenancy

extension ConnectorService {
    /// Creates a connector, or replaces its settings. After a failure, the same request finishes the work.
    ///
    /// - Parameter hasNeverRun: Whether the caller knows that the source has read nothing yet.
    func put(
        _ request: ConnectorRequest, as name: String, of tenant: String, in environment: String?,
        hasNeverRun: Bool = false, by account: Account
    ) async throws -> ConnectorEntry {
        let environment = try self.environment(environment)
        let plan = try await plan(request, as: name, of: tenant, in: environment, hasNeverRun: hasNeverRun, by: account)
        try plan.requireNoError()
        // This is the last chance to find the former secret in a trace that outlasts the save.
        if plan.replacesSecret { try await look(at: plan.worker, withTopics: false) }
        try await tenantService.claimName(of: tenant, in: environment, by: account)
        let wish = try await rehearse(plan, request, in: environment, by: account)
        let parts = try await store.change { [end = claimEnd] in
            // A new key must not go to a worker that was replaced meanwhile.
            guard try $0.find(ConnectWorker.self, plan.worker.id) == plan.worker else { throw plan.connector.outdated }
            return try $0.connectors.prepare(plan.connector, after: plan.earlier, wish, until: end, by: account)
        }
        let saved = try await releasingOnFailure(parts.connector) {
            try await provisioner.settle(parts.application)
            if let topic = parts.ownTopic { try await provisioner.settle(topic) }
            for access in parts.access { try await requestService.bringAbout(access.request) }
            // The brokers refuse a new sink until it is among the copies of its topics.
            if plan.connector.direction == .sink { await sinkService.announce(plan.connector.user, in: environment) }
            let accepted = try await deliver(plan, parts, in: environment, by: account)
            return try await store.change { try $0.connectors.complete(accepted, after: parts.connector, by: account) }
        }
        if saved.direction == .sink { await sinkService.announce(saved.user, in: environment) }
        return try await entry(afterChanging: saved, on: plan.worker)
    }

    /// Tries the decision, and asks the cluster about the topic and the grants that it would store.
    private func rehearse(
        _ plan: ConnectorPlan, _ request: ConnectorRequest, in environment: ClusterEnvironment, by account: Account
    ) async throws -> ConnectorWish {
        let connector = plan.connector
        let storage = connector.direction == .source ? WorkerTopic.names(of: connector.user) : []
        for topic in storage + [connector.deadLetterTopic, connector.historyTopic].compactMap(\.self) {
            try await provisioner.lookAgain(at: topic, in: environment)
        }
        var wish = ConnectorWish(
            isMasked: request.masked, purpose: request.purpose, requestID: Secret.random(count: 12))
        let (new, requests) = try await store.read { [wish] rows in
            var draft = Draft(rows, at: rows.now)
            let parts = try draft.connectors.prepare(connector, after: plan.earlier, wish, until: rows.now, by: account)
            let requests = parts.access.filter(\.isNew).map(\.request)
            return (try parts.ownTopic.flatMap { try rows.find(OwnedTopic.self, $0.id) == nil ? $0 : nil }, requests)
        }
        for asked in requests { try await grantService.requireEnforcement(of: asked) }
        guard let new else { return wish }
        wish.ownTopic =
            connector.direction == .sink
            ? try await environment.fitted(new).topic : try await fitted(history: new, in: environment)
        return wish
    }

    /// A policy must not shorten the retention of a schema history.
    private func fitted(history: OwnedTopic, in environment: ClusterEnvironment) async throws -> OwnedTopic {
        let reason: String
        do {
            let (topic, changes) = try await environment.fitted(history)
            if Connector.historyTopicSettings.allSatisfy({ topic.settings[$0.key] == $0.value }) { return topic }
            reason = "it would get \(changes.joined(separator: ", and "))"
        } catch TenancyRefusal.invalid(_, let problem, _) {
            reason = problem
        }
        throw TenancyRefusal.conflict(
            .wrongState,
            "the connector needs the topic '\(history.name)' with unlimited retention for its schema history, but "
                + "\(reason). Create that topic with an exception from the policy, and save the connector again")
    }

    /// Gives the worker the settings. A sink that lacks access gets them too, because only the worker keeps secrets.
    ///
    /// - Returns: The row to store.
    private func deliver(
        _ plan: ConnectorPlan, _ parts: ConnectorParts, in environment: ClusterEnvironment, by account: Account
    ) async throws -> Connector {
        var connector = plan.connector
        let lacksAccess = try await store.read { try !$0.connectors.missingAccess(of: plan.connector).isEmpty }
        if !lacksAccess { try await protectDeadLetters(of: connector, in: environment) }
        let (password, application) = try await key(for: plan, parts, by: account)
        connector.noteKey(password, of: application)
        if lacksAccess || connector.awaitsAccess { connector.hold = lacksAccess ? .access : nil }
        // After a failover, the new worker gets each source anew.
        if plan.copy == nil, connector.lostRecords != nil { connector.holdForLoss() }
        let config = plan.setup.config(of: connector, with: plan.settings, password: password)
        let client = try ConnectClient(plan.worker, clock: clock)
            .hiding(ConnectorSecrets(of: config, declared: connector.secretNames))
        if connector.hold != nil, plan.copy == nil {
            try await client.createStopped(config, as: connector.name)
        } else {
            if connector.hold != nil { try await client.perform(.stop, on: connector.name) }
            try await client.put(config, as: connector.name)
        }
        if connector.hold == nil, parts.connector.hold != nil { try await client.perform(.resume, on: connector.name) }
        guard connector.hold == .offsets else { return connector }
        do {
            let hasOffsets = try await client.hasOffsets(connector.name)
            try await startNew(&connector, hasOffsets: hasOffsets, with: client)
        } catch is WorkerFault {
            // The worker has the settings. The source is shown as waiting, and a job asks again.
        }
        return connector
    }

    /// The key that the worker has, or a new one if that is lost or revoked.
    private func key(for plan: ConnectorPlan, _ parts: ConnectorParts, by account: Account) async throws
        -> (password: String, application: ClientApplication)
    {
        if let password = ConnectorSetup.password(of: plan.connector, in: plan.copy ?? [:]),
            parts.connector.hasKey(password, of: parts.application)
        {
            return (password, parts.application)
        }
        let password = Secret.random(count: 32)
        let issued = try await applicationService.issue(
            parts.application.replacementKey, as: password, to: parts.application, by: account)
        return (password, issued.application)
    }

    /// Lets a sink's dead letters inherit from its topics. Before the grants, that would reveal their masks.
    func protectDeadLetters(of sink: Connector, in environment: ClusterEnvironment) async throws {
        guard let topic = sink.deadLetterTopic else { return }
        let origins = CopyOrigin.text(of: sink.topics.map { CopyOrigin(.deadLetters, of: $0) })
        if let reason = try await environment.protection.add([(topic, [CopyOrigin.settingName: origins])])[topic] {
            throw TenancyRefusal.conflict(
                .protected, "topic '\(topic)' cannot inherit the protection of its origin: \(reason)")
        }
        try await provisioner.refresh([topic], in: environment)
    }
}
