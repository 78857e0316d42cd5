// SPDX-License-Identifier: Apache-2.0

import GraphLayout
import Primitives
import Testing

@Suite("the layout of a graph")
struct PlacementTests {
    private static let seeds: Range<UInt64> = 0..<40

    @Test("nodes and labels lie apart, and no edge runs through one", arguments: Form.allCases)
    func noOverlaps(form: Form) {
        for seed in Self.seeds {
            var entropy = Entropy(seed: seed)
            let graph = Graph.random(in: form, using: &entropy)
            #expect(faults(of: form.place(graph), graph) == [], "seed \(seed)")
        }
    }

    @Test("the order of the input changes nothing", arguments: Form.allCases)
    func permutation(form: Form) {
        for seed in Self.seeds {
            var entropy = Entropy(seed: seed)
            let graph = Graph.random(in: form, using: &entropy)
            let nodeOrder = graph.nodes.indices.shuffled(using: &entropy)
            let edgeOrder = graph.edges.indices.shuffled(using: &entropy)
            let places = Dictionary(uniqueKeysWithValues: zip(nodeOrder, 0...))
            let edges = edgeOrder.map { graph.edges[$0] }.map {
                Graph.Edge(from: places[$0.from] ?? 0, to: places[$0.to] ?? 0)
            }
            let original = form.place(graph)
            let shuffled = form.place(Graph(nodes: nodeOrder.map { graph.nodes[$0] }, edges: edges))
            #expect(shuffled.centres == nodeOrder.map { original.centres[$0] }, "seed \(seed)")
            #expect(shuffled.paths == edgeOrder.map { original.paths[$0] }, "seed \(seed)")
        }
    }

    @Test("a tree has no crossings, whether it fans out or in", arguments: [Form.across, .down], [true, false])
    func trees(form: Form, fansOut: Bool) {
        for seed in Self.seeds.prefix(12) {
            var entropy = Entropy(seed: seed)
            let names = (0..<2 + entropy.index(below: 24)).shuffled(using: &entropy)
            let pairs = names.indices.dropFirst().map { (names[entropy.index(below: $0)], names[$0]) }
            let graph = Graph(fansOut ? pairs : pairs.map { ($1, $0) }, nodeCount: names.count, in: form)
            #expect(form.place(graph).crossingCount(of: graph) == 0, "seed \(seed)")
        }
    }

    @Test("a retailer's flows fit one card, have fewer crossings than the designer's, and end with the consumers")
    func retailer() {
        let placement = Form.across.place(.retailer)
        #expect(faults(of: placement, .retailer) == [])
        #expect(placement.crossingCount(of: .retailer) <= 2)
        #expect(placement.width <= 1_200 && placement.height <= 540)
        #expect(Set(placement.centres[0...2].map(\.x)).count == 1)
        #expect(Set(placement.centres[14...19].map(\.x)).count == 1)
        #expect(placement.centres[14].x > placement.centres[13].x)
    }

    @Test("a short chain is straight, and a long one is wrapped", arguments: [2, 5, 12, 40])
    func chain(count: Int) {
        let graph = Graph((1..<count).map { ($0 - 1, $0) }, nodeCount: count, in: .across)
        let placement = Form.across.place(graph)
        #expect(faults(of: placement, graph) == [])
        // The card shows this at nine tenths of its size.
        #expect(placement.width <= 1_320)
        #expect(placement.paths.count { !$0.curves.isEmpty } == Set(placement.centres.map(\.y)).count - 1)
    }

    @Test("a large star and many small parts use the width of the card")
    func breadth() {
        let star = Graph((1...30).map { (0, $0) }, nodeCount: 31, in: .across, isBox: { $0 == 0 })
        let pairs = Graph((0..<20).map { (2 * $0, 2 * $0 + 1) }, nodeCount: 40, in: .across)
        for graph in [star, pairs] {
            let placement = Form.across.place(graph)
            #expect(faults(of: placement, graph) == [])
            #expect(placement.width <= 1_200 && placement.height <= 1_000)
        }
    }

    @Test("only the edge that closes a cycle runs backward")
    func cycle() {
        let graph = Graph([(0, 1), (1, 2), (2, 3), (3, 1), (3, 4)], nodeCount: 5, in: .across)
        #expect(Form.across.place(graph).paths.map(\.isBackward) == [false, false, false, true, false])
    }

    @Test("one column fits a phone, whatever the graph")
    func column() {
        for seed in Self.seeds {
            var entropy = Entropy(seed: seed)
            #expect(Form.column.place(.random(in: .column, using: &entropy)).width <= 168 + 130, "seed \(seed)")
        }
    }

    private func faults(of placement: Placement, _ graph: Graph) -> [String] {
        let frame = Box(left: 0, top: 0, right: placement.width, bottom: placement.height)
        var footprints = graph.nodes.map(\.footprint)
        for (index, width) in placement.widths.enumerated() { footprints[index].width = width }
        let shapes = zip(footprints, placement.centres).map { $0.shape(at: $1) }
        let boxes = zip(footprints, placement.centres).map { $0.box(at: $1) }
        var faults: [String] = []
        for (index, box) in boxes.enumerated() {
            if !frame.contains(Point(box.left, box.top)) || !frame.contains(Point(box.right, box.bottom)) {
                faults.append("node \(index) is outside")
            }
            if boxes[..<index].contains(where: box.overlaps) { faults.append("node \(index) overlaps another") }
        }
        for (edge, path) in zip(graph.edges, placement.paths) {
            // An edge may pass the margins beside its own nodes, but not the labels below them.
            var obstacles = boxes
            for (node, end) in [(edge.from, path.start), (edge.to, path.end)] {
                obstacles[node].top = shapes[node].bottom
                let near = Box(left: end.x - 1, top: end.y - 1, right: end.x + 1, bottom: end.y + 1)
                if !shapes[node].overlaps(near) { faults.append("\(edge) does not touch node \(node)") }
            }
            let points = path.points
            if !points.allSatisfy(frame.contains) { faults.append("\(edge) is outside") }
            for (from, to) in zip(points, points.dropFirst()) {
                let piece = Box(
                    left: min(from.x, to.x), top: min(from.y, to.y), right: max(from.x, to.x), bottom: max(from.y, to.y)
                )
                for (node, box) in obstacles.enumerated() where box.overlaps(piece) {
                    let steps = stride(
                        from: 0, through: 1, by: 1 / (1 + piece.right - piece.left + piece.bottom - piece.top))
                    let pixels = steps.map { Point(from.x + $0 * (to.x - from.x), from.y + $0 * (to.y - from.y)) }
                    if pixels.contains(where: box.contains) { faults.append("\(edge) runs through node \(node)") }
                }
            }
        }
        return faults
    }
}
