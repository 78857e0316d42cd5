// SPDX-License-Identifier: Apache-2.0

import GraphLayout
import Primitives

enum Form: CaseIterable {
    case across, down, column

    func place(_ graph: Graph) -> Placement {
        switch self {
        case .across: Placement(of: graph, style: .across)
        case .down: Placement(of: graph, style: .down)
        case .column: Placement(inOneColumn: graph)
        }
    }
}

extension Graph {
    /// Its nodes have the portal's shapes: boxes, and in a wide window also circles with a label below or beside them.
    init(_ pairs: [(Int, Int)], nodeCount: Int, in form: Form, isBox: (Int) -> Bool = { $0 % 2 == 1 }) {
        let edges = Set(pairs.map { Edge(from: $0, to: $1) }).sorted()
        let nodes = (0..<nodeCount).map { index in
            let id = "\(1_000 + index)"
            guard form == .across, !isBox(index) else {
                var box = Footprint(width: Double(168 - 10 * (index % 3)), height: 40, cornerRadius: 20)
                box.isElastic = true
                return Node(id: id, footprint: box)
            }
            var circle = Footprint(width: 36, height: 36, cornerRadius: 18)
            if edges.contains(where: { $0.from == index }) {
                (circle.left, circle.right, circle.bottom) = (Double(32 + index), Double(32 + index), 30)
            } else {
                circle.right = 148
            }
            return Node(id: id, footprint: circle, isConsumer: true)
        }
        self.init(nodes: nodes, edges: edges)
    }

    /// With at most 40 nodes and 60 edges. Half of these graphs have cycles and self-loops, and many are disconnected.
    static func random(in form: Form, using entropy: inout Entropy) -> Graph {
        let nodeCount = 1 + entropy.index(below: 40)
        let hasCycles = entropy.chance(1, in: 2)
        let pairs = (0..<entropy.index(below: 1 + nodeCount * 3 / 2)).map { _ in
            (entropy.index(below: nodeCount), entropy.index(below: nodeCount))
        }
        return Graph(
            hasCycles ? pairs : pairs.filter { $0 != $1 }.map { (min($0, $1), max($0, $1)) }, nodeCount: nodeCount,
            in: form)
    }

    /// The flows of a small retailer, which a designer has drawn by hand with three crossings.
    static let retailer = Graph(
        [
            (0, 3), (0, 4), (0, 5), (1, 6), (2, 7), (4, 14), (4, 10), (4, 8), (4, 9), (5, 18), (6, 18), (6, 19),
            (7, 13),
            (8, 11), (9, 12), (10, 15), (11, 16), (12, 17), (12, 18), (12, 13), (13, 20),
        ], nodeCount: 21, in: .across, isBox: [3, 4, 5, 6, 7, 10, 11, 12, 20].contains)
}

struct Box {
    var left, top, right, bottom: Double

    func overlaps(_ other: Box) -> Bool {
        left < other.right && other.left < right && top < other.bottom && other.top < bottom
    }

    func contains(_ point: Point) -> Bool { left < point.x && point.x < right && top < point.y && point.y < bottom }
}

extension Footprint {
    func shape(at centre: Point) -> Box {
        Box(
            left: centre.x - width / 2, top: centre.y - height / 2, right: centre.x + width / 2,
            bottom: centre.y + height / 2)
    }

    /// The shape with its label.
    func box(at centre: Point) -> Box {
        let shape = shape(at: centre)
        return Box(
            left: shape.left - left, top: shape.top - top, right: shape.right + right, bottom: shape.bottom + bottom)
    }
}

extension EdgePath {
    /// The corners of a line of short straight pieces that follows it.
    var points: [Point] {
        let inner = curves.flatMap { curve in
            (0...12).map { step in
                let t = Double(step) / 12
                func blend(_ part: (Point) -> Double) -> Double {
                    let early = (1 - t) * part(curve.start) + 3 * t * part(curve.startControl)
                    let late = 3 * (1 - t) * part(curve.endControl) + t * part(curve.end)
                    return (1 - t) * (1 - t) * early + t * t * late
                }
                return Point(blend(\.x), blend(\.y))
            }
        }
        return [start] + inner + [end]
    }
}

extension Placement {
    /// The pairs of edges that have no node in common, and whose lines cross.
    func crossingCount(of graph: Graph) -> Int {
        func side(_ from: Point, _ to: Point, _ point: Point) -> Double {
            (to.x - from.x) * (point.y - from.y) - (to.y - from.y) * (point.x - from.x)
        }
        let pieces = paths.map { Array(zip($0.points, $0.points.dropFirst())) }
        var count = 0
        for (index, edge) in graph.edges.enumerated() {
            for (earlier, other) in graph.edges[..<index].enumerated() {
                guard Set([edge.from, edge.to]).isDisjoint(with: [other.from, other.to]) else { continue }
                let crosses = pieces[index].contains { a, b in
                    pieces[earlier].contains { c, d in
                        side(a, b, c) * side(a, b, d) < -1e-6 && side(c, d, a) * side(c, d, b) < -1e-6
                    }
                }
                if crosses { count += 1 }
            }
        }
        return count
    }
}
