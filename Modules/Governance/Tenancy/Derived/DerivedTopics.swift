// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The queries that keep running, and the topics that they read and write.
public struct DerivedTopics<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension DerivedTopics {
    /// Sorted by name.
    public func list(of tenant: String, in environment: String) throws -> [DerivedTopic] {
        try all(DerivedTopic.self, where: "tenant", is: tenant).filter { $0.environment == environment }
    }

    /// The derived topic, if the account has at least the `needed` role.
    ///
    /// - Parameter name: With or without the tenant's prefix.
    public func named(
        _ name: String, of tenant: String, in environment: String, for account: Account, as needed: TenantRole
    ) throws -> DerivedTopic {
        try rows.tenant(tenant, for: account, as: needed)
        guard let derived = try named(name, of: tenant, in: environment) else {
            throw TenancyRefusal.notFound("derived topic", name: name)
        }
        return derived
    }

    public func named(_ name: String, of tenant: String, in environment: String) throws -> DerivedTopic? {
        try find(DerivedTopic.self, DerivedTopic.id(environment, "\(tenant).\(name.trimmingPrefix("\(tenant)."))"))
    }

    /// Those that have the topic as their input or as a lookup, sorted by name.
    public func readers(of topic: String, in environment: String) throws -> [DerivedTopic] {
        try all(DerivedReading.self, where: "topic", is: topic).filter { $0.environment == environment }
            .compactMap { try find(DerivedTopic.self, DerivedTopic.id(environment, $0.application)) }
    }

    /// The one that has the topic among its `writtenTopics`.
    public func writer(of topic: String, in environment: String) throws -> DerivedTopic? {
        try ["", DerivedTopic.deadLetterSuffix, DerivedTopic.stateSuffix]
            .compactMap { try owner(of: topic, endingIn: $0, in: environment) }
            .first { $0.writtenTopics.contains(topic) }
    }

    public func owner(ofGroup group: String, in environment: String) throws -> DerivedTopic? {
        try owner(of: group, endingIn: DerivedTopic.groupSuffix, in: environment)
    }

    /// For SCRAM-SHA-512; nil if the derived topic was deleted.
    public func password(of derived: DerivedTopic) throws -> String? { try find(DerivedKey.self, derived.id)?.password }

    /// The widest right to read that the tenant has, as the owner or by a grant for any of its applications. A person's
    /// own access does not count.
    ///
    /// - Parameter now: A grant ends on time, also while no portal can store that it has ended. Nil goes by the rows.
    public func right(of tenant: String, to topic: OwnedTopic, at now: Timestamp?) throws -> TopicAccess.Right? {
        guard topic.state != .removing, try !rows.workers.isStorage(topic) else { return nil }
        guard topic.tenant != tenant else { return .read }
        let rights = try grants(for: topic, at: now).filter { $0.application.hasPrefix("\(tenant).") }.map(\.right)
        return [.read, .readMasked].first(where: rights.contains)
    }

    /// Why it must not run, as a sentence for its team; nil if its topics and its team's grants allow it.
    public func obstacle(to derived: DerivedTopic, at now: Timestamp) throws -> String? {
        for source in derived.definition.sources {
            guard let topic = try topic(source.topic, withID: source.topicID, in: derived.environment) else {
                return "Topic '\(source.topic)' was deleted. To read a new topic of that name, save the query again."
            }
            guard try right(of: derived.tenant, to: topic, at: now) != nil else {
                return "Team \(derived.tenant) has no grant to read '\(topic.name)' any more. "
                    + "Request access for \(derived.user) or another of the team's applications."
            }
            if derived.definition.aggregate != nil, derived.definition.inputs.contains(source),
                topic.settings["cleanup.policy"]?.contains("compact") == true
            {
                return "Topic '\(topic.name)' is compacted now, so the totals could miss records, or count each "
                    + "version of a row. Set its cleanup.policy back to delete."
            }
        }
        for name in derived.writtenTopics {
            guard let topic = try topic(name, withID: derived.writtenIDs[name], in: derived.environment) else {
                return "Topic '\(name)' was deleted. Delete the derived topic, and create it again."
            }
            guard try mayWrite(topic, derived, at: now) else {
                return "Topic '\(name)' belongs to team \(topic.tenant) now. "
                    + "Request access to write it for \(derived.user)."
            }
        }
        return derived.maskedFields.map { DerivedAggregate.obstacle(ofMasked: $0) }
    }

    /// Nil if the topic is gone, or another one has its name.
    func topic(_ name: String, withID id: TopicID?, in environment: String) throws -> OwnedTopic? {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name)), topic.state != .removing else {
            return nil
        }
        return id == nil || id == topic.topicID ? topic : nil
    }

    /// After a handover, the new owner decides whether the query of another team may fill the topic.
    func mayWrite(_ topic: OwnedTopic, _ derived: DerivedTopic, at now: Timestamp?) throws -> Bool {
        try topic.tenant == derived.tenant
            || grants(for: topic, at: now).contains { $0.application == derived.user && $0.right == .write }
    }

    /// Keeps the topics that a derived topic of their owner writes.
    func requireNoWriter(of topic: OwnedTopic) throws {
        guard let derived = try writer(of: topic.name, in: topic.environment), derived.tenant == topic.tenant else {
            return
        }
        throw TenancyRefusal.conflict(
            .inUse, "topic '\(topic.name)' is written by the derived topic '\(derived.name)': delete that first")
    }

    func grants(for topic: OwnedTopic, at now: Timestamp?) throws -> [TopicAccess] {
        try rows.access.grants(in: AccessScope(environment: topic.environment, topic: topic.name)).filter { grant in
            if let now, let end = grant.expiresAt, end <= now { return false }
            return grant.opens(topic)
        }
    }

    private func owner(of name: String, endingIn suffix: String, in environment: String) throws -> DerivedTopic? {
        guard name.hasSuffix(suffix) else { return nil }
        return try find(DerivedTopic.self, DerivedTopic.id(environment, String(name.dropLast(suffix.count))))
    }
}
