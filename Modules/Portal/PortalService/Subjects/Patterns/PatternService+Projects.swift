// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import OrderedCollections
package import PortalAPI
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
package import Tenancy
internal import Text

// MARK: Making a project

extension PatternService {
    private static let needsKey = "the programs of a pattern log in only with a key"

    /// What the use of a pattern would create. Changes nothing, and throws what `create` would be refused for.
    package func plan(_ asked: NewProject, of tenant: String, from pattern: String, by account: Account) async throws
        -> ProjectPlan
    {
        let environment = try self.environment(asked.environment)
        _ = try await store.read { try $0.tenant(tenant, for: account, as: .developer) }
        let (pattern, files) = try await self.pattern(pattern)
        try await environment.topics.probeIfSilent()
        try await environment.identities.requirePasswords(Self.needsKey)
        _ = try await environment.clientEndpoint()
        let project = try await start(
            Project(asked.name, of: tenant, in: environment.name, from: pattern), from: asked.from ?? [:], by: account)
        let wish = ProjectWish(isMasked: asked.masked, purpose: asked.purpose ?? "")
        for topic in project.topics where try await provisioner.isCatalogued(topic.name, in: environment) {
            try await provisioner.lookAgain(at: topic.name, in: environment)
        }
        let (parts, access, new) = try await store.read { rows in
            var draft = Draft(rows, at: rows.now)
            let parts = try draft.patterns.createProject(project, topics: project.topics, by: account)
            for topic in parts.topics { try rows.checkDeadLetterTopic(in: topic.settings, of: topic) }
            let access = try draft.patterns.requestAccess(for: project, wish, by: account) { Secret.random(count: 12) }
            return (parts, access, Set(draft.changes.keys))
        }
        var plan = ProjectPlan(project: project, topics: project.topics, wish: wish)
        plan.steps = try await sourceSteps(of: project, with: access, in: environment)
        var newTopics: [OwnedTopic] = []
        for (index, asked) in parts.topics.enumerated() {
            guard new.contains(RowKey(kind: OwnedTopic.kind, id: asked.id)) else {
                plan.steps.append(ProjectStep(.topic, asked.name, isNew: false))
                continue
            }
            let (topic, changes) = try await environment.fitted(asked)
            (plan.topics[index].partitionCount, plan.topics[index].settings) = (topic.partitionCount, topic.settings)
            plan.steps.append(ProjectStep(.topic, topic.name, isNew: true, changes: changes))
            newTopics.append(topic)
        }
        try await environment.requireRoom(for: newTopics)
        for schema in project.schemas(in: files) {
            let isNew = try await lacks(schema, isTopicNew: newTopics.contains { $0.name == schema.topic }, environment)
            plan.steps.append(ProjectStep(.schema, schema.part.subject(of: schema.topic).rawValue, isNew: isNew))
            if isNew { plan.schemas.append(schema) }
        }
        for application in parts.applications {
            let isNew = new.contains(RowKey(kind: ClientApplication.kind, id: application.id))
            plan.steps.append(ProjectStep(.application, application.user, isNew: isNew))
            plan.steps.append(ProjectStep(.key, application.user, isNew: application.keys.isEmpty))
        }
        plan.steps += access.map(ProjectStep.init)
        return plan
    }

    /// Carries out a plan.
    ///
    /// The rows are stored together or not at all. If the cluster fails afterwards, a new plan has what is left to do.
    package func create(_ plan: ProjectPlan, by account: Account) async throws -> ProjectOutcome {
        let (project, environment) = (plan.project, try self.environment(plan.project.environment))
        try await tenantService.claimName(of: project.tenant, in: environment, by: account)
        let (parts, access) = try await store.change { draft in
            (
                try draft.patterns.createProject(project, topics: plan.topics, by: account),
                try draft.patterns.requestAccess(for: project, plan.wish, by: account) { Secret.random(count: 12) }
            )
        }
        for topic in parts.topics { try await provisioner.settle(topic) }
        let refusals = try await provisioner.declareCopies(of: [project], in: environment)
        if let (topic, reason) = refusals.min(by: <) {
            throw TenancyRefusal.conflict(
                .protected, "topic '\(topic)' cannot inherit the protection of its origin: \(reason)")
        }
        for schema in plan.schemas {
            _ = try await schemaService.register(
                schema.definition, as: schema.part, of: schema.topic, in: environment.name, by: account)
        }
        // Keys come last, because a key that was issued before a failure would be shown to nobody.
        for application in parts.applications { try await provisioner.settle(application) }
        for one in access { try await requestService.bringAbout(one.request) }
        var outcome = ProjectOutcome(waiting: access.map(\.request).filter { $0.state == .open })
        for application in parts.applications where application.keys.isEmpty {
            outcome.keys.append(
                try await applicationService.issue(application.replacementKey, to: application, by: account))
        }
        return outcome
    }

    /// A topic that exists keeps the schemas that its team has registered since.
    private func lacks(_ schema: ProjectSchema, isTopicNew: Bool, _ environment: ClusterEnvironment) async throws
        -> Bool
    {
        let subject = schema.part.subject(of: schema.topic)
        return try await environment.schemas.askRegistry(within: .projectSchemas) {
            guard try await !environment.schemas.registry.versionNumbers(of: subject).isEmpty else { return true }
            guard isTopicNew else { return false }
            guard try await environment.schemas.registry.check(schema.definition, in: subject).isCompatible else {
                throw TenancyRefusal.conflict(
                    .incompatibleSchema, "subject '\(subject)' has a schema already, which \(schema.path) breaks")
            }
            return true
        }
    }
}

// MARK: Reading projects

extension PatternService {
    /// The projects of a tenant in all environments. Only members of the tenant may ask.
    package func projects(of tenant: String, for account: Account) async throws -> [Project] {
        try await store.read { rows in
            try rows.tenant(tenant, for: account, as: .viewer)
            let applications = try rows.all(ClientApplication.self, where: "tenant", is: tenant)
            return try rows.patterns().flatMap { $0.projects(among: applications) }
        }
    }

    /// The projects that the account's tenants have made from a pattern.
    package func projects(from pattern: Pattern, ofTenantsOf account: Account) async throws -> [Project] {
        try await store.read { rows in
            let applications = try rows.memberships(of: account).flatMap {
                try rows.all(
                    ClientApplication.self, matching: ["pattern": pattern.name, "tenant": $0.tenant], atMost: 100)
            }
            return pattern.projects(among: applications)
        }
    }

    /// The projects that any tenant has made from a pattern, found among the first `count` of their applications.
    package func projects(from pattern: Pattern, atMost count: Int) async throws -> [Project] {
        try await store.read {
            pattern.projects(
                among: try $0.all(ClientApplication.self, matching: ["pattern": pattern.name], atMost: count))
        }
    }

    /// The files of a project as its pattern has them today, with the cluster's addresses and without a secret.
    package func archive(
        of name: String, of tenant: String, in environment: String?, for account: Account
    ) async throws -> (name: String, bytes: [UInt8]) {
        let environment = try self.environment(environment)
        let project = try await projects(of: tenant, for: account).first {
            [$0.name, $0.fullName].contains(name) && $0.environment == environment.name
        }
        guard let project else { throw TenancyRefusal.notFound("project", name: name) }
        var texts = project.texts(of: try await pattern(project.pattern.name).files)
        // The schemas come after the placeholders are filled, so that their texts stay as they are.
        texts.merge(try await sourceSchemas(of: project, in: environment, for: account)) { $1 }
        let config = try await applicationService.clientConfig(of: project.user, in: environment)
        guard ClientLogin(in: config)?.isPassword == true else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "\(Self.needsKey), and '\(project.user)' has none that works: run 'myelin app rotate \(project.user)'")
        }
        let registryURL = try await environment.schemas.askRegistry(within: .projectSchemas) {
            try await environment.schemas.registry.url()
        }
        // The parts stand apart, because Quix Streams refuses other settings among those of a login.
        let client: JSONValue = [
            "kafka": JSONValue(sorting: config.connection, JSONValue.string), "registryURL": .string(registryURL),
            "timeouts": JSONValue(sorting: config.timeouts, JSONValue.string),
            "producer": JSONValue(sorting: config.safeguards, JSONValue.string),
        ]
        (texts[PatternFiles.clientSettings], texts[PatternFiles.authority]) = (client.text + "\n", config["ssl.ca.pem"])
        return ("\(project.fullName).zip", ZipArchive(folder: project.fullName, texts).bytes)
    }
}

extension StoredRows {
    /// The projects of all tenants in an environment whose patterns declare copies.
    ///
    /// - Parameter teams: Nil for all teams.
    func projects(of teams: Set<String>?, in environment: String) throws -> [Project] {
        try patterns().filter { $0.copies?.isEmpty == false }.flatMap { pattern in
            let applications =
                try teams?.flatMap {
                    try all(ClientApplication.self, matching: ["pattern": pattern.name, "tenant": $0], atMost: .max)
                } ?? all(ClientApplication.self, where: "pattern", is: pattern.name)
            return pattern.projects(among: applications)
        }.filter { $0.environment == environment }
    }
}

extension Pattern {
    fileprivate func projects(among applications: [ClientApplication]) -> [Project] {
        Array(OrderedSet(applications.compactMap { Project(of: $0, from: self) }))
    }
}
