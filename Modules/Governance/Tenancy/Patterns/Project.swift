// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A tenant's use of a pattern, under a name of its choice.
///
/// It has no row. Its applications say that they belong to it, so it ends with the last of them.
public struct Project: Hashable, Sendable {
    /// Leaves room for what a pattern adds to the name.
    static let nameLengthMax = 30
    static let (namePlaceholder, tenantPlaceholder) = ("{{name}}", "{{tenant}}")
    static func placeholder(ofRole role: String) -> String { "{{topic:\(role)}}" }

    /// Without the tenant's prefix.
    public let name: String
    public let tenant, environment: String
    public let pattern: Pattern
    /// The existing topics that it has started from, by their roles. Empty if it has made all its topics.
    public internal(set) var sources: [String: String] = [:]

    /// - Parameter name: With or without the tenant's prefix.
    public init(_ name: String, of tenant: String, in environment: String, from pattern: Pattern) {
        self.name = String(name.trimmingPrefix("\(tenant)."))
        (self.tenant, self.environment, self.pattern) = (tenant, environment, pattern)
    }

    /// Nil unless the application was made from this pattern, and not from an earlier one of the same name.
    public init?(of application: ClientApplication, from pattern: Pattern) {
        guard application.pattern == pattern.name, let name = application.project, application.state != .removing,
            pattern.addedAt.map({ $0 <= application.createdAt }) ?? true
        else { return nil }
        self.init(name, of: application.tenant, in: application.environment, from: pattern)
        sources = application.projectSources ?? [:]
    }

    public var fullName: String { "\(tenant).\(name)" }

    /// A text of the pattern with the project's names in place of the placeholders.
    public func filled(_ text: String) -> String {
        var text = text
        for topic in pattern.topics {
            guard let role = topic.role?.name else { continue }
            text.replace(Self.placeholder(ofRole: role), with: sources[role] ?? "\(tenant).\(topic.name)")
        }
        return text.replacing(Self.tenantPlaceholder, with: tenant).replacing(Self.namePlaceholder, with: name)
    }

    /// The full name of one of the pattern's topics or applications.
    public func resource(_ name: String) -> String { "\(tenant).\(filled(name))" }

    /// The user of its first application, which gets the access to other tenants' topics.
    public var user: String { resource(pattern.applications[0].name) }

    /// Those of the pattern's topics that the project makes.
    public var ownTopics: [Pattern.Topic] {
        pattern.topics.filter { $0.role.flatMap { sources[$0.name] } == nil }.map { declared in
            guard !sources.isEmpty, pattern.existingFiles?[declared.valueSchema ?? ""] == "" else { return declared }
            // The schema is that of the made-up records. Without any schema, validation would refuse every record.
            var topic = declared
            (topic.valueSchema, topic.settings["myelin.schema.validation"]) = (nil, nil)
            return topic
        }
    }

    /// The files of its download that come from the pattern, by path.
    public func texts(of files: PatternFiles) -> [String: String] {
        var texts = files.texts
        let replaced = pattern.existingFiles ?? [:]
        for path in [PatternFiles.declaration] + replaced.values { texts[path] = nil }
        for (path, other) in replaced where !sources.isEmpty { texts[path] = files.texts[other] }
        return texts.mapValues(filled)
    }

    /// The topics that it makes as the pattern asks for them, under their full names.
    public var topics: [TopicPlan] {
        ownTopics.map { topic in
            var plan = TopicPlan(name: resource(topic.name))
            (plan.partitionCount, plan.settings) = (topic.partitionCount, topic.settings.mapValues(filled))
            (plan.description, plan.classification) = (filled(topic.description), topic.classification)
            return plan
        }
    }

    /// The rows of a project, in the order of its pattern.
    public struct Parts: Sendable {
        public var topics: [OwnedTopic] = []
        public var applications: [ClientApplication] = []
    }
}

extension Patterns {
    /// The applications that belong to a project of this name, from whichever pattern.
    func applications(of project: Project) throws -> [ClientApplication] {
        try all(ClientApplication.self, where: "tenant", is: project.tenant).filter {
            $0.environment == project.environment && $0.project == project.name && $0.state != .removing
        }
    }
}

extension Patterns<Draft> {
    /// Stores those topics and applications of a project that it lacks. A new project takes over nothing that exists.
    ///
    /// - Parameter topics: Those of the project, as the cluster's policies allow them.
    public mutating func createProject(_ project: Project, topics: [TopicPlan], by account: Account) throws
        -> Project.Parts
    {
        let (tenant, environment) = (project.tenant, project.environment)
        try draft.tenant(tenant, for: account, as: .developer)
        try Draft.check(name: project.name, "name", example: "orders")
        _ = try draft.text(project.name, "name", countMax: Project.nameLengthMax, example: "orders")
        let own = try applications(of: project)
        if own.contains(where: { Project(of: $0, from: project.pattern) != project }) {
            throw TenancyRefusal.alreadyExists("project", name: project.fullName)
        }
        for plan in topics where own.isEmpty {
            guard try find(OwnedTopic.self, OwnedTopic.id(environment, plan.name)) != nil else { continue }
            throw TenancyRefusal.conflict(
                .nameTaken,
                "there is topic '\(plan.name)' already, and a new project takes over none: "
                    + "choose another name, or first delete the topic with its records")
        }
        var parts = Project.Parts()
        for plan in topics {
            let kept = own.isEmpty ? nil : try find(OwnedTopic.self, OwnedTopic.id(environment, plan.name))
            if let kept, kept.tenant == tenant, kept.state != .removing {
                parts.topics.append(kept)
            } else {
                parts.topics.append(try draft.topics.create(plan, of: tenant, in: environment, by: account))
            }
        }
        for declared in project.pattern.applications {
            let name = project.filled(declared.name)
            if let kept = own.first(where: { $0.name == name }) {
                parts.applications.append(kept)
                continue
            }
            var application = try draft.applications.create(
                name, of: tenant, in: environment, as: declared.program, by: account)
            (application.pattern, application.project) = (project.pattern.name, project.name)
            application.projectSources = project.sources.isEmpty ? nil : project.sources
            put(application)
            parts.applications.append(application)
        }
        return parts
    }
}
