// SPDX-License-Identifier: Apache-2.0

/// How a project asks for the topics of other tenants.
public struct ProjectWish: Sendable {
    public var isMasked: Bool?
    public var purpose: String

    public init(isMasked: Bool?, purpose: String) { (self.isMasked, self.purpose) = (isMasked, purpose) }
}

/// A request, open or approved, by which a project gets at another tenant's topic.
public struct ProjectAccess: Sendable {
    public let request: ApprovalRequest
    public let isNew: Bool
}

extension Pattern.Role {
    /// The name by which forms and refusals know the choice of its topic.
    public var field: String { "from.\(name)" }

    public func refusal(_ message: String) -> TenancyRefusal { .invalid(field: field, message, validValue: "") }
}

extension Patterns {
    /// The project with the topics that the names stand for. Without names, a project that exists keeps its own.
    ///
    /// - Parameter names: A topic or a product for each role, or for none: made-up records must not meet real ones.
    public func start(_ project: Project, from names: [String: String], by account: Account) throws -> Project {
        var project = project
        let roles = project.pattern.roles
        guard !names.isEmpty else {
            project.sources = try applications(of: project).first?.projectSources ?? [:]
            return project
        }
        guard Set(names.keys).isSubset(of: roles.map(\.name)) else {
            let known = roles.map(\.name).joined(separator: ", ")
            throw TenancyRefusal.invalid(
                field: "from",
                roles.isEmpty
                    ? "is not possible: this pattern makes all its topics" : "can only have the roles \(known)",
                validValue: "")
        }
        for role in roles {
            let name = names[role.name, default: ""].split(whereSeparator: \.isWhitespace).joined(separator: " ")
            guard !name.isEmpty else {
                throw role.refusal("is missing: name a topic or product for each role, or for none")
            }
            let topic = try topic(named: String(name.prefix(250)), as: role, of: project, for: account)
            guard !project.sources.values.contains(topic.name) else { throw role.refusal("has another role already") }
            if role.access == .write { try rows.regions.requireNoMirror(topic, so: "write to that") }
            project.sources[role.name] = topic.name
        }
        if let own = project.topics.first(where: { project.sources.values.contains($0.name) }) {
            throw TenancyRefusal.invalid(
                field: "name", "would give the project a topic '\(own.name)' of its own", validValue: "")
        }
        return project
    }

    private func topic(named name: String, as role: Pattern.Role, of project: Project, for account: Account) throws
        -> OwnedTopic
    {
        var offered: [OwnedTopic] = []
        if let product = try find(Product.self, name.lowercased()), try rows.products.sees(product, account),
            product.environment == project.environment, product.state != .retired
        {
            offered = try rows.products.topics(of: product)
        }
        // A product and a topic can have the same name. Products are for readers.
        if offered.count == 1, role.access == .read { return offered[0] }
        for spelling in [name, name.lowercased(), "\(project.tenant).\(name.lowercased())"] {
            let topic = try find(OwnedTopic.self, OwnedTopic.id(project.environment, spelling))
            if let topic, topic.state != .removing { return topic }
        }
        if offered.count == 1 { return offered[0] }
        throw role.refusal(
            offered.isEmpty
                ? "is neither a topic nor a product with a topic in cluster '\(project.environment)'"
                : "is a product with several topics: name one of \(listing(offered.map(\.name)))")
    }

    /// The grants by which the project's application may use another tenant's topic.
    func grants(of project: Project, to topic: OwnedTopic) throws -> [TopicAccess] {
        try rows.access.grants(in: AccessScope(environment: project.environment, user: project.user, topic: topic.name))
            .filter { $0.state != .removing }
    }
}

extension Patterns<Draft> {
    /// Asks for those of a project's existing topics that other tenants own, unless it has asked already.
    public mutating func requestAccess(for project: Project, _ wish: ProjectWish, by account: Account, id: () -> String)
        throws -> [ProjectAccess]
    {
        var uses: [(OwnedTopic, TopicAccess.Operation)] = []
        for role in project.pattern.roles {
            guard let name = project.sources[role.name] else { continue }
            guard let topic = try find(OwnedTopic.self, OwnedTopic.id(project.environment, name)) else {
                throw TenancyRefusal.notFound("topic", name: name)
            }
            try rows.workers.requireNoStorage(topic)
            try rows.derivedLineage.requireNoState(topic)
            if topic.tenant != project.tenant { uses.append((topic, role.access)) }
        }
        return try draft.requests.requestMissing(uses, for: project.user, wish, by: account, id: id)
    }
}
