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

    /// Those of the queries that have one of these topics as their output or their state topic, each once.
    public func lineages(writing topics: [String], in environment: String) throws -> [DerivedLineage] {
        var seen: Set<String> = []
        return try topics.flatMap {
            [try lineage(of: $0, in: environment), try lineage(ofStateTopic: $0, in: environment)]
        }
        .compactMap(\.self).filter { seen.insert($0.id).inserted }
    }

    /// The lineage of the aggregate that keeps or has kept its groups in this topic.
    private func lineage(ofStateTopic topic: String, in environment: String) throws -> DerivedLineage? {
        guard topic.hasSuffix(DerivedTopic.stateSuffix) else { return nil }
        let found = try lineage(of: String(topic.dropLast(DerivedTopic.stateSuffix.count)), in: environment)
        return found?.stateTopic == nil ? nil : found
    }

    /// Refuses to open a state topic, which has the groups that HAVING hides, and values that no column shows.
    func requireNoState(_ topic: OwnedTopic) throws {
        // A later topic of the same name has nothing to do with a deleted query.
        guard let lineage = try lineage(ofStateTopic: topic.name, in: topic.environment),
            try !topic.origins.isEmpty || find(DerivedTopic.self, lineage.id) != nil
        else { return }
        throw TenancyRefusal.conflict(
            .protected, "topic '\(topic.name)' has the internal state of an aggregate: use '\(lineage.topic)'")
    }

    /// Where the key or the fields of a query's output name the people of its stamps; nil if they may not.
    public func valueSubject(of topic: String, in environment: String, below: Set<String> = []) throws
        -> ErasureSubject?
    {
        guard !below.contains(topic), let lineage = try lineage(of: topic, in: environment),
            let output = try find(OwnedTopic.self, lineage.id), !output.origins.isEmpty
        else { return nil }
        var sources = try protections(ofOriginsOf: output)
        if let grouping = lineage.current.grouping {
            guard lineage.untracedSources(ofGroupsAmong: sources).isEmpty else { return nil }
            let names = grouping.subjectPlaces.map { grouping.keys[$0].name }
            return names.isEmpty ? .unnamed : .field(names.joined(separator: ","))
        }
        for (name, protection) in sources {
            // Even a masked column has the real values.
            sources[name] = Protection(subject: protection.subject)
            guard protection.subject == .stampHeader,
                let subject = try valueSubject(of: name, in: environment, below: below.union([topic]))
            else { continue }
            sources[name]?.subject = subject
        }
        return lineage.subjectInValues(of: sources)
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
        return try maskedSubjectWarnings(of: derived, lineage.current)
            + lineage.warnings(given: protections(ofOriginsOf: output), subject: output.protection.subject)
    }

    /// Those of the origins that exist, by name.
    private func protections(ofOriginsOf output: OwnedTopic) throws -> [String: Protection] {
        var sources: [String: Protection] = [:]
        for origin in output.origins {
            let id = OwnedTopic.id(output.environment, origin.topic)
            sources[origin.topic] = try find(OwnedTopic.self, id)?.protection
        }
        return sources
    }

    /// The inputs whose subjects the team's masked grant can hide from the query.
    public func inputsWithHiddenSubjects(of derived: DerivedTopic) throws -> [String] {
        try derived.definition.inputs.map(\.topic).filter { name in
            guard let input = try find(OwnedTopic.self, OwnedTopic.id(derived.environment, name)),
                input.protection.subject != .unnamed, input.protection.mayMaskSubject
            else { return false }
            return try rows.derived.right(of: derived.tenant, to: input, at: nil) == .readMasked
        }
    }

    private func maskedSubjectWarnings(of derived: DerivedTopic, _ query: QueryLineage) throws -> [String] {
        let traced = query.inputs.filter { $0.trace != nil }.map(\.topic)
        let records = query.grouping == nil ? "derived records" : "dead letters"
        return try inputsWithHiddenSubjects(of: derived).filter(traced.contains).map {
            "The masked grant can hide whom a record of \($0) is about. Erasures then leave its \(records) in place, "
                + "and their certificates have a gap. A full grant avoids that."
        }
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
            try Self.requireSameStamps(in: query, as: known.current)
            lineage = known
            lineage.queries = known.queries.filter { $0 != query } + [query]
        }
        try store(lineage)
    }

    /// A new run writes tombstones for the keys of the last one, and reads their people by the new query's places.
    private static func requireSameStamps(in query: QueryLineage, as former: QueryLineage) throws {
        guard let grouping = former.grouping, !grouping.subjectPlaces.isEmpty,
            query.grouping?.subjectPlaces != grouping.subjectPlaces
        else { return }
        let names = listing(grouping.subjectPlaces.map { "'\(grouping.keys[$0].name)'" })
        throw DerivedTopics<Draft>.refusal(
            "has to keep the erasure subject (\(names)) at its place in the key, by which erasures find the output's "
                + "records: create another derived topic")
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
        for (place, key) in (wider.grouping?.keys ?? []).enumerated() {
            query.grouping?.keys[place].needsHeader = key.needsHeader
        }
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

    /// Stops an aggregate while it reads masked fields, unless an edit has replaced the query that they were found in.
    public mutating func note(maskedFields: [String], in query: QueryLineage, of id: String) throws {
        guard var derived = try find(DerivedTopic.self, id), derived.maskedFields ?? [] != maskedFields,
            try current(of: derived) == query
        else { return }
        derived.maskedFields = maskedFields.isEmpty ? nil : maskedFields
        put(derived)
    }

    /// Notes that inputs of the present query have CloudEvents, whose attributes need more masks than other fields.
    public mutating func noteEvents(in inputs: Set<Int>, of derived: DerivedTopic) throws {
        guard try find(DerivedTopic.self, derived.id)?.revision == derived.revision,
            var lineage = try find(DerivedLineage.self, derived.id)
        else { return }
        var query = lineage.current
        for index in inputs { query.sources[index].hasEvents = true }
        guard query != lineage.queries.removeLast() else { return }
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
    ///
    /// An aggregate goes on. Its offsets are in its state, and its worker compares all rows with the output.
    public mutating func pause(_ id: String, unlessIn life: String) throws {
        guard var lineage = try find(DerivedLineage.self, id), lineage.life != life,
            var derived = try find(DerivedTopic.self, id)
        else { return }
        lineage.life = life
        put(lineage)
        if derived.definition.aggregate == nil { derived.isPaused = true }
        derived.revision += 1
        // The new cluster may lack its key and its schema.
        derived.prepareAgain()
        put(derived)
        guard derived.definition.aggregate == nil else { return }
        try draft.notices.announce(
            Notice(
                .derivedStopped, key: "derived/recovered/\(id)", to: .admins(of: derived.tenant), about: derived.topic,
                text: "\(derived.topic) is paused after a failover or a restore, because its last records may be "
                    + "missing. Replay it from a time before the incident, or resume it as it is.",
                path: "/teams/\(derived.tenant)/derived-topics/\(derived.name)?environment=\(derived.environment)"))
    }
}
