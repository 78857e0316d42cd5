// SPDX-License-Identifier: Apache-2.0

/// A topic between the applications that write it and those that read it, or within a whole pipeline.
package struct LineagePicture: Sendable {
    package struct Node: Sendable {
        enum Kind: String { case application, topic, subject, guess }

        let name: String
        /// At most two lines below the name.
        let details: [String]
        var kind = Kind.application
        var href: PagePath?
        /// Whether its last line needs attention.
        package var isLate = false
        /// In a tree: whether records flow from it to its parent.
        var isUpstream = false

        package init(_ name: String, _ details: [String] = []) { (self.name, self.details) = (name, details) }
    }

    package struct Box: Sendable {
        package struct Line: Sendable {
            package let words: String
            let baseline: Int
        }

        package let x, y, width, height: Int
        /// Shortened to fit.
        package let lines: [Line]
        /// The whole text.
        let tip: String
        let classes: String
        let boxHref: PagePath?
    }

    typealias Place = (row: Int, index: Int)
    typealias Arrow = (from: Place, to: Place)

    package struct Drawing: Sendable {
        /// The style sheet shows the drawing whose shape suits the window.
        let shape: String
        package let width, height: Int
        package let boxes: [Box]
        /// The path data of all arrows.
        let arrows: String
    }

    /// The most boxes on either side of the topic.
    package static let sideCountMax = 5
    fileprivate static let boxHeight = 66
    private static let gap = 10
    private static let pitch = boxHeight + gap

    /// What the picture shows, for screen readers.
    package let alternative: String
    package private(set) var drawings: [Drawing]

    /// The caller lists the most important applications first, since only those get a box of their own.
    package init(producers: [Node], topic: Node, consumers: [Node]) {
        let (producers, consumers) = (Self.bounded(producers), Self.bounded(consumers))
        var topic = topic
        topic.kind = .subject
        func list(_ nodes: [Node]) -> String { nodes.isEmpty ? "nobody" : nodes.map(\.name).joined(separator: ", ") }
        alternative = "\(topic.name) is written by \(list(producers)), and read by \(list(consumers))."
        drawings = [Self.across(producers, topic, consumers), Self.down(producers, topic, consumers)]
    }

    /// A tree whose root is the first node. It grows to the right in a wide window, and is an outline in a narrow one.
    ///
    /// - Parameter tree: Each node with the position of its parent, which comes earlier.
    package init(tree: [(node: Node, parent: Int?)], alternative: String) {
        let outline = Outline(tree)
        self.alternative = alternative
        drawings = [Self.across(outline), Self.down(outline)]
    }

    /// The picture with a pipeline for wide windows. It flows from the top down, so that it can have any length.
    ///
    /// - Parameter arrows: Each leads from one row to the next.
    func showing(rows: [[Node]], arrows: [Arrow]) -> LineagePicture {
        let (width, boxWidth, space, countMax) = (980, 300, 40, 3)
        let boxes = rows.enumerated().map { row, nodes in
            let nodes = Self.bounded(nodes, to: countMax)
            let left = (width + space - nodes.count * (boxWidth + space)) / 2
            return nodes.enumerated().map {
                Box($1, x: left + $0 * (boxWidth + space), y: row * (Self.boxHeight + space), width: boxWidth)
            }
        }
        let paths = arrows.map { from, to in
            let (start, end) = (
                boxes[from.row][min(from.index, countMax - 1)], boxes[to.row][min(to.index, countMax - 1)]
            )
            let (startX, endX, bend) = (start.x + boxWidth / 2, end.x + boxWidth / 2, end.y - space / 2)
            return
                "M\(startX) \(end.y - space)C\(startX) \(bend + 10) \(endX) \(bend - 12) \(endX) \(end.y - 8)v8m-4 -6l4 6l4 -6"
        }
        var picture = self
        picture.drawings[0] = Drawing(
            shape: "across", width: width, height: rows.count * (Self.boxHeight + space) - space,
            boxes: Array(boxes.joined()), arrows: Set(paths).sorted().joined())
        return picture
    }

    private static func bounded(_ nodes: [Node], to count: Int = sideCountMax) -> [Node] {
        guard nodes.count > count else { return nodes }
        let shown = nodes.prefix(count - 1)
        var others = Node("\(Words.grouped(Int64(nodes.count - shown.count))) more", ["listed under Lineage"])
        others.isLate = nodes.dropFirst(shown.count).contains(where: \.isLate)
        return shown + [others]
    }

    /// Three columns, each centred.
    private static func across(_ producers: [Node], _ topic: Node, _ consumers: [Node]) -> Drawing {
        let (boxWidth, space) = (280, 70)
        let height = max(1, producers.count, consumers.count) * pitch - gap
        func column(_ index: Int, _ nodes: [Node]) -> [Box] {
            let top = (height + gap - nodes.count * pitch) / 2
            return nodes.enumerated().map {
                Box($1, x: index * (boxWidth + space), y: top + $0 * pitch, width: boxWidth)
            }
        }
        let (left, centre, right) = (column(0, producers), column(1, [topic])[0], column(2, consumers))
        return Drawing(
            shape: "across", width: 3 * boxWidth + 2 * space, height: height, boxes: left + [centre] + right,
            arrows: (left.map { arrow(from: $0, to: centre) } + right.map { arrow(from: centre, to: $0) }).joined())
    }

    private static func arrow(from: Box, to: Box, hasHead: Bool = true) -> String {
        let start = from.x + from.width
        let bend = (start + to.x) / 2
        return "M\(start) \(from.middle)C\(bend) \(from.middle) \(bend - 10) \(to.middle) \(to.x - 10) \(to.middle)"
            + (hasHead ? "h10m-6 -4l6 4l-6 4" : "h10")
    }

    /// A column for each depth. Each leaf has a row, and each other box is level with its first child.
    private static func across(_ outline: Outline) -> Drawing {
        let (width, boxWidth, space) = (980, 280, 70)
        let left = (Outline.depthMax - (outline.entries.map(\.depth).max() ?? 0)) * (boxWidth + space) / 2
        var (boxes, row) = ([Box](), 0)
        for (index, entry) in outline.entries.enumerated() {
            if index > 0, entry.parent != index - 1 { row += 1 }
            boxes.append(Box(entry.node, x: left + entry.depth * (boxWidth + space), y: row * pitch, width: boxWidth))
        }
        let arrows = zip(outline.entries, boxes).compactMap { entry, box in
            entry.parent.map { arrow(from: boxes[$0], to: box, hasHead: !entry.node.isUpstream) }
        }
        return Drawing(
            shape: "across", width: width, height: row * pitch + boxHeight, boxes: boxes, arrows: arrows.joined())
    }

    /// One column, indented by depth.
    private static func down(_ outline: Outline) -> Drawing {
        let (width, indent, trunk) = (320, 22, 8)
        let boxes = outline.entries.enumerated().map {
            Box($1.node, x: $1.depth * indent, y: $0 * pitch, width: width - $1.depth * indent)
        }
        let arrows = zip(outline.entries, boxes).compactMap { entry, box in
            entry.parent.map {
                "M\(boxes[$0].x + trunk) \(boxes[$0].y + boxHeight)V\(box.middle)H\(box.x)"
                    + (entry.node.isUpstream ? "" : "m-6 -4l6 4l-6 4")
            }
        }
        return Drawing(
            shape: "down", width: width, height: boxes.count * pitch - gap, boxes: boxes, arrows: arrows.joined())
    }

    /// One column, with the arrows in the margin of the applications.
    private static func down(_ producers: [Node], _ topic: Node, _ consumers: [Node]) -> Drawing {
        let (width, margin, trunk) = (310, 30, 12)
        let boxes = (producers + [topic] + consumers).enumerated().map { index, node in
            let x = index == producers.count ? 0 : margin
            return Box(node, x: x, y: index * pitch, width: width - x)
        }
        let centre = boxes[producers.count]
        let arrows =
            boxes.prefix(producers.count).map { "M\(margin) \($0.middle)H\(trunk)V\(centre.y)m-4 -6l4 6l4 -6" }
            + boxes.suffix(consumers.count).map {
                "M\(trunk) \(centre.y + boxHeight)V\($0.middle)H\(margin)m-6 -4l6 4l-6 4"
            }
        return Drawing(
            shape: "down", width: width, height: boxes.count * pitch - gap, boxes: boxes, arrows: arrows.joined())
    }
}

/// As much of a tree as a picture has room for, each node directly before its descendants.
private struct Outline {
    static let depthMax = 2
    private static let boxCountMax = 10

    private(set) var entries: [(node: LineagePicture.Node, parent: Int?, depth: Int)] = []

    /// Nodes that need attention get their boxes first. One box stands for all that get none.
    init(_ tree: [(node: LineagePicture.Node, parent: Int?)]) {
        var depths: [Int] = []
        for (_, parent) in tree { depths.append(parent.map { depths[$0] + 1 } ?? 0) }
        var shown: Set<Int> = [0]
        for index in tree.indices.filter({ tree[$0].node.isLate }) + tree.indices where depths[index] <= Self.depthMax {
            let more = shown.union(sequence(first: index) { tree[$0].parent })
            if more.count <= Self.boxCountMax { shown = more }
        }
        func add(_ index: Int, below parent: Int?) {
            let position = entries.count
            entries.append((tree[index].node, parent, depths[index]))
            for child in shown.sorted() where tree[child].parent == index { add(child, below: position) }
        }
        add(0, below: nil)
        let others = tree.indices.filter { !shown.contains($0) }
        guard !others.isEmpty else { return }
        var node = LineagePicture.Node("\(Words.grouped(Int64(others.count))) more", ["listed in the table"])
        node.isLate = others.contains { tree[$0].node.isLate }
        entries.append((node, 0, 1))
    }
}

extension LineagePicture.Box {
    private static let lineHeight = 18
    /// How many characters of average width fit into the bold first line, and into the others. The box cuts off a text
    /// of wider ones.
    private static let (nameCountMax, detailCountMax) = (28, 38)

    fileprivate init(_ node: LineagePicture.Node, x: Int, y: Int, width: Int) {
        let (texts, height) = ([node.name] + node.details.prefix(2), LineagePicture.boxHeight)
        let first = (height - texts.count * Self.lineHeight) / 2 + 13
        self.init(
            x: x, y: y, width: width, height: height,
            lines: texts.enumerated().map { index, text in
                Line(
                    words: Self.shortened(text, to: index == 0 ? Self.nameCountMax : Self.detailCountMax),
                    baseline: first + index * Self.lineHeight)
            },
            tip: texts.joined(separator: "\n"), classes: node.kind.rawValue + (node.isLate ? " behind" : ""),
            boxHref: node.href)
    }

    fileprivate var middle: Int { y + height / 2 }

    /// Keeps both ends, because names often differ only in their last part.
    private static func shortened(_ text: String, to count: Int) -> String {
        text.count > count ? "\(text.prefix(count / 2))…\(text.suffix(count / 2 - 1))" : text
    }
}

extension LineagePicture.Node {
    static var example: Self {
        var node = Self("reports.daily", ["4 hours behind, stopped"])
        (node.href, node.isLate) = (GroupPath.page("reports.daily"), true)
        return node
    }
}
