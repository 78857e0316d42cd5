// SPDX-License-Identifier: Apache-2.0

package import PortalService

/// A viewer's flows at the level that fits a drawing: resources, teams or domains.
/// Nodes that still do not fit merge into one, such as "12 more".
package struct FoldedMap: Sendable {
    package enum Level: Sendable { case resources, teams, domains }

    /// A neighbour of what is unfolded has a node on each side, so that it does not seem to be part of a cycle.
    private enum Side: String { case inside, before, after }

    /// A team or a domain that may get a hue.
    private struct Candidate {
        let focus: MapChoice.Focus
        /// 0 for the viewer's own teams, and else 1.
        let rank: Int
        let nodeCount: Int
        let rate: Double
    }

    private static let hueCount = 5
    /// A map that has to leave something out anyway stays low enough for "Needs attention" to show below it.
    private static let foldedNodeCount = 20

    private let visible: VisibleGraph
    private let choice: MapChoice
    private var nodes: [FlowGraph.Node] = []
    private var flows: [FlowGraph.Flow] = []
    private var ids: Set<String> = []

    package private(set) var level = Level.resources
    /// Whether a team or a domain is unfolded, so that the map lacks the flows that do not touch it.
    package private(set) var isPartial = false
    package private(set) var graph = FlowGraph(nodes: [], flows: [])
    /// The teams or domains that get a hue.
    package private(set) var hues: [MapChoice.Focus] = []

    package init(_ visible: VisibleGraph, for viewer: LineageViewer, _ choice: MapChoice) {
        self.visible = visible
        self.choice = choice
        let ownTeams = viewer.teams.filter { visible.teams[$0] != nil }
        switch choice.focus {
        case .team(let team) where choice.view != .teams: unfold(teams: [team])
        case .domain(let domain): unfold(domain: domain)
        case nil where choice.view != .teams && visible.fitsDrawing: unfold(teams: Set(visible.teams.keys))
        case nil where choice.view != .teams && !viewer.isPlatformAdmin && !ownTeams.isEmpty: unfold(teams: ownTeams)
        default: foldAll()
        }
        let table = choice.path(.table, of: choice.focus)
        graph = FlowGraph(nodes: nodes, flows: flows).withFewNodes(moreHref: table, leaving: Self.foldedNodeCount)
        hues = busiest(after: ownTeams)
    }

    // MARK: Levels

    private mutating func unfold(teams: Set<String>) {
        isPartial = teams.count < visible.teams.count || choice.focus != nil
        // Only a map without flows has nodes that no flow leads to.
        for index in visible.nodes.indices where visible.flows.isEmpty && teams.contains(visible.nodes[index].team) {
            _ = place(node: index)
        }
        for index in Set(teams.flatMap { visible.teams[$0]?.flows ?? [] }).sorted() {
            let flow = visible.flows[index]
            let (from, to) = (visible.nodes[flow.from].team, visible.nodes[flow.to].team)
            let start = teams.contains(from) ? place(node: flow.from) : place(team: from, .before)
            let end = teams.contains(to) ? place(node: flow.to) : place(team: to, .after)
            connect(start, end, rate: flow.rate, isWarning: flow.lag?.trouble != nil)
        }
    }

    private mutating func foldAll() {
        guard visible.foldsIntoDomains else {
            level = .teams
            for team in visible.teams.keys { _ = place(team: team, .inside) }
            for flow in visible.teamFlows {
                connect(place(team: flow.from, .inside), place(team: flow.to, .inside), flow)
            }
            return
        }
        level = .domains
        for domain in visible.domains.keys { _ = place(domain: domain, .inside) }
        for flow in visible.domainFlows {
            connect(place(domain: flow.from, .inside), place(domain: flow.to, .inside), flow)
        }
    }

    private mutating func unfold(domain: String) {
        level = .teams
        isPartial = true
        let teams = Set(visible.teams.filter { $0.value.domain == domain }.keys)
        for team in teams { _ = place(team: team, .inside) }
        for flow in visible.teamFlows where teams.contains(flow.from) || teams.contains(flow.to) {
            let start =
                teams.contains(flow.from)
                ? place(team: flow.from, .inside) : place(domain: visible.teams[flow.from]?.domain ?? "", .before)
            let end =
                teams.contains(flow.to)
                ? place(team: flow.to, .inside) : place(domain: visible.teams[flow.to]?.domain ?? "", .after)
            connect(start, end, flow)
        }
    }

    // MARK: Nodes and flows

    /// Adds the node unless it is there, and returns its id.
    private mutating func place(node index: Int) -> String {
        let node = visible.nodes[index]
        let sort =
            node.kind == .table ? "table" : node.topic != nil ? "topic" : node.isUnknownWriter ? "writer" : "user"
        let id = "\(node.team) \(sort) \(node.name)"
        if ids.insert(id).inserted { nodes.append(FlowGraph.Node(id: id, node, choice)) }
        return id
    }

    private mutating func place(team name: String, _ side: Side) -> String {
        let id = "\(name) team \(side.rawValue)"
        if ids.insert(id).inserted, let team = visible.teams[name] {
            nodes.append(FlowGraph.Node(id: id, .team(name), team.sum, choice))
        }
        return id
    }

    private mutating func place(domain name: String, _ side: Side) -> String {
        let id = "\(name) domain \(side.rawValue)"
        if ids.insert(id).inserted, let sum = visible.domains[name] {
            nodes.append(FlowGraph.Node(id: id, .domain(name), sum, choice))
        }
        return id
    }

    private mutating func connect(_ from: String, _ to: String, _ flow: VisibleGraph.SummedFlow) {
        connect(from, to, rate: flow.rate, isWarning: flow.needsAttention)
    }

    private mutating func connect(_ from: String, _ to: String, rate: Double?, isWarning: Bool) {
        let caption = rate.map { Throughput(perSecond: $0).text }
        flows.append(FlowGraph.Flow(from: from, to: to, volume: rate, caption: caption, isWarning: isWarning))
    }

    /// The rates choose the five, but sizes and names order them, so that teams do not swap hues as their rates change.
    private func busiest(after ownTeams: Set<String>) -> [MapChoice.Focus] {
        // With few teams, each keeps its hue in every view.
        let names = visible.teams.count <= Self.hueCount ? Set(visible.teams.keys) : Set(graph.nodes.compactMap(\.team))
        var candidates = names.filter { !$0.isEmpty }.sorted().compactMap { name -> Candidate? in
            guard let sum = level == .domains ? visible.domains[name] : visible.teams[name]?.sum else { return nil }
            let focus: MapChoice.Focus = level == .domains ? .domain(name) : .team(name)
            return Candidate(
                focus: focus, rank: focus.isTeam && ownTeams.contains(name) ? 0 : 1, nodeCount: sum.nodeCount,
                rate: focus == choice.focus ? .infinity : (sum.writeRate ?? 0) + (sum.readRate ?? 0))
        }
        candidates.sort { ($0.rank, $1.rate) < ($1.rank, $0.rate) }
        candidates = Array(candidates.prefix(Self.hueCount))
        candidates.sort { ($0.rank, $1.nodeCount, $0.focus.label) < ($1.rank, $0.nodeCount, $1.focus.label) }
        return candidates.map(\.focus)
    }
}

extension VisibleGraph {
    var fitsDrawing: Bool { nodes.count <= FlowGraph.nodeCountMax && flows.count <= FlowGraph.flowCountMax }
    var foldsIntoDomains: Bool { teams.count > FlowGraph.nodeCountMax && domains.count > 1 }
}
