// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Metadata
internal import Primitives
package import Settings
internal import WireProtocol

extension CopyMap {
    /// Where the records of a mirror go from here, for its source. The mirror's own tier is announced apart.
    ///
    /// After a failback two topics are announced as mirrors of each other, so what leads back to `source` is left out.
    package func announcedPlaces(in cluster: String, source: (cluster: String, name: String)) -> [Admin.AnnouncedPlace]
    {
        // The number of each place in the announcement. An absent topic has that of the place before it.
        var (numbers, announced): ([Int: Int32], [Admin.AnnouncedPlace]) = ([0: 0], [])
        for arrow in arrows where numbers[arrow.to] == nil && !(arrow.from == 0 && arrow.route == .tier) {
            let place = places[arrow.to]
            guard let parent = numbers[arrow.from] else { continue }
            if let remote = place.cluster, (remote, place.name) == source || remote == cluster { continue }
            if place.kind != .absent {
                // A source of 0.6.0 would take a route that it does not know for a mirror.
                let route: Route = arrow.route == .copied ? .derived : arrow.route
                announced.append(
                    .with {
                        ($0.kind, $0.cluster, $0.name) = (place.kind.rawValue, place.cluster ?? cluster, place.name)
                        ($0.region, $0.parent, $0.route) = (place.region ?? "", parent, route.rawValue)
                    })
            }
            numbers[arrow.to] = place.kind == .absent ? parent : Int32(announced.count)
        }
        return Self.abridged(announced)
    }

    /// Keeps a place of every region, because the source holds a residency against them.
    private static func abridged(_ places: [Admin.AnnouncedPlace]) -> [Admin.AnnouncedPlace] {
        guard places.count > ReportedPlace.countMax else { return places }
        var kept = Array(places.prefix(ReportedPlace.countMax / 2))
        var regions = Set(kept.map(\.region))
        for var place in places.dropFirst(kept.count) where regions.insert(place.region).inserted {
            guard kept.count < ReportedPlace.countMax else {
                // A place without a region is outside every residency.
                kept[kept.count - 1].region = ""
                break
            }
            place.parent = 0
            kept.append(place)
        }
        return kept
    }
}

extension ReportedPlace {
    /// A word of a later release stands for a mirror.
    init(_ place: Admin.AnnouncedPlace) {
        self.init(
            CopyMap.Place.Kind(rawValue: place.kind) ?? .topic, cluster: place.cluster, name: place.name,
            region: Residency.isRegion(place.region) ? place.region.lowercased() : nil,
            parent: (1...Self.countMax).contains(Int(place.parent)) ? Int(place.parent) - 1 : nil,
            route: CopyMap.Route(rawValue: place.route) ?? .mirror)
    }
}

extension Admin.TopicProtection {
    package init(_ protection: Protection) {
        self.init()
        (classification, maskedFields) = (protection.classification?.rawValue ?? "", protection.maskedFields)
        (erasureSubject, residency) = (protection.subject.description, protection.residency.description)
    }
}

extension Admin.AnnouncedCopy {
    /// More than this is not stored for a mirror.
    private static let protectionByteCountMax = 16 << 10

    /// What the source records of the mirror's protection. A value that it cannot read protects nothing.
    ///
    /// - Parameter own: The protection of the source's topic.
    func reportedProtection(beside own: Protection) -> Protection? {
        guard hasProtection else { return nil }
        let reported = Protection(
            classification: .init(rawValue: protection.classification), maskedFields: protection.maskedFields,
            subject: ErasureSubject.read(protection.erasureSubject) ?? .unnamed,
            residency: Residency(protection.residency) ?? .anywhere)
        let byteCount = reported.settings.values.reduce(0) { $0 + $1.utf8.count }
        guard byteCount > Self.protectionByteCountMax else { return reported }
        return own.shortfall(ofMirrorWith: reported).isEmpty ? own : Protection()
    }
}
