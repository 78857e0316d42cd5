// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
package import Tenancy

/// Finds what no client uses, and retires topics in steps.
package struct RetirementService: SubjectService {
    package let context: ServiceContext

    /// The latest retirement of a topic, which may have ended; nil if there is none.
    package func latest(of topic: String, in environment: String? = nil, for account: Account) async throws
        -> Retirement?
    {
        let environment = try self.environment(environment)
        try await provisioner.catalog(topic, in: environment)
        return try await store.read {
            try $0.retirements.retirement(of: topic, in: environment.name, for: account, as: .viewer)
        }
    }

    /// Newest first.
    ///
    /// - Parameter tenant: Nil for all tenants of the account, and for everything if it is a platform administrator.
    package func list(of tenant: String? = nil, for account: Account) async throws -> [Retirement] {
        try await store.read { rows in
            let all =
                try rows.tenantNames(of: account, only: tenant)?.sorted()
                .flatMap { try rows.all(Retirement.self, where: "tenant", is: $0) }
                ?? rows.page(Retirement.self, atMost: .max)
            return try all.filter { try $0.state != .removing && rows.retirements.role(of: account, in: $0) != nil }
                .sorted { $0.createdAt > $1.createdAt }
        }
    }

    package func begin(
        _ name: String, in environment: String? = nil, schedule: Retirement.Schedule = Retirement.Schedule(),
        by account: Account
    ) async throws -> Retirement {
        let environment = try self.environment(environment)
        try await provisioner.lookAgain(at: name, in: environment)
        let earlier = try await store.read { rows in
            _ = try rows.topics.ownedTopic(name, in: environment.name, for: account, as: .admin)
            return try rows.retirements.list(of: name, in: environment.name)
        }
        try await environment.topics.requireDeletable(of: name)
        let baseline = try await environment.retirement.baseline(of: name)
        let id = Secret.random(count: 12)
        return try await settled { draft in
            // The baseline may have the rules of a retirement that has ended since.
            guard try draft.retirements.list(of: name, in: environment.name) == earlier else {
                throw TenancyRefusal.conflict(
                    .busy, "an earlier retirement of topic '\(name)' has just changed: try again")
            }
            return try draft.retirements.retireTopic(
                id: id, name, in: environment.name, schedule: schedule, baseline: baseline, by: account)
        }
    }

    /// - Parameter step: The step that the caller has seen. If the retirement has moved on, nothing is changed.
    package func advance(
        of topic: String, from step: Retirement.Step?, in environment: String? = nil, reason: String? = nil,
        by account: Account
    ) async throws -> Retirement {
        let environment = try self.environment(environment).name
        return try await settled { draft in
            if let step,
                try draft.retirements.retirement(of: topic, in: environment, for: account, as: .admin)?.step != step
            {
                throw TenancyRefusal.conflict(
                    .outdated, "the retirement of topic '\(topic)' has moved on: look at it again")
            }
            return try draft.retirements.advance(of: topic, in: environment, reason: reason, by: account)
        }
    }

    package func keep(_ name: String, in environment: String? = nil, by account: Account) async throws
        -> Retirement
    {
        let environment = try self.environment(environment).name
        return try await settled { try $0.retirements.keepTopic(name, in: environment, by: account) }
    }

    /// Returns when the topic exists again. A worker then copies the records, and opens it to clients.
    package func restore(_ name: String, in environment: String? = nil, by account: Account) async throws
        -> Retirement
    {
        let environment = try self.environment(environment)
        // The step `deleted` is shown a moment before the worker has removed the topic. Removing it here as well would
        // let the worker's removal meet the restored topic.
        try? await environment.within(.topicNews) { [store] in
            while case let latest? = try await store.read({
                try $0.retirements.list(of: name, in: environment.name).last
            }),
                latest.step == .deleted, latest.state != .ready, latest.trouble == nil
            {
                try await environment.clock.sleep(for: .milliseconds(50))
            }
        }
        // A client may have created a topic of that name, which the catalogue does not have yet.
        try await provisioner.catalog(name, in: environment)
        return try await settled { try $0.retirements.restoreTopic(name, in: environment.name, by: account) }
    }

    package func deleteArchive(of topic: String, in environment: String? = nil, by account: Account) async throws {
        let environment = try self.environment(environment).name
        _ = try await settled { try $0.retirements.deleteArchive(of: topic, in: environment, by: account) }
    }

    private func settled(
        _ decide: @escaping @Sendable (inout Draft) throws -> Retirement
    ) async throws -> Retirement {
        let retirement = try await store.change(decide)
        return try await settle(retirement) ?? retirement
    }

    /// Applies a retirement's step to the cluster, and starts the step's time.
    ///
    /// - Returns: The row as it is then; nil if it is gone.
    @discardableResult
    func settle(_ retirement: Retirement) async throws -> Retirement? {
        // The deny rules must outlive the topic, or a record could arrive that the archive lacks.
        if retirement.step == .deleted, let id = retirement.entry?.id,
            let topic = try await store.read({ try $0.find(OwnedTopic.self, id) }), topic.state == .removing
        {
            do {
                try await provisioner.settle(topic)
            } catch let trouble as ClusterTrouble {
                try await store.change { try $0.postpone(retirement, because: "\(trouble)") }
                throw trouble
            }
        }
        try await provisioner.settle(retirement)
        return try await store.change { try $0.retirements.note(.enforced, of: retirement) }
    }
}

extension StoredRows {
    /// The retirements that any use of their topics would end.
    func watchedRetirements(in environment: String) throws -> [Retirement] {
        try retirements(at: Retirement.Step.watched, in: environment)
    }

    func retirements(at steps: [Retirement.Step], in environment: String) throws -> [Retirement] {
        try steps.flatMap { try all(Retirement.self, where: "step", is: $0.rawValue) }
            .filter { $0.environment == environment }
    }
}
