// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Tenancy

extension Provisioner {
    /// Tells the cluster which topics of these projects are copies of which.
    ///
    /// - Returns: Why the cluster has refused, by topic.
    func declareCopies(of projects: [Project], in environment: ClusterEnvironment) async throws -> [String: String] {
        let all = try await store.read { rows in try projects.flatMap { try rows.patterns.undeclaredCopies(of: $0) } }
        var refusals: [String: String] = [:]
        for start in stride(from: 0, to: all.count, by: PortalWorker.batchCount) {
            let batch = Array(all.dropFirst(start).prefix(PortalWorker.batchCount))
            let refused = try await environment.protection.add(batch.map { ($0.topic, $0.settings) })
            try await store.changeIfNeeded { draft in
                for done in batch where refused[done.topic] == nil {
                    try draft.patterns.confirm(done, in: environment.name)
                }
            }
            try await refresh(batch.map(\.topic), in: environment)
            refusals.merge(refused) { $1 }
        }
        return refusals
    }

    /// Lets the topics of projects inherit from the topics that they start from, and takes out the rules that would
    /// open those to a project whose copies are still unprotected.
    ///
    /// - Returns: Why the first of them has to wait.
    func withholdReadsOfUnprotectedProjects(
        from rules: inout [AccessRule], in scope: AccessScope, of environment: ClusterEnvironment
    ) async throws -> String? {
        func isRead(_ entry: AccessControlEntry) -> Bool {
            entry.permission == .allow && [.read, .readMasked].contains(entry.operation)
        }
        // The cluster may have the rule of the scope's user already.
        let users = Set(rules.map(\.entry).filter(isRead).map(\.principal.name) + [scope.user].compactMap(\.self))
        guard !users.isEmpty else { return nil }
        let projects = try await store.read { rows in
            try users.sorted().compactMap { user -> (user: String, project: Project)? in
                guard
                    let application = try rows.find(
                        ClientApplication.self, ClientApplication.id(environment.name, user)),
                    application.pattern != nil
                else { return nil }
                return try rows.patterns().compactMap { Project(of: application, from: $0) }.first.map { (user, $0) }
            }
        }
        var delay: String?
        for (user, project) in projects where !project.sources.isEmpty {
            guard let obstacle = await obstacleToProtecting(project, in: environment) else { continue }
            let count = rules.count
            rules.removeAll {
                isRead($0.entry) && $0.entry.principal.name == user
                    && project.sources.values.contains($0.entry.pattern.name)
            }
            if rules.count < count { delay = delay ?? obstacle }
        }
        return delay
    }

    /// An error is no more than an obstacle, so that it does not keep other rules from being removed.
    private func obstacleToProtecting(_ project: Project, in environment: ClusterEnvironment) async -> String? {
        do {
            // A topic that is not ready gets no declaration.
            let unready = try await store.read { rows in
                try project.topics.compactMap {
                    try rows.find(OwnedTopic.self, OwnedTopic.id(environment.name, $0.name))
                }
                .first { $0.state != .ready && $0.state != .removing }
            }
            if let unready { return "topic '\(unready.name)' is not ready to inherit the protection of its origin" }
            return try await declareCopies(of: [project], in: environment).min(by: <).map {
                "topic '\($0.key)' cannot inherit the protection of its origin: \($0.value)"
            }
        } catch {
            return "the topics of project '\(project.fullName)' could not be protected: \(error)"
        }
    }
}
