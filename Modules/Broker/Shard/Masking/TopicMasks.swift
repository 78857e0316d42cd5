// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
package import Metadata
internal import Primitives
package import RecordPrivacy
package import SchemaRegistry
internal import Settings

/// The masks of the topics that masked readers have asked for, read once for each metadata image.
struct TopicMasks {
    enum Entry: Equatable {
        case masked(TopicMask)
        /// The topic has no masked fields, and the cluster no masked grants.
        case open
        /// The topic has been deleted, and with it the settings that said what to mask.
        case gone
        /// A query may have renamed a field that has just got a mask, and the portal has yet to mask that name.
        case unreviewed
    }

    private var known: [TopicID: Entry] = [:]

    mutating func forget() { if !known.isEmpty { known = [:] } }

    mutating func entry(of id: TopicID, in image: MetadataImage, _ configs: EffectiveConfigs) -> Entry {
        if let entry = known[id] { return entry }
        guard let topic = image.topic(id)?.name else { return .gone }
        let fields = image.protection(of: topic).maskedFields
        // A schema can tag a field before the topic has a mask for it.
        let isOpen = fields.isEmpty && !image.security.hasMaskedEntries
        let entry: Entry =
            isOpen
            ? .open
            : Self.awaitsReview(topic, in: image)
                ? .unreviewed : .masked(Self.mask(fields, of: topic, in: image, configs))
        known[id] = entry
        return entry
    }

    /// Whether the topic, or one that it has records of, is the output of a query whose origins have a new mask.
    private static func awaitsReview(_ topic: String, in image: MetadataImage) -> Bool {
        var (open, seen) = ([topic], Set([topic]))
        while let name = open.popLast() {
            // A mirror gets its masks from its link, which copies them in no particular order.
            guard SchemaSources(in: image).mirror(named: name)?.state ?? .writable == .writable else { continue }
            let origins = CopyOrigin.list(image.configValue(CopyOrigin.settingName, of: .topic(name))).map(\.topic)
            if let reviewed = ReviewedSources(
                in: image.configValue(Protection.knownColumnsName, of: .topic(name)) ?? ""),
                !reviewed.covers(ReviewedSources(masks: origins.map { image.protection(of: $0).maskedFields }))
            {
                return true
            }
            open += origins.filter { seen.insert($0).inserted }
        }
        return false
    }

    private static func mask(_ fields: [String], of topic: String, in image: MetadataImage, _ configs: EffectiveConfigs)
        -> TopicMask
    {
        func keys(of topic: String) -> MaskedKeys {
            MaskedKeys(setting: image.configValue(MaskedKeys.settingName, of: .topic(topic)))
        }
        var mask = TopicMask(fields: fields, scope: SchemaScope(topic, in: image))
        // A copy has the keys of its origins, and its owner cannot speak for those.
        let origins = mask.scope.origins.map(\.topic)
        mask.showsKeys =
            ([topic] + origins).allSatisfy { keys(of: $0) == .visible }
            && !CopyGraph(of: image).entries(of: topic).contains(.anyDeadLetters)
        mask.awaitsSubject = origins.isEmpty && !mask.scope.hasForeignIDs
        mask.hasStandIns = image.supports(.standIns)
        mask.keepsRowDeletions = keys(of: topic) != .bestEffort
        mask.keepsDeletions = mask.keepsRowDeletions && PartitionSettings(configs, topic: topic).compacts
        mask.knownColumns = image.configValue(Protection.knownColumnsName, of: .topic(topic)) ?? ""
        return mask
    }
}

extension SchemaScope {
    /// Where the schemas of a topic are, and those of all topics whose records it holds.
    package init(_ topic: String, in image: MetadataImage) {
        // What a failback has saved was written in this cluster, although its origin is a mirror by now.
        let isSavedTail = CopyGraph(of: image).edges(into: topic).allSatisfy { $0.kind == .unmirrored }
        self.init(alone: topic, in: image)
        origins = SchemaSources(in: image).withOrigins(topic).dropFirst().map { name in
            var origin = SchemaScope(alone: name, in: image)
            if isSavedTail { origin.linkedIDs = nil }
            return origin
        }
    }

    private init(alone topic: String, in image: MetadataImage) {
        let sources = SchemaSources(in: image)
        let setting = image.configValue(TopicSetting.schemaContext.name, of: .topic(topic))
        // A link with a prefix puts its source's schemas into a context of its own name.
        let mirror = sources.mirror(named: topic)
        let link = mirror.flatMap { image.link(named: $0.link) }
        let placed = link.flatMap { $0.prefix.isEmpty || !$0.parts.contains(.schemas) ? nil : ".\($0.name)" }
        self.init(topic: topic, contextSetting: setting ?? placed ?? "default")
        // After a takeover, this cluster's producers write to the topic too.
        isContextCertain = placed == nil ? setting != nil : mirror?.state != .writable
        prefixedLinks = image.links().filter { !$0.prefix.isEmpty }.map(\.name)
        hasForeignIDs = sources.hasForeignIDs(topic)
        guard let mirror, let ids = sources.awaitedIDs(of: topic) else { return }
        linkedIDs = LinkedIDs(of: mirror.link, fingerprint: ids.fingerprint) {
            ids.confirms($0.rawValue, in: $1.rawValue)
        }
    }
}

extension RegistryImage {
    /// The context that has the schema which a topic's records name by this id, by the rule of masks and erasures.
    ///
    /// - Parameter isLenient: Whether to trust the ids of an earlier release's link that no longer runs, and so has
    ///   compared none.
    /// - Returns: Nil unless the schema is known to be theirs.
    package func context(
        of id: SchemaID, in part: RecordPart, ofTopic topic: String, _ metadata: MetadataImage, isLenient: Bool
    ) -> ContextName? {
        var scope = SchemaScope(topic, in: metadata)
        if isLenient, let mirror = SchemaSources(in: metadata).mirror(named: topic),
            metadata.link(named: mirror.link)?.state != .active,
            case let ids = LinkedSchemaIDs(of: mirror.link, in: metadata), !ids.areSame, !ids.areDoubted
        {
            (scope.hasForeignIDs, scope.linkedIDs) = (LinkedSchemaIDs.isMarkedForeign(topic, in: metadata), nil)
        }
        return scope.context(of: id, in: part, self)
    }
}
