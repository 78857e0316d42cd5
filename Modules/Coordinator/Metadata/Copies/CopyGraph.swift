// SPDX-License-Identifier: Apache-2.0

internal import HashTreeCollections
internal import Primitives
public import Settings

/// Which topics of a cluster hold records of which others. `CopyMap` adds the places that are not topics here.
///
/// Creating it costs nothing, and a query costs as much as the edges that it finds.
/// - SeeAlso: docs/contributing/decisions/0047-graph-of-copies.md
public struct CopyGraph: Sendable {
    /// How the graph knows of an edge, from the best to the worst.
    public enum Evidence: Int, Sendable, Comparable {
        /// The copy's `myelin.copy.of` has it.
        case recorded
        /// The origin names the copy as its dead-letter topic, or the copy has the name of its unmirrored records.
        case implied
        /// An earlier release may have copied records there without leaving a trace. The copy inherits nothing.
        case possible

        public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }

    /// Either end may be the name of a topic that does not exist.
    public struct Edge: Hashable, Sendable {
        public let kind: CopyOrigin.Kind
        public let origin: String
        public let copy: String
        public let evidence: Evidence

        /// The entry of the copy's `myelin.copy.of` that stands for the edge.
        public var entry: CopyOrigin { CopyOrigin(kind, of: origin) }
    }

    /// How the portal's archives of retired topics are named. The rest of the name does not tell the topic.
    public static let archivePrefix = "_archive."

    let image: MetadataImage

    public init(of image: MetadataImage) { self.image = image }

    /// Whether the copy's own settings say that it holds such records.
    public func isRecorded(_ entry: CopyOrigin, in copy: String) -> Bool {
        func has(_ entry: CopyOrigin) -> Bool { image.copyIndex.copies[entry]?.contains(copy) ?? false }
        return has(entry) || entry.kind == .deadLetters && has(.anyDeadLetters)
    }

    /// The entries that a topic lacks for the dead letters of these topics. A name that no topic has needs none.
    public func missingEntries(forLettersOf origins: some Sequence<String>, in copy: String) -> [CopyOrigin] {
        origins.filter { origin in
            origin != copy && image.topic(named: origin) != nil && InternalTopic(rawValue: origin) == nil
                && !CopyOrigin.Kind.allCases.contains { isRecorded(CopyOrigin($0, of: origin), in: copy) }
        }.sorted().map { CopyOrigin(.headers, of: $0) }
    }

    /// Whether the graph would have the edge even if no setting recorded it.
    public func isImplied(_ entry: CopyOrigin, in copy: String) -> Bool {
        switch entry.kind {
        case .deadLetters: image.configValue(CopyIndex.deadLetterSetting, of: .topic(entry.topic)) == copy
        case .unmirrored: Mirror.unmirroredName(of: entry.topic) == copy
        case .headers, .copied, .archive, .derived: false
        }
    }

    /// The edges to the direct copies of a topic, by the copy's name.
    public func edges(from origin: String, downTo worst: Evidence = .implied) -> [Edge] {
        let index = image.copyIndex
        var edges: [Edge] = []
        func add(_ kind: CopyOrigin.Kind, _ copies: some Sequence<String>, _ evidence: Evidence) {
            guard evidence <= worst else { return }
            edges += copies.map { Edge(kind: kind, origin: origin, copy: $0, evidence: evidence) }
        }
        for kind in CopyOrigin.Kind.allCases { add(kind, index.copies[CopyOrigin(kind, of: origin)] ?? [], .recorded) }
        add(.deadLetters, index.copies[.anyDeadLetters] ?? [], .recorded)
        if let letters = image.configValue(CopyIndex.deadLetterSetting, of: .topic(origin)), !letters.isEmpty {
            add(.deadLetters, [letters], .implied)
        }
        if case let tail = Mirror.unmirroredName(of: origin), image.topic(named: tail) != nil {
            add(.unmirrored, [tail], .implied)
        }
        if worst == .possible {
            add(.deadLetters, index.queueLetters, .possible)
            add(.archive, index.archives.filter { !entries(of: $0).contains { $0.kind == .archive } }, .possible)
        }
        return Self.distinct(edges)
    }

    /// The edges from the direct origins of a topic, by the origin's name. None is merely possible.
    public func edges(into copy: String) -> [Edge] {
        var edges = entries(of: copy).filter { $0 != .anyDeadLetters }.map {
            Edge(kind: $0.kind, origin: $0.topic, copy: copy, evidence: .recorded)
        }
        edges += (image.copyIndex.writers[copy] ?? []).map {
            Edge(kind: .deadLetters, origin: $0, copy: copy, evidence: .implied)
        }
        if let dot = copy.lastIndex(of: "."), case let origin = String(copy[..<dot]),
            Mirror.unmirroredName(of: origin) == copy, TopicName.problem(of: origin) == nil
        {
            edges.append(Edge(kind: .unmirrored, origin: origin, copy: copy, evidence: .implied))
        }
        return Self.distinct(edges)
    }

    /// All edges that lead away from these topics and from their copies, the nearest first.
    ///
    /// A possible edge is listed once for each copy, and what lies behind it has the evidence of its own edge.
    public func edges(below origins: [String], downTo worst: Evidence = .implied) -> [Edge] {
        var seen: Set<String> = []
        var (names, all) = (origins.filter { seen.insert($0).inserted }, [Edge]())
        var next = 0
        while next < names.count {
            for edge in edges(from: names[next], downTo: next == 0 ? worst : min(worst, .implied)) {
                all.append(edge)
                if seen.insert(edge.copy).inserted { names.append(edge.copy) }
            }
            next += 1
        }
        return all
    }

    /// The entries of a topic's `myelin.copy.of`.
    public func entries(of copy: String) -> [CopyOrigin] {
        CopyOrigin.list(image.configValue(CopyOrigin.settingName, of: .topic(copy)))
    }

    /// The names that a restored or archived topic had, and that no topic has now. Its older copies still name them,
    /// so its erasures and its protection follow the edges from these names too.
    public func formerNames(of topic: String) -> [String] {
        // The source of a mirror may still have such a topic, and decides what reaches its copies.
        guard let id = image.topic(named: topic)?.id, image.mirror(id)?.state != .mirroring else { return [] }
        return entries(of: topic).filter { $0.kind == .archive && image.topic(named: $0.topic) == nil }.map(\.topic)
    }

    /// The topics that have `name` among their former names, ascending.
    public func successors(of name: String) -> [String] {
        (image.copyIndex.copies[CopyOrigin(.archive, of: name)] ?? []).filter { formerNames(of: $0).contains(name) }
            .sorted()
    }

    /// The edges from a topic's former names to other topics.
    public func formerEdges(of topic: String) -> [Edge] {
        formerNames(of: topic).flatMap { edges(from: $0) }.filter { $0.copy != topic }
    }

    /// Keeps the best evidence for each edge. Nothing is copied into the platform's own topics.
    private static func distinct(_ edges: [Edge]) -> [Edge] {
        var seen: Set<[String]> = []
        return edges.filter { $0.origin != $0.copy && InternalTopic(rawValue: $0.copy) == nil }
            .sorted {
                ($0.origin, $0.copy, $0.kind.rawValue, $0.evidence) < (
                    $1.origin, $1.copy, $1.kind.rawValue, $1.evidence
                )
            }
            .filter { seen.insert([$0.origin, $0.copy, $0.kind.rawValue]).inserted }
    }
}
