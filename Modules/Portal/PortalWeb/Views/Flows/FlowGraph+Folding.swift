// SPDX-License-Identifier: Apache-2.0

internal import Text

extension FlowGraph {
    /// The ids of the nodes that stand for the folded sources, and for all other folded nodes. With only one such node,
    /// a topic with many producers and many consumers would seem to be part of a cycle.
    private static let moreBefore = "\u{10FFFF}before", moreAfter = "\u{10FFFF}after"

    /// The graph within the limits of a drawing.
    ///
    /// It keeps the focus, then the nodes that need attention, then the focus's neighbours, and then the ends of the
    /// largest flows. The other nodes merge into "12 more", which leads to `moreHref`.
    package func folded(moreHref: PagePath?) -> FlowGraph { withFewNodes(moreHref: moreHref).withFewFlows }

    /// The most important first.
    private var rankedFlows: [Flow] {
        let focus = Set(nodes.filter(\.isFocus).map(\.id))
        let ranks = flows.map { $0.isWarning ? 2 : focus.contains($0.from) || focus.contains($0.to) ? 1 : 0 }
        let volumes = flows.map { $0.volume ?? -1 }
        return flows.indices.sorted { ranks[$0] != ranks[$1] ? ranks[$0] > ranks[$1] : volumes[$0] > volumes[$1] }
            .map { flows[$0] }
    }

    /// - Parameter count: The nodes that remain of a graph that has too many.
    func withFewNodes(moreHref: PagePath?, leaving count: Int = nodeCountMax) -> FlowGraph {
        guard nodes.count > Self.nodeCountMax else { return self }
        let urgent = nodes.filter(\.isFocus) + nodes.filter { $0.warning != nil }
        var kept: Set<String> = []
        for id in urgent.map(\.id) + rankedFlows.flatMap({ [$0.from, $0.to] }) + nodes.map(\.id) {
            guard kept.count < count - 2 else { break }
            kept.insert(id)
        }
        let feeding = Set(flows.filter { kept.contains($0.to) }.map(\.from))
        let sources = feeding.subtracting(flows.filter { kept.contains($0.from) }.map(\.to))
        func place(of id: String) -> String {
            kept.contains(id) ? id : sources.contains(id) ? Self.moreBefore : Self.moreAfter
        }
        let folds = Dictionary(grouping: nodes.filter { !kept.contains($0.id) }) { place(of: $0.id) }
        let moved = flows.filter { kept.contains($0.from) || kept.contains($0.to) }.map { flow in
            var flow = flow
            (flow.from, flow.to) = (place(of: flow.from), place(of: flow.to))
            return flow
        }
        return FlowGraph(
            nodes: nodes.filter { kept.contains($0.id) } + folds.map { Node(id: $0, folding: $1, href: moreHref) },
            flows: moved)
    }

    /// Every node keeps its most important flow, so that none seems to be unused.
    var withFewFlows: FlowGraph {
        guard flows.count > Self.flowCountMax else { return self }
        var connected: Set<String> = []
        var (needed, others) = ([Flow](), [Flow]())
        for flow in rankedFlows {
            if connected.isSuperset(of: [flow.from, flow.to]) {
                others.append(flow)
            } else {
                needed.append(flow)
                connected.formUnion([flow.from, flow.to])
            }
        }
        return FlowGraph(nodes: nodes, flows: Array((needed + others).prefix(Self.flowCountMax)))
    }
}

extension FlowGraph.Node {
    fileprivate init(id: String, folding nodes: [Self], href: PagePath?) {
        let warningCount = Int64(nodes.count { $0.warning != nil })
        self.init(
            id: id, kind: .more, name: "\(Wording.grouped(nodes.count)) more", caption: "See the table",
            warning: warningCount > 0 ? Wording.count(warningCount, "warning") : nil, href: href)
    }
}
