// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Settings

/// A place that has records of a mirror, as the mirror's cluster has reported it.
public struct ReportedPlace: Hashable, Sendable, Codable {
    /// One mirror reports at most this many.
    public static let countMax = 64

    /// `topic`, `tier` or `deleted`.
    public var kind: CopyMap.Place.Kind
    public var cluster: String
    public var name: String
    /// nil if none is set.
    public var region: String?
    /// The position of an earlier place from which the records come; nil if they come from the mirror.
    public var parent: Int?
    public var route: CopyMap.Route

    public init(
        _ kind: CopyMap.Place.Kind, cluster: String, name: String, region: String?, parent: Int?, route: CopyMap.Route
    ) {
        (self.kind, self.cluster, self.name, self.region) = (kind, cluster, name, region)
        (self.parent, self.route) = (parent, route)
    }
}

/// All places that have records of one topic, in this cluster and in others, and the places that those come from.
public struct CopyMap: Sendable {
    public struct Place: Hashable, Sendable {
        public enum Kind: String, Sendable, Codable {
            case topic
            /// The objects of a tiered topic.
            case tier
            /// The objects of a deleted topic, which can still be restored.
            case deleted
            /// The name of a topic that does not exist, and through which records have passed.
            case absent
        }

        public var kind: Kind
        /// nil for this cluster.
        public var cluster: String?
        /// The topic's name in its cluster.
        public var name: String
        /// nil if it is not set or not known.
        public var region: String?
        /// The link between this cluster and the place, if there is one.
        public var link: String?
        /// nil if it is not known.
        public var protection: Protection?
        /// Whether the records come from there, and do not go there.
        public var isOrigin = false
        /// Why a mirror gets no records, or is not known to obey the residency.
        public var problem: String?
        /// Whether it is a mirror that no link feeds any more, or lies behind one.
        public var isFormer = false
    }

    /// How records get from one place to another.
    public enum Route: String, Sendable, Codable {
        case deadLetters = "dead-letters"
        case copied, unmirrored, archive, derived, tier, deleted, mirror

        init(_ kind: CopyOrigin.Kind) {
            switch kind {
            case .deadLetters, .headers: self = .deadLetters
            case .copied: self = .copied
            case .unmirrored: self = .unmirrored
            case .archive: self = .archive
            case .derived: self = .derived
            }
        }
    }

    public struct Arrow: Hashable, Sendable {
        /// Positions in `places`.
        public let from: Int
        public let to: Int
        public let route: Route
        /// See `CopyGraph.Evidence.possible`.
        public let isPossible: Bool
    }

    /// The first is the topic itself. Each later one, unless it is an origin, is the end of an arrow from an earlier
    /// one.
    public private(set) var places: [Place] = []
    public private(set) var arrows: [Arrow] = []
    /// The topics of this cluster among the places.
    private var positions: [String: Int] = [:]

    /// What is the same for the maps of all topics.
    public struct Surroundings: Sendable {
        fileprivate let graph: CopyGraph
        fileprivate let region: String?
        fileprivate let storeRegions: [String?]
        /// The deleted topics that can be restored, by their own names and by those of their origins.
        fileprivate var deleted: [String: [TopicRemains]] = [:]

        /// - Complexity: O(brokers), and O(tiered topics) while a deleted one waits for its removal.
        public init(_ graph: CopyGraph) {
            let brokers = graph.image.brokers()
            (self.graph, region) = (graph, brokers.lazy.compactMap(\.region).first)
            let regions = Set(brokers.filter { $0.store != nil }.map { $0.storeRegion ?? "" }).sorted()
            storeRegions = regions.isEmpty ? [nil] : regions.map { $0.isEmpty ? nil : $0 }
            guard graph.image.hasRetiredTiers else { return }
            for remains in graph.image.retiredTiers().compactMap(\.retirement.remains) {
                let origins = CopyOrigin.list(remains.configs[CopyOrigin.settingName]).map(\.topic)
                for name in Set(origins + [remains.name]) { deleted[name, default: []].append(remains) }
            }
        }
    }

    public init(
        of topic: String, downTo worst: CopyGraph.Evidence = .implied, withFormerMirrors: Bool = false,
        in all: Surroundings
    ) {
        _ = position(of: topic, in: all)
        let former = Set(all.graph.formerEdges(of: topic).map(\.origin)).sorted()
        for name in former {
            let to = position(of: name, in: all)
            arrows.append(Arrow(from: 0, to: to, route: .archive, isPossible: false))
        }
        for edge in all.graph.edges(below: [topic] + former, downTo: worst)
        where edge.copy != topic || !former.contains(edge.origin) {
            add(edge, in: all)
        }
        var deleted: Set<TopicID> = []
        for (position, place) in places.enumerated() {
            let names = position == 0 ? [place.name, CopyOrigin.anyDeadLetters.topic] : [place.name]
            for remains in names.flatMap({ all.deleted[$0] ?? [] }) where deleted.insert(remains.id).inserted {
                let protection = Protection(settings: remains.configs)
                let kept = Place(
                    kind: .deleted, name: remains.name, region: all.storeRegions[0], protection: protection)
                add(kept, from: position, by: .deleted)
            }
            for copy in withFormerMirrors ? all.graph.image.formerCopies(ofTopicNamed: place.name) : [] {
                add(copy, of: position, in: all.graph.image)
            }
            guard let id = all.graph.image.topic(named: place.name)?.id else { continue }
            for region in all.graph.image.tier(of: id) == nil ? [] : all.storeRegions {
                add(Place(kind: .tier, name: place.name, region: region), from: position, by: .tier)
            }
            for copy in all.graph.image.copies(of: id) { add(copy, of: position, in: all.graph.image) }
        }
        addOrigins(of: topic, in: all)
    }

    private mutating func addOrigins(of topic: String, in all: Surroundings) {
        let image = all.graph.image
        for edge in all.graph.edges(into: topic) where positions[edge.origin] == nil {
            add(edge, in: all)
            places[places.count - 1].isOrigin = true
        }
        guard let mirror = image.topic(named: topic).flatMap({ image.mirror($0.id) }), mirror.state != .writable
        else { return }
        let cluster = image.link(named: mirror.link)?.sourceCluster ?? ""
        places.append(
            Place(kind: .topic, cluster: cluster, name: mirror.sourceTopic, link: mirror.link, isOrigin: true))
        arrows.append(Arrow(from: places.count - 1, to: 0, route: .mirror, isPossible: false))
    }

    private mutating func position(of name: String, in all: Surroundings) -> Int {
        if let known = positions[name] { return known }
        let image = all.graph.image
        places.append(
            image.topic(named: name) == nil
                ? Place(kind: .absent, name: name)
                : Place(kind: .topic, name: name, region: all.region, protection: image.protection(of: name)))
        positions[name] = places.count - 1
        return places.count - 1
    }

    private mutating func add(_ edge: CopyGraph.Edge, in all: Surroundings) {
        let (from, to) = (position(of: edge.origin, in: all), position(of: edge.copy, in: all))
        arrows.append(Arrow(from: from, to: to, route: Route(edge.kind), isPossible: edge.evidence == .possible))
    }

    private mutating func add(_ place: Place, from: Int, by route: Route) {
        arrows.append(Arrow(from: from, to: places.count, route: route, isPossible: false))
        places.append(place)
    }

    private mutating func add(_ copy: TopicCopy, of origin: Int, in image: MetadataImage) {
        let position = places.count
        var mirror = Place(kind: .topic, cluster: copy.cluster, name: copy.name, region: copy.region, link: copy.link)
        // Nothing tells what protects a former mirror today, or the system behind a sink.
        mirror.protection = copy.isFormer == true || copy.isSink ? nil : copy.protection
        mirror.problem = image.problem(of: copy) ?? image.doubt(of: copy)
        add(mirror, from: origin, by: .mirror)
        for (index, further) in (copy.places ?? []).enumerated() {
            let place = Place(
                kind: further.kind, cluster: further.cluster, name: further.name, region: further.region,
                link: copy.link
            )
            let parent = further.parent.flatMap { (0..<index).contains($0) ? position + 1 + $0 : nil }
            add(place, from: parent ?? position, by: further.route)
        }
        for region in copy.storeRegions ?? [] {
            let store = Place(
                kind: .tier, cluster: copy.cluster, name: copy.name, region: region.isEmpty ? nil : region,
                link: copy.link)
            add(store, from: position, by: .tier)
        }
        for added in position..<places.count { places[added].isFormer = copy.isFormer == true }
    }
}
