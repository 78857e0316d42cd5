// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import SchemaRegistry

/// Where the schema ids of a topic's records are looked up.
package struct SchemaScope: Hashable, Sendable {
    package var topic: String
    package var context: ContextName
    /// For a topic that holds copies, such as dead letters: the scopes of the topics that its records come from.
    package var origins: [SchemaScope]
    /// Whether the records carry the ids of another cluster's registry, which may stand for other schemas in this one.
    package var hasForeignIDs = false
    /// For a mirror, whose records can arrive before its link has compared their ids.
    package var linkedIDs: LinkedIDs?
    /// For a reader of a mirror that does not wait for the link, as a broker does: an unknown id may yet get a schema.
    package var mayLackSchemas = false
    /// Whether `context` is known to be the producers'. If not, they may have chosen another by the registry's URL.
    package var isContextCertain = false
    /// Whether the producers may also have chosen a context whose name extends that of `context`, such as `.west.eu`.
    /// A link with a prefix puts its source's other contexts there.
    private var includesInnerContexts = false
    /// The links that keep another cluster's subjects in contexts of their names. Those describe its topics.
    package var prefixedLinks: [String] = []

    package init(topic: String, context: ContextName = .default, origins: [SchemaScope] = []) {
        (self.topic, self.context, self.origins) = (topic, context, origins)
    }

    /// - Parameter setting: The topic's `confluent.schema.validation.context.name`.
    package init(topic: String, contextSetting setting: String, origins: [SchemaScope] = []) {
        self.init(topic: topic, context: setting == "default" ? .default : ContextName(setting), origins: origins)
        (isContextCertain, includesInnerContexts) = (true, setting.hasPrefix("."))
    }
}

/// The ids that a link has found to mean the same schemas here as at its source.
package struct LinkedIDs: Hashable, Sendable {
    package let link: String
    private let fingerprint: Int64
    fileprivate let contains: @Sendable (SchemaID, ContextName) -> Bool

    /// - Parameter fingerprint: Differs whenever the answers of `contains` do.
    package init(of link: String, fingerprint: Int64, contains: @escaping @Sendable (SchemaID, ContextName) -> Bool) {
        (self.link, self.fingerprint, self.contains) = (link, fingerprint, contains)
    }

    package static func == (left: Self, right: Self) -> Bool {
        left.link == right.link && left.fingerprint == right.fingerprint
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(fingerprint) }
}

extension SchemaScope {
    /// The links that may still bring schemas for the topic's records, sorted.
    package var awaitedLinks: [String] { Set(withOrigins.compactMap(\.linkedIDs?.link)).sorted() }

    /// Whether the topic or one of its origins has foreign ids.
    package var distrustsIDs: Bool { withOrigins.contains(where: \.hasForeignIDs) }

    /// The context that has the schema which a record names by this id; nil unless that is certain.
    package func context(of id: SchemaID, in part: RecordPart, _ image: RegistryImage) -> ContextName? {
        (try? versions(tagged: .id(id), of: part, in: image))?.first?.subject.context
    }

    /// The versions that hold the schema which a record names. They all have one definition, and are never none.
    ///
    /// Each context counts its own ids, and the wrong schema would show a masked value under another name. So the
    /// topic's own subjects come first, and an id that could mean two schemas is undecodable.
    func versions(
        tagged tag: SchemaTag, of part: RecordPart, in image: RegistryImage
    ) throws(SubjectReader.Gap) -> [SchemaVersion] {
        func versions(in context: ContextName) -> [SchemaVersion] {
            switch tag {
            case .id(let id): image.versions(withID: id, in: context)
            case .guid(let guid): image.versions(withGUID: guid).filter { $0.subject.context == context }
            }
        }
        func versions(under subjects: [SubjectName]) -> [SchemaVersion] {
            subjects.flatMap { subject in versions(in: subject.context).filter { $0.subject == subject } }
        }
        let scopes = withOrigins
        // A GUID follows from the schema's text, so it means the same in every registry.
        if case .id = tag, distrustsIDs { throw .missingSchema(tag, part) }
        // An alias or an association must not choose another context, since that needs fewer rights than the setting.
        func own(_ scope: SchemaScope) -> [SchemaVersion] {
            versions(under: scope.subjects(of: part, in: image).filter { $0.context == scope.context })
        }
        var found = scopes.flatMap(own)
        let isOwn = !found.isEmpty
        if found.isEmpty { found = Set(scopes.map(\.context)).sorted().flatMap(versions(in:)) }
        if found.isEmpty {
            // A client can choose a context by the registry's URL, without the topic knowing.
            let elsewhere = image.contexts.flatMap { context in scopes.map { $0.subject(of: part, in: context) } }
            found = versions(under: elsewhere + scopes.flatMap { $0.subjects(of: part, in: image) })
        }
        if found.isEmpty, case .guid(let guid) = tag { found = image.versions(withGUID: guid) }
        guard !found.isEmpty else { throw .missingSchema(tag, part) }
        if case .id(let id) = tag, case let linked = scopes.compactMap(\.linkedIDs), !linked.isEmpty {
            let isConfirmed = linked.contains { ids in found.contains { ids.contains(id, $0.subject.context) } }
            // A copy can also hold records that were written in this cluster.
            let isLocal = linkedIDs == nil && scopes.contains { $0.linkedIDs == nil && !own($0).isEmpty }
            guard isConfirmed || isLocal else { throw .missingSchema(tag, part) }
        }
        // A producer may register under the topic's subject, and must not choose how others' records are read.
        if case .id(let id) = tag {
            found += scopes.flatMap { scope in
                scope.rivalContexts(in: image).flatMap { image.versions(withID: id, in: $0) }
                    .filter { !isOwn || scope.mayDescribe(part, under: $0.subject) }
            }
        }
        guard Self.areOneSchema(found, in: image) else { throw .undecodable }
        return found
    }

    /// The same text is another schema in a context where its references lead to other texts.
    private static func areOneSchema(_ versions: [SchemaVersion], in image: RegistryImage) -> Bool {
        var (pending, seen) = (versions.map { (versions[0], $0) }, Set<[VersionKey]>())
        while let (one, other) = pending.popLast() {
            guard one !== other, seen.insert([one.key, other.key]).inserted else { continue }
            guard one.guid == other.guid, one.definition == other.definition else { return false }
            for (left, right) in zip(one.referencedKeys, other.referencedKeys) where left != right {
                guard let left = image.version(left, includingDeleted: true),
                    let right = image.version(right, includingDeleted: true)
                else { return false }
                pending.append((left, right))
            }
        }
        return true
    }

    /// Whether an id for which `versions` finds nothing may yet stand for a schema, which the broker cannot choose.
    func mayHaveSchema(tagged tag: SchemaTag, in image: RegistryImage) -> Bool {
        guard case .id(let id) = tag, !Inspection.isImplausible(tag) else { return false }
        return distrustsIDs || mayLackSchemas
            || image.contexts.contains { !image.versions(withID: id, in: $0).isEmpty }
    }

    /// Whether the registry has a subject for this part of the topic's records.
    func hasSubject(for part: RecordPart, in image: RegistryImage) -> Bool {
        guard !distrustsIDs else { return false }
        return withOrigins.flatMap { $0.subjects(of: part, in: image) }.contains {
            !image.versions(of: $0, includingDeleted: true).isEmpty
        }
    }

    /// Whether the schema of a key's tag is only under subjects that are named after other topics, or after values.
    func isOfOtherTopics(keyTag tag: SchemaTag, in image: RegistryImage) -> Bool {
        let (topics, own) = (withOrigins.map(\.topic), withOrigins.flatMap { $0.subjects(of: .key, in: image) })
        let holders = ((try? versions(tagged: tag, of: .key, in: image)) ?? []).map(\.subject)
        return !holders.contains { own.contains($0) || $0.topic() == $0.name || $0.describesKeys(ofAny: topics) }
    }

    /// All versions that may describe this part of the topic's records, soft-deleted ones included.
    func versionsInAnyContext(of part: RecordPart, in image: RegistryImage) -> [SchemaVersion] {
        Set(subjects(of: part, in: image) + image.contexts.map { subject(of: part, in: $0) }).sorted()
            .flatMap { image.versions(of: $0, includingDeleted: true) }
    }

    /// The latest version of the topic's own subject, if it can read records without an id.
    ///
    /// Avro cannot: its bytes have neither names nor numbers, so another version would misname a value.
    /// The records of a copy may be of any origin.
    func latestTag(of part: RecordPart, in image: RegistryImage) -> SchemaTag? {
        guard origins.isEmpty, !hasForeignIDs,
            let latest = subjects(of: part, in: image).filter({ $0.context == context })
                .compactMap({ image.version(VersionKey($0, SchemaVersion.latest)) }).first,
            latest.definition.format != .avro
        else { return nil }
        return .guid(latest.guid)
    }

    /// All versions of the topic's own subjects. The registry also keeps those that were deleted softly.
    package func ownVersions(in image: RegistryImage) -> [SchemaVersion] {
        RecordPart.allCases.flatMap { subjects(of: $0, in: image) }
            .flatMap { image.versions(of: $0, includingDeleted: true) }
    }

    private var withOrigins: [SchemaScope] { [self] + origins.flatMap(\.withOrigins) }

    private func subjects(of part: RecordPart, in image: RegistryImage) -> [SubjectName] {
        let associated = image.associations(ofTopic: topic).filter { $0.part == part }.map(\.subject)
        return (associated + [subject(of: part, in: context)]).map(image.resolvingAlias)
    }

    /// The contexts that the topic's producers may use without the topic knowing.
    private func rivalContexts(in image: RegistryImage) -> [ContextName] {
        image.contexts.filter { other in
            includesInnerContexts && other.rawValue.hasPrefix("\(context.rawValue).")
                || !isContextCertain && !prefixedLinks.contains { "\(other.rawValue).".hasPrefix(".\($0).") }
        }
    }

    /// The record-name strategies choose any name, so only a subject for another topic or part is ruled out.
    private func mayDescribe(_ part: RecordPart, under subject: SubjectName) -> Bool {
        subject.topic() == subject.name || subject == self.subject(of: part, in: subject.context)
    }

    private func subject(of part: RecordPart, in context: ContextName) -> SubjectName {
        SubjectName(part.subject(of: topic).rawValue, in: context)
    }
}
