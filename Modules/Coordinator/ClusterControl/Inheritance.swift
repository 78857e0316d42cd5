// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Settings

/// Works out what a change of one topic means for the graph of copies: the edges to record and the copies to raise.
///
/// Afterwards every copy that the change concerns is protected at least like its origins.
/// - SeeAlso: docs/contributing/decisions/0047-graph-of-copies.md
struct Inheritance {
    /// The settings that can add an edge, or change what a copy has to inherit.
    static let settingNames =
        Protection.settingNames + [
            CopyOrigin.settingName, TopicSetting.deadLetterTopic.name, ForeignIDMarks.settingName,
        ]

    private let name: String
    /// With the change applied.
    private let image: MetadataImage
    private let graph: CopyGraph
    /// The new protection of each raised topic, and the origin of the last raise.
    private var raised: [String: (protection: Protection, origin: String)] = [:]
    private var newEntries: [String: [CopyOrigin]] = [:]

    /// The records that have to follow a change of the topic's settings, or its creation.
    ///
    /// - Parameters:
    ///   - old: The image before the change.
    ///   - new: The image after it. A new topic need not have its partitions there.
    static func records(
        after name: String, changedFrom old: MetadataImage, to new: MetadataImage
    ) throws(SettingError) -> [MetadataRecord] {
        var inheritance = Inheritance(name, in: new)
        try inheritance.checkOrigins(changedFrom: old)
        // A former dead-letter topic keeps its letters, and may have got them before edges were recorded.
        inheritance.spread(along: CopyGraph(of: old).edges(from: name) + inheritance.graph.edges(into: name))
        let masking = Set(inheritance.raised.keys).union([name]).sorted().flatMap {
            new.security.records(maskingReadsOf: $0, under: inheritance.protection(of: $0))
        }
        return try inheritance.records() + masking + ForeignIDMarks.records(after: name, in: new)
    }

    /// The records that keep the copies of a topic connected to its origins when it is deleted.
    static func records(bridging name: String, in image: MetadataImage) -> [MetadataRecord] {
        let graph = CopyGraph(of: image)
        let below = graph.edges(from: name)
        // Dead letters keep the header that names their first topic. Any other records are the origin's as a whole.
        let above = graph.edges(into: name).map {
            CopyOrigin($0.kind.isDeadLetters ? $0.kind : .derived, of: $0.origin)
        }
        return records(bridging: name, to: above, ofDeletedCopiesIn: image)
            + Dictionary(grouping: below, by: \.copy).sorted { $0.key < $1.key }.compactMap { copy, edges in
                guard image.topic(named: copy) != nil, !graph.isRecorded(.anyDeadLetters, in: copy) else { return nil }
                let added = (edges.map(\.entry) + above).filter { $0.topic != copy && !graph.isRecorded($0, in: copy) }
                guard !added.isEmpty else { return nil }
                let text = CopyOrigin.text(of: graph.entries(of: copy) + added)
                return .configSet(.topic(copy), name: CopyOrigin.settingName, value: text)
            }
    }

    /// A deleted copy that can be restored has its edges in its stored settings.
    private static func records(
        bridging name: String, to above: [CopyOrigin], ofDeletedCopiesIn image: MetadataImage
    ) -> [MetadataRecord] {
        guard !above.isEmpty, image.hasRetiredTiers else { return [] }
        return image.retiredTiers().compactMap { folder, old in
            guard let remains = old.remains else { return nil }
            let entries = CopyOrigin.list(remains.configs[CopyOrigin.settingName])
            let added = above.filter { $0.topic != remains.name && !entries.contains($0) }
            guard !added.isEmpty, entries.contains(where: { $0.topic == name }) else { return nil }
            var retirement = old
            retirement.remains?.configs[CopyOrigin.settingName] = CopyOrigin.text(of: entries + added)
            return .tierSet(folder, .retired(retirement))
        }
    }

    /// Whether a value is not stored. Tools write back the defaults that they have read.
    static func isUnset(_ setting: String, _ value: String) -> Bool {
        value.isEmpty
            && [Protection.classificationName, Protection.maskedFieldsName, CopyOrigin.settingName].contains(setting)
    }

    private init(_ name: String, in image: MetadataImage) {
        (self.name, self.image, graph) = (name, image, CopyGraph(of: image))
    }

    private func protection(of topic: String) -> Protection { raised[topic]?.protection ?? image.protection(of: topic) }

    private func edges(from topic: String) -> [CopyGraph.Edge] {
        graph.edges(from: topic) + graph.formerEdges(of: topic)
    }

    /// The topics from which a copy inherits along an edge: the origin, or those that had its name.
    private func origins(of edge: CopyGraph.Edge) -> [String] {
        [edge.origin] + graph.successors(of: edge.origin).filter { $0 != edge.copy }
    }

    /// What a copy gets from an origin. An application may give the records that it derives other keys, headers and
    /// fields, so those do not get the erasure subject. Nor does a topic of which only some records are dead letters.
    private func protection(of origin: String, along edge: CopyGraph.Edge) -> Protection {
        var passed = protection(of: origin)
        if edge.kind == .derived || edge.kind == .headers { passed.subject = .unnamed }
        return passed
    }

    /// Refuses what the change itself takes away. What the topic merely lacks, such as after a new edge, it inherits.
    private func checkOrigins(changedFrom old: MetadataImage) throws(SettingError) {
        for entry in CopyGraph(of: old).entries(of: name)
        where graph.isImplied(entry, in: name) && !graph.isRecorded(entry, in: name) {
            throw .protection(.edgeInUse(copy: name, edge: entry.description))
        }
        let own = protection(of: name)
        let weakened = own.weakenings(from: old.protection(of: name)).map(\.settingName)
        for edge in weakened.isEmpty ? [] : graph.edges(into: name) {
            for origin in origins(of: edge) {
                let lost = own.weakenings(from: protection(of: origin, along: edge))
                    .filter { weakened.contains($0.settingName) }
                guard lost.isEmpty else { throw .protection(.weakerThanOrigin(copy: name, origin: origin, lost)) }
            }
        }
    }

    /// Ends in spite of cycles, because a topic is visited again only after its protection has grown.
    private mutating func spread(along first: [CopyGraph.Edge]) {
        var (edges, next) = (first + self.edges(from: name), 0)
        var visited: Set<String> = [name]
        while next < edges.count {
            let edge = edges[next]
            next += 1
            guard image.topic(named: edge.copy) != nil else { continue }
            if !graph.isRecorded(edge.entry, in: edge.copy) { newEntries[edge.copy, default: []].append(edge.entry) }
            let present = protection(of: edge.copy)
            let joined = origins(of: edge).reduce(present) { $0.joined(with: protection(of: $1, along: edge)) }
            if joined != present { raised[edge.copy] = (joined, edge.origin) }
            // A copy that needs nothing may still have copies from before edges were recorded.
            let isNew = !joined.isEmpty && visited.insert(edge.copy).inserted
            if joined != present || isNew { edges += self.edges(from: edge.copy) }
        }
    }

    private func records() throws(SettingError) -> [MetadataRecord] {
        var records: [MetadataRecord] = []
        for topic in Set(newEntries.keys).union([name]).sorted() {
            let present = image.configValue(CopyOrigin.settingName, of: .topic(topic)) ?? ""
            let text = CopyOrigin.text(of: CopyOrigin.list(present) + (newEntries[topic] ?? []))
            guard text.utf8.count <= CopyOrigin.settingByteCountMax else {
                throw .protection(.tooManyOrigins(copy: topic))
            }
            if text != present { records.append(.configSet(.topic(topic), name: CopyOrigin.settingName, value: text)) }
        }
        for (topic, (protection, origin)) in raised.sorted(by: { $0.key < $1.key }) {
            let present = image.protection(of: topic)
            if protection.residency != present.residency {
                var own = image.ownConfigs(of: topic)
                own[Residency.settingName] = protection.residency.description
                if let problem = ResidencyCheck(image, topic: topic, own: own).problem {
                    throw .protection(.copyCannotObey(origin: origin, problem))
                }
            }
            let before = present.settings
            // A copy collects the masks of any number of origins, and each raise rewrites them.
            if protection.maskedFields != present.maskedFields,
                protection.maskedFields.reduce(0, { $0 + $1.utf8.count + 1 }) > CopyOrigin.settingByteCountMax,
                !present.maskedFields.isEmpty
            {
                throw .protection(.tooManyOrigins(copy: topic))
            }
            for (setting, value) in protection.settings.sorted(by: { $0.key < $1.key }) where before[setting] != value {
                records.append(.configSet(.topic(topic), name: setting, value: value))
            }
        }
        return records
    }
}

extension MetadataImage {
    /// The image after records that the controller has decided on it.
    func applying(_ records: [MetadataRecord]) -> MetadataImage {
        var image = self
        for record in records {
            do throws(ReplayError) { try image.replay(record) } catch {
                preconditionFailure("decided \(record), which does not follow: \(error)")
            }
        }
        return image
    }
}

extension [MetadataRecord] {
    /// Keeps only the last value of each topic's edges. A request for many topics with one dead-letter topic would
    /// otherwise write the growing list once for each of them.
    var withoutInterimEdges: [MetadataRecord] {
        var seen: Set<ConfigResource> = []
        return reversed().filter { record in
            guard case .configSet(let resource, CopyOrigin.settingName, _) = record else { return true }
            return seen.insert(resource).inserted
        }.reversed()
    }
}
