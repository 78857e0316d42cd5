// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension LineagePages {
    private static let placesTitle = "Where its data is"
    /// The most topics that a sentence names.
    private static let nameCountMax = 5

    /// The places that have a topic's records, for its overview.
    func placesPanel(of view: TopicView, for account: Account) async -> any PageContent {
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
                : ["A dashed topic is inferred: an application reads the one topic and writes the other."])
        // These sentences are too long for the table, whose other columns they would squeeze.
        let troubles = places.filter { $0.application == nil }.flatMap(\.warnings).prefix(Self.nameCountMax)
        let callouts = ((weak.isEmpty ? [] : [warning]) + troubles).map { Callout($0, .warning) }
        let note = notes.isEmpty ? nil : notes.joined(separator: " ")
        guard places.count > 1 else { return Panel(Self.placesTitle, text: note, callouts + [table(of: places)]) }

        let overview = href(TopicPath.page(view.topic.name), in: view.topic.environment)
        var map = FlowMap(
            graph(of: places), id: "places", title: Self.placesTitle, moreHref: overview.at("places-table"))
        map.alternative =
            "The records of \(view.topic.name) are in: \(Self.names(places.map { "\($0.topic) (\($0.role))" }))."
        map.note = note
        map.listing = table(of: places)
        return Stack(callouts + [map])
    }

    static func names(_ all: [String]) -> String {
        all.prefix(nameCountMax).joined(separator: ", ")
            + (all.count > nameCountMax ? " and \(all.count - nameCountMax) more" : "")
    }

    /// The name in the drawing. That of an Iceberg table ends in a hyphen and a UUID, which only the table shows.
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

    private func graph(of places: [PlaceItem]) -> FlowGraph {
        // The list has each place after its parent, in an order that does not change.
        let nodes = places.enumerated().map { node($1, id: String(1_000_000 + $0)) }
        let flows = zip(places, nodes).compactMap { place, node -> FlowGraph.Flow? in
            guard let parent = place.parent.map({ nodes[$0].id }) else { return nil }
            let (from, to) = place.isOrigin ? (node.id, parent) : (parent, node.id)
            return FlowGraph.Flow(from: from, to: to, volume: nil, isWarning: node.warning != nil)
        }
        return FlowGraph(nodes: nodes, flows: flows)
    }

    private func node(_ place: PlaceItem, id: String) -> FlowGraph.Node {
        let kind: FlowGraph.Kind =
            switch place.kind {
            case "derived": .derived
            case "dead-letters": .deadLetters
            case "table": .table
            case "sink": .sink
            default: .topic
            }
        var node = FlowGraph.Node(
            id: id, kind: kind, name: Self.name(of: place),
            caption: Words.capitalized("\(place.role) · \(place.region ?? place.location)"),
            warning: Self.trouble(of: place).map(Words.capitalized), href: page(of: place))
        node.details = place.protection.map { Words.capitalized($0.words) }
        node.isFocus = place.parent == nil
        node.isInferred = place.isUncertain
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
