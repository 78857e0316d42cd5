// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Usage

/// A topic's lineage with the lag of its readers, as pictures and as a table.
struct LineageWalk: Sendable {
    let lineage: TopicLineage
    /// By topic, the groups that the account may see.
    let groups: [String: [GroupStatus]]
    /// Puts an address into an environment.
    let address: @Sendable (PagePath, _ environment: String) -> PagePath

    var isEmpty: Bool { lineage.links.isEmpty && lineage.mirrors.isEmpty && lineage.table == nil }

    /// The topic between its own writers and readers.
    var neighbours: LineagePicture {
        LineagePicture(
            producers: links(at: -1).map(node), topic: centre,
            consumers: tableNodes + lineage.mirrors.map(node) + links(at: 1).map(node))
    }

    /// All hops in a wide window, and the neighbours in a narrow one.
    var picture: LineagePicture {
        let mirrorDistances = lineage.mirrors.flatMap { $0.consumers.isEmpty ? [1] : [1, 2] }
        let connectors = lineage.links.filter { !$0.systems.isEmpty }
        let reached = lineage.links.map(\.link.distance) + connectors.map(\.systemDistance)
        let distances = Set(reached + mirrorDistances + [0, tableNodes.count]).sorted()
        guard distances.contains(where: { abs($0) > 1 }) else { return neighbours }
        var (rows, arrows): ([[LineagePicture.Node]], [LineagePicture.Arrow]) = ([], [])
        var places: [Int: [LineageGraph.Node: LineagePicture.Place]] = [:]
        var systems: [(place: LineagePicture.Place, link: LineageGraph.Link)] = []
        for (row, distance) in distances.enumerated() {
            var nodes = distance == 0 ? [centre] : []
            if distance == 0 { places[0] = [.topic(lineage.topic.name): (row, 0)] }
            // Mirrors come first in their row, and so do their readers.
            for (index, copy) in lineage.mirrors.enumerated() where [1, 2].contains(distance) {
                for next in distance == 1 ? [node(copy)] : copy.consumers.map({ node(of: $0, reading: copy) }) {
                    arrows.append(((row - 1, distance == 1 ? 0 : index), (row, nodes.count)))
                    nodes.append(next)
                }
            }
            for next in tableNodes where distance == 1 {
                arrows.append(((row - 1, 0), (row, nodes.count)))
                nodes.append(next)
            }
            for seen in links(at: distance) where places[distance]?[seen.link.far] == nil {
                places[distance, default: [:]][seen.link.far] = (row, nodes.count)
                nodes.append(node(seen))
            }
            var drawn: Set<String> = []
            for seen in connectors where seen.systemDistance == distance {
                for system in seen.systems where drawn.insert(system.connector).inserted {
                    systems.append(((row, nodes.count), seen.link))
                    nodes.append(node(of: system))
                }
            }
            rows.append(nodes)
        }
        for (place, link) in systems {
            guard let user = places[link.distance]?[link.far] else { continue }
            arrows.append(link.distance < 0 ? (place, user) : (user, place))
        }
        for link in lineage.links.map(\.link) {
            guard let far = places[link.distance]?[link.far],
                let near = places[link.distance - link.distance.signum()]?[link.near]
            else { continue }
            arrows.append(link.distance < 0 ? (far, near) : (near, far))
        }
        return neighbours.showing(rows: rows, arrows: arrows)
    }

    /// Each edge, from the sources to the sinks.
    var table: TableView? {
        let rows = lineage.links.sorted { $0.link.distance < $1.link.distance }.map { seen -> [TableView.Cell] in
            let (edge, group) = (seen.edge, slowestGroup(of: seen))
            let verb = edge.direction == .write ? "writes" : "reads"
            return [
                .init(seen.userName, note: seen.groups, href: applicationHref(seen)),
                .init(verb, note: seen.systemWords(\.title)),
                .init(edge.topic, href: href(LineagePath.page(of: edge.topic))),
                .init(
                    group?.lagWords ?? "–", href: group.map { href(GroupPath.page($0.name)) },
                    isWarning: group?.cause.needsAttention ?? false),
                .init(seen.volume ?? "–", note: seen.traffic.map { Words.count($0.recordCount, "record") }),
                .init(TimeText(edge.lastSeen).ago),
            ]
        }
        let columns = ["Application", "Does", "Topic", "Lag"].map { TableView.Column.text($0) }
        return TableView(
            columns: columns + [.figure("In \(lineage.days.count) days"), .figure("Last seen")],
            rows: rows + lineage.mirrors.flatMap(self.rows) + tableNodes.map(tableRow))
    }

    /// The box of the topic's Iceberg table, if it has one.
    private var tableNodes: [LineagePicture.Node] {
        guard let entry = lineage.table else { return [] }
        var node = LineagePicture.Node(
            entry.table.fullName, ["Iceberg table", Words.count(entry.head.recordCount, "row")])
        (node.kind, node.href) = (.topic, href(LakePath.table(of: entry.table.topic)))
        return [node]
    }

    private func tableRow(_ node: LineagePicture.Node) -> [TableView.Cell] {
        [
            .init("the lake worker"), .init("copies to"), .init(node.name, href: node.href, tags: [Tag("table")]),
            .init("–"), .init("–"), .init(lineage.table?.head.committedAt.map { TimeText($0).ago } ?? "–"),
        ]
    }

    /// The link that fills a mirror, and the mirror's readers.
    private func rows(of copy: MirrorLineage) -> [[TableView.Cell]] {
        let (mirror, place) = (copy.mirror, copy.mirror.environment)
        func row(_ user: TableView.Cell, _ verb: String, _ seen: SeenLink?) -> [TableView.Cell] {
            [
                user, .init(verb),
                .init(mirror.name, href: address(LineagePath.page(of: mirror.name), place), tags: [Tag(place)]),
                .init("–"),
                .init(seen?.volume ?? "–", note: seen?.traffic.map { Words.count($0.recordCount, "record") }),
                .init(seen.map { TimeText($0.edge.lastSeen).ago } ?? "–"),
            ]
        }
        return [row(.init("the link \(mirror.link)"), "copies to", copy.copied)]
            + copy.consumers.map { row(.init($0.userName, note: $0.groups), "reads", $0) }
    }

    /// The topic and those after it, along the heaviest edges whose volumes the account may see.
    var pipeline: [String] {
        var topics = [lineage.topic.name]
        while topics.count < CompletenessService.hopCountMax {
            let readers = links(at: 2 * topics.count - 1).filter { $0.edge.topic == topics.last }.map(\.edge.principal)
            let next = links(at: 2 * topics.count).first {
                $0.traffic != nil && readers.contains($0.edge.principal) && !topics.contains($0.edge.topic)
            }
            guard let next else { break }
            topics.append(next.edge.topic)
        }
        return topics
    }

    /// The heaviest first.
    private func links(at distance: Int) -> [SeenLink] {
        lineage.links.filter { $0.link.distance == distance }.sorted {
            $0.traffic?.byteCount ?? 0 > $1.traffic?.byteCount ?? 0
        }
    }

    private var centre: LineagePicture.Node {
        let written = lineage.producers.clampedSum { $0.traffic?.recordCount ?? 0 }
        var node = LineagePicture.Node(
            lineage.topic.name, ["\(Words.count(written, "record")) in \(lineage.days.count) days"])
        node.kind = .subject
        return node
    }

    /// The box at the far end of a link. It has the lag of the group that reads over the link.
    private func node(_ seen: SeenLink) -> LineagePicture.Node {
        let group = slowestGroup(of: seen)
        let use = [seen.volume, "last seen \(TimeText(seen.edge.lastSeen).ago)"].compactMap(\.self).joined(
            separator: ", ")
        var node: LineagePicture.Node
        if let origin = lineage.origin, seen.link.distance == -1, seen.edge.link == origin.link {
            node = .init(origin.sourceTopic, ["its source, in \(origin.sourceEnvironment ?? "another cluster")", use])
            node.kind = .topic
            node.href = origin.sourceEnvironment.map { address(LineagePath.page(of: origin.sourceTopic), $0) }
        } else if case .topic(let name) = seen.link.far {
            let owner = seen.topicTenant.isEmpty ? "topic" : "topic of \(seen.topicTenant)"
            node = .init(name, [owner, group.map { "its reader is \($0.lagWords)" } ?? use])
            (node.kind, node.href) = (.topic, href(LineagePath.page(of: name)))
        } else {
            node = .init(
                seen.userName, [seen.systemWords(\.name) ?? seen.groups, group?.lagWords ?? use].compactMap(\.self))
            node.href = group.map { href(GroupPath.page($0.name)) } ?? applicationHref(seen)
        }
        node.isLate = group?.cause.needsAttention ?? false
        return node
    }

    private func node(of system: LineageSystem) -> LineagePicture.Node {
        var node = LineagePicture.Node(system.name, [system.location, "by \(system.connector)"].compactMap(\.self))
        node.kind = .topic
        return node
    }

    private func node(_ copy: MirrorLineage) -> LineagePicture.Node {
        let mirror = copy.mirror
        var node = LineagePicture.Node(
            mirror.name, ["copy in \(mirror.environment)", copy.copied?.volume].compactMap(\.self))
        (node.kind, node.href) = (.topic, address(LineagePath.page(of: mirror.name), mirror.environment))
        return node
    }

    private func node(of reader: SeenLink, reading copy: MirrorLineage) -> LineagePicture.Node {
        let place = copy.mirror.environment
        var node = LineagePicture.Node(
            reader.userName, ["in \(place)", reader.groups ?? reader.volume].compactMap(\.self))
        node.href = reader.showsApplication ? address(ApplicationPath.page(reader.edge.principal), place) : nil
        return node
    }

    /// Puts an address into the topic's environment.
    private func href(_ path: PagePath) -> PagePath { address(path, lineage.topic.environment) }

    private func slowestGroup(of seen: SeenLink) -> GroupStatus? {
        groups[seen.edge.topic]?.filter { seen.edge.direction == .read && seen.edge.groups.contains($0.name) }
            .max { ($0.lagMilliseconds, $0.lag) < ($1.lagMilliseconds, $1.lag) }
    }

    private func applicationHref(_ seen: SeenLink) -> PagePath? {
        seen.showsApplication ? href(ApplicationPath.page(seen.edge.principal)) : nil
    }
}

extension LineageGraph.Link {
    /// The end that is nearer to the middle.
    fileprivate var near: LineageGraph.Node { distance.isMultiple(of: 2) ? .user(edge.principal) : .topic(edge.topic) }
}

extension SeenLink {
    var userName: String {
        if let link = edge.link { return "the link \(link)" }
        return edge.isOneApplication
            ? edge.principal : edge.principal.isEmpty ? "unknown clients" : "clients without a key"
    }

    /// Its systems lie one step beyond its user.
    fileprivate var systemDistance: Int { link.distance + link.distance.signum() }

    /// Such as `from PostgreSQL`; nil unless the user runs a connector.
    fileprivate func systemWords(_ name: (LineageSystem) -> String) -> String? {
        systems.isEmpty
            ? nil : "\(edge.direction == .read ? "to" : "from") \(systems.map(name).joined(separator: ", "))"
    }

    fileprivate var volume: String? { traffic.map { Words.size($0.byteCount) } }

    fileprivate var groups: String? {
        guard !edge.groups.isEmpty else { return nil }
        let others = edge.groups.count > 3 ? " and \(edge.groups.count - 3) more" : ""
        return
            "as \(edge.groups.count == 1 ? "group" : "groups") \(edge.groups.prefix(3).joined(separator: ", "))\(others)"
    }
}
