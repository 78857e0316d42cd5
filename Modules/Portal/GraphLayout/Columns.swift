// SPDX-License-Identifier: Apache-2.0

/// The fourth step of a layout: the place of each layer, taken as a column, and the path of each edge.
///
/// Inside a column, an edge stays in the room of its own slot. It bends between the columns, where no node is.
struct Columns {
    private struct Column {
        var left = 0.0
        /// The width of the column's widest node, with that node's label.
        var width = 0.0
        /// Whether a shape in it has a label at its right, so that the shapes line up at the left.
        var isFlush = false
        /// How far its line of columns is moved down.
        var shift = 0.0
        /// The links that leave it, from the top down.
        var links: [Int] = []

        var right: Double { left + width }
    }

    /// The links that lead from the end of one line of columns to the start of the next.
    private struct Wrap {
        let right, gutter: Double
    }

    private static let turnRadius = 22.0
    private static let wrappedLinkCountMax = 3

    private let graph: LayeredGraph
    private let alignment: Alignment
    private let footprints: [Footprint]
    private var columns: [Column]
    /// By the last column of a line.
    private var wraps: [Int: Wrap] = [:]
    /// By link, where its bend begins and ends.
    private var exits: [Double] = [], entries: [Double] = []

    init(_ graph: LayeredGraph, _ alignment: Alignment, footprints: [Footprint], style: LayoutStyle) {
        self.graph = graph
        self.alignment = alignment
        self.footprints = footprints
        columns = graph.layers.map { _ in Column() }
        for (node, footprint) in footprints.enumerated() {
            let layer = graph.layerOf[node]
            columns[layer].width = max(columns[layer].width, footprint.left + footprint.width + footprint.right)
            if footprint.right > footprint.left { columns[layer].isFlush = true }
        }
        for link in graph.links.indices.sorted(by: { startHeight(of: $0) < startHeight(of: $1) }) {
            columns[graph.layerOf[graph.links[link].from]].links.append(link)
        }
        place(lines(style: style), style: style)
        widenBends()
    }

    var isWrapped: Bool { wraps.count > 1 }

    func centre(of slot: Int) -> Point {
        let column = columns[graph.layerOf[slot]]
        let isFlush = column.isFlush && !graph.isLane(slot) && footprints[slot].left == 0
        let indent = isFlush ? footprints[slot].width / 2 : column.width / 2
        return Point(column.left + indent, alignment.height(of: slot) + column.shift)
    }

    /// From the edge's node in the earlier layer to the one in the later layer.
    func path(ofEdge edge: Int) -> EdgePath {
        let links = graph.edgeLinks[edge]
        let (first, last) = (graph.links[links.lowerBound].from, graph.links[links.upperBound - 1].to)
        let (startPort, endPort) = (alignment.startPorts[links.lowerBound], alignment.endPorts[links.upperBound - 1])
        var path = EdgePath(
            from: Point(centre(of: first).x + footprints[first].reach(at: startPort), centre(of: first).y + startPort),
            to: Point(centre(of: last).x - footprints[last].reach(at: endPort), centre(of: last).y + endPort))
        for index in links {
            let layer = graph.layerOf[graph.links[index].from]
            let start = Point(exits[index], startHeight(of: index) + columns[layer].shift)
            let end = Point(entries[index], endHeight(of: index) + columns[layer + 1].shift)
            guard let wrap = wraps[layer], let rank = columns[layer].links.firstIndex(of: index) else {
                path.bend(from: start, to: end)
                continue
            }
            // The highest link is the outermost in the turn to the right and the innermost in the turn to the left.
            let outward = Double(columns[layer].links.count - 1 - rank) * Alignment.clearance
            let (right, gutter) = (wrap.right + outward, wrap.gutter + outward)
            let left = -2 * Self.turnRadius - Double(rank) * Alignment.clearance
            let corners = [Point(right, start.y), Point(right, gutter), Point(left, gutter), Point(left, end.y)]
            path.turn(along: [start] + corners + [end], radius: Self.turnRadius)
        }
        return path
    }

    private func startHeight(of link: Int) -> Double {
        alignment.height(of: graph.links[link].from) + alignment.startPorts[link]
    }

    private func endHeight(of link: Int) -> Double {
        alignment.height(of: graph.links[link].to) + alignment.endPorts[link]
    }

    private func width(of line: Range<Int>, gap: Double) -> Double {
        columns[line].reduce(-gap) { $0 + $1.width + gap }
    }

    /// The columns of each line.
    private func lines(style: LayoutStyle) -> [Range<Int>] {
        let gap = style.layerGaps.lowerBound
        guard width(of: columns.indices, gap: gap) > style.lengthMax else { return [columns.indices] }
        var lines: [Range<Int>] = []
        var start = 0
        while start < columns.count {
            let ends = (start + 1...columns.count).filter { columns[$0 - 1].links.count <= Self.wrappedLinkCountMax }
            let end = ends.last { width(of: start..<$0, gap: gap) <= style.length + 2 * Self.turnRadius }
            // If a line has no gap with few links near its end, the layout stays one line and the page scrolls.
            guard let end, end == columns.count || width(of: start..<end, gap: gap) > style.length / 2 else {
                return [columns.indices]
            }
            lines.append(start..<end)
            start = end
        }
        return lines
    }

    private mutating func place(_ lines: [Range<Int>], style: LayoutStyle) {
        let length = lines.count > 1 ? style.length - 4 * Self.turnRadius : style.length
        var top = 0.0
        for line in lines {
            let slots = graph.layers[line].joined()
            let highest = slots.map { alignment.height(of: $0) - alignment.extents[$0].above }.min() ?? 0
            let lowest = slots.map { alignment.height(of: $0) + alignment.extents[$0].below }.max() ?? 0
            // The steeper the links of a gap are, the more of the spare length it gets.
            let weights = line.dropLast().map { column in
                let drop = columns[column].links.map { abs(startHeight(of: $0) - endHeight(of: $0)) }.max() ?? 0
                return (drop + 20).squareRoot()
            }
            let spare = max(0, length - width(of: line, gap: style.layerGaps.lowerBound)) / weights.reduce(0, +)
            var left = 0.0
            for (column, weight) in zip(line, weights + [0]) {
                columns[column].left = left
                columns[column].shift = top - highest
                left = columns[column].right + style.layerGaps.clamping(style.layerGaps.lowerBound + spare * weight)
            }
            let last = columns[line.upperBound - 1]
            let wrap = Wrap(
                right: last.right + 2 * Self.turnRadius, gutter: top + lowest - highest + 2 * Self.turnRadius)
            wraps[line.upperBound - 1] = wrap
            top = wrap.gutter + Double(last.links.count - 1) * Alignment.clearance + 1.5 * Self.turnRadius
        }
    }

    /// Lets the bends reach into the columns as far as the slots have room, which makes them gentler.
    ///
    /// All links that leave a slot upward begin to bend at one place, so that they do not cross. So do the others.
    private mutating func widenBends() {
        let drops = graph.links.indices.map { endHeight(of: $0) - startHeight(of: $0) }
        var earliest = graph.layerOf.indices.map {
            centre(of: $0).x + (graph.isLane($0) ? 0 : footprints[$0].width / 2)
        }
        var latest = graph.layerOf.indices.map { centre(of: $0).x - (graph.isLane($0) ? 0 : footprints[$0].width / 2) }
        // A lane's two bends share its column, unless only one of them exists.
        for (link, drop) in zip(graph.links, drops) where abs(drop) < 0.01 && wraps[graph.layerOf[link.from]] == nil {
            if graph.isLane(link.to) { earliest[link.to] = columns[graph.layerOf[link.to]].left }
            if graph.isLane(link.from) { latest[link.from] = columns[graph.layerOf[link.from]].right }
        }
        var starts = earliest.map { [$0, $0] }
        var ends = latest.map { [$0, $0] }
        let sides = drops.map { $0 > 0 ? 1 : 0 }
        for (index, link) in graph.links.enumerated() {
            let (layer, side) = (graph.layerOf[link.from], sides[index])
            let (right, left) = (columns[layer].right, columns[layer + 1].left)
            let gap = wraps[layer] == nil ? left - right : 0
            let out = lead(in: link.from, port: alignment.startPorts[index], drop: drops[index], gap: gap)
            let into = lead(in: link.to, port: alignment.endPorts[index], drop: -drops[index], gap: gap)
            starts[link.from][side] = max(starts[link.from][side], right - out)
            ends[link.to][side] = min(ends[link.to][side], left + into)
        }
        exits = zip(graph.links, sides).map { starts[$0.from][$1] }
        entries = zip(graph.links, sides).map { ends[$0.to][$1] }
    }

    /// How far inside the slot's column a bend may begin, if it then falls by `drop` across a gap between columns.
    private func lead(in slot: Int, port: Double, drop: Double, gap: Double) -> Double {
        let room = max(0, room(of: slot, isDownward: drop > 0) - (drop > 0 ? port : -port))
        guard gap > 0 else { return 0 }
        guard room < abs(drop) else { return .infinity }
        // At parameter t, a bend has fallen by less than 3t² of its drop, and has come at least this share of its way.
        let t = (room / (3 * abs(drop))).squareRoot()
        let share = 1.5 * t * (1 - t) + t * t * t
        return gap * share / (1 - share)
    }

    /// How far an edge may leave the slot's height inside its column.
    private func room(of slot: Int, isDownward: Bool) -> Double {
        if isDownward, !graph.isLane(slot), footprints[slot].bottom > 0 {
            return footprints[slot].height / 2 - Alignment.clearance / 3
        }
        let (slots, rank) = (graph.layers[graph.layerOf[slot]], graph.ranks[slot] + (isDownward ? 1 : -1))
        guard slots.indices.contains(rank) else { return .infinity }
        let other = alignment.extents[slots[rank]]
        let distance = abs(alignment.height(of: slots[rank]) - alignment.height(of: slot))
        return distance - (isDownward ? other.above : other.below) - Alignment.clearance
    }
}
