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
    /// Whether the layers take several lines.
    package private(set) var isWrapped = false
    /// The centre of each node's shape, in the order of the graph's nodes.
    package private(set) var centres: [Point] = []
    /// The width of each node's shape. An elastic one may have grown.
    package private(set) var widths: [Double] = []
    /// In the order of the graph's edges.
    package private(set) var paths: [EdgePath] = []

    package init(of graph: Graph, style: LayoutStyle) {
        guard !graph.nodes.isEmpty else { return }
        let graph = SortedGraph(graph)
        // The steps always lay out from left to right.
        var footprints = graph.nodes.map { style.isTopDown ? $0.footprint.transposed : $0.footprint }
        for loop in graph.givenEdges where loop.from == loop.to { footprints[loop.from].top += Self.loopHeight }

        let layered = LayeredGraph(Layering(graph, style: style), edges: graph.edges)
        for slots in layered.layers {
            let elastic = slots.filter { !layered.isLane($0) && footprints[$0].isElastic }
            let widest = elastic.map { footprints[$0].width }.max() ?? 0
            for node in elastic { footprints[node].width = widest }
        }
        let alignment = Alignment(layered, footprints: footprints, style: style)
        let columns = Columns(layered, alignment, footprints: footprints, style: style)

        let positions = Dictionary(uniqueKeysWithValues: zip(graph.edges, graph.edges.indices))
        isWrapped = columns.isWrapped
        centres = graph.numbers.map(columns.centre)
        paths = graph.givenEdges.map { edge in
            guard let position = positions[edge] else {
                return Self.loop(on: footprints[edge.from], at: columns.centre(of: edge.from))
            }
            let path = columns.path(ofEdge: position)
            return layered.layerOf[edge.from] < layered.layerOf[edge.to] ? path : path.reversed
        }
        frame(graph.numbers.map { footprints[$0] }, isTopDown: style.isTopDown)
    }

    /// One node below the other, for a graph whose layers are too broad for a phone. The footprints have no margins.
    package init(inOneColumn graph: Graph) {
        guard !graph.nodes.isEmpty else { return }
        let sorted = SortedGraph(graph)
        let rail = Rail(
            Layering(sorted, style: .down), edges: sorted.givenEdges.sorted(), footprints: sorted.nodes.map(\.footprint)
        )
        centres = sorted.numbers.map(rail.centre)
        paths = sorted.givenEdges.map(rail.path)
        frame(graph.nodes.map(\.footprint), isTopDown: false)
    }

    private static func loop(on footprint: Footprint, at centre: Point) -> EdgePath {
        let (left, right) = (centre.x - loopHeight / 2, centre.x + loopHeight / 2)
        let foot = centre.y - footprint.transposed.reach(at: loopHeight / 2)
        let top = centre.y - footprint.height / 2 - loopHeight + 2
        var path = EdgePath(from: Point(left, foot), to: Point(right, foot))
        path.turn(along: [path.start, Point(left, top), Point(right, top), path.end], radius: loopHeight / 2)
        return path.reversed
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
        for curve in paths.flatMap(\.curves) {
            include(curve.start)
            include(curve.end)
        }
        func move(_ point: Point) -> Point {
            let (x, y) = (point.x - least.x + Self.padding, point.y - least.y + Self.padding)
            return isTopDown ? Point(y, x) : Point(x, y)
        }
        centres = centres.map(move)
        widths = footprints.map { isTopDown ? $0.height : $0.width }
        paths = paths.map { $0.moved(by: move) }
        (width, height) = (move(most).x + Self.padding, move(most).y + Self.padding)
    }
}
