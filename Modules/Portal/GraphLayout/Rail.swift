// SPDX-License-Identifier: Apache-2.0

/// A layout that fits any graph into a narrow window: the nodes in one column, and the edges in tracks on its left.
///
/// The edges that leave a node share one track, like the branches in a picture of a version history.
struct Rail {
    private static let nodeGap = 20.0
    private static let turnRadius = 10.0
    private static let trackGaps = 2.0...15.0
    private static let tracksBreadthMax = 76.0
    /// Edges arrive this far above the middle of a node, and leave this far below it.
    private static let port = 7.0

    private let footprints: [Footprint]
    /// By node.
    private var rows: [Int]
    private var heights: [Double]
    /// By node, the x of the track of its edges.
    private var tracks: [Double]

    init(_ layering: Layering, edges: [Graph.Edge], footprints: [Footprint]) {
        self.footprints = footprints
        rows = Array(repeating: 0, count: footprints.count)
        heights = footprints.map { _ in 0 }
        tracks = heights
        var top = 0.0
        for (row, node) in Self.order(layering, edges: edges).enumerated() {
            rows[node] = row
            heights[node] = top + footprints[node].height / 2
            top += footprints[node].height + Self.nodeGap
        }
        layTracks(for: edges.filter { rows[$0.to] != rows[$0.from] + 1 })
    }

    func centre(of node: Int) -> Point { Point(footprints[node].width / 2, heights[node]) }

    func path(of edge: Graph.Edge) -> EdgePath {
        let (from, to) = (footprints[edge.from], footprints[edge.to])
        guard rows[edge.to] != rows[edge.from] + 1 else {
            let x = min(from.width, to.width) / 2
            return EdgePath(
                from: Point(x, heights[edge.from] + from.height / 2), to: Point(x, heights[edge.to] - to.height / 2))
        }
        let start = Point(from.width / 2 - from.reach(at: Self.port), heights[edge.from] + Self.port)
        let end = Point(to.width / 2 - to.reach(at: Self.port), heights[edge.to] - Self.port)
        let track = tracks[edge.from]
        var path = EdgePath(from: start, to: end)
        path.turn(along: [start, Point(track, start.y), Point(track, end.y), end], radius: Self.turnRadius)
        path.isBackward = end.y < start.y
        return path
    }

    /// Each node comes after the nodes that feed it, and a pipeline stays together where it can.
    private static func order(_ layering: Layering, edges: [Graph.Edge]) -> [Int] {
        let layers = layering.layers
        var successors = layers.map { _ in [Int]() }
        var waiting = layers.map { _ in 0 }
        for edge in edges where layers[edge.from] < layers[edge.to] {
            successors[edge.from].append(edge.to)
            waiting[edge.to] += 1
        }
        var weights = layers.map { _ in 1.0 }
        for node in layers.indices.sorted(by: { layers[$0] > layers[$1] }) {
            for next in successors[node] { weights[node] += weights[next] }
        }
        var order: [Int] = []
        var ready = Array(layering.order.filter { waiting[$0] == 0 }.reversed())
        while let node = ready.popLast() {
            order.append(node)
            // Short branches come first, since that keeps the tracks short.
            for next in successors[node].sorted(by: { (weights[$0], $0) > (weights[$1], $1) }) {
                waiting[next] -= 1
                if waiting[next] == 0 { ready.append(next) }
            }
        }
        return order
    }

    /// The shortest spans get the innermost tracks, so that few edges cross.
    private mutating func layTracks(for edges: [Graph.Edge]) {
        // A row has two places: that of the arriving edges, and below it that of the leaving ones.
        var spans = rows.map { 2 * $0 + 1...2 * $0 + 1 }
        for edge in edges {
            let (span, end) = (spans[edge.from], 2 * rows[edge.to])
            spans[edge.from] = min(span.lowerBound, end)...max(span.upperBound, end)
        }
        var taken: [[Int]] = []
        for node in Set(edges.map(\.from)).sorted(by: { (spans[$0].count, $0) < (spans[$1].count, $1) }) {
            if let free = taken.firstIndex(where: { !$0.contains { spans[$0].overlaps(spans[node]) } }) {
                taken[free].append(node)
            } else {
                taken.append([node])
            }
        }
        let gap = Self.trackGaps.clamping(Self.tracksBreadthMax / Double(max(1, taken.count)))
        for (index, nodes) in taken.enumerated() {
            for node in nodes { tracks[node] = -2.4 * Self.turnRadius - Double(index) * gap }
        }
    }
}
