// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import Tenancy

extension WorkerTopic: Provisionable {
    /// A reservation consists of access rules alone. The worker creates the topic.
    package func apply(to environment: ClusterEnvironment) async throws {
        guard isSecret || isWithheld && state == .removing else { return }
        try await environment.carryOut(state == .removing ? AccessChange(removed: [mark]) : AccessChange(added: [mark]))
    }

    fileprivate var mark: AccessRule { AccessRule(SecretTopic.mark(of: name)) }

    package var accessScope: AccessScope? { AccessScope(environment: environment, topic: name) }
}

extension Provisioner {
    /// Finds the topics that have the names which a new worker would reserve.
    func catalogStorage(of user: String, in environment: ClusterEnvironment) async throws {
        for name in WorkerTopic.names(of: user) { try await lookAgain(at: name, in: environment) }
    }

    /// Closes a worker's storage topics to the other applications of its tenant.
    func settleStorage(of application: ClientApplication) async throws {
        guard application.program.isWorker else { return }
        for row in try await store.read({ try $0.workers.topics(of: application) }) { try await settle(row) }
    }

    /// Stores the reservations that copies lack, and frees the unused ones.
    ///
    /// - Parameters:
    ///   - topics: Some that the cluster has.
    ///   - teams: Nil for all teams.
    func reviewStorage(among topics: [String], of teams: Set<String>?, in environment: ClusterEnvironment) async throws
    {
        let name = environment.name
        let missing = try await store.read { try $0.workers.unreserved(among: topics, in: name) }
        for topic in missing {
            let reserved = try await store.change { try $0.workers.reserve([topic], in: name) }
            for row in reserved { try await settle(row) }
        }
        if teams == nil { try await markSecretTopics(in: environment) }
        let unused = try await store.read {
            try $0.workers.unused(of: teams, in: name).prefix(PortalWorker.batchCount).map(\.name)
        }
        guard !unused.isEmpty else { return }
        // The worker may have created a topic just before its application was deleted.
        try await refresh(unused, in: environment)
        try await store.change { try $0.workers.release(unused, in: name) }
        // Otherwise the caller would remove their rules, and report that as a repair.
        let released = try await store.read { rows in
            try unused.compactMap { try rows.find(WorkerTopic.self, OwnedTopic.id(name, $0)) }
        }
        for row in released { try await settle(row) }
    }

    /// Adds the marks that an earlier release has not set, or that somebody has removed.
    private func markSecretTopics(in environment: ClusterEnvironment) async throws {
        let wanted = try await store.read { [name = environment.name] in
            try $0.all(WorkerTopic.self, where: "environment", is: name).filter { $0.isSecret && $0.state == .ready }
        }
        guard !wanted.isEmpty else { return }
        let found = try await environment.rules(of: SecretTopic.wildcardRole)
        try await environment.carryOut(AccessChange(added: wanted.map(\.mark).filter { !found.contains($0) }))
    }
}
