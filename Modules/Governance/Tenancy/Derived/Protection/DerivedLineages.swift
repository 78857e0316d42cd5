// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Settings

/// What derived topics are made from, and what becomes of them after a failover or a restore.
public struct DerivedLineages<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension DerivedLineages {
    public func lineage(of topic: String, in environment: String) throws -> DerivedLineage? {
        try find(DerivedLineage.self, OwnedTopic.id(environment, topic))
    }

    public func current(of derived: DerivedTopic) throws -> QueryLineage? {
        try find(DerivedLineage.self, derived.id)?.current
    }

    /// The columns that masked readers of the output do not get.
    public func maskedColumns(of derived: DerivedTopic) throws -> Set<String> {
        let mask = FieldMask(try find(OwnedTopic.self, derived.id)?.maskedFields ?? [])
        return Set(derived.definition.columns.map(\.name).filter { mask.hides(field: [$0]) })
    }

    public func warnings(of derived: DerivedTopic) throws -> [String] {
        guard derived.phase == .ready, let lineage = try find(DerivedLineage.self, derived.id),
            let output = try find(OwnedTopic.self, derived.id)
        else { return [] }
        var sources: [String: Protection] = [:]
        for origin in output.origins {
            let id = OwnedTopic.id(derived.environment, origin.topic)
            sources[origin.topic] = try find(OwnedTopic.self, id)?.protection
        }
        return try maskedSubjectWarnings(of: derived, lineage.current)
            + lineage.warnings(given: sources, subject: output.protection.subject)
    }

    private func maskedSubjectWarnings(of derived: DerivedTopic, _ query: QueryLineage) throws -> [String] {
        guard query.input.trace != nil,
            let input = try find(OwnedTopic.self, OwnedTopic.id(derived.environment, query.input.topic)),
            input.protection.mayMaskSubject,
            try rows.derived.right(of: derived.tenant, to: input, at: nil) == .readMasked
        else { return [] }
        return [
            "The masked grant can hide whom a record of \(input.name) is about. Erasures then leave its derived records "
                + "in place, and their certificates have a gap. A full grant avoids that."
        ]
    }
}

extension DerivedLineages<Draft> {
    /// Leaves room within the largest record of the portal's table.
    private static let byteCountMax = 400_000

    /// Adds the query with which a derived topic is created or edited.
    public mutating func record(_ query: QueryLineage, of derived: DerivedTopic) throws {
        var lineage = DerivedLineage(of: derived.topic, in: derived.environment, query)
        // An output that has yet to be created has no records of earlier queries.
        if try find(OwnedTopic.self, derived.id)?.topicID != nil, let known = try find(DerivedLineage.self, derived.id)
        {
            lineage = known
            lineage.queries = known.queries.filter { $0 != query } + [query]
        }
        try store(lineage)
    }

    /// Replaces the lineage of the present query by one for wider columns, which also covers the earlier records.
    /// What the query writes into headers and keys stays the same.
    mutating func widenCurrent(of derived: DerivedTopic, to wider: QueryLineage) throws {
        guard var lineage = try find(DerivedLineage.self, derived.id) else {
            throw TenancyRefusal.notFound("lineage", name: derived.topic)
        }
        var query = lineage.queries.removeLast()
        // A new field can take the name of a lookup's column, whose masks and subject would then be misplaced.
        let sources = Dictionary(wider.columns.map { ($0.name, Set($0.sources)) }) { $1 }
        if let moved = query.columns.first(where: { sources[$0.name]?.isSuperset(of: $0.sources) != true }) {
            throw TenancyRefusal.conflict(.outdated, "the column '\(moved.name)' would come from other fields")
        }
        for index in query.sources.indices { query.sources[index].schema = wider.sources[index].schema }
        query.columns = wider.columns
        query.usedFields = wider.usedFields
        query.conditionFields = wider.conditionFields
        query.equalities = wider.equalities
        lineage.queries = lineage.queries.filter { $0 != query } + [query]
        try store(lineage)
    }

    private mutating func store(_ lineage: DerivedLineage) throws {
        guard lineage.queries.reduce(0, { $0 + $1.byteCount }) <= Self.byteCountMax else {
            throw TenancyRefusal.conflict(
                .limitReached,
                "the queries of '\(lineage.topic)' use too many fields to keep their lineage: select fewer columns, "
                    + "or create a new derived topic")
        }
        put(lineage)
    }

    /// Notes the subject that the portal has given an output.
    public mutating func note(_ subject: ErasureSubject, of id: String) throws {
        guard var lineage = try find(DerivedLineage.self, id), lineage.subjects.last != "\(subject)" else { return }
        // The brokers themselves report an output without a subject.
        lineage.subjectSetAt = lineage.subjects.isEmpty ? nil : now
        lineage.subjects = lineage.subjects.filter { $0 != "\(subject)" } + ["\(subject)"]
        put(lineage)
    }

    /// Notes that the present query reads CloudEvents, whose attributes need more masks than other fields.
    public mutating func noteEvents(of derived: DerivedTopic) throws {
        guard try find(DerivedTopic.self, derived.id)?.revision == derived.revision,
            var lineage = try find(DerivedLineage.self, derived.id), lineage.current.input.hasEvents != true
        else { return }
        var query = lineage.queries.removeLast()
        query.sources[0].hasEvents = true
        lineage.queries.removeAll { $0 == query }
        lineage.queries.append(query)
        put(lineage)
    }

    /// Holds back the derived topics that read or write a topic whose mirror has taken over, until they are paused.
    mutating func noteTakeover(of topic: OwnedTopic) throws {
        let writers = [try draft.derived.writer(of: topic.name, in: topic.environment)].compactMap(\.self)
        for derived in try draft.derived.readers(of: topic.name, in: topic.environment) + writers {
            guard var lineage = try find(DerivedLineage.self, derived.id) else { continue }
            lineage.life = ""
            put(lineage)
        }
    }

    /// Pauses a derived topic whose cluster has another life. Links and snapshots copy the offsets and the output at
    /// different moments, so only its team can choose between missing records and repeated ones.
    public mutating func pause(_ id: String, unlessIn life: String) throws {
        guard var lineage = try find(DerivedLineage.self, id), lineage.life != life,
            var derived = try find(DerivedTopic.self, id)
        else { return }
        lineage.life = life
        put(lineage)
        derived.isPaused = true
        derived.revision += 1
        // The new cluster may lack its key and its schema.
        derived.prepareAgain()
        put(derived)
        try draft.notices.announce(
            Notice(
                .derivedStopped, key: "derived/recovered/\(id)", to: .admins(of: derived.tenant), about: derived.topic,
                text: "\(derived.topic) is paused after a failover or a restore, because its last records may be "
                    + "missing. Replay it from a time before the incident, or resume it as it is.",
                path: "/teams/\(derived.tenant)/derived-topics/\(derived.name)?environment=\(derived.environment)"))
    }
}
