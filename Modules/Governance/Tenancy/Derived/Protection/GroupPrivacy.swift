// SPDX-License-Identifier: Apache-2.0

package import Settings
internal import Text

/// Follows the erasure subjects of an aggregate's sources into its groups.
package struct GroupPrivacy {
    /// A source that has a subject.
    private struct People {
        let index: Int
        let topic: String
        let subject: ErasureSubject
        /// The fields that name its people, as `GroupPrivacy.plain` writes them.
        let paths: [[String]]
    }

    /// A subject's path may leave these out.
    private static let envelopes: Set = ["data", "payload", "before", "after"]
    /// The metadata columns that may have a record's subject, wherever that is.
    private static let carriers: Set = [
        "_key", "_key_bytes", "_key_hash", "_headers", "_value", "_value_bytes", "_rest", "_error", "_subject_hashes",
    ]

    private let query: QueryLineage
    private let grouping: Grouping
    private let sources: [People]

    /// Nil unless the query is an aggregate.
    ///
    /// - Parameter protections: Those of the sources, by topic.
    package init?(of query: QueryLineage, under protections: [String: Protection]) {
        guard let grouping = query.grouping else { return nil }
        self.query = query
        self.grouping = grouping
        sources = query.sources.enumerated().compactMap { index, source in
            var subject = protections[source.topic]?.subject ?? .unnamed
            if subject == .stampHeader, let known = grouping.valueSubjects[source.topic] {
                subject = ErasureSubject.read(known) ?? subject
            }
            guard subject != .unnamed else { return nil }
            return People(index: index, topic: source.topic, subject: subject, paths: Self.paths(of: subject))
        }
    }

    /// The places of the key columns that name the people of every personal source.
    package var commonPlaces: [Int] {
        grouping.keys.indices.filter { place in
            !sources.isEmpty && sources.allSatisfy { names($0, grouping.keys[place]) }
        }
    }

    /// Why the query cannot be saved, as a clause with the ways out; nil if erasures deal with all its people.
    package var refusal: String? {
        guard !sources.isEmpty else { return nil }
        if grouping.subjectPlaces.isEmpty, !grouping.isAnonymous {
            return "reads personal data from \(listing(sources.map(\.topic))). Either \(groupingAdvice), so that an "
                + "erasure removes a person's groups. Or save it with --anonymous if no group identifies a person, so "
                + "that erasures leave the totals as they are"
        }
        guard let exposure = sources.lazy.compactMap(exposure).first else { return nil }
        guard grouping.isAnonymous else {
            return "would keep people in the groups of others, because \(exposure), whose records can name several "
                + "people. Leave that out"
        }
        return "is not anonymous, because \(exposure). Leave that out. Or drop --anonymous and \(groupingAdvice)"
    }

    /// The sources whose people an erasure may leave in the groups.
    ///
    /// - Parameter isAnonymous: Whether the team has declared that of groups like these.
    func untracedSources(isAnonymous: Bool) -> [String] {
        sources.filter { people in
            let places = grouping.subjectPlaces
            let isCovered = places.isEmpty ? isAnonymous : places.allSatisfy { names(people, grouping.keys[$0]) }
            return !isCovered || exposure(of: people) != nil
        }.map(\.topic)
    }

    /// The sources whose records can count in a group that the erasure of their person leaves.
    var sourcesOfRemainingTotals: [String] {
        sources.filter { grouping.subjectPlaces.isEmpty || mayNameOthers($0) }.map(\.topic)
    }

    private var groupingAdvice: String {
        if let hidden = sources.first(where: \.paths.isEmpty) {
            return "give \(hidden.topic) a key or a field as its erasure subject, and group by that"
        }
        let subjects = sources.map { "\($0.subject == .key ? "_key" : "\($0.subject)") of \($0.topic)" }
        return "group by one unchanged column of text or integers that has the erasure subject (\(listing(subjects)))"
    }

    /// Whether each group that has values of a person's record has that person in this column.
    private func names(_ people: People, _ key: Grouping.Key) -> Bool {
        func isSubject(_ field: LineageField) -> Bool {
            field.source == people.index && people.paths.contains(Self.plain(field.steps))
        }
        // An outer join can leave a lookup's field null, and so only an input's field counts for another source.
        let areInputs = key.copies.allSatisfy { query.isInput($0.source) }
        if query.isInput(people.index) {
            let own = key.copies.filter { $0.source == people.index }
            return areInputs && !own.isEmpty && own.allSatisfy(isSubject)
        }
        guard !query.sources[people.index].isMixed, key.copies.count == 1 else { return false }
        let joined = query.equalities.filter { areInputs && $0.contains(key.copies[0]) }.joined()
        return (key.copies + joined).contains(where: isSubject)
    }

    /// Whether a record can be about another person than that of its group.
    private func mayNameOthers(_ people: People) -> Bool {
        people.paths.count > 1 || grouping.subjectPlaces.contains { grouping.keys[$0].isListed }
    }

    /// What would stay of a person after an erasure, as a clause; nil if only totals do.
    private func exposure(of people: People) -> String? {
        guard grouping.subjectPlaces.isEmpty || mayNameOthers(people) else { return nil }
        func reveals(_ field: LineageField) -> Bool {
            guard field.source == people.index else { return false }
            let own = Self.plain(field.steps)
            return Self.carriers.contains(field.steps[0])
                || people.paths.contains { $0.starts(with: own) || own.starts(with: $0) }
        }
        for (place, key) in grouping.keys.enumerated() where !grouping.subjectPlaces.contains(place) {
            guard key.sources.contains(where: reveals) else { continue }
            return "the column '\(key.name)' can have the erasure subject of \(people.topic)"
        }
        for pick in grouping.picks {
            if pick.sources.contains(where: reveals) {
                return "\(pick.function) keeps the erasure subject of \(people.topic)"
            }
            if pick.isText, pick.sources.contains(where: { $0.source == people.index }) {
                return "\(pick.function) keeps a text from one record of \(people.topic)"
            }
        }
        return nil
    }

    private static func paths(of subject: ErasureSubject) -> [[String]] {
        switch subject {
        case .key: [plain(["_key"])]
        // A structured CloudEvent has the header as a member.
        case .header(let name) where name.hasPrefix("ce_"): [plain([String(name.dropFirst(3))])]
        default: Protection(subject: subject).subjectPaths.map(plain)
        }
    }

    /// A path as an erasure compares it. A metadata column differs from the field of the same letters.
    private static func plain(_ path: [String]) -> [String] {
        guard let first = path.first, !carriers.contains(first) else { return path }
        let names = path.flatMap { $0.split(separator: ".") }.flatMap { FieldPath.steps(ofMember: String($0)) }
        return Array(names.drop(while: envelopes.contains))
    }
}

extension DerivedLineage {
    /// Whether erasures remove groups from the output and the state topic.
    public var hasPersonalGroups: Bool { current.grouping?.subjectPlaces.isEmpty == false }

    /// What a certificate says about the totals that an erasure in these topics has left; nil if there are none.
    package func remark(onErasureIn topics: [String], given sources: [String: Protection]) -> String? {
        let kept = queries.flatMap { GroupPrivacy(of: $0, under: sources)?.sourcesOfRemainingTotals ?? [] }
        guard kept.contains(where: topics.contains) else { return nil }
        let reason =
            hasPersonalGroups
            ? "They are in the groups of other people." : "Its team has declared that they identify no person."
        return "The totals of the aggregate \(topic), which still include the erased records. \(reason)"
    }

    /// The sources whose people an erasure may leave in the groups of any of the queries, sorted.
    func untracedSources(ofGroupsAmong sources: [String: Protection]) -> [String] {
        let declared = queries.compactMap(\.grouping).filter(\.isAnonymous).map { Set($0.fields) }
        let untraced = queries.flatMap { query in
            let isAnonymous = declared.contains { $0.isSuperset(of: query.grouping?.fields ?? []) }
            return GroupPrivacy(of: query, under: sources)?.untracedSources(isAnonymous: isAnonymous) ?? []
        }
        return Set(untraced).sorted()
    }
}
