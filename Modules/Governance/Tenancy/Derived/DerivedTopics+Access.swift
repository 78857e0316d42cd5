// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

extension DerivedTopics {
    /// All that the application of a derived topic may do within a scope. On another team's topic, each right ends with
    /// the last grant that gives it.
    ///
    /// - Parameter expiryTime: The cluster's time; nil if it cannot expire rules.
    func rules(of application: ClientApplication, in scope: AccessScope, at expiryTime: Timestamp?) throws
        -> [AccessRule]
    {
        guard let derived = try find(DerivedTopic.self, application.id) else { return [] }
        func entry(_ operation: AccessOperation, _ pattern: ResourcePattern) -> AccessControlEntry {
            AccessControlEntry(.allow, operation, on: pattern, to: .user(derived.user))
        }
        var rules: [AccessRule] = []
        func allow(
            _ operation: AccessOperation, on topic: OwnedTopic, until end: Timestamp?,
            despite masks: ConfirmedMasks? = nil
        ) {
            guard let id = topic.topicID, topic.name == scope.topic ?? topic.name else { return }
            rules += [operation, .describeConfigs].map {
                AccessRule(
                    entry($0, ResourcePattern(.topic, topic.name)), topicID: id,
                    expiry: end.map { AccessExpiry(at: $0) },
                    confirmedMasks: $0 == .read && expiryTime != nil ? masks : nil)
            }
        }
        func scheduledGrants(for topic: OwnedTopic) throws -> [TopicAccess] {
            try rows.access.scheduled(grants(for: topic, at: nil), at: expiryTime)
        }
        for source in derived.definition.sources {
            guard let topic = try topic(source.topic, withID: source.topicID, in: derived.environment),
                try right(of: derived.tenant, to: topic, at: nil) != nil
            else { continue }
            if topic.tenant == derived.tenant {
                allow(.read, on: topic, until: nil)
                continue
            }
            let held = try scheduledGrants(for: topic).filter { $0.application.hasPrefix("\(derived.tenant).") }
            let full = held.filter { $0.right == .read }
            for grant in full {
                allow(.read, on: topic, until: grant.expiresAt, despite: grant.confirmedMasks(of: topic))
            }
            for grant in held where grant.isMasked && full.allSatisfy(grant.outlasts) {
                allow(.readMasked, on: topic, until: grant.expiresAt)
            }
        }
        for name in derived.writtenTopics {
            guard let topic = try topic(name, withID: derived.writtenIDs[name], in: derived.environment)
            else { continue }
            if topic.tenant == derived.tenant {
                allow(.write, on: topic, until: nil)
                if derived.restoredTopics.contains(name) { allow(.read, on: topic, until: nil) }
            }
            for grant in try scheduledGrants(for: topic)
            where grant.application == derived.user && grant.right == .write {
                allow(.write, on: topic, until: grant.expiresAt)
            }
        }
        guard scope.topic == nil else { return rules.longestLasting }
        return rules.longestLasting + [
            AccessRule(entry(.read, ResourcePattern(.group, derived.group))),
            AccessRule(entry(.write, ResourcePattern(.transactionalID, derived.transactionalIDPrefix, .prefixed))),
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
