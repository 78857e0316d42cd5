// SPDX-License-Identifier: Apache-2.0

internal import GraphLayout

/// A flow graph as SVG, in one direction.
struct FlowDrawing: Sendable {
    struct Node: Sendable {
        let name, caption, tip: String
        let nodeHref: PagePath?
        let classes: String
        let icon: Icon
        let isWarning, hasHalo: Bool
        /// The attributes that place the node and its parts.
        let place, shape, halo, iconPlace, badgePlace, namePlace, captionPlace: String
        /// SVG that repeats the node's flows, which the style sheet shows on hover.
        let highlights: String
    }

    struct Line: Sendable {
        let lineID, classes, tip, path: String
        let isWarning: Bool
        /// The length that a short path claims to have, so that it always has a pulse on it.
        let pathLength: Int?
        /// SVG that strokes the path.
        let fibres: String
    }

    /// From the middle of one fibre to the next, in pixels.
    private static let fibreGap = 2.6
    /// A large drawing shrinks with its card, down to this scale. After that the card scrolls.
    private static let scaleMin = 0.75
    /// The widest drawings that their cards show at about full size.
    private static let cardWidths = (across: 1_220.0, down: 420.0)
    /// A larger graph would not fit its card in a generous form.
    private static let smallNodeCountMax = 16
    /// The distance between two pulses in the style sheet.
    private static let pulseGap = 140.0

    /// The style sheet shows the drawing whose direction suits the window.
    let direction: String
    /// The class by which the style sheet scales it.
    let size: String
    /// The least width, if the drawing is large.
    let width: Int
    let viewBox: String
    let lines: [Line]
    let nodes: [Node]

    /// - Parameters:
    ///   - graph: Within the limits of a drawing.
    ///   - id: Unique in the page.
    ///   - hues: By team, the class of its hue.
    init(_ graph: FlowGraph, id: String, hues: [String: String], isTopDown: Bool) {
        let positions = Dictionary(uniqueKeysWithValues: zip(graph.nodes.map(\.id), graph.nodes.indices))
        let edges = graph.flows.map { Graph.Edge(from: positions[$0.from] ?? 0, to: positions[$0.to] ?? 0) }
        let (figures, placement) = Self.bestFit(of: graph, edges: edges, isTopDown: isTopDown)

        let nodeHues = graph.nodes.map { $0.team.flatMap { hues[$0] } ?? (hues.isEmpty ? "c1" : "grey") }
        let largest = graph.flows.compactMap(\.volume).max() ?? 0
        var highlights = graph.nodes.map { _ in "" }
        var targets = graph.nodes.map { _ in [String]() }
        var lines: [Line] = []
        for (index, flow) in graph.flows.enumerated() {
            let (edge, path, lineID) = (edges[index], placement.paths[index], "\(id)-\(index)")
            let (from, to) = (graph.nodes[edge.from].name, graph.nodes[edge.to].name)
            let fibres = Self.fibres(
                Self.fibreCount(of: flow.volume, largest: largest), along: lineID,
                isMoving: flow.isCurrent && flow.volume ?? 0 > 0, isTopDown: isTopDown)
            let span = abs(path.end.x - path.start.x) + abs(path.end.y - path.start.y)
            let isShort = span < Self.pulseGap && !graph.nodes[edge.to].isInferred
            lines.append(
                Line(
                    lineID: lineID, classes: nodeHues[edge.from] + (graph.nodes[edge.to].isInferred ? " inferred" : ""),
                    tip: "\(from) to \(to)" + (flow.caption.map { ": \($0)" } ?? ""), path: path.pathData,
                    isWarning: flow.isWarning, pathLength: isShort ? Self.pulseGap.pixels : nil,
                    fibres: fibres + (path.isBackward ? path.arrowhead : "")))
            let highlight = "<use href=\"#\(lineID)\" class=\"\(nodeHues[edge.from])\"/>"
            highlights[edge.from] += highlight
            highlights[edge.to] += highlight
            targets[edge.from].append(to)
        }
        self.lines = lines
        // The keyboard visits the nodes in the direction of the flows.
        let centres = placement.centres.map { isTopDown ? ($0.y, $0.x) : ($0.x, $0.y) }
        nodes = graph.nodes.indices.sorted { centres[$0] < centres[$1] }.map {
            Node(
                graph.nodes[$0], figures[$0].widened(to: placement.widths[$0]), at: placement.centres[$0],
                hue: nodeHues[$0], feeding: targets[$0],
                highlights: highlights[$0])
        }
        direction = isTopDown ? "down" : "across"
        viewBox = "0 0 \(placement.width.pixels) \(placement.height.pixels)"
        let isLarge = placement.width > (isTopDown ? 330 : 1_140)
        size = isLarge ? "large" : placement.width > 840 ? "medium" : "small"
        width = (placement.width * (isLarge ? Self.scaleMin : 1)).pixels
    }

    /// Tries the more generous forms first, and takes the first that fits its card.
    private static func bestFit(
        of graph: FlowGraph, edges: [Graph.Edge], isTopDown: Bool
    ) -> ([NodeFigure], Placement) {
        let generous: [(NodeFigure.Form, extra: Double)] = isTopDown ? [(.down, 0)] : [(.across, 64), (.across, 28)]
        for (form, extra) in generous where graph.nodes.count <= smallNodeCountMax {
            let (figures, placement) = place(graph, edges: edges, as: form, extra: extra)
            if placement.width <= (isTopDown ? cardWidths.down : cardWidths.across), !placement.isWrapped {
                return (figures, placement)
            }
        }
        return place(graph, edges: edges, as: isTopDown ? .column : .across, extra: 0)
    }

    private static func place(
        _ graph: FlowGraph, edges: [Graph.Edge], as form: NodeFigure.Form, extra: Double
    ) -> ([NodeFigure], Placement) {
        let senders = Set(edges.map(\.from))
        let figures = graph.nodes.enumerated().map {
            NodeFigure($1, in: form, isEnd: !senders.contains($0), extra: extra)
        }
        let nodes = zip(graph.nodes, figures).map {
            Graph.Node(id: $0.id, footprint: $1.footprint, isConsumer: $0.kind.isCompact)
        }
        let shapes = Graph(nodes: nodes, edges: edges)
        return switch form {
        case .across: (figures, Placement(of: shapes, style: .across))
        case .down: (figures, Placement(of: shapes, style: .down))
        case .column: (figures, Placement(inOneColumn: shapes))
        }
    }

    private static func fibreCount(of volume: Double?, largest: Double) -> Int {
        guard let volume, volume > 0 else { return 1 }
        return switch volume / largest {
        case 0.6...: 5
        case 0.25...: 3
        case 0.08...: 2
        default: 1
        }
    }

    /// Ever narrower strokes of one path, light and dark in turn, look like parallel fibres around any bend.
    private static func fibres(_ count: Int, along path: String, isMoving: Bool, isTopDown: Bool) -> String {
        let use = "<use href=\"#\(path)\""
        func breadth(_ count: Int) -> Double { Double(count - 1) * fibreGap + 1 }
        var svg = count > 1 ? "\(use) class=\"gap\" stroke-width=\"\((breadth(count) + 5).pixels)\"/>" : ""
        for inner in stride(from: count, through: 1, by: -2) {
            svg += "\(use) stroke-width=\"\(breadth(inner).inTenths)\"/>"
            if inner > 1 { svg += "\(use) class=\"gap\" stroke-width=\"\((breadth(inner) - 2).inTenths)\"/>" }
        }
        for fibre in 0..<count where isMoving {
            let offset = ((Double(fibre) - Double(count - 1) / 2) * fibreGap).inTenths
            let pulse = offset == 0 ? "\(use)/>" : "\(use) \(isTopDown ? "x" : "y")=\"\(offset)\"/>"
            svg += "<g>\(pulse)\(pulse)</g>"
        }
        return svg
    }
}

extension FlowDrawing.Node {
    /// The most nodes that a hover text names.
    private static let targetCountMax = 6

    fileprivate init(
        _ node: FlowGraph.Node, _ figure: NodeFigure, at centre: Point, hue: String, feeding targets: [String],
        highlights: String
    ) {
        let (width, height, radius) = (figure.footprint.width, figure.footprint.height, figure.footprint.cornerRadius)
        func outline(widenedBy margin: Double) -> String {
            "x=\"\((-width / 2 - margin).pixels)\" y=\"\((-height / 2 - margin).pixels)\" "
                + "width=\"\((width + 2 * margin).pixels)\" height=\"\((height + 2 * margin).pixels)\" "
                + "rx=\"\((radius + margin).pixels)\""
        }
        let others = targets.count > Self.targetCountMax ? " and \(targets.count - Self.targetCountMax) more" : ""
        let feeds = "Feeds \(targets.prefix(Self.targetCountMax).joined(separator: ", "))\(others)"
        let tips = [
            node.kind == .more ? node.name : "\(node.kind.label) \(node.name)", node.warning, node.caption,
            node.details, node.kind == .team ? nil : node.team.map { "Team \($0)" }, targets.isEmpty ? nil : feeds,
        ]
        let caption = node.warning ?? node.caption ?? ""
        let baseline = figure.isTextBelow ? height.pixels / 2 + 15 : caption.isEmpty ? 4 : -2
        let text = figure.isTextBelow ? "text-anchor=\"middle\"" : "x=\"\(figure.textX.pixels)\""
        self.init(
            name: Lettering.name.shortened(node.name, to: figure.textWidth),
            caption: Lettering.caption.cut(caption, to: figure.textWidth),
            tip: tips.compactMap(\.self).joined(separator: "\n"), nodeHref: node.href,
            classes: hue + (node.isInferred || node.kind == .more ? " inferred" : ""), icon: node.kind.icon,
            isWarning: node.warning != nil, hasHalo: node.isFocus || node.warning != nil, place: centre.pathData,
            shape: outline(widenedBy: 0),
            halo: outline(widenedBy: 6), iconPlace: "x=\"\(figure.iconX.pixels - 9)\"",
            badgePlace: Point(width / 2 - 3, 3 - height / 2).pathData, namePlace: "\(text) y=\"\(baseline)\"",
            captionPlace: "\(text) y=\"\(baseline + 14)\"", highlights: highlights)
    }
}

extension EdgePath {
    fileprivate var pathData: String {
        var data = "M\(start.pathData)"
        var last = start
        for curve in curves {
            if curve.start != last { data += "L\(curve.start.pathData)" }
            data += "C\(curve.startControl.pathData) \(curve.endControl.pathData) \(curve.end.pathData)"
            last = curve.end
        }
        return last == end ? data : data + "L\(end.pathData)"
    }

    /// A path always ends level or upright.
    fileprivate var arrowhead: String {
        let before = curves.last.map { $0.end == end ? $0.endControl : $0.end } ?? start
        let (right, down) = (end.x - before.x, end.y - before.y)
        let barbs =
            abs(right) > abs(down)
            ? (right > 0 ? "-9 -5v10" : "9 -5v10") : (down > 0 ? "-5 -9h10" : "-5 9h10")
        return "<path class=\"arrow\" d=\"M\(end.pathData)l\(barbs)z\"/>"
    }
}

extension Point {
    fileprivate var pathData: String { "\(x.pixels) \(y.pixels)" }
}

extension Double {
    fileprivate var pixels: Int { Int(rounded()) }
    fileprivate var inTenths: Double { (self * 10).rounded() / 10 }
}
