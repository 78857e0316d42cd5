// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The topics of one cluster, as far as they decide how a `PrivacyRequest` reads them.
public struct PrivacyInventory: Sendable {
    public struct Topic: Sendable {
        public enum Source: Hashable, Sendable {
            /// The request covers the mirror's source too.
            case reachable
            /// The source, in words.
            case foreign(String)
        }

        public var name: String
        public var id: TopicID
        /// Its own `myelin.erasure.subject`.
        public var field: String?
        /// For an archive: that of the retired topic.
        public var formerField: String?
        public var isPersonal = false
        /// The topics of this cluster whose records it holds. They need not exist.
        public var origins: [String] = []
        /// Whether an application makes it from an origin, and so may give the records other keys and headers.
        public var isDerived = false
        public var holdsLetters = false
        /// Whether it may hold dead letters of topics that are not among `origins`.
        public var takesAnyLetters = false
        public var schemaContext: String?
        /// Nil unless it is a mirror.
        public var source: Source?

        public init(_ name: String, id: TopicID) { (self.name, self.id) = (name, id) }

        fileprivate var isMarked: Bool { field != nil || formerField != nil || isPersonal }
    }

    public var topics: [Topic] = []
    /// Those that only the object store still has.
    public var deleted: [Topic] = []
    /// The topics that lineage suggests are made from `marked`.
    public var derived: Set<String> = []

    public init() {}

    /// The topics that are known to be about people, or were until they were deleted.
    public var marked: [String] { (topics + deleted).filter(\.isMarked).map(\.name) }

    /// The places of a request in this cluster: one for each topic.
    public func places(of request: PrivacyRequest, in environment: String) -> [PrivacyPlace] {
        let byName = Dictionary(topics.map { ($0.name, $0) }) { $1 }
        let hasMarked = topics.contains(where: \.isMarked)
        var places: [PrivacyPlace] = []
        for topic in topics {
            let (ancestors, deletedOrigins) = Self.ancestors(of: topic, among: byName)
            let isDerived = ([topic] + ancestors).contains(where: \.isDerived)
            // Nothing tells any more whether a deleted origin was about people.
            let isOrphan = !deletedOrigins.isEmpty && !topic.isMarked && isDerived
            let isCopy =
                ancestors.contains { $0.isMarked || derived.contains($0.name) } || topic.takesAnyLetters && hasMarked
                || isOrphan
            let reason = reason(for: topic, isCopy: isCopy)
            var place = PrivacyPlace(topic.name, id: topic.id, in: environment, reason, of: request)
            let holdsLetters = ([topic] + ancestors).contains(where: \.holdsLetters)
            let inherited = holdsLetters || isDerived ? nil : ancestors.compactMap(\.field).first
            (place.field, place.isOrderable) = (topic.field ?? topic.formerField ?? inherited, topic.field != nil)
            (place.deletedOrigins, place.schemaContext) = (holdsLetters ? deletedOrigins : nil, topic.schemaContext)
            place.isFieldInherited = ([topic] + ancestors).contains { copy in
                guard copy.isDerived, let field = place.field, (copy.field ?? field) == field else { return false }
                return copy.origins.contains { byName[$0]?.field == field }
            }
            if case .foreign(let source)? = topic.source, reason != .everywhere { place.foreignSource = source }
            if request.action == .erase {
                let isRoot = place.isOrderable && reason == .named && !holdsLetters
                place.phase = isRoot ? .ordering : .waiting
            }
            places.append(place)
        }
        for topic in deleted {
            let reason = reason(for: topic, isCopy: false)
            var place = PrivacyPlace(topic.name, id: topic.id, in: environment, reason, of: request)
            place.isDeleted = true
            let obstacle = PrivacyPlace.Obstacle(
                "it is deleted, and the object store still has its records",
                remedy: "restore it or wait until the store has dropped it, and repeat the request")
            place.end(at: request.changedAt, because: obstacle)
            places.append(place)
        }
        return places
    }

    private func reason(for topic: Topic, isCopy: Bool) -> PrivacyPlace.Reason {
        let hasField = topic.field != nil || topic.formerField != nil
        if isCopy || topic.source == .reachable && topic.isMarked { return .copy }
        if hasField { return .named }
        if topic.isPersonal { return .personal }
        return derived.contains(topic.name) ? .derived : .everywhere
    }

    /// The existing origins of a topic and theirs, the nearest first, and the names of those that are gone.
    private static func ancestors(of topic: Topic, among topics: [String: Topic]) -> ([Topic], [String]) {
        var (found, gone) = ([Topic](), [String]())
        var (pending, seen) = (topic.origins[...], Set([topic.name]))
        while let name = pending.popFirst() {
            guard seen.insert(name).inserted else { continue }
            if let origin = topics[name] {
                found.append(origin)
                pending += origin.origins
            } else {
                gone.append(name)
            }
        }
        return (found, gone)
    }
}
