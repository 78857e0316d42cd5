// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import PortalAPI
package import Primitives
internal import Settings
package import Tenancy
internal import Usage
internal import WireProtocol

/// The records with one id in one topic of a lineage.
package struct TracedTopic: Sendable {
    package let name: String
    /// How many steps from topic to topic lead there; negative upstream.
    package let distance: Int
    /// Oldest first.
    package var records: [SeenRecord] = []
    /// Why the topic was not searched, or only in part.
    package var gap: String?
    /// Where its search goes on.
    fileprivate var cursor: String?
    fileprivate var isSearched = false
}

extension LineageService {
    private static let tracedTopicCountMax = 20
    private static let tracedRecordCountMax = 50
    /// So many topics share the time of one scan.
    private static let parallelScanCount = 4

    /// Searches a topic, and those upstream and downstream of it that the account sees in lineages, for an id.
    ///
    /// - Returns: The topics in the order of their first records, and why there may be further topics.
    package func search(
        for id: String, around name: String, in environment: String?, from: Timestamp?, to: Timestamp?, depth: Int,
        for account: Account, host: String
    ) async throws -> (topics: [TracedTopic], gaps: [String]) {
        let (cluster, deadline) = (try self.environment(environment), clock.end(of: .download))
        var (topics, gaps) = try await tracedTopics(around: name, in: cluster, depth: depth, for: account)
        guard (1...200).contains(id.utf8.count), !id.unicodeScalars.contains("•") else {
            throw TenancyRefusal.invalid(field: "id", "has to have 1 to 200 bytes, and no •", validValue: "")
        }
        if let from, let to, from > to {
            throw TenancyRefusal.invalid(field: "to", "is before the beginning", validValue: Moment(from).text)
        }
        var query = RecordQuery()
        (query.contains, query.from, query.to, query.order) = (id, from, to, .newest)
        (query.count, query.isWhole) = (4 * Self.tracedRecordCountMax, true)
        var waiting = topics.indices.filter { !topics[$0].isSearched }[...]
        // The topics take turns, so that a long one leaves time for the others.
        while !waiting.isEmpty, clock.uptime < deadline {
            let turn = waiting.prefix(Self.parallelScanCount)
            waiting.removeFirst(turn.count)
            await withTaskGroup(of: (Int, TracedTopic).self) { [query] group in
                for index in turn {
                    group.addTask { [topic = topics[index]] in
                        (index, await advanced(topic, query, in: cluster, for: account, host: host))
                    }
                }
                for await (index, topic) in group { topics[index] = topic }
            }
            waiting += turn.filter { !topics[$0].isSearched }
        }
        for index in waiting {
            let part = topics[index].cursor == nil ? "It was not searched" : "Only its latest records were searched"
            topics[index].gap = "\(part), because the time ran out. Choose a shorter period."
        }
        for index in topics.indices {
            topics[index].records.sort { ($0.timestamp, $0.offset) < ($1.timestamp, $1.offset) }
        }
        func rank(_ topic: TracedTopic) -> (Int64, Int, String) {
            (topic.records.first?.timestamp.rawValue ?? .max, topic.distance, topic.name)
        }
        topics.sort { rank($0) < rank($1) }
        gaps = Set(gaps).sorted()
        return (topics, gaps)
    }

    /// The topic after one more scan, which has the account's rights and masks, and is audited like any other.
    private func advanced(
        _ topic: TracedTopic, _ query: RecordQuery, in cluster: ClusterEnvironment, for account: Account, host: String
    ) async -> TracedTopic {
        var (topic, query) = (topic, query)
        query.cursor = topic.cursor
        topic.isSearched = true
        do {
            let found = try await recordService.records(
                of: topic.name, in: cluster.name, matching: query, for: account, from: host)
            topic.records += found.records.filter { $0.has(word: query.contains ?? "") }.map(\.shortened)
            (topic.cursor, topic.gap) = (found.next, topic.gap ?? found.warnings.first)
            if topic.records.count > Self.tracedRecordCountMax {
                topic.records.removeLast(topic.records.count - Self.tracedRecordCountMax)
                topic.gap = "It has more matches than these \(Self.tracedRecordCountMax). Choose a shorter period."
            } else {
                topic.isSearched = found.next == nil
            }
        } catch TenancyRefusal.forbidden {
            topic.gap = "It was not searched, because you have no access to it."
        } catch TenancyRefusal.notFound {
            topic.gap = "It was not searched, because it no longer exists."
        } catch {
            topic.gap = "It cannot be searched now. The page of its records tells why."
        }
        return topic
    }

    /// The topics that applications were seen to connect, and the origins and copies of these. The nearest come first.
    private func tracedTopics(around name: String, in cluster: ClusterEnvironment, depth: Int, for account: Account)
        async throws -> (topics: [TracedTopic], gaps: [String])
    {
        let lineage = try await trace(of: name, in: cluster.name, depth: depth, for: account)
        let viewer = try await store.read { try LineageViewer(account, in: $0) }
        var (topics, gaps) = ([TracedTopic(name: name, distance: 0)], [String]())
        func add(_ name: String, at distance: Int) {
            guard
                !name.hasSuffix(DerivedTopic.stateSuffix)
                    || !topics.contains(where: { $0.name + DerivedTopic.stateSuffix == name }),
                abs(distance) <= depth, !topics.contains(where: { $0.name == name })
            else { return }
            topics.append(TracedTopic(name: name, distance: distance))
        }
        for seen in lineage.firstLinks where seen.link.distance.isMultiple(of: 2) {
            add(seen.edge.topic, at: seen.link.distance / 2)
        }
        var next = 0
        while next < min(topics.count, Self.tracedTopicCountMax) {
            let topic = topics[next]
            next += 1
            let (edges, isKnown) = try await copyEdges(around: topic.name, in: cluster, for: viewer)
            if !isKnown { gaps.append("The cluster has not said which copies and dead letters the topics have.") }
            for edge in edges {
                if edge.arrow.from == topic.name { add(edge.arrow.to, at: max(topic.distance, 0) + 1) }
                if edge.arrow.to == topic.name, topic.distance <= 0 { add(edge.arrow.from, at: topic.distance - 1) }
            }
        }
        if lineage.isTruncated || topics.count > Self.tracedTopicCountMax {
            gaps.append("The lineage has more than the \(Self.tracedTopicCountMax) topics that one search covers.")
        }
        topics = Array(topics.sorted { abs($0.distance) < abs($1.distance) }.prefix(Self.tracedTopicCountMax))
        let abroad =
            lineage.mirrors.map { ($0.mirror.name, 1, $0.mirror.environment) }
            + [lineage.origin].compactMap { $0.map { ($0.sourceTopic, -1, $0.sourceEnvironment ?? "another cluster") } }
        for (name, distance, place) in abroad {
            topics.append(
                TracedTopic(
                    name: name, distance: distance, gap: "It was not searched, because it is in \(place).",
                    isSearched: true))
        }
        return (topics, gaps)
    }

    /// The edges of the graph of copies that touch a topic. The viewer sees its origins while it has access to it, and
    /// a copy if either end belongs to the viewer's teams.
    ///
    /// - Returns: Without `isKnown` if the cluster has not answered, so that only the origins are listed.
    func copyEdges(around name: String, in cluster: ClusterEnvironment, for viewer: LineageViewer) async throws
        -> (edges: [(arrow: CopyArrow, isCopied: Bool)], isKnown: Bool)
    {
        let graph = try? await cluster.ask(within: .pagePart) {
            try await $0.call(Admin.copyGraph, .with { $0.topic = name })
        }
        return try await store.read { rows in
            func row(_ name: String) throws -> OwnedTopic? {
                try rows.find(OwnedTopic.self, OwnedTopic.id(cluster.name, name))
            }
            guard let topic = try row(name), try viewer.hasAccess(to: topic, in: rows) else { return ([], true) }
            let origins = try topic.origins.filter { try $0.kind != .archive && row($0.topic) != nil }
            let copies = try (graph?.certainCopies ?? []).filter { edge in
                guard edge.from == name, let copy = try row(edge.to) else { return false }
                return viewer.hasRole(in: topic.tenant) || viewer.hasRole(in: copy.tenant)
            }
            return (
                origins.map { (CopyArrow(from: $0.topic, to: name), $0.kind == .copied) }
                    + copies.map { (CopyArrow(from: name, to: $0.to), $0.kind == CopyOrigin.Kind.copied.rawValue) },
                graph != nil
            )
        }
    }
}

extension SeenRecord {
    /// Whether a text has the word without a letter or a digit next to it, so that `o-1` does not find `o-10`.
    fileprivate func has(word: String) -> Bool {
        let word = Array(word.lowercased().utf8)
        return ([key, plainKey, value, plainValue] + headers.map(\.value)).contains { text in
            guard let bytes = text.map({ Array($0.lowercased().utf8) }), bytes.count >= word.count else { return false }
            func continues(at index: Int) -> Bool {
                bytes.indices.contains(index) && ((48...57).contains(bytes[index]) || (97...122).contains(bytes[index]))
            }
            return (0...bytes.count - word.count).contains {
                bytes[$0] == word[0] && !continues(at: $0 - 1) && !continues(at: $0 + word.count)
                    && bytes[$0..<$0 + word.count].elementsEqual(word)
            }
        }
    }
}
