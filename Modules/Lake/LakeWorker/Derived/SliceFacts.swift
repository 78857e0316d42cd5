// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MaskedReading
internal import Primitives
internal import SchemaRegistry

/// What the cluster says about topics and schemas, asked once for each slice of a derived topic.
///
/// Each answer is younger than all records of the slice, so it has the masks and schemas that preceded them. The topics
/// that the query writes may be described a moment earlier, because missing a new mask on those only holds the query.
actor SliceFacts: RegistrySource {
    private static let writtenLifetime = Duration.seconds(1)

    private let source: SourceCluster
    private let writtenNames: [String]
    private var topics: [String: Admin.TopicDescription] = [:]
    private var writtenUntil: Instant?
    private var image: RegistryImage?

    init(writing names: [String], in source: SourceCluster) {
        self.source = source
        writtenNames = names
    }

    /// Call it once the records of the next slice exist.
    func renew() {
        let now = source.runtime.now
        if writtenUntil.map({ now < $0 }) != true {
            topics = [:]
            writtenUntil = now + Self.writtenLifetime
        }
        topics = topics.filter { writtenNames.contains($0.key) }
        image = nil
    }

    /// Has the next `renew` forget the written topics too.
    func expire() { writtenUntil = nil }

    func existingTopics(_ names: [String]) async throws -> [Admin.TopicDescription] {
        for topic in try await source.existingTopics(names.filter { topics[$0] == nil }) { topics[topic.name] = topic }
        return names.compactMap { topics[$0] }
    }

    func latest() async throws -> RegistryImage {
        if let image { return image }
        let latest = try await source.brokers.registry.latest()
        image = latest
        return latest
    }

    func doubts(aboutIDsIn topic: String) async throws -> (areForeign: Bool, areAwaited: Bool) {
        guard let known = topics[topic] else { return try await source.brokers.registry.doubts(aboutIDsIn: topic) }
        return (known.hasForeignSchemaIDs, known.awaitsSchemas)
    }

    func context(of id: SchemaID, in part: RecordPart, ofTopic topic: String) async throws -> ContextName? {
        try await source.brokers.registry.context(of: id, in: part, ofTopic: topic)
    }
}
