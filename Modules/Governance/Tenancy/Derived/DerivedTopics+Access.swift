// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

extension DerivedTopics {
    /// All that the application of a derived topic may do within a scope.
    func rules(of application: ClientApplication, in scope: AccessScope) throws -> [AccessRule] {
        guard let derived = try find(DerivedTopic.self, application.id) else { return [] }
        func rule(_ operation: AccessOperation, _ pattern: ResourcePattern, _ topicID: TopicID? = nil) -> AccessRule {
            AccessRule(AccessControlEntry(.allow, operation, on: pattern, to: .user(derived.user)), topicID: topicID)
        }
        var rules: [AccessRule] = []
        func allow(_ operation: AccessOperation, on topic: OwnedTopic) {
            guard let id = topic.topicID, topic.name == scope.topic ?? topic.name else { return }
            rules += [operation, .describeConfigs].map { rule($0, ResourcePattern(.topic, topic.name), id) }
        }
        for source in derived.definition.sources {
            guard let topic = try topic(source.topic, withID: source.topicID, in: derived.environment),
                let right = try right(of: derived.tenant, to: topic, at: nil)
            else { continue }
            allow(right == .read ? .read : .readMasked, on: topic)
        }
        for name in derived.writtenTopics {
            guard let topic = try topic(name, withID: derived.writtenIDs[name], in: derived.environment),
                try mayWrite(topic, derived, at: nil)
            else { continue }
            allow(.write, on: topic)
        }
        guard scope.topic == nil else { return rules }
        return rules + [
            rule(.read, ResourcePattern(.group, derived.group)),
            rule(.write, ResourcePattern(.transactionalID, derived.transactionalIDPrefix, .prefixed)),
        ]
    }

    /// Whether the application belongs to a derived topic that does not do this with the topic.
    public func bars(_ application: ClientApplication, from operation: TopicAccess.Operation, _ topic: String) throws
        -> Bool
    {
        guard application.isDerived else { return false }
        guard let derived = try find(DerivedTopic.self, application.id) else { return true }
        return !(operation == .read ? derived.definition.sources.map(\.topic) : derived.writtenTopics).contains(topic)
    }

    /// The scopes of the derived topics that may read by a grant of this scope's application.
    public func scopes(following scope: AccessScope) throws -> [AccessScope] {
        guard let user = scope.user, let topic = scope.topic else { return [] }
        return try readers(of: topic, in: scope.environment)
            .filter { user.hasPrefix("\($0.tenant).") && $0.user != user }
            .map { AccessScope(environment: scope.environment, user: $0.user, topic: topic) }
    }
}

extension ClientApplication {
    /// Whether it belongs to a `DerivedTopic`.
    public var isDerived: Bool { declaredProgram == .derived }

    /// Refuses what would hand out or end the key of a derived topic, or separate that from its application.
    public func requireNotDerived() throws(TenancyRefusal) {
        guard isDerived else { return }
        throw .conflict(
            .inUse,
            "application '\(user)' belongs to the derived topic '\(name)', and only the lake workers get its key: "
                + "pause, edit or delete the derived topic")
    }
}
