// SPDX-License-Identifier: Apache-2.0

internal import LakeRows
package import SchemaRegistry
package import Settings
package import Tenancy

/// The settings that the topics of a derived topic need. The portal adds them, and a worker writes nothing
/// while one is missing. The controller passes on the rest along the edges.
///
/// - SeeAlso: docs/guides/derived-topics.md
package struct OutputProtection: Sendable {
    /// The masks of the output that follow from the lineage of its columns, sorted.
    package private(set) var masks: [String] = []
    /// The protection of the sources that still count, by name.
    package let sources: [String: Protection]
    /// The protection of each input, with the masks that its schemas add.
    package private(set) var inputs: [Protection] = []
    /// The masked or encrypted fields that the present query reads although it is an aggregate, as `TOPIC:FIELD`.
    package private(set) var barredFields: [String] = []
    private let lineage: DerivedLineage
    private let topics: [String: ProtectedTopic]
    private let isRunning: Bool

    /// - Parameters:
    ///   - topics: Those of `topicNames(of:)` that exist.
    ///   - bridged: What reaches the sources past deleted topics. Only the portal looks for that.
    ///   - isRunning: False once the derived topic is deleted. Its team can then remove an origin like any other.
    package init(
        of lineage: DerivedLineage, given topics: [String: ProtectedTopic], bridged: BridgedSources? = nil,
        _ registry: RegistryImage, isRunning: Bool
    ) throws {
        self.lineage = lineage
        self.topics = topics
        self.isRunning = isRunning
        let read = isRunning ? lineage.current.sources.map(\.topic) : []
        let origins = read + (topics[lineage.topic]?.origins.map(\.topic) ?? [])
        let counted = topics.filter { origins.contains($0.key) }
        sources = counted.mapValues(\.protection)
        var all: Set<String> = []
        for query in lineage.queries {
            let hidden = try Self.sourceMasks(of: query, counted, registry)
            all.formUnion(Self.masks(of: query, hidden))
            if let bridged { all.formUnion(try Self.masks(of: query, given: bridged.topics, registry)) }
            inputs = query.inputs.indices.map { hidden[$0]?.protection ?? Protection() }
            guard query.grouping != nil else { continue }
            let encrypted = try query.sources.map {
                try counted[$0.topic]?.encryptedFields(as: $0.topic, in: registry) ?? []
            }
            barredFields = query.usedFields.filter { field in
                // The current state of a change stream has the fields of `after`.
                let path = field.path.map(ColumnName.field)
                return hidden[field.source]?.bars(field) == true
                    || encrypted[field.source].contains {
                        $0.place.isWithin(path) || $0.place.isWithin(["after"] + path)
                    }
            }.map { "\($0.topic):\($0.name)" }
        }
        masks = all.sorted()
    }

    package static func topicNames(of lineage: DerivedLineage) -> [String] {
        [lineage.topic, lineage.deadLetterTopic] + lineage.sourceTopics + [lineage.stateTopic].compactMap(\.self)
    }

    /// The subject that the output should have; nil if there is none, or its team has chosen one.
    package var subject: ErasureSubject? {
        guard let own = topics[lineage.topic]?.protection.subject, !sources.isEmpty else { return nil }
        return lineage.isChosenByTeam(own) ? nil : lineage.bestSubject(given: sources)
    }

    /// The values to set, or to append where the setting is a list. Empty if all topics are protected.
    package var additions: [(topic: String, settings: [String: String])] {
        let query = lineage.current
        let origins = query.sources.map { CopyOrigin(.derived, of: $0.topic) }
        let output = missing(in: lineage.topic, origins: origins, masks: masks, subject: subject)
        // A letter is an input record, and has nothing of a lookup.
        let letters = missing(
            in: lineage.deadLetterTopic, origins: query.inputs.map { CopyOrigin(.deadLetters, of: $0.topic) },
            masks: masks.filter { $0 == QueryLineage.subjectHeader }, subject: letterSubject)
        var all = [(lineage.topic, output), (lineage.deadLetterTopic, letters)]
        if let name = lineage.stateTopic {
            // A worker restores the output from the states, so an erasure in the output has to reach them too. No
            // other mask would match the names of their members.
            let state = missing(
                in: name, origins: origins + [CopyOrigin(.derived, of: lineage.topic)], masks: ["*"],
                subject: lineage.bestSubject(given: sources))
            all.append((name, state))
        }
        return all.filter { !$0.1.isEmpty }
    }

    /// The header also tells an erasure when a mask has taken the subject out of a letter.
    private var letterSubject: ErasureSubject? {
        let personal = zip(lineage.current.inputs, inputs).filter { $1.subject != .unnamed }
        let hasHeaders = personal.allSatisfy { input, protection in
            lineage.queries.flatMap(\.inputs).allSatisfy {
                $0.topic != input.topic || $0.trace?.subject == "\(protection.subject)"
            }
        }
        return personal.first.map { hasHeaders ? DerivedLineage.headerSubject : $1.subject }
    }

    private func missing(in name: String, origins: [CopyOrigin], masks: [String], subject: ErasureSubject?)
        -> [String: String]
    {
        // A later topic of the same name has nothing to do with a deleted query.
        guard let topic = topics[name], isRunning || !topic.origins.isEmpty else { return [:] }
        let present = topic.protection
        return [
            CopyOrigin.settingName: CopyOrigin.text(of: origins.filter { isRunning && !topic.origins.contains($0) }),
            Protection.maskedFieldsName: masks.filter { !present.maskedFields.contains($0) }.joined(separator: ","),
            Protection.subjectName: subject == present.subject ? "" : subject?.description ?? "",
        ].filter { !$0.value.isEmpty }
    }

    static func masks(of query: QueryLineage, given topics: [String: ProtectedTopic], _ registry: RegistryImage) throws
        -> [String]
    {
        masks(of: query, try sourceMasks(of: query, topics, registry))
    }

    private static func sourceMasks(
        of query: QueryLineage, _ topics: [String: ProtectedTopic], _ registry: RegistryImage
    ) throws -> [SourceMasks?] {
        try query.sources.enumerated().map { index, source in
            try topics[source.topic].map {
                try SourceMasks(of: source, isInput: query.isInput(index), $0, in: registry)
            }
        }
    }

    private static func masks(of query: QueryLineage, _ sources: [SourceMasks?]) -> [String] {
        query.columns.flatMap { masks(of: $0, sources) } + headerMasks(of: query, sources)
    }

    private static func masks(of column: QueryLineage.Column, _ sources: [SourceMasks?]) -> [String] {
        let own = column.sources.flatMap { sources[$0.source]?.hiddenParts(of: $0, isCautious: true) ?? [] }
        // A lookup's table has already lost the keys and entries that its masks hide.
        let revealed = column.equated.flatMap {
            sources[$0.source]?.hiddenParts(of: $0, isCautious: sources[$0.source]?.isInput == true) ?? []
        }
        // Only an unchanged struct still has its masked fields in their places.
        let isUnchanged = column.copyOf.map { column.sources == [$0] } ?? false
        guard revealed.isEmpty, own.isEmpty || isUnchanged, own != [[]] else { return entries(for: [column.name]) }
        return own.flatMap { entries(for: [column.name] + $0) }
            + column.sources.flatMap { sources[$0.source]?.shortenedMasks(for: $0) ?? [] }
    }

    /// Plain JSON has the names of the records' fields, where Avro has those of their columns. The first name may be
    /// either, because the query may have chosen it.
    private static func entries(for path: [String]) -> [String] {
        let fields = path.map(ColumnName.field)
        return [path, fields, [path[0]] + fields.dropFirst()].map(FieldMask.entry)
    }

    private static func headerMasks(of query: QueryLineage, _ sources: [SourceMasks?]) -> [String] {
        // An aggregate copies no key, and has always had stamps.
        guard query.grouping == nil else { return [] }
        let input = sources[0]
        let hidesKey = input.map { !$0.isEmpty && !$0.showsKeys } ?? false
        let hidesSubject = zip(query.sources, sources).contains { source, own in
            guard let trace = source.trace else { return false }
            // The subject may be an attribute that repeats a masked value.
            let mayBeAttribute = trace.inInput.contains { $0 != "key" }
            if mayBeAttribute, let input, !input.isEmpty, input.hasEvents { return true }
            // A header that repeats a masked column is blanked with that column.
            return trace.inInput.contains { $0 == "key" ? hidesKey : input?.protection.mayMask($0) == true }
                || trace.subject != "key" && own?.protection.mayMask(trace.subject) == true
        }
        return (hidesSubject ? [QueryLineage.subjectHeader] : [])
            + (hidesKey && query.keepsKey ? [QueryLineage.keyHeader] : [])
    }
}
