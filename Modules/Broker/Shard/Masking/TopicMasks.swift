// SPDX-License-Identifier: Apache-2.0

package import Metadata
internal import Primitives
package import RecordPrivacy
internal import SchemaRegistry
internal import Settings

/// The masks of the topics that masked readers have asked for, read once for each metadata image.
struct TopicMasks {
    enum Entry: Equatable {
        case masked(TopicMask)
        /// The topic has no masked fields.
        case open
        /// The topic has been deleted, and with it the settings that said what to mask.
        case gone
    }

    private var known: [TopicID: Entry] = [:]

    mutating func forget() { if !known.isEmpty { known = [:] } }

    mutating func entry(of id: TopicID, in image: MetadataImage) -> Entry {
        if let entry = known[id] { return entry }
        guard let topic = image.topic(id)?.name else { return .gone }
        let fields = image.protection(of: topic).maskedFields
        let entry =
            fields.isEmpty ? Entry.open : .masked(TopicMask(fields: fields, scope: SchemaScope(topic, in: image)))
        known[id] = entry
        return entry
    }
}

extension SchemaScope {
    /// Where the schemas of a topic are, and those of all topics whose records it holds.
    package init(_ topic: String, in image: MetadataImage) {
        func own(_ topic: String) -> SchemaScope {
            let setting = image.configValue(TopicKey<String>.schemaContext.name, of: .topic(topic))
            // A link with a prefix puts its source's schemas into a context of its own name.
            let mirror = image.topic(named: topic).flatMap { image.mirror($0.id) }
            let link = mirror.flatMap { image.link(named: $0.link) }
            let placed = link.flatMap { $0.prefix.isEmpty || !$0.parts.contains(.schemas) ? nil : $0.name }
            var scope = SchemaScope(topic: topic, contextSetting: setting ?? placed ?? "default")
            scope.hasForeignIDs = mirror?.hasForeignSchemaIDs(in: image) ?? false
            return scope
        }
        var (names, seen, next) = ([topic], Set([topic]), 0)
        while next < names.count {
            names += CopyGraph(of: image).edges(into: names[next]).map(\.origin).filter { seen.insert($0).inserted }
            next += 1
        }
        self = own(topic)
        origins = names.dropFirst().map(own)
    }
}

extension Mirror {
    /// Whether the topic holds another cluster's records, and the link has not noted that their schemas are here.
    fileprivate func hasForeignSchemaIDs(in image: MetadataImage) -> Bool {
        // Until its first failback, the original source has only its own records.
        if generation <= 1, state == .superseded || state == .savingTail { return false }
        // `SchemasDuty` notes this item.
        return image.link(named: link)?.parts.contains(.schemas) != true
            || !image.copiedItems(of: link, .schemas).contains(CopiedItem("schema ids"))
    }
}
