// SPDX-License-Identifier: Apache-2.0

/// The third step of a layout: the height of every slot and port, with the layers taken as columns.
///
/// Slots that a link joins without a fork form a *row*, which moves as one, so that such links are straight.
struct Alignment {
    /// A row must be at least `distance` away from the `other` row, or wants to be exactly so far above it.
    private struct Tie {
        let other: Int
        let distance: Double
    }

    /// Between the middle of a lane and a node. It is more than half of the widest line.
    static let clearance = 14.0
    private static let laneGaps = 3.0...16.0
    private static let roundCount = 8
    private static let stretchMax = 1.4
    private static let breadthPerNode = 18.0

    /// By slot, how far it reaches above and below its height.
    let extents: [(above: Double, below: Double)]
    /// By link, how far its start and its end are below the heights of their slots.
    private(set) var startPorts, endPorts: [Double]
    /// By slot, its row. A row has the number of its first slot.
    private var rowOf: [Int]
    /// Each row comes after all rows above it.
    private var rows: [Int] = []
    private var above, below, pulls: [[Tie]]
    private var heights: [Double]

    init(_ graph: LayeredGraph, footprints: [Footprint], style: LayoutStyle) {
        let slots = graph.layerOf.indices
        extents = slots.map { slot in
            guard !graph.isLane(slot) else { return (0, 0) }
            let footprint = footprints[slot]
            return (footprint.height / 2 + footprint.top, footprint.height / 2 + footprint.bottom)
        }
        startPorts = Array(repeating: 0, count: graph.links.count)
        endPorts = startPorts
        rowOf = Array(slots)
        above = Array(repeating: [], count: slots.count)
        (below, pulls) = (above, above)
        heights = Array(repeating: 0, count: slots.count)

        var outgoing = [[Int]](repeating: [], count: slots.count)
        var incoming = outgoing
        for (index, link) in graph.links.enumerated() {
            outgoing[link.from].append(index)
            incoming[link.to].append(index)
        }
        for (node, footprint) in footprints.enumerated() {
            let starts = outgoing[node].sorted { graph.ranks[graph.links[$0].to] < graph.ranks[graph.links[$1].to] }
            let ends = incoming[node].sorted { graph.ranks[graph.links[$0].from] < graph.ranks[graph.links[$1].from] }
            Self.spread(starts, along: footprint, style: style, into: &startPorts)
            Self.spread(ends, along: footprint, style: style, into: &endPorts)
        }
        // A source stays free, since a column of sources with labels would space out all rows that begin in it.
        let unforked = graph.links.filter { outgoing[$0.from].count == 1 && incoming[$0.to].count == 1 }
        formRows(graph, along: unforked.filter { !incoming[$0.from].isEmpty })
        tieRows(graph, style: style)
        sortRows()
        relax()
        let breadth = (heights.max() ?? 0) - (heights.min() ?? 0)
        let wanted = style.breadths.clamping(Self.breadthPerNode * Double(graph.nodeCount))
        let stretch = (1...Self.stretchMax).clamping(wanted / max(1, breadth))
        for row in rows { heights[row] *= stretch }
        straighten()
    }

    func height(of slot: Int) -> Double { heights[rowOf[slot]] }

    private static func spread(_ links: [Int], along side: Footprint, style: LayoutStyle, into ports: inout [Double]) {
        let gapCount = Double(links.count - 1)
        let gap = min(style.portGap, side.height * 0.6 / max(1, gapCount))
        for (index, link) in links.enumerated() { ports[link] = (Double(index) - gapCount / 2) * gap }
    }

    /// Two rows must not cross, or neither could be above the other. Links between lanes get the first choice.
    private mutating func formRows(_ graph: LayeredGraph, along links: [LayeredGraph.Link]) {
        var straight = [[LayeredGraph.Link]](repeating: [], count: graph.layers.count)
        let inner = links.filter { graph.isLane($0.from) && graph.isLane($0.to) }
        for link in inner + links.filter({ !graph.isLane($0.from) || !graph.isLane($0.to) }) {
            let layer = graph.layerOf[link.from]
            let crosses = straight[layer].contains {
                (graph.ranks[$0.from] < graph.ranks[link.from]) != (graph.ranks[$0.to] < graph.ranks[link.to])
            }
            if !crosses { straight[layer].append(link) }
        }
        for link in straight.joined() { rowOf[link.to] = rowOf[link.from] }
    }

    private mutating func tieRows(_ graph: LayeredGraph, style: LayoutStyle) {
        let laneCount = graph.layers.map { $0.count(where: graph.isLane) }.max() ?? 0
        let laneGap = Self.laneGaps.clamping(style.lanesBreadthMax / Double(max(1, laneCount)))
        for slots in graph.layers {
            for (upper, lower) in zip(slots, slots.dropFirst()) {
                let gap =
                    switch (graph.isLane(upper), graph.isLane(lower)) {
                    case (true, true): laneGap
                    case (false, false): style.nodeGap
                    default: Self.clearance
                    }
                let distance = extents[upper].below + gap + extents[lower].above
                above[rowOf[lower]].append(Tie(other: rowOf[upper], distance: distance))
                below[rowOf[upper]].append(Tie(other: rowOf[lower], distance: distance))
            }
        }
        for (index, link) in graph.links.enumerated() where rowOf[link.from] != rowOf[link.to] {
            let distance = startPorts[index] - endPorts[index]
            pulls[rowOf[link.from]].append(Tie(other: rowOf[link.to], distance: distance))
            pulls[rowOf[link.to]].append(Tie(other: rowOf[link.from], distance: -distance))
        }
    }

    private mutating func sortRows() {
        var waiting = above.map(\.count)
        var ready = rowOf.indices.filter { rowOf[$0] == $0 && waiting[$0] == 0 }
        while let row = ready.popLast() {
            rows.append(row)
            for tie in below[row] {
                waiting[tie.other] -= 1
                if waiting[tie.other] == 0 { ready.append(tie.other) }
            }
        }
    }

    /// Draws each row towards its neighbours, within the least height that the layout can have.
    ///
    /// Pushing overlapping rows down gives valid heights, and so does pushing them up. Their mean is valid too.
    private mutating func relax() {
        let highest = pushedDown(heights)
        let bottom = rows.map { highest[$0] }.max() ?? 0
        let lowest = pushedUp(heights.map { _ in bottom })
        for row in rows { heights[row] = (highest[row] + lowest[row]) / 2 }
        for _ in 0..<Self.roundCount {
            for row in rows where !pulls[row].isEmpty {
                var sum = 0.0
                for tie in pulls[row] { sum += heights[tie.other] - tie.distance }
                heights[row] = min(lowest[row], max(highest[row], sum / Double(pulls[row].count)))
            }
            let (down, up) = (pushedDown(heights), pushedUp(heights))
            for row in rows { heights[row] = (down[row] + up[row]) / 2 }
        }
    }

    private func pushedDown(_ heights: [Double]) -> [Double] {
        var heights = heights
        for row in rows {
            for tie in above[row] { heights[row] = max(heights[row], heights[tie.other] + tie.distance) }
        }
        return heights
    }

    private func pushedUp(_ heights: [Double]) -> [Double] {
        var heights = heights
        for row in rows.reversed() {
            for tie in below[row] { heights[row] = min(heights[row], heights[tie.other] - tie.distance) }
        }
        return heights
    }

    /// Makes a link straight that is nearly so, where its row has the room.
    private mutating func straighten() {
        for row in rows {
            let top = above[row].map { heights[$0.other] + $0.distance }.max() ?? -.infinity
            let bottom = below[row].map { heights[$0.other] - $0.distance }.min() ?? .infinity
            let level = pulls[row].map { heights[$0.other] - $0.distance }
                .filter { $0 >= top && $0 <= bottom && abs($0 - heights[row]) < Self.clearance }
                .min { abs($0 - heights[row]) < abs($1 - heights[row]) }
            if let level { heights[row] = level }
        }
    }
}

extension ClosedRange<Double> {
    func clamping(_ value: Double) -> Double { Swift.min(upperBound, Swift.max(lowerBound, value)) }
}
