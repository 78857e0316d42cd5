// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A topic as the controller of its cluster knows it.
public struct TopicSighting: Hashable, Sendable {
    public var id: TopicID
    /// The topic's `myelin.owner` setting.
    public var owner: String?
    /// The id of the topic that this one mirrors, or has mirrored.
    public var sourceID: TopicID?
    /// The topic's own settings.
    public var settings: [String: String]

    public init(id: TopicID, owner: String? = nil, sourceID: TopicID? = nil, settings: [String: String] = [:]) {
        self.id = id
        self.settings = settings
        self.sourceID = sourceID
        self.owner = owner
    }
}

/// What people wrote about a topic that was deleted outside the portal, or was tiered. If the topic comes back outside
/// the portal and to the same tenant, the fields that were masked are masked again.
struct LostTopic: Row {
    static let kind = "lost-topic"

    /// That of the `OwnedTopic`.
    var id: String
    var tenant: String
    var description: String
    var classification: OwnedTopic.Classification
    var maskedFields: [String]
}

/// Keeps the rows of topics in line with the topics that a cluster has.
public struct TopicCatalogue<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension TopicCatalogue<Draft> {
    /// Brings the catalogue up to date with what a cluster has under one name.
    ///
    /// - Parameters:
    ///   - sighting: Nil if the cluster has no such topic.
    ///   - seen: The row as it was before the portal asked the cluster. If it stands for another topic by now, the
    ///     sighting may be older than the row, and changes nothing.
    ///   - takeover: Identifies the takeover by which the environment has passed to its present cluster, if it has.
    public mutating func note(
        _ sighting: TopicSighting?, of name: String, in environment: String, seen: OwnedTopic?,
        takeover: TopicID? = nil
    ) throws {
        let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name))
        guard topic?.topicID == seen?.topicID, topic?.createdAt == seen?.createdAt, topic?.state != .removing
        else { return }
        guard let sighting else {
            // A topic that is yet to be created or restored is not lost.
            let isRestoring = try draft.retirements.list(of: name, in: environment).contains { $0.step == .restoring }
            guard let topic, seen?.state == .ready, topic.state == .ready, !isRestoring else { return }
            if try !leaveBehind(topic, after: takeover) { try remove(name, in: environment) }
            return
        }
        var earlier = seen
        if let topic, topic.topicID ?? sighting.id == sighting.id {
            try bind(topic, to: sighting.id, after: takeover)
        } else if let topic, topic.topicID == sighting.sourceID {
            try bind(carry(topic, to: sighting.id), to: sighting.id, after: takeover, isMoved: true)
        } else {
            try remove(name, in: environment)
            try add(name, owner: sighting.owner, in: environment)
            if let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name)) {
                try bind(topic, to: sighting.id, after: takeover)
            }
            earlier = nil
        }
        let id = OwnedTopic.id(environment, name)
        try draft.protections.note(sighting.settings, of: id, seen: earlier)
        let mark: Bool? = OwnedTopic.marksAggregate(sighting.settings) ? true : nil
        guard var noted = try find(OwnedTopic.self, id), noted.hasAggregateMark != mark else { return }
        noted.hasAggregateMark = mark
        put(noted)
    }

    /// Makes a row for a topic that was found in the cluster.
    ///
    /// - Parameter owner: The topic's `myelin.owner` setting. Any client that makes a topic can set it, so it counts
    ///   only for a name that no tenant claims.
    public mutating func add(_ name: String, id: TopicID? = nil, owner: String?, in environment: String) throws {
        guard try find(OwnedTopic.self, OwnedTopic.id(environment, name)) == nil else { return }
        var topic = OwnedTopic(
            environment: environment, name: name, tenant: "", description: "", state: .ready, createdBy: "",
            createdAt: now)
        topic.give(to: try tenant(ofNewTopic: name, labelled: owner, in: environment))
        if let lost = try find(LostTopic.self, topic.id), lost.tenant == topic.tenant {
            (topic.description, topic.classification) = (lost.description, lost.classification)
            topic.maskedFields = lost.maskedFields
        }
        put(topic)
        if let id { try bind(topic, to: id, after: nil) }
    }

    /// Removes the row of a topic that the cluster no longer has, and ends its grants, requests and retirement.
    public mutating func remove(_ name: String, in environment: String) throws {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name)) else { return }
        try draft.topics.keepMasks(of: topic)
        try draft.lake.end(with: topic)
        delete(topic)
        try draft.access.endAccess(to: topic, because: "the topic was deleted", by: nil)
        try draft.retirements.end(of: topic, because: "it was deleted by other means, so there is nothing to retire")
        // The row does not say whether the topic was tiered.
        draft.topics.keepRemains(of: topic)
        keepNotes(of: topic)
    }

    mutating func keepNotes(of topic: OwnedTopic) {
        guard !topic.description.isEmpty || !topic.maskedFields.isEmpty || topic.classification != .internal
        else { return }
        put(
            LostTopic(
                id: topic.id, tenant: topic.tenant, description: topic.description,
                classification: topic.classification, maskedFields: topic.maskedFields))
    }

    /// Records which topic a row and its grants stand for. A topic without an owner goes to the tenant of its name.
    ///
    /// - Parameter isMoved: Whether the stored row has another id than `known`.
    private mutating func bind(
        _ known: OwnedTopic, to id: TopicID, after takeover: TopicID?, isMoved: Bool = false
    ) throws {
        var topic = known
        (topic.topicID, topic.restoredFolder, topic.isLeftBehind) = (id, nil, nil)
        topic.seenAfter = takeover ?? topic.seenAfter
        topic.give(
            to: try topic.tenant.isEmpty ? claimant(ofTopic: topic.name, in: topic.environment) ?? "" : topic.tenant)
        guard topic != known || isMoved else { return }
        put(topic)
        if let lost = try find(LostTopic.self, topic.id) { delete(lost) }
        try draft.access.passAccess(to: topic)
    }
}

extension TopicCatalogue {
    /// Empty if the topic has no owner.
    fileprivate func tenant(ofNewTopic name: String, labelled owner: String?, in environment: String) throws -> String {
        if let claimant = try claimant(ofTopic: name, in: environment) { return claimant }
        guard try NameClaim.tenant(ofTopic: name).flatMap({ try find(DeletedTenant.self, $0) }) == nil, let owner,
            try find(Tenant.self, owner)?.holdsName(in: environment) == true
        else { return "" }
        return owner
    }

    /// The tenant whose applications may use a topic because of its name; nil if there is none.
    fileprivate func claimant(ofTopic name: String, in environment: String) throws -> String? {
        guard let claimant = NameClaim.tenant(ofTopic: name) else { return nil }
        return try find(Tenant.self, claimant)?.holdsName(in: environment) == true ? claimant : nil
    }

    /// - Parameter names: Nil for all topics of the environment.
    public func topics(named names: Set<String>?, in environment: String) throws -> [OwnedTopic] {
        try names?.sorted().compactMap { try find(OwnedTopic.self, OwnedTopic.id(environment, $0)) }
            ?? all(OwnedTopic.self, where: "environment", is: environment)
    }

    /// The names for which `TopicCatalogue.note` would change something, sorted.
    ///
    /// - Parameters:
    ///   - names: Limits the comparison to these topics.
    ///   - ids: The topics of the cluster, by name.
    public func outdatedTopics(
        among names: Set<String>? = nil, in environment: String, given ids: [String: TopicID]
    ) throws -> [String] {
        let known = try topics(named: names, in: environment)
        let outdated = try known.filter { topic in
            guard topic.state == .ready else { return false }
            if topic.isLeftBehind == true { return ids[topic.name] != nil }
            if topic.topicID == nil || topic.topicID != ids[topic.name] { return true }
            return try topic.tenant.isEmpty && claimant(ofTopic: topic.name, in: environment) != nil
        }
        return (outdated.map(\.name) + Set(ids.keys).subtracting(known.map(\.name))).sorted()
    }
}
