// SPDX-License-Identifier: Apache-2.0

/// The first step of a layout: it gives each node a layer, so that every edge joins two different layers.
struct Layering {
    /// By node. The layers begin at 0, and none is empty.
    private(set) var layers: [Int]
    /// The nodes, with each connected part together and the largest part first.
    private(set) var order: [Int] = []

    init(_ graph: SortedGraph, style: LayoutStyle) {
        let (nodes, edges) = (graph.nodes, graph.edges)
        layers = Array(repeating: 0, count: nodes.count)
        let forward = Self.withoutCycles(edges, nodeCount: nodes.count)
        var hasMoved = true
        while hasMoved {
            hasMoved = false
            for edge in forward where layers[edge.to] <= layers[edge.from] {
                layers[edge.to] = layers[edge.from] + 1
                hasMoved = true
            }
        }
        let parts = connectedParts(forward)
        order = parts.flatMap { $0 }
        if !style.isTopDown {
            let consumers = Set(forward.map(\.to)).subtracting(forward.map(\.from))
            moveLast(order.filter { nodes[$0].isConsumer && consumers.contains($0) }, sizeMax: style.layerSizeMax)
            gatherWideNodes(nodes, edges: forward)
        }
        pack(parts, style: style)
        split(sizeMax: style.layerSizeMax)
    }

    /// Turns each edge of a cycle so that it leads away from the sources.
    private static func withoutCycles(_ edges: [Graph.Edge], nodeCount: Int) -> [Graph.Edge] {
        var successors = [[Int]](repeating: [], count: nodeCount)
        var inDegrees = [Int](repeating: 0, count: nodeCount)
        var reachable = [UInt64](repeating: 0, count: nodeCount)
        for edge in edges {
            successors[edge.from].append(edge.to)
            inDegrees[edge.to] += 1
            reachable[edge.from] |= 1 << edge.to
        }
        for via in 0..<nodeCount {
            for node in 0..<nodeCount where reachable[node] & (1 << via) != 0 { reachable[node] |= reachable[via] }
        }
        // A breadth-first search ranks the nodes. Without a source, it starts at the node that is most like one.
        let starts = (0..<nodeCount).sorted {
            (min(1, inDegrees[$0]), inDegrees[$0] - successors[$0].count, $0)
                < (min(1, inDegrees[$1]), inDegrees[$1] - successors[$1].count, $1)
        }
        var ranks = [Int](repeating: .max, count: nodeCount)
        var rankCount = 0
        for start in starts {
            var queue = [start][...]
            while let node = queue.popFirst() {
                guard ranks[node] == .max else { continue }
                ranks[node] = rankCount
                rankCount += 1
                queue += successors[node]
            }
        }
        return edges.map { edge in
            let isOnCycle = reachable[edge.to] & (1 << edge.from) != 0
            return isOnCycle && ranks[edge.to] < ranks[edge.from] ? Graph.Edge(from: edge.to, to: edge.from) : edge
        }
    }

    /// The largest first, each in depth-first order.
    private func connectedParts(_ edges: [Graph.Edge]) -> [[Int]] {
        var neighbours = [[Int]](repeating: [], count: layers.count)
        for edge in edges { neighbours[edge.from].append(edge.to) }
        for edge in edges { neighbours[edge.to].append(edge.from) }
        var isSeen = [Bool](repeating: false, count: layers.count)
        var parts: [[Int]] = []
        func visit(_ node: Int) {
            isSeen[node] = true
            parts[parts.count - 1].append(node)
            for next in neighbours[node] where !isSeen[next] { visit(next) }
        }
        for node in layers.indices where layers[node] == 0 && !isSeen[node] {
            parts.append([])
            visit(node)
        }
        return parts.sorted { ($1.count, $0[0]) < ($0.count, $1[0]) }
    }

    /// Leaves the consumers next to their inputs if the last layer has no room for all of them.
    private mutating func moveLast(_ consumers: [Int], sizeMax: Int) {
        let last = layers.max() ?? 0
        let moving = consumers.filter { layers[$0] < last }
        guard layers.count(where: { $0 == last }) + moving.count <= sizeMax else { return }
        for node in moving { layers[node] = last }
    }

    /// Moves a wide node from a layer of narrow ones to the wide ones of the next layer, if its edges allow that.
    /// A derived topic then lines up with the topics, and does not widen a column of applications.
    private mutating func gatherWideNodes(_ nodes: [Graph.Node], edges: [Graph.Edge]) {
        let isWide = nodes.map { $0.footprint.width > 2 * $0.footprint.height }
        var members = [[Int]](repeating: [], count: (layers.max() ?? 0) + 1)
        for node in order { members[layers[node]].append(node) }
        for layer in members.indices.dropFirst().dropLast().reversed() {
            let wide = members[layer].filter { isWide[$0] }
            guard wide.count < members[layer].count, members[layer + 1].contains(where: { isWide[$0] }),
                !edges.contains(where: { wide.contains($0.from) && layers[$0.to] == layer + 1 })
            else { continue }
            for node in wide { layers[node] += 1 }
        }
    }

    /// Deals many short parts out to several ranges of layers, so that they do not make one narrow tower.
    private mutating func pack(_ parts: [[Int]], style: LayoutStyle) {
        let depth = (layers.max() ?? 0) + 1
        let breadths = parts.map { part in
            var sizes = [Int](repeating: 0, count: depth)
            for node in part { sizes[layers[node]] += 1 }
            return sizes.max() ?? 0
        }
        let wanted = (breadths.reduce(0, +) + style.layerSizeMax - 1) / style.layerSizeMax
        var loads = [Int](repeating: 0, count: max(1, min(wanted, style.packedLayerCountMax / depth)))
        for (part, breadth) in zip(parts, breadths) {
            let range = loads.indices.min { loads[$0] < loads[$1] } ?? 0
            loads[range] += breadth
            for node in part { layers[node] += range * depth }
        }
    }

    /// Deals the nodes of a crowded layer out to several layers, and drops the empty layers.
    private mutating func split(sizeMax: Int) {
        var members = [[Int]](repeating: [], count: (layers.max() ?? 0) + 1)
        for node in order { members[layers[node]].append(node) }
        var first = 0
        for nodes in members {
            let count = (nodes.count + sizeMax - 1) / sizeMax
            for (index, node) in nodes.enumerated() { layers[node] = first + index % count }
            first += count
        }
    }
}
