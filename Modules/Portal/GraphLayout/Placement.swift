// SPDX-License-Identifier: Apache-2.0

/// Where the nodes and edges of a graph go: a layered drawing after Sugiyama, Tagawa and Toda (1981).
///
/// No two footprints overlap, and no edge runs through a node or a label. The result depends only on the ids, the
/// footprints and the edges, and not on their order.
package struct Placement: Equatable, Sendable {
    /// Around the drawing, for halos, badges and the breadth of lines.
    private static let padding = 14.0
    /// How far a self-loop rises above its node.
    private static let loopHeight = 18.0

    package private(set) var width = 0.0, height = 0.0
    /// The centre of each node's shape, in the order of the graph's nodes.
    package private(set) var centres: [Point] = []
    /// In the order of the graph's edges.
    package private(set) var routes: [EdgePath] = []
    /// How often two edges cross.
    package private(set) var crossingCount = 0

    package init(of graph: Graph, style: LayoutStyle) {
        guard !graph.nodes.isEmpty else { return }
        // The steps see the nodes in the order of their ids, and always lay out from left to right.
        let sorted = graph.nodes.indices.sorted { graph.nodes[$0].id < graph.nodes[$1].id }
        var numbers = sorted
        for (number, index) in sorted.enumerated() { numbers[index] = number }
        let nodes = sorted.map { graph.nodes[$0] }
        let allEdges = graph.edges.map { Graph.Edge(from: numbers[$0.from], to: numbers[$0.to]) }
        let edges = allEdges.filter { $0.from != $0.to }.sorted { ($0.from, $0.to) < ($1.from, $1.to) }
        var footprints = nodes.map { style.isTopDown ? $0.footprint.transposed : $0.footprint }
        for loop in allEdges where loop.from == loop.to { footprints[loop.from].top += Self.loopHeight }

        let layered = LayeredGraph(Layering(nodes: nodes, edges: edges, style: style), edges: edges)
        let alignment = Alignment(layered, footprints: footprints, style: style)
        let columns = Columns(layered, alignment, footprints: footprints, style: style)

        let positions = Dictionary(uniqueKeysWithValues: zip(edges, edges.indices))
        crossingCount = layered.crossingCount
        centres = numbers.map(columns.centre)
        routes = allEdges.map { edge in
            guard let position = positions[edge] else {
                return Self.loop(on: footprints[edge.from], at: columns.centre(of: edge.from))
            }
            let route = columns.route(ofEdge: position)
            return layered.layerOf[edge.from] < layered.layerOf[edge.to] ? route : route.reversed
        }
        frame(numbers.map { footprints[$0] }, isTopDown: style.isTopDown)
    }

    private static func loop(on footprint: Footprint, at centre: Point) -> EdgePath {
        let (left, right) = (centre.x - loopHeight / 2, centre.x + loopHeight / 2)
        let foot = centre.y - footprint.transposed.reach(at: loopHeight / 2)
        let top = centre.y - footprint.height / 2 - loopHeight + 2
        var route = EdgePath(from: Point(left, foot), to: Point(right, foot))
        route.turn(along: [route.start, Point(left, top), Point(right, top), route.end], radius: loopHeight / 2)
        return route.reversed
    }

    /// Moves the drawing to the origin, and turns it if it runs from the top down.
    private mutating func frame(_ footprints: [Footprint], isTopDown: Bool) {
        var (least, most) = (centres[0], centres[0])
        func include(_ point: Point) {
            least = Point(min(least.x, point.x), min(least.y, point.y))
            most = Point(max(most.x, point.x), max(most.y, point.y))
        }
        for (centre, shape) in zip(centres, footprints) {
            include(Point(centre.x - shape.width / 2 - shape.left, centre.y - shape.height / 2 - shape.top))
            include(Point(centre.x + shape.width / 2 + shape.right, centre.y + shape.height / 2 + shape.bottom))
        }
        for curve in routes.flatMap(\.curves) {
            include(curve.start)
            include(curve.end)
        }
        func move(_ point: Point) -> Point {
            let (x, y) = (point.x - least.x + Self.padding, point.y - least.y + Self.padding)
            return isTopDown ? Point(y, x) : Point(x, y)
        }
        centres = centres.map(move)
        routes = routes.map { $0.moved(by: move) }
        (width, height) = (move(most).x + Self.padding, move(most).y + Self.padding)
    }
}
