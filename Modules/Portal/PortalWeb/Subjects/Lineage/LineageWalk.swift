// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

/// A topic's lineage with the lag of its readers, as a table. `LineageFlows` makes a drawing of it.
struct LineageWalk: Sendable {
    let lineage: TopicLineage
    /// By topic, the groups that the account may see.
    let groups: [String: [GroupStatus]]
    /// Puts an address into an environment.
    let address: @Sendable (PagePath, _ environment: String) -> PagePath

    var isEmpty: Bool {
        lineage.links.isEmpty && lineage.mirrors.isEmpty && lineage.copies.isEmpty && lineage.table == nil
    }

    /// What the drawing shows, for screen readers.
    var alternative: String {
        func list(_ links: [SeenLink]) -> String {
            links.isEmpty ? "nobody" : LineagePages.names(links.map(\.userName))
        }
        return "\(lineage.topic.name) is written by \(list(links(at: -1))), and read by \(list(links(at: 1)))."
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
                .init(seen.volume ?? "–", note: seen.traffic.map { Wording.count($0.recordCount, "record") }),
                .init(TimeText(edge.lastSeen).ago),
            ]
        }
        let copies = lineage.copies.map { copy -> [TableView.Cell] in
            let ends = [copy.from, copy.to].map { TableView.Cell($0, href: href(LineagePath.page(of: $0))) }
            return [ends[0], .init("was copied to"), ends[1], .init("–"), .init("–"), .init("–")]
        }
        let columns = ["Application", "Operation", "Topic", "Lag"].map { TableView.Column.text($0) }
        return TableView(
            columns: columns + [.figure("In \(lineage.days.count) days"), .figure("Last seen")],
            rows: rows + copies + lineage.mirrors.flatMap(self.rows) + [lineage.table.map(row)].compactMap(\.self))
    }

    private func row(of entry: LakeEntry) -> [TableView.Cell] {
        [
            .init("the lake worker"), .init("copies to"),
            .init(entry.table.fullName, href: href(LakePath.table(of: entry.table.topic)), tags: [Tag("table")]),
            .init("–"), .init("–"), .init(entry.head.committedAt.map { TimeText($0).ago } ?? "–"),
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
                .init(seen?.volume ?? "–", note: seen?.traffic.map { Wording.count($0.recordCount, "record") }),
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

    /// Puts an address into the topic's environment.
    func href(_ path: PagePath) -> PagePath { address(path, lineage.topic.environment) }

    func slowestGroup(of seen: SeenLink) -> GroupStatus? {
        groups[seen.edge.topic]?.filter { seen.edge.direction == .read && seen.edge.groups.contains($0.name) }
            .max { ($0.lagMilliseconds, $0.lag) < ($1.lagMilliseconds, $1.lag) }
    }

    func applicationHref(_ seen: SeenLink) -> PagePath? {
        seen.showsApplication ? href(ApplicationPath.page(seen.edge.principal)) : nil
    }
}

extension SeenLink {
    var userName: String {
        if let link = edge.link { return "the link \(link)" }
        return edge.isOneApplication
            ? edge.principal : edge.principal.isEmpty ? "unknown clients" : "clients without a key"
    }

    /// Such as `from PostgreSQL`; nil unless the user runs a connector.
    func systemWords(_ name: (LineageSystem) -> String) -> String? {
        systems.isEmpty
            ? nil : "\(edge.direction == .read ? "to" : "from") \(systems.map(name).joined(separator: ", "))"
    }

    fileprivate var volume: String? { traffic.map { Wording.decimalBytes($0.byteCount) } }

    var groups: String? {
        guard !edge.groups.isEmpty else { return nil }
        let others = edge.groups.count > 3 ? " and \(edge.groups.count - 3) more" : ""
        return
            "as \(edge.groups.count == 1 ? "group" : "groups") \(edge.groups.prefix(3).joined(separator: ", "))\(others)"
    }
}
