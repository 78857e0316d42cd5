// SPDX-License-Identifier: Apache-2.0

internal import Text

/// A card that draws a flow graph: from left to right in a wide window, and from the top down in a narrow one.
package struct FlowMap: PageContent {
    package static let template = Template("flow-map", PackageResources.flow_map_mustache)

    /// A team in the legend.
    package struct Team: Sendable {
        let name: String
        let teamHref: PagePath?
        fileprivate(set) var hue = ""

        package init(_ name: String, href: PagePath? = nil) {
            self.name = name
            teamHref = href
        }
    }

    private static let hueCount = 5

    let id, title: String
    let teams: [Team]
    let kinds: [(icon: Icon, label: String)]
    let drawings: [FlowDrawing]
    /// In place of the drawings.
    private(set) var flowTable: TableView?
    let hasPulses: Bool
    private(set) var isEmpty: Bool
    /// Says how many flows are not drawn.
    let omittedFlows: String?
    let moreHref: PagePath?

    /// What the drawing shows, for screen readers.
    package var alternative: String
    package var isLive = false
    /// A few words beside the title.
    package var summary: String?
    /// The choices of a switch in the header.
    package var views: [PageLink] = []
    /// A table below the drawing, which the viewer can unfold. Its id is that of the map, followed by `-table`.
    package var listing: TableView?
    /// In the footer.
    package var note: String?
    package var link: PageLink?
    package var emptyText = "No records have flowed yet."

    /// - Parameters:
    ///   - graph: Of any size. The map folds what it has no room for.
    ///   - id: Unique in the page.
    ///   - teams: The first five get a hue. By default they are the focus's team and the teams with the most nodes.
    ///   - narrow: What a narrow window shows instead of `graph`.
    ///   - moreHref: The table that lists what is folded.
    package init(
        _ graph: FlowGraph, id: String, title: String, teams: [Team]? = nil, narrow: FlowGraph? = nil,
        moreHref: PagePath? = nil
    ) {
        self.id = id
        self.title = title
        self.moreHref = moreHref
        alternative = title
        isEmpty = graph.nodes.isEmpty
        guard !isEmpty else {
            (self.teams, kinds, drawings, hasPulses, omittedFlows) = ([], [], [], false, nil)
            return
        }
        let fewNodes = graph.withFewNodes(moreHref: moreHref)
        let wide = fewNodes.withFewFlows
        let omittedCount = Int64(fewNodes.flows.count - wide.flows.count)
        omittedFlows = omittedCount > 0 ? "\(Wording.count(omittedCount, "smaller flow")) in the table" : nil
        self.teams = (teams ?? Self.mainTeams(of: wide)).prefix(Self.hueCount).enumerated().map { index, team in
            var team = team
            team.hue = "c\(index + 1)"
            return team
        }
        let hues = Dictionary(self.teams.map { ($0.name, $0.hue) }) { first, _ in first }
        drawings = [
            FlowDrawing(wide, id: "\(id)-a", hues: hues, isTopDown: false),
            FlowDrawing(narrow?.folded(moreHref: moreHref) ?? wide, id: "\(id)-d", hues: hues, isTopDown: true),
        ]
        let drawn = Set(wide.nodes.map(\.kind))
        kinds = FlowGraph.Kind.allCases.filter { $0 != .more && drawn.contains($0) }.map { ($0.icon, $0.label) }
        hasPulses = wide.flows.contains { $0.isCurrent && $0.volume ?? 0 > 0 }
    }

    /// The same card with a table of the flows in place of the drawing; an empty card if `table` is nil.
    package init(table: TableView?, id: String, title: String) {
        self.init(FlowGraph(nodes: [], flows: []), id: id, title: title)
        flowTable = table
        isEmpty = table == nil
    }

    private static func mainTeams(of graph: FlowGraph) -> [Team] {
        var weights: [String: Int] = [:]
        for node in graph.nodes {
            if let team = node.team { weights[team, default: 0] += node.isFocus ? FlowGraph.nodeCountMax : 1 }
        }
        return weights.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { Team($0.key) }
    }
}

extension FlowMap {
    package static var examples: [FlowMap] {
        var topic = FlowGraph.Node(
            id: "t", kind: .product, name: "payments.orders", caption: "40/s", team: "payments",
            href: TopicPath.page("payments.orders"))
        topic.isFocus = true
        let reader = FlowGraph.Node(id: "u", kind: .application, name: "reports.daily", warning: "4 hours behind")
        let graph = FlowGraph(
            nodes: [topic, reader], flows: [.init(from: "t", to: "u", volume: 40, caption: "40/s", isWarning: true)])
        var map = FlowMap(graph, id: "map", title: "Data flows", teams: [Team("payments", href: .home), Team("hr")])
        map.isLive = true
        let table = TableView(["Consumer", "Records/s"], rows: [[.init("reports.daily"), .init("40")]])
        map.listing = table
        map.summary = "40 records/s"
        map.views = [PageLink("Resources", .home, isCurrent: true)]
        map.note = "Line width shows records/s"
        map.link = PageLink("Open the lineage", LineagePath.page(of: "payments.orders"))
        return [
            map, FlowMap(table: table, id: "map", title: "Data flows"),
            FlowMap(table: nil, id: "map", title: "Data flows"),
        ]
    }
}
