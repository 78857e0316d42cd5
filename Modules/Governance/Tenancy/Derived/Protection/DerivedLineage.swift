// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Settings

/// All queries that have filled a derived topic's output. Later masks and erasures need it for as long as the records
/// exist, so it outlasts the `DerivedTopic`.
///
/// - SeeAlso: docs/guides/derived-topics.md
public struct DerivedLineage: Row, Hashable {
    public static let kind = "derived-lineage"
    public static let headerSubject = ErasureSubject.stampHeader

    public var environment, topic: String
    /// Never empty. The last is the present one.
    public var queries: [QueryLineage]
    /// The life of the cluster in which the committed offsets are known to match the output; empty after a takeover.
    public var life: String
    /// The erasure subjects that the portal has given the output, the latest last. Any other is its team's choice.
    public var subjects: [String] = []
    /// When the portal last replaced one of them.
    public var subjectSetAt: Timestamp?

    public init(of topic: String, in environment: String, _ query: QueryLineage) {
        self.environment = environment
        self.topic = topic
        queries = [query]
        life = query.life
    }

    public var id: String { OwnedTopic.id(environment, topic) }
    public var deadLetterTopic: String { topic + DerivedTopic.deadLetterSuffix }
    /// Nil unless it is an aggregate's.
    public var stateTopic: String? { current.grouping == nil ? nil : topic + DerivedTopic.stateSuffix }
    public var current: QueryLineage { queries[queries.count - 1] }
    public var sourceTopics: [String] { Set(queries.flatMap(\.sources).map(\.topic)).sorted() }

    /// The subject by which erasures find most of the sources' people in the output; nil if there is none.
    ///
    /// - Parameter sources: The protection of those that exist, by name.
    public func bestSubject(given sources: [String: Protection]) -> ErasureSubject? {
        guard current.grouping == nil else {
            // Without a subject, the brokers would count each record of an anonymous aggregate as not looked at.
            return hasPersonalGroups || sources.values.contains { $0.subject != .unnamed } ? Self.headerSubject : nil
        }
        let hasHeaders = queries.contains { $0.sources.contains { $0.trace != nil } }
        if hasHeaders, sourcesWithoutHeader(among: sources).isEmpty { return Self.headerSubject }
        return subjectInValues(of: sources) ?? (hasHeaders ? Self.headerSubject : nil)
    }

    /// The sources whose people an erasure may miss in an output with this subject, sorted.
    public func untracedSources(among sources: [String: Protection], by own: ErasureSubject) -> [String] {
        guard current.grouping == nil else { return untracedSources(ofGroupsAmong: sources) }
        guard own != Self.headerSubject else { return sourcesWithoutHeader(among: sources) }
        guard !isChosenByTeam(own), own != subjectInValues(of: sources) else { return [] }
        return sourceTopics.filter { sources[$0]?.subject ?? .unnamed != .unnamed }
    }

    public func isChosenByTeam(_ own: ErasureSubject) -> Bool {
        own != .unnamed && !subjects.contains("\(own)")
    }

    /// What the team has to know about the reach of masks and erasures, as sentences.
    public func warnings(given sources: [String: Protection], subject own: ErasureSubject) -> [String] {
        let gaps = untracedSources(among: sources, by: own).map { source in
            "Erasures in \(source) cannot tell whom each record of \(topic) is about, so their certificates have a "
                + "gap. \(remedy(for: source, given: sources))"
        }
        return gaps + current.warnings(given: sources)
    }

    private func remedy(for source: String, given sources: [String: Protection]) -> String {
        guard current.grouping == nil else {
            return "If no group identifies a person, save the query again with --anonymous. Otherwise delete it with "
                + "its topics, and create it again with the subject of \(source) in GROUP BY."
        }
        return sources[source]?.subject == .key
            ? "Give \(source) a subject such as field:id, and create the derived topic with a join on that field."
            : "Create the derived topic with the subject of \(source) as an unchanged column, or join on it."
    }

    private func sourcesWithoutHeader(among sources: [String: Protection]) -> [String] {
        let lacking = queries.flatMap(\.sources).filter { source in
            guard let subject = sources[source.topic]?.subject, subject != .unnamed else { return false }
            return source.trace?.subject != "\(subject)"
        }
        return Set(lacking.map(\.topic)).sorted()
    }

    /// Unlike a header, a key or a column also serves a subject that a source has got after the records were written.
    func subjectInValues(of sources: [String: Protection]) -> ErasureSubject? {
        var choices: Set<Set<ErasureSubject>> = []
        for query in queries {
            var places: Set<ErasureSubject> = []
            for (index, source) in query.sources.enumerated() {
                guard let protection = sources[source.topic], protection.subject != .unnamed else { continue }
                guard let own = SubjectSearch(for: index, under: protection, in: query).places else { return nil }
                places.formUnion(own)
            }
            choices.insert(places)
        }
        // A column of one query may name somebody else in the records of another.
        guard choices.count == 1, let places = choices.first else { return nil }
        guard places.count > 1 else { return places.first }
        let columns = places.compactMap { if case .field(let name) = $0 { name } else { String?.none } }
        return columns.count == places.count ? .field(columns.sorted().joined(separator: ",")) : nil
    }
}
