// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a table's name in a query stands for.
public struct NamedSource: Sendable {
    public let topic: OwnedTopic
    /// The team's; nil if it may not read the topic.
    public let right: TopicAccess.Right?

    public var isMasked: Bool { right != .read }
}

extension DerivedTopics {
    /// Finds the topic that a query means. One without a table goes by its own name, or by the name that its table
    /// would get.
    ///
    /// - Parameter table: `namespace.name`, in lower case.
    public func source(named table: String, for tenant: String, in environment: String, at now: Timestamp) throws
        -> NamedSource
    {
        let entry = try rows.lake.entry(named: table, in: environment)
        let topic =
            try entry?.topic ?? find(OwnedTopic.self, OwnedTopic.id(environment, table))
            ?? topic(withTableName: table, for: tenant, in: environment)
        try rows.workers.requireNoStorage(topic)
        return NamedSource(topic: topic, right: try right(of: tenant, to: topic, at: now))
    }

    /// Refuses sources that the team may not read, or that are made from the derived topic's own records.
    func checkSources(of derived: DerivedTopic, at now: Timestamp) throws {
        for source in derived.definition.sources {
            guard let topic = try topic(source.topic, withID: source.topicID, in: derived.environment) else {
                throw TenancyRefusal.conflict(.outdated, "topic '\(source.topic)' was deleted meanwhile")
            }
            guard try right(of: derived.tenant, to: topic, at: now) != nil else {
                throw TenancyRefusal.forbidden(needs: "a grant of team \(derived.tenant) to read '\(topic.name)'")
            }
        }
        guard let cycle = try cycle(through: derived) else { return }
        throw Self.refusal("would read its own output, in the cycle \(cycle.joined(separator: " → "))")
    }

    static func refusal(_ message: String) -> TenancyRefusal { .invalid(field: "query", message, validValue: "") }

    /// The topics through which records would come back, in the direction of their flow.
    private func cycle(through derived: DerivedTopic) throws -> [String]? {
        var paths = derived.definition.sources.map { [$0.topic, derived.topic] }
        var seen: Set<String> = []
        while let path = paths.popLast() {
            if derived.writtenTopics.contains(path[0]) { return path }
            guard seen.insert(path[0]).inserted, let writer = try writer(of: path[0], in: derived.environment) else {
                continue
            }
            paths += writer.definition.sources.map { [$0.topic] + path }
        }
        return nil
    }

    private func topic(withTableName table: String, for tenant: String, in environment: String) throws -> OwnedTopic {
        let granted = try all(ClientApplication.self, where: "tenant", is: tenant)
            .flatMap { try rows.access.grants(in: AccessScope(environment: environment, user: $0.user)) }
            .compactMap { try find(OwnedTopic.self, OwnedTopic.id(environment, $0.topic)) }
        let matches = try Set(all(OwnedTopic.self, where: "tenant", is: tenant) + granted).filter { topic in
            let standard = LakeName.standard(for: topic)
            return topic.environment == environment && "\(standard.namespace).\(standard.name)" == table
        }
        guard let match = matches.first else {
            throw Self.refusal("names '\(table)', which is not a topic or table that team \(tenant) may read")
        }
        guard matches.count == 1 else {
            throw Self.refusal(
                "names '\(table)', which could be \(matches.map(\.name).sorted().joined(separator: " or ")): "
                    + "write the topic's own name, with the part after its first dot in double quotes")
        }
        return match
    }
}
