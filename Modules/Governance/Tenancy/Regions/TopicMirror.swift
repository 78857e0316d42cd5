// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings

/// Says that a link fills a topic from another cluster. A job keeps these rows as the clusters have it.
///
/// - SeeAlso: docs/guides/residency.md
public struct TopicMirror: Row, Hashable {
    public static let kind = "mirror"

    public var environment, name, link: String
    /// Empty if the mirror's cluster names no region.
    public var region: String
    public var sourceCluster, sourceTopic: String
    public var sourceTopicID: TopicID?
    /// Nil if the source's cluster is none of the portal's environments.
    public private(set) var sourceEnvironment: String?
    /// The id of the source's `OwnedTopic`, for the index.
    private var source: String?

    public var id: String { OwnedTopic.id(environment, name) }
    /// The source in words.
    public var origin: String { "'\(sourceTopic)' in \(sourceEnvironment.map { "'\($0)'" } ?? "another cluster")" }

    public init(
        _ name: String, in environment: String, region: String, link: String, of topic: String, id: TopicID?,
        inCluster cluster: String, environment sourceEnvironment: String?
    ) {
        (self.name, self.environment, self.region, self.link) = (name, environment, region, link)
        (sourceTopic, sourceTopicID, sourceCluster) = (topic, id, cluster)
        place(in: sourceEnvironment)
    }

    fileprivate mutating func place(in environment: String?) {
        (sourceEnvironment, source) = (environment, environment.map { OwnedTopic.id($0, sourceTopic) })
    }

    /// False for a later topic of the source's name.
    fileprivate func follows(_ topic: OwnedTopic) -> Bool {
        source == topic.id && (sourceTopicID == nil || sourceTopicID == topic.topicID)
    }
}

extension Regions {
    /// Nil unless the topic is a mirror.
    public func mirror(_ topic: OwnedTopic) throws -> TopicMirror? { try find(TopicMirror.self, topic.id) }

    /// The topic's own mirrors in the portal's environments, sorted by environment.
    public func mirrors(of topic: OwnedTopic) throws -> [TopicMirror] {
        try all(TopicMirror.self, where: "source", is: topic.id).filter { $0.follows(topic) }
    }

    /// The catalogue entries of a topic's mirrors, and of the mirrors of those.
    func allMirrors(of name: String, in environment: String) throws -> [OwnedTopic] {
        var found = [try find(OwnedTopic.self, OwnedTopic.id(environment, name))].compactMap(\.self)
        var index = 0
        while index < found.count {
            // After a failover, two rows can name each other for a moment.
            for mirror in try mirrors(of: found[index]) where !found.contains(where: { $0.id == mirror.id }) {
                if let topic = try find(OwnedTopic.self, mirror.id) { found.append(topic) }
            }
            index += 1
        }
        return Array(found.dropFirst())
    }

    /// Nil if the source is in none of the portal's environments, or was deleted.
    public func source(of mirror: TopicMirror) throws -> OwnedTopic? {
        try mirror.sourceEnvironment.flatMap { try find(OwnedTopic.self, OwnedTopic.id($0, mirror.sourceTopic)) }
            .flatMap { mirror.follows($0) ? $0 : nil }
    }

    /// - Parameter consequence: Completes the refusal, after "so".
    public func requireNoMirror(_ topic: OwnedTopic, so consequence: String) throws {
        guard let mirror = try mirror(topic) else { return }
        throw TenancyRefusal.conflict(
            .wrongState, "topic '\(topic.name)' is a mirror of \(mirror.origin), so \(consequence)")
    }

    /// Refuses what the link, or the job that follows the source's entry, would undo.
    public func check(_ edit: TopicEdit, ofMirror topic: OwnedTopic) throws {
        if edit.partitionCount != nil || !edit.settings.isEmpty {
            try requireNoMirror(topic, so: "its partitions and settings are changed there")
        }
        let isCatalogueChanged =
            edit.description ?? topic.description != topic.description
            || edit.classification ?? topic.classification != topic.classification
            || edit.maskedFields ?? topic.maskedFields != topic.maskedFields
        if isCatalogueChanged, try followsSource(topic) {
            try requireNoMirror(topic, so: "its description, classification and masks are changed there")
        }
    }

    /// Whether the topic is a mirror that gets its owner and its catalogue entry from its source.
    public func followsSource(_ topic: OwnedTopic) throws -> Bool {
        try mirror(topic).flatMap(source(of:))?.tenant.isEmpty == false
    }
}

extension Regions<Draft> {
    /// Records a mirror that a cluster has, and gives it the owner and the catalogue entry of its source.
    public mutating func note(_ seen: TopicMirror) throws {
        var mirror = seen
        let known = try find(TopicMirror.self, seen.id)
        // A portal does not know the id of a cluster that has been down since the portal started.
        if mirror.sourceEnvironment == nil, known?.sourceCluster == mirror.sourceCluster {
            mirror.place(in: known?.sourceEnvironment)
        }
        if mirror != known { put(mirror) }
        try draft.workers.follow(mirror)
        guard let source = try source(of: mirror), !source.tenant.isEmpty,
            let before = try find(OwnedTopic.self, mirror.id), before.state != .removing
        else { return }
        var topic = before
        topic.give(to: source.tenant)
        (topic.description, topic.classification) = (source.description, source.classification)
        (topic.maskedFields, topic.groupColumns) = (source.maskedFields, source.groupColumns)
        topic.raise(to: Protection(settings: topic.inCluster ?? [:]))
        guard topic != before else { return }
        try draft.protections.put(topic, after: before)
        if topic.tenant != before.tenant { try draft.access.passAccess(to: topic) }
    }
}
