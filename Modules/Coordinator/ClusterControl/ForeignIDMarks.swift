// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Settings

/// Keeps `myelin.schema.ids.foreign` on every topic that holds records with another registry's schema ids.
enum ForeignIDMarks {
    static let settingName = TopicSetting.hasForeignSchemaIDs.name

    /// The records that pass the mark on after a topic has got it, or a new edge.
    static func records(after name: String, in image: MetadataImage) -> [MetadataRecord] {
        let origins = [name] + CopyGraph(of: image).edges(into: name).map(\.origin)
        guard origins.contains(where: { LinkedSchemaIDs.isMarkedForeign($0, in: image) }) else { return [] }
        return records(marking: name, in: image)
    }

    /// The records that preserve what only the link knows of a mirror.
    static func records(untying mirror: Mirror, in image: MetadataImage) -> [MetadataRecord] {
        guard mirror.hasForeignSchemaIDs(in: image), let topic = image.topic(mirror.topic),
            InternalTopic(rawValue: topic.name) == nil
        else { return [] }
        return records(marking: topic.name, in: image)
    }

    private static func records(marking name: String, in image: MetadataImage) -> [MetadataRecord] {
        Set([name] + CopyGraph(of: image).edges(below: [name]).map(\.copy)).sorted()
            .filter { image.topic(named: $0) != nil && !LinkedSchemaIDs.isMarkedForeign($0, in: image) }
            .map { .configSet(.topic($0), name: settingName, value: "true") }
    }
}
