// SPDX-License-Identifier: Apache-2.0

/// The second step of a layout: a graph whose links join only adjacent layers, ordered so that few links cross.
///
/// A *slot* is a place in a layer. The first slots are the nodes. Each other slot is a *lane*, which keeps room for
/// an edge that passes through the layer.
struct LayeredGraph {
    /// It leads from a slot to one in the next layer.
    struct Link {
        let from, to: Int
    }

    /// Further rounds rarely remove a crossing from a graph of this size.
    private static let roundCountMax = 3

    let nodeCount: Int
    /// The slots of each layer, in order.
    private(set) var layers: [[Int]]
    private(set) var links: [Link] = []
    /// By edge, its links.
    private(set) var edgeLinks: [Range<Int>] = []
    /// By slot.
    private(set) var layerOf: [Int]
    /// By slot, its position in its layer.
    private(set) var ranks: [Int] = []
    private var predecessors: [[Int]] = []
    private var successors: [[Int]] = []

    init(_ layering: Layering, edges: [Graph.Edge]) {
        nodeCount = layering.layers.count
        layerOf = layering.layers
        layers = Array(repeating: [], count: (layerOf.max() ?? -1) + 1)
        for edge in edges { addLinks(of: edge) }
        ranks = Array(repeating: 0, count: layerOf.count)
        predecessors = Array(repeating: [], count: layerOf.count)
        successors = predecessors
        for link in links {
            successors[link.from].append(link.to)
            predecessors[link.to].append(link.from)
        }
        reduceCrossings(startingFrom: layering.order)
    }

    func isLane(_ slot: Int) -> Bool { slot >= nodeCount }

    private mutating func addLinks(of edge: Graph.Edge) {
        let (first, last) = layerOf[edge.from] < layerOf[edge.to] ? (edge.from, edge.to) : (edge.to, edge.from)
        let start = links.count
        var previous = first
        for layer in layerOf[first] + 1..<layerOf[last] {
            links.append(Link(from: previous, to: layerOf.count))
            previous = layerOf.count
            layerOf.append(layer)
        }
        links.append(Link(from: previous, to: last))
        edgeLinks.append(start..<links.count)
    }

    /// Tries two starts: a search along the links untangles any tree that fans out, and one against them any that
    /// fans in.
    private mutating func reduceCrossings(startingFrom nodes: [Int]) {
        var best = (layers: layers, ranks: ranks, crossingCount: Int.max)
        for isForward in [true, false] where best.crossingCount > 0 {
            orderDepthFirst(from: nodes, isForward: isForward)
            var previousCount = Int.max
            for round in 0...Self.roundCountMax {
                let count = crossingCount
                if count <= best.crossingCount { best = (layers, ranks, count) }
                guard count > 0, count < previousCount, round < Self.roundCountMax else { break }
                previousCount = count
                sweep(isForward: !isForward)
                sweep(isForward: isForward)
                for layer in layers.indices { swapNeighbours(in: layer) }
            }
        }
        (layers, ranks) = (best.layers, best.ranks)
    }

    private mutating func orderDepthFirst(from nodes: [Int], isForward: Bool) {
        let (ahead, behind) = isForward ? (successors, predecessors) : (predecessors, successors)
        layers = layers.map { _ in [] }
        var isPlaced = [Bool](repeating: false, count: layerOf.count)
        var stack = Array(nodes.filter { behind[$0].isEmpty }.reversed())
        while let slot = stack.popLast() {
            guard !isPlaced[slot] else { continue }
            isPlaced[slot] = true
            ranks[slot] = layers[layerOf[slot]].count
            layers[layerOf[slot]].append(slot)
            stack += ahead[slot].reversed()
        }
    }

    /// Sorts each layer by the mean rank of the neighbours in the layer before. A slot without any keeps its place.
    private mutating func sweep(isForward: Bool) {
        let neighbours = isForward ? predecessors : successors
        var means = [Double](repeating: 0, count: ranks.count)
        for layer in isForward ? Array(layers.indices) : layers.indices.reversed() {
            let moving = layers[layer].filter { !neighbours[$0].isEmpty }
            for slot in moving {
                var sum = 0
                for neighbour in neighbours[slot] { sum += ranks[neighbour] }
                means[slot] = Double(sum) / Double(neighbours[slot].count)
            }
            for (slot, rank) in zip(moving.sorted { means[$0] < means[$1] }, moving.map { ranks[$0] }) {
                layers[layer][rank] = slot
                ranks[slot] = rank
            }
        }
    }

    private mutating func swapNeighbours(in layer: Int) {
        for rank in layers[layer].indices.dropFirst() {
            let (upper, lower) = (layers[layer][rank - 1], layers[layer][rank])
            let gain =
                swapGain(predecessors[upper], predecessors[lower]) + swapGain(successors[upper], successors[lower])
            guard gain > 0 || (gain == 0 && pull(on: upper) > pull(on: lower)) else { continue }
            layers[layer].swapAt(rank - 1, rank)
            ranks.swapAt(upper, lower)
        }
    }

    /// The mean position of a slot's neighbours, from -1 at the top of their layers to 1 at the bottom. Among orders
    /// with equally many crossings, it prefers the one with fewer detours.
    private func pull(on slot: Int) -> Double {
        let neighbours = predecessors[slot] + successors[slot]
        var sum = 0.0
        for other in neighbours { sum += Double(2 * ranks[other] + 1) / Double(layers[layerOf[other]].count) - 1 }
        return sum / Double(max(1, neighbours.count))
    }

    /// How many fewer crossings there are if two adjacent slots with these neighbours change places.
    private func swapGain(_ ofUpper: [Int], _ ofLower: [Int]) -> Int {
        var gain = 0
        for one in ofUpper {
            for other in ofLower { gain += (ranks[one] - ranks[other]).signum() }
        }
        return gain
    }

    /// An insertion sort of the links' ends takes one step for each crossing.
    private var crossingCount: Int {
        var count = 0
        for slots in layers {
            var ends: [Int] = []
            for slot in slots {
                let own = successors[slot].map { ranks[$0] }
                for end in own.count > 1 ? own.sorted() : own {
                    var place = ends.count
                    while place > 0, ends[place - 1] > end { place -= 1 }
                    count += ends.count - place
                    ends.insert(end, at: place)
                }
            }
        }
        return count
    }
}
