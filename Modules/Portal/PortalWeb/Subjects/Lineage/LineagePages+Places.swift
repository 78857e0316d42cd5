// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension LineagePages {
    private static let placesTitle = "Where its data is"
    /// The most topics that a sentence names.
    private static let nameCountMax = 5
    /// The most characters of `cluster ID` in a box.
    private static let clusterCountMax = 14

    /// The places that have a topic's records, for its overview.
    func placesPanel(of view: TopicView, for account: Account) async -> Panel {
        guard let found = await unlessSlow({ try await service.lineage.places(of: view, for: account) }) else {
            return Panel(title: Self.placesTitle, text: "This information is currently unavailable.")
        }
        let places = found.places
        let inferred = places.filter { $0.application != nil }
        let weak = inferred.filter { !$0.warnings.isEmpty }
        let warning =
            "\(Self.names(weak.map(\.topic))) may hold its data, and \(weak.count == 1 ? "is" : "are") less protected."
        let notes =
            found.gaps
            + (inferred.isEmpty
                ? []
                : ["A dashed box is inferred: an application was seen reading the one topic and writing the other."])
        let alternative =
            "The records of \(view.topic.name) are in: \(Self.names(places.map { "\($0.topic) (\($0.role))" }))."
        var panel = Panel(
            title: Self.placesTitle, text: notes.isEmpty ? nil : notes.joined(separator: " "),
            picture: LineagePicture(tree: places.map { (node($0), $0.parent) }, alternative: alternative),
            table: table(of: places), isFolded: true)
        // These sentences are too long for the table, whose other columns they would squeeze.
        let troubles = places.filter { $0.application == nil }.flatMap(\.warnings).prefix(Self.nameCountMax)
        panel.inside = ((weak.isEmpty ? [] : [warning]) + troubles).map { Callout($0, .warning).html }
        return panel
    }

    private static func names(_ all: [String]) -> String {
        all.prefix(nameCountMax).joined(separator: ", ")
            + (all.count > nameCountMax ? " and \(all.count - nameCountMax) more" : "")
    }

    /// The name in a box. That of an Iceberg table ends in a hyphen and a UUID, which only the list of places shows.
    private static func name(of place: PlaceItem) -> String {
        let name = place.topic.dropLast(37)
        return place.kind == "table" && !name.isEmpty ? String(name) : place.topic
    }

    /// A place's warnings in a few words.
    private static func trouble(of place: PlaceItem) -> String? {
        let stop =
            [PlaceItem.formerMirror, "sink"].contains(place.kind) ? "erasures do not reach it" : "gets no records"
        return place.warnings.isEmpty ? nil : place.application == nil ? stop : "less protected"
    }

    private func node(_ place: PlaceItem) -> LineagePicture.Node {
        let trouble = Self.trouble(of: place)
        let protection = [place.protection?.words, trouble].compactMap(\.self)
        // A cluster's id is wider than other text of its length. The table has all of it.
        let isCluster =
            place.environment == nil && place.cluster?.isEmpty == false && place.location.count > Self.clusterCountMax
        let location = isCluster ? "\(place.location.prefix(Self.clusterCountMax))…" : place.location
        var node = LineagePicture.Node(
            Self.name(of: place),
            ["\(place.role), \(place.region ?? location)"]
                + (protection.isEmpty ? [] : [protection.joined(separator: ": ")]))
        node.kind = place.parent == nil ? .subject : place.isUncertain ? .guess : place.isTopic ? .topic : .application
        (node.href, node.isLate, node.isUpstream) = (page(of: place), trouble != nil, place.isOrigin)
        return node
    }

    /// Those with a warning come first, since a table is cut off.
    private func table(of places: [PlaceItem]) -> TableView? {
        let ordered =
            places.prefix(1) + places.dropFirst().filter { !$0.warnings.isEmpty }
            + places.dropFirst().filter(\.warnings.isEmpty)
        let rows = ordered.map { place -> [TableView.Cell] in
            let way = place.parent.map {
                "\(place.isOrigin ? "to" : "from") \(places[$0].topic)" + (place.application.map { ", by \($0)" } ?? "")
            }
            let fields = place.protection?.maskedFields.flatMap {
                $0.isEmpty ? nil : "masks \($0.joined(separator: ", "))"
            }
            let warning = place.application == nil ? Self.trouble(of: place) : place.warnings.first
            return [
                .init(place.topic, href: page(of: place)), .init(place.role, note: way), .init(place.location),
                .init(
                    place.protection?.words ?? "not known", note: warning ?? fields,
                    isWarning: !place.warnings.isEmpty),
            ]
        }
        return TableView(columns: ["Topic", "What", "Where", "Protection"].map { .text($0) }, rows: rows)
    }

    /// The catalogue has no page for an archive.
    private func page(of place: PlaceItem) -> PagePath? {
        guard place.parent != nil, place.isTopic, !place.topic.hasPrefix("_") else { return nil }
        return place.environment.map { href(TopicPath.page(place.topic), in: $0) }
    }
}
