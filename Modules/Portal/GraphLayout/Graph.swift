// SPDX-License-Identifier: Apache-2.0

/// A directed graph to lay out. It has sizes but no weights, so a change of traffic cannot move anything.
package struct Graph: Sendable {
    package struct Node: Sendable {
        /// Unique. It decides every tie, so the order of the input does not matter.
        package let id: String
        package let footprint: Footprint
        /// Whether the node belongs in the last layer if no edge leaves it.
        package let isConsumer: Bool

        package init(id: String, footprint: Footprint, isConsumer: Bool = false) {
            self.id = id
            self.footprint = footprint
            self.isConsumer = isConsumer
        }
    }

    /// Its ends are positions in `nodes`.
    package struct Edge: Hashable, Comparable, Sendable {
        package let from, to: Int

        package init(from: Int, to: Int) {
            self.from = from
            self.to = to
        }

        package static func < (one: Edge, other: Edge) -> Bool { (one.from, one.to) < (other.from, other.to) }
    }

    /// A set of nodes fits into one machine word.
    package static let nodeCountMax = 64

    package let nodes: [Node]
    /// Each at most once. Cycles and self-loops are allowed.
    package let edges: [Edge]

    package init(nodes: [Node], edges: [Edge]) {
        precondition(nodes.count <= Self.nodeCountMax, "a graph of \(nodes.count) nodes is too large to lay out")
        self.nodes = nodes
        self.edges = edges
    }
}

/// A graph whose nodes are numbered in the order of their ids, so that the order of the input decides nothing.
struct SortedGraph {
    let nodes: [Graph.Node]
    /// By position in the input, a node's number.
    let numbers: [Int]
    /// In the order of the input.
    let givenEdges: [Graph.Edge]
    /// Sorted, and without self-loops.
    let edges: [Graph.Edge]

    init(_ graph: Graph) {
        let sorted = graph.nodes.indices.sorted { graph.nodes[$0].id < graph.nodes[$1].id }
        var numbers = sorted
        for (number, index) in sorted.enumerated() { numbers[index] = number }
        self.numbers = numbers
        nodes = sorted.map { graph.nodes[$0] }
        givenEdges = graph.edges.map { Graph.Edge(from: numbers[$0.from], to: numbers[$0.to]) }
        edges = givenEdges.filter { $0.from != $0.to }.sorted()
    }
}

/// The room that a node takes, in pixels: a rounded rectangle at which edges end, and margins that edges avoid.
package struct Footprint: Sendable {
    package var width, height, cornerRadius: Double
    /// For labels outside the shape. A margin must not lie on a side at which an edge ends, unless it is also below.
    package var left = 0.0, top = 0.0, right = 0.0, bottom = 0.0

    /// Whether the shape grows to the width of the widest such shape in its layer, so that the layer looks even.
    package var isElastic = false

    package init(width: Double, height: Double, cornerRadius: Double) {
        self.width = width
        self.height = height
        self.cornerRadius = cornerRadius
    }

    var transposed: Footprint {
        var other = Footprint(width: height, height: width, cornerRadius: cornerRadius)
        (other.left, other.top, other.right, other.bottom) = (top, left, bottom, right)
        return other
    }

    /// How far from the shape's centre an edge ends, at `offset` above or below the centre. In a corner it ends a
    /// little inside the shape, so that a broad line touches the outline with its whole breadth.
    func reach(at offset: Double) -> Double {
        let intoCorner = min(cornerRadius, max(0, abs(offset) + 6 - (height / 2 - cornerRadius)))
        return width / 2 - cornerRadius + (cornerRadius * cornerRadius - intoCorner * intoCorner).squareRoot()
    }
}

/// The direction and the distances of a layout, in pixels.
package struct LayoutStyle: Sendable {
    /// From left to right, for a card that is about 1,200 pixels wide.
    package static let across = LayoutStyle(
        isTopDown: false, layerSizeMax: 12, packedLayerCountMax: 6, layerGaps: 44...170, nodeGap: 12, portGap: 11,
        lanesBreadthMax: 220, breadths: 200...350, length: 1_150, lengthMax: 1_440)
    /// From the top down, for a phone.
    package static let down = LayoutStyle(
        isTopDown: true, layerSizeMax: 2, packedLayerCountMax: .max, layerGaps: 44...44, nodeGap: 12, portGap: 20,
        lanesBreadthMax: 64, breadths: 0...0, length: .infinity, lengthMax: .infinity)

    let isTopDown: Bool
    /// A layer with more nodes is split.
    let layerSizeMax: Int
    /// Unconnected parts follow each other only within so many layers. Beyond that they lie side by side.
    let packedLayerCountMax: Int
    let layerGaps: ClosedRange<Double>
    let nodeGap: Double
    /// Between two edges on one side of a node, if the side is long enough.
    let portGap: Double
    /// The lanes of a layer move closer together to stay within this.
    let lanesBreadthMax: Double
    /// The nodes of a narrower layout move apart. The more nodes it has, the higher in this range it aims.
    let breadths: ClosedRange<Double>
    /// The gaps between the layers grow until the layout is this long.
    let length: Double
    /// A longer layout is wrapped like a line of text, where few edges lead from one layer to the next.
    let lengthMax: Double
}
