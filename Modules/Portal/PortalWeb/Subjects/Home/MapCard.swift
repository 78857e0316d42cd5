// SPDX-License-Identifier: Apache-2.0

package import PortalService
internal import Text

/// The card "Data flows" on Home: the drawing or the table of what one viewer may see.
package struct MapCard {
    private static let title = "Data flows"
    private static let rowCount = 50

    private let visible: VisibleGraph
    private let viewer: LineageViewer
    private let choice: MapChoice
    private let isLive: Bool

    package init(_ visible: VisibleGraph, for viewer: LineageViewer, _ choice: MapChoice, isLive: Bool) {
        self.visible = visible
        self.viewer = viewer
        self.choice = choice
        self.isLive = isLive
    }

    /// A card without a drawing.
    static func empty(saying text: String) -> FlowMap {
        var map = FlowMap(FlowGraph(nodes: [], flows: []), id: "map", title: title)
        map.emptyText = text
        return map
    }

    /// - Parameter start: The first row of the table.
    package func content(from start: Int = 0) -> any PageContent {
        choice.view == .table && !visible.flows.isEmpty ? table(from: start) : drawing
    }

    private var drawing: FlowMap {
        let folded = FoldedMap(visible, for: viewer, choice)
        // A phone has no room for all resources, unless the viewer has asked for them.
        var teamChoice = choice
        teamChoice.view = .teams
        let isFoldedOnPhone = choice.view == nil && choice.focus == nil && folded.level == .resources
        let narrow =
            isFoldedOnPhone && visible.teams.count > 1 && !visible.flows.isEmpty
            ? FoldedMap(visible, for: viewer, teamChoice).graph : nil
        var map = FlowMap(
            folded.graph, id: "map", title: title(of: choice.focus),
            teams: folded.hues.map { FlowMap.Team($0.label, href: choice.path(nil, of: $0)) }, narrow: narrow,
            moreHref: choice.path(.table, of: choice.focus))
        finish(&map, showing: folded.level == .resources ? .resources : .teams)
        if choice.focus == nil, folded.isPartial { map.link = PageLink("All teams", choice.path(.teams, of: nil)) }
        return map
    }

    private func table(from start: Int) -> Stack {
        let indices = Array(flowIndices.dropFirst(start).prefix(Self.rowCount + 1))
        let rows = indices.prefix(Self.rowCount).map { index -> [TableView.Cell] in
            let flow = visible.flows[index]
            let (from, to) = (visible.nodes[flow.from], visible.nodes[flow.to])
            let lag = flow.lag.map { [$0.words, $0.trouble].compactMap(\.self).joined(separator: ", ") }
            let isFailing = from.isFailing || to.isFailing
            return [
                cell(from), cell(to), .init(flow.rate.map { Throughput(perSecond: $0).figure } ?? "–"),
                .init(
                    isFailing ? "Failing" : lag ?? "–",
                    href: flow.lag.map { choice.inEnvironment(GroupPath.page($0.group)) },
                    isWarning: isFailing || flow.lag?.trouble != nil),
            ]
        }
        let table = TableView(
            columns: [.text("From"), .text("To"), .figure("Records/s"), .text("Status")], rows: rows)
        var map = FlowMap(table: table, id: "map", title: title(of: choice.focus))
        finish(&map, showing: .table)
        return Stack([map, Pager(choice.path, start: start, count: Self.rowCount, hasMore: indices.count > rows.count)])
    }

    private var flowIndices: AnySequence<Int> {
        switch choice.focus {
        case nil: return AnySequence(visible.flows.indices)
        case .team(let team): return AnySequence(visible.teams[team]?.flows ?? [])
        case .domain(let domain):
            let teams = visible.teams.filter { $0.value.domain == domain }.sorted { $0.key < $1.key }
            // A flow between two of its teams is listed with the team where it begins.
            return AnySequence(
                teams.lazy.flatMap { [visible] name, team in
                    team.flows.lazy.filter {
                        let from = visible.nodes[visible.flows[$0].from].team
                        return from == name || visible.teams[from]?.domain != domain
                    }
                })
        }
    }

    private func cell(_ node: VisibleGraph.Node) -> TableView.Cell {
        .init(node.label, href: node.path.map(choice.inEnvironment), tags: [Tag(node.drawnKind.label)])
    }

    private func title(of focus: MapChoice.Focus?) -> String {
        focus.map { "\(Self.title): \($0.label)" } ?? Self.title
    }

    /// Adds the words and the links around the drawing or the table.
    private func finish(_ map: inout FlowMap, showing view: MapChoice.View) {
        if choice.focus != nil { map.link = PageLink("Whole map", choice.path(nil, of: nil)) }
        map.emptyText =
            choice.focus == nil
            ? "No flows yet. An application appears here within a minute or two of its first record."
            : "You can see no flows of this \(choice.focus?.isTeam == true ? "team" : "domain")."
        guard !visible.flows.isEmpty else {
            guard !visible.nodes.isEmpty else { return }
            map.summary = "Flows appear when your team’s applications write or read records."
            map.link = map.link ?? PageLink("Browse products", ProductPath.list)
            return
        }
        map.isLive = isLive
        map.summary =
            isLive
            ? focusedSum?.writeRate.map { Throughput(perSecond: $0).text(of: "records") }
            : "The rates are not known yet"
        map.views = views(current: view)
        let notes = [
            view == .table ? nil : "Line width shows records/s in the last reported minute",
            isLive && !viewer.isPlatformAdmin && visible.flows.contains { $0.rate == nil }
                ? "rates between other teams are hidden" : nil,
            visible.idleTopicCount > 0 && choice.focus == nil
                ? "\(Wording.count(visible.idleTopicCount, "idle topic")) hidden" : nil,
            visible.isTruncated ? "distant flows left out" : nil,
        ]
        map.note = Words.capitalized(notes.compactMap(\.self).joined(separator: " · "))
    }

    private var focusedSum: VisibleGraph.Sum? {
        switch choice.focus {
        case nil: visible.sum
        case .team(let name): visible.teams[name]?.sum
        case .domain(let name): visible.domains[name]
        }
    }

    private func views(current: MapChoice.View) -> [PageLink] {
        let team = choice.focus?.isTeam == true ? choice.focus : nil
        // An administrator reaches the resources of a large company through its teams.
        let hasResources = team != nil || visible.fitsDrawing || !viewer.isPlatformAdmin
        let resources = PageLink("Resources", choice.path(.resources, of: team), isCurrent: current == .resources)
        let domain = team == nil ? choice.focus : nil
        let label = domain == nil && visible.foldsIntoDomains ? "Domains" : "Teams"
        return (hasResources ? [resources] : []) + [
            PageLink(label, choice.path(.teams, of: domain), isCurrent: current == .teams),
            PageLink("Table", choice.path(.table, of: choice.focus), isCurrent: current == .table),
        ]
    }
}
